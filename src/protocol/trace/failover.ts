/** Converts the decisions of failure detection and handover to trace events. */
import { nobody } from "../../base/ensemble.ts"
import { format, zero } from "../../base/zxid.ts"
import { isBroken, linkOf, missedBeats, statusOf } from "../extensions/heartbeats/links.ts"
import { isIntact, type PeerStatus } from "../extensions/heartbeats/status.ts"
import type { ElectionMove, State } from "../server/state.ts"
import { hasEnded } from "../zookeeper/peer/roles.ts"
import { lastKnown } from "../zookeeper/zab/state.ts"
import type { FailOverStep, TracedHeartbeat, TracedView } from "./event.ts"
import { peerStateOf } from "./peer-state.ts"
import { tracedServer } from "./writing.ts"

const tracedHeartbeat = (status: PeerStatus): TracedHeartbeat => ({
  state: status.state,
  epoch: status.epoch,
  // A server under repair reports negative numbers, which stand for no history.
  history: { epoch: Math.max(status.peerEpoch, 0), zxid: format(status.zxid.epoch < 0 ? zero : status.zxid) },
  intact: isIntact(status),
  free: status.isLeaderless,
  ready: status.hasPreVoteQuorum,
  fit: status.isElectable,
  choice: status.choice,
})

const learnerOf = ({ zab }: State, id: number) => zab.learners[zab.settings.ensemble.positions.get(id) ?? -1]

const viewOf = (state: State): TracedView => {
  // A leader's own settings also have learners that are no members.
  const ids = (state.next ?? state.election.settings).ensemble.members.map(({ id }) => id)
  return {
    silent: Object.fromEntries(
      ids.filter((id) => isBroken(state, id)).map((id) => [id, missedBeats(linkOf(state.heartbeats, id))]),
    ),
    learners: ids.filter((id) => learnerOf(state, id) !== undefined),
    peers: Object.fromEntries(
      ids.flatMap((id) => {
        const status = statusOf(state, id)
        return status === undefined ? [] : [[id, tracedHeartbeat(status)]]
      }),
    ),
  }
}

/** The event of such a decision; undefined for all other moves. */
export const failOverEvent = ({ action, state }: ElectionMove): FailOverStep | undefined => {
  const server = state.election.settings.self
  const leader = state.end.successor ?? nobody
  switch (action) {
    case "Report": {
      const told = state.heartbeats?.told
      // A server is leaderless once its role has ended, but the trace shows that end only later.
      if (told === undefined || hasEnded(state)) return undefined
      return { server, action, free: told.isFree, ready: told.isReady, view: viewOf(state) }
    }
    case "LeaveRole":
      return { server, action, view: viewOf(state) }
    case "Appoint":
      return {
        server,
        action,
        leader: state.election.vote.leader,
        view: viewOf(state),
        after: tracedServer(peerStateOf(state)),
      }
    case "HandOver": {
      const proposed = lastKnown(state.zab)
      const logged = state.synchronizedLast.includes(leader) ? proposed : (learnerOf(state, leader)?.told ?? zero)
      return { server, action, leader, logged: format(logged), proposed: format(proposed), view: viewOf(state) }
    }
    case "HearHandOver":
      return { server, action, leader }
    default:
      return undefined
  }
}
