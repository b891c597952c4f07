/**
 * Connects the state machine to the quorum port, the disk and the tree. The other files of this folder translate packets, and
 * src/protocol/flow decides when these wait. (Apache: Leader.lead, Learner, LearnerHandler.)
 */
import * as Effect from "effect/Effect"
import type * as Scope from "effect/Scope"
import type { ServerId } from "../../base/ensemble.ts"
import * as Zxid from "../../base/zxid.ts"
import { acknowledgementsOf } from "../../protocol/flow/acknowledgements.ts"
import { backPressureOf } from "../../protocol/flow/back-pressure.ts"
import type { Host, ZabHost } from "../../protocol/server/executor.ts"
import { extendedPing } from "../../protocol/extensions/messages.ts"
import { senderOfClientTraffic } from "../../protocol/zookeeper/peer/roles.ts"
import type { Input } from "../../protocol/server/state.ts"
import type { FailOver } from "../../service/extensions/extended-service.ts"
import type { ServiceDependencies } from "../../service/dependencies.ts"
import { type Applied, lastZxid } from "../../store/tree/apply.ts"
import type { WirePacket } from "../../wire/quorum-packet-contents.ts"
import type { TxnBytes } from "../../wire/quorum-packet-data.ts"
import { awaitsUptodate, isFollowing } from "../../protocol/zookeeper/zab/learner.ts"
import type { Txn } from "../../protocol/zookeeper/zab/packet.ts"
import { upTo } from "../../protocol/zookeeper/zab/state.ts"
import { bytesIn } from "../../protocol/zookeeper/zab/txn-list.ts"
import { type Deliveries, deliveriesOf } from "../extensions/holds/deliveries.ts"
import type { Database, DatabaseOptions } from "../disk/database.ts"
import { type Connections, type ConnectionsOptions, open as openConnections, type QuorumPortError } from "../quorum-port/connections.ts"
import type { Connection, ConnectionEvent, Ending } from "../quorum-port/connection.ts"
import { defaultSettings } from "../quorum-port/settings.ts"
import { type FingerprintSender, fingerprintSenderOf, historyProblem } from "../extensions/identity/fingerprints.ts"
import { type ClientTrafficOptions, emptyWrite, handleClientTraffic } from "./client-traffic.ts"
import { type IncomingOptions, incomingOf, signature, withCompleteSnapshot } from "./incoming.ts"
import { type LogReads, logReadsOf } from "./log-reads.ts"
import { senderOf } from "./outgoing.ts"
import { budgetOf } from "../system/budget.ts"
import { type Services, Machine, readSizes, SystemClock } from "../system/services.ts"

export type ZabHostOptions = ClientTrafficOptions & {
  readonly self: ServerId
  readonly members: ConnectionsOptions["members"]
  readonly announcedAddress?: ConnectionsOptions["announcedAddress"]
  readonly settings: ConnectionsOptions["settings"]
  readonly tickTimeMs: number
  readonly database: Database
  readonly feed: (input: Input) => void
  readonly unreadableIn?: IncomingOptions["unreadableIn"]
  /** Called for events of the quorum port that are logged. */
  readonly on: (event: Exclude<ConnectionEvent, { _tag: "PacketReceived" | "SnapshotPiece" | "SnapshotEnd" }>) => void
  /** Called for each transaction that was applied to the tree. */
  readonly delivered: (txn: Txn, applied: Applied, isCommitted: boolean) => void
  /** Called when a leader begins to wait for its own disk. */
  readonly waitsForDisk?: () => void
}

export type OpenZabHost = Pick<ServiceDependencies, "forward" | "revalidate" | "answerSync"> & {
  readonly report: FailOver["report"]
  readonly poll: FailOver["poll"]
  readonly dropTail: NonNullable<DatabaseOptions["dropTail"]>
  /** Must be called before the tree is served or replaced; see deliveries.ts. */
  readonly applyAll: () => void
  readonly connections: Connections
  readonly host: ZabHost &
    Required<Pick<Host, "acceptLearners" | "connect" | "disconnect" | "dropFollower" | "readLog" | "repair" | "requestTransaction">>
  /** Must be called after every step. Continues to read from the leader, or to commit, once the disk has written enough. */
  readonly stepped: () => void
  /** Ignores later events. */
  readonly stop: () => void
}

/** The send queues copy only small packets, so each grows by at most a megabyte between two reviews. */
const commitsPerReview = 64

/** The parts that execute outputs. */
type Executors = {
  readonly connections: Connections
  readonly fingerprints: FingerprintSender
  readonly deliveries: Deliveries
  readonly logReads: LogReads
  /** Closes a connection, and reports its end. */
  readonly end: (connection: Connection | undefined, detail: string, reason?: Ending["reason"]) => void
  /** Drops the packets and transactions that wait. */
  readonly roleEnded: () => void
}

/** Creates the functions that execute the outputs of the state machine and of the service. They keep no state. */
const outputsOf = (
  { self, database, state, clients }: ZabHostOptions,
  { connections, fingerprints, deliveries, logReads, end, roleEnded }: Executors,
): Pick<OpenZabHost, "forward" | "revalidate" | "report" | "poll" | "answerSync" | "host"> => {
  const send = senderOf(connections, clients, fingerprints)
  const toLeader = (packet: WirePacket): void => connections.with(state().zab.leader)?.send(packet)

  return {
    forward: (body) => toLeader({ _tag: "REQUEST", body }),
    revalidate: (body) => toLeader({ _tag: "REVALIDATE", zxid: Zxid.uninitialized, body }),
    report: (body) => toLeader({ _tag: "PING", zxid: Zxid.uninitialized, body }),
    poll: (learner) => send(learner, extendedPing("Poll", 0)),
    answerSync: (learner) => connections.with(learner)?.send({ _tag: "SYNC", zxid: Zxid.zero }),
    host: {
      send: (to, packet) => {
        // The leader waits for this ACK of NEWLEADER with initLimit, but for later packets only with syncLimit.
        if (awaitsUptodate(state().zab) && packet._tag === "ACK") deliveries.afterApplying(() => send(to, packet))
        else send(to, packet)
      },
      sendSnapshot: (to, zxid) => {
        deliveries.applyAll()
        const connection = connections.with(to)
        connection?.send({ _tag: "SNAP", zxid })
        connection?.sendSnapshot(database.snapshot(signature))
      },
      sendHistory: (to, txns) => connections.with(to)?.sendHistory(txns as readonly TxnBytes[]),
      close: (peer, why) => end(connections.with(peer), why),
      dropFollower: (follower, why) => end(connections.with(follower), why, "slow"),
      submit: (task) => database.submit(withCompleteSnapshot(task)),
      deliver: (txn, isCommitted) => {
        const { processed, leader } = state().zab
        // The ACK of an early commit leaves before the reply, because the client may read at the leader next.
        if (Zxid.compare(txn.zxid, processed) > 0) connections.with(leader)?.flush()
        deliveries.deliver(txn, isCommitted)
      },
      acceptLearners: connections.lead,
      connect: connections.follow,
      disconnect: () => {
        roleEnded()
        connections.look()
      },
      readLog: (request) => void logReads.read(connections.with(request.learner), request),
      repair: database.submit,
      requestTransaction: () =>
        state().zab.role === "LEADING" ? clients.orderNothing() : toLeader({ _tag: "REQUEST", body: emptyWrite(self) }),
    },
  }
}

/** Opens the quorum port until the scope closes. */
export const openZabHost = Effect.fnUntraced(function* (
  options: ZabHostOptions,
): Effect.fn.Return<OpenZabHost, QuorumPortError, Services | Scope.Scope> {
  const { database, feed, state, clients } = options
  const machine = yield* Machine
  const clock = yield* SystemClock
  const sizes = yield* readSizes
  const { heldBytesMax } = budgetOf(machine)
  const { queueBytesMax = defaultSettings.queueBytesMax } = options.settings
  let stopped = false
  const isPresent = (connection: Connection): boolean => !stopped && connections.with(connection.peer) === connection

  /** Closes a connection, by default after a protocol violation. */
  const end = (connection: Connection | undefined, detail: string, reason: Ending["reason"] = "protocol"): void => {
    if (connection === undefined) return
    connection.close({ reason, detail })
    ended(connection, { reason, detail })
  }
  const ended = (connection: Connection, ending: Ending): void => {
    const { peer } = connection
    options.on({ _tag: "Disconnected", connection, ending })
    backPressure.connectionEnded(connection)
    acknowledgements.connectionEnded(connection)
    clients.learnerLeft(peer)
    feed({ _tag: "ConnectionLost", other: peer, why: ending.detail, isReplaced: ending.reason === "replaced" })
  }
  const incoming = incomingOf({
    database,
    historyProblem: (zxid, leaders) => historyProblem(database, state().zab, zxid, leaders),
    // A leader with an earlier epoch has not been restored, so its members may be those that this server has dropped.
    needsTree: () =>
      database.hasDroppedMembers && state().founding.isActive && state().election.vote.peerEpoch > 0
        ? "the restored data lacks the leader's members"
        : undefined,
    unreadableIn: options.unreadableIn,
    state,
    feed,
    refuse: end,
    parsedBefore: (bytes) => (bytes > sizes.smallTreeBytesMax ? machine.collectGarbage() : undefined),
    heldBytesMax,
    sizes: sizes.store,
  })
  const fingerprints = fingerprintSenderOf(database, state)
  const logReads = logReadsOf({ database, state, feed, isPresent })
  const deliveries = deliveriesOf({
    isHolding: clients.isHolding,
    turnBytes: sizes.appliedTurnBytes,
    nextTurn: (work) => void clock.setImmediate(() => (stopped ? undefined : work())),
    apply: (txn, isCommitted) => {
      const bytes = txn.payload as Uint8Array
      if (isCommitted) clients.committing(txn.zxid)
      clients.applying(bytes)
      const applied = database.deliver(txn, isCommitted)
      incoming.applied(bytes.length)
      options.delivered(txn, applied, isCommitted)
      if (txn.zxid.counter % commitsPerReview === 0) connections.limitQueues(bytesIn(state().zab.pending))
      if (isCommitted) logReads.committed(txn)
    },
  })

  const backPressure = backPressureOf<Connection>({
    waitingBytes: database.waitingBytes,
    waitingBytesMax: sizes.waitingTxnBytesMax,
    isOfLeader: ({ peer }) => isFollowing(state().zab, peer),
  })
  const acknowledgements = acknowledgementsOf<Connection, WirePacket>({
    waitingBytes: database.waitingBytes,
    waitingBytesMax: queueBytesMax,
    isOfLearner: (connection) => isPresent(connection) && senderOfClientTraffic(state(), connection.peer) === "learner",
    defer: (run) => queueMicrotask(run),
    pass: incoming.packet,
    waitsForDisk: () => options.waitsForDisk?.(),
  })

  /** Lets a valid UPTODATE wait while the tree catches up, which looks to the state machine like a slow link. Returns true if it waits. */
  const delaysUptodate = (connection: Connection, packet: WirePacket): boolean => {
    const { zab } = state()
    if (!isFollowing(zab, connection.peer) || !awaitsUptodate(zab)) return false
    const waits = deliveries.applyAhead(zab.commitQueue, () => {
      if (!isPresent(connection)) return
      incoming.packet(connection, packet)
      connection.resume()
    })
    if (waits) connection.pause()
    return waits
  }

  const received = (connection: Connection, packet: WirePacket): void => {
    const { _tag } = packet
    if (_tag === "ACK" && packet.zxid.counter !== 0) return acknowledgements.received(connection, packet)
    acknowledgements.endMerging(connection)
    if (handleClientTraffic(options, connection, packet)) return
    if (_tag === "ACKEPOCH") fingerprints.reported(connection, packet.lastZxid)
    if (_tag === "UPTODATE" && delaysUptodate(connection, packet)) return
    incoming.packet(connection, packet)
    backPressure.received(connection)
  }

  const on = (event: ConnectionEvent): void => {
    if (stopped) return
    switch (event._tag) {
      case "PacketReceived":
        return received(event.connection, event.packet)
      case "SnapshotPiece":
        return incoming.piece(event.bytes)
      case "SnapshotEnd":
        return incoming.snapshotEnd(event.connection, event.length)
      case "Connected":
        options.on(event)
        // An event without the field `role` says that this server has reached its leader.
        if ("role" in event) feed({ _tag: "LearnerConnected", learner: event.connection.peer, role: event.role })
        return
      case "Disconnected":
        return ended(event.connection, event.ending)
      default:
        return options.on(event)
    }
  }

  const connections = yield* openConnections({
    self: options.self,
    members: options.members,
    announcedAddress: options.announcedAddress,
    on,
    settings: options.settings,
  })
  const ticking = clock.setInterval(() => {
    deliveries.proceed()
    feed({ _tag: "HalfTick", unloggedBytes: database.waitingBytes() })
  }, options.tickTimeMs / 2)
  yield* Effect.addFinalizer(() => Effect.sync(() => clock.clearInterval(ticking)))

  const roleEnded = (): void => {
    backPressure.roleEnded()
    acknowledgements.roleEnded()
    deliveries.roleEnded()
    incoming.forget()
  }

  return {
    ...outputsOf(options, { connections, fingerprints, deliveries, logReads, end, roleEnded }),
    connections,
    dropTail: (zxid) => (deliveries.dropAfter(zxid, lastZxid(database.state().tree)) ? upTo(state().zab.window, zxid) : undefined),
    applyAll: deliveries.applyAll,
    stepped: () => {
      backPressure.review()
      acknowledgements.review()
    },
    stop: () => {
      stopped = true
      acknowledgements.stop()
    },
  }
})
