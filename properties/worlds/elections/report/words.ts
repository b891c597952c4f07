/** Short descriptions of servers, votes and messages, for lines and diagrams. */
import { nobody } from "../../../../src/base/ensemble.ts"
import * as Zxid from "../../../../src/base/zxid.ts"
import type { State } from "../../../../src/protocol/zookeeper/election/election.ts"
import type { Notification, Vote } from "../../../../src/protocol/zookeeper/election/notification.ts"
import { zxidText } from "../../../engine/report/zxid-text.ts"
import type { Position, World } from "../world/world.ts"

export const idAt = ({ stage }: World, position: Position): string => String(stage.ensemble.members[position]?.id ?? "?")

const leaderText = (leader: number): string => (leader === nobody ? "nobody" : String(leader))

const historyText = ({ zxid, peerEpoch }: Vote): string => (zxid.epoch < 0 ? "" : ` (${Zxid.format(zxid)}, epoch ${peerEpoch})`)

export const messageText = (note: Notification): string =>
  `${note.state} ${leaderText(note.leader)}${historyText(note)} in round ${note.electionEpoch}`

/** A message in full for a page, such as `LOOKING 3 (zxid 1.1, epoch 1) in round 2`. */
export const pageText = (note: Notification): string => {
  const { state, leader, electionEpoch, zxid, peerEpoch } = note
  const history = zxid.epoch < 0 ? "" : ` (zxid ${zxidText(zxid)}, epoch ${peerEpoch})`
  return `${state} ${leaderText(leader)}${history} in round ${electionEpoch}`
}

/** The role or the vote of a server, such as `votes 3`. */
const roleText = (state: State["state"], leader: number): string =>
  state === "LEADING" ? "leads" : `${{ LOOKING: "votes", FOLLOWING: "follows", OBSERVING: "observes" }[state]} ${leaderText(leader)}`

/** A description for an arrow on a page, such as `votes 3, round 1`. */
export const pageLabel = ({ state, leader, electionEpoch }: Notification): string => `${roleText(state, leader)}, round ${electionEpoch}`

/** The state of a server for a page, such as `votes 3, round 1`. */
export const pageStanding = ({ state, vote, clock, waiting }: State): string =>
  `${roleText(state, vote.leader)}, round ${clock}${state === "LOOKING" && waiting ? ", waits" : ""}`

/** The state of a server, such as `leads r1 e2` or `3? r1`; see docs/checking.md. */
export const standingText = (world: World, position: Position): string => {
  const peer = world.servers[position]?.peer
  if (peer === undefined) return "down"
  const { state, vote, clock, waiting } = peer.election
  if (state === "LOOKING") return `${leaderText(vote.leader)}? r${clock}${waiting ? " waits" : ""}`
  return `${roleText(state, vote.leader)} r${clock}${peer.synced === 0 ? "" : ` e${peer.synced}`}`
}
