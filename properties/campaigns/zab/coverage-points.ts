/** Coverage points that every campaign must reach. If one never occurs, the campaign no longer tests it, and fails. */
import { isVoter } from "../../../src/base/ensemble.ts"
import * as Zxid from "../../../src/base/zxid.ts"
import type { Packet } from "../../../src/protocol/zookeeper/zab/packet.ts"
import { actions as ofServers, type Mode } from "../../../src/protocol/zookeeper/zab/state.ts"
import type { Step } from "../../worlds/zab/report/lines.ts"
import type { Action } from "../../worlds/zab/world/step.ts"
import { channelOf, leaderOf, type Server } from "../../worlds/zab/world/world.ts"

/** The actions of the specification. */
const actions: readonly Exclude<Action, "Ignore">[] = [
  ...ofServers.filter((action) => action !== "Connect" && action !== "Ignore"),
  ...(["Flush", "Apply", "Crash", "PowerLoss", "Cut", "Heal"] as const),
]

/** A step with the server that takes it, and the packet that this server reads. */
type Seen = Step & { readonly server: Server; readonly packet: Packet | undefined }

type Condition = (seen: Seen) => boolean

const reads =
  (tag: Packet["_tag"], mode: Mode): Condition =>
  ({ packet, server }) =>
    packet?._tag === tag && server.peer?.mode === mode

const isEstablished = ({ before, after }: Step): boolean => after.initial.length > before.initial.length

const lastOf = ({ disk }: Server): Zxid.Zxid => disk.log.at(-1)?.zxid ?? Zxid.zero

/** All coverage points: a description, and the condition for a step. */
export const points = {
  failover: ["a new epoch is established after another one", (seen) => isEstablished(seen) && seen.before.initial.length > 0],
  "follower applies": [
    "a voter that follows applies a committed proposal",
    ({ event, server: { peer, tree }, after }) =>
      peer?.role === "FOLLOWING" &&
      peer.phase === "BROADCAST" &&
      isVoter(peer.settings.ensemble, peer.settings.self) &&
      after.servers["to" in event ? event.to : "server" in event ? event.server : -1]!.tree.length > tree.length,
  ],
  "two leaders": [
    "two leaders are in broadcast, because the old one has not noticed the new one yet",
    (seen) =>
      isEstablished(seen) && seen.after.servers.filter(({ peer }) => peer?.role === "LEADING" && peer.phase === "BROADCAST").length > 1,
  ],
  "rejoined learner": [
    "a learner that has already promised the epoch answers with ACKEPOCH -1, which does not count as a new promise",
    ({ packet }) => packet?._tag === "ACKEPOCH" && packet.epoch === -1,
  ],
  "late promise": [
    "a learner leaves a leader whose epoch is below the epoch that the learner has promised",
    ({ event, before, server }) => {
      if (event._tag !== "LeaveLeader") return false
      const [packet] = channelOf(before, leaderOf(before, event.server) ?? -1, event.server)
      return packet?._tag === "LEADERINFO" && packet.epoch < server.disk.accepted
    },
  ],
  "diff with transactions": ["a learner receives missing transactions after DIFF", reads("PROPOSAL", "DIFF")],
  "cut and extended": ["a learner receives transactions after TRUNC", reads("PROPOSAL", "TRUNC")],
  "snapshot and transactions": ["a learner receives transactions after SNAP", reads("PROPOSAL", "SNAP")],
  "log cut": [
    "a learner truncates transactions that were not committed when the leader sent TRUNC",
    ({ action, server }) => {
      const [task] = server.todo
      return action === "Truncate" && task?._tag === "Truncate" && Zxid.compare(lastOf(server), task.zxid) > 0
    },
  ],
  "snapshot instead of a cut": [
    "a learner that refused TRUNC to a zxid below its only snapshot receives SNAP instead",
    ({ packet, server: { peer } }) => packet?._tag === "SNAP" && peer !== undefined && peer.barred !== 0 && peer.barred === peer.epoch,
  ],
  "snapshot over a history": [
    "a received snapshot replaces existing data",
    ({ action, server: { disk } }) => action === "InstallSnapshot" && disk.log.length + disk.snap.length > 0,
  ],
  "forwarded while synchronizing": ["a proposal reaches a learner between NEWLEADER and UPTODATE", reads("PROPOSAL", "LOG")],
  "committed while synchronizing": ["a commit reaches a learner between NEWLEADER and UPTODATE", reads("COMMIT", "LOG")],
  "tail adopted": [
    "a new epoch begins with transactions that were not committed before",
    (seen) => isEstablished(seen) && (seen.after.initial.at(-1)?.history.length ?? 0) > seen.before.committed.length,
  ],
  "committed by the leader's log": [
    "the leader's own log completes the quorum for a commit",
    ({ event, before, after }) => event._tag !== "Deliver" && before.initial === after.initial && before.committed !== after.committed,
  ],
  "some of the unflushed survives": [
    "after a power loss, a part of the unflushed log is left",
    ({ event, server: { disk } }) => event._tag === "PowerLoss" && event.survive > 0 && event.survive < disk.log.length - disk.flushed,
  ],
  "ahead of currentEpoch": [
    "a server starts with a last transaction that has a later epoch than currentEpoch",
    ({ event, server }) => event._tag === "Crash" && lastOf(server).epoch > server.disk.current,
  ],
  "role ends before the tree": [
    "a role ends while the log has transactions that are not applied to the tree",
    ({ event, server }) =>
      (event._tag === "LeaveLeader" || event._tag === "LeaveOffice") &&
      Zxid.compare(lastOf(server), server.peer?.processed ?? Zxid.zero) > 0,
  ],
} as const satisfies Readonly<Record<string, readonly [description: string, happened: Condition]>>

type Point = keyof typeof points

const conditions: readonly Condition[] = Object.values(points).map(([, holds]) => holds)

/** The counters of a campaign. `interrupted` has the next disk tasks of servers that stop. */
export const tables = {
  actions,
  interrupted: ["WriteAcceptedEpoch", "WriteCurrentEpoch", "Truncate", "InstallSnapshot", "Append"],
  points: Object.keys(points) as Point[],
} as const

type Counts = { readonly [table in keyof typeof tables]: Record<(typeof tables)[table][number], number> }

/** Counts the coverage points that a step reaches. */
export const countStep = (counts: Counts, step: Step): void => {
  const { before, event, action, after } = step
  counts.actions[action as (typeof actions)[number]] += 1
  const at = "to" in event ? event.to : "server" in event ? event.server : undefined
  if (at === undefined) return
  const packet = "to" in event ? channelOf(before, event.from, at)[0] : undefined
  const seen: Seen = { before, event, action, after, server: before.servers[at]!, packet }
  const [task] = seen.server.todo
  // Only mutants have a task that flushes the log.
  if (task !== undefined && task._tag !== "Flush" && (action === "Crash" || action === "PowerLoss")) counts.interrupted[task._tag] += 1
  for (let i = 0; i < conditions.length; i++) if (conditions[i]!(seen)) counts.points[tables.points[i]!] += 1
}

/**
 * Coverage points that occur a few times in a million steps: a leader fails after it has sent a snapshot and before its epoch is established, and
 * the next leader lacks transactions of this snapshot. They are expected only after this number of steps.
 */
const rare: ReadonlySet<string> = new Set(["RefuseTrunc", "snapshot instead of a cut"])
const rareAfterSteps = 5_000_000

/** The actions and coverage points that never occurred. All of them are possible in every topic. */
export const missingIn = ({ steps, ...counts }: Counts & { readonly steps: number }): readonly string[] =>
  [counts.actions, counts.interrupted, counts.points].flatMap((table: Readonly<Record<string, number>>) =>
    Object.keys(table).filter((name) => table[name] === 0 && !(rare.has(name) && steps < rareAfterSteps)),
  )
