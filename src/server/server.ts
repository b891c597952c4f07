/**
 * Puts a member of an ensemble together. `open` creates its *parts*, and connects them to the state machine of src/protocol/machine.
 * standalone.ts does the same with fewer parts. The parts get files, network and clock from the *services* in system/services.ts.
 *
 *     election port ──┐                   ┌── database: tree, log and snapshots
 *     quorum port ────┼── state machine ──┤
 *     timers, beats ──┘                   └── service for clients ── client port, administration
 *
 * (Apache: QuorumPeer.)
 */
import * as Cause from "effect/Cause"
import * as Deferred from "effect/Deferred"
import * as Effect from "effect/Effect"
import * as Exit from "effect/Exit"
import * as Scope from "effect/Scope"
import { standing } from "../protocol/election/election.ts"
import { driverOf, type Host } from "../protocol/machine/executor.ts"
import { idMax, isForeign, originOf } from "../protocol/machine/identity.ts"
import { rules } from "../protocol/machine/rules.ts"
import { createServer, proposalOf } from "../protocol/machine/server.ts"
import type { State, Step } from "../protocol/machine/state.ts"
import { isNew } from "../protocol/machine/voting.ts"
import { createZab } from "../protocol/zab/zab.ts"
import { contentBytesOf } from "../store/tree/limits.ts"
import { hasAlwaysBeenEmpty } from "../store/tree/reading.ts"
import { type StopCheck, stopCheckOf } from "./administration/ok-to-stop.ts"
import { protocolMetrics } from "./administration/protocol-metrics.ts"
import { serverStats } from "./administration/server-stats.ts"
import type { ServerConfig } from "./config/load.ts"
import type { Database } from "./disk/database.ts"
import * as ElectionPort from "./election-port/election-port.ts"
import { openPeerSecurity } from "./peer-security/peer-security.ts"
import type { Connections } from "./quorum-port/connections.ts"
import { startBeats } from "./beats.ts"
import { answerAccepted, clocksOf, keyNodeIn, openAuditLog, openService, serviceSettingsOf } from "./clients.ts"
import { openEndpoints } from "./endpoints.ts"
import { eventLogOf } from "./event-log.ts"
import { DiskError, openFiles } from "./files.ts"
import { openHandOver } from "./hand-over.ts"
import { openKnownHosts } from "./known-hosts.ts"
import type { Log } from "./log/log.ts"
import { openAuthentication, openPeerLogins } from "./logins.ts"
import { electionPortSettings, quorumPortSettings, stateMachineSettings } from "./part-settings.ts"
import { reconfigurationOf } from "./reconfiguration.ts"
import type { ServerError } from "./server-error.ts"
import { openShortage } from "./shortage.ts"
import { clientAddress, standaloneMembers } from "./standalone-members.ts"
import { Network, readSystem, type Services } from "./system/services.ts"
import { timersOf } from "./timers.ts"
import { openTraceFile } from "./trace-file.ts"
import { tracingOf, zabTracingOf } from "./tracing.ts"
import { emptyWrite, openZabHost } from "./zab-host.ts"

export type ServerOptions = {
  readonly config: ServerConfig
  readonly log: Log
  /** The file to which the trace of elections is appended; null for none. */
  readonly traceFile: string | null
  /** The same for the trace of Zab. */
  readonly zabTraceFile?: string | null
  /** Called for each step before its outputs are executed. */
  readonly onStep?: (step: Step) => void
  /** The highest counter of a zxid. Tests set a low one, to reach the end of an epoch. */
  readonly lastCounter?: number
}

export type Server = {
  readonly state: () => State
  readonly database: Database
  readonly electionPort: ElectionPort.ElectionPort
  readonly connections: Connections
  /** Never succeeds. Fails when a disk operation fails, and dies on a bug in the program. The server must then end. */
  readonly defect: Effect.Effect<never, DiskError>
  /** Succeeds when a reconfiguration has changed the addresses of this server, or when it starts anew. The server must then restart. */
  readonly moved: Effect.Effect<void>
}

/**
 * Starts a server that runs until the scope closes. First recovers the data and binds the ports, and then takes the first step. If a port
 * is in use, tries again a few times, as ZooKeeper does.
 *
 * The parts of the server refer to each other in their callbacks. These are called only after all parts exist.
 */
export const open = Effect.fnUntraced(function* ({
  config,
  log,
  traceFile,
  zabTraceFile = null,
  onStep = () => undefined,
  lastCounter,
}: ServerOptions): Effect.fn.Return<Server, ServerError, Services | Scope.Scope> {
  const system = yield* readSystem
  const { settings, own } = config
  const { clock } = system
  const openedAtMs = clock.now()
  const defect = yield* Deferred.make<never, DiskError>()
  const moved = yield* Deferred.make<void>()
  const readyToStop = yield* Deferred.make<void>()
  const trace = traceFile === null ? undefined : yield* openTraceFile(traceFile, log)
  const zabTracing = zabTraceFile === null ? undefined : zabTracingOf(yield* openTraceFile(zabTraceFile, log), own.id)
  const stats = serverStats(clocksOf(clock), system.sizes)
  const updateMetrics = protocolMetrics(stats)
  const eventLog = eventLogOf(log, config, clock)
  let started = false
  let startsAnew = false
  // A trace of elections has no events for a leader that was not elected.
  const hasHeartbeats = settings.service.sessions.keepConnections && trace === undefined
  let stopBeats: (() => void) | undefined

  const database = yield* openFiles(settings, stats, log, {
    hasOtherVoters: settings.servers.some(({ id, role }) => id !== own.id && role === "participant"),
    done: (done) => {
      const isReplaced = done._tag === "Truncated" || done._tag === "SnapshotInstalled"
      if (isReplaced) service.treeReplaced()
      driver.feed(done)
      if (isReplaced) driver.feed({ _tag: "LogReplaced", configuration: reconfiguration.inTree() })
    },
    repaired: (result) => driver.feed(result),
    failed: (error) => Deferred.doneUnsafe(defect, Effect.fail(error)),
  })
  const tree = () => database.state().tree

  const reconfiguration = reconfigurationOf({
    files: system.files,
    config,
    tree,
    log,
    zab: () => driver.state().zab,
    known: () => (started ? driver.state().members : undefined),
    moved: () => {
      log("INFO", "addresses changed; restarting")
      Deferred.doneUnsafe(moved, Effect.void)
    },
  })
  const tracing = trace && tracingOf(trace, own.id, () => reconfiguration.members().ensemble, log)

  const timers = timersOf((input) => driver.feed(input), system.randomness.fraction, clock)
  const standalone = standaloneMembers(
    (id) => clientAddress(reconfiguration.members().servers, id, settings.service.clientPort.plain),
    log,
    system,
  )

  const awaitIntact = yield* openShortage({
    dataDir: settings.dataDir,
    hasLoss: database.recovered.loss !== undefined,
    state: () => driver.state(),
    feed: (input) => driver.feed(input),
    log,
  })

  const handOverRefused = yield* openHandOver({
    dataDir: settings.dataDir,
    state: () => (started ? driver.state() : undefined),
    feed: (input) => driver.feed(input),
    log,
  })

  const host = (): Host => ({
    ...zabHost.host,
    setTimer: timers.setTimer,
    stopTimer: timers.stopTimer,
    notify: electionPort.send,
    sendHeartbeat: electionPort.sendHeartbeat,
    call: electionPort.call,
    disconnect: (wasEstablished) => {
      if (wasEstablished) electionPort.lookingAgain()
      zabHost.host.disconnect(wasEstablished)
    },
    membersChanged: () => {
      const servers = reconfiguration.servers()
      electionPort.configure(servers)
      zabHost.connections.configure(servers)
      knownHosts.learn()
    },
    askStandalone: (question) => void standalone.ask(question).then((zxids) => driver.feed({ _tag: "StandaloneFound", zxids })),
    awaitStandalone: standalone.warn,
    awaitIntact,
    startAnew: (why) => {
      log("WARN", `${why}; starting as a new server, and ending all sessions`)
      startsAnew = true
      Deferred.doneUnsafe(moved, Effect.void)
    },
    serve: (mode, epoch) => {
      reconfiguration.begins(BigInt(clock.wallMs()))
      service.serve(mode, epoch)
    },
    established: (members) => {
      electionPort.established(standing(driver.state().election))
      zabHost.connections.established()
      database.established()
      reconfiguration.established(members)
    },
    stopServing: service.suspend,
    stopReading: service.stopReading,
    cutOff: service.cutOff,
    handOverRefused,
    trySuccessor: (successor) =>
      zabHost.connections.tryLeader(successor, (why) => {
        if (why !== undefined) log("WARN", `could not follow server ${successor} after a hand-over: ${why}`)
        driver.feed({ _tag: "SuccessorTried", successor, why })
      }),
    leadConfirmed: service.leadConfirmed,
    // The last packets for the followers are sent at the end of this turn of the event loop.
    readyToStop: () => void clock.setImmediate(() => Deferred.doneUnsafe(readyToStop, Effect.void)),
  })
  const machineSettings = {
    ...stateMachineSettings(config, reconfiguration.first, system.sizes.store.protocol, lastCounter),
    reader: reconfiguration.reader,
  }
  const driver = driverOf({
    server: createServer(rules, zabTracing?.around(createZab(rules.zab))),
    settings: machineSettings,
    recovered: { ...database.recovered, identity: { ...database.identity, newId: Math.floor(system.randomness.fraction() * idMax) + 1 } },
    host,
    onStep: (step) => {
      tracing?.record(step)
      zabTracing?.record(step)
      eventLog.step(step)
      updateMetrics(step)
      zabHost.stepped()
      onStep(step)
    },
    onDefect: (error) => {
      timers.close()
      Deferred.doneUnsafe(defect, Effect.die(error))
      Deferred.doneUnsafe(readyToStop, Effect.void)
    },
  })

  const service = yield* openService({
    settings: serviceSettingsOf(settings.service, settings.tickTimeMs, reconfiguration.reconfigure, log, own.id, system),
    leaderServes: settings.service.sessions.leaderServes,
    dependencies: {
      tree,
      authentication: yield* openAuthentication(settings, keyNodeIn(tree), log),
      audit: yield* openAuditLog(settings.log.audit, log),
      failOver: settings.service.sessions.keepConnections
        ? {
            leaderServes: settings.service.sessions.leaderServes,
            confirmLead: () => driver.feed({ _tag: "ConfirmationRequested" }),
            report: (sessions) => zabHost.report(sessions),
          }
        : undefined,
      propose: (make) => driver.feed((state) => proposalOf(state, make)),
      forward: (request) => zabHost.forward(request),
      revalidate: (session) => zabHost.revalidate(session),
      answerSync: (learner) => zabHost.answerSync(learner),
    },
  })

  // Finalizers run in reverse order, so this line is logged after the ports are closed.
  yield* Effect.addFinalizer(() =>
    Effect.sync(() => {
      if (started) log("INFO", "stopped")
    }),
  )
  // The ports between servers have a scope of their own, which closes first. Closing the client port may take seconds, and followers must
  // notice at once that their leader stops.
  const peers = yield* Scope.fork(yield* Effect.scope)
  const hosts = (): readonly string[] => reconfiguration.servers().map((line) => line.host)
  const knownHosts = yield* openKnownHosts(hosts, log).pipe(Scope.provide(peers))
  const security = yield* openPeerSecurity(
    settings.peerTls,
    yield* openPeerLogins(settings, hosts, log).pipe(Effect.provideService(Network, knownHosts.forLogins)),
    hosts,
    log,
  )
  const stopCheck: StopCheck = stopCheckOf({
    clock,
    state: driver.state,
    toLeader: (packet) => zabHost.connections.with(driver.state().zab.leader)?.send(packet),
    propose: () => service.forwarded(own.id, emptyWrite(own.id)),
  })
  const zabHost = yield* openZabHost({
    self: own.id,
    members: reconfiguration.servers(),
    tickTimeMs: settings.tickTimeMs,
    database,
    state: driver.state,
    feed: driver.feed,
    on: eventLog.quorumPort,
    delivered: (txn, applied, isCommitted) => {
      service.applied(applied)
      stats.applied(tree(), applied)
      reconfiguration.delivered(txn, isCommitted)
    },
    clients: service,
    questions: stopCheck.received,
    settings: {
      ...quorumPortSettings(config, isNew(database.recovered)),
      treeBytes: () => contentBytesOf(tree()),
      security,
    },
  }).pipe(Scope.provide(peers), Effect.provideService(Network, knownHosts.forConnections))
  const electionPort = yield* ElectionPort.open({
    self: own.id,
    members: reconfiguration.servers(),
    origins: {
      own: () => originOf(driver.state(), hasAlwaysBeenEmpty(tree())),
      isForeign: (origin) => started && isForeign(driver.state(), origin?.id),
    },
    onNotification: (from, notification, origin) =>
      driver.feed(() => ({
        _tag: "Notified",
        notification: { _tag: "Received", from, notification },
        origin,
        isEmpty: hasAlwaysBeenEmpty(tree()),
      })),
    onHeartbeat: hasHeartbeats ? (from, heartbeat) => driver.feed({ _tag: "HeartbeatReceived", from, heartbeat }) : undefined,
    onEvent: (event) => {
      if (event._tag === "Connected") driver.feed({ _tag: "PeerConnected", peer: event.peer })
      else if (event._tag === "Disconnected") driver.feed({ _tag: "PeerDisconnected", peer: event.peer })
      else if (event._tag === "DialFailed") driver.feed({ _tag: "PeerUnreachable", peer: event.peer })
      if (event._tag === "Connected") knownHosts.learn()
      eventLog.electionPort(event)
    },
    settings: { ...electionPortSettings(config), security },
  }).pipe(Scope.provide(peers), Effect.provideService(Network, knownHosts.forConnections))
  const ensemble = { state: driver.state, connections: zabHost.connections, okToStop: stopCheck.ask }
  yield* openEndpoints({
    status: {
      config: reconfiguration.config,
      replica: database.state,
      stats,
      isMember: true,
      // The ports open before the state machine starts, and probes arrive at once.
      get ensemble() {
        return started ? ensemble : null
      },
    },
    service,
    database,
    log,
  })
  yield* Effect.addFinalizer((exit) =>
    Effect.gen(function* () {
      // After an error, the server ends at once.
      if (started && (Exit.isSuccess(exit) || Cause.hasInterruptsOnly(exit.cause))) {
        driver.feed({ _tag: "StopRequested" })
        yield* Deferred.await(readyToStop)
        // A leader has answered its clients before it was ready.
        if (hasHeartbeats) yield* answerAccepted(service, () => driver.state().zab.role === "FOLLOWING")
      }
      stopBeats?.()
      driver.stop()
      timers.close()
      zabHost.stop()
      eventLog.rejections(electionPort, zabHost.connections)
      yield* Scope.close(peers, Exit.void)
      if (startsAnew) yield* Effect.promise(database.clearIfEmpty)
    }),
  )

  if (tracing !== undefined) yield* tracing.begin(database.recovered)
  if (zabTracing !== undefined) yield* zabTracing.begin(database.recovered, machineSettings.zab.ensemble)
  log("INFO", `server ${own.id}, ${reconfiguration.roleText()}`)
  eventLog.listening(electionPort, zabHost.connections)
  started = true
  driver.start()
  if (hasHeartbeats) stopBeats = startBeats(driver.feed, () => tree().table.count, openedAtMs, clock)
  return {
    state: driver.state,
    database,
    electionPort,
    connections: zabHost.connections,
    defect: Deferred.await(defect),
    moved: Deferred.await(moved),
  }
})
