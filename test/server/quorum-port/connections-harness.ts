/** Quorum ports on the loopback interface, and raw connections that can send arbitrary bytes. All are closed after each test. */
import { type AddressInfo, connect, createServer, type Socket } from "node:net"
import * as Effect from "effect/Effect"
import * as Exit from "effect/Exit"
import * as Scope from "effect/Scope"
import { afterEach } from "vitest"
import { type Arrival, packetStream } from "../../../src/wire/packet-stream.ts"
import { defaultLimits, type PacketSender } from "../../../src/wire/quorum-packet.ts"
import { encodePacket, type WirePacket } from "../../../src/wire/quorum-packet-contents.ts"
import { type Connection, type ConnectionEvent, type EndingReason, endingReasons } from "../../../src/server/quorum-port/connection.ts"
import { type Connections, type ConnectionsOptions, open } from "../../../src/server/quorum-port/connections.ts"
import { nodeLayer } from "../../../src/server/system/services.ts"
import { type Journal, journal } from "../election-port/journal.ts"

const closers: (() => Promise<void>)[] = []
afterEach(async () => {
  await Promise.all(closers.splice(0).map((close) => close()))
})

type Tag = ConnectionEvent["_tag"]
type Of<T extends Tag> = Extract<ConnectionEvent, { readonly _tag: T }>

export type OpenConnections = Connections & {
  readonly events: Journal<ConnectionEvent>
  /** Waits for the nth event of this kind, counted from 1. */
  readonly event: <T extends Tag>(tag: T, nth?: number) => Promise<Of<T>>
  readonly all: <T extends Tag>(tag: T) => readonly Of<T>[]
  /** The number of ended connections for each reason that has occurred. */
  readonly ended: () => Readonly<Partial<Record<EndingReason, number>>>
}

/** The limits are so long that they do not end within a test. */
export const settings = { initLimitMs: 60_000, syncLimitMs: 60_000, idleMs: 10_000, bindAttempts: 1 }

export type Hooks = { readonly on?: (event: ConnectionEvent) => void }

/** Opens the quorum port of one of the servers 1 to 4. The others need not exist. */
export const openConnections = async (
  self: number,
  ports: readonly number[] = [0, 1, 1, 1],
  given: Partial<ConnectionsOptions["settings"]> = {},
  { on }: Hooks = {},
): Promise<OpenConnections> => {
  const events = journal<ConnectionEvent>()
  const scope = Scope.makeUnsafe()
  closers.push(() => Effect.runPromise(Scope.close(scope, Exit.void)))
  const port = await Effect.runPromise(
    Scope.provide(
      open({
        self,
        members: ports.map((quorumPort, index) => ({ id: index + 1, host: "127.0.0.1", quorumPort })),
        on: (event) => {
          on?.(event)
          events.add(event)
        },
        settings: { ...settings, ...given },
      }).pipe(Effect.provide(nodeLayer)),
      scope,
    ),
  )
  const all = <T extends Tag>(tag: T): readonly Of<T>[] => events.entries.filter((event): event is Of<T> => event._tag === tag)
  return {
    ...port,
    events,
    all,
    event: async (tag, nth = 1) => {
      await events.until(() => all(tag).length >= nth)
      const event = all(tag)[nth - 1]
      if (event === undefined) throw new Error(`event ${nth} of the kind ${tag} is missing`)
      return event
    },
    ended: () =>
      Object.fromEntries(
        endingReasons.flatMap((reason) => (port.counters.ended[reason] > 0 ? [[reason, port.counters.ended[reason]]] : [])),
      ),
  }
}

/** One end of a connection that bypasses the code of the quorum port. */
export type RawEnd = {
  readonly socket: Socket
  readonly send: (...sent: readonly (WirePacket | Uint8Array)[]) => void
  /** The received packets and pieces of snapshots. */
  readonly received: Journal<Arrival>
  /** Resolves when the connection is closed by either side. */
  readonly closed: Promise<void>
}

const rawEnd = (socket: Socket, from: PacketSender): RawEnd => {
  closers.push(async () => void socket.destroy())
  const received = journal<Arrival>()
  const stream = packetStream({ from, ...defaultLimits })
  socket.on("error", () => undefined)
  socket.on("data", (bytes: Uint8Array) => {
    stream.push(bytes)
    for (let next = stream.next(); next !== null; next = stream.next()) {
      if (next._tag === "Violated") throw new Error(next.detail)
      received.add(next)
    }
  })
  return {
    socket,
    received,
    send: (...packets) => {
      for (const one of packets) socket.write("_tag" in one ? encodePacket(one) : one)
    },
    closed: new Promise((resolve) => void socket.once("close", () => resolve())),
  }
}

/** Connects to a quorum port, and sends these packets. */
export const rawLearner = async (port: Connections, ...packets: readonly (WirePacket | Uint8Array)[]): Promise<RawEnd> => {
  const socket = connect({ port: port.address.port, host: "127.0.0.1", noDelay: true })
  const end = rawEnd(socket, "leader")
  await new Promise<void>((resolve) => void socket.once("connect", resolve))
  end.send(...packets)
  return end
}

export type RawLeader = {
  readonly port: number
  readonly calls: Journal<RawEnd>
  /** Waits for the first connection. */
  readonly call: () => Promise<RawEnd>
  /** Stops listening. */
  readonly close: () => void
}

/** Listens like a leader, and accepts connections. */
export const rawLeader = async (port = 0): Promise<RawLeader> => {
  const calls = journal<RawEnd>()
  const server = createServer({ noDelay: true }, (socket) => calls.add(rawEnd(socket, "learner")))
  const close = (): void => void server.close()
  closers.push(async () => close())
  await new Promise<void>((resolve) => void server.listen(port, "127.0.0.1", resolve))
  return {
    port: (server.address() as AddressInfo).port,
    calls,
    call: async () => {
      await calls.until((entries) => entries.length > 0)
      const [first] = calls.entries
      if (first === undefined) throw new Error("there is no connection")
      return first
    },
    close,
  }
}

const configVersion = { epoch: 0, counter: 0 }
/** The introduction of a follower. */
export const followerInfo = (serverId: number, protocolVersion = 0x1_0000): WirePacket => ({
  _tag: "FOLLOWERINFO",
  acceptedEpoch: 1,
  serverId,
  protocolVersion,
  configVersion,
})
export const observerInfo = (serverId: number): WirePacket => ({ ...followerInfo(serverId), _tag: "OBSERVERINFO" }) as WirePacket

export const zxid = (counter: number): { readonly epoch: number; readonly counter: number } => ({ epoch: 1, counter })
export const ack = (counter: number): WirePacket => ({ _tag: "ACK", zxid: zxid(counter) })
export const commit = (counter: number): WirePacket => ({ _tag: "COMMIT", zxid: zxid(counter) })
/** A proposal whose transaction has this length. */
export const proposal = (counter: number, length = 32): WirePacket => {
  const payload = new Uint8Array(length)
  const view = new DataView(payload.buffer)
  view.setInt32(12, 1)
  view.setUint32(16, counter)
  return { _tag: "PROPOSAL", txn: { zxid: zxid(counter), payload } }
}

/** A leader, and a learner with a raw connection that has introduced itself. */
export const leaderWithLearner = async (
  given: Partial<ConnectionsOptions["settings"]> = {},
  hooks: Hooks = {},
): Promise<{ readonly leader: OpenConnections; readonly learner: RawEnd; readonly connection: Connection }> => {
  const leader = await openConnections(1, undefined, given, hooks)
  leader.lead()
  const learner = await rawLearner(leader, followerInfo(2))
  const { connection } = await leader.event("Connected")
  await leader.event("PacketReceived")
  return { leader, learner, connection }
}

/** A learner, and its leader with a raw connection. */
export const learnerWithLeader = async (
  given: Partial<ConnectionsOptions["settings"]> = {},
): Promise<{ readonly learner: OpenConnections; readonly leader: RawEnd; readonly connection: Connection }> => {
  const elsewhere = await rawLeader()
  const learner = await openConnections(1, [0, elsewhere.port, 1, 1], given)
  learner.follow(2)
  const { connection } = await learner.event("Connected")
  return { learner, leader: await elsewhere.call(), connection }
}
