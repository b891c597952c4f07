/**
 * The quorum port, the disk and the tree, as the state machine uses them between two elections. Also carries the packets about clients, which
 * leader and learners exchange without Zab. (Apache: Leader.lead, Learner, LearnerHandler.)
 */
import * as Effect from "effect/Effect"
import type * as Scope from "effect/Scope"
import type { ServerId } from "../../base/ensemble.ts"
import * as Zxid from "../../base/zxid.ts"
import { opCode } from "../../request/request.ts"
import type { Host, ZabHost } from "../../protocol/server/executor.ts"
import { extendedPing, extensionOf } from "../../protocol/extensions/messages.ts"
import { senderOfClientTraffic } from "../../protocol/zookeeper/peer/roles.ts"
import type { Input, Output, State } from "../../protocol/server/state.ts"
import type { ExtendedService, FailOver } from "../../service/extensions/extended-service.ts"
import type { ServiceDependencies } from "../../service/dependencies.ts"
import { type Applied, lastZxid } from "../../store/tree/apply.ts"
import { withoutDigest } from "../../store/tree/txn-layout.ts"
import type { WirePacket } from "../../wire/quorum-packet-contents.ts"
import type { ForwardedRequest } from "../../wire/quorum-packet-data.ts"
import { isFollowing } from "../../protocol/zookeeper/zab/learner.ts"
import type { Packet, Txn } from "../../protocol/zookeeper/zab/packet.ts"
import { above, lastZxidOf, upTo } from "../../protocol/zookeeper/zab/state.ts"
import { bytesIn } from "../../protocol/zookeeper/zab/txn-list.ts"
import { deliveriesOf } from "../extensions/holds/deliveries.ts"
import type { Database, DatabaseOptions } from "../disk/database.ts"
import { type Connections, type ConnectionsOptions, open as openConnections, type QuorumPortError } from "../quorum-port/connections.ts"
import type { Connection, ConnectionEvent, Ending } from "../quorum-port/connection.ts"
import { defaultSettings } from "../quorum-port/settings.ts"
import { fingerprintInMemory, historyProblem, packetsOfFingerprint } from "../extensions/identity/fingerprints.ts"
import { incomingOf, signature, withCompleteSnapshot } from "./incoming.ts"
import { budgetOf } from "../system/budget.ts"
import { type Services, Machine, readSizes, SystemClock } from "../system/services.ts"

/** The functions of the service that handle messages about clients. Leader and learners exchange these messages without Zab. */
export type ClientTraffic = Pick<
  ExtendedService,
  | "forwarded"
  | "learnerLeft"
  | "touched"
  | "polled"
  | "revalidate"
  | "takeTouched"
  | "revalidated"
  | "synced"
  | "isHolding"
  | "committing"
  | "applying"
  | "orderNothing"
>

export type ZabHostOptions = {
  readonly self: ServerId
  readonly members: ConnectionsOptions["members"]
  readonly settings: ConnectionsOptions["settings"]
  readonly tickTimeMs: number
  readonly database: Database
  readonly state: () => State
  readonly feed: (input: Input) => void
  /** Called for events of the quorum port that are logged. */
  readonly on: (event: Exclude<ConnectionEvent, { _tag: "PacketReceived" | "SnapshotPiece" | "SnapshotEnd" }>) => void
  /** Called for each transaction that was applied to the tree. */
  readonly delivered: (txn: Txn, applied: Applied, isCommitted: boolean) => void
  /** Called when a leader begins to wait for its own disk. */
  readonly waitsForDisk?: () => void
  readonly clients: ClientTraffic
  /** Gets the packets about clients first, and returns true for those that belong to an operator's question. */
  readonly questions?: (connection: Connection, packet: WirePacket) => boolean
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

/**
 * A request that becomes a transaction with every leader, and changes nothing: it closes a session that never existed. The id of a real session
 * has a time after the id of its server.
 */
const emptyWrite = (self: ServerId): ForwardedRequest => ({
  sessionId: BigInt.asIntN(64, (BigInt(self) << 56n) | 1n),
  cxid: 0,
  opcode: opCode.closeSession,
  request: new Uint8Array(0),
  authinfo: null,
})

/**
 * The last transaction of a session's earlier connections, from the zxid in the leader's REVALIDATE. Apache's leaders send -1. Only then does the
 * last proposal count: a leader that answers after a commit can have proposed the session's next move meanwhile.
 */
const lastBeforeMove = (told: Zxid.Zxid, { pending }: State["zab"]): Zxid.Zxid =>
  Zxid.equal(told, Zxid.uninitialized) ? (pending.at(-1)?.zxid ?? Zxid.zero) : told

/** The send queues copy only small packets, so each grows by at most a megabyte between two reviews. */
const commitsPerReview = 64

/** The transaction that a packet commits. */
const committedBy = (packet: Packet): Zxid.Zxid | undefined => {
  if (packet._tag === "COMMIT" || packet._tag === "COMMITANDACTIVATE") return packet.zxid
  return packet._tag === "INFORM" || packet._tag === "INFORMANDACTIVATE" ? packet.txn.zxid : undefined
}

/** Adds the later ones of `recent` to transactions from the log, if both overlap. */
const continued = (logged: readonly Txn[], recent: readonly Txn[]): readonly Txn[] => {
  const later = above(recent, lastZxidOf(logged))
  return later.length < recent.length ? [...logged, ...later] : logged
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
  /** The leader's connection while reading from it is paused. */
  let paused: Connection | undefined

  /** Closes a connection, by default after a protocol violation. */
  const end = (connection: Connection | undefined, detail: string, reason: Ending["reason"] = "protocol"): void => {
    if (connection === undefined) return
    connection.close({ reason, detail })
    ended(connection, { reason, detail })
  }
  const ended = (connection: Connection, ending: Ending): void => {
    const { peer } = connection
    options.on({ _tag: "Disconnected", connection, ending })
    if (paused === connection) paused = undefined
    delayed.delete(connection)
    clients.learnerLeft(peer)
    feed({ _tag: "ConnectionLost", other: peer, why: ending.detail, isReplaced: ending.reason === "replaced" })
  }
  const incoming = incomingOf({
    database,
    historyProblem: (zxid, leaders) => historyProblem(database, state().zab, zxid, leaders),
    state,
    feed,
    refuse: end,
    parsedBefore: (bytes) => (bytes > sizes.smallTreeBytesMax ? machine.collectGarbage() : undefined),
    heldBytesMax,
    sizes: sizes.store,
  })
  /** The recent commits for each running read of the log. A busy leader's window moves on meanwhile, which would leave a gap. */
  const collecting = new Set<Txn[]>()
  const deliveries = deliveriesOf({
    isHolding: clients.isHolding,
    apply: (txn, isCommitted) => {
      const bytes = txn.payload as Uint8Array
      if (isCommitted) clients.committing(txn.zxid)
      clients.applying(bytes)
      const applied = database.deliver(txn, isCommitted)
      incoming.applied(bytes.length)
      options.delivered(txn, applied, isCommitted)
      if (txn.zxid.counter % commitsPerReview === 0) connections.limitQueues(bytesIn(state().zab.pending))
      if (isCommitted && collecting.size > 0) for (const recent of collecting) recent.push(txn)
    },
  })

  /** Stops reading from a leader that sends faster than the disk writes. Further packets wait in the leader's send queue. */
  const throttle = (connection: Connection): void => {
    if (paused !== undefined || !isFollowing(state().zab, connection.peer) || database.waitingBytes() < sizes.waitingTxnBytesMax) return
    paused = connection
    connection.pause()
  }
  const resume = (): void => {
    if (paused === undefined || database.waitingBytes() > sizes.waitingTxnBytesMax / 2) return
    paused.resume()
    paused = undefined
  }

  /** Handles a packet about clients. Returns false for every other packet, and for a packet about clients outside an established epoch. */
  const handleClientTraffic = (connection: Connection, packet: WirePacket): boolean => {
    const { peer, send: answer } = connection
    const { zab } = state()
    const sender = senderOfClientTraffic(state(), peer)
    if (sender !== undefined && options.questions?.(connection, packet) === true) return true
    switch (sender) {
      case "leader":
        if (packet._tag === "SYNC") clients.synced()
        else if (packet._tag === "REVALIDATE" && "valid" in packet.body)
          clients.revalidated(packet.body.sessionId, packet.body.valid, lastBeforeMove(packet.zxid, zab))
        else return false
        return true
      case "learner":
        if (packet._tag === "REQUEST") clients.forwarded(peer, packet.body)
        else if (packet._tag === "PING" && "body" in packet) {
          clients.touched(peer, packet.body)
          const extension = extensionOf(packet.zxid)?._tag
          if (extension === "Poll") clients.polled(peer)
          return extension === undefined || extension === "Poll"
        } else if (packet._tag === "REVALIDATE" && !("valid" in packet.body)) {
          const { sessionId } = packet.body
          // Sends the zxid of the last proposal. Transactions of the session up to this zxid belong to requests of its earlier connections,
          // so the learner must not take them for results of new requests. An observer cannot find this zxid itself, because it receives no
          // proposals. Apache's leaders send -1 instead, and Apache's learners ignore the value.
          clients.revalidate(peer, packet.body, (valid, zxid) => answer({ ...packet, zxid, body: { sessionId, valid } }))
        } else return false
        return true
      default:
        return false
    }
  }

  /** The last ACK of each follower that waits for this leader's disk. */
  const delayed = new Map<Connection, WirePacket>()
  const isDiskBehind = (): boolean => database.waitingBytes() > queueBytesMax()

  /**
   * Followers commit without their leader's disk, so nothing else slows the clients down if only that disk is slow. ACKs wait while it is
   * more than a send queue behind. Returns true if this one waits.
   */
  const delay = (connection: Connection, ack: WirePacket): boolean => {
    if (delayed.size === 0 && !isDiskBehind()) return false
    if (connections.with(connection.peer) !== connection || senderOfClientTraffic(state(), connection.peer) !== "learner") return false
    if (delayed.size === 0) options.waitsForDisk?.()
    delayed.set(connection, ack)
    return true
  }
  const takeDelayed = (): void => {
    for (const [connection, ack] of delayed) if (!stopped) incoming.packet(connection, ack)
    delayed.clear()
  }

  /** The last ACK from each learner in this turn of the event loop. An ACK also acknowledges all earlier transactions. */
  const acknowledged = new Map<Connection, WirePacket>()
  const takeAcknowledgement = (connection: Connection): void => {
    const packet = acknowledged.get(connection)
    acknowledged.delete(connection)
    if (packet !== undefined && !stopped && !delay(connection, packet)) incoming.packet(connection, packet)
  }

  /**
   * Merges the ACKs of a learner. After a flush, a learner acknowledges each transaction separately, and these packets arrive together.
   * Only the last one is passed on, so that one step commits all transactions. This saves time with a thousand outstanding transactions.
   * Returns true if the caller must not handle the packet.
   */
  const mergeAcknowledgement = (connection: Connection, packet: WirePacket): boolean => {
    const isOfProposal = packet._tag === "ACK" && packet.zxid.counter !== 0
    if (isOfProposal) {
      if (!acknowledged.has(connection)) queueMicrotask(() => takeAcknowledgement(connection))
      acknowledged.set(connection, packet)
    } else takeAcknowledgement(connection)
    return isOfProposal
  }

  /** Reads transactions that a learner lacks. The server continues to write transactions meanwhile. */
  const readLog = async ({ learner, packet }: Extract<Output, { _tag: "ReadLog" }>): Promise<void> => {
    const connection = connections.with(learner)
    if (connection === undefined) return
    connection.pause()
    const { learners, settings, window } = state().zab
    const recent = [...window]
    collecting.add(recent)
    const logged = await database.missingTxns(packet.lastZxid, learners[settings.ensemble.positions.get(learner) ?? -1]?.wantsTxns)
    collecting.delete(recent)
    if (stopped || connections.with(learner) !== connection) return
    feed({ _tag: "LogRead", learner, packet, txns: logged && continued(logged, recent) })
    connection.resume()
  }

  /** The last zxid in each learner's ACKEPOCH. */
  const reported = new WeakMap<Connection, Zxid.Zxid>()

  /** Lets a learner check that it has this leader's history up to `zxid`. Apache's learners accept no PING at this point. */
  const sendFingerprint = (connection: Connection, zxid = Zxid.zero): void => {
    const { identity, zab } = state()
    if (identity?.learners[connection.peer] === undefined) return
    for (const packet of packetsOfFingerprint(fingerprintInMemory(zxid, database.state().tree, zab))) connection.send(packet)
  }

  const on = (event: ConnectionEvent): void => {
    if (stopped) return
    switch (event._tag) {
      case "PacketReceived":
        if (mergeAcknowledgement(event.connection, event.packet) || handleClientTraffic(event.connection, event.packet)) return
        if (event.packet._tag === "ACKEPOCH") reported.set(event.connection, event.packet.lastZxid)
        incoming.packet(event.connection, event.packet)
        return throttle(event.connection)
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

  const connections = yield* openConnections({ self: options.self, members: options.members, on, settings: options.settings })
  const ticking = clock.setInterval(() => {
    if (!clients.isHolding()) deliveries.applyAll()
    feed({ _tag: "HalfTick", unloggedBytes: database.waitingBytes() })
  }, options.tickTimeMs / 2)
  yield* Effect.addFinalizer(() => Effect.sync(() => clock.clearInterval(ticking)))

  /** Adds or removes the parts of a packet that Zab does not know. */
  const completed = (packet: Packet): Packet => {
    if (packet._tag === "PING" && "body" in packet) return { ...packet, body: clients.takeTouched() }
    if (packet._tag !== "PROPOSAL" || packet.isRepeated !== true) return packet
    return { ...packet, txn: { ...packet.txn, payload: withoutDigest(packet.txn.payload as Uint8Array) } }
  }

  const send = (to: ServerId, packet: Packet): void => {
    const committed = committedBy(packet)
    if (committed !== undefined) clients.committing(committed)
    const connection = connections.with(to)
    if (connection === undefined) return
    if (packet._tag === "DIFF") sendFingerprint(connection, reported.get(connection))
    if (packet._tag === "TRUNC") sendFingerprint(connection, packet.zxid)
    connection.send(completed(packet) as WirePacket)
    // From now on, both sides use syncLimit instead of initLimit as their timeout.
    if (packet._tag === "ACK" && packet.zxid.counter === 0) connection.synchronized()
    if (packet._tag === "UPTODATE") connection.synchronized()
  }

  const toLeader = (packet: WirePacket): void => connections.with(state().zab.leader)?.send(packet)

  return {
    connections,
    forward: (body) => toLeader({ _tag: "REQUEST", body }),
    revalidate: (body) => toLeader({ _tag: "REVALIDATE", zxid: Zxid.uninitialized, body }),
    report: (body) => toLeader({ _tag: "PING", zxid: Zxid.uninitialized, body }),
    poll: (learner) => send(learner, extendedPing("Poll", 0)),
    dropTail: (zxid) => (deliveries.dropAfter(zxid, lastZxid(database.state().tree)) ? upTo(state().zab.window, zxid) : undefined),
    applyAll: deliveries.applyAll,
    answerSync: (learner) => connections.with(learner)?.send({ _tag: "SYNC", zxid: Zxid.zero }),
    host: {
      send,
      sendSnapshot: (to, zxid) => {
        deliveries.applyAll()
        const connection = connections.with(to)
        connection?.send({ _tag: "SNAP", zxid })
        connection?.sendSnapshot(database.snapshot(signature))
      },
      close: (peer, why) => end(connections.with(peer), why),
      dropFollower: (follower, why) => end(connections.with(follower), why, "slow"),
      submit: (task) => database.submit(withCompleteSnapshot(task)),
      deliver: deliveries.deliver,
      acceptLearners: connections.lead,
      connect: connections.follow,
      disconnect: () => {
        paused = undefined
        delayed.clear()
        incoming.forget()
        connections.look()
      },
      readLog: (request) => void readLog(request),
      repair: database.submit,
      requestTransaction: () =>
        state().zab.role === "LEADING" ? clients.orderNothing() : toLeader({ _tag: "REQUEST", body: emptyWrite(options.self) }),
    },
    stepped: () => {
      resume()
      if (delayed.size > 0 && !isDiskBehind()) queueMicrotask(takeDelayed)
    },
    stop: () => {
      stopped = true
    },
  }
})
