/** `zoocheck audit history` on a recorded directory. */
import { cpSync, readFileSync, rmSync, symlinkSync, writeFileSync } from "node:fs"
import { join } from "node:path"
import { describe, expect, it } from "vitest"
import { changedTxn, logs, logWith } from "../../../properties/worlds/disk/files.ts"
import { runDataAudit } from "../../../src/cli/audit/data.ts"
import { runDiff } from "../../../src/cli/audit/diff.ts"
import { type HistoryArguments, runHistory } from "../../../src/cli/audit/history.ts"
import { entryFrameBytes, entryHeadBytes, headerBytes } from "../../../src/store/storage/log-entry.ts"
import type { Txn } from "../../../src/store/tree/txn.ts"
import { copyOf, damage, golden, lastLine, type Printed, printed } from "./copies.ts"
import { creates, deletes, directoryWith } from "./written.ts"

const history = (given: Partial<HistoryArguments> = {}): Promise<Printed> =>
  printed((out, err) => runHistory({ directory: join(golden, "standalone-data"), json: false, html: false, ...given }, out, err))

/** The offset after the first transactions of a log. */
const offsetAfter = (log: Buffer, count: number): number => {
  let at = headerBytes
  for (let index = 0; index < count; index += 1) at += entryFrameBytes + log.readInt32BE(at + entryHeadBytes - 4)
  return at
}

const zxids = ({ stdout }: Printed): readonly string[] => stdout.split("\n").flatMap((line) => /^0x[0-9a-f]+/.exec(line)?.[0] ?? [])

describe("zoocheck audit history", () => {
  it("prints all transactions in order", async () => {
    const all = await history()
    expect(all.status).toBe(0)
    expect(zxids(all)).toEqual(Array.from({ length: 0x83 }, (_, index) => `0x${(index + 1).toString(16)}`))
    expect(all.stdout).toContain("0x4  2026-11-22T21:24:02.287Z  0x100001a67170000  create /app (11 bytes)\n")
    expect(lastLine(all)).toBe("131 transactions.")
  })

  it("filters by zxid, time, type, path and session", async () => {
    expect(zxids(await history({ from: "0x10", to: "0x12" }))).toEqual(["0x10", "0x11", "0x12"])
    expect(zxids(await history({ since: "2026-11-22T21:24:16Z" }))).toEqual(["0x82", "0x83"])
    expect(zxids(await history({ until: "2026-11-22T21:24:02.110Z" }))).toEqual(["0x1", "0x2"])
    expect(zxids(await history({ type: "closeSession,multi" }))).toEqual(["0x2b", "0x2c", "0x7d", "0x82"])
    expect(zxids(await history({ until: "2026-11-22 21:24:02,110Z" }))).toEqual(["0x1", "0x2"])
    for (const path of ["/tmp1", "/tmp1/", "//tmp1/."]) expect(zxids(await history({ path }))).toEqual(["0x1f", "0x20", "0x21", "0x22"])
    expect(zxids(await history({ session: "0x100001a67170002" }))).toContain("0x7d")
  })

  it("tells the life of a node and of a session", async () => {
    expect(lastLine(await history({ node: "/tmp1" }))).toBe(
      "/tmp1 was deleted by session 0x100001a67170000 at 2026-11-22T21:24:02.431Z (0x22).",
    )
    expect(lastLine(await history({ node: "/app/eph-dead" }))).toMatch(
      /^\/app\/eph-dead was deleted by session 0x100001a67170002 .*\(0x7d\)\.$/,
    )
    expect(lastLine(await history({ node: "/app" }))).toMatch(
      /^\/app exists; it was last changed by .*\(0x1a\)\. It was created by .*\(0x4\)\.$/,
    )
    expect(lastLine(await history({ node: "/none" }))).toBe("/none is neither in the logs nor in snapshot.66.")
    expect(lastLine(await history({ session: "0x100001a67170002" }))).toMatch(/was opened at .*\(0x3\), and ended at .*\(0x7d\)/)
  })

  it("names the server of a session, and suggests servers with newer data", async () => {
    const directory = copyOf("ensemble-data/stage-B/node1")
    expect(lastLine(await history({ directory, session: "0x3000024948a0000" }))).toMatch(/^Session 0x3000024948a0000 of server 3 /)
    const newer = " These logs end with 0x20000000c. If another server has newer data, read the history of that server."
    expect(lastLine(await history({ directory, node: "/e00" }))).toMatch(
      /^\/e00 is neither in the logs nor in snapshot\.\w+\. These logs end with 0x20000000c\./,
    )
    expect(lastLine(await history({ directory, session: "0x0100000000000005" }))).toBe(
      `Session 0x100000000000005 of server 1 is not in the logs.${newer}`,
    )
  })

  it("summarizes the whole history of a node or session, also if it prints only a part", async () => {
    const deleted = "/tmp1 was deleted by session 0x100001a67170000 at 2026-11-22T21:24:02.431Z (0x22)."
    const parts = [{ type: "create" }, { to: "0x1f" }, { until: "2026-11-22T21:24:02.427Z" }, { session: "0x1" }, { from: "0x23" }]
    for (const part of parts) {
      const printedPart = await history({ node: "/tmp1", ...part })
      expect(zxids(printedPart).length).toBeLessThan(4)
      expect(lastLine(printedPart)).toBe(deleted)
    }
    const session = await history({ session: "0x100001a67170002", to: "0x10" })
    expect(zxids(session)).not.toContain("0x7d")
    expect(lastLine(session)).toMatch(/was opened at .*\(0x3\), and ended at .*\(0x7d\)/)
  })

  it("names the session that has created the present node", async () => {
    const [one, two, three] = [1n, 2n, 3n]
    const directory = directoryWith([
      [one, creates("/a", true)],
      [one, deletes("/a")],
      [two, creates("/a")],
      [one, { _tag: "closeSession", paths: [] }],
    ])
    const created = await history({ directory, node: "/a" })
    expect(zxids(created)).toEqual(["0x1", "0x2", "0x3"])
    expect(lastLine(created)).toBe("/a exists; session 0x2 created it at 1970-01-01T00:00:00.003Z (0x3), and nothing has changed it since.")

    const changes: Txn = {
      _tag: "multi",
      txns: [
        { _tag: "setData", path: "/a", data: null, version: 1 },
        { _tag: "check", path: "/a", version: 1 },
      ],
    }
    const changed = directoryWith([
      [one, creates("/a")],
      [one, deletes("/a")],
      [two, creates("/a")],
      [three, changes],
    ])
    expect(lastLine(await history({ directory: changed, node: "/a" }))).toMatch(/last changed by session 0x3 .* created by session 0x2 /)
  })

  it("names the nodes that a closeSession deletes without listing them", async () => {
    const [one, two] = [1n, 2n]
    const directory = directoryWith([
      [one, { _tag: "multi", txns: [creates("/a", true), { _tag: "setData", path: "/a", data: null, version: 1 }] }],
      [one, creates("/b", true)],
      [two, { _tag: "multi", txns: [deletes("/a"), { _tag: "error", err: -101 }] }],
      [two, deletes("/b")],
      [one, { _tag: "closeSession", paths: null }],
    ])
    for (const given of [{ node: "/a" }, { path: "/a" }, { session: "0x1" }, { path: "/a", from: "0x3" }]) {
      const { stdout } = await history({ directory, ...given })
      expect(stdout).toMatch(/^0x5 .* closeSession; delete \/a \(with its session\)$/m)
    }
    expect(lastLine(await history({ directory, node: "/a" }))).toMatch(/^\/a was deleted by session 0x1 .*\(0x5\)\.$/)
    expect(lastLine(await history({ directory, node: "/b" }))).toMatch(/^\/b was deleted by session 0x2 .*\(0x4\)\.$/)
  })

  it("names the server, not a session, if the server has deleted a container", async () => {
    const container: Txn = { _tag: "createContainer", path: "/c", data: null, acl: [], parentCVersion: -1 }
    const directory = directoryWith([
      [1n, container],
      [0n, { _tag: "deleteContainer", path: "/c" }],
    ])
    expect(lastLine(await history({ directory, node: "/c" }))).toBe("/c was deleted by the server at 1970-01-01T00:00:00.002Z (0x2).")
  })

  it("tells the end of a session that has sent requests after it", async () => {
    const directory = directoryWith([
      [1n, { _tag: "createSession", timeOut: 1000 }],
      [1n, { _tag: "closeSession", paths: [] }],
      [1n, { _tag: "error", err: -112 }],
    ])
    expect(lastLine(await history({ directory, session: "0x1" }))).toMatch(/ended at .* \(0x2\)/)
  })

  it("prints transactions with an impossible time", async () => {
    const directory = directoryWith([[1n, creates("/a")]])
    const log = join(directory, "version-2", "log.1")
    const [found] = logs(new Map([["log.1", new Uint8Array(readFileSync(log))]]))
    const txns = (found?.entries ?? []).map(({ txn }) => changedTxn(txn, (view) => view.setBigInt64(20, 2n ** 62n)))
    writeFileSync(log, logWith(readFileSync(log), txns))
    for (const given of [{}, { node: "/a" }, { html: true }]) {
      const { status, stdout } = await history({ directory, ...given })
      expect([status, stdout]).toEqual([0, expect.stringContaining("time 4611686018427388000") as unknown])
    }
    const snapshot = join(directory, "version-2", "snapshot.0")
    const compared = await printed((out, err) => runDiff({ first: snapshot, second: directory, json: false, html: false }, out, err))
    expect(compared.stdout).toContain("create by 0x1 at time 4611686018427388000")
    let page = ""
    const outputs = { out: (text: string) => void (page += text), err: { write: () => undefined } }
    expect(await runDataAudit({ paths: [directory], logPaths: [], json: false, html: true }, outputs)).toBe(0)
    expect(page).toContain("time 4611686018427388000")
  })

  it("does not name a zxid at which empty logs end", async () => {
    const directory = directoryWith([[1n, creates("/a")]], [1])
    rmSync(join(directory, "version-2", "log.1"))
    expect((await history({ directory })).stdout).toBe(
      "incomplete: there are no transactions in the logs, but there is snapshot.1\n0 transactions.\n",
    )
  })

  it("prints the transactions of the other logs if one is unreadable", async () => {
    const directory = copyOf("standalone-data")
    for (const name of ["log.26", "log.68"]) {
      rmSync(join(directory, "version-2", name))
      symlinkSync(join(directory, "gone"), join(directory, "version-2", name))
    }
    const found = await history({ directory })
    expect(found.status).toBe(1)
    expect(zxids(found).length).toBe(0x25 + 0x67 - 0x48)
    expect(found.stdout.split("\n").filter((line) => line.startsWith("incomplete: "))).toEqual([
      "incomplete: log.26: the file cannot be read (ENOENT)",
      "incomplete: log.68: the file cannot be read (ENOENT)",
      "incomplete: log.49: the transactions between 0x25 and 0x49 are not in the logs",
    ])
    for (const name of ["log.1", "log.49"]) {
      rmSync(join(directory, "version-2", name))
      symlinkSync(join(directory, "gone"), join(directory, "version-2", name))
    }
    expect((await history({ directory })).stdout).not.toContain("there are no transactions")
  })

  // The logs begin with 0x1, 0x26, 0x49 and 0x68, and the newest snapshot is that of 0x66.
  it.each([
    [["log.26"], { from: "0x26", to: "0x48" }, "between 0x25 and 0x49"],
    [["log.26"], { from: "0x5", to: "0x26" }, "between 0x25 and 0x49"],
    [["log.26"], { from: "0x48" }, "between 0x25 and 0x49"],
    [["log.26"], { to: "0x25" }, undefined],
    [["log.26"], { from: "0x49" }, undefined],
    [["log.1"], { from: "0x25" }, "before 0x26"],
    [["log.1"], { to: "0x25" }, "before 0x26"],
    [["log.1"], { to: "0x26" }, undefined],
    [["log.49", "log.68"], { from: "0x40" }, "end with 0x48"],
    [["log.49", "log.68"], { from: "0x50", to: "0x51" }, "end with 0x48"],
    [["log.49", "log.68"], { to: "0x48" }, undefined],
    [[], { from: "0x1", to: "0x999" }, undefined],
    [[], { from: "0x999" }, undefined],
  ])("without %j, the range %j lacks the transactions %s", async (names, range, lack) => {
    const directory = copyOf("standalone-data")
    for (const name of names) rmSync(join(directory, "version-2", name))
    const { status, stdout } = await history({ directory, ...range })
    expect([status, stdout.match(/^incomplete: .*/gm)]).toEqual(lack === undefined ? [0, null] : [1, [expect.stringContaining(lack)]])
  })

  it("does not claim more than incomplete logs show", async () => {
    const directory = directoryWith(
      [
        [1n, creates("/a")],
        [1n, creates("/b")],
        [2n, deletes("/a")],
      ],
      [1, 3],
    )
    const log = join(directory, "version-2", "log.1")
    // Only the creation of /a is left.
    writeFileSync(log, readFileSync(log).subarray(0, offsetAfter(readFileSync(log), 1)))
    const deleted = await history({ directory, node: "/a" })
    expect(deleted.status).toBe(1)
    expect(deleted.stdout).toContain("incomplete: the logs end with 0x1, and snapshot.3 is newer\n")
    expect(lastLine(deleted)).toBe("/a was deleted after 0x1 and before snapshot.3, by a transaction that is not in the logs.")
    expect(lastLine(await history({ directory, session: "0x1" }))).toMatch(/its end is not in the logs, which are incomplete\.$/)
    rmSync(join(directory, "version-2", "snapshot.3"))
    expect(lastLine(await history({ directory, node: "/a" }))).toMatch(/^\/a exists; .* nothing has changed it since\.$/)
  })

  it("tells that a newer snapshot contradicts the logs", async () => {
    const [directory, other] = [deletes("/a"), creates("/c")].map((txn) =>
      directoryWith(
        [
          [1n, creates("/a")],
          [2n, txn],
        ],
        [2],
      ),
    ) as [string, string]
    cpSync(join(other, "version-2", "snapshot.2"), join(directory, "version-2", "snapshot.5"))
    expect(lastLine(await history({ directory, node: "/a" }))).toMatch(
      /^\/a was deleted by session 0x2 .*\(0x2\)\. But snapshot\.5, which is newer, still has the node\.$/,
    )
  })

  it("prints JSON lines and a page", async () => {
    const { stdout } = await history({ json: true, to: "0x2" })
    const lines = stdout.trimEnd().split("\n")
    expect(lines.map((line) => JSON.parse(line) as unknown)).toMatchObject([
      { zxid: "0x1", session: "0x100001a67170000", type: "createSession", file: "log.1", offset: 28 },
      { zxid: "0x2" },
      { transactions: 2, missing: [], summary: "2 transactions." },
    ])
    expect((await history({ html: true })).stdout).toMatch(/^<!doctype html>[^]*<code>0x83<\/code>[^]*<\/html>\n$/)
  })

  it("ends with 1 if transactions are damaged or missing, and with 2 for wrong arguments", async () => {
    const folder = copyOf("standalone-data")
    damage(join(folder, "version-2", "log.26"), 1000)
    expect(lastLine(await history({ directory: folder, node: "/none" }))).toBe(
      "/none is neither in the logs nor in snapshot.66. But the logs are incomplete.",
    )
    expect(lastLine(await history({ directory: folder, session: "0x5" }))).toBe(
      "Session 0x5 is not in the logs. But the logs are incomplete.",
    )
    const damaged = await history({ directory: folder })
    expect(damaged.status).toBe(1)
    expect(damaged.stdout).toMatch(/incomplete: log\.26, offset \d+: the checksum of an entry/)
    for (const given of [
      { from: "x" },
      { since: "soon" },
      { type: "write" },
      { node: "app" },
      { node: "/a", path: "/b" },
      { session: "mine" },
      { directory: "/none" },
    ])
      expect(await history(given)).toMatchObject({ status: 2, stdout: "", stderr: expect.stringMatching(/^[^\n]+\n$/) as unknown })
  })
})
