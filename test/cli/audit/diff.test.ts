/** `zoocheck audit diff` on recorded directories and snapshots. */
import { copyFileSync, readdirSync, renameSync, rmSync } from "node:fs"
import { join } from "node:path"
import { describe, expect, it } from "vitest"
import { compareFound, type DiffReport } from "../../../src/audit/diff.ts"
import type { FoundTree } from "../../../src/audit/found-tree.ts"
import { type DiffArguments, runDiff } from "../../../src/cli/audit/diff.ts"
import { diffLines } from "../../../src/audit/output/diff-text.ts"
import { useId } from "../../../src/store/tree/acl-cache.ts"
import { openAcl } from "../../../src/store/tree/acl.ts"
import { applyBytes } from "../../../src/store/tree/apply.ts"
import * as Row from "../../../src/store/tree/row.ts"
import { emptyTree } from "../../../src/store/tree/tree.ts"
import { encodeTxn } from "../../../src/store/tree/txn-codec.ts"
import type { Txn } from "../../../src/store/tree/txn.ts"
import { copyOf, golden, lastLine, newFolder, type Printed, printed } from "./copies.ts"
import { creates, deletes, directoryWith } from "./written.ts"

const diff = (first: string, second: string, given: Partial<DiffArguments> = {}): Promise<Printed> =>
  printed((out, err) => runDiff({ first: join(golden, first), second: join(golden, second), json: false, html: false, ...given }, out, err))

const node = (id: number): string => `ensemble-data/stage-B/node${id}`

describe("zoocheck audit diff", () => {
  it("ends with 0 for equal trees", async () => {
    expect(await diff(node(2), node(3))).toMatchObject({ status: 0, stdout: expect.stringContaining("The trees are equal.") as unknown })
    expect(await diff(node(1), node(3), { at: "0x20000000c" })).toMatchObject({ status: 0 })
    expect(await diff("standalone-data", "compressed-snapshots/snapshot.83.snappy")).toMatchObject({ status: 0 })
  })

  it.each(["discarded-snapshot.24", "discarded-snapshot.24-2"])("reads %s", async (name) => {
    const [snapshot, first] = [join(golden, "standalone-data/version-2/snapshot.24"), join(newFolder(), name)]
    copyFileSync(snapshot, first)
    expect(await diff("", "", { first, second: snapshot })).toMatchObject({
      status: 0,
      stdout: expect.stringContaining(`${name} at 0x24`) as unknown,
    })
  })

  it("names the transactions that caused the differences", async () => {
    const { status, stdout } = await diff(node(1), node(3), { json: true })
    const report = JSON.parse(stdout) as DiffReport
    expect(status).toBe(1)
    expect(report).toMatchObject({
      version: 1,
      first: { at: "0x20000000c", nodes: 57 },
      second: { at: "0x200000018", nodes: 68 },
      nodes: 12,
    })
    expect(report.differences).toHaveLength(11)
    expect(report.differences[0]).toEqual({
      path: "/e00",
      kind: "only second",
      fields: [],
      below: 0,
      cause: { zxid: "0x20000000d", session: "0x3000024948a0000", timeMs: 1_795_383_308_147, type: "create" },
    })
  })

  it("names deletions, and joins subtrees and siblings", async () => {
    const found = await diff("standalone-data/version-2/snapshot.24", "standalone-data")
    expect(found.status).toBe(1)
    expect(found.stdout).toMatch(/^\/app\/eph-dead +only first +0x7d closeSession by 0x100001a67170002 at /m)
    expect(found.stdout).toMatch(/^\/m and 4 nodes below +only second +0x2b multi/m)
    expect(found.stdout).toMatch(/^\d+ more nodes below \/app +only second +0x\w+ to 0x\w+$/m)
    expect(lastLine(found)).toMatch(/^The trees differ in \d+ nodes and 2 sessions, since 0x25\.$/)
    expect((await diff(node(1), node(3), { html: true })).stdout).toMatch(/^<!doctype html>[^]*\/e00[^]*<\/html>\n$/)
  })

  it("counts the nodes below siblings that it does not list", async () => {
    const directory = directoryWith(
      ["a", "b", "c", "d", "e", "f", "g"].flatMap((name) => [
        [1n, creates(`/${name}`)] as const,
        [1n, creates(`/${name}/1`)] as const,
        [1n, creates(`/${name}/2`)] as const,
      ]),
    )
    const first = join(directory, "version-2", "snapshot.0")
    const { stdout } = await printed((out, err) => runDiff({ first, second: directory, json: false, html: false }, out, err))
    expect(stdout).toMatch(/^\/c and 2 nodes below +only second/m)
    expect(stdout).toMatch(/^12 more nodes below \/ +only second/m)
  })

  it("prints the lowest and the highest zxid of the siblings that it does not list", async () => {
    const directory = directoryWith(["a", "b", "c", "g", "e", "d", "f"].map((name) => [1n, creates(`/${name}`)] as const))
    const first = join(directory, "version-2", "snapshot.0")
    const { stdout } = await printed((out, err) => runDiff({ first, second: directory, json: false, html: false }, out, err))
    expect(stdout).toMatch(/^4 more nodes below \/ +only second +0x4 to 0x7$/m)
  })

  const treeWith = (txn: Txn, isLive: boolean, edit = (bytes: Uint8Array) => bytes): FoundTree => {
    const tree = emptyTree()
    const at = { epoch: 0, counter: 1 }
    const header = { clientId: 1n, cxid: 1, zxid: at, time: 1n }
    applyBytes(tree, edit(encodeTxn({ header, txn, digest: null, rest: new Uint8Array() })))
    return { name: "tree", tree, at, source: undefined, isLive, hidden: [] }
  }

  it("accepts the masked password hashes that a running ensemble sends", async () => {
    const withId = (id: string): Txn => ({ ...creates("/a"), acl: [{ perms: 1, scheme: "digest", id }] })
    const differences = async (id: string, other: string, isLive = true): Promise<number> =>
      (await compareFound(treeWith(withId(id), false), treeWith(withId(other), isLive))).nodes
    expect(await differences("ann:hash", "ann:x")).toBe(0)
    expect(await differences("ann:hash", "bob:x")).toBe(1)
    // A client with ADMIN permission gets the hash.
    expect(await differences("ann:hash", "ann:other")).toBe(1)
    expect(await differences("ann:hash", "ann:x", false)).toBe(1)
  })

  it("distinguishes data with the same length and CRC", async () => {
    const withData = (hex: string): FoundTree => treeWith({ ...creates("/a"), data: Buffer.from(hex, "hex") }, false)
    const { differences } = await compareFound(withData("0000000000"), withData("410671db01"))
    expect(differences).toMatchObject([{ path: "/a", fields: ["data"] }])
  })

  it("compares lists that are not UTF-8 by their bytes", async () => {
    const txn = { ...creates("/a"), acl: [{ perms: 1, scheme: "digest", id: "ann:hash" }] }
    const withId = (byte: number): FoundTree => treeWith(txn, false, (bytes) => bytes.with(Buffer.from(bytes).indexOf("ann"), byte))
    const reports = await Promise.all([0xfc, 0xfd, 0x61].map((byte) => compareFound(withId(0xfc), withId(byte))))
    expect(reports.map(({ verdict }) => verdict)).toEqual(["holds", "violated", "violated"])
  })

  it("is undecided if a snapshot uses a list without defining it", async () => {
    const [first, second] = [treeWith(creates("/a"), false), treeWith(creates("/a"), false)]
    first.tree.table.rows[first.tree.root + Row.acl] = useId(first.tree.acls, 99)
    const report = await compareFound(first, second)
    expect(report).toMatchObject({ verdict: "undecided", unknownAcls: ["/"] })
    expect(diffLines(report).join("\n")).toContain("not compared: /, because a snapshot lacks its ACL")
  })

  it("recovers the tree after a zxid from logs alone, if they are complete", async () => {
    const directory = directoryWith(
      ["a", "b", "c"].map((name) => [1n, creates(`/${name}`)] as const),
      [2, 3],
    )
    const snapshot = join(directory, "version-2", "snapshot.2")
    const run = (at: string): Promise<Printed> =>
      printed((out, err) => runDiff({ first: directory, second: snapshot, at, json: false, html: false }, out, err))
    rmSync(join(directory, "version-2", "snapshot.0"))
    expect(await run("0x1")).toMatchObject({ status: 1, stdout: expect.stringMatching(/^\/b +only second/m) as unknown })
    rmSync(join(directory, "version-2", "snapshot.3"))
    expect(await run("0x2")).toMatchObject({ status: 0 })
    // Without its first transactions, the log does not lead to a tree.
    const copy = copyOf(node(3))
    for (const name of ["snapshot.0", "snapshot.100000031", "log.100000001"]) rmSync(join(copy, "version-2", name))
    const { status, stderr } = await printed((out, err) =>
      runDiff({ first: copy, second: copy, at: "0x200000018", json: false, html: false }, out, err),
    )
    expect({ status, stderr }).toEqual({ status: 2, stderr: expect.stringContaining("cannot be recovered from these") as unknown })
  })

  it("accepts that a running ensemble hides the ephemeralOwner of a container", async () => {
    const created = { path: "/c", acl: openAcl, parentCVersion: 1 }
    const { differences } = await compareFound(
      treeWith({ ...created, _tag: "createContainer", data: Uint8Array.of(1) }, false),
      treeWith({ ...created, _tag: "create", ephemeral: false, data: Uint8Array.of(2) }, true),
    )
    expect(differences).toMatchObject([{ path: "/c", fields: ["data"] }])
  })

  it.each([true, false])("compares the owner of an ephemeral node with a running ensemble; both running: %s", async (isLive) => {
    const unowned = { ...creates("/a"), parentCVersion: 1 }
    const owned = { ...unowned, ephemeral: true }
    const container = { _tag: "createContainer", path: "/a", data: null, acl: openAcl, parentCVersion: 1 } as const
    for (const [one, other] of [
      [owned, unowned],
      [unowned, owned],
      [container, owned],
    ] as const)
      expect((await compareFound(treeWith(one, isLive), treeWith(other, true))).differences).toMatchObject([{ fields: ["ephemeralOwner"] }])
  })

  it("names the deletion between the creation of a node and the compared zxid", async () => {
    const [one, two] = [1n, 2n]
    const directory = directoryWith(
      [
        [one, creates("/a")],
        [one, deletes("/a")],
        [one, creates("/b")],
        [two, creates("/a")],
        [two, deletes("/a")],
      ],
      [1],
    )
    const causes = async (snapshot: string, at: string): Promise<readonly unknown[]> => {
      const { stdout } = await printed((out, err) => runDiff({ first: snapshot, second: directory, at, json: true, html: false }, out, err))
      return (JSON.parse(stdout) as DiffReport).differences.map(({ path, cause }) => [path, cause?.zxid])
    }
    expect(await causes(join(directory, "version-2", "snapshot.1"), "0x2")).toEqual([["/a", "0x2"]])
    // In this history, /a was created by the transaction that created /b in the other one.
    const other = directoryWith(
      [
        [one, creates("/x")],
        [one, deletes("/x")],
        [one, creates("/a")],
      ],
      [3],
    )
    expect(await causes(join(other, "version-2", "snapshot.3"), "0x3")).toEqual([
      ["/a", "0x3"],
      ["/b", "0x3"],
    ])
  })

  it("does not name the creation of a node as the cause of its deletion", async () => {
    const directory = directoryWith(
      [
        [1n, creates("/a")],
        [1n, creates("/b")],
        [1n, deletes("/a")],
      ],
      [2, 3],
    )
    const [before, after] = ["snapshot.2", "snapshot.3"].map((name) => join(directory, "version-2", name)) as [string, string]
    // Snapshots alone do not reveal the deletion.
    const { stdout } = await printed((out, err) => runDiff({ first: before, second: after, json: false, html: false }, out, err))
    expect(stdout).toMatch(/^\/a +only first +not in the logs$/m)
    expect(stdout).not.toContain("since")
    // The logs of the other side can have it, too.
    const found = await printed((out, err) => runDiff({ first: directory, second: before, json: false, html: false }, out, err))
    expect(found.stdout).toMatch(/^\/a +only second +0x3 delete by 0x1 at /m)
  })

  it("names the setACL that caused a different list", async () => {
    const acl = [{ perms: 1, scheme: "world", id: "anyone" }]
    const directory = directoryWith(
      [
        [1n, creates("/a")],
        [2n, { _tag: "setACL", path: "/a", acl, version: 1 }],
      ],
      [1],
    )
    const first = join(directory, "version-2", "snapshot.1")
    const { stdout } = await printed((out, err) => runDiff({ first, second: directory, json: false, html: false }, out, err))
    expect(stdout).toMatch(/^\/a +changed: .*acl.* +0x2 setACL by 0x2 at /m)
  })

  it("takes separate log directories", async () => {
    const [one, other] = [copyOf(node(1)), copyOf(node(3))]
    const logs = [one, other].map((directory) => {
      const folder = newFolder()
      for (const name of readdirSync(join(directory, "version-2")).filter((file) => file.startsWith("log.")))
        renameSync(join(directory, "version-2", name), join(folder, name))
      return folder
    })
    const run = (first: string, second: string, logPaths: readonly string[]): Promise<Printed> =>
      printed((out, err) => runDiff({ first, second, logPaths, at: "0x20000000c", json: false, html: false }, out, err))
    expect(await run(one, other, logs)).toMatchObject({ status: 0 })
    // The first log directory belongs to the first data directory, and a snapshot has none.
    const snapshot = join(golden, node(3), "version-2", "snapshot.100000031")
    expect(await run(snapshot, other, logs.slice(1))).toMatchObject({ status: 1, stderr: "" })
    expect(await run(snapshot, other, logs)).toMatchObject({
      status: 2,
      stderr: `${logs[1]}: there are more log directories than data directories\n`,
    })
  })

  it("ends with 2 if there is no tree to compare", async () => {
    for (const [second, given] of [
      ["none", {}],
      [node(3), { at: "x" }],
      ["README.md", {}],
      [node(3), { at: "0x300000001" }],
    ] as const)
      expect(await diff(node(1), second, given)).toMatchObject({
        status: 2,
        stdout: "",
        stderr: expect.stringMatching(/^[^\n]+\n$/) as unknown,
      })
  })
})
