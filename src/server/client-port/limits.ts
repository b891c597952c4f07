/** Limits that all connections of a port share: their number, and the time that each may take. */
import type { Clock } from "../../platform/clock.ts"
import type { ClientPortSettings } from "../config/service-settings.ts"
import type { Reason } from "./connections.ts"

/** Limits the number of client connections, in total and from one address. (Apache: maxCnxns, maxClientCnxns.) */
type ConnectionCounts = {
  /** Counts a new connection from this address. If a limit is reached, returns the reason instead. */
  readonly enter: (address: string) => Reason | undefined
  /** Must be called when a counted connection ends. */
  readonly leave: (address: string) => void
}

/** Creates `ConnectionCounts` that have counted no connections yet. */
export const connectionCountsOf = ({
  connectionsMax,
  connectionsPerAddressMax,
}: Pick<ClientPortSettings, "connectionsMax" | "connectionsPerAddressMax">): ConnectionCounts => {
  const byAddress = new Map<string, number>()
  let all = 0
  return {
    enter: (address) => {
      const count = byAddress.get(address) ?? 0
      if (connectionsMax > 0 && all >= connectionsMax) return "too_many"
      if (connectionsPerAddressMax > 0 && count >= connectionsPerAddressMax) return "too_many_from_address"
      byAddress.set(address, count + 1)
      all += 1
      return undefined
    },
    leave: (address) => {
      const count = byAddress.get(address) ?? 0
      if (count > 1) byAddress.set(address, count - 1)
      else byAddress.delete(address)
      all -= 1
    },
  }
}

/** Many deadlines with the same timeout, which share one timer. */
type Deadlines<A> = {
  /** Starts the deadline of an item. */
  readonly add: (one: A) => void
  /** Cancels the deadline of an item. */
  readonly remove: (one: A) => void
  readonly size: () => number
  /** Cancels all deadlines. */
  readonly stop: () => void
}

/** Calls `passed` for each item that was not removed within `timeoutMs` after it was added. */
export const deadlinesOf = <A>(timeoutMs: number, passed: (one: A) => void, clock: Clock): Deadlines<A> => {
  // The items and the times at which their timeouts end, the earliest first. New items come last, because all timeouts are equal.
  const waiting = new Map<A, number>()
  let timer: NodeJS.Timeout | null = null

  const check = (): void => {
    timer = null
    const now = clock.now()
    for (const [one, endsAt] of waiting) {
      if (endsAt > now) {
        timer = clock.setTimeout(check, Math.ceil(endsAt - now))
        return
      }
      waiting.delete(one)
      passed(one)
    }
  }

  return {
    add: (one) => {
      waiting.set(one, clock.now() + timeoutMs)
      timer ??= clock.setTimeout(check, timeoutMs)
    },
    remove: (one) => void waiting.delete(one),
    size: () => waiting.size,
    stop: () => {
      if (timer !== null) clock.clearTimeout(timer)
      waiting.clear()
    },
  }
}
