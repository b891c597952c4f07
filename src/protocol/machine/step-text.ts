/** Texts about the steps of a server, for its log. */
import { nobody, type ServerId } from "../../base/ensemble.ts"
import * as Zxid from "../../base/zxid.ts"
import { noId } from "../zookeeper/election/notification.ts"
import { idText, type Refusal } from "./identity.ts"
import { isUnderRepair, shortageOf } from "./repair.ts"
import { hasEnded, isWithdrawn, participantsBehind } from "./roles.ts"
import type { State, Step } from "./state.ts"
import { peerOf } from "./voting.ts"

/**
 * The server's role and vote, such as `FOLLOWING leader=3 round=2 peerEpoch=0 zxid=0x0`. While the
 * server is LOOKING, its vote is the leader that it proposes. An observer proposes no leader.
 */
export const roleText = ({ election: { state, vote, clock } }: Pick<State, "election">): string => {
  const known = vote.leader !== nobody
  // An observer that was told its leader has no history in its vote.
  const hasHistory = known && !Zxid.equal(vote.zxid, Zxid.none)
  const epoch = hasHistory ? String(vote.peerEpoch) : "none"
  const zxid = hasHistory ? Zxid.format(vote.zxid) : "none"
  return `${state} leader=${known ? vote.leader : "none"} round=${clock} peerEpoch=${epoch} zxid=${zxid}`
}

const noLines: readonly string[] = []

const serversText = (ids: readonly ServerId[]): string => `server${ids.length === 1 ? "" : "s"} ${ids.join(", ")}`

/** The state of a server under repair, as a clause. */
export const repairText =
  "this server is new or has lost files, and counts for no quorum until it has the data of an established leader"

/**
 * Explains why the intact servers are no quorum, and what an operator can do; undefined if the
 * servers need no operator.
 */
export const shortageText = (state: State): string | undefined => {
  const shortage = shortageOf(state)
  if (shortage?.fillers.length !== 0) return undefined
  const { missing, lost, best } = shortage
  const running = missing.filter((id) => peerOf(state.peers, id).connection === "open")
  const absent = missing.filter((id) => !running.includes(id))
  const clause = (ids: readonly ServerId[], one: string, several: string): readonly string[] =>
    ids.length === 0 ? [] : [`${serversText(ids)} ${ids.length === 1 ? one : several}`]
  const who = [
    ...clause(lost, "is under repair", "are under repair"),
    ...clause(absent, "is missing", "are missing"),
    ...clause(running, "runs, but takes no part in this election", "run, but take no part in this election"),
  ].join(", and ")
  const atRisk =
    best === undefined
      ? "all writes"
      : `the writes after ${Zxid.format(best.zxid)}, the last one of server ${best.leader},`
  const remedy = [
    ...(missing.length === 0 ? ["start the servers again with their complete files"] : []),
    ...(absent.length === 0 ? [] : [`start ${serversText(absent)}`]),
    ...(running.length === 0
      ? []
      : [`start ${serversText(running)} again with the server lines and the data of this ensemble`]),
  ].join(" and ")
  const without = missing.length === 0 ? "the lost files" : missing.length === 1 ? "it" : "them"
  return `too few intact servers exist for a quorum: ${who}; without ${without}, ${atRisk} may be lost; ${remedy}, or accept this with \`zkServer.sh continue\` on ${serversText(lost)}`
}

/** Explains why this server ignores another one, and what an operator can do. */
const refusalText = ({ identity }: State, server: ServerId, refusal: Refusal): string =>
  refusal._tag === "EmptyLeader"
    ? `server ${server} leads an empty tree, and this server has restored data, which it keeps; start all servers with the same server lines, and they take this data`
    : `server ${server} has the data of ensemble ${idText(refusal.id)}, and this server that of ensemble ${idText(identity?.id ?? noId)}, so they ignore each other; check the address and the volume of both; to replace the data of a server, stop it, rename its folders version-2, and start it`

/** A line for each connected server that this server ignores. */
export const refusalTexts = (state: State): readonly string[] =>
  Object.entries(state.identity?.refused ?? {}).flatMap(([id, refusal]) =>
    refusal !== undefined && peerOf(state.peers, Number(id)).connection === "open"
      ? refusalText(state, Number(id), refusal)
      : [],
  )

/** A line for each server that this server has begun to ignore in a step. */
export const newRefusalTexts = ({ before, state }: Step): readonly string[] =>
  before?.identity?.refused === state.identity?.refused
    ? noLines
    : Object.entries(state.identity?.refused ?? {}).flatMap(([id, refusal]) =>
        refusal !== undefined && before?.identity?.refused[Number(id)]?._tag !== refusal._tag
          ? refusalText(state, Number(id), refusal)
          : [],
      )

/** Names the servers for which a stopped leader waits, or has waited in vain. */
const shutdownLines = (state: State): readonly string[] => {
  const behind = state.zab.role === "LEADING" ? participantsBehind(state) : []
  if (state.stop === "none" || (state.stop === "closing" && state.rolePhase._tag !== "Draining") || behind.length === 0)
    return noLines
  const servers = serversText(behind)
  const lines = {
    requested: `continues to lead until ${servers} can follow`,
    closing: `accepts no more writes, and waits until ${servers} can continue without this leader`,
    ready: `stops, although the last transactions are missing on ${servers}`,
  }
  return [lines[state.stop]]
}

const repairLines = (before: State | undefined, { repair }: State): readonly string[] => {
  if (isUnderRepair(before?.repair) && isUnderRepair(repair) && repair.fills === true && before.repair.fills !== true)
    return ["votes for the best intact server, because the intact servers have every committed write"]
  if (isUnderRepair(before?.repair) === isUnderRepair(repair)) return noLines
  if (isUnderRepair(repair)) return [repairText]
  return [
    repair === undefined
      ? "has the leader's data, and counts for quorums"
      : "votes, although the intact servers are no quorum",
  ]
}

/**
 * The states before and after each action of the election in a step, and before and after the rest
 * of the step.
 */
export const changesOf = ({
  before,
  state,
  moves = [],
}: Step): readonly (readonly [before: State | undefined, after: State])[] =>
  [...moves.map((move) => move.state), state].map((after, at) => [at === 0 ? before : moves[at - 1]?.state, after])

const linesOf = (before: State | undefined, state: State, reason: string | undefined): readonly string[] => {
  const hasLeft = before !== undefined && before.zab.role !== "LOOKING" && state.zab.role === "LOOKING"
  const { phase, epoch, mode } = state.zab
  // The last packets of a snapshot arrive in the same step as NEWLEADER, after which the mode is
  // LOG.
  const hasHeld = before?.held !== undefined && mode === "LOG"
  const isNewMode = before !== undefined && before.zab.mode !== mode && mode !== "NONE" && mode !== "LOG"
  return [
    ...(before?.election.state === state.election.state ? [] : [`${roleText(state)}${hasLeft ? `: ${reason}` : ""}`]),
    ...(isNewMode || hasHeld ? [`the leader synchronizes this server by ${hasHeld ? "SNAP" : mode}`] : []),
    ...(before?.zab.phase !== phase && phase === "BROADCAST" && !hasEnded(state)
      ? [`epoch ${epoch} is established`]
      : []),
    ...(before !== undefined && isWithdrawn(state) && !isWithdrawn(before)
      ? [`${reason}; neither serves nor votes until its disk has finished`]
      : []),
    ...(state.abstainsMs > 0 && before?.abstainsMs === 0
      ? ["hears too few voters to lead, and abstains; check the links to the others"]
      : []),
    ...(state.heartbeats?.isCutOff === true && before?.heartbeats?.isCutOff === false
      ? [
          `reaches ${state.zab.role === "LEADING" ? "too few followers" : "no leader with a quorum"}, and is cut off; check the links to the others`,
        ]
      : []),
    ...repairLines(before, state),
    ...(state.rolePhase._tag === "HandingOver" &&
    before?.rolePhase._tag !== "HandingOver" &&
    state.end.successor !== undefined
      ? [`hands over to server ${state.end.successor}`]
      : []),
    ...(before?.stop === state.stop ? noLines : shutdownLines(state)),
  ]
}

/** True for the steps that change nothing that is logged or timed, which are almost all. */
export const isUsual = ({ before, state, moves }: Step): boolean =>
  moves === undefined &&
  before?.election.state === state.election.state &&
  before.zab.role === state.zab.role &&
  before.zab.phase === state.zab.phase &&
  before.zab.mode === state.zab.mode &&
  before.rolePhase === state.rolePhase &&
  before.abstainsMs === state.abstainsMs &&
  before.repair === state.repair &&
  before.heartbeats?.isCutOff === state.heartbeats?.isCutOff &&
  before.stop === state.stop

/**
 * Describes a step: a new role with the reason for the end of the last one, the synchronization
 * with a leader, and an established epoch. `reason` is the result of the last call. A role can end
 * later than its reason arises: after a pause, or after the tasks of the disk.
 */
export const stepText = (
  step: Step,
  reason: string | undefined,
): { readonly lines: readonly string[]; readonly reason: string | undefined } => {
  const now = step.outputs.find((output) => output._tag === "RoleEnds")?.why ?? reason
  return {
    lines: isUsual(step) ? noLines : changesOf(step).flatMap(([before, state]) => linesOf(before, state, now)),
    reason: now,
  }
}
