/**
 * TCP between simulated machines. Each connection opens through a link, whose state can delay or hold back its bytes. A process reads the bytes in pieces of any
 * size. The end of a process closes its connections. A power loss does not close them: the other side receives a reset only when its data
 * reaches the restarted machine.
 */
import { pick } from "../../../engine/ensembles.ts"
import { type LinkState, noFaults } from "../../../rounds/ensemble.ts"
import { phases } from "./event-queue.ts"
import { bytesPerWork, unlimited } from "./speeds.ts"
import type { Machine, SimulatedProcess, World } from "./world.ts"
import { reach } from "../points.ts"

/** A fault of the connections to one port. It affects both directions. */
export type Obstacle = {
  readonly port: number
  /** A longer piece of data is lost, and so blocks its direction. With 0, no connection opens either. */
  readonly bytesMax?: number
  /** True if a connection that cannot open is refused at once. */
  readonly refuses?: boolean
  readonly bytesPerMs?: number
}

/** The path from one machine to an address, with its state and its connections. */
class Link {
  /** The minimum latency, also without faults. */
  readonly latencyMs: number
  state: LinkState = noFaults
  /** True if all data of new connections is lost. */
  isSwallowing = false
  obstacle: Obstacle | undefined
  /** Deliveries and connection attempts that continue when the state changes. */
  readonly waiting: (() => void)[] = []
  readonly endpoints = new Set<Endpoint>()

  constructor(latencyMs: number) {
    this.latencyMs = latencyMs
  }
}

/** The callbacks for the events of a connection. */
type Receiver = {
  readonly data: (bytes: Buffer) => void
  /** The other side has closed its direction. */
  readonly ended: () => void
  /** The system accepts bytes again, after it has accepted only a part of the last write. */
  readonly drained: () => void
  readonly failed: (code: string) => void
}

/** A part of what one side sends. */
type Item = Buffer | "end" | "reset"

type Address = { readonly address: string; readonly port: number }

/** One side of a connection in the operating system. */
export class Endpoint {
  readonly process: SimulatedProcess
  readonly link: Link
  readonly local: Address
  readonly remote: Address
  /** True for the side that has opened the connection. */
  readonly isCaller: boolean
  peer: Endpoint | undefined
  receiver: Receiver | undefined
  isReading = false
  isClosed = false
  /** True if a power loss has removed this side without informing the other one. */
  isVanished = false
  /** True if the process encrypts what it sends on this side. It then reports the plain text by `sentPlain`. */
  isEncrypted = false
  /** True if nothing that this side sends arrives any more. */
  isStalled: boolean
  /** Until this time, nothing that this side sends arrives. */
  heldUntilMs = 0
  /** Sent by this side, and not arrived yet. */
  readonly sent: Item[] = []
  lastArrivalMs = 0
  /** Sent bytes that the other process has not read, and their limit. */
  unread = 0
  unreadMax: number
  hasMore = false
  /** Arrived at this side, and not passed to the process yet. */
  readonly arrived: Item[] = []
  isNotified = false
  isShut = false

  constructor(process: SimulatedProcess, link: Link, isCaller: boolean, [local, remote]: readonly [Address, Address], unreadMax: number) {
    this.process = process
    this.link = link
    this.isCaller = isCaller
    this.local = local
    this.remote = remote
    this.isStalled = link.isSwallowing
    this.unreadMax = unreadMax
  }
}

export type Network = ReturnType<typeof networkOf>

/** The target of an address, and the name of the link to it. */
export type Route = { readonly machine: Machine; readonly port: number; readonly link: string }

const delayMs = 0.4
const pieceBytes = 65_536
const pieceMsMax = 250
const unreadLimits = [512, 4096, 65_536, 65_536, 1_048_576]

/** The time after which an attempt to reach a machine without power fails, in ms. */
const unreachableMs = 3000

export type LateReset = { readonly lateMs: number; readonly resetAfterMs: number; readonly isStalled: boolean }

/** Sends further bytes after a pause, unless the connection has ended by then. */
export type SendLater = (bytes: Uint8Array, afterMs: number) => void

export type NetworkOptions = {
  /** Called with all bytes when they are sent, before they are encrypted. Returns the bytes that are sent instead. */
  readonly sent?: (endpoint: Endpoint, bytes: Uint8Array, sendLater: SendLater) => Uint8Array
  /** Called with all bytes when they arrive at the other side, and the endpoint that has sent them. */
  readonly arrived?: (from: Endpoint, bytes: Uint8Array) => void
  /** Called when a process reads bytes from this side. */
  readonly read?: (endpoint: Endpoint) => void
  /** Called when this side is closed. */
  readonly closed?: ((endpoint: Endpoint) => void) | undefined
  /** Returns the minimum latency of a link. */
  readonly latencyMsOf?: (link: string) => number
}

const obstacleAt = ({ obstacle }: Link, port: number): Obstacle | undefined => (obstacle?.port === port ? obstacle : undefined)
const obstacleOf = ({ link, isCaller, local, remote }: Endpoint): Obstacle | undefined => obstacleAt(link, (isCaller ? remote : local).port)

/** The bytes that a connection carries in a millisecond. Clients are close to their servers. */
const rateOf = (endpoint: Endpoint): number => {
  const { process, peer } = endpoint
  const { bytesPerMs } = obstacleOf(endpoint) ?? {}
  if (bytesPerMs !== undefined) return bytesPerMs
  const [own, other] = [process.machine.speed, peer?.process.machine.speed ?? unlimited]
  return own === unlimited || other === unlimited ? unlimited.bytesPerMs : Math.min(own.bytesPerMs, other.bytesPerMs)
}

/** Creates a network. `routeOf` finds the target of an address. */
export const networkOf = (
  world: World,
  routeOf: (process: SimulatedProcess, host: string, port: number) => Route,
  { sent = (_, bytes) => bytes, arrived: noteArrival = () => undefined, read, closed, latencyMsOf = () => 0 }: NetworkOptions = {},
) => {
  const { random } = world
  const links = new Map<string, Link>()
  const listeners = new Map<string, { readonly process: SimulatedProcess; readonly accept: (endpoint: Endpoint) => void }>()
  const endpoints = new Map<SimulatedProcess, Set<Endpoint>>()
  /** Closed connections whose last bytes the system still sends. */
  const departing = new Set<Endpoint>()
  let ports = 40_000

  const linkOf = (name: string): Link => {
    const known = links.get(name)
    if (known !== undefined) return known
    const link = new Link(latencyMsOf(name))
    links.set(name, link)
    return link
  }
  const latency = (link: Link): number => link.latencyMs + link.state.delayMs + random.fraction() * random.fraction() * delayMs
  const passes = ({ link, isCaller }: Endpoint): boolean => (isCaller ? link.state.forward : link.state.backward)

  /** The size of reports does not depend on the data, so the bytes of clients are free. */
  const workOn = ({ peer }: Endpoint, bytes: number): void => world.workOn(peer?.process.machine.speed === unlimited ? 0 : bytes)

  const transmit = (from: Endpoint, item: Item): void => {
    // On a slow link, long data arrives gradually, so the other side sees no silence.
    const bytesMax = Math.ceil(rateOf(from) * pieceMsMax)
    if (typeof item !== "string" && item.length > bytesMax) {
      transmit(from, item.subarray(0, bytesMax))
      return transmit(from, item.subarray(bytesMax))
    }
    from.sent.push(item)
    const now = world.now()
    from.lastArrivalMs =
      Math.max(from.lastArrivalMs, now + latency(from.link)) + (typeof item === "string" ? 0 : item.length / rateOf(from))
    world.schedule(undefined, from.lastArrivalMs - now, phases.arrival, () => arrive(from))
  }
  /** Delivers the next item to the other machine, or waits until that is possible. */
  const arrive = (from: Endpoint): void => {
    const { peer, link } = from
    if (peer === undefined || from.sent.length === 0 || from.isStalled) return
    const heldMs = from.heldUntilMs - world.now()
    if (heldMs > 0) return void world.schedule(undefined, heldMs, phases.arrival, () => arrive(from))
    const [next = "end"] = from.sent
    const isTooLong = (typeof next === "string" ? 1 : next.length) > (obstacleOf(from)?.bytesMax ?? Number.POSITIVE_INFINITY)
    if (!passes(from) || isTooLong) return void link.waiting.push(() => arrive(from))
    if (!peer.process.machine.isUp) return void peer.process.machine.whenUp.push(() => arrive(from))
    const item = from.sent.shift() as Item
    if (from.isClosed && from.sent.length === 0) departing.delete(from)
    if (peer.isVanished || (peer.isClosed && item !== "end")) {
      // The other side no longer has this connection, and resets it.
      if (item !== "reset" && !from.isClosed) fail(from)
      return
    }
    if (peer.isClosed) return
    if (item === "reset") return fail(peer)
    if (item !== "end" && !from.isEncrypted) noteArrival(from, item)
    peer.arrived.push(item)
    notify(peer)
  }
  /** Lets a reset arrive at one side. The system sends nothing more on this side, so the other side does not notice the end. */
  const fail = (endpoint: Endpoint): void => {
    endpoint.isShut = true
    endpoint.arrived.length = 0
    endpoint.arrived.push("reset")
    notify(endpoint)
  }
  const notify = (endpoint: Endpoint): void => {
    if (endpoint.isNotified || !endpoint.isReading || endpoint.isClosed || endpoint.arrived.length === 0) return
    endpoint.isNotified = true
    world.schedule(endpoint.process, 0, phases.arrival, () => {
      endpoint.isNotified = false
      if (endpoint.isReading && !endpoint.isClosed) deliver(endpoint)
      notify(endpoint)
    })
  }
  /** Passes a piece of the arrived bytes to the process. */
  const deliver = (endpoint: Endpoint): void => {
    const { arrived, receiver, peer } = endpoint
    const first = arrived[0]
    if (first === "reset") {
      endpoint.isReading = false
      return receiver?.failed("ECONNRESET")
    }
    if (first === "end") {
      arrived.shift()
      return receiver?.ended()
    }
    let bytes = arrived.shift() as Buffer
    while (arrived[0] instanceof Uint8Array && bytes.length < pieceBytes) bytes = Buffer.concat([bytes, arrived.shift() as Buffer])
    const { length } = bytes
    const { workMs, readBytesMax = pieceBytes } = endpoint.process.machine.speed
    const taken = random.chance(0.1) ? random.between(1, Math.min(length, 64)) : Math.min(length, readBytesMax)
    if (taken < length) arrived.unshift(bytes.subarray(taken))
    if (peer !== undefined) release(peer, taken)
    world.note(taken)
    world.work((taken / bytesPerWork) * workMs)
    workOn(endpoint, taken)
    read?.(endpoint)
    receiver?.data(bytes.subarray(0, taken))
  }
  /** The other process has read bytes, so more can be sent. */
  const release = (sender: Endpoint, bytes: number): void => {
    sender.unread -= bytes
    if (!sender.hasMore || sender.isClosed) return
    sender.hasMore = false
    world.schedule(sender.process, latency(sender.link), phases.arrival, () => {
      if (!sender.isClosed) sender.receiver?.drained()
    })
  }

  const pass = (endpoint: Endpoint, bytes: Uint8Array): void => {
    const sendLater: SendLater = (more, afterMs) => {
      const send = (): void => (endpoint.isClosed || endpoint.isShut ? undefined : pass(endpoint, more))
      world.schedule(endpoint.process, afterMs, phases.arrival, send)
    }
    const passed = endpoint.isEncrypted ? bytes : sent(endpoint, bytes, sendLater)
    endpoint.unread += passed.length
    if (passed.length > 0) transmit(endpoint, passed as Buffer)
  }

  const endpointsOf = (process: SimulatedProcess): Set<Endpoint> => {
    const known = endpoints.get(process)
    if (known !== undefined) return known
    const own = new Set<Endpoint>()
    endpoints.set(process, own)
    process.closers.add(() => {
      for (const endpoint of own) close(endpoint)
      endpoints.delete(process)
    })
    return own
  }
  const forget = (endpoint: Endpoint): void => {
    endpoints.get(endpoint.process)?.delete(endpoint)
    endpoint.link.endpoints.delete(endpoint)
  }
  const close = (endpoint: Endpoint, isReset = false): void => {
    if (endpoint.isClosed) return
    closed?.(endpoint)
    endpoint.isClosed = true
    endpoint.isReading = false
    forget(endpoint)
    departing.add(endpoint)
    // A process that has not read everything resets the connection.
    const isUnread = endpoint.arrived.some((item) => item instanceof Uint8Array)
    if (isUnread || isReset) transmit(endpoint, "reset")
    else if (!endpoint.isShut) transmit(endpoint, "end")
  }
  const endpointOf = (process: SimulatedProcess, link: Link, isCaller: boolean, ends: readonly [Address, Address]): Endpoint => {
    const drawn = Math.max(pick(random, unreadLimits), link.latencyMs > 0 ? pieceBytes : 0, process.machine.speed.socketBytesMin ?? 0)
    // TCP keeps the buffer of a slow connection small.
    const slowBytes = Math.ceil((obstacleAt(link, ends[isCaller ? 1 : 0].port)?.bytesPerMs ?? drawn) * 1000)
    const unreadMax = Math.min(drawn, slowBytes, process.machine.speed.socketBytesMax ?? drawn)
    const endpoint = new Endpoint(process, link, isCaller, ends, unreadMax)
    endpointsOf(process).add(endpoint)
    link.endpoints.add(endpoint)
    return endpoint
  }

  /** TCP repeats lost packets only after a pause, so the waiting deliveries continue after a random delay. */
  const retry = (link: Link): void => {
    for (const goOn of link.waiting.splice(0)) world.schedule(undefined, random.fraction() * 200, phases.arrival, goOn)
  }

  return {
    setLink: (name: string, state: LinkState): void => {
      linkOf(name).state = state
      retry(linkOf(name))
    },
    obstruct: (name: string, obstacle: Obstacle | undefined): void => {
      linkOf(name).obstacle = obstacle
      retry(linkOf(name))
    },
    /** Gives the connections of delayed links a usual window. With a tiny one, their queues grow, and add to the delay. */
    widenDelayedLinks: (): void => {
      for (const link of links.values())
        for (const endpoint of link.state.delayMs > 0 ? link.endpoints : []) {
          if (endpoint.unreadMax >= pieceBytes) continue
          reach("tiny windows widened on a slow link")
          endpoint.unreadMax = pieceBytes
        }
    },
    cut: (name: string): void => {
      // A reset often reaches only one side. The other side notices the end when it sends something, or after a long silence if a firewall drops
      // what it sends. The first side may have opened a new connection by then. The number of events decides, because one more random number
      // would change all stored runs.
      const reached = (["both", "caller and firewall", "caller"] as const)[world.events() % 3]
      for (const endpoint of linkOf(name).endpoints)
        if (endpoint.isCaller || reached === "both") fail(endpoint)
        else if (reached === "caller and firewall") endpoint.isStalled = true
    },
    /** Loses all further data of the current connections, like a firewall that has forgotten them. New connections work. */
    stall: (name: string): void => {
      for (const endpoint of linkOf(name).endpoints) endpoint.isStalled = true
    },
    /**
     * Delays everything that the callers of the current connections send, as TCP does after it has lost a packet. Then resets these
     * connections on the caller's side only. So a caller can open a new connection before its last data has arrived. If `isStalled` is true,
     * a firewall drops what the other side sends, so that side gets no reset.
     */
    resetLate: (name: string, { lateMs, resetAfterMs, isStalled }: LateReset): void => {
      const callers = [...linkOf(name).endpoints].filter(({ isCaller }) => isCaller)
      for (const caller of callers) caller.heldUntilMs = world.now() + lateMs
      world.schedule(undefined, resetAfterMs, phases.arrival, () => {
        for (const caller of callers) {
          if (caller.isClosed) continue
          if (caller.peer !== undefined) caller.peer.isStalled ||= isStalled
          fail(caller)
        }
      })
    },
    /** Loses all data of current and new connections without informing either side. Returns a function that lets later connections work. */
    swallow: (name: string): (() => void) => {
      const link = linkOf(name)
      link.isSwallowing = true
      for (const endpoint of link.endpoints) endpoint.isStalled = true
      return () => {
        link.isSwallowing = false
      }
    },
    /** Accepts connections to a port. Returns a function that stops listening, or undefined if the port is in use. */
    listen: (process: SimulatedProcess, port: number, accept: (endpoint: Endpoint) => void): (() => void) | undefined => {
      const key = `${process.machine.host}:${port}`
      if (listeners.has(key)) return undefined
      listeners.set(key, { process, accept })
      const stop = (): void => void listeners.delete(key)
      process.closers.add(stop)
      return stop
    },
    /** Opens a connection. `settled` gets the connection or an error code. Returns a function that cancels the attempt. */
    connect: (process: SimulatedProcess, host: string, port: number, settled: (result: Endpoint | string) => void): (() => void) => {
      const route = routeOf(process, host, port)
      const link = linkOf(route.link)
      ports += 1
      const local = { address: process.machine.host, port: ports }
      let isOver = false
      let caller: Endpoint | undefined
      const settle = (result: Endpoint | string): void => {
        if (isOver) return
        isOver = true
        settled(result)
      }
      const answer = (result: () => Endpoint | string): void => {
        if (!link.state.backward) return void link.waiting.push(() => answer(result))
        world.schedule(process, latency(link), phases.arrival, () => settle(result()))
      }
      const attempt = (): void => {
        if (isOver || !process.isAlive) return
        const obstacle = obstacleAt(link, route.port)
        if (link.state.refuses || obstacle?.refuses === true) return answer(() => "ECONNREFUSED")
        if (!link.state.forward || obstacle?.bytesMax === 0) return void link.waiting.push(attempt)
        if (!route.machine.isUp) {
          route.machine.whenUp.push(attempt)
          if (random.chance(0.5)) world.schedule(process, unreachableMs, phases.arrival, () => settle("EHOSTUNREACH"))
          return
        }
        const key = `${route.machine.host}:${route.port}`
        const listener = listeners.get(key)
        if (listener === undefined) return answer(() => "ECONNREFUSED")
        const called = endpointOf(listener.process, link, false, [{ address: route.machine.host, port }, local])
        const own = endpointOf(process, link, true, [local, { address: host, port }])
        caller = own
        called.peer = own
        own.peer = called
        world.schedule(listener.process, 0, phases.arrival, () => {
          if (called.isClosed) return
          if (listeners.get(key) === listener) return listener.accept(called)
          // The process has stopped listening before it has accepted this connection, so the system resets the connection.
          close(called, true)
        })
        answer(() => own)
      }
      world.schedule(undefined, latency(link), phases.arrival, attempt)
      return () => {
        if (!isOver && caller !== undefined) close(caller)
        isOver = true
      }
    },
    startReading: (endpoint: Endpoint): void => {
      endpoint.isReading = true
      notify(endpoint)
    },
    /** Sends bytes. Returns the number of bytes that the system has accepted, or -1 if the connection is closed or was reset. */
    send: (endpoint: Endpoint, bytes: Uint8Array): number => {
      if (endpoint.isClosed || endpoint.arrived[0] === "reset") return -1
      const taken = Math.min(bytes.length, endpoint.unreadMax - endpoint.unread)
      endpoint.hasMore = taken < bytes.length
      if (taken <= 0) return 0
      workOn(endpoint, taken)
      // A copy, because the process may use its buffer again.
      pass(endpoint, Buffer.from(bytes.subarray(0, taken)))
      return taken
    },
    /** Must be called with the plain text of an encrypted connection. Returns the plain text to send instead. */
    sentPlain: sent,
    /** Must be called with the plain text that a process has received, and the endpoint that has sent it. */
    arrivedPlain: noteArrival,
    shutdown: (endpoint: Endpoint): void => {
      if (endpoint.isClosed || endpoint.isShut) return
      endpoint.isShut = true
      transmit(endpoint, "end")
    },
    close,
    /** Removes a machine's connections without informing the other sides. */
    losePower: (machine: Machine): void => {
      machine.isUp = false
      for (const endpoint of [...departing, ...[...endpoints.values()].flatMap((own) => [...own])])
        if (endpoint.process.machine === machine) {
          endpoint.isVanished = true
          endpoint.isClosed = true
          endpoint.sent.length = 0
          departing.delete(endpoint)
          forget(endpoint)
        }
    },
  }
}

/** The id of the server with this address. */
export const idOf = (host: string): number => Number(host.slice(host.lastIndexOf(".") + 1))
