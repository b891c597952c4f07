/** The borders between the folders of `spec`, derived configurations, and the copies that the build writes. */
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs"
import { tmpdir } from "node:os"
import { join, relative } from "node:path"
import { afterAll, describe, expect, it } from "vitest"
import { checkFiles } from "../../packages/tla/src/index.ts"
import { derivedConfiguration } from "../../src/cli/spec/configuration.ts"
import { writeCopies } from "../../src/cli/spec/copies.ts"
import { findModule, moduleFiles, specFolder } from "../../src/cli/spec/files.ts"

const folder = mkdtempSync(join(tmpdir(), "zoocheck-spec-"))
afterAll(() => rmSync(folder, { recursive: true }))

/** The modules of the specification that a module extends or instantiates. */
const usedBy = (file: string): readonly string[] =>
  (readFileSync(file, "utf8").match(/^EXTENDS .*|INSTANCE \w+/gm) ?? [])
    .flatMap((line) => line.split(/\W+/))
    .filter((name) => findModule(name) !== undefined)

describe("the modules", () => {
  const uses = moduleFiles().flatMap((file) =>
    usedBy(file).map((name) => [file, findModule(name) ?? ""].map((one) => relative(specFolder, one))),
  )

  it("have no switches for faults", () => {
    expect(moduleFiles().filter((file) => /\bMutant\(/.test(readFileSync(file, "utf8")))).toEqual([])
  })

  it("of the specification use no models and mutants", () => {
    const checking = /\b(?:models|mutants|traces)\//
    expect(uses.filter(([from = "", to = ""]) => !checking.test(from) && checking.test(to))).toEqual([])
  })

  it("use no extension, except in complete servers and traces", () => {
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
  ])("changes its base: %j", (changes, complete) => {
    expect(derived(`EXTENDS base.cfg\n${changes}\n`)).toBe(complete)
  })

  it.each([
    ["EXTENDS", "needs the path of one configuration"],
    ["EXTENDS missing.cfg", "missing.cfg"],
    ["EXTENDS derived.cfg", "is derived itself"],
    ["EXTENDS base.cfg\nWITHOUT C", "base.cfg has no C"],
  ])("is refused: %j", (text, message) => {
    expect(() => derived(text)).toThrow(message)
  })
})

it("the copies have the paths of earlier manuals, and need no library", async () => {
  writeCopies(folder, true)
  expect(existsSync(join(folder, "Election.tla"))).toBe(true)
  writeCopies(folder, false)
  const isComplete = (name: string): boolean =>
    existsSync(join(folder, `${name}.tla`)) && usedBy(join(folder, `${name}.tla`)).every(isComplete)
  expect(["ZabCoreProof", "RepairProof", "ReconfigurationProof", "Election"].map(isComplete)).toEqual([true, true, true, false])
  const model = { module: join(folder, "models/MCVoteOrder.tla"), config: join(folder, "models/mutant-vote-order-not-total.cfg") }
  expect((await checkFiles(model)).outcome._tag).toBe("InvariantViolated")
})
