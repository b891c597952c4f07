/** Opens the quorum port and the election port, with their TLS and logins, and turns their events into inputs of the state machine. */
import * as Effect from "effect/Effect"
import * as Exit from "effect/Exit"
import * as Scope from "effect/Scope"
import type { Zxid } from "../../base/zxid.ts"
import { isNew } from "../../protocol/extensions/bootstrap/bootstrap.ts"
import { hasAnnounced } from "../../protocol/extensions/heartbeats/links.ts"
import { isForeign, originOf } from "../../protocol/extensions/identity/origins.ts"
import { viewOf } from "../../protocol/server/facts.ts"
import type { ExtendedService } from "../../service/extensions/extended-service.ts"
import type { Address } from "../../wire/address.ts"
import { type StopCheck, stopCheckOf } from "../extensions/ok-to-stop/ok-to-stop.ts"
import type { ServerStats } from "../administration/server-stats.ts"
import { watchDigests } from "../administration/wrong-digest.ts"
import type { ServerConfig } from "../config/load.ts"
import type { ServerLine } from "../config/server-line.ts"
import type { Database } from "../disk/database.ts"
import * as ElectionPort from "../election-port/election-port.ts"
import type { EventLog } from "./event-log.ts"
import type { Inbox } from "../inputs/inbox.ts"
import { openKnownHosts } from "../members/known-hosts.ts"
import { announcedAddress, calledLines, reportedAddress } from "../members/moves.ts"
import { type Obstacles, obstaclesOf } from "../members/obstacles.ts"
import { type Log, warnOnce } from "../log/log.ts"
import { openPeerLogins } from "./logins.ts"
import { electionPortSettings, quorumPortSettings } from "./part-settings.ts"
import { openPeerSecurity } from "../peer-security/peer-security.ts"
import type { Reconfiguration } from "../members/reconfiguration.ts"
import type { RoleConflicts } from "../members/role-conflicts.ts"
import type { ServerError } from "./server-error.ts"
import { Network, type Services, SystemClock } from "../system/services.ts"
import { type OpenZabHost, openZabHost } from "../replication/zab-host.ts"
import { comparisonsOf } from "../../store/storage/replica.ts"
import type { Pool } from "../../store/tree/pool.ts"
import { bytesIn } from "../../protocol/zookeeper/zab/txn-list.ts"

export type PeerPortsOptions = {
  readonly config: ServerConfig
  readonly hasHeartbeats: boolean
  readonly inbox: Inbox
  readonly database: Database
  readonly reconfiguration: Reconfiguration
  readonly service: ExtendedService
  readonly pool: Pool
  readonly stats: ServerStats
  readonly log: Log
  readonly eventLog: EventLog
  readonly roleConflict: RoleConflicts["first"]
}

export type PeerPorts = {
  readonly zabHost: OpenZabHost
  readonly electionPort: ElectionPort.ElectionPort
  readonly okToStop: StopCheck["ask"]
  readonly differs: StopCheck["differs"]
  readonly obstacles: Obstacles
  /** Lets the other servers go on while a long step of this one lasts. */
  readonly duringLongStep: () => void
  /** Must be called when the members have changed. */
  readonly membersChanged: () => void
  /** Closes both ports before the scope closes, and logs the connections that they have rejected. */
  readonly close: Effect.Effect<void>
}

/** Keeps both ports open until `close`, or until the scope closes. */
export const openPeerPorts = Effect.fnUntraced(function* ({
  config,
  hasHeartbeats,
  inbox,
  database,
  reconfiguration,
  service,
  pool,
  stats,
  log,
  eventLog,
  roleConflict,
}: PeerPortsOptions): Effect.fn.Return<PeerPorts, ServerError, Services | Scope.Scope> {
  const { settings, own } = config
  const { feed, state } = inbox
  const tree = () => database.state().tree
  const hosts = (): readonly string[] => reconfiguration.servers().map((line) => line.host)
  const scope = yield* Scope.fork(yield* Effect.scope)

  const knownHosts = yield* openKnownHosts(hosts, log).pipe(Scope.provide(scope))
  const logins = yield* openPeerLogins(settings, hosts, log).pipe(Effect.provideService(Network, knownHosts.forLogins))
  const security = yield* openPeerSecurity(settings.peerTls, logins, hosts, log)

  // These two ask the ports, and the ports report to them. So they must name the ports before those exist.
  const clock = yield* SystemClock
  const obstacles: Obstacles = obstaclesOf((id) => electionPort.obstacle(id), state, clock, log)
  const stopCheck: StopCheck = stopCheckOf({
    clock,
    state,
    connectionWith: (id) => zabHost.connections.with(id),
    propose: service.orderNothing,
    roleConflict,
    staysOutside: () => obstacles.texts().length > 0,
  })
  const warn = warnOnce(log)
  const reportDigest = watchDigests(database.state().wrongDigests, stats, log, true)
  /** True for a transaction of the present leader, if that is known to run zoocheck. */
  const isOfZoocheck = ({ epoch }: Zxid): boolean => epoch === state().zab.epoch && hasAnnounced(state(), state().zab.leader) === true
  const zabHost = yield* openZabHost({
    self: own.id,
    members: reconfiguration.servers(),
    announcedAddress: (leader): Address | undefined => announcedAddress(state(), leader, electionPort.hostOf(leader)),
    tickTimeMs: settings.tickTimeMs,
    database,
    state,
    feed,
    unreadableIn: reconfiguration.unreadableIn,
    on: (event) => {
      eventLog.quorumPort(event)
      if (event._tag === "Connected" || event._tag === "Disconnected") obstacles.quorumPort(event)
    },
    delivered: (txn, applied, isCommitted) => {
      service.applied(applied)
      stats.applied(tree(), applied)
      reportDigest(database.state().wrongDigests, applied.digest === "differs" && isOfZoocheck(txn.zxid))
      if (applied.digest === "matches" || applied.digest === "differs")
        stopCheck.compared(txn.zxid, stats.wrongDigestSince === undefined ? "matches" : "differs")
      reconfiguration.delivered(txn, isCommitted)
    },
    waitsForDisk: () => warn("this leader's disk is behind its followers, so writes wait for it"),
    clients: service,
    questions: stopCheck.received,
    settings: {
      ...quorumPortSettings(config, isNew(database.recovered), pool, tree),
      security,
    },
  }).pipe(Scope.provide(scope), Effect.provideService(Network, knownHosts.forConnections))

  // The longest send queue stands for all, because the others share its large packets.
  pool.transit.replication = () => {
    if (!inbox.hasStarted()) return 0
    const { zab } = state()
    let queued = 0
    for (const { id } of zab.settings.ensemble.members) queued = Math.max(queued, zabHost.connections.with(id)?.queued() ?? 0)
    return bytesIn(zab.window) + bytesIn(zab.pending) + queued
  }

  const electionPort = yield* ElectionPort.open({
    self: own.id,
    members: reconfiguration.servers(),
    reportedAddress: (id) => (inbox.hasStarted() ? reportedAddress(state(), id) : undefined),
    origins: {
      own: () => ({
        ...originOf(viewOf(state()), database.hasAlwaysBeenEmpty()),
        hasSecretPasswords: settings.service.sessions.secretPasswords,
        keepsMembers: !settings.reconfigEnabled,
      }),
      isForeign: (origin) => inbox.hasStarted() && isForeign(state(), origin?.id),
    },
    onNotification: (from, notification, origin) =>
      feed(() => ({
        _tag: "Notified",
        notification: { _tag: "Received", from, notification },
        origin,
        isEmpty: database.hasAlwaysBeenEmpty(),
      })),
    onHeartbeat: hasHeartbeats
      ? (from, heartbeat) =>
          feed(() => ({
            _tag: "HeartbeatReceived",
            from,
            heartbeat,
            isEmpty: database.hasAlwaysBeenEmpty(),
            comparisons: comparisonsOf(database.state()),
          }))
      : undefined,
    onEvent: (event) => {
      if (event._tag === "Connected") feed({ _tag: "PeerConnected", peer: event.peer })
      else if (event._tag === "Disconnected") feed({ _tag: "PeerDisconnected", peer: event.peer })
      else if (event._tag === "DialFailed") feed({ _tag: "PeerUnreachable", peer: event.peer })
      if (event._tag === "Connected") knownHosts.learn()
      eventLog.electionPort(event)
    },
    settings: { ...electionPortSettings(config), security },
  }).pipe(Scope.provide(scope), Effect.provideService(Network, knownHosts.forConnections))

  const listenAlsoAt = (lines: readonly ServerLine[]): void => {
    electionPort.listenAlsoAt(lines.map(({ host, electionPort: port }) => ({ host, port })))
    zabHost.connections.listenAlsoAt(lines.map(({ host, quorumPort: port }) => ({ host, port })))
  }
  if (settings.reconfigEnabled) listenAlsoAt(calledLines(reconfiguration.first))

  return {
    zabHost,
    electionPort,
    okToStop: stopCheck.ask,
    differs: stopCheck.differs,
    obstacles,
    duringLongStep: () => {
      electionPort.repeatHeartbeats()
      // With its COMMIT, the learners apply a long transaction beside the leader. Otherwise clients would wait for both in turn.
      for (const { id } of state().zab.settings.ensemble.members) zabHost.connections.with(id)?.flush()
    },
    membersChanged: () => {
      const servers = reconfiguration.servers()
      electionPort.configure(servers)
      zabHost.connections.configure(servers)
      knownHosts.learn()
      const { members, election } = state()
      if (members !== undefined) listenAlsoAt(calledLines(members, election.settings.configuration))
    },
    close: Effect.suspend(() => {
      zabHost.stop()
      eventLog.rejections(electionPort, zabHost.connections)
      return Scope.close(scope, Exit.void)
    }),
  }
})
