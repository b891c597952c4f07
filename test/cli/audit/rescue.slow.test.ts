/** `zoocheck audit rescue` on damaged copies of recorded directories. */
import { readFileSync, rmSync, symlinkSync, truncateSync, writeFileSync } from "node:fs"
import { dirname, join } from "node:path"
import { describe, expect, it } from "vitest"
import { logs, logWith } from "../../../properties/worlds/disk/files.ts"
import type { RescueReport } from "../../../src/audit/rescue.ts"
import { runDiff } from "../../../src/cli/audit/diff.ts"
import { type RescueArguments, runRescue } from "../../../src/cli/audit/rescue.ts"
import { create, encoded, logOf, snapshotOf } from "../../audit/written-files.ts"
import { copyOf, damage, golden, lastLine, newFolder, type Printed, printed, stateOf } from "./copies.ts"

const rescue = (paths: readonly string[], to: string, given: Partial<RescueArguments> = {}): Promise<Printed> =>
  printed((out, err) => runRescue({ paths, to, logPaths: [], json: false, html: false, ...given }, out, err))

const isSame = async (first: string, second: string, at?: string): Promise<boolean> =>
  (await printed((out, err) => runDiff({ first, second, at, json: false, html: false }, out, err))).status === 0

describe("zoocheck audit rescue", () => {
  it("joins the history of servers of which none is complete", async () => {
    const [one = "", two = "", three = ""] = [1, 2, 3].map((id) => copyOf(`ensemble-data/stage-B/node${id}`))
    damage(join(two, "version-2", "log.100000001"), 1000)
    rmSync(join(two, "version-2", "snapshot.100000031"))
    damage(join(three, "version-2", "log.200000001"), 1500)
    damage(join(three, "version-2", "snapshot.100000031"), 500)
    const before = [one, two, three].map(stateOf)
    const to = join(newFolder(), "new")
    const found = await rescue([one, two, three], to)
    expect(found.status).toBe(0)
    expect(lastLine(found)).toBe(`${to} has the history up to 0x200000018; the files contain no later transactions.`)
    expect(await isSame(to, join(golden, "ensemble-data/stage-B/node3"))).toBe(true)
    expect([one, two, three].map(stateOf)).toEqual(before)
  })

  it("refuses the directories of different ensembles", async () => {
    const paths = ["ensemble-data/stage-B/node1", "ensemble-data/stage-B/node3", "standalone-data"].map((name) => copyOf(name))
    expect(await rescue(paths, newFolder())).toMatchObject({
      status: 2,
      stderr: expect.stringContaining(`${paths[2]} has the data of another`),
    })
  })

  it("ignores a server without data", async () => {
    const folder = copyOf("ensemble-data/stage-B/node3")
    expect(await rescue([newFolder(), folder], newFolder())).toMatchObject({ status: 0 })
    // Without the snapshots, the first transaction is not proven to be the first of all.
    for (const name of ["snapshot.0", "snapshot.100000031", "log.100000001"]) rmSync(join(folder, "version-2", name))
    expect(await rescue([newFolder(), folder], newFolder())).toMatchObject({
      status: 2,
      stderr: expect.stringContaining("there is nothing to save") as unknown,
    })
  })

  it("lists the transactions that are lost", async () => {
    const folder = copyOf("standalone-data")
    damage(join(folder, "version-2", "log.68"), 1000)
    const to = newFolder()
    const { status, stdout } = await rescue([folder], to, { json: true })
    const report = JSON.parse(stdout) as RescueReport
    expect(status).toBe(1)
    expect(report).toMatchObject({
      last: "0x74",
      missing: ["server 1 has 14 transactions after the damage in log.68"],
      audit: { verdict: "consistent" },
    })
    expect(await isSame(to, join(golden, "standalone-data"), "0x74")).toBe(true)
  })

  it("also lists lost transactions if another server continues after the damage", async () => {
    const [one = "", other = ""] = [2, 3].map((id) => join(copyOf(`ensemble-data/stage-B/node${id}`), "version-2", "log.200000001"))
    const [found] = logs(new Map([["log.200000001", readFileSync(one)]]))
    if (found === undefined) throw new Error("the log has no transactions")
    // No server has the transaction 0x200000010.
    for (const index of [5, 15]) damage(one, (found.entries[index]?.at ?? 0) + 20)
    writeFileSync(
      other,
      logWith(
        found.bytes,
        found.entries.slice(0, 15).map(({ txn }) => txn),
      ),
    )
    const { status, stdout } = await rescue([dirname(dirname(one)), dirname(dirname(other))], newFolder(), { json: true })
    const { last, missing } = JSON.parse(stdout) as RescueReport
    expect([last, missing]).toEqual(["0x20000000f", ["server 2 has 8 transactions after the damage in log.200000001"]])
    expect(status).toBe(1)
  })

  it("reports a damaged or cut last transaction", async () => {
    const [damaged, cut] = [copyOf("standalone-data"), copyOf("standalone-data")]
    const log = join(damaged, "version-2", "log.68")
    const last = logs(new Map([["log.68", readFileSync(log)]]))[0]?.entries.at(-1)
    damage(log, (last?.at ?? 0) + 20)
    const found = await rescue([damaged], newFolder())
    expect([found.status, lastLine(found)]).toEqual([
      1,
      expect.stringMatching(
        /up to 0x82; later transactions are lost: server 1 has a damaged transaction after 0x82 in log\.68\.$/,
      ) as unknown,
    ])
    truncateSync(join(cut, "version-2", "log.68"), (last?.at ?? 0) + 20)
    expect(lastLine(await rescue([cut], newFolder()))).toMatch(
      /up to 0x82; later transactions may be lost: server 1 has log\.68, but the file ends in the middle of a transaction\.$/,
    )
  })

  it("takes a damaged transaction from another server whose log has damage at another place", async () => {
    const [one = "", other = ""] = [2, 3].map((id) => copyOf(`ensemble-data/stage-B/node${id}`))
    damage(join(one, "version-2", "log.200000001"), 500)
    damage(join(other, "version-2", "log.200000001"), 1500)
    const to = newFolder()
    const found = await rescue([one, other], to)
    expect(found.status).toBe(0)
    expect(lastLine(found)).toBe(`${to} has the history up to 0x200000018; the files contain no later transactions.`)
    expect(await isSame(to, join(golden, "ensemble-data/stage-B/node3"))).toBe(true)
  })

  it("does not claim that an unreadable log or snapshot has no later transactions", async () => {
    const folder = copyOf("standalone-data")
    const log = join(folder, "version-2", "log.68")
    rmSync(log)
    symlinkSync(join(folder, "gone"), log)
    const found = await rescue([folder], newFolder())
    expect(found.status).toBe(1)
    expect(lastLine(found)).toMatch(
      /up to 0x67; later transactions may be lost: server 1 has log\.68, but the file cannot be read \(ENOENT\)\.$/,
    )

    const other = copyOf("standalone-data")
    for (const name of ["log.49", "log.68"]) rmSync(join(other, "version-2", name))
    damage(join(other, "version-2", "snapshot.66"), 500)
    const { status, stdout } = await rescue([other], newFolder(), { json: true })
    const { last, missing } = JSON.parse(stdout) as RescueReport
    expect([status, last, missing]).toEqual([1, "0x48", ["server 1 has snapshot.66, a later snapshot that cannot be used"]])
  })

  it("does not continue with the next epoch if an unreadable or damaged log can contain transactions before it", async () => {
    const gone = (folder: string): void => {
      const log = join(folder, "version-2", "log.100000001")
      rmSync(log)
      symlinkSync(join(folder, "gone"), log)
    }
    const [one = "", other = ""] = [3, 2].map((id) => copyOf(`ensemble-data/stage-B/node${id}`))
    rmSync(join(one, "version-2", "snapshot.100000031"))
    gone(one)
    const to = newFolder()
    expect(await rescue([one, other], to)).toMatchObject({ status: 0 })
    expect(await isSame(to, join(golden, "ensemble-data/stage-B/node3"))).toBe(true)

    const resultOf = async (folder: string): Promise<unknown> => {
      const { status, stdout } = await rescue([folder], newFolder(), { json: true })
      const { last, missing } = JSON.parse(stdout) as RescueReport
      return [status, last, missing]
    }
    const later = "server 3 has the transactions from 0x200000001 to 0x200000018, but no server has the transactions directly before them"
    expect(await resultOf(one)).toEqual([1, "0x0", [later, "server 3 has log.100000001, but the file cannot be read (ENOENT)"]])
    const damaged = copyOf("ensemble-data/stage-B/node3")
    rmSync(join(damaged, "version-2", "snapshot.100000031"))
    const log = join(damaged, "version-2", "log.100000001")
    const entries = logs(new Map([["log.100000001", readFileSync(log)]]))[0]?.entries ?? []
    damage(log, (entries.at(-1)?.at ?? 0) + 20)
    expect(await resultOf(damaged)).toEqual([
      1,
      "0x100000030",
      [later, "server 3 has a damaged transaction after 0x100000030 in log.100000001"],
    ])
  })

  it("does not continue with the next epoch after a second damage in the same log", async () => {
    const txns = [1, 2].flatMap((epoch) =>
      Array.from({ length: epoch === 1 ? 20 : 9 }, (_, index) => encoded(index + 1, create(`/e${epoch}-${index}`), 1n, epoch)),
    )
    const [one, other] = [txns, txns.slice(0, 10)].map((some) => {
      const folder = newFolder()
      writeFileSync(join(folder, "snapshot.0"), snapshotOf([]))
      writeFileSync(join(folder, "log.100000001"), logOf(some))
      return folder
    }) as [string, string]
    const log = join(one, "log.100000001")
    const entries = logs(new Map([["log.100000001", readFileSync(log)]]))[0]?.entries ?? []
    for (const index of [9, 19]) damage(log, (entries[index]?.at ?? 0) + 20)
    const { last, missing } = JSON.parse((await rescue([one, other], newFolder(), { json: true })).stdout) as RescueReport
    expect([last, missing]).toEqual(["0x100000013", ["server 1 has 9 transactions after the damage in log.100000001"]])
  })

  it("does not claim that a snapshot from the beginning of an epoch had later transactions", async () => {
    const folder = newFolder()
    const txns = [1, 2].map((counter) => encoded(counter, create(`/n${counter}`), 1n, 1))
    writeFileSync(join(folder, "snapshot.0"), snapshotOf([]))
    writeFileSync(join(folder, "log.100000001"), logOf(txns))
    writeFileSync(join(folder, "snapshot.200000000"), snapshotOf(txns).slice(0, 100))
    expect(lastLine(await rescue([folder], newFolder()))).toMatch(
      /up to 0x100000002; later transactions may be lost: server 1 has snapshot\.200000000, a later snapshot that cannot be used\.$/,
    )
  })

  it("reports a missing newest log", async () => {
    const [one = "", other = ""] = [2, 1].map((id) => copyOf(`ensemble-data/stage-B/node${id}`))
    rmSync(join(one, "version-2", "log.200000001"))
    writeFileSync(join(one, "version-2", "newest-log-200000001"), "")
    const lost = "lost: server 2 has lost its newest log, log.200000001."
    expect(lastLine(await rescue([one], newFolder()))).toContain(`up to 0x100000031; later transactions are ${lost}`)
    expect(lastLine(await rescue([one, other], newFolder()))).toContain(`up to 0x20000000c; later transactions may be ${lost}`)
  })

  it("ends with 2 if the new folder cannot be created", async () => {
    const file = join(newFolder(), "file")
    writeFileSync(file, "")
    const folder = copyOf("standalone-data")
    for (const to of [file, join(file, "new")])
      expect(await rescue([folder], to)).toEqual({
        status: 2,
        stdout: "",
        stderr: expect.stringMatching(/^[^\n]+: it is not a folder\n$/) as unknown,
      })
  })

  it("writes nothing into a folder with files, or if there is nothing to save", async () => {
    const folder = copyOf("ensemble-data/stage-B/node2")
    expect(await rescue([folder], folder)).toMatchObject({ status: 2, stderr: expect.stringContaining("is not empty") as unknown })
    for (const name of ["snapshot.0", "snapshot.100000031", "log.100000001"]) rmSync(join(folder, "version-2", name))
    const to = join(newFolder(), "new")
    expect(await rescue([folder], to)).toMatchObject({ status: 2, stderr: expect.stringContaining("there is nothing to save") as unknown })
    expect(await rescue([to], to)).toMatchObject({ status: 2 })
  })
})
