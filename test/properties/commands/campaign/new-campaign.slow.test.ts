/** Follows "Add a campaign" in docs/contributing.md in a copy of `properties`, and uses all parts of the engine with that campaign. */
import { spawnSync } from "node:child_process"
import { cpSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from "node:fs"
import { tmpdir } from "node:os"
import { join, resolve } from "node:path"
import { afterAll, expect, it } from "vitest"

const section = /^## Add a campaign\n([^]*?)\n## /m.exec(readFileSync("docs/contributing.md", "utf8"))![1]!
const [source = "", line = ""] = Array.from(section.matchAll(/```ts\n([^]*?)```/g), ([, code]) => code!)

const folder = mkdtempSync(join(tmpdir(), "new-campaign-"))
afterAll(() => rmSync(folder, { recursive: true }))
cpSync("properties", join(folder, "properties"), { recursive: true, filter: (path) => !path.endsWith("corpus") })
for (const name of ["docs", "node_modules", "package.json", "packages", "spec", "src"]) symlinkSync(resolve(name), join(folder, name))

const table = join(folder, "properties/commands/campaign/campaigns.ts")
writeFileSync(table, readFileSync(table, "utf8").replace(/^ {2}leases: /m, `${line}$&`))
const define = (text: string): void => writeFileSync(join(folder, "properties/campaigns/zxids.ts"), text)

const campaign = (...args: readonly string[]) => {
  const { status, stdout, stderr } = spawnSync(process.execPath, ["properties/commands/campaign/main.ts", ...args], {
    cwd: folder,
    encoding: "utf8",
  })
  return { status, output: stdout + stderr, json: () => JSON.parse(stdout) }
}

it("one file and one line make a campaign with a help text, a search and a report", () => {
  define(source)
  expect(campaign("--help", "--all").output).toMatch(/^ {2}zxids +\w/m)
  expect(campaign("zxids", "--runs", "1000", "--seed", "1")).toMatchObject({
    status: 0,
    output: expect.stringMatching(
      /^1,000 runs$[^]*same epoch +[1-9][^]*^no violation, and all required coverage points occurred \(seed 1\)$/m,
    ),
  })
})

it("a coverage point that no run reaches keeps the campaign from passing", () => {
  define(source.replace("expected: {", 'expected: { "never reached": "",'))
  expect(campaign("zxids", "--runs", "10")).toMatchObject({
    status: 2,
    output: expect.stringMatching(/never happened:\n {2}never reached[^]*^undecided: no violation, but it misses/m),
  })
})

it("a violation is shrunk, stored and replayed, and its run must keep its witness after the correction", () => {
  define(source.replace("Zxid.compare(one, other)", "one.counter - other.counter"))
  const found = campaign("zxids", "--seed", "1", "--json")
  const { violations, file } = found.json()
  expect(found.status).toBe(1)
  const [{ property, scenario, again }] = violations
  expect(property).toBe("OrderIsNumeric")
  expect(Math.max(...scenario.flatMap(Object.values))).toBe(1)
  for (const args of [again.split(" ").slice(4), ["zxids", "--replay", file]])
    expect(campaign(...args, "--json").json().violations).toMatchObject([{ property, scenario }])

  define(source)
  const stored = JSON.parse(readFileSync(join(folder, file), "utf8"))
  expect(campaign("zxids", "--replay", file)).toMatchObject({ status: 0, output: expect.stringContaining("no violation") })
  writeFileSync(join(folder, file), JSON.stringify({ ...stored, witness: { reaches: ["same epoch"] } }))
  expect(campaign("zxids", "--replay", file)).toMatchObject({ status: 2, output: expect.stringContaining("never happened:\n  same epoch") })
})
