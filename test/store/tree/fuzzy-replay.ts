/** Simulates a server that writes a snapshot while it applies transactions, crashes, and recovers from the snapshot and the log. */
import { compare } from "../../../src/base/zxid.ts"
import { type Applied, digestOf, expectDigest, lastZxid } from "../../../src/store/tree/apply.ts"
import { beginSnapshot, type Snapshot } from "../../../src/store/tree/snapshot.ts"
import { emptyTree, type Tree } from "../../../src/store/tree/tree.ts"
import { treeIn } from "./tree-in.ts"
import type { TreeRules } from "../../../properties/worlds/server/mutants/tree.ts"
import type { History } from "./histories.ts"
import { undefinedIds } from "./undefined-ids.ts"

/** The step at which the snapshot begins, and the number of nodes that are written after each further step. */
export type Schedule = { readonly begin: number; readonly paces: readonly number[] }

export type Recovered = {
  readonly straight: Tree
  /** The recovered tree; undefined if the recovery has failed. */
  readonly tree: Tree | undefined
  readonly outcomes: readonly Applied[]
  /** Transactions that were applied before the snapshot was complete, and are newer than its name. */
  readonly mixed: number
}

const joined = (parts: readonly Uint8Array[]): Uint8Array => {
  const bytes = new Uint8Array(parts.reduce((sum, part) => sum + part.length, 0))
  let at = 0
  for (const part of parts) {
    bytes.set(part, at)
    at += part.length
  }
  return bytes
}

const applied = (rules: TreeRules, tree: Tree, bytes: Uint8Array): Applied => {
  const outcome = rules.apply(tree, bytes)
  if (outcome._tag === "Malformed") throw new Error(`${outcome.field}: ${outcome.what}`)
  return outcome
}

/** Applies the history, and recovers. */
export const livedAndRecovered = (rules: TreeRules, { entries }: History, { begin, paces }: Schedule): Recovered => {
  const straight = emptyTree()
  const steps = entries.flatMap(({ bytes }) => rules.steps(bytes))
  const parts: Uint8Array[] = []
  let snapshot: Snapshot | undefined
  let promise: { readonly zxid: ReturnType<typeof lastZxid>; readonly digest: bigint } | undefined
  const write = (nodes: number): void => {
    if (snapshot === undefined) return
    const { chunks } = snapshot
    for (let index = 0; index < nodes && promise === undefined; index += 1) {
      const { done, value } = chunks.next()
      if (done === true) promise = { zxid: lastZxid(straight), digest: digestOf(straight) }
      else parts.push(value)
    }
  }
  const beginAt = begin % (steps.length + 1)
  for (const [index, step] of steps.entries()) {
    // Each part has one node, so that transactions can be applied between any two nodes.
    if (index === beginAt) snapshot = beginSnapshot(straight, 1)
    write(paces[(index - beginAt) % Math.max(paces.length, 1)] ?? 0)
    applied(rules, straight, step)
  }
  snapshot ??= beginSnapshot(straight, 1)
  write(Number.POSITIVE_INFINITY)

  const label = snapshot.zxid
  const { tree } = treeIn(joined(parts), label)
  if (promise === undefined) throw new Error("the snapshot has an end")
  expectDigest(tree, promise.zxid, 2, promise.digest)
  const { zxid: until } = promise
  const rest = entries.filter(({ header }) => compare(header.zxid, label) > 0)
  const mixed = rest.filter(({ header }) => compare(header.zxid, until) <= 0).length
  const outcomes: Applied[] = []
  for (const { bytes } of rest) {
    const outcome = applied(rules, tree, bytes)
    outcomes.push(outcome)
    if (!rules.goesOn(outcome, bytes)) return { straight, tree: undefined, outcomes, mixed }
  }
  if (undefinedIds(tree.acls).length > 0)
    throw new Error("a node uses an access control list that neither the snapshot nor the log defines")
  return { straight, tree, outcomes, mixed }
}
