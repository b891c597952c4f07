/**
 * Connects to a peer. Tries the peer's addresses one after the other, with one time limit for all, of which each gets an equal share.
 * (By default, Node.js gives each address of a host 250 ms. Over a slow link, no connection would open in that time.)
 */
import { isIP, type Socket } from "node:net"
import { findAddresses } from "../../platform/host-addresses.ts"
import { type Address, formatAddress } from "../../wire/address.ts"
import type { PeerSecurity } from "../peer-security/peer-security.ts"
import type { System } from "../system/system.ts"

/** An attempt to connect. */
export type Dialing = { readonly cancel: () => void }

type DialingOptions = {
  readonly system: System
  readonly addresses: readonly Address[]
  readonly timeoutMs: number
  readonly keepAlive: boolean
  /** Performs the TLS handshake; null without TLS. */
  readonly secure: PeerSecurity["dial"]
  /** The configured name or address of the peer, which its certificate must have. Undefined for a server that is not a member. */
  readonly name: string | undefined
  /** Called for each socket that is created. */
  readonly opened: (socket: Socket) => void
  /** Called if the attempt succeeds. Must add an error listener to the socket, which has none. `host` is the name of the peer, and `place` its `placeText`. */
  readonly connected: (socket: Socket, host: string, place: string) => void
  /** Called if no address answers. */
  readonly failed: (why: string, isMistake: boolean) => void
}

/** An address, and the host name that has led to it. */
type Target = Address & { readonly name?: string }

/** Names a configured address, and the IP address that the name service has for it, as in `zk1:3888 at 10.0.0.5`. */
export const placeText = (configured: Address, ip = configured.host): string =>
  ip === configured.host ? formatAddress(configured) : `${formatAddress(configured)} at ${ip}`

const reasonOf = (error: unknown): string =>
  error instanceof Error ? ("code" in error && typeof error.code === "string" ? error.code : error.message) : String(error)

/** Starts an attempt. Calls the callbacks only after this function has returned, and none after `cancel`. */
export const dial = ({ system, addresses, timeoutMs, keepAlive, secure, name, opened, connected, failed }: DialingOptions): Dialing => {
  const { clock, network } = system
  let current: Socket | null = null
  let why = "no address is known"
  /** The target of the present attempt. */
  let place = ""
  /** True if the last attempt has failed because of an unknown host name, or in the TLS handshake. */
  let isMistake = false
  let over = false
  const deadlineMs = clock.now() + timeoutMs
  let shareEnds: NodeJS.Timeout | undefined
  const end = (): void => {
    over = true
    clock.clearTimeout(deadline)
    clock.clearTimeout(shareEnds)
    current?.destroy()
  }
  const fail = (): void => {
    end()
    failed(why, isMistake)
  }
  const deadline = clock.setTimeout(() => {
    why = `${place}: no answer within ${timeoutMs} ms`
    fail()
  }, timeoutMs)
  /** Tries the first target, and then the others. Replaces the name of a host by its addresses. */
  const attempt = ([target, ...others]: readonly Target[]): void => {
    if (over) return
    if (target === undefined) return fail()
    const { host, port } = target
    place = placeText({ host: target.name ?? host, port }, host)
    if (isIP(host) === 0)
      return findAddresses(host, network.lookup, (found, reason) => {
        if (found.length === 0) [why, isMistake] = [`${place}: ${reason}`, true]
        attempt([...found.map((address) => ({ host: address, port, name: host })), ...others])
      })
    let isPast = false
    const next = (error: unknown, refused = false): void => {
      if (over || isPast) return
      isPast = true
      isMistake = refused
      clock.clearTimeout(shareEnds)
      why = `${place}: ${reasonOf(error)}`
      clock.setImmediate(() => attempt(others))
    }
    try {
      const socket = network.connect({ host, port, noDelay: true, keepAlive })
      if (others.length > 0) {
        const shareMs = (deadlineMs - clock.now()) / (others.length + 1)
        shareEnds = clock.setTimeout(() => socket.destroy(new Error(`no answer within ${Math.round(shareMs)} ms`)), shareMs)
      }
      current = socket
      opened(socket)
      const broken = (error: Error): void => next(error)
      socket.on("error", broken)
      const succeed = (ready: Socket): void => {
        if (over || isPast) return
        over = true
        clock.clearTimeout(deadline)
        clock.clearTimeout(shareEnds)
        connected(ready, name ?? addresses[0]?.host ?? host, place)
        socket.off("error", broken)
      }
      socket.once("connect", () => {
        if (over) return
        if (secure === null) succeed(socket)
        else secure(socket, name ?? host, (result) => (typeof result === "string" ? next(new Error(result), true) : succeed(result)))
      })
    } catch (error) {
      // `connect` throws if the address is invalid. For an address from a handshake, only the format was checked.
      next(error)
    }
  }
  clock.setImmediate(() => attempt(addresses))
  return { cancel: end }
}
