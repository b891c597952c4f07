/**
 * Nodes whose kind does not follow from their owner: a session id of Apache's servers 255, 511 and so on has the format of a time to live, and session 0 that
 * of no owner.
 */
import { describe, expect, it } from "vitest"
import { readClientStat } from "../../../src/request/reply.ts"
import { openAcl } from "../../../src/store/tree/acl.ts"
import { applyBytes } from "../../../src/store/tree/apply.ts"
import { childrenOf } from "../../../src/store/tree/content.ts"
import { beginSnapshot } from "../../../src/store/tree/snapshot.ts"
import { emptyTree, type Tree } from "../../../src/store/tree/tree.ts"
import { countsOf, ephemeralPathsOf, findText, ownerlessPathsOf, writeStatAt } from "../../../src/store/tree/reading.ts"
import { kind, kindOf } from "../../../src/store/tree/owner.ts"
import { encodeTxn } from "../../../src/store/tree/txn-codec.ts"
import type { Txn } from "../../../src/store/tree/txn.ts"
import { treeIn } from "./tree-in.ts"
import { readerOf } from "../../../src/wire/jute.ts"
import { writerOf, written } from "../../../src/wire/jute-writer.ts"

/** A session id of Apache's server 255, four minutes after the start of its machine. */
const session = BigInt.asIntN(64, 0xff00_0003_a980_0001n)

const applied = (tree: Tree, counter: number, txn: Txn, clientId = session): void => {
  const header = { clientId, cxid: 1, zxid: { epoch: 1, counter }, time: 1000n }
  const outcome = applyBytes(tree, encodeTxn({ header, txn, digest: null, rest: new Uint8Array(0) }))
  expect(outcome).not.toMatchObject({ _tag: "Malformed" })
}

const begins: Txn = { _tag: "createSession", timeOut: 4000 }
const creates = (path: string, ephemeral = true): Txn => ({ _tag: "create", path, data: null, acl: openAcl, ephemeral, parentCVersion: 1 })
const timed: Txn = { _tag: "createTTL", path: "/timed", data: null, acl: openAcl, parentCVersion: 2, ttl: BigInt.asUintN(40, session) }

const fromSnapshot = (bytes: Iterable<Uint8Array>): Tree => {
  return treeIn(new Uint8Array(Buffer.concat([...bytes])), { epoch: 1, counter: 1 }).tree
}

const ownerOf = (tree: Tree, path: string): bigint => {
  const writer = writerOf()
  writeStatAt(writer, tree, findText(tree, path))
  return readClientStat(readerOf(written(writer))).ephemeralOwner
}

const expectOwned = (tree: Tree): void => {
  expect(ephemeralPathsOf(tree, session)).toEqual(["/owned"])
  expect([ownerOf(tree, "/owned"), ownerOf(tree, "/timed")]).toEqual([session, 0n])
  expect([tree.timed.length, countsOf(tree).ephemerals]).toEqual([1, 1])
}

describe("a session whose id looks like a time to live", () => {
  it("owns only its own nodes, also after a snapshot was read", () => {
    const tree = emptyTree()
    for (const [index, txn] of [begins, creates("/owned"), timed].entries()) applied(tree, index + 1, txn)
    expectOwned(tree)
    const again = fromSnapshot(beginSnapshot(tree).chunks)
    // Both owners are the same number, so the known sessions decide.
    expect(ephemeralPathsOf(again, session).toSorted()).toEqual(["/owned", "/timed"])
    for (const one of [tree, again]) applied(one, 4, { _tag: "closeSession", paths: ["/owned"] })
    expect(childrenOf(tree, "/")).toEqual(["timed", "zookeeper"])
  })

  it("owns nodes of a snapshot that was begun before the session", () => {
    const tree = emptyTree()
    const { chunks } = beginSnapshot(tree, 1)
    const parts = [chunks.next().value as Uint8Array]
    applied(tree, 1, begins)
    applied(tree, 2, creates("/owned"))
    const again = fromSnapshot([...parts, ...chunks])
    for (const [index, txn] of [begins, creates("/owned"), timed].entries()) applied(again, index + 1, txn)
    expectOwned(again)
  })

  it("is distinguished from a time to live by its high bytes a few hours after the start of the machine", () => {
    expect(kindOf(0xff00_0100 | 0, 0)).toBe(kind.ephemeral)
    expect(kindOf(0xff00_00ff | 0, -1)).toBe(kind.timed)
  })
})

describe("an ephemeral node of session 0", () => {
  it("is recognized by its transaction, and is kept if the transaction that closes the session does not name it", () => {
    const tree = emptyTree()
    for (const [index, txn] of [begins, creates("/stays"), creates("/other", false)].entries()) applied(tree, index + 1, txn, 0n)
    const late = fromSnapshot(beginSnapshot(tree).chunks)
    expect([ownerlessPathsOf(tree), ownerlessPathsOf(late)]).toEqual([["/stays"], []])
    // The snapshot contains the node, and the log has the transaction that created it.
    applied(late, 2, creates("/stays"), 0n)
    expect(ownerlessPathsOf(late)).toEqual(["/stays"])
    applied(tree, 4, { _tag: "closeSession", paths: [] }, 0n)
    expect(childrenOf(tree, "/")).toEqual(["other", "stays", "zookeeper"])
    applied(tree, 5, creates("/stays/below", false), 0n)
    expect(ownerlessPathsOf(tree)).toEqual([])
    applied(tree, 6, { _tag: "delete", path: "/stays/below" })
    applied(tree, 7, { _tag: "closeSession", paths: ["/stays"] }, 0n)
    expect([childrenOf(tree, "/"), tree.ownerless.length]).toEqual([["other", "zookeeper"], 0])
  })
})
