import fc from "fast-check"
import { describe, expect, it } from "vitest"
import type { PrepareSettings } from "../../../src/request/prepare/draft.ts"
import { type Preparation, preparationOf } from "../../../src/request/prepare/prepare.ts"
import { errorCode } from "../../../src/request/error-code.ts"
import { applyBytes } from "../../../src/store/tree/apply.ts"
import { contentOf } from "../../../src/store/tree/content.ts"
import { emptyTree, type Tree } from "../../../src/store/tree/tree.ts"
import { decodeTxn, encodeTxn } from "../../../src/store/tree/txn-codec.ts"
import { creating, leaderWith } from "./leader.ts"
import { settings, steps, type Step } from "./requests.ts"

type Leader = { readonly tree: Tree; readonly preparation: Preparation }

const newLeader = (other: Partial<PrepareSettings>): Leader => {
  const tree = emptyTree()
  return { tree, preparation: preparationOf(() => tree, { ...settings, ...other }) }
}

const zxidOf = (index: number) => ({ epoch: 1, counter: 0x7fff_fff0 + index })

const apply = ({ tree, preparation }: Leader, bytes: Uint8Array, index: number): void => {
  const applied = applyBytes(tree, bytes)
  const txn = decodeTxn(bytes)
  if (applied._tag === "Malformed" || "_tag" in txn) throw new Error("a transaction of a leader can be read")
  const own = txn.txn._tag === "error" ? txn.txn.err : txn.txn._tag === "multi" ? applied.error : 0
  const hasFailed = txn.txn._tag === "multi" && txn.txn.txns.some((part) => part._tag === "error")
  expect(applied.error).toBe(txn.txn._tag === "multi" && !hasFailed ? 0 : own)
  expect(applied.digest).toBe(txn.txn._tag === "error" ? "absent" : "matches")
  preparation.applied(zxidOf(index))
}

/** The transactions of these requests. Each step limits the number of outstanding ones. */
const run = (
  other: Partial<PrepareSettings>,
  requests: readonly Step[],
  lagOf: (step: Step) => number,
): { readonly txns: readonly Uint8Array[]; readonly end: Leader } => {
  const end = newLeader(other)
  const txns: Uint8Array[] = []
  let applied = 0
  const applyUntil = (count: number): void => {
    for (; applied < count; applied += 1) apply(end, txns[applied] as Uint8Array, applied)
  }
  for (const step of requests) {
    applyUntil(txns.length - lagOf(step))
    txns.push(end.preparation.prepare(step.asked, zxidOf(txns.length), 1_795_382_642_413 + txns.length))
  }
  applyUntil(txns.length)
  return { txns, end }
}

describe("a leader with outstanding transactions", () => {
  it("makes the same transactions as without outstanding ones, and all can be applied", () => {
    fc.assert(
      fc.property(steps, fc.constantFrom(160, settings.txnBytesMax), fc.boolean(), (requests, txnBytesMax, closeSessionTxnEnabled) => {
        const one = run({ txnBytesMax, closeSessionTxnEnabled }, requests, () => 0)
        const many = run({ txnBytesMax, closeSessionTxnEnabled }, requests, ({ lag }) => lag)
        expect(many.txns.map((txn) => decodeTxn(txn))).toEqual(one.txns.map((txn) => decodeTxn(txn)))
        expect(contentOf(many.end.tree)).toEqual(contentOf(one.end.tree))
      }),
      { numRuns: 100 },
    )
  })

  it("gives no sequence number twice at the maximum of the counter", () => {
    const reasons: string[] = []
    const leader = leaderWith({ refused: (why) => void reasons.push(why) })
    const clock = { clientId: 1n, cxid: 1, zxid: { epoch: 0, counter: 1 }, time: 1n }
    const txn = { _tag: "create", path: "/a", data: null, acl: null, ephemeral: false, parentCVersion: 0x7fff_fffe } as const
    applyBytes(leader.tree, encodeTxn({ header: clock, txn, digest: null, rest: new Uint8Array(0) }))
    expect(leader.ask(creating("/b", { flags: 2 }))).toMatchObject({ path: "/b2147483646" })
    expect(leader.ask(creating("/c", { flags: 2 }))).toEqual({ _tag: "error", err: errorCode.badArguments })
    expect(reasons).toEqual(["the sequence numbers below / are used up: use another parent, or delete this one when no client uses it"])
    expect(leader.ask(creating("/b"))).toMatchObject({ path: "/b" })
    expect(leader.apply().map(({ digest }) => digest)).toEqual(["matches", "absent", "matches"])
  })
})
