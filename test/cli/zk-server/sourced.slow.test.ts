/** Shells that source the scripts in `bin`, as they can source ZooKeeper's. */
import { spawnSync } from "node:child_process"
import { mkdtempSync, rmSync, symlinkSync, writeFileSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { fileURLToPath } from "node:url"
import { afterAll, expect, it } from "vitest"

const bin = fileURLToPath(new URL("../../../bin", import.meta.url))
const folder = mkdtempSync(join(tmpdir(), "zoocheck-sourced-"))
afterAll(() => rmSync(folder, { recursive: true, force: true }))

/** Runs a file with these lines. Returns the lines of its output, and the first error. */
const run = (shell: string, ...lines: readonly string[]): readonly [out: readonly string[], err: string] => {
  const file = join(folder, "calling")
  writeFileSync(file, lines.join("\n"))
  const { stdout, stderr } = spawnSync(shell, [file], { encoding: "utf8", cwd: folder, input: "" })
  return [stdout.split("\n").slice(0, -1), stderr.split("\n")[0] ?? ""]
}

/** Each script, with arguments for which it ends at once, and its exit code. */
const calls = [
  ["zkServer.sh", "version", 0],
  ["zkCli.sh", "-timeout soon", 2],
  ["zkCleanup.sh", "-nonsense", 1],
  ["zkServer-initialize.sh", "-nonsense", 1],
  ["zkTxnLogToolkit.sh", "", 1],
  ["zkSnapShotToolkit.sh", "", 2],
  ["zkSnapshotComparer.sh", "", 2],
  ["zkSnapshotRecursiveSummaryToolkit.sh", "", 2],
] as const

it("a calling script continues after each of them, with the exit code", () => {
  const sourced = calls.map(([name, args]) => `. '${bin}/${name}' ${args} >/dev/null; echo "${name} $?"`)
  const [out] = run("bash", "set -u", ...sourced)
  expect(out).toEqual(calls.map(([name, , code]) => `${name} ${code}`))
})

it("they see the variables of the calling script, through a symbolic link too", () => {
  writeFileSync(join(folder, "my.cfg"), "dataDir=data\nclientPort=1\n")
  symlinkSync(join(bin, "zkServer.sh"), join(folder, "zk"))
  const [out, err] = run(
    "bash",
    `ZOOCFGDIR='${folder}' ZOOCFG=my.cfg JVMFLAGS=-Dzookeeper.snapCount=few`,
    "source ./zk start",
    "echo next $?",
  )
  expect(out).toEqual(["Starting zookeeper ... FAILED TO START", "next 1"])
  expect(err).toBe(`Using config: ${folder}/my.cfg`)
})

it("start-foreground replaces the calling shell, so that a supervisor can stop the server", () => {
  const [out] = run("bash", `source '${bin}/zkServer.sh' start-foreground absent.cfg`, "echo next")
  expect(out).toEqual([])
})

it("the shell sh can source them in their folder", () => {
  const input = "set -- version\n. ./zkServer.sh\necho next $?\n"
  const { stdout } = spawnSync("sh", { encoding: "utf8", cwd: bin, input })
  expect(stdout).toMatch(/^zoocheck, version .*\nnext 0\n$/)
})
