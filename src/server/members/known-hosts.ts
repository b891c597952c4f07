/**
 * Remembers the answers of the name service about the other servers, so that a failover does not depend on it. Each connection still asks first,
 * because a server can return with another address. (Apache keeps the last address, too: MultipleAddresses.recreateSocketAddresses.)
 */
import { isIP } from "node:net"
import * as Effect from "effect/Effect"
import type * as Scope from "effect/Scope"
import type { Clock } from "../../platform/clock.ts"
import { findAddresses } from "../../platform/host-addresses.ts"
import type { Log } from "../log/log.ts"
import { Network, SystemClock } from "../system/services.ts"
import type { System } from "../system/system.ts"

/** The time for which a question waits for the name service if an earlier answer is known, in ms. */
const lookupWaitMs = 100

/** The pause between the lookups of `learn`, in ms, and the number of answers after which they end. Caches keep an old address for a while. */
const learnEveryMs = 10_000
const learnedAnswers = 7

/**
 * Returns the last answer in `known` if `ask` fails or is slow. A key has one question at a time, because each one that hangs keeps a thread of the
 * pool.
 */
const remembering = <A>(clock: Clock, known: Map<string, A>, ask: (key: string) => Promise<A>): ((key: string) => Promise<A>) => {
  const open = new Map<string, { readonly answer: Promise<A>; readonly late: Promise<void> }>()
  const begin = (key: string) => {
    let timer: NodeJS.Timeout | undefined
    const late = new Promise<void>((resolve) => {
      timer = clock.setTimeout(resolve, lookupWaitMs)
    })
    const answer = ask(key)
      .then((found) => {
        known.set(key, found)
        return found
      })
      .finally(() => {
        clock.clearTimeout(timer)
        open.delete(key)
      })
    open.set(key, { answer, late })
    return { answer, late }
  }
  return (key) => {
    const { answer, late } = open.get(key) ?? begin(key)
    const orLast = (): A | Promise<A> => known.get(key) ?? answer
    return Promise.race([answer.catch(orLast), late.then(orLast)])
  }
}

export type KnownHosts = {
  /** The network for connections to other servers. */
  readonly forConnections: System["network"]
  /** The network for their logins, which can need canonical names. Checks of certificates use no former answers. */
  readonly forLogins: System["network"]
  /** Looks up all members in the background. Must be called when one may have a new address, because this server may never have called it. */
  readonly learn: () => void
}

/** Remembers addresses until the scope closes. `members` returns the hosts in the `server.N` lines. */
export const openKnownHosts = Effect.fnUntraced(function* (
  members: () => readonly string[],
  log: Log,
): Effect.fn.Return<KnownHosts, never, Network | SystemClock | Scope.Scope> {
  const network = yield* Network
  const clock = yield* SystemClock
  const known = new Map<string, readonly string[]>()
  /** The known hosts whose last lookup has failed. */
  const failing = new Set<string>()
  /** The number of answers that `learn` still wants, by host. */
  const wanted = new Map<string, number>()
  let timer: NodeJS.Timeout | undefined
  let isClosed = false

  const answered = (host: string, found: readonly string[]): void => {
    failing.delete(host)
    const left = (wanted.get(host) ?? 0) - 1
    if (left > 0) wanted.set(host, left)
    else wanted.delete(host)
    // A container can get the former address of another member. The election port would take it for that member.
    const gained = found.filter((address) => known.get(host)?.includes(address) === false)
    for (const [other, addresses] of known) if (other !== host && addresses.some((one) => gained.includes(one))) known.delete(other)
  }
  const failed = (host: string, reason: string): Error => {
    const last = known.get(host)
    if (last !== undefined && !failing.has(host)) {
      failing.add(host)
      log("WARN", `cannot look up ${host}: ${reason}; uses its last address, ${last.join(", ")}`)
    }
    return new Error(reason)
  }
  const addressesOf = remembering(
    clock,
    known,
    (host) =>
      new Promise<readonly string[]>((resolve, reject) =>
        findAddresses(host, network.lookup, (found, reason) => {
          if (found.length === 0) return reject(failed(host, reason))
          answered(host, found)
          resolve(found)
        }),
      ),
  )

  const askAll = (): void => {
    timer = wanted.size === 0 || isClosed ? undefined : clock.setTimeout(askAll, learnEveryMs)
    if (timer !== undefined) for (const host of wanted.keys()) addressesOf(host).catch(() => undefined)
  }
  yield* Effect.addFinalizer(() =>
    Effect.sync(() => {
      isClosed = true
      clock.clearTimeout(timer)
    }),
  )
  const lookup: typeof network.lookup = (host, options, found) => {
    // Any caller of the election port can name a host.
    if (!members().includes(host)) return network.lookup(host, options, found)
    // `found` runs outside of the promise, so that its errors end the process like those of any other callback.
    const pass = (error: Error | null, all: readonly string[]): void => {
      const addresses = all.map((address) => ({ address, family: isIP(address) }))
      clock.setImmediate(() => found(error, addresses))
    }
    addressesOf(host).then(
      (all) => pass(null, all),
      (error: Error) => pass(error, []),
    )
  }
  return {
    forConnections: { ...network, lookup },
    forLogins: {
      ...network,
      addressesOf: remembering(clock, new Map(), network.addressesOf),
      nameOf: remembering(clock, new Map(), network.nameOf),
    },
    learn: () => {
      wanted.clear()
      for (const host of members()) if (isIP(host) === 0) wanted.set(host, learnedAnswers)
      if (timer === undefined) askAll()
    },
  }
})
