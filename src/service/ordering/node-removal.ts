/** Deletes nodes without a client's request, at the ticks of a leader or standalone server. */
import * as Zxid from "../../base/zxid.ts"
import { lastZxid } from "../../store/tree/apply.ts"
import { ownerlessPathsOf, removableNodes } from "../../store/tree/reading.ts"
import { ordersTransactions } from "../role.ts"
import { type Ordering, orderRequest } from "./ordering.ts"

const minuteMs = 60_000

/**
 * Creates a function that removes empty containers and expired TTL nodes, to be called at every
 * tick. It starts a search at each check interval, and deletes no more nodes than `perMinuteMax`
 * allows. (Apache: ContainerManager.)
 */
export const containerRemoval = (ordering: Ordering): (() => void) => {
  const { checkIntervalMs, perMinuteMax, neverUsedMs } = ordering.settings.containers
  const { tickTimeMs } = ordering.settings
  // A search begins only at a tick, so it has the allowance for whole ticks.
  const searchMs = Math.max(Math.ceil(checkIntervalMs / tickTimeMs), 1) * tickTimeMs
  const pathsPerSearch = Math.max(1, Math.floor((perMinuteMax * searchMs) / minuteMs))
  let checkedMs = ordering.dependencies.elapsedMs()
  /** The position of the current search; undefined if it is complete. */
  let from: number | undefined
  /** The number of nodes that the current search may still delete. */
  let pathsMax = 0
  return () => {
    if (!ordersTransactions(ordering.role)) return
    const now = ordering.dependencies.elapsedMs()
    if (now - checkedMs >= checkIntervalMs) {
      checkedMs = now
      from ??= 0
      pathsMax = pathsPerSearch
    }
    if (from === undefined || pathsMax === 0) return
    const age = { nowMs: ordering.dependencies.wallClockMs(), neverUsedMs }
    const { paths, next } = removableNodes(ordering.dependencies.tree(), age, {
      from,
      rowsMax: ordering.sizes.searchedRowsMax,
      pathsMax,
    })
    from = next
    pathsMax -= paths.length
    for (const path of paths)
      orderRequest(ordering, {
        session: 0n,
        cxid: 0,
        owner: "server",
        identities: [],
        request: { _tag: "deleteContainer", path },
      })
  }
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
