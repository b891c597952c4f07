/** Coverage points in the steps of servers. Each is the situation of a past bug, and the witness of a stored run. */
import { isVoter, nobody } from "../../../src/base/ensemble.ts"
import { outageBeats } from "../../../src/protocol/extensions/heartbeats/times.ts"
import { isUnderRepair } from "../../../src/protocol/extensions/repair/state.ts"
import type { State, Step } from "../../../src/protocol/server/state.ts"
import type { ReceivedVote } from "../../../src/protocol/zookeeper/peer/state.ts"
import { isEstablished } from "../../../src/protocol/zookeeper/zab/state.ts"
import { reach } from "./points.ts"
import { isForeign } from "../../../src/protocol/extensions/identity/origins.ts"

const lastHeartbeatsOf = ({ heartbeats }: State) => Object.values(heartbeats?.links ?? {}).flatMap(({ last }) => last ?? [])

const voteArrives = ({ election }: State, { from, notification }: ReceivedVote): void => {
  if (election.state !== "LOOKING" || notification.state !== "LOOKING") return
  const { ensemble, self } = election.settings
  const isGuest = ensemble.guest === self
  if (isVoter(ensemble, from)) {
    if (isGuest && notification.leader === nobody) reach("votes for nobody at a server with a borrowed configuration")
    return
  }
  if (isGuest && notification.leader !== nobody) reach("votes of non-voters at a server with a borrowed configuration")
}

const linksChange = (before: State, state: State): void => {
  for (const [id, { lateBeats, unwatchedBeats }] of Object.entries(before.heartbeats?.links ?? {})) {
    const link = state.heartbeats?.links[Number(id)]
    if (lateBeats + unwatchedBeats >= outageBeats && link?.lateBeats === 0) reach("links that recover from an outage")
    const last = link?.last
    if (state.election.state === "LOOKING" && last?.state === "FOLLOWING" && last.isFree && last.epoch === 0)
      reach("elections beside a follower of a dead leader")
  }
}

const leaderResigns = (before: State, state: State, reason: string | undefined): void => {
  const { zab, heartbeats } = before
  if (isEstablished(zab)) {
    if (reason === "Leaderless" && heartbeats?.isCutOff === false) reach("leaders that resign before they are cut off")
  } else if (reason === "Leaderless") {
    const others = lastHeartbeatsOf(state)
    if (others.some(({ epoch }) => epoch > zab.epoch)) reach("new leaders that resign beside an established epoch")
    else if (zab.epoch > 0 && others.some(({ isIntact }) => !isIntact))
      reach("leaders that resign beside servers under repair after choosing an epoch")
  }
}

export const countRareSteps = (step: Step): void => {
  const { before, state, input, outputs } = step
  if (before === undefined) return
  const { ensemble, self } = state.election.settings
  if (input?._tag === "Notified") {
    if (isForeign(before, input.origin?.id)) reach("notifications of another ensemble")
    voteArrives(before, input.notification)
  } else if (input?._tag === "PeerDisconnected") {
    if (state.next !== undefined) reach("election connections lost after a membership change")
    if (before.election.state === "LOOKING") reach("election connections lost during an election")
  } else if (input?._tag === "ConnectionLost" && input.isReplaced) reach("learners that connect a second time")
  else if (input?._tag === "TimePassed" && input.timer === "repair" && isUnderRepair(before.repair)) reach("polls of a server under repair")
  if (before.heartbeats?.links !== state.heartbeats?.links) linksChange(before, state)
  if (ensemble !== before.election.settings.ensemble && ensemble.guest === self) reach("configurations borrowed")
  for (const output of outputs) {
    if (output._tag === "StartAnew") reach("empty servers that give up their ensemble")
    if (output._tag === "RoleEnds" && before.zab.role === "LEADING") leaderResigns(before, state, output.reason)
  }
}
