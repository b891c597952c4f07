/** The mutants of the tree: historic faults in applying transactions and replaying a log. Each one replaces functions. */
import { type Applied, apply, errorCode } from "../../../../src/store/tree/apply.ts"
import { decodeTxn, encodeTxn } from "../../../../src/store/tree/txn-codec.ts"
import type { Tree } from "../../../../src/store/tree/tree.ts"
import { isMalformed, type Malformed, readerOf } from "../../../../src/wire/jute.ts"

/** The functions by which a server applies transactions. */
export type TreeRules = {
  /** Divides a transaction into steps. A snapshot can begin between two steps. */
  readonly steps: (bytes: Uint8Array) => readonly Uint8Array[]
  readonly apply: (tree: Tree, bytes: Uint8Array) => Applied | Malformed
  /** True if recovery continues after a transaction with this result. */
  readonly goesOn: (applied: Applied, bytes: Uint8Array) => boolean
}

/** The protocol: a transaction is one step, and a replay continues after transactions that have failed. */
export const treeRules: TreeRules = {
  steps: (bytes) => [bytes],
  apply: (tree, bytes) => apply(tree, readerOf(bytes)),
  goesOn: () => true,
}

/** Creates a mutant with the number of the ZOOKEEPER issue that reports its fault, and of the violated property in spec/properties.md. */
const mutant = (
  description: string,
  [breaks, issue]: readonly [breaks: "I12" | "I14", issue: number],
  change: (correct: TreeRules) => Partial<TreeRules>,
) => ({ description, issues: [issue], breaks, decorate: (rules: TreeRules): TreeRules => ({ ...rules, ...change(rules) }) })

export const treeMutants = {
  // Each part of a multi is a separate transaction with the same zxid. A snapshot with that zxid may then have only some of the parts.
  MultiLabelsEarly: mutant("the first part of a multi already sets the last zxid", ["I12", 3127], ({ steps }) => ({
    steps: (bytes) => {
      const record = decodeTxn(bytes)
      if (isMalformed(record) || record.txn._tag !== "multi" || record.txn.txns.some(({ _tag }) => _tag === "error")) return steps(bytes)
      const { header, rest } = record
      const parts = record.txn.txns.filter((part) => part._tag !== "check")
      return parts.map((txn) => encodeTxn({ header, txn: { _tag: "multi", txns: [txn] }, digest: null, rest }))
    },
  })),
  // At the end of a session, the nodes that the tree lists are deleted, instead of those that the transaction lists.
  CloseRecomputes: mutant("the ephemeral nodes of a closed session are computed at replay", ["I12", 3145], (correct) => ({
    apply: (tree, bytes) => {
      const record = decodeTxn(bytes)
      if (isMalformed(record) || record.txn._tag !== "closeSession") return correct.apply(tree, bytes)
      return correct.apply(tree, encodeTxn({ ...record, txn: { _tag: "closeSession", paths: null } }))
    },
  })),
  ReplayFatal: mutant("a replay ends at a create whose parent is gone", ["I14", 1573], ({ goesOn }) => ({
    goesOn: (applied, bytes) => {
      if (applied.error !== errorCode.noNode) return goesOn(applied, bytes)
      const record = decodeTxn(bytes)
      return !isMalformed(record) && !record.txn._tag.startsWith("create")
    },
  })),
}

export type TreeMutantName = keyof typeof treeMutants
