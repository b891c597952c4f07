/** Every test belongs to a tier that `.ci/run` or the release procedure runs, and only a missing program or capability skips one. */
import { existsSync, readdirSync, readFileSync } from "node:fs"
import { dirname, join, matchesGlob } from "node:path"
import { describe, expect, it } from "vitest"
import { parse } from "yaml"
import { nightlyProjects } from "../../tools/nightly/files.ts"
import { divide, readDurations, shardCount } from "../../tools/nightly/shards.ts"
import { projects } from "../../vitest.config.ts"

const root = join(import.meta.dirname, "../..")
const read = (file: string): string => readFileSync(join(root, file), "utf8")

const sources = ["bench", "examples", "packages", "properties", "src", "test", "tools"]
  .flatMap((folder) => readdirSync(join(root, folder), { recursive: true, encoding: "utf8" }).map((name) => `${folder}/${name}`))
  .filter((file) => /\.[cm]?[jt]s$/.test(file) && !/\/(?:node_modules|dist)\//.test(file))
const testFiles = sources.filter((file) => /\.(?:test|spec)\.\w+$/.test(file))

const { scripts } = JSON.parse(read("package.json")) as { readonly scripts: Readonly<Record<string, string>> }

/** The patterns of the projects that each tier runs. */
const projectsIn = (script: string): readonly string[] => scripts[script]?.match(/(?<=--project )\S+/g) ?? []
const tiers = { quick: projectsIn("test"), slow: projectsIn("test:slow"), nightly: [nightlyProjects] }

const filesOf = (patterns: readonly string[]): readonly string[] =>
  projects.flatMap(({ name, include }) => (patterns.some((pattern) => matchesGlob(name, pattern)) ? include : []))

describe("the tiers", () => {
  it("are run by .ci/run and by the release procedure, without a filter", () => {
    expect(read(".ci/run").split("\n")).toEqual(expect.arrayContaining(["npm test", "npm run test:slow"]))
    expect(/\n## Make a release\n(.*?)(?:\n## |$)/s.exec(read("docs/contributing.md"))?.[1]).toContain("`npm run test:nightly -- --fresh`")
    for (const script of ["test", "test:slow"]) expect(scripts[script]).toMatch(/^node bin\/run \S+vitest\.mjs run(?: --project \S+)+$/)
    expect(scripts["test:nightly"]).toBe("node bin/run tools/nightly/main.ts")
  })

  it("include every project", () => {
    const patterns = Object.values(tiers).flat()
    expect(projects.filter(({ name }) => !patterns.some((pattern) => matchesGlob(name, pattern)))).toEqual([])
    expect(projects.filter(({ include }) => include.length === 0)).toEqual([])
  })

  it("include every test file, in the one tier that its name has", () => {
    const named = (file: string): string => /\/[^./]+(?:\.(slow|nightly))?\.test\.ts$/.exec(file)?.slice(1).join("") ?? "invalid"
    const files = { "": filesOf(tiers.quick), slow: filesOf(tiers.slow), nightly: filesOf(tiers.nightly) } as Record<
      string,
      readonly string[]
    >
    expect(testFiles.length).toBeGreaterThan(500)
    expect(testFiles.filter((file) => files[named(file)]?.includes(file) !== true)).toEqual([])
  })
})

describe("a test", () => {
  const testSources = sources.filter((file) => /^(?:packages\/tla\/)?test\//.test(file) && file !== "test/repository/tiers.test.ts")
  const filesWith = (pattern: RegExp): readonly string[] => testSources.filter((file) => pattern.test(read(file)))

  it("is skipped only through test/needs.ts, which gives the reason", () => {
    const skipping =
      /\.(?:skipIf|runIf)\b|\b(?:it|test|describe|suite|live|effect)\.(?:skip|fails)\b|(?:\bcontext\.|[^.\w])skip\(|\b(?:skip|todo): true/
    // The tests of the nightly runner write files that skip in all ways.
    expect(filesWith(skipping)).toEqual(["test/needs.ts", "test/repository/nightly-runner.slow.test.ts"])
  })

  it("has the same rows in every run, because only the seed depends on the command", () => {
    expect(filesWith(/ZOOCHECK_DEEP|VITEST_[A-Z]|npm_lifecycle_event/)).toEqual(["test/setup.ts"])
  })
})

it("the directories of the tests mirror those of src and properties", () => {
  const mirrored = (folder: string): string => folder.replace(/^test\/(?!properties)/, "src/").replace(/^test\//, "")
  const folders = new Set(testFiles.filter((file) => file.startsWith("test/")).map(dirname))
  // These have tests of several directories, or of other files than sources.
  const others =
    /^test(?:$|\/(?:apache|bench|clients|container|emulated|kerberos|reconfiguration|reports|repository|spec|traces)\b)|\/(?:real|stored|scenarios|transcripts)$/
  expect([...folders].filter((folder) => !others.test(folder) && !existsSync(join(root, mirrored(folder))))).toEqual([])
})

describe("the shards of the nightly tier", () => {
  it("take at most 20 minutes, unless one file needs more", () => {
    const tooLong = divide(Object.keys(readDurations())).filter(({ names, seconds }) => names.length > 1 && seconds > 20 * 60)
    expect(tooLong, "raise shardCount").toEqual([])
  })

  it("all run in the workflow for GitHub", () => {
    const shard = Array.from({ length: shardCount }, (_, at) => at + 1)
    expect(parse(read(".github/workflows/ci.yml"))).toMatchObject({ jobs: { nightly: { strategy: { matrix: { shard } } } } })
  })
})
