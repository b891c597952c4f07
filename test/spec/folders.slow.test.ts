/** The borders between the folders of `spec`, derived configurations, and the copies that the build writes. */
import { cpSync, existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs"
import { tmpdir } from "node:os"
import { dirname, join, relative } from "node:path"
import { afterAll, describe, expect, it } from "vitest"
import { check, checkFiles, evaluate } from "../../packages/tla/src/index.ts"
import { derivedConfiguration } from "../../src/cli/spec/configuration.ts"
import { writeCopies } from "../../src/cli/spec/copies.ts"
import { modulesOf, modulesUsedIn } from "../../src/cli/spec/dependencies.ts"
import { inputOf } from "../../src/cli/spec/load.ts"
import { findModule, modelNamed, moduleFiles, specFolder, specManifest, specSearchPath } from "../../src/cli/spec/files.ts"

const folder = mkdtempSync(join(tmpdir(), "zoocheck-spec-"))
afterAll(() => rmSync(folder, { recursive: true }))

/** The modules of the specification that a module extends or instantiates. */
const usedBy = (file: string): readonly string[] =>
  modulesUsedIn(readFileSync(file, "utf8")).filter((name) => findModule(name) !== undefined)

describe("the modules", () => {
  const uses = moduleFiles().flatMap((file) =>
    usedBy(file).map((name) => [file, findModule(name) ?? ""].map((one) => relative(specFolder, one))),
  )

  // The extension starts the tools in the folder of the open module, and passes the paths unchanged.
  it("find each other with the settings for VS Code", () => {
    const settings = readFileSync(join(specFolder, "../.vscode/settings.json"), "utf8")
    const needed = moduleFiles().flatMap((file) =>
      [...modulesOf(file, specSearchPath()).keys()].map((name) => relative(dirname(file), dirname(findModule(name) ?? file))),
    )
    expect([...new Set(needed)].filter((path) => path !== "" && !settings.includes(`"${path}"`))).toEqual([])
  })

  it("refuse a fault in the former constant Mutants", async () => {
    const input = inputOf(modelNamed("vote-order"))
    const given = (value: string) => ({ ...input, config: "only a name", configText: `${input.configText} CONSTANT Mutants = ${value}` })
    expect((await check(given('{"NoTieBreak"}'))).outcome).toMatchObject({
      error: { message: expect.stringContaining("selects no fault") },
    })
    expect((await check(given("{}"))).outcome._tag).toBe("Holds")
    expect((await evaluate("Voter", given("{}"))).text).toBe("{1, 2, 3}")
  })

  it("have no switches for faults", () => {
    expect(moduleFiles().filter((file) => /\bMutant\(/.test(readFileSync(file, "utf8")))).toEqual([])
  })

  it("of the specification use no models and mutants", () => {
    const checking = /\b(?:models|mutants|traces)\//
    expect(uses.filter(([from = "", to = ""]) => !checking.test(from) && checking.test(to))).toEqual([])
  })

  it("use no extension, except in server state machines and traces", () => {
    expect(uses.filter(([from = "", to = ""]) => !/^(?:extensions|traces)\//.test(from) && to.startsWith("extensions/"))).toEqual([
      ["server/CompositionRounds.tla", "extensions/quick-election/CompositionPeers.tla"],
    ])
  })
})

describe("a derived configuration", () => {
  const derived = (text: string): string | undefined => {
    writeFileSync(join(folder, "base.cfg"), "\\* A comment.\nCONSTANTS\n  N = {1, 2}\n  M <- Small\nINVARIANTS\n  A\n  B\nSYMMETRY Same\n")
    writeFileSync(join(folder, "derived.cfg"), text)
    return derivedConfiguration(join(folder, "derived.cfg"))?.trim().replaceAll(/\s+/g, " ")
  }

  it.each([
    ["CONSTANTS\n  N <- Many\n  Op <- Wrong", "CONSTANTS N <- Many M <- Small Op <- Wrong INVARIANTS A B SYMMETRY Same"],
    ["INVARIANT C\nPROPERTY P", "CONSTANTS N = {1, 2} M <- Small INVARIANTS C SYMMETRY Same PROPERTIES P"],
    ["WITHOUT M A SYMMETRY", "CONSTANTS N = {1, 2} INVARIANTS B"],
    ["CONSTANT N = 1\n  INVARIANT C", "CONSTANTS N = 1 M <- Small INVARIANTS C SYMMETRY Same"],
    ["CONSTANT K = 1 N = {3,\n 4} INVARIANT C PROPERTY P", "CONSTANTS N = {3, 4} M <- Small K = 1 INVARIANTS C SYMMETRY Same PROPERTIES P"],
    [
      'CONSTANT K = "a INIT b" L = 1\n K = {"} VIEW = "}',
      'CONSTANTS N = {1, 2} M <- Small K = {"} VIEW = "} L = 1 INVARIANTS A B SYMMETRY Same',
    ],
    ["WITHOUT SYMMETRY A\n  PROPERTY P", "CONSTANTS N = {1, 2} M <- Small INVARIANTS B PROPERTIES P"],
  ])("changes its base: %j", (changes, complete) => {
    expect(derived(`EXTENDS base.cfg\n${changes}\n`)).toBe(complete)
  })

  it.each([
    ["EXTENDS", "needs the path of one configuration"],
    ["EXTENDS missing.cfg", "missing.cfg"],
    ["EXTENDS derived.cfg", "is derived itself"],
    ["EXTENDS base.cfg\nWITHOUT C", "base.cfg has no C"],
    ["INVARIENT C\nEXTENDS base.cfg", "begins with INVARIENT, which is no keyword"],
    ["EXTENDS base.cfg\nWITHOUT M INVARIANT B", "put it on a new line"],
  ])("is refused: %j", (text, message) => {
    expect(() => derived(text)).toThrow(message)
  })
})

it("the copies have the paths of earlier manuals, and need no library", async () => {
  for (const part of specManifest().library) cpSync(join(specFolder, part), join(folder, part), { recursive: true })
  writeCopies(folder)
  const isComplete = (name: string): boolean =>
    existsSync(join(folder, `${name}.tla`)) && usedBy(join(folder, `${name}.tla`)).every(isComplete)
  expect(["ZabCoreProof", "RepairProof", "ReconfigurationProof", "Election"].map(isComplete)).toEqual([true, true, true, true])
  const model = { module: join(folder, "models/MCVoteOrder.tla"), config: join(folder, "models/mutant-vote-order-not-total.cfg") }
  expect((await checkFiles(model)).outcome._tag).toBe("InvariantViolated")
})
