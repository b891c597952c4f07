/**
 * Creates the parts of the service. Each part is a record: first its own state, and then the parts
 * that it uses. These are read-only there, so no part assigns the fields of another one.
 *
 *     sessions      requests       logins
 *        └───────┬─────┴───────┬─────┘
 *            ordering       watching
 *                │             │
 *     passwords, registry, connections, output, backlog, statistics, role, time
 */
import { advance, unreported } from "../base/progress.ts"
import type { Sizes } from "../base/sizes.ts"
import * as Zxid from "../base/zxid.ts"
import { preparationOf } from "../request/prepare/prepare.ts"
import { aclAndQuotaBytesOf, freeRowBytesOf, sessionBytes, treeBytesOf } from "../store/tree/limits.ts"
import { freeBytes } from "../store/tree/pool.ts"
import { frozenBytesOf } from "../store/tree/snapshot.ts"
import { writerOf } from "../wire/jute-writer.ts"
import { afterEvents, type Backlog } from "./backlog.ts"
import type { Connection } from "./connection.ts"
import type { Connections } from "./connections.ts"
import type { ServiceDependencies, Settings } from "./dependencies.ts"
import { type Guard, passThrough } from "./guard.ts"
import { forgetIdentities, type Logins } from "./logins/logins.ts"
import type { Ordering } from "./ordering/ordering.ts"
import type { Output } from "./output.ts"
import type { Passwords } from "./registry/password.ts"
import { type SessionRegistry, sessionRegistryOf } from "./registry/session-registry.ts"
import { syncSelf } from "./requests/own-requests.ts"
import { requestCopies } from "./requests/request-copies.ts"
import { abandon, type Requests } from "./requests/state.ts"
import type { Role } from "./role.ts"
import { noExpiry, type Sessions } from "./sessions/state.ts"
import { noCounters } from "./statistics/counters.ts"
import type { Statistics } from "./statistics/statistics.ts"
import { throttleOf } from "./throttle.ts"
import { entryPoint, type Time } from "./time.ts"
import { keptBytes, noRenewals } from "./watches/renewals.ts"
import { watchesOf } from "./watches/watches.ts"
import type { Watching } from "./watches/watching.ts"

export type Parts = {
  readonly settings: Settings
  readonly sizes: Sizes["service"]
  readonly dependencies: ServiceDependencies
  /** Extensions replace its functions before the first call. */
  readonly guard: Guard
  readonly role: Role
  readonly time: Time
  readonly statistics: Readonly<Statistics>
  readonly output: Readonly<Output>
  readonly connections: Readonly<Connections>
  readonly registry: SessionRegistry
  readonly watching: Readonly<Watching>
  readonly logins: Readonly<Logins>
  readonly ordering: Readonly<Ordering>
  readonly requests: Readonly<Requests>
  readonly sessions: Readonly<Sessions>
}

/** The parts of a service without a role and without clients. */
export const partsOf = (
  settings: Settings,
  dependencies: ServiceDependencies,
  { service: sizes, prepare: prepareSizes }: Sizes,
): Parts => {
  const { progress = unreported() } = dependencies
  const guard = { ...passThrough }
  const role: Role = { mode: undefined, epoch: 0 }
  const time: Time = { nowMs: undefined, dependencies }
  const counters = noCounters(sizes)
  const statistics: Statistics = {
    counters,
    answered: { atMs: Number.NaN, wallMs: 0 },
    load: undefined,
    sizes,
    dependencies,
  }
  const watches = watchesOf<Connection>(dependencies.wallClockMs(), progress)
  const closed = (connection: Connection): void => {
    advance(progress)
    forgetIdentities(logins, connection)
    abandon(requests, connection)
  }
  const isInBacklog = (connection: Connection): boolean => backlog.bytesByConnection.has(connection)
  const connections: Connections = {
    all: new Set(),
    bySession: new Map(),
    pauses: new Set(),
    closed,
    isInBacklog,
    afterEvents: (connection, last, end) => afterEvents(backlog, connection, last, end),
    guard,
    counters,
  }
  const backlog: Backlog = {
    first: undefined,
    last: undefined,
    bytes: 0,
    bytesByConnection: new Map(),
    endings: new Map(),
    workLeft: 0,
    extraPaths: 0,
    isRunning: false,
    isPlanned: false,
    isFirstLong: false,
    sizes,
    progress,
    connections,
    watches,
    bytesMax: () => Math.min(sizes.backlogBytesMax, freeBytes(settings.prepare.pool) / 4),
    nextTurn: (work) => dependencies.nextTurn?.(entryPoint(time, work)),
  }
  const output: Output = { frame: writerOf(sizes.firstFrameBytes), sizes, progress, backlog, guard, counters }
  const registry = sessionRegistryOf(settings, dependencies.wallClockMs, sizes, progress)
  const watching: Watching = { watches, renewals: noRenewals(), settings, sizes, dependencies, output, connections }
  const logins: Logins = { identitiesBytes: 0, settings, dependencies, time, counters, output, connections, watching }
  const passwords: Passwords = { lastPublicLocal: undefined, dependencies, registry }
  const ordering: Ordering = {
    preparation: preparationOf(dependencies.tree, settings.prepare, counters.quotaErrors, prepareSizes),
    proposed: Zxid.zero,
    usesKey: undefined,
    memberChanges: new Map(),
    learnerSyncs: [],
    settings,
    sizes,
    dependencies,
    role,
    guard,
    counters,
    registry,
    passwords,
  }
  const requests: Requests = {
    copyRequest: requestCopies(settings.lengthMax, sizes),
    outstanding: 0,
    abandoned: new Map(),
    syncs: [],
    ordered: undefined,
    settings,
    sizes,
    dependencies,
    role,
    guard,
    counters,
    statistics,
    output,
    connections,
    registry,
    watching,
    ordering,
  }
  const sessions: Sessions = {
    throttle: throttleOf(settings.throttle, settings.serverId),
    revalidating: new Map(),
    expiry: noExpiry(),
    pingedAtMs: 0,
    passwords,
    sync: (done) => syncSelf(requests, done),
    settings,
    sizes,
    dependencies,
    role,
    time,
    guard,
    counters,
    output,
    connections,
    registry,
    ordering,
  }
  return {
    settings,
    sizes,
    dependencies,
    guard,
    role,
    time,
    statistics,
    output,
    connections,
    registry,
    watching,
    logins,
    ordering,
    requests,
    sessions,
  }
}

/** Lets the pool count the data of this service. */
export const joinPool = ({ settings, dependencies, guard, output, registry, watching, logins }: Parts): void => {
  const { watches, renewals } = watching
  const { lasting, onHeap, transit } = settings.prepare.pool
  lasting.tree = () => treeBytesOf(dependencies.tree())
  settings.prepare.pool.freeRows = () => freeRowBytesOf(dependencies.tree())
  onHeap.tree = () => aclAndQuotaBytesOf(dependencies.tree())
  lasting.sessions = () =>
    sessionBytes * (dependencies.tree().sessions.size + registry.localTracker().size) + logins.identitiesBytes
  onHeap.sessions = lasting.sessions
  lasting.watches = () => watches.bytes + keptBytes(renewals)
  onHeap.watches = () => watches.heapBytes
  transit.snapshots = () => frozenBytesOf(dependencies.tree())
  transit.withheld = () => guard.waitingBytes() + output.backlog.bytes
}
