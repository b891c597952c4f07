/** The steps at each half tick, and at the end of each timer. */
import { isQuorumOf } from "../../../base/ensemble.ts"
import type { State as Election } from "../election/election.ts"
import * as Membership from "../reconfiguration/membership.ts"
import { isEstablished, isSynchronized, lastKnown } from "../zab/state.ts"
import { type Draft, update } from "./draft.ts"
import { checkQuorum } from "./ports.ts"
import * as Roles from "./roles.ts"
import { sendPacket, type TimerName } from "./state.ts"
import { changeMembers, endRole, leaveWhenDiskIsIdle, startRound } from "./steps.ts"

/**
 * True if this server's own weight is a quorum, but an outdated better vote has ended its wait.
 * Only a proposal of another server makes the election count again, and none may come. (Apache's
 * servers also send their proposals to themselves.)
 */
const overlooksOwnQuorum = ({ state, waiting, own, settings: { ensemble, self } }: Election): boolean =>
  state === "LOOKING" && !waiting && own.leader === self && isQuorumOf(ensemble, (id) => id === self)

/**
 * Lets a leader send PING to its synchronized learners, so that both sides notice a dead
 * connection. It then checks its quorum.
 */
export const halfTick = (step: Draft): void => {
  if (Roles.awaitsDisk(step.state)) return
  if (overlooksOwnQuorum(step.state.election)) return startRound(step)
  const { zab } = step.state
  for (const [position, { id }] of zab.settings.ensemble.members.entries())
    if (isSynchronized(zab.learners[position]?.progress))
      step.outputs.push(sendPacket(id, { _tag: "PING", zxid: lastKnown(zab) }))
  checkQuorum(step, true)
  if (Roles.hasEnded(step.state)) return
  const { end } = step.state
  const lackedQuorum = Roles.lacksQuorum(step.state.zab)
  if (lackedQuorum !== end.lackedQuorum) update(step, { end: { ...end, lackedQuorum } })
}

/** Ends the present phase of a role. */
const phaseEnded = (step: Draft): void => {
  const { end, zab, rolePhase } = step.state
  switch (rolePhase._tag) {
    case "Active":
      // The role has become stable, so it will end without a pause.
      if (zab.role === "FOLLOWING") return update(step, { end: { ...end, pauseMs: 0 } })
      return isEstablished(zab)
        ? undefined
        : endRole(step, "InitLimit", "lost its quorum: no quorum formed within initLimit")
    case "HandingOver":
      return endRole(step, "SuccessorNamed", rolePhase.why)
    case "Pausing":
      return leaveWhenDiskIsIdle(step)
    case "AwaitingDisk":
      return undefined
  }
}

/** Handles the end of a timer other than that of the election. */
export const timePassed = (step: Draft, timer: TimerName): void => {
  const { members, election, zab } = step.state
  switch (timer) {
    case "role":
      return phaseEnded(step)
    case "members":
      return members && zab.role === "LOOKING" && Membership.phaseOf(members) !== undefined
        ? changeMembers(step, { _tag: "TimerEnded" })
        : undefined
    case "readOnly":
      if (election.state !== "LOOKING") return
      update(step, { isReadOnly: true })
      return step.outputs.push({ _tag: "Serve", mode: "read-only", epoch: zab.currentEpoch })
  }
}
