/**
 * Listens on the election port or the quorum port, and tries again if the address cannot be used yet. (Apache: QuorumCnxManager.Listener,
 * Leader.createServerSocket.)
 */
import type { AddressInfo, Server, ServerOpts, Socket } from "node:net"
import * as Effect from "effect/Effect"
import * as Schedule from "effect/Schedule"
import { type Address, formatAddress, isWildcard } from "../../wire/address.ts"
import type { System } from "../system/system.ts"

type ListenerOptions<Failure> = {
  /** The address of this server. Port 0 selects a free port. */
  readonly own: Address
  readonly settings: {
    readonly system: System
    readonly listenOnAllAddresses: boolean
    /** The number of attempts; 0 for no limit. */
    readonly bindAttempts: number
    readonly bindPauseMs: number
  }
  readonly socketOptions: ServerOpts
  /** Converts the system's error of an attempt. */
  readonly errorOf: (cause: NodeJS.ErrnoException) => Failure
  /** Called once, if the first attempt fails and another one follows. */
  readonly retrying: (error: Failure) => void
  readonly accepted: (socket: Socket) => void
  /** Called if the operating system cannot accept a connection, for example because too many files are open. */
  readonly acceptFailed: () => void
}

type Listener<Failure> = {
  /** Starts to listen, and returns the number of the port. Fails with the error of the last attempt. */
  readonly listen: Effect.Effect<number, Failure>
  /** Replaces the further addresses of the port. One that cannot be used is tried again without an error, because it can be that of another machine. */
  readonly listenAlsoAt: (addresses: readonly Address[]) => void
  /** Stops listening, and cancels an attempt. Calls `closed` when all accepted connections have ended. */
  readonly close: (closed: () => void) => void
}

/** The pause between two attempts to listen at a further address, in ms. */
const furtherPauseMs = 5000

/** Creates a listener that does not listen yet. */
export const listenerOf = <Failure>(options: ListenerOptions<Failure>): Listener<Failure> => {
  const { own, settings, socketOptions, errorOf, retrying, accepted, acceptFailed } = options
  const { clock, network } = settings.system
  const isEverywhere = settings.listenOnAllAddresses || isWildcard(own.host)
  // Without a host, Node.js listens on all IPv4 addresses, and on all IPv6 addresses if the system supports them.
  const placeOf = ({ host, port }: Address) => (isEverywhere ? { port } : { host, port })
  const keyOf = ({ host, port }: Address): string => formatAddress({ host: isEverywhere ? "*" : host.toLowerCase(), port })
  let server: Server | undefined
  let announcesRetry = settings.bindAttempts !== 1
  const attempt = Effect.callback<number, Failure>((resume) => {
    const candidate = network.createServer(socketOptions)
    server = candidate
    const failed = (cause: NodeJS.ErrnoException): void => {
      const error = errorOf(cause)
      if (announcesRetry) retrying(error)
      announcesRetry = false
      resume(Effect.fail(error))
    }
    candidate.once("error", failed)
    candidate.on("connection", accepted)
    candidate.listen(placeOf(own), () => {
      candidate.off("error", failed)
      candidate.on("error", acceptFailed)
      resume(Effect.succeed((candidate.address() as AddressInfo).port))
    })
  })

  /** Listens at an address as soon as that is possible. Returns the function that ends this. */
  const keepListening = (address: Address): (() => void) => {
    const extra = network.createServer(socketOptions).on("connection", accepted)
    let isListening = false
    let next: NodeJS.Timeout | undefined
    const listen = (): void => void extra.listen(placeOf(address))
    extra.once("listening", () => (isListening = true))
    extra.on("error", () => {
      if (isListening) acceptFailed()
      else next = clock.setTimeout(listen, furtherPauseMs)
    })
    listen()
    return () => {
      clock.clearTimeout(next)
      // The error of the last attempt can still be under way.
      extra.removeAllListeners("error").on("error", () => undefined)
      extra.close()
    }
  }
  /** The functions that stop listening at the further addresses, by `keyOf`. */
  const further = new Map<string, () => void>()
  let isClosed = false
  const listenAlsoAt = (addresses: readonly Address[]): void => {
    const wanted = new Map(addresses.map((address) => [keyOf(address), address]))
    wanted.delete(keyOf(own))
    for (const [key, stop] of further) {
      if (wanted.delete(key)) continue
      further.delete(key)
      stop()
    }
    if (!isClosed) for (const [key, address] of wanted) further.set(key, keepListening(address))
  }

  const pauses = Schedule.spaced(settings.bindPauseMs)
  const schedule = settings.bindAttempts === 0 ? pauses : Schedule.upTo(pauses, { times: settings.bindAttempts - 1 })
  return {
    listen: Effect.retry(attempt, schedule),
    listenAlsoAt,
    close: (closed) => {
      isClosed = true
      listenAlsoAt([])
      if (server === undefined) return closed()
      // `server.close` calls its callback even if the server has never listened. It also cancels an attempt to listen while Node.js still
      // looks up the host name.
      server.close(() => closed())
    },
  }
}
