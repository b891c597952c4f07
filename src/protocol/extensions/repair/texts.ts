/** The lines of the log about a repair. */
import { isVoter, type ServerId, votersOf } from "../../../base/ensemble.ts"
import * as Zxid from "../../../base/zxid.ts"
import { isMember, peerOf } from "../peers.ts"
import { shortageOf } from "./shortage.ts"
import { isUnderRepair, type State, type View } from "./state.ts"

/** Names servers, such as "servers 1, 2". */
export const serversText = (ids: readonly ServerId[]): string =>
  `server${ids.length === 1 ? "" : "s"} ${ids.join(", ")}`

/** The state of a server under repair, as a clause. */
export const repairText =
  "this server is new or has lost files, and counts for no quorum until it has the data of an established leader"

/**
 * Explains why the intact servers are no quorum, and what an operator can do; undefined if the
 * servers need no operator.
 */
export const shortageText = (view: View): string | undefined => {
  const shortage = shortageOf(view)
  if (shortage?.fillers.length !== 0) return undefined
  const { missing, lost, best } = shortage
  const { ensemble } = view.state.election.settings
  const absent = missing.filter((id) => peerOf(view.state.peers, id).connection !== "open")
  const observing = missing.filter((id) => !absent.includes(id) && isMember(view.state, id) && !isVoter(ensemble, id))
  const running = missing.filter((id) => !absent.includes(id) && !observing.includes(id))
  const clause = (ids: readonly ServerId[], one: string, several: string): readonly string[] =>
    ids.length === 0 ? [] : [`${serversText(ids)} ${ids.length === 1 ? one : several}`]
  const who = [
    ...clause(lost, "is under repair", "are under repair"),
    ...clause(absent, "is missing", "are missing"),
    ...clause(running, "runs, but takes no part in this election", "run, but take no part in this election"),
    ...clause(observing, "is an observer with later writes", "are observers with later writes"),
  ].join(", and ")
  const { wouldLoseBackup = false } = shortage
  const voting = votersOf(ensemble).filter((id) => !lost.includes(id) && !missing.includes(id))
  const empty = wouldLoseBackup ? voting.filter((id) => view.originOf(id)?.isEmpty === true) : []
  const danger = `the empty tree of ${serversText(empty)} would replace the restored data`
  if (empty.length > 0 && missing.length === 0)
    return `too few intact servers exist for a quorum: ${who}; ${danger}; start all servers with the same server lines, or stop ${serversText(empty)}, rename the folders version-2 there, and start again`
  const atRisk =
    best === undefined
      ? "all writes"
      : `the writes after ${Zxid.format(best.zxid)}, the last one of server ${best.leader},`
  const loss = empty.length > 0 ? danger : `${atRisk} may be lost`
  const remedy = [
    ...(missing.length === 0 ? ["start the servers again with their complete files"] : []),
    ...(absent.length === 0 ? [] : [`start ${serversText(absent)}`]),
    ...(running.length === 0
      ? []
      : [`start ${serversText(running)} again with the server lines and the data of this ensemble`]),
    ...(observing.length === 0 ? [] : [`copy version-2 of the newest observer to ${serversText(lost)}`]),
  ].join(" and ")
  const without = missing.length === 0 ? "the lost files" : missing.length === 1 ? "it" : "them"
  return `too few intact servers exist for a quorum: ${who}; without ${without}, ${loss}; ${remedy}, or accept this with \`zkServer.sh continue\` on ${serversText(lost)}`
}

/** The lines about a change of the repair. */
export const repairLines = (before: State | undefined, { repair }: State): readonly string[] => {
  if (isUnderRepair(before?.repair) && isUnderRepair(repair) && repair.fills === true && before.repair.fills !== true)
    return ["votes for the best intact server, because the intact servers have every committed write"]
  if (isUnderRepair(before?.repair) === isUnderRepair(repair)) return []
  if (isUnderRepair(repair)) return [repairText]
  return [
    repair === undefined
      ? "has the leader's data, and counts for quorums"
      : "votes, although the intact servers are no quorum",
  ]
}
