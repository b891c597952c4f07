/**
 * Chooses the next server for a connection attempt, the address of its host, and the time limits. All random choices use `random`, so that
 * simulations can repeat them. (Apache: client.StaticHostProvider.)
 */
import type { Address } from "../../wire/address.ts"

/** A copy of the elements in a random order. `random` returns numbers in [0, 1). */
const shuffled = <A>(elements: readonly A[], random: () => number): readonly A[] => {
  const order = [...elements]
  for (let at = order.length - 1; at > 0; at -= 1) {
    const other = Math.floor(random() * (at + 1))
    const one = order[at] as A
    order[at] = order[other] as A
    order[other] = one
  }
  return order
}

/** The servers in the order in which the client tries them, and true if it must leave its current server. */
type Rebalanced = { readonly order: readonly Address[]; readonly leaves: boolean }

const isSame =
  ({ host, port }: Address) =>
  (other: Address | undefined): boolean =>
    other?.host === host && other.port === port

/**
 * Distributes clients over a new list of servers. Every client decides at random for itself, and moves only if that is necessary. If the
 * clients were distributed evenly before, they are distributed evenly afterwards. (Apache: client.StaticHostProvider.updateServerList.)
 * `current` is the server of the client.
 *
 * - If there are more servers than before, their load decreases from 1 / before to 1 / after. So a client leaves its server with the
 *   probability 1 - before / after, and goes to an added server.
 * - Otherwise, clients leave only removed servers. They go to kept servers with a probability that fills these up to the new load.
 */
export const rebalanced = (
  before: readonly Address[],
  after: readonly Address[],
  current: Address | undefined,
  random: () => number,
): Rebalanced => {
  const order = shuffled(after, random)
  const isCurrent = (server: Address): boolean => isSame(server)(current)
  const grows = after.length > before.length
  if (after.some(isCurrent) && !(grows && random() < 1 - before.length / after.length))
    // The current server is the last one that the client tries after a lost connection.
    return { order: [...order.filter((server) => !isCurrent(server)), ...order.filter(isCurrent)], leaves: false }
  const kept = order.filter((server) => before.some(isSame(server)))
  const added = order.filter((server) => !kept.includes(server))
  const removed = before.length - kept.length
  const toKept = grows || removed === 0 ? 0 : (kept.length * (before.length - after.length)) / (after.length * removed)
  const mixed: Address[] = []
  while (kept.length > 0 && added.length > 0) mixed.push((random() < toKept ? kept : added).shift() as Address)
  return { order: [...mixed, ...added, ...kept], leaves: true }
}

/** The time limits of an attempt, in milliseconds: until the connection is open, and then until the server has replied. */
type AttemptLimits = { readonly connectMs: number; readonly replyMs: number }

/** The servers in a random order, with the addresses of their hosts, and the pauses between attempts. */
export type HostProvider = {
  /** The next server, and the pause before the attempt. */
  readonly next: () => { readonly address: Address; readonly delayMs: number }
  /** Stores the addresses of a host. */
  readonly resolved: (host: string, addresses: readonly string[]) => void
  /** Chooses one of the addresses of a host at random, but none again before all others were tried. Undefined if no address is known. */
  readonly addressOf: (host: string) => string | undefined
  /** The known addresses of a host. */
  readonly addressesOf: (host: string) => readonly string[]
  readonly limits: () => AttemptLimits
  /** Resets pauses and time limits after a server has created or resumed the session: the next round through all servers has no pauses. */
  readonly succeeded: () => void
  readonly servers: () => readonly Address[]
  /** Replaces the servers. Returns true if the client must leave its current server, so that all servers have equally many clients. */
  readonly replace: (servers: readonly Address[], current: Address | undefined) => boolean
}

const firstPauseMs = 50
const longestPauseMs = 1000
/** The longest time for opening a connection. A longer attempt would notice late that a server has returned: TCP repeats its first packet rarely. */
const connectMaxMs = 5000

/**
 * Creates a host provider. A round tries all addresses of all servers. The first round has no pauses. Before each further round there is a
 * pause. It is twice as long as the previous pause, and at most `longestPauseMs`. Each pause is shortened at random by up to half, so that
 * the clients of a failed server do not reconnect at the same time. `random` returns numbers in [0, 1).
 *
 * All attempts of the first round together take at most the session timeout. Each further round doubles the time limits, because the network
 * or the servers may be slow. The limit is the share of each server in the session timeout, which is the time limit of ZooKeeper's clients.
 */
export const hostProviderOf = (servers: readonly Address[], sessionTimeoutMs: number, random: () => number): HostProvider => {
  let order = shuffled(servers, random)
  let turn = 0
  let round = 0
  /** The number of attempts in this round. */
  let attempts = 0
  /** The addresses of each host, and those of them that were tried since all were tried. */
  const hosts = new Map<string, { readonly addresses: readonly string[]; readonly tried: Set<string> }>()

  const addressesOf = (host: string): readonly string[] => hosts.get(host)?.addresses ?? []
  const count = (): number => order.reduce((sum, { host }) => sum + Math.max(addressesOf(host).length, 1), 0)
  const restart = (): void => {
    round = 0
    attempts = 0
  }
  return {
    next: () => {
      const isNewRound = attempts >= count()
      if (isNewRound) {
        round += 1
        attempts = 0
      }
      const address = order[turn % order.length] as Address
      turn += 1
      attempts += 1
      return { address, delayMs: isNewRound ? Math.min(longestPauseMs, firstPauseMs * 2 ** (round - 1)) * (0.5 + random() / 2) : 0 }
    },
    resolved: (host, addresses) => {
      const tried = hosts.get(host)?.tried ?? []
      hosts.set(host, { addresses, tried: new Set([...tried].filter((address) => addresses.includes(address))) })
    },
    addressOf: (host) => {
      const { addresses, tried } = hosts.get(host) ?? { addresses: [], tried: new Set() }
      if (addresses.length < 2) return addresses[0]
      if (tried.size === addresses.length) tried.clear()
      const untried = addresses.filter((address) => !tried.has(address))
      const chosen = untried[Math.floor(random() * untried.length)] as string
      tried.add(chosen)
      return chosen
    },
    addressesOf,
    limits: () => {
      const shareMs = sessionTimeoutMs / order.length
      const replyMs = Math.min(shareMs, Math.min(connectMaxMs, sessionTimeoutMs / count()) * 2 ** round)
      return { connectMs: Math.min(connectMaxMs, replyMs), replyMs }
    },
    succeeded: restart,
    servers: () => order,
    replace: (next, current) => {
      const { order: replaced, leaves } = rebalanced(order, next, current, random)
      order = replaced
      for (const host of hosts.keys()) if (!order.some((server) => server.host === host)) hosts.delete(host)
      turn = 0
      restart()
      return leaves
    },
  }
}
