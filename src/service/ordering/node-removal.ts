/** Deletes nodes without a client's request, on a leader or standalone server. */
import * as Zxid from "../../base/zxid.ts"
import { lastZxid } from "../../store/tree/apply.ts"
import { ownerlessPathsOf, removableNodes } from "../../store/tree/reading.ts"
import { ordersTransactions } from "../role.ts"
import { type Ordering, orderRequest } from "./ordering.ts"

const minuteMs = 60_000

/**
 * Creates the functions that remove empty containers and expired TTL nodes. A search starts at
 * each check interval: in `atTick`, or in `betweenTicks` if the interval is shorter than a tick. They
 * delete no more nodes than `perMinuteMax` allows. (Apache: ContainerManager.)
 */
export const containerRemoval = (ordering: Ordering): Record<"atTick" | "betweenTicks", () => void> => {
  const { checkIntervalMs, perMinuteMax, neverUsedMs } = ordering.settings.containers
  const { tickTimeMs } = ordering.settings
  // Only a tick renews the allowance, so it is that of whole ticks.
  const searchMs = Math.max(Math.ceil(checkIntervalMs / tickTimeMs), 1) * tickTimeMs
  const pathsPerSearch = Math.max(1, Math.floor((perMinuteMax * searchMs) / minuteMs))
  let checkedMs = ordering.dependencies.elapsedMs()
  /** The position of the current search; undefined if it is complete. */
  let from: number | undefined
  /** The number of nodes that searches may still delete. */
  let pathsMax = pathsPerSearch
  /** The zxid of the last deletion. */
  let ordered = Zxid.zero
  const search = (): void => {
    if (from === undefined || pathsMax === 0) return
    const age = { nowMs: ordering.dependencies.wallClockMs(), neverUsedMs }
    const { nodes, next } = removableNodes(ordering.dependencies.tree(), age, {
      from,
      rowsMax: ordering.sizes.searchedRowsMax,
      pathsMax,
    })
    from = next
    pathsMax -= nodes.length
    for (const node of nodes)
      orderRequest(ordering, {
        session: 0n,
        cxid: 0,
        owner: "server",
        identities: [],
        request: { _tag: "deleteContainer", ...node },
      })
    if (nodes.length > 0) ordered = ordering.proposed
  }
  const atTick = (): void => {
    if (!ordersTransactions(ordering.role)) return
    const now = ordering.dependencies.elapsedMs()
    if (now - checkedMs >= checkIntervalMs) {
      checkedMs = now
      from ??= 0
      pathsMax = pathsPerSearch
    }
    if (checkIntervalMs >= tickTimeMs) search()
  }
  const betweenTicks = (): void => {
    if (!ordersTransactions(ordering.role)) return
    // Until the deletions of this role are applied, a search would find the same nodes again.
    const applied = lastZxid(ordering.dependencies.tree())
    if (Zxid.compare(ordered, applied) > 0 && Zxid.compare(ordering.proposed, applied) > 0) return
    from ??= 0
    search()
  }
  return { atTick, betweenTicks }
}

const sessionZero = 0n

/**
 * Creates a function to be called at every tick. It deletes ephemeral nodes without an owner,
 * unless session 0 still exists.
 *
 * In earlier versions of zoocheck, a server whose id has bit 7 set gave the session id 0 to its
 * first client after each start. The tree stores id 0 as "no owner", so the end of such a session
 * did not delete its nodes. The leader deletes them after session 0 has ended, with a transaction
 * that names them. So all servers, including Apache's, delete the same nodes.
 */
export const ownerlessRemoval = (ordering: Ordering): (() => void) => {
  let ordered = Zxid.zero
  return () => {
    const tree = ordering.dependencies.tree()
    // While session 0 exists, there is nothing to do: the transaction that closes it also names
    // these nodes, and so deletes them.
    if (
      !ordersTransactions(ordering.role) ||
      ownerlessPathsOf(tree).length === 0 ||
      ordering.registry.tracker().stateOf(sessionZero) !== "unknown"
    )
      return
    // Wait until the last deletion is applied.
    if (Zxid.compare(ordered, lastZxid(tree)) > 0) return
    orderRequest(ordering, {
      session: sessionZero,
      cxid: 0,
      owner: "server",
      identities: [],
      request: { _tag: "closeSession" },
    })
    ordered = ordering.proposed
  }
}
