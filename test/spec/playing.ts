/** Plays runs of the modules that extend ZabCore in the TLA+ engine, with real sequences and majorities. The prover has no part in this. */
import { readFileSync } from "node:fs"
import { basename, join } from "node:path"
import { describe, expect, it } from "vitest"
import { loadGrammar, loadSource, moduleFinder, type PlainData, type Spec } from "../../packages/tla/src/index.ts"
import type { History, MutantWithRun, Run, Step } from "../properties/worlds/zab/mutants/core-runs.ts"
import { type Edit, edited } from "../../properties/engine/mutants/loader.ts"
import { moduleFile, specFolder, specSearchPath } from "../../src/cli/spec/files.ts"

type Oracle = Spec["oracle"]
type State = ReturnType<Oracle["state"]>

/** A module of this folder, its configuration without the histories, and the values of its own constants. */
export type Model = { readonly module: string; readonly config: string; readonly constants?: Readonly<Record<string, PlainData>> }

const sequences = "CONSTANTS History <- AllHistories Empty <- NoTxn Past <- Beginnings AtMost <- NotLater EpochOf <- LastEpoch"

export const setOf = (elements: readonly PlainData[]): PlainData => ({ "#set": elements })
export const upTo = (last: number): readonly number[] => Array.from({ length: last }, (_, at) => at + 1)

export const oracleFor = async (
  model: Model,
  servers: number,
  longest: readonly History[],
  edits: readonly Edit[] = [],
): Promise<Oracle> => {
  await loadGrammar()
  const find = (name: string) => {
    const own = edits.filter(({ file }) => basename(file, ".tla") === name)
    if (own.length === 0) return moduleFinder([import.meta.dirname, ...specSearchPath()])(name)
    return { file: `${name}.tla`, text: own.reduce((text, edit) => edited(edit, text), readFileSync(moduleFile(name), "utf8")) }
  }
  const root = { file: `${model.module}.tla`, text: readFileSync(join(import.meta.dirname, `${model.module}.tla`), "utf8") }
  const { oracle } = await loadSource(root, find, { file: `${model.module}.cfg`, text: `${model.config}\n${sequences}` }, undefined, {
    ...model.constants,
    Server: setOf(upTo(servers)),
    Epoch: setOf([0, ...upTo(3)]),
    Longest: setOf(longest.map((history) => history.map(([epoch, ...voters]) => [epoch, ...voters.map(setOf)]))),
  })
  return oracle
}

const textOf = (value: Exclude<Step[number], string>): string => {
  if (typeof value === "number") return String(value)
  if ("quorum" in value) return `{${value.quorum.toSorted((a, b) => a - b).join(", ")}}`
  const txns = value.history.map(([epoch, ...voters]) => [epoch, ...voters.map((quorum) => textOf({ quorum }))])
  return `<<${txns.map((txn) => `<<${txn.join(", ")}>>`).join(", ")}>>`
}

/** The states after each step. A step can have several results, and has none if the module does not allow it. */
export const playIn = async (model: Model, run: Run, edits?: readonly Edit[]) => {
  const histories = run.steps.flat().flatMap((value) => (typeof value === "object" && "history" in value ? [value.history] : []))
  const oracle = await oracleFor(model, run.servers, histories, edits)
  let states: readonly State[] = oracle.initialStates()
  const levels = run.steps.map(([action, ...values]) => {
    const steps = states
      .flatMap((state) => oracle.successors(state))
      .filter((step) => step.action === action && values.every((value, at) => step.parameters[at]?.value === textOf(value)))
    states = [...new Map(steps.map(({ state }) => [oracle.key(state).join(), state])).values()]
    return { action, states }
  })
  const all = levels.flatMap((level) => level.states)
  const fails = (name: string, among: readonly State[] = all): boolean => among.some((state) => oracle.evaluate(name, state) === false)
  return { levels, last: states, fails, refused: levels.find((level) => level.states.length === 0)?.action }
}

/** The actions in the definition `next` of a module of the specification. */
export const actionsOf = (module: string, next: string): ReadonlySet<string> => {
  const [definition = ""] = new RegExp(`${next} ==.*?\n\n`, "s").exec(readFileSync(moduleFile(module), "utf8")) ?? []
  return new Set(definition.match(/\w+(?=\()/g))
}

/** Defines the tests of mutants. */
export const describeMutants = <R extends Run>(
  mutants: Readonly<Record<string, MutantWithRun<R>>>,
  play: (run: R, edits?: readonly Edit[]) => ReturnType<typeof playIn>,
): void => {
  describe.each(Object.entries(mutants))("the mutant %s", (name, { description, edits, breaks, violates, run, ...other }) => {
    const [step, conjunct] = breaks

    it(`has a run that violates ${violates}`, async () => {
      const { levels, last, fails, refused } = await play(run, edits)
      expect(refused).toBeUndefined()
      expect(fails(violates, last)).toBe(true)
      expect(levels.find(({ states }) => fails(conjunct, states))?.action).toBe(step)
    })

    it("differs from the module, which refuses this run", async () => {
      expect((await play(run)).refused).toBe(other.refused ?? step)
    })

    it("is in spec/proof.md", () => {
      const result = violates === "LeaderComplete" ? "a committed transaction is lost" : "two leaders in one epoch"
      expect(readFileSync(join(specFolder, "proof.md"), "utf8")).toContain(`| \`${name}\` | ${description} | \`${conjunct}\` | ${result} |`)
    })
  })
}
