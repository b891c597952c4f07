// Checks the layers of docs/architecture.md: the linter must refuse every import and global that a layer may not use, and accept the
// others. Runs the rules of .oxlintrc.json on files written for this test.
import { spawnSync } from "node:child_process"
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs"
import { tmpdir } from "node:os"
import { dirname, join } from "node:path"
import process from "node:process"
import { fileURLToPath } from "node:url"
import { afterAll, beforeAll, describe, expect, it } from "vitest"

const root = fileURLToPath(new URL("..", import.meta.url))

/** The imports that a layer may have, and some that it must not have. */
type Layer = { readonly from: string; readonly may: readonly string[]; readonly mustNot: readonly string[] }

const checker = "../../packages/tla/src/index.ts"
const insideOfChecker = ["src/files.ts", "src/inspector.ts", "cli/x.ts", "differential/x.ts", "test/x.ts"].map(
  (file) => `../../packages/tla/${file}`,
)

const outsideOfCore = ["effect/Effect", "node:fs", "fast-check", "../runtime/x.ts", "../cli/x.ts", checker, "../../properties/x.ts"]

const layers: readonly Layer[] = [
  { from: "src/base", may: ["./x.ts"], mustNot: [...outsideOfCore, "../election/x.ts", "../wire/x.ts"] },
  {
    from: "src/election",
    may: ["./x.ts", "../base/x.ts"],
    mustNot: [...outsideOfCore, "../server/x.ts", "../wire/x.ts", "../storage/x.ts"],
  },
  {
    from: "src/storage",
    may: ["./x.ts", "../base/x.ts", "../tree/x.ts", "../wire/jute.ts"],
    mustNot: [...outsideOfCore, "../election/x.ts", "../wire/notification.ts", "../trace/x.ts", "../server/x.ts"],
  },
  {
    from: "src/wire",
    may: ["./x.ts", "../base/x.ts", "../election/notification.ts", "../zab/packet.ts"],
    mustNot: [...outsideOfCore, "../election/election.ts", "../zab/zab.ts", "../server/x.ts", "../trace/x.ts"],
  },
  {
    from: "src/tree",
    may: ["./x.ts", "../base/x.ts", "../wire/jute.ts", "../wire/jute-writer.ts"],
    mustNot: [...outsideOfCore, "../election/x.ts", "../wire/notification.ts", "../storage/x.ts", "../server/x.ts"],
  },
  {
    from: "src/zab",
    may: ["./x.ts", "../base/x.ts"],
    mustNot: [...outsideOfCore, "../election/x.ts", "../wire/x.ts", "../storage/x.ts", "../server/x.ts"],
  },
  {
    from: "src/server",
    may: ["./x.ts", "../base/x.ts", "../election/x.ts", "../zab/x.ts"],
    mustNot: [...outsideOfCore, "../wire/x.ts", "../trace/x.ts", "../storage/x.ts"],
  },
  {
    from: "src/protocol",
    may: ["./x.ts", "../base/x.ts", "../election/x.ts", "../zab/x.ts", "../server/x.ts"],
    mustNot: [...outsideOfCore, "../wire/x.ts", "../trace/x.ts", "../storage/x.ts"],
  },
  {
    from: "src/prepare",
    may: ["./x.ts", "../base/x.ts", "../request/x.ts", "../tree/x.ts", "../wire/jute.ts"],
    mustNot: [...outsideOfCore, "../server/x.ts", "../storage/x.ts", "../client/x.ts"],
  },
  {
    from: "src/service",
    may: ["./x.ts", "../base/x.ts", "../prepare/x.ts", "../request/x.ts", "../tree/x.ts"],
    mustNot: [...outsideOfCore, "../server/x.ts", "../election/x.ts", "../storage/x.ts", "../client/x.ts"],
  },
  {
    from: "src/trace",
    may: ["./x.ts", "../base/x.ts", "../election/x.ts", "../server/x.ts", "../zab/x.ts"],
    mustNot: [...outsideOfCore, "../wire/x.ts", "../storage/x.ts"],
  },
  {
    from: "src/client/protocol",
    may: ["./x.ts", "../../base/x.ts", "../../request/x.ts", "../../wire/x.ts"],
    mustNot: ["effect/Effect", "node:net", "../x.ts", "../recipes/x.ts", "../../runtime/x.ts", "../../tree/x.ts", "../../cli/x.ts"],
  },
  {
    from: "src/runtime/part",
    may: ["./x.ts", "../../base/x.ts", "../../server/x.ts", "../../trace/x.ts", "effect/Effect", "node:net"],
    mustNot: ["../../cli/x.ts", checker, "../../../properties/x.ts", "../../../test/x.ts"],
  },
  {
    from: "src/audit",
    may: ["./x.ts", "../base/x.ts", "../storage/x.ts", "../runtime/x.ts", "../client/x.ts", "node:fs"],
    mustNot: ["../cli/x.ts", checker, "../../properties/x.ts", "../../test/x.ts"],
  },
  {
    from: "src/cli/part",
    may: [checker, "../../runtime/x.ts", "effect/Effect"],
    mustNot: ["../../../properties/x.ts", "../../../test/x.ts", ...insideOfChecker],
  },
  {
    from: "packages/tla/src",
    may: ["./x.ts"],
    mustNot: ["effect/Effect", "node:fs", "../../../src/base/x.ts", "../../../properties/x.ts", "../cli/x.ts"],
  },
  { from: "packages/tla/cli", may: ["../src/x.ts", "../../../src/page/x.ts"], mustNot: ["../../../src/runtime/x.ts", "../test/x.ts"] },
  ...["src/page", "test/part", "bench/part"].map((from) => ({ from, may: [checker], mustNot: insideOfChecker })),
  {
    from: "properties/part",
    may: [
      "../world/x.ts",
      "../../src/server/x.ts",
      checker,
      "../../src/client/x.ts",
      "../../src/cli/engines/x.ts",
      "fast-check",
      "node:fs",
    ],
    mustNot: ["../../src/runtime/x.ts", "../../src/cli/server/x.ts", "../../src/cli/setup-tlc/x.ts", "../../test/x.ts", ...insideOfChecker],
  },
  ...["simulation", "subjects/disk", "subjects/directory-histories"].map((folder) => ({
    from: `properties/${folder}`,
    may: ["./x.ts", "../../src/storage/x.ts", "../../src/runtime/x.ts", "node:fs"],
    mustNot: ["../../test/x.ts", "../../src/cli/check-model/x.ts", ...insideOfChecker],
  })),
  ...["subjects/election/world", "subjects/election/abstraction", "mutants"].map((folder) => ({
    from: `properties/${folder}`,
    may: ["./x.ts", "../../src/base/x.ts", "../../src/server/x.ts"],
    mustNot: ["fast-check", "node:fs", "../../src/runtime/x.ts", "../../src/cli/engines/x.ts"],
  })),
]

const determined = [
  "src/base",
  "src/election",
  "src/server",
  "src/wire",
  "src/trace",
  "src/storage",
  "src/tree",
  "packages/tla/src",
  "src/client/protocol",
]

const globals = ["Date.now()", "performance.now()", "process.pid", "console.log(1)", "setTimeout(() => 1, 1)", "Math.random()"]

/** The files to lint, with their paths. */
const files = new Map([
  ...layers.flatMap(({ from, may, mustNot }) =>
    [...may, ...mustNot].map((specifier, index) => [`${from}/import-${index}.ts`, `export { x } from "${specifier}"\n`] as const),
  ),
  ...determined.flatMap((from) => globals.map((use, index) => [`${from}/global-${index}.ts`, `export const x = ${use}\n`] as const)),
])

describe("the linter", () => {
  let folder = ""
  let refused: ReadonlySet<string> = new Set()

  beforeAll(() => {
    folder = mkdtempSync(join(tmpdir(), "zoocheck-layers-"))
    const config = JSON.parse(readFileSync(join(root, ".oxlintrc.json"), "utf8")) as { options: { typeAware: boolean } }
    writeFileSync(join(folder, ".oxlintrc.json"), JSON.stringify({ ...config, options: { ...config.options, typeAware: false } }))
    for (const [path, text] of files) {
      mkdirSync(join(folder, dirname(path)), { recursive: true })
      writeFileSync(join(folder, path), text)
    }
    const oxlint = join(root, "node_modules", "oxlint", "bin", "oxlint")
    const { stdout, stderr } = spawnSync(process.execPath, [oxlint, "--format", "json"], { cwd: folder, encoding: "utf8" })
    const { diagnostics } = ((): { diagnostics: readonly { code: string; filename: string }[] } => {
      try {
        return JSON.parse(stdout) as { diagnostics: readonly { code: string; filename: string }[] }
      } catch {
        throw new Error(`oxlint did not answer in JSON: ${stdout}${stderr}`)
      }
    })()
    refused = new Set(diagnostics.filter(({ code }) => code.includes("no-restricted")).map(({ filename }) => filename))
  })
  afterAll(() => rmSync(folder, { recursive: true, force: true }))

  it.each(layers.map((layer) => [layer.from, layer] as const))(
    "allows %s to import the permitted modules only",
    (_, { from, may, mustNot }) => {
      const answers = [...may, ...mustNot].map((specifier, index) => [
        specifier,
        refused.has(`${from}/import-${index}.ts`) ? "refused" : "allowed",
      ])
      expect(answers).toEqual([...may.map((specifier) => [specifier, "allowed"]), ...mustNot.map((specifier) => [specifier, "refused"])])
    },
  )

  it.each(determined)("refuses the clock, random numbers and the process in %s", (from) => {
    expect(globals.filter((_, index) => !refused.has(`${from}/global-${index}.ts`))).toEqual([])
  })
})
