/**
 * Finds the ephemeral nodes that a closeSession deletes without listing them. ZooKeeper lists them since version 3.6, unless
 * closeSessionTxn.enabled is false.
 */
import type { SubTxn, Txn, TxnRecord } from "../store/tree/txn.ts"

/**
 * Returns a function that must be called with each transaction in order. It remembers the owners of the ephemeral nodes, and returns the
 * nodes that the transaction deletes without listing them. It does not know nodes that were created before the first transaction.
 */
export const unlistedDeletions = (): ((record: TxnRecord) => readonly string[]) => {
  const owners = new Map<string, bigint>()
  const nodes = new Map<bigint, Set<string>>()

  const remove = (path: string): void => {
    const owner = owners.get(path)
    if (owner === undefined) return
    owners.delete(path)
    nodes.get(owner)?.delete(path)
  }
  const apply = (txn: Txn | SubTxn, session: bigint): void => {
    if (txn._tag === "delete") return remove(txn.path)
    if (!("ephemeral" in txn) || !txn.ephemeral) return
    owners.set(txn.path, session)
    const own = nodes.get(session) ?? new Set()
    nodes.set(session, own.add(txn.path))
  }

  return ({ header: { clientId: session }, txn }) => {
    const parts = txn._tag === "multi" ? txn.txns : [txn]
    // A multi with an error changes nothing.
    if (!parts.some(({ _tag }) => _tag === "error")) for (const part of parts) apply(part, session)
    if (txn._tag !== "closeSession") return []
    for (const path of txn.paths ?? []) remove(path)
    const left = [...(nodes.get(session) ?? [])]
    for (const path of left) owners.delete(path)
    nodes.delete(session)
    return left
  }
}
