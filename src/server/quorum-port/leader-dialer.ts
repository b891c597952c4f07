/** Opens a learner's socket to its leader: looks up the addresses, tries them in turn, and completes TLS and the login. */
import type { Socket } from "node:net"
import { findAddresses } from "../../platform/host-addresses.ts"
import type { Address } from "../../wire/address.ts"
import { placeText } from "../election-port/dialing.ts"
import { tcpOptions } from "./settings.ts"
import type { LeaderConnectionOptions } from "./leader-connection.ts"

type DialerOptions = Pick<LeaderConnectionOptions, "address" | "alternative" | "settings" | "counters"> & {
  readonly reached: (socket: Socket, address: Address) => void
  /** Called when all attempts have failed, or `initLimit` is over. The caller must then cancel the dialer. */
  readonly unreachable: (detail: string) => void
}

/** The time after which the leader's name is looked up again while its address does not answer, in ms. */
const lookAgainMs = 1000

/** Begins the first attempt. `cancel` ends the attempts, and destroys the socket. */
export const dialLeader = (options: DialerOptions): { readonly cancel: () => void } => {
  const { address: first, alternative, settings, counters, reached, unreachable } = options
  const { clock, network } = settings.system
  let isCancelled = false
  let attempts = 0
  /** The address of the last attempt. */
  let address = first
  /** The IP address of the last attempt. */
  let tried: string | undefined
  let socket: Socket | null = null
  let nextAttempt: NodeJS.Timeout | undefined
  let shareEnds: NodeJS.Timeout | undefined

  const stopTimers = (): void => {
    clock.clearTimeout(deadline)
    clock.clearTimeout(nextAttempt)
    clock.clearTimeout(shareEnds)
  }

  const failed = (why: string): void => {
    counters.dialFailed += 1
    if (attempts >= settings.connectAttempts)
      return unreachable(`${placeText(address, tried)} cannot be reached in ${attempts} attempts (${why})`)
    nextAttempt = clock.setTimeout(attempt, settings.connectPauseMs)
  }
  /**
   * Tries the addresses of the leader's host. If there are several, each has a time limit, so that all attempts with all addresses take at most
   * `initLimit`. (By default, Node.js gives each 250 ms. Over a slow link, no connection would open in that time.)
   */
  const open = ([host, ...others]: readonly string[], reason: string, count = others.length + 1): void => {
    if (isCancelled) return
    if (host === undefined) return failed(reason)
    tried = host
    const dialed = network.connect({ host, port: address.port, ...tcpOptions(settings) })
    let why = "the connection was closed"
    socket = dialed
    const shareMs = settings.initLimitMs / settings.connectAttempts / count
    const hasOthers = count > 1 || alternative !== undefined
    if (hasOthers) shareEnds = clock.setTimeout(() => dialed.destroy(new Error(`no answer within ${Math.round(shareMs)} ms`)), shareMs)
    // An old address is often silent, and the name service may have the new one long before initLimit is over.
    const lookAgain = (): void => {
      shareEnds = clock.setTimeout(lookAgain, lookAgainMs)
      findAddresses(address.host, network.lookup, (now) => {
        if (dialed.connecting && now.length > 0 && !now.includes(host)) dialed.destroy(new Error(`${host} is its former address`))
      })
    }
    if (!hasOthers && host !== address.host) shareEnds = clock.setTimeout(lookAgain, lookAgainMs)
    const noted = (error: NodeJS.ErrnoException): void => {
      why = error.code ?? error.message
    }
    const closed = (): void => {
      clock.clearTimeout(shareEnds)
      if (isCancelled) return
      if (others.length > 0) open(others, why, count)
      else failed(why)
    }
    dialed.on("error", noted)
    dialed.once("close", closed)
    const opened = (ready: Socket): void => {
      if (isCancelled) return
      dialed.off("close", closed)
      stopTimers()
      reached(ready, address)
      // The channel has its own error listener. With TLS, it listens to another socket, so this listener stays.
      if (ready === dialed) dialed.off("error", noted)
    }
    const { dial = null, logIn = null } = settings.security ?? {}
    // The socket is closed after a failure, and `closed` tries again.
    const secured = (ready: Socket | string): void => {
      if (typeof ready === "string") why = ready
      else if (logIn === null) opened(ready)
      else
        logIn(ready, address.host, settings.initLimitMs, (wrong) => {
          if (wrong === null) opened(ready)
          else why = wrong
        })
    }
    dialed.once("connect", () => {
      clock.clearTimeout(shareEnds)
      if (isCancelled) return
      if (dial === null) secured(dialed)
      else dial(dialed, address.host, secured)
    })
  }
  const attempt = (): void => {
    attempts += 1
    if (alternative !== undefined) [address, tried] = [attempts % 2 === 0 ? alternative : first, undefined]
    counters.dialed += 1
    findAddresses(address.host, network.lookup, (addresses, reason) => open(addresses, reason))
  }

  const deadline = clock.setTimeout(
    () => unreachable(`${placeText(address, tried)} did not answer within initLimit, ${settings.initLimitMs} ms`),
    settings.initLimitMs,
  )
  attempt()
  return {
    cancel: () => {
      isCancelled = true
      stopTimers()
      socket?.destroy()
    },
  }
}
