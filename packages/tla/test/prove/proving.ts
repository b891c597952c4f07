/** Proves modules in tests. */
import { existsSync, readFileSync } from "node:fs"
import { afterAll, beforeAll } from "vitest"
import { startSolver, type RunningSolver } from "../../cli/solver.ts"
import { loadGrammar, moduleFinder } from "../../src/files.ts"
import { loadModules } from "../../src/model/load.ts"
import { readTheory, type Theory } from "../../src/prove/obligations.ts"
import type { Solver } from "../../src/prove/solver.ts"
import type { ResolvedSpec } from "../../src/resolve/resolution.ts"
import { specSearchPath } from "../../bench/library.ts"

/** A module of `specs`, or of the specification. */
export const textOfModule = (name: string): string => {
  const own = new URL(`specs/${name}.tla`, import.meta.url)
  const files = [own, ...specSearchPath().map((folder) => `${folder}/${name}.tla`)]
  return readFileSync(files.find((file) => existsSync(file)) ?? own, "utf8")
}

/** Reads a module. `replaced` has the texts of modules that differ from those in `spec`. */
export const modulesOf = async (text: string, replaced: ReadonlyMap<string, string> = new Map()): Promise<ResolvedSpec> => {
  await loadGrammar()
  const [, name = ""] = /MODULE (\w+)/.exec(text) ?? []
  const find = moduleFinder(specSearchPath())
  return loadModules({ file: `${name}.tla`, text }, (module) => {
    const other = replaced.get(module)
    return other === undefined ? find(module) : { file: `${module}.tla`, text: other }
  })
}

export const theoryOf = async (text: string, replaced?: ReadonlyMap<string, string>): Promise<Theory> =>
  readTheory(await modulesOf(text, replaced))

/** Starts one solver for all tests of a file. */
export const solverForTests = (): Solver => {
  let running: RunningSolver | null = null
  beforeAll(async () => {
    running = await startSolver()
  })
  afterAll(() => running?.stop())
  return (question) => (running === null ? Promise.reject(new Error("the solver is not running")) : running.solve(question))
}
