/** `npm run check:changed` with real edits, in a copy of the repository. */
import { execFileSync, spawnSync } from "node:child_process"
import { appendFileSync, cpSync, existsSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from "node:fs"
import { tmpdir } from "node:os"
import { join, resolve } from "node:path"
import { afterAll, afterEach, beforeAll, expect, it } from "vitest"
import { allFiles } from "../../../tools/check-changed/git.ts"

const folder = mkdtempSync(join(tmpdir(), "zoocheck-check-changed-"))
const git = (...args: readonly string[]): unknown =>
  execFileSync("git", ["-c", "user.name=Test", "-c", "user.email=test@example.org", ...args], { cwd: folder })

beforeAll(() => {
  for (const file of allFiles(".").filter((one) => existsSync(one))) cpSync(file, join(folder, file), { verbatimSymlinks: true })
  git("init", "--quiet")
  git("add", "--all")
  git("commit", "--quiet", "--message", "Begin")
  git("tag", "start")
  symlinkSync(resolve("node_modules"), join(folder, "node_modules"), "junction")
})
afterEach(() => void git("reset", "--quiet", "--hard", "start"))
afterAll(() => rmSync(folder, { recursive: true }))

const replace = (file: string, from: string, to: string): void => {
  const text = readFileSync(join(folder, file), "utf8")
  expect(text).toContain(from)
  writeFileSync(join(folder, file), text.replace(from, to))
}

const checkChanged = (...args: readonly string[]) => {
  const command = ["tools/check-changed/main.ts", "--json", "--minutes", "1", ...args]
  const { status, stdout } = spawnSync(process.execPath, command, { cwd: folder, encoding: "utf8", maxBuffer: 2 ** 26 })
  return { status, ...(JSON.parse(stdout) as object) }
}

const decision = "src/protocol/zookeeper/zab/sync-decision.ts"
const condition = "Zxid.equal(before, peer) || Zxid.isMarker(peer)"

it("finds a bug in a commit", () => {
  replace(decision, condition, "Zxid.equal(before, peer)")
  git("commit", "--quiet", "--all", "--message", "Add a bug")
  expect(checkChanged()).toMatchObject({ status: 2, verdict: "undecided", edits: [] })
  expect(checkChanged("--since", "start")).toMatchObject({ status: 1, verdict: "violated", conclusion: "unsafe" })
})

it("accepts a refactoring", { timeout: 900_000 }, () => {
  replace(decision, condition, "Zxid.isMarker(peer) || Zxid.equal(before, peer)")
  expect(checkChanged()).toMatchObject({ status: 0, verdict: "holds", conclusion: "safe within these bounds" })
})

it("names a line that no check runs", { timeout: 900_000 }, () => {
  const line = "export const isUnused = (): boolean => true"
  appendFileSync(join(folder, decision), `${line}\n`)
  expect(checkChanged()).toMatchObject({ status: 2, conclusion: "not exercised", gaps: [expect.stringContaining(line)] })
})

it("finds a weakened invariant through the mutant that violated it", { timeout: 900_000 }, () => {
  replace("spec/election/VoteOrder.tla", "Asymmetric ==", "Asymmetric == TRUE \\/")
  expect(checkChanged()).toMatchObject({ status: 1, conclusion: "unsafe" })
})

it("selects the proofs that depend on an edit", () => {
  replace("spec/proofs/ZabCore.tla", "\nNext ==", "\nUnused == TRUE\nNext ==")
  const proofs = ["ZabCoreProof", "RepairProof"].map((name) => expect.stringMatching(`-prove .*/${name}.tla`))
  expect(checkChanged("--list")).toMatchObject({ notRun: expect.arrayContaining(proofs) })
})

it("selects a deep model whose configuration has changed", () => {
  replace("spec/extensions/holds/models/hold-returns.cfg", "CONSTANTS\n", "CONSTANTS\n  AwaitsCheck <- KeepsUnconfirmed\n")
  expect(checkChanged("--list")).toMatchObject({ notRun: expect.arrayContaining([expect.stringContaining("--model hold-returns ")]) })
})

it("runs only the tests of the manual for a page, and finds a broken link", () => {
  appendFileSync(join(folder, "docs/glossary.md"), "\nSee [the page](missing.md).\n")
  expect(checkChanged()).toMatchObject({ status: 1, violation: { command: expect.stringContaining("test/repository/tidy-text") } })
})
