/** Converts the state of servers into trace events, for simulations and real processes alike. */
import { type Ensemble, positionOf, type ServerId } from "../../base/ensemble.ts"
import { format } from "../../base/zxid.ts"
import type { Output } from "../zookeeper/election/election.ts"
import type { Notification, Vote } from "../zookeeper/election/notification.ts"
import type { Table } from "../zookeeper/election/rules.ts"
import {
  extendedSteps,
  ownSteps,
  receiveActions,
  repairSteps,
  type ServerStep,
  type TracedDisk,
  type TracedNotification,
  type TracedServer,
  type TracedTable,
  type TracedVote,
  type TraceEvent,
  traceFormat,
  type TraceHeader,
} from "./event.ts"
import type { Disk, PeerState } from "./peer-state.ts"

const tracedVote = ({ leader, zxid, peerEpoch }: Vote): TracedVote => ({ leader, zxid: format(zxid), peerEpoch })

/**
 * The fields of a notification that the specification models. Omits the configuration, and the
 * version if it is above 0.
 */
const tracedNotification = (notification: Notification): TracedNotification => {
  const { state, leader, zxid, electionEpoch, peerEpoch, version } = notification
  const traced = { state, leader, zxid: format(zxid), electionEpoch, peerEpoch }
  return version <= 0 ? { ...traced, version } : traced
}

const tracedTable = ({ members }: Ensemble, table: Table): TracedTable => {
  const traced: Record<string, TracedNotification> = {}
  table.forEach((entry, position) => {
    const id = members[position]?.id
    if (entry !== undefined && id !== undefined) traced[id] = tracedNotification(entry)
  })
  return traced
}

/** The variables of a server that the specification models. */
export const tracedServer = ({ disk, processed, election, synced }: PeerState): TracedServer => {
  const { ensemble } = election.settings
  return {
    state: election.state,
    clock: election.clock,
    vote: tracedVote(election.vote),
    waiting: election.waiting,
    received: tracedTable(ensemble, election.received),
    outside: tracedTable(ensemble, election.outside),
    synced,
    currentEpoch: disk.currentEpoch,
    lastZxid: format(disk.lastZxid),
    processed: format(processed),
  }
}

const tracedSends = (outputs: readonly Output[]): TracedTable => {
  const sent: Record<string, TracedNotification> = {}
  for (const output of outputs) if (output._tag === "Send") sent[output.to] = tracedNotification(output.notification)
  return sent
}

const stepNames: ReadonlySet<string> = new Set([...receiveActions, ...ownSteps, ...repairSteps, ...extendedSteps])

const isStep = (action: string): action is ServerStep["action"] => stepNames.has(action)

/** A step of one server. */
export type StepRecord = {
  readonly server: ServerId
  /** The name of the action, as the step returned it. */
  readonly action: string
  readonly state: PeerState
  readonly outputs: readonly Output[]
  /** The notification that the step received, if any. */
  readonly received?: { readonly from: ServerId; readonly notification: Notification }
  /**
   * The receivers for which the new notification replaced an undelivered one in the send queue.
   * Absent if that is unknown.
   */
  readonly replaces?: readonly ServerId[]
}

/**
 * The event for a step of one server. Undefined for steps that the specification does not have:
 * ignored notifications, and replies to servers that are not members. `establishEvent` and
 * `joinEvent` write the steps that several servers take together.
 */
export const stepEvent = ({ server, action, state, outputs, received, replaces }: StepRecord): ServerStep | undefined =>
  isStep(action) &&
  [
    ...(received === undefined ? [] : [received.from]),
    ...outputs.flatMap((output) => (output._tag === "Send" ? output.to : [])),
  ].every((id) => positionOf(state.election.settings.ensemble, id) !== undefined)
    ? {
        server,
        action,
        ...(received === undefined
          ? {}
          : { from: received.from, notification: tracedNotification(received.notification) }),
        sent: tracedSends(outputs),
        ...(replaces === undefined ? {} : { replaces }),
        after: tracedServer(state),
      }
    : undefined

/** The part of a server's state that Zab changes between two elections. */
export type Served = Pick<TracedServer, "currentEpoch" | "lastZxid" | "processed" | "synced">

/** Extracts these fields from the state of a server. */
export const servedOf = ({ disk, processed, synced }: Pick<PeerState, "disk" | "processed" | "synced">): Served => ({
  currentEpoch: disk.currentEpoch,
  lastZxid: format(disk.lastZxid),
  processed: format(processed),
  synced,
})

/** The event for the changes that Zab has made to a server. */
export const serveEvent = (server: ServerId, served: Served): TraceEvent => ({ action: "Serve", server, after: served })

/**
 * The event in which a leader and these followers establish an epoch. `state` is the leader's state
 * afterwards.
 */
export const establishEvent = (leader: ServerId, followers: readonly ServerId[], state: PeerState): TraceEvent => ({
  action: "Establish",
  leader,
  followers,
  after: tracedServer(state),
})

/** The event in which a server joins the epoch of an established leader. */
export const joinEvent = (server: ServerId, leader: ServerId, state: PeerState): TraceEvent => ({
  action: "Join",
  server,
  leader,
  after: tracedServer(state),
})

/** The state of a disk for the header. */
const tracedDisk = ({ currentEpoch, acceptedEpoch, lastZxid }: Disk): TracedDisk => ({
  currentEpoch,
  acceptedEpoch,
  zxid: format(lastZxid),
})

/** The content of a header. */
export type HeaderContent = {
  readonly ensemble: Ensemble
  /** `all`, or the server that writes the trace. */
  readonly observed: "all" | ServerId
  readonly disks: readonly { readonly id: ServerId; readonly disk: Disk }[]
} & Pick<TraceHeader, "sendModes" | "remembersLast" | "controls" | "seed" | "mutant" | "bounds">

/** Creates the header of a trace. */
export const traceHeader = ({ ensemble, observed, disks, ...rest }: HeaderContent): TraceHeader => ({
  trace: traceFormat,
  protocol: "election",
  observed: observed === "all" ? "all" : [observed],
  members: ensemble.members.map(({ id, role, weight, group }) => ({ id, role, weight, group })),
  disks: Object.fromEntries(disks.map(({ id, disk }) => [id, tracedDisk(disk)])),
  ...rest,
})

/** Formats a header or an event as a line of the file, including the line break. */
export const traceLine = (line: object): string => `${JSON.stringify(line)}\n`
