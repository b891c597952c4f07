/** `zoocheck audit data` on directories on a disk. */
import { spawnSync } from "node:child_process"
import { cpSync, mkdirSync, readdirSync, renameSync, rmSync, symlinkSync, writeFileSync } from "node:fs"
import { join } from "node:path"
import { fileURLToPath } from "node:url"
import { describe, expect, it } from "vitest"
import type { Report } from "../../../src/audit/report.ts"
import { type DataOptions, runDataAudit } from "../../../src/cli/audit/data.ts"
import { copyOf, damage, newFolder, stateOf } from "./copies.ts"
import { creates, directoryWith } from "./written.ts"

const program = fileURLToPath(new URL("../../../src/cli/zoocheck/main.ts", import.meta.url))

/** Runs the command in this process. */
const audit = async (paths: readonly string[], options: Partial<DataOptions> = {}) => {
  let [stdout, stderr] = ["", ""]
  const outputs = { out: (text: string) => void (stdout += text), err: { write: (text: string) => (stderr += text) } }
  const status = await runDataAudit({ paths, logPaths: [], json: false, html: false, ...options }, outputs)
  return { status, stdout, stderr }
}

describe("zoocheck audit data", () => {
  it("ends with 0 for servers that agree, and changes no file", async () => {
    const servers = [1, 2, 3].map((id) => copyOf(`ensemble-data/stage-B/node${id}`))
    const before = servers.map(stateOf)
    const { status, stdout, stderr } = await audit(servers)
    expect({ status, stderr }).toEqual({ status: 0, stderr: "" })
    expect(stdout.trimEnd().split("\n").at(-1)).toBe("The 3 servers are consistent up to 0x20000000c, and can start; server 3 would lead.")
    expect(servers.map(stateOf)).toEqual(before)
  })

  it("ends with 1 for damage, and names file, offset and action", async () => {
    const servers = [1, 2, 3].map((id) => copyOf(`ensemble-data/stage-B/node${id}`))
    const log = join(servers[1] ?? "", "version-2", "log.100000001")
    damage(log, 1000)
    const text = await audit(servers)
    expect(text.status).toBe(1)
    expect(text.stdout).toContain(`${log}, offset 995, rule log-damaged`)
    expect(text.stdout.trimEnd().split("\n").at(-1)).toMatch(/^Copy version-2 of server 3 to server 2 before you start any server: /)

    const { status, stdout } = await audit(servers, { json: true })
    const report = JSON.parse(stdout) as Report
    expect(status).toBe(1)
    expect(report).toMatchObject({
      version: 1,
      verdict: "findings",
      servers: [{ id: 1 }, { id: 2, starts: { zoocheck: { starts: false } }, loss: "certain", awaitsRepair: true }, { id: 3 }],
      leaders: { zoocheck: 3, "Apache 3.8.0": 3 },
    })
    expect(report.findings[0]).toMatchObject({ rule: "log-damaged", severity: "error", server: 2, path: log, offset: 995 })
    expect(report.findings[0]?.bytes?.split("\n")[0]).toMatch(/^000003e3  00 00 00 00 /)
  })

  it("prints one HTML page without references to other files", async () => {
    const folder = copyOf("standalone-data")
    damage(join(folder, "version-2", "log.26"), 1000)
    const { status, stdout } = await audit([folder], { html: true })
    expect(status).toBe(1)
    expect(stdout).toMatch(/^<!doctype html>[^]*<svg [^]*log-damaged[^]*<pre>[^]*<\/html>\n$/)
    expect(stdout).not.toMatch(/(?:src|href)=|@import|url\(/)
  })

  it("continues if some of several servers have no data", async () => {
    const [first = "", second = "", third = ""] = [1, 2, 3].map((id) => copyOf(`ensemble-data/stage-B/node${id}`))
    const advice = /\nCopy version-2 of server 3 to server 2 before you start any server: [^\n]*\n$/
    renameSync(join(second, "version-2"), join(second, "version-2.old"))
    expect(await audit([first, second, third])).toMatchObject({ status: 1, stdout: expect.stringMatching(advice) as unknown })
    const config = join(newFolder(), "zoo.cfg")
    writeFileSync(config, `dataDir=${second}\n`)
    expect(await audit([first, config, third])).toMatchObject({ status: 1, stdout: expect.stringMatching(advice) as unknown })
    mkdirSync(join(second, "version-2"))
    expect(await audit([first, second, third])).toMatchObject({ status: 1, stdout: expect.stringMatching(advice) as unknown })
    expect(await audit([first, newFolder(), third])).toMatchObject({ status: 1, stdout: expect.stringMatching(advice) as unknown })
    // Without any data, there is nothing to audit.
    expect(await audit([second, newFolder()])).toMatchObject({ status: 2, stderr: `${join(second, "version-2")}: the folder is empty\n` })
  })

  it("takes a zoo.cfg, and a separate dataLogDir", async () => {
    const folder = copyOf("standalone-data")
    const logs = join(newFolder(), "logs")
    mkdirSync(join(logs, "version-2"), { recursive: true })
    for (const name of readdirSync(join(folder, "version-2")).filter((one) => one.startsWith("log."))) {
      cpSync(join(folder, "version-2", name), join(logs, "version-2", name))
      rmSync(join(folder, "version-2", name))
    }
    const config = join(newFolder(), "zoo.cfg")
    writeFileSync(config, `dataDir=${folder}\ndataLogDir=${logs}\nclientPort=2181\nsslQuorum=true\n`)
    const expected = { status: 0, stdout: expect.stringContaining("consistent up to 0x83") as unknown }
    expect(await audit([config])).toMatchObject(expected)
    expect(await audit([folder], { logPaths: [logs] })).toMatchObject(expected)
    cpSync(join(logs, "version-2", "log.1"), join(folder, "version-2", "log.1"))
    const misplaced = await audit([config])
    expect(misplaced.status).toBe(1)
    expect(misplaced.stdout).toContain(`${join(folder, "version-2", "log.1")}, rule files-misplaced`)
    expect(misplaced.stdout).not.toContain("start-refused")
  })

  it("does not call snapshots without logs consistent", async () => {
    const folder = copyOf("standalone-data")
    const logs = newFolder()
    for (const name of readdirSync(join(folder, "version-2")).filter((one) => one.startsWith("log.")))
      renameSync(join(folder, "version-2", name), join(logs, name))
    const without = await audit([folder])
    expect(without.status).toBe(2)
    expect(without.stdout).toContain("name this folder with --log")
    expect(await audit([folder], { logPaths: [logs] })).toMatchObject({ status: 0 })
    // A server that runs alone has logs as soon as it has a second snapshot.
    const young = directoryWith([[1n, creates("/a")]], [1])
    rmSync(join(young, "version-2", "log.1"))
    expect(await audit([young])).toMatchObject({ status: 2 })
    expect(await audit([folder], { logPaths: [logs, logs] })).toMatchObject({
      status: 2,
      stderr: `${logs}: there are more log directories than data directories\n`,
    })
  })

  it("reports a lost dataLogDir of a member, and reads autoRepair", async () => {
    const folder = copyOf("ensemble-data/stage-B/node2")
    for (const name of ["log.100000001", "log.200000001"]) rmSync(join(folder, "version-2", name))
    const config = join(newFolder(), "zoo.cfg")
    const members = [1, 2, 3].map((id) => `server.${id}=zk${id}:2888:3888\n`).join("")
    const resultWith = async (lines: string) => {
      writeFileSync(config, `dataDir=${folder}\ndataLogDir=${join(newFolder(), "gone")}\n${members}${lines}`)
      const { status, stdout } = await audit([config])
      return [status, /rule (.*)/.exec(stdout)?.[1], /^zoocheck +(.*)/m.exec(stdout)?.[1]]
    }
    // Without the record, nothing shows that the folder has ever existed.
    expect(await resultWith("")).toEqual([2, undefined, undefined])
    writeFileSync(join(folder, "version-2", "newest-log-200000001"), "")
    expect(await resultWith("")).toEqual([1, "log-lost", "awaits repair"])
    expect(await resultWith("autoRepair=false\n")).toEqual([1, "log-lost", "refuses"])
  })

  it("ends quietly, and not with 0, if its output is closed", () => {
    const command = `"${process.execPath}" "${program}" audit history "${copyOf("standalone-data")}" | true; echo "\${PIPESTATUS[0]}"`
    const { stdout, stderr } = spawnSync("bash", ["-c", command], { encoding: "utf8" })
    expect({ stdout, stderr }).toEqual({ stdout: "2\n", stderr: "" })
  })

  it("ends with 2 and one line if there are no files of a server", async () => {
    const other = newFolder()
    writeFileSync(join(other, "meta.properties"), "cluster.id=x\n")
    const text = join(other, "meta.properties")
    for (const [path, reason] of [
      [join(other, "none"), "there is no such file or folder"],
      [other, "this is not a data directory of ZooKeeper"],
      [text, "this is neither a data directory nor a zoo.cfg"],
    ] as const) {
      const { status, stdout, stderr } = await audit([path])
      expect({ status, stdout }).toEqual({ status: 2, stdout: "" })
      expect(stderr).toMatch(/^[^\n]+\n$/)
      expect(stderr).toContain(`${path}: ${reason}`)
    }
  })

  it("is a command", () => {
    const { status, stdout } = spawnSync(process.execPath, [program, "audit", "data", copyOf("standalone-data")], { encoding: "utf8" })
    expect({ status, stdout }).toMatchObject({ status: 0, stdout: expect.stringContaining("consistent up to 0x83") as unknown })
  })

  it("ends with 2 if a file cannot be read", async () => {
    const folder = copyOf("standalone-data")
    rmSync(join(folder, "version-2", "log.26"))
    symlinkSync(join(folder, "gone"), join(folder, "version-2", "log.26"))
    const { status, stdout } = await audit([folder])
    expect(status).toBe(2)
    expect(stdout.trimEnd().split("\n").at(-1)).toMatch(/^Undecided: .*log\.26: the file cannot be read \(ENOENT\)\.$/)
  })
})
