/**
 * Puts a member of an ensemble together. `open` creates its *parts*, and connects them to the state machine of src/protocol/server.
 * standalone.ts does the same with fewer parts. The parts get files, network and clock from the *services* in system/services.ts.
 *
 *     election port ──┐                   ┌── database: tree, log and snapshots
 *     quorum port ────┼── state machine ──┤
 *     timers, beats ──┘                   └── service for clients ── client port, administration
 *
 * (Apache: QuorumPeer.)
 */
import * as Cause from "effect/Cause"
import * as Effect from "effect/Effect"
import * as Exit from "effect/Exit"
import type * as Scope from "effect/Scope"
import { type Progress, unreported } from "../base/progress.ts"
import { isLeftOut } from "../protocol/extensions/heartbeats/reach.ts"
import { earlyCommitOf } from "../protocol/extensions/early-commit/early-commit.ts"
import { allRecordMoves } from "../protocol/extensions/holds/holds.ts"
import { type FoundIdentity, idMax } from "../protocol/extensions/identity/state.ts"
import { isQuorumWith } from "../protocol/extensions/leases/leases.ts"
import { rules } from "../protocol/server/rules.ts"
import { createServer, createZab, proposalOf } from "../protocol/server/server.ts"
import type { State, Step } from "../protocol/server/state.ts"
import type { Txn } from "../protocol/zookeeper/zab/packet.ts"
import { isKeyInUse } from "../store/tree/session-key.ts"
import type { Tree } from "../store/tree/tree.ts"
import { protocolMetrics } from "./administration/protocol-metrics.ts"
import { serverStats } from "./administration/server-stats.ts"
import { openBeats } from "./extensions/heartbeats/beats.ts"
import { answerAccepted, clocksOf, keyNodeIn, openAuditLog, openService, serviceSettingsOf } from "./parts/clients.ts"
import type { ServerConfig } from "./config/load.ts"
import type { Database } from "./disk/database.ts"
import type { ElectionPort } from "./election-port/election-port.ts"
import { endingOf } from "./parts/ending.ts"
import { type EndpointOptions, openEndpoints } from "./parts/endpoints.ts"
import { backupMembersOf } from "./members/backup-members.ts"
import { type ChangeWarnings, changeWarningsOf } from "./members/changes-by-restarts.ts"
import { whyTreeIsUnreadable } from "./members/members.ts"
import { isOwnHost } from "./members/own-host.ts"
import { roleConflictsOf } from "./members/role-conflicts.ts"
import { eventLogOf } from "./parts/event-log.ts"
import { beginFailOverTrace } from "./tracing/failover-tracing.ts"
import { DiskError, openFiles } from "./parts/files.ts"
import { foldersOf } from "./disk/folders.ts"
import { openCommitRecord } from "./extensions/repair/commit-record.ts"
import { openHandOver } from "./extensions/handover/handover.ts"
import { undoneEpochOf } from "./extensions/identity/undone-epochs.ts"
import { hostOf } from "./host.ts"
import { type Inbox, newInbox } from "./inputs/inbox.ts"
import type { Log } from "./log/log.ts"
import { openAuthentication } from "./parts/logins.ts"
import { stateMachineSettings } from "./parts/part-settings.ts"
import { openPeerPorts, type PeerPorts, type PeerPortsOptions } from "./parts/peer-ports.ts"
import type { Connections } from "./quorum-port/connections.ts"
import type { OpenZabHost } from "./replication/zab-host.ts"
import { type Reconfiguration, reconfigurationOf } from "./members/reconfiguration.ts"
import { othersCanUseKey, secretsOf } from "./parts/session-secrets.ts"
import type { ServerError } from "./parts/server-error.ts"
import { openShortage } from "./extensions/repair/shortage.ts"
import { readSystem, type Services } from "./system/services.ts"
import type { System } from "./system/system.ts"
import { openTimers } from "./inputs/timers.ts"
import { openTraceFile } from "./tracing/trace-file.ts"
import { tracingOf, zabTracingOf } from "./tracing/tracing.ts"

export type ServerOptions = {
  readonly config: ServerConfig
  readonly log: Log
  /** The file to which the trace of elections is appended; null for none. */
  readonly traceFile: string | null
  /** The same for the trace of Zab. */
  readonly zabTraceFile?: string | null
  /** The same for the trace of leases and holds. */
  readonly failOverTraceFile?: string | null
  /** Called for each step before its outputs are executed. */
  readonly onStep?: (step: Step) => void
  /** The highest counter of a zxid. Tests set a low one, to reach the end of an epoch. */
  readonly lastCounter?: number
}

export type Server = {
  readonly state: () => State
  readonly database: Database
  readonly electionPort: ElectionPort
  readonly connections: Connections
  /** Never succeeds. Fails when a disk operation fails, and dies on a bug in the program. The server must then end. */
  readonly defect: Effect.Effect<never, DiskError>
  /** Succeeds when a reconfiguration has changed the addresses of this server, when it starts anew, or when it must read its files again. The server must then restart. */
  readonly moved: Effect.Effect<void>
}

type ServiceParts = {
  readonly inbox: Inbox
  readonly tree: () => Tree
  readonly progress: Progress
  readonly reconfiguration: Reconfiguration
  /** The quorum port opens after the service, so only callbacks can use it. */
  readonly zabHost: () => OpenZabHost
}

/** Opens the service for clients, and connects it to the state machine and the quorum port. */
const openMemberService = Effect.fnUntraced(function* (
  { config: { settings, own }, log, failOverTraceFile = null }: ServerOptions,
  system: System,
  { inbox, tree, progress, reconfiguration, zabHost }: ServiceParts,
) {
  const { keepConnections, leaderServes, secretPasswords } = settings.service.sessions
  const serviceSettings = serviceSettingsOf(settings.service, settings.tickTimeMs, reconfiguration.reconfigure, log, own.id, system)
  const service = yield* openService({
    settings: serviceSettings,
    leaderServes,
    create: failOverTraceFile === null ? undefined : yield* beginFailOverTrace(yield* openTraceFile(failOverTraceFile, log), own.id),
    dependencies: {
      tree,
      progress,
      authentication: yield* openAuthentication(settings, keyNodeIn(tree), log),
      secrets: secretsOf(
        secretPasswords,
        system.randomness,
        othersCanUseKey({
          state: () => inbox.state(),
          isInUse: () => isKeyInUse(tree()),
          elapsedMs: system.clock.now,
          warn: (text) => log("WARN", text, "Clients"),
        }),
      ),
      audit: yield* openAuditLog(settings.log.audit, log),
      failOver: keepConnections
        ? {
            leaderServes,
            confirmLead: () => inbox.feed({ _tag: "ConfirmationRequested" }),
            isQuorumWith: (server) => isQuorumWith(inbox.state(), server),
            isLeftOut: () => isLeftOut(inbox.state()),
            report: (sessions) => zabHost().report(sessions),
            poll: (learner) => zabHost().poll(learner),
            lastNotice: () => earlyCommitOf(inbox.state()).notice,
            proposals: () => inbox.state().zab.pending,
            allRecordMoves: () => allRecordMoves(inbox.state()),
          }
        : undefined,
      propose: (make) => inbox.feed((state) => proposalOf(state, make)),
      forward: (request) => zabHost().forward(request),
      revalidate: (session) => zabHost().revalidate(session),
      answerSync: (learner) => zabHost().answerSync(learner),
    },
  })
  return { service, pool: serviceSettings.prepare.pool }
})

type StatusParts = Pick<PeerPortsOptions, "inbox" | "database" | "reconfiguration" | "service" | "pool" | "stats"> & {
  readonly peerPorts: PeerPorts
  readonly changeWarnings: ChangeWarnings
}

/** Collects the facts that four-letter words and the HTTP endpoints report. */
const memberStatusOf = ({
  inbox,
  database,
  reconfiguration,
  service,
  pool,
  peerPorts,
  stats,
  changeWarnings,
}: StatusParts): EndpointOptions["status"] => {
  const ensemble = {
    state: inbox.state,
    connections: peerPorts.zabHost.connections,
    earlyCommits: service.earlyCommits,
    okToStop: peerPorts.okToStop,
    differs: peerPorts.differs,
    obstacles: peerPorts.obstacles.texts,
    changeWarnings: changeWarnings.texts,
  }
  return {
    config: reconfiguration.config,
    replica: database.state,
    stats,
    pool,
    isMember: true,
    // The ports open before the state machine starts, and probes arrive at once.
    get ensemble() {
      return inbox.hasStarted() ? ensemble : null
    },
  }
}

/** The identity with which the state machine starts. */
const foundIdentityOf = ({ identity, recovered }: Database, dataDir: string, { clock, files, randomness }: System): FoundIdentity => {
  const undoneEpoch = identity.mayBeRestored ? undoneEpochOf(dataDir, recovered.lastZxid.epoch, clock.wallMs(), files) : undefined
  return { ...identity, undoneEpoch, newId: Math.floor(randomness.fraction() * idMax) + 1 }
}

/**
 * Starts a server that runs until the scope closes. First recovers the data and binds the ports, and then takes the first step. If a port
 * is in use, tries again a few times, as ZooKeeper does.
 *
 * The parts close in the reverse order. Only two of them name a later part, in callbacks that run after the first step: the database
 * announces changes of the history, and the service for clients sends packets over the quorum port.
 */
export const open = Effect.fnUntraced(function* (options: ServerOptions): Effect.fn.Return<Server, ServerError, Services | Scope.Scope> {
  const { config, log, traceFile, zabTraceFile = null, onStep = () => undefined, lastCounter } = options
  const { settings, own } = config
  const { earlyCommit, keepConnections } = settings.service.sessions
  const system = yield* readSystem
  const { clock } = system
  const openedAtMs = clock.now()

  // The queue of inputs, and the signals that end the server.
  const inbox = newInbox()
  const ending = endingOf(log)
  const progress = unreported()

  // Traces, metrics and log.
  const trace = traceFile === null ? undefined : yield* openTraceFile(traceFile, log)
  const zabTracing = zabTraceFile === null ? undefined : zabTracingOf(yield* openTraceFile(zabTraceFile, log), own.id)
  const stats = serverStats(clocksOf(clock), system.sizes)
  const updateMetrics = protocolMetrics(stats)
  const roleConflicts = roleConflictsOf()
  const changeWarnings = changeWarningsOf(clock, log)
  const eventLog = eventLogOf(log, config, clock, roleConflicts)

  // The data, the members that it names, and the files with an operator's requests.
  const database = yield* openFiles(settings, stats, log, {
    hasOtherVoters: settings.servers.some(({ id, role }) => id !== own.id && role === "participant"),
    backupMembers: backupMembersOf(settings),
    done: (done) => {
      const isReplaced = done._tag === "Truncated" || done._tag === "SnapshotInstalled"
      if (isReplaced) tree().progress = progress
      inbox.feed(done)
      if (earlyCommit && done._tag === "Logged")
        inbox.feed(({ zab }) => (service.logged(zab.lastLogged) ? { _tag: "NoticeRequested" } : undefined))
      if (isReplaced) inbox.feed({ _tag: "LogReplaced", configuration: reconfiguration.inTree() })
    },
    dropTail: (zxid): readonly Txn[] | undefined => zabHost.dropTail(zxid),
    replacing: () => {
      service.treeReplaced()
      zabHost.applyAll()
    },
    repaired: inbox.feed,
    snapshotRefused: (why) => {
      log("WARN", `${why}; restarting with this server's own files; if this repeats, check the disk and the leader`)
      ending.restart()
    },
    failed: ending.fail,
  })
  const tree = (): Tree => database.state().tree
  tree().progress = progress
  const unreadable = settings.reconfigEnabled ? whyTreeIsUnreadable(tree(), settings) : undefined
  if (unreadable !== undefined) return yield* new DiskError({ message: `${settings.dataDir}: ${unreadable}` })
  const reconfiguration = reconfigurationOf({
    files: system.files,
    config,
    tree,
    log,
    state: inbox.state,
    known: () => (inbox.hasStarted() ? inbox.state().members : undefined),
    isOwnHost: (host) => isOwnHost(system, host),
    moved: () => {
      log("INFO", "addresses changed; restarting")
      ending.restart()
    },
  })
  // An operator who replaces the data after this stop has the members only in these files. A hung disk must not keep the process.
  yield* Effect.addFinalizer(() => Effect.promise(reconfiguration.written).pipe(Effect.timeoutOption(2000)))
  const tracing = trace && tracingOf(trace, own.id, () => reconfiguration.members().ensemble, log)
  const shortage = yield* openShortage({ dataDir: settings.dataDir, database, ensemble: reconfiguration.members().ensemble, inbox, log })
  const commitRecord = yield* openCommitRecord(foldersOf(settings.dataDir, settings.dataDir).data, database.recovered, inbox)
  if (commitRecord.recorded.knownCommit !== undefined) database.wasCommitted(commitRecord.recorded.knownCommit.zxid)
  const handOver = yield* openHandOver(settings.dataDir, inbox, log)
  const identity = foundIdentityOf(database, settings.dataDir, system)

  // The service for clients.
  const { service, pool } = yield* openMemberService(options, system, {
    inbox,
    tree,
    progress,
    reconfiguration,
    zabHost: (): OpenZabHost => zabHost,
  })

  // The ports. The line "stopped" is logged after they are closed.
  yield* Effect.addFinalizer(() =>
    Effect.sync(() => {
      if (inbox.hasStarted()) log("INFO", "stopped", "Server", { _tag: "Stopped" })
    }),
  )
  const peerPorts = yield* openPeerPorts({
    config,
    hasHeartbeats: keepConnections,
    inbox,
    database,
    reconfiguration,
    service,
    pool,
    stats,
    log,
    eventLog,
    roleConflict: roleConflicts.first,
  })
  const { zabHost, electionPort } = peerPorts
  const status = memberStatusOf({ inbox, database, reconfiguration, service, pool, peerPorts, stats, changeWarnings })
  yield* openEndpoints({ status, service, database, log })
  // The ports between servers close first. Closing the client port may take seconds, and followers must notice at once that their leader
  // stops.
  yield* Effect.addFinalizer(() =>
    Effect.gen(function* () {
      yield* peerPorts.close
      if (ending.startsAnew()) yield* Effect.promise(database.clearIfEmpty)
    }),
  )

  // The state machine, with its timers and beats.
  const host = hostOf(
    {
      inbox,
      database,
      reconfiguration,
      service,
      peerPorts,
      timers: yield* openTimers(inbox.feed),
      awaitIntact: shortage.awaitIntact,
      handOver,
      renewCommitRecord: commitRecord.renew,
      startAnew: ending.startAnew,
      // The last packets for the followers are sent at the end of this turn of the event loop.
      readyToStop: () => void clock.setImmediate(ending.allowStop),
    },
    config,
    log,
    system,
  )
  const machineSettings = stateMachineSettings(config, reconfiguration.first, system.sizes.store.protocol, lastCounter)
  if (tracing !== undefined) yield* tracing.begin(database.recovered)
  if (zabTracing !== undefined) yield* zabTracing.begin(database.recovered, machineSettings.zab.ensemble)
  log("INFO", `server ${own.id}, ${reconfiguration.roleText()}`)
  eventLog.listening(electionPort, zabHost.connections)
  // The ports are open already, and a server that is no member here gets heartbeats only if it connects after the first beat.
  if (keepConnections) yield* openBeats({ feed: inbox.feedFirst, openedAtMs, progress, overdue: peerPorts.duringLongStep })
  yield* inbox.run({
    server: createServer(rules, zabTracing?.around(createZab(rules.zab))),
    settings: { ...machineSettings, reader: reconfiguration.reader },
    recovered: { ...database.recovered, ...commitRecord.recorded, identity, isInitialized: database.isInitialized },
    host: () => host,
    onStep: (step) => {
      tracing?.record(step)
      zabTracing?.record(step)
      eventLog.step(step)
      peerPorts.obstacles.step(step)
      changeWarnings.step(step)
      shortage.step(step)
      updateMetrics(step)
      zabHost.stepped()
      onStep(step)
    },
    onDefect: ending.die,
  })

  // A shutdown begins here, while all parts still run. After an error, the server ends at once.
  yield* Effect.addFinalizer((exit) =>
    Effect.gen(function* () {
      if (Exit.isFailure(exit) && !Cause.hasInterruptsOnly(exit.cause)) return
      inbox.feed({ _tag: "StopRequested" })
      yield* ending.readyToStop
      // A leader has answered its clients before it was ready.
      if (keepConnections) yield* answerAccepted(service, () => inbox.state().zab.role === "FOLLOWING")
    }),
  )
  return { state: inbox.state, database, electionPort, connections: zabHost.connections, defect: ending.defect, moved: ending.moved }
})
