/** Each branch of Zab, the peer and the safety extensions runs in a quick bound, unless unexplored.ts names it. */
import { execFileSync } from "node:child_process"
import { mkdtempSync, readdirSync, readFileSync, rmSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { fileURLToPath } from "node:url"
import { expect, it, onTestFinished } from "vitest"
import { type Gap, gapText, sourceOf } from "../../../../properties/commands/explore/coverage.ts"
import { measured, unexplored } from "./unexplored.ts"

const isMeasured = (file: string): boolean => measured.test(file.slice("src/protocol/".length))

it("the quick bounds run each branch but the listed ones, and each of these is needed", { timeout: 3_600_000 }, () => {
  const folder = mkdtempSync(join(tmpdir(), "zoocheck-coverage-"))
  onTestFinished(() => rmSync(folder, { recursive: true }))
  execFileSync(process.execPath, [fileURLToPath(new URL("measure.ts", import.meta.url)), join(folder, "result")])
  const { files, gaps }: { files: readonly string[]; gaps: readonly Gap[] } = JSON.parse(readFileSync(join(folder, "result"), "utf8"))
  const own = gaps.filter(({ file }) => isMeasured(file))
  const patterns = unexplored.flatMap(({ where }) => where)
  const matches = (pattern: RegExp, { file, within, text }: Gap): boolean => pattern.test(`${file} ${within}: ${text}`)
  const sources = readdirSync("src/protocol", { recursive: true, encoding: "utf8" }).flatMap((name) =>
    name.endsWith(".ts") ? `src/protocol/${name}` : [],
  )
  const hasCode = (file: string): boolean => /^export (const|class|function)/m.test(sourceOf(file))
  expect({
    notLoaded: sources.filter((file) => isMeasured(file) && hasCode(file) && !files.includes(file)),
    notRun: own.filter((gap) => !patterns.some((pattern) => matches(pattern, gap))).map(gapText),
    needless: patterns.filter((pattern) => !own.some((gap) => matches(pattern, gap))),
  }).toEqual({ notLoaded: [], notRun: [], needless: [] })
})
