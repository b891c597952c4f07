/** Checks the source files for faults that a reviewer should not have to find. */
import { readdirSync, readFileSync } from "node:fs"
import { join, posix, relative, sep } from "node:path"
import { fileURLToPath } from "node:url"
import { describe, expect, it } from "vitest"
import { tablePages, withCounts } from "../../src/cli/check-model/update.ts"
import { checkedBy } from "../../src/cli/spec/configuration.ts"
import { specManifest } from "../../src/cli/spec/files.ts"

const root = fileURLToPath(new URL("../..", import.meta.url))

const outside = new Set(["node_modules", ".git", ".cache", "coverage", "dist", "states"])

/** The repository's files, relative to its root, with `/` between folders. */
const files = readdirSync(root, { recursive: true, withFileTypes: true })
  .filter((entry) => entry.isFile())
  .map((entry) => relative(root, join(entry.parentPath, entry.name)).split(sep).join("/"))
  .filter((file) => !file.split("/").some((folder) => outside.has(folder)))
const ending = (...endings: readonly string[]): readonly string[] => files.filter((file) => endings.some((end) => file.endsWith(end)))
const read = (file: string): string => readFileSync(join(root, file), "utf8")

/** Formats each problem as `file:line: description`. */
const inLines = (list: readonly string[], problem: (line: string, file: string) => string | null): readonly string[] =>
  list.flatMap((file) =>
    read(file)
      .split("\n")
      .flatMap((line, index) => {
        const what = problem(line, file)
        return what === null ? [] : [`${file}:${index + 1}: ${what}`]
      }),
  )

const sources = ending(".ts").filter((file) => !file.includes("/fixtures/"))
const prose = ending(".md", ".tla", ".ts", ".json", ".cfg", "Dockerfile", "run").filter(
  (file) => file !== "package-lock.json" && file !== "test/repository/tidy.test.ts",
)

describe("the source tree", () => {
  it("has sources and pages", () => {
    expect(sources.length).toBeGreaterThan(20)
    expect(ending(".md").length).toBeGreaterThan(5)
  })

  it("contains no notes to oneself, and no paths of the author's machine", () => {
    const forbidden = [
      /\b(?:TODO|FIXME|XXX|HACK)\b/,
      /\/work\/|\/tmp\/(?:house|brief|tlc)\b/,
      /\b(?:ChatGPT|Claude|Copilot|LLM|AI-generated|language model)\b/i,
      /registry\.npmjs|repo1?\.maven/,
    ]
    const problems = inLines(prose, (line) => {
      const word = forbidden.map((pattern) => pattern.exec(line)?.[0]).find((found) => found !== undefined)
      return word === undefined ? null : `"${word}" does not belong here`
    })
    expect(problems).toEqual([])
  })

  it("has no test that runs alone or is still to be written", () => {
    expect(inLines(ending(".test.ts"), (line) => /\b(?:it|test|describe)\.(?:only|todo)\b/.exec(line)?.[0] ?? null)).toEqual([])
  })
})

describe("the documentation", () => {
  it("names only existing npm scripts", () => {
    const scripts = Object.keys((JSON.parse(read("package.json")) as { readonly scripts: object }).scripts)
    const unknown = inLines([...ending(".md"), ".ci/run"], (line) => {
      const named = [...line.matchAll(/npm run (?:--silent )?([a-z:]+)/g)].map((match) => match[1] ?? "")
      const missing = named.filter((name) => !scripts.includes(name))
      return missing.length === 0 ? null : missing.join(", ")
    })
    expect(unknown).toEqual([])
  })
})

describe("spec/properties.md", () => {
  const configs = ending(".cfg").filter((file) => /^spec\/.+\/(?:models|mutants)\//.test(file))
  const checked = new Set(configs.flatMap((file) => checkedBy(join(root, file))))

  it("lists every property that a model checks", () => {
    const page = read("spec/properties.md")
    expect(checked.size).toBeGreaterThan(5)
    expect([...checked].filter((name) => !page.includes(`\`${name}\``))).toEqual([])
  })

  it("names only mutants that have a model", () => {
    const mutants = read("spec/properties.md")
      .split("\n")
      .filter((line) => line.startsWith("| `"))
      .flatMap((line) => [...(line.split("|").at(-2) ?? "").matchAll(/`([^`]+)`/g)].map((match) => match[1] ?? ""))
    expect(mutants.length).toBeGreaterThan(0)
    expect(mutants.filter((name) => !specManifest().models.some(({ model }) => model === `mutant-${name}`))).toEqual([])
  })
})

describe("the manifest", () => {
  it("has every folder with modules in its library, and their names are unique", () => {
    const modules = ending(".tla").filter((file) => /^spec\/(?!models\/).+\//.test(file))
    expect(new Set(specManifest().library)).toEqual(new Set(modules.map((file) => posix.relative("spec", posix.dirname(file)))))
    expect(new Set(modules.map((file) => posix.basename(file))).size).toBe(modules.length)
  })

  it.each(tablePages)("has the counts that %s shows", (name) => {
    expect(read(`spec/${name}`)).toBe(withCounts(read(`spec/${name}`), specManifest().models))
  })

  it("has no model that its page lacks", () => {
    const [ordinary, mutants] = [read("spec/models.md"), read("spec/mutants.md")]
    const missing = specManifest().models.filter(
      ({ model, mutant }) => !(mutant === null ? ordinary : mutants).includes(`| \`${model}\` |`),
    )
    expect(missing.map(({ model }) => model)).toEqual([])
  })

  it("lists every configuration of a model", () => {
    const { models } = specManifest()
    const configs = files.filter((file) => /^spec\/.+\/(?:models|mutants)\//.test(file) && file.endsWith(".cfg"))
    const listed = new Set(models.map(({ config }) => join("spec", config)))
    expect(configs.length).toBeGreaterThan(0)
    expect(configs.filter((config) => !listed.has(config))).toEqual([])
  })
})
