/** The events of simulated servers. Checks and faults read these, and only checks/log.ts knows sentences of the log. */
import { type Ensemble, votersOf } from "../../../src/base/ensemble.ts"
import type { Zxid } from "../../../src/base/zxid.ts"
import { drains } from "../../../src/protocol/extensions/handover/state.ts"
import { participantsBehind } from "../../../src/protocol/extensions/handover/successor.ts"
import { isUnderRepair } from "../../../src/protocol/extensions/repair/state.ts"
import type { State, Step } from "../../../src/protocol/server/state.ts"
import { changesOf, isUsual } from "../../../src/protocol/server/step-text.ts"
import { hasEnded, isWithdrawn } from "../../../src/protocol/zookeeper/peer/roles.ts"
import type { LoggedEvent } from "../../../src/server/log/events.ts"
import { countRareSteps } from "./rare-steps.ts"

type Role = State["election"]["state"]

export type ServerEvent =
  | LoggedEvent
  | { readonly _tag: "Started" | "HandOverRequested" | "HandsOver" | "CutOff" | "RepairBegun" | "RepairCompleted" | "FillsQuorum" }
  /** `leader` and `zxid` are those of the server's vote. `hasLeft` is true if it has led or followed before. */
  | { readonly _tag: "NewRole"; readonly role: Role; readonly leader: number; readonly zxid: Zxid; readonly hasLeft: boolean }
  /** `promised` is the epoch of a learner for which a leader resigns. */
  | { readonly _tag: "RoleEnds"; readonly why: string; readonly promised: number | undefined }
  | { readonly _tag: "Synchronizes"; readonly mode: "DIFF" | "TRUNC" | "SNAP" }
  | { readonly _tag: "Established"; readonly epoch: number }
  /** The role has ended, but the server waits for its disk. */
  | { readonly _tag: "Withdrawn" }
  /** A server under repair stops waiting for a quorum of intact ones. */
  | { readonly _tag: "RepairAbandoned" }
  /** A stopped leader accepts no more writes, while followers are behind. */
  | { readonly _tag: "Drains" }
  /** It stops, although they are still behind. */
  | { readonly _tag: "DrainAbandoned" }
  /** The protocol demands the end of a connection: one side must follow a later leader, or the learner needs a snapshot. */
  | { readonly _tag: "MustReconnect"; readonly peer: number }
  /** The server starts with these voters, or its configuration changes. It need not be committed. */
  | { readonly _tag: "UsesVoters"; readonly voters: readonly number[]; readonly isMember: boolean; readonly isChange: boolean }

/** An event with its server and its simulated time. */
export type Observed = ServerEvent & { readonly atMs: number; readonly server: number }

export const becomes = (event: ServerEvent, role: Role): boolean => event._tag === "NewRole" && event.role === role

function* eventsOfRepair(before: State["repair"], repair: State["repair"]): Generator<ServerEvent> {
  if (!isUnderRepair(before)) {
    if (isUnderRepair(repair)) yield { _tag: "RepairBegun" }
  } else if (!isUnderRepair(repair)) yield { _tag: repair === undefined ? "RepairCompleted" : "RepairAbandoned" }
  else if (repair.fills === true && before.fills !== true) yield { _tag: "FillsQuorum" }
}

function* eventsBetween(before: State | undefined, state: State): Generator<ServerEvent> {
  const { election, zab, stop } = state
  const begins = (holds: (one: State) => boolean): boolean => holds(state) && (before === undefined || !holds(before))
  if (before?.election.state !== election.state) {
    const hasLeft = before !== undefined && begins((one) => one.zab.role === "LOOKING")
    yield { _tag: "NewRole", role: election.state, leader: election.vote.leader, zxid: election.vote.zxid, hasLeft }
  }
  if (zab.mode === "LOG") {
    // A learner that holds a snapshot back takes it in the same step as NEWLEADER.
    if (before?.held !== undefined) yield { _tag: "Synchronizes", mode: "SNAP" }
  } else if (zab.mode !== "NONE" && zab.mode !== before?.zab.mode) yield { _tag: "Synchronizes", mode: zab.mode }
  if (begins((one) => one.zab.phase === "BROADCAST") && !hasEnded(state)) yield { _tag: "Established", epoch: zab.epoch }
  if (begins(isWithdrawn)) yield { _tag: "Withdrawn" }
  if (begins((one) => one.heartbeats?.isCutOff === true)) yield { _tag: "CutOff" }
  yield* eventsOfRepair(before?.repair, state.repair)
  if (begins((one) => one.rolePhase._tag === "HandingOver") && state.end.successor !== undefined) yield { _tag: "HandsOver" }
  if (before?.stop === stop || zab.role !== "LEADING" || participantsBehind(state).length === 0) return
  if (stop === "closing" && drains(state)) yield { _tag: "Drains" }
  if (stop === "ready") yield { _tag: "DrainAbandoned" }
}

/** Returns a function that takes the steps of one server, also after restarts, and passes on their events. */
export const stepObserver = (tell: (event: ServerEvent) => void): ((step: Step) => void) => {
  let used: Ensemble | undefined
  return (step) => {
    const { before, state, input, outputs } = step
    const { ensemble, self } = state.zab.settings
    countRareSteps(step)
    if (before === undefined) tell({ _tag: "Started" })
    if (ensemble !== used) {
      const isChange = used !== undefined && JSON.stringify(used.members) !== JSON.stringify(ensemble.members)
      const isMember = ensemble.positions.has(self) && ensemble.guest === undefined
      tell({ _tag: "UsesVoters", voters: votersOf(ensemble), isMember, isChange })
      used = ensemble
    }
    if (input?._tag === "HandOverRequested") tell({ _tag: "HandOverRequested" })
    const packet = input?._tag === "Received" ? input.packet : undefined
    for (const output of outputs) {
      if (output._tag === "RoleEnds")
        tell({ _tag: "RoleEnds", why: output.why, promised: packet && "acceptedEpoch" in packet ? packet.acceptedEpoch : undefined })
      if (output._tag !== "Zab") continue
      if (output.output._tag === "Close") tell({ _tag: "MustReconnect", peer: output.output.learner })
      if (output.output._tag !== "Violation") continue
      const isOutdated = packet?._tag === "LEADERINFO" && packet.epoch < state.zab.acceptedEpoch
      if (isOutdated || step.action === "RefuseTrunc") tell({ _tag: "MustReconnect", peer: output.output.from })
    }
    if (!isUsual(step)) for (const change of changesOf(step)) for (const event of eventsBetween(...change)) tell(event)
  }
}

/** The server whose last role is LEADING. Of several, the one that has taken it last. */
export const leaderIn = (events: readonly Observed[]): number | undefined => {
  const others = new Set<number>()
  return events.findLast((event) => {
    if (event._tag === "NewRole" && event.role !== "LEADING") others.add(event.server)
    return becomes(event, "LEADING") && !others.has(event.server)
  })?.server
}

export const epochsIn = (events: readonly Observed[]): ReadonlySet<number> =>
  new Set(events.flatMap((event) => (event._tag === "Established" ? event.epoch : [])))

const counted: Partial<Record<ServerEvent["_tag"], string>> = {
  Started: "starts",
  SnapshotWritten: "snapshots written",
  RepairBegun: "repairs begun",
  RepairCompleted: "repairs completed",
  RepairAbandoned: "repairs ended without a quorum of intact servers",
  FilesRefused: "starts with damaged files",
  FillsQuorum: "quorums filled",
}

/** The name under which the report counts an event, if it does. */
export const counterOf = (event: ServerEvent): string | undefined =>
  event._tag === "Synchronizes" ? `synchronized by ${event.mode}` : counted[event._tag]

export const eventCountsIn = (events: readonly ServerEvent[]): Readonly<Record<string, number>> => {
  const counts: Record<string, number> = {}
  for (const name of events.map(counterOf)) if (name !== undefined) counts[name] = (counts[name] ?? 0) + 1
  return counts
}
