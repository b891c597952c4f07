/** Lets the compiler compare the exported types with those of the last two releases. */
import { execFileSync, spawnSync } from "node:child_process"
import { existsSync, mkdtempSync, readdirSync, readFileSync, rmSync, symlinkSync, writeFileSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { expect, it, onTestFinished } from "vitest"
import { releases, root, type Version, versions } from "../../bench/release/released.ts"
import { Declarations } from "../../tools/api-reference/declarations.ts"
import { entryPoints } from "../../tools/api-reference/page.ts"
import { needs } from "../needs.ts"

/** The comparisons that fail on purpose, each with a step in docs/upgrading.md. */
const accepted: Readonly<Record<Version, readonly string[]>> = { "0.4.0": [], "0.3.0": [] }

/** Arguments for the type parameters without a default. */
const typeArguments: Readonly<Record<string, string>> = { Answer: "<1, 2>", CodedError: '<"A">', Part: "<1, 2, 3, 4, 5>", Told: '<"A">' }

/** Uses that compile with a release before these. */
const earlierUses = [
  'import type { MachineState, Server, ServerInput, ZabInput } from "./present/protocol/index.js"',
  'export const wrap = (inner: Server): Server["step"] => (state: MachineState, input: ServerInput) => inner.step(state, input)',
  'export const isSuccessor = (...[state]: Parameters<Server["step"]>): boolean => state.isSuccessor',
  'export const idOf = (input: ZabInput): number => (input._tag === "Follow" && input.info ? input.info.ensembleId : 0)',
]

const compile = (cwd: string, ...args: readonly string[]) =>
  spawnSync(process.execPath, [join(root, "node_modules/typescript/bin/tsc"), ...args], { cwd, encoding: "utf8" })

const emit = (sources: string, to: string): void => {
  const main = existsSync(join(sources, "tools/build")) ? "tools/build" : "."
  for (const [project, outDir] of Object.entries({ [main]: to, "packages/tla": join(to, "tla") }))
    expect(compile(sources, "-p", `${project}/tsconfig.build.json`, "--noCheck", "--outDir", outDir)).toMatchObject({
      stdout: "",
      status: 0,
    })
  // Two copies of a class with private members are never compatible.
  for (const name of readdirSync(to, { recursive: true, encoding: "utf8" }).filter((one) => one.endsWith(".d.ts")))
    writeFileSync(join(to, name), readFileSync(join(to, name), "utf8").replaceAll(/^ *(?:#private|private .*);$/gm, ""))
}

/** Programs read values and types, and also write values of the types. Each comparison has a line, which ends with its name. */
const comparisonsIn = (folder: string): readonly string[] =>
  entryPoints
    .filter(({ file }) => existsSync(join(folder, "released", file)))
    .flatMap(({ name: entryPoint, file }) =>
      [...new Declarations().exportsOf(join(folder, "released", file))].flatMap(([name, { text }]) => {
        const isType = /^(?:type|interface) /.test(text((mention) => mention.name))
        const typeIn = (side: string): string =>
          `${isType ? "" : "typeof "}import("./${side}/${file.replace(".d.ts", ".js")}").${name}${typeArguments[name] ?? ""}`
        const line = (use: string, from: string, to: string): string =>
          `void ((value: ${typeIn(from)}): ${typeIn(to)} => value) // ${use} ${name} of ${entryPoint}`
        return [line("read", "present", "released"), ...(isType ? [line("write", "released", "present")] : [])]
      }),
    )

const hasReleases = versions.every((version) => spawnSync("git", ["cat-file", "-e", releases[version]], { cwd: root }).status === 0)

it.for(versions)("the exports are compatible with the types of %s", { timeout: 600_000, ...needs("history", hasReleases) }, (version) => {
  const folder = mkdtempSync(join(tmpdir(), "zoocheck-types-"))
  onTestFinished(() => rmSync(folder, { recursive: true, force: true }))
  const input = execFileSync("git", ["archive", releases[version], ":!test", ":!spec"], { cwd: root, maxBuffer: 2 ** 30 })
  execFileSync("tar", ["-x", "-C", folder], { input })
  symlinkSync(join(root, "node_modules"), join(folder, "node_modules"))
  emit(folder, join(folder, "released"))
  emit(root, join(folder, "present"))

  const lines = [...earlierUses, ...comparisonsIn(folder)]
  expect(lines.length).toBeGreaterThan(500)
  writeFileSync(join(folder, "uses.ts"), lines.join("\n"))
  const compilerOptions = { noEmit: true, strict: true, skipLibCheck: true, target: "esnext", module: "nodenext", types: ["node"] }
  writeFileSync(join(folder, "uses.json"), JSON.stringify({ compilerOptions, files: ["uses.ts"] }))
  const { stdout, stderr } = compile(folder, "-p", "uses.json")
  const errors = (stdout + stderr).split("\n").filter((line) => /^\S/.test(line))
  const nameOf = (error: string): string => lines[Number(/^uses\.ts\((\d+)/.exec(error)?.[1]) - 1]?.replace(/.* \/\/ /, "") ?? error
  expect(errors.map(nameOf), stdout.replaceAll(folder, "")).toEqual(accepted[version])
})
