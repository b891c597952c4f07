/**
 * Listens on the election port or the quorum port, and tries again if the address cannot be used yet. (Apache: QuorumCnxManager.Listener,
 * Leader.createServerSocket.)
 */
import type { AddressInfo, Server, ServerOpts, Socket } from "node:net"
import * as Effect from "effect/Effect"
import * as Schedule from "effect/Schedule"
import { type Address, isWildcard } from "../../wire/address.ts"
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
  /** Stops listening, and cancels an attempt. Calls `closed` when all accepted connections have ended. */
  readonly close: (closed: () => void) => void
}

/** Creates a listener that does not listen yet. */
export const listenerOf = <Failure>(options: ListenerOptions<Failure>): Listener<Failure> => {
  const { own, settings, socketOptions, errorOf, retrying, accepted, acceptFailed } = options
  let server: Server | undefined
  let announcesRetry = settings.bindAttempts !== 1
  const attempt = Effect.callback<number, Failure>((resume) => {
    const candidate = settings.system.network.createServer(socketOptions)
    server = candidate
    const failed = (cause: NodeJS.ErrnoException): void => {
      const error = errorOf(cause)
      if (announcesRetry) retrying(error)
      announcesRetry = false
      resume(Effect.fail(error))
    }
    candidate.once("error", failed)
    candidate.on("connection", accepted)
    // Without a host, Node.js listens on all IPv4 addresses, and on all IPv6 addresses if the system supports them.
    candidate.listen(settings.listenOnAllAddresses || isWildcard(own.host) ? { port: own.port } : own, () => {
      candidate.off("error", failed)
      candidate.on("error", acceptFailed)
      resume(Effect.succeed((candidate.address() as AddressInfo).port))
    })
  })
  const pauses = Schedule.spaced(settings.bindPauseMs)
  const schedule = settings.bindAttempts === 0 ? pauses : Schedule.upTo(pauses, { times: settings.bindAttempts - 1 })
  return {
    listen: Effect.retry(attempt, schedule),
    close: (closed) => {
      if (server === undefined) return closed()
      // `server.close` calls its callback even if the server has never listened. It also cancels an attempt to listen while Node.js still
      // looks up the host name.
      server.close(() => closed())
    },
  }
}
