/**
 * Plays "Change the protocol" in a copy of the project, with the edits and commands of the manual, and prints the time of each step. Only the
 * deep tests run the commands unchanged; the others restrict them to the one model that the story needs.
 */
import { spawnSync } from "node:child_process"
import { cpSync, readFileSync, symlinkSync, writeFileSync } from "node:fs"
import { join } from "node:path"
import { expect, it } from "vitest"
import { commitAll, scratch } from "../cli/fake-program.ts"

const root = join(import.meta.dirname, "../..")
const story = /^## Change the protocol\n[^]*?\n## /m.exec(readFileSync(join(root, "docs/contributing.md"), "utf8"))?.[0] ?? ""

/** The lines of the story's code blocks in one language. */
const blocks = (language: string): string[][] =>
  Array.from(story.matchAll(new RegExp(`\`\`\`${language}\n([^\`]*)`, "g")), ([, text = ""]) => text.trim().split(/\n */))

const squeezed = (text: string): string => text.replaceAll(/\s+/g, " ")

it("the manual leads from a wrong idea to a changed protocol", { timeout: 3_600_000 }, () => {
  const cwd = scratch()
  for (const name of ["bin", "package.json", "package-lock.json", "packages", "properties", "spec", "src"])
    cpSync(join(root, name), join(cwd, name), { recursive: true })
  // bin/run would install a clone that lacks one of these.
  for (const name of ["node_modules", "dist"]) symlinkSync(join(root, name), join(cwd, name))
  commitAll(join(cwd, "spec"))
  const [edits, sessions] = [blocks("diff"), blocks("text")]

  const edit = (file: string): void => {
    const lines = edits.shift() ?? []
    const [before = "", after = ""] = ["-", "+"].map((sign) =>
      lines.flatMap((line) => (line.startsWith(sign) ? [line.slice(1)] : [])).join("\n"),
    )
    const parts = readFileSync(join(cwd, file), "utf8").split(`\n${before}\n`)
    expect(parts, before).toHaveLength(2)
    writeFileSync(join(cwd, file), parts.join(`\n${after}\n`))
  }
  const run = (step: string, exitCode: number, [prompt = "", ...shown] = sessions.shift() ?? []): void => {
    const since = performance.now()
    const script = `${prompt.slice(2)} 2>&1; code=$?; times >&2; exit $code`
    const { status, stdout, stderr } = spawnSync("sh", ["-c", script], { cwd, encoding: "utf8" })
    const processor = [...stderr.matchAll(/(\d+)m([\d.]+)s/g)].reduce(
      (sum, [, minutes, seconds]) => sum + 60 * Number(minutes) + Number(seconds),
      0,
    )
    process.stderr.write(`${step}: ${((performance.now() - since) / 1000).toFixed(0)} s, ${processor.toFixed(0)} s of CPU time\n`)
    expect.soft(status, stdout).toBe(exitCode)
    for (const part of shown.flatMap((line) => line.split("…"))) expect.soft(squeezed(stdout)).toContain(squeezed(part))
  }
  const asInCi = "$ npm run check:model -- --model sync-snap --engine embedded"

  edit("spec/zab/SyncDecision.tla")
  run("wrong idea", 1)
  edit("spec/zab/SyncDecision.tla")
  run("right idea", 0)
  run("drift", 1)
  edit("src/protocol/zookeeper/zab/sync-decision.ts")
  run("corrected code", 0)
  run("one model with its old counts", 1, [asInCi, "No property is violated"])
  run("renewed counts", 0)
  run("one model with its new counts", 0, [asInCi, "All as expected"])
  expect([edits, sessions]).toEqual([[], []])
})
