import fc from "fast-check"
import { describe, expect, it } from "vitest"
import { treeReplica } from "../../../src/store/storage/replica.ts"
import { openAcl, readOnlyAcl, writeAcl } from "../../../src/store/tree/acl.ts"
import { idAt, indexesOf } from "../../../src/store/tree/acl-cache.ts"
import { applyBytes, digestOf, missesAwaitedDigest, expectDigest, lastZxid } from "../../../src/store/tree/apply.ts"
import { childrenOf, znodeAt } from "../../../src/store/tree/content.ts"
import { readTree } from "../../../src/store/tree/snapshot-reading.ts"
import { beginSnapshot } from "../../../src/store/tree/snapshot.ts"
import { emptyTree, setConfiguration, type Tree } from "../../../src/store/tree/tree.ts"
import { encodeTxn } from "../../../src/store/tree/txn-codec.ts"
import type { Txn } from "../../../src/store/tree/txn.ts"
import { readBytes } from "../../../src/wire/input.ts"
import type { Malformed } from "../../../src/wire/jute.ts"
import * as Write from "../../../src/wire/jute-writer.ts"
import { contentText } from "./content-text.ts"
import { unpacked } from "./golden-data.ts"
import { arbitraryChoices, historyOf } from "./histories.ts"
import { treeIn } from "./tree-in.ts"
import { undefinedIds } from "./undefined-ids.ts"

const zxid = { epoch: 1, counter: 5 }

const bytesOf = (tree: Tree): Uint8Array => new Uint8Array(Buffer.concat([...beginSnapshot(tree).chunks]))

const treeAfter = (choices: Parameters<typeof historyOf>[0]): Tree => {
  const tree = emptyTree()
  for (const { bytes } of historyOf(choices).entries) applyBytes(tree, bytes)
  return tree
}

const read = (bytes: Uint8Array): Tree => treeIn(bytes, zxid).tree

const refused = (bytes: Uint8Array): Malformed => {
  const found = readBytes(bytes, (input) => readTree(input, 0, zxid))
  return found._tag === "Malformed" ? found : expect.fail("it was read")
}

const applied = (tree: Tree, counter: number, txn: Txn) =>
  applyBytes(
    tree,
    encodeTxn({ header: { clientId: 1n, cxid: 0, zxid: { epoch: 1, counter }, time: 9n }, txn, digest: null, rest: new Uint8Array(0) }),
  )

/** Encodes a snapshot from sessions, ids of access control lists, and nodes with their path and list id. */
const snapshotOf = (nodes: readonly (readonly [string, bigint])[], lists: readonly bigint[] = [], sessions: readonly bigint[] = []) => {
  const writer = Write.writerOf()
  Write.writeVector(writer, sessions, (into, id) => {
    Write.writeLong(into, id)
    Write.writeInt(into, 4000)
  })
  Write.writeVector(writer, lists, (into, id) => {
    Write.writeLong(into, id)
    writeAcl(into, [{ perms: Number(id), scheme: "world", id: "anyone" }])
  })
  for (const [path, acl] of nodes) {
    Write.writeText(writer, path)
    Write.writeBuffer(writer, null)
    Write.writeLong(writer, acl)
    Write.writeBytes(writer, new Uint8Array(60))
  }
  Write.writeText(writer, "/")
  return Write.written(writer)
}

describe("a snapshot", () => {
  it("contains the whole tree", () => {
    fc.assert(
      fc.property(arbitraryChoices(60), (choices) => {
        const tree = treeAfter(choices)
        const { zxid: label, chunks } = beginSnapshot(tree, 300)
        const again = treeIn(new Uint8Array(Buffer.concat([...chunks])), label).tree
        expect(contentText(again)).toBe(contentText(tree))
        expect(bytesOf(again)).toHaveLength(bytesOf(tree).length)
      }),
      { numRuns: 50 },
    )
  })

  it("of an empty tree has the bytes that ZooKeeper writes", () => {
    const file = unpacked("standalone-data/version-2/snapshot.0")
    const { tree, end } = treeIn(file, { epoch: 0, counter: 0 }, 16)
    expect(contentText(emptyTree())).toBe(contentText(tree))
    expect(bytesOf(emptyTree())).toHaveLength(end - 16)
    expect(digestOf(emptyTree())).toBe(1371985504n)
  })

  it("that is truncated is refused with an offset", () => {
    const bytes = bytesOf(treeAfter(fc.sample(arbitraryChoices(60), { numRuns: 1, seed: 3 })[0] ?? []))
    for (let length = 0; length < bytes.length; length += 1) expect(refused(bytes.subarray(0, length)).offset).toBeLessThanOrEqual(length)
  })

  it("with a changed byte is refused, or read as a tree that can be written again", () => {
    fc.assert(
      fc.property(arbitraryChoices(30), fc.nat(), fc.nat(255), (choices, at, byte) => {
        const bytes = bytesOf(treeAfter(choices))
        bytes[at % bytes.length] = byte
        const found = readBytes(bytes, (input) => readTree(input, 0, zxid))
        if (found._tag === "Malformed") expect(found.offset).toBeLessThanOrEqual(bytes.length)
        // A smaller count or length can make a valid, shorter snapshot.
        else expect(bytesOf(found.tree).length).toBeLessThanOrEqual(bytes.length)
      }),
      { numRuns: 125 },
    )
  })

  it.each([
    ["a node before its parent", snapshotOf([["", -1n], ["/a/b", -1n], ["/a", -1n]]), "path", "the snapshot has no parent before this node"], // prettier-ignore
    ["a duplicate node", snapshotOf([["", -1n], ["/a", -1n], ["/a", -1n]]), "path", "duplicate node"], // prettier-ignore
    ["a duplicate root", snapshotOf([["", -1n], ["", -1n]]), "path", "duplicate root"], // prettier-ignore
    ["a path without a slash", snapshotOf([["", -1n], ["a", -1n]]), "path", "the snapshot has no parent before this node"], // prettier-ignore
    ["no root", snapshotOf([]), "path", "the snapshot has no root"],
    ["a node in place of the root", snapshotOf([["/a", -1n]]), "path", "the snapshot has no parent before this node"],
    ["a duplicate access control list", snapshotOf([["", -1n]], [1n, 1n]), "acl", "duplicate access control list 1"],
    ["a negative list id", snapshotOf([["", -2n]]), "acl", "must be between -1 and 2^53-1"],
    ["a list id that is too large", snapshotOf([["", 2n ** 60n]]), "acl", "must be between -1 and 2^53-1"],
    ["a duplicate session", snapshotOf([["", -1n]], [], [-1n, -1n]), "id", "duplicate session 0xffffffffffffffff"],
  ])("is refused with its field: %s", (_, bytes, field, what) => {
    const { offset, ...said } = refused(bytes)
    expect(said).toMatchObject({ field, what: expect.stringContaining(what) as string })
    expect(offset).toBeLessThan(bytes.length)
  })

  it("does not contain nodes that are deleted before they are written, nor their replacements", () => {
    const tree = emptyTree()
    const made = { data: null, acl: openAcl, ephemeral: false }
    applied(tree, 1, { _tag: "create", path: "/a", ...made, parentCVersion: 1 })
    const { chunks } = beginSnapshot(tree, 1)
    const parts = [chunks.next().value]
    applied(tree, 2, { _tag: "delete", path: "/a" })
    applied(tree, 3, { _tag: "create", path: "/b", ...made, parentCVersion: 2 })
    for (const part of chunks) parts.push(part)
    const found = read(new Uint8Array(Buffer.concat(parts.map((part) => part ?? new Uint8Array(0)))))
    expect(childrenOf(found, "/")).toEqual(["zookeeper"])
    expect(childrenOf(tree, "/")).toEqual(["b", "zookeeper"])
  })
})

describe("access control lists of a snapshot", () => {
  it("that no node uses are dropped, and their ids are not reused", () => {
    const tree = read(snapshotOf([["", 2n]], [1n, 2n, 3n]))
    applied(tree, 6, { _tag: "create", path: "/a", data: null, acl: openAcl, ephemeral: false, parentCVersion: 1 })
    const { acls } = read(bytesOf(tree))
    expect(indexesOf(acls).map((index) => idAt(acls, index))).toEqual([2, 4])
  })

  it("that are missing are accepted until a transaction defines them", () => {
    const tree = read(snapshotOf([["", -1n], ["/a", 7n], ["/b", 7n]])) // prettier-ignore
    expect(undefinedIds(tree.acls)).toEqual([7])
    expect(znodeAt(tree, "/a")?.acl).toBeNull()
    const outcome = applied(tree, 6, { _tag: "create2", path: "/a", data: null, acl: readOnlyAcl, ephemeral: false, parentCVersion: 1 })
    expect(outcome).toMatchObject({ error: -110 })
    expect(znodeAt(tree, "/a")?.acl).toEqual(readOnlyAcl)
    expect(undefinedIds(tree.acls)).toEqual([7])
    applied(tree, 7, { _tag: "setACL", path: "/b", acl: openAcl, version: 1 })
    expect(undefinedIds(tree.acls)).toEqual([])
  })
})

describe("the digest of a snapshot", () => {
  it("is compared at once, after later transactions, or never", () => {
    const isDoubted = (tree: Tree, promised: Parameters<typeof expectDigest>[1], version: number, treeDigest: bigint): boolean => {
      expectDigest(tree, promised, version, treeDigest)
      return missesAwaitedDigest(tree)
    }
    const tree = read(bytesOf(emptyTree()))
    const digest = digestOf(tree)
    expect(isDoubted(tree, zxid, 2, digest)).toBe(false)
    expect(isDoubted(tree, zxid, 2, digest + 1n)).toBe(true)
    expect(isDoubted(tree, zxid, 1, digest + 1n)).toBe(false)
    expect(isDoubted(tree, { epoch: 1, counter: 4 }, 2, digest + 1n)).toBe(false)
    expect(isDoubted(emptyTree(), { epoch: 0, counter: 0 }, 2, 0n)).toBe(false)
    expect(tree.awaited).toBeNull()
    expect(isDoubted(tree, { epoch: 1, counter: 7 }, 2, digest + 1n)).toBe(false)
    expect(tree.awaited).not.toBeNull()
  })

  it("is calculated when its transaction is applied, and compared at the next one", () => {
    const tree = read(bytesOf(emptyTree()))
    expectDigest(tree, { epoch: 1, counter: 7 }, 2, digestOf(tree) + 1n)
    expect(applied(tree, 6, { _tag: "createSession", timeOut: 1 })).toMatchObject({ digest: "awaited" })
    expect(applied(tree, 7, { _tag: "createSession", timeOut: 1 })).toMatchObject({ digest: "awaited" })
    expect(applied(tree, 8, { _tag: "createSession", timeOut: 1 })).toMatchObject({ digest: "differs" })
    expect(applied(tree, 9, { _tag: "createSession", timeOut: 1 })).toMatchObject({ digest: "absent" })
    expect(lastZxid(tree)).toEqual({ epoch: 1, counter: 9 })
  })

  it("may belong to the last transaction but one, because Apache's servers record it late", () => {
    const made = (path: string): Txn => ({ _tag: "create", path, data: null, acl: openAcl, ephemeral: false, parentCVersion: 1 })
    const live = emptyTree()
    applied(live, 5, made("/a"))
    const before = digestOf(live)
    applied(live, 6, made("/b"))
    const after = { version: 2, treeDigest: digestOf(live) }
    const ahead = bytesOf(live)
    const next = (digest: typeof after | null) =>
      encodeTxn({
        header: { clientId: 1n, cxid: 0, zxid: { epoch: 1, counter: 6 }, time: 9n },
        txn: made("/b"),
        digest,
        rest: new Uint8Array(0),
      })
    const verdictOf = (digest: typeof after | null) => {
      const tree = read(ahead)
      expectDigest(tree, zxid, 2, before)
      return applyBytes(tree, next(digest))
    }
    expect(verdictOf(after)).toMatchObject({ digest: "matches" })
    expect(verdictOf({ ...after, treeDigest: before })).toMatchObject({ digest: "differs" })
    expect(verdictOf(null)).toMatchObject({ digest: "differs" })
  })
})

describe("the configuration", () => {
  it("is set without a transaction, and does not change the digest", () => {
    const tree = emptyTree()
    expect(setConfiguration(tree, new TextEncoder().encode("server.1"), { epoch: 2, counter: 0xffff_ffff }, 1_795_383_269_873n)).toBe(true)
    const node = znodeAt(tree, "/zookeeper/config")
    expect(node?.stat).toMatchObject({ version: -1, mzxid: { epoch: 2, counter: 0xffff_ffff }, mtime: 1_795_383_269_873n })
    expect(digestOf(tree)).toBe(1371985504n)
    expect(setConfiguration(read(snapshotOf([["", -1n]])), new Uint8Array(0), zxid, 0n)).toBe(false)
  })
})

describe("an ephemeral node without its session", () => {
  const finish = (tree: Tree): readonly string[] =>
    treeReplica().finish({ tree, reader: undefined, differing: { count: 0, first: undefined } })

  it("is deleted after recovery, with the last zxid", () => {
    const tree = emptyTree()
    const made = { data: null, acl: openAcl, ephemeral: true }
    applied(tree, 1, { _tag: "create", path: "/of-nobody", ...made, parentCVersion: 1 })
    applied(tree, 2, { _tag: "create", path: "/persistent", ...made, ephemeral: false, parentCVersion: 2 })
    applied(tree, 3, { _tag: "error", err: -101 })
    expect(finish(tree)).toEqual(["session 0x1 is not in the session table, so its ephemeral nodes are deleted"])
    expect(finish(tree)).toEqual([])
    expect(childrenOf(tree, "/")).toEqual(["persistent", "zookeeper"])
    expect(znodeAt(tree, "/")?.stat).toMatchObject({ cversion: 2, pzxid: { epoch: 1, counter: 3 } })
  })

  it("is kept if the session exists", () => {
    const tree = emptyTree()
    applied(tree, 1, { _tag: "createSession", timeOut: 4000 })
    applied(tree, 2, { _tag: "create", path: "/of-somebody", data: null, acl: openAcl, ephemeral: true, parentCVersion: 1 })
    expect(finish(tree)).toEqual([])
    expect(znodeAt(tree, "/of-somebody")?.stat.ephemeralOwner).toBe(1n)
  })
})
