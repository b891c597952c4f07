/**
 * Opens the connections of a session: chooses a server, waits if necessary, resolves the name of its host, and connects to one of the
 * addresses.
 *
 *     waiting ─→ resolving ─→ dialing ─→ idle
 */
import { type Address, formatAddress } from "../../wire/address.ts"
import type { HostProvider } from "./host-provider.ts"
import type { Endpoint, SessionDependencies } from "./session-types.ts"

/** The connection attempts of a session. */
export type Dialer = {
  /** Connects to the next server, at once or after a pause. */
  readonly next: () => void
  /** Connects to this server. */
  readonly connect: (endpoint: Endpoint) => void
  /** Handles the result of `resolve`. `reason` explains why there are no addresses. */
  readonly resolved: (host: string, addresses: readonly string[], reason: string) => void
  /** Handles an open connection. Returns the time limit for the server's reply, in milliseconds. */
  readonly opened: () => number
  /** Ends the pause or the attempt whose time is over. */
  readonly wake: (now: number) => void
  /** The end of the pause before an attempt, or the deadline of the attempt; infinity without either. */
  readonly endsMs: () => number
  /** The server of the connection or of the attempt. */
  readonly server: () => Endpoint | undefined
  /** True during an attempt, and false during the pause before it. */
  readonly isDialing: () => boolean
  /** Records the error that has ended the connection or the attempt. */
  readonly fail: (reason: string) => void
  /** The last error of each server. If a host has several addresses, each has its own. */
  readonly failures: Map<string, string>
}

const never = Number.POSITIVE_INFINITY

/** Creates a dialer. `failed` is called when an attempt has failed before a connection was opened. */
export const dialerOf = (
  hosts: HostProvider,
  { elapsedMs, resolve, dial }: Pick<SessionDependencies, "elapsedMs" | "resolve" | "dial">,
  failed: (reason: string) => void,
): Dialer => {
  const failures = new Map<string, string>()
  let phase: "waiting" | "resolving" | "dialing" | "idle" = "idle"
  let endsMs = never
  let server: Endpoint | undefined

  const enter = (next: typeof phase, limitMs: number): void => {
    phase = next
    endsMs = elapsedMs() + limitMs
  }
  const nameOf = ({ ip, ...address }: Endpoint): string =>
    ip !== undefined && hosts.addressesOf(address.host).length > 1 ? `${formatAddress(address)} (${ip})` : formatAddress(address)

  const connect = ({ host, port, ip }: Endpoint): void => {
    server = ip === undefined || ip === host ? { host, port } : { host, port, ip }
    enter("dialing", hosts.limits().connectMs)
    dial(server)
  }
  /** Connects to one of the known addresses. If the lookup has failed or takes too long, these are the addresses from an earlier lookup. */
  const connectToHost = ({ host, port }: Address, reason: string): void => {
    const ip = hosts.addressOf(host)
    if (ip === undefined) return failed(reason)
    connect({ host, port, ip })
  }
  const lookUp = (address: Address): void => {
    if (resolve === undefined) return connect(address)
    enter("resolving", hosts.limits().replyMs)
    resolve(address.host)
  }
  return {
    next: () => {
      const { address, delayMs } = hosts.next()
      server = address
      if (delayMs === 0) lookUp(address)
      else enter("waiting", delayMs)
    },
    connect,
    resolved: (host, addresses, reason) => {
      if (addresses.length > 0) hosts.resolved(host, addresses)
      if (phase === "resolving" && server?.host === host) connectToHost(server, reason)
    },
    opened: () => {
      phase = "idle"
      endsMs = never
      return hosts.limits().replyMs
    },
    wake: (now) => {
      if (now < endsMs || server === undefined) return
      if (phase === "waiting") lookUp(server)
      else if (phase === "resolving")
        connectToHost(server, `no address of ${server.host} was found within ${Math.round(hosts.limits().replyMs)} ms`)
      else failed(`no connection within ${Math.round(hosts.limits().connectMs)} ms`)
    },
    endsMs: () => endsMs,
    server: () => server,
    isDialing: () => phase === "resolving" || phase === "dialing",
    fail: (reason) => {
      if (server === undefined) return
      // Addresses that the host no longer has would stay in the list for ever.
      const { host, port } = server
      const names = hosts.addressesOf(host).map((ip) => nameOf({ host, port, ip }))
      for (const name of failures.keys()) if (name.startsWith(`${formatAddress(server)} (`) && !names.includes(name)) failures.delete(name)
      failures.set(nameOf(server), reason)
    },
    failures,
  }
}
