/** Runs module ReconfigurationCore in the TLA+ engine, with real sequences and majorities. The prover has no part in this. */
import { readFileSync } from "node:fs"
import { basename, join } from "node:path"
import { describe, expect, it } from "vitest"
import { loadGrammar, loadSource, moduleFinder, type PlainData, type Spec } from "../../packages/tla/src/index.ts"
import { type Edit, edited } from "../../properties/mutants/edit.ts"
import {
  adopts,
  changes,
  changingMutants,
  type ChangingRun,
  commits,
  establishes,
  type History,
  type Step,
} from "../../properties/mutants/reconfiguration-core.ts"

const spec = join(import.meta.dirname, "../../spec")

type Oracle = Spec["oracle"]
type State = ReturnType<Oracle["state"]>

const config = `SPECIFICATION ChangingSpec
CONSTANTS History <- AllHistories Empty <- NoTxn Past <- Beginnings AtMost <- NotLater EpochOf <- LastEpoch
Quorum <- VoterSets Config <- VoterSets ConfigOf <- LastVoters IsQuorumOf <- IsMajority Near <- MajoritiesMeet`

const setOf = (elements: readonly PlainData[]): PlainData => ({ "#set": elements })
const upTo = (last: number): readonly number[] => Array.from({ length: last }, (_, at) => at + 1)

const oracleFor = async ({ servers, voters }: Omit<ChangingRun, "steps">, longest: readonly History[], edits: readonly Edit[] = []) => {
  await loadGrammar()
  const find = (name: string) => {
    const own = edits.filter(({ file }) => basename(file, ".tla") === name)
    if (own.length === 0) return moduleFinder([spec])(name)
    return { file: `${name}.tla`, text: own.reduce((text, edit) => edited(edit, text), readFileSync(join(spec, `${name}.tla`), "utf8")) }
  }
  const root = { file: "RealSequences.tla", text: readFileSync(join(import.meta.dirname, "RealSequences.tla"), "utf8") }
  const { oracle } = await loadSource(root, find, { file: "RealSequences.cfg", text: config }, undefined, {
    Server: setOf(upTo(servers)),
    Epoch: setOf([0, ...upTo(3)]),
    FirstVoters: setOf(voters),
    Longest: setOf(longest.map((history) => history.map(([epoch, ids]) => [epoch, setOf(ids)]))),
  })
  return oracle
}

const textOf = (value: Exclude<Step[number], string>): string => {
  if (typeof value === "number") return String(value)
  if ("quorum" in value) return `{${value.quorum.toSorted((a, b) => a - b).join(", ")}}`
  return `<<${value.history.map(([epoch, quorum]) => `<<${epoch}, ${textOf({ quorum })}>>`).join(", ")}>>`
}

/** The states after each step. A step can have several results, and has none if the module does not allow it. */
const play = async (run: ChangingRun, edits?: readonly Edit[]) => {
  const histories = run.steps.flat().flatMap((value) => (typeof value === "object" && "history" in value ? [value.history] : []))
  const oracle = await oracleFor(run, histories, edits)
  let states: readonly State[] = oracle.initialStates()
  const levels = run.steps.map(([action, ...values]) => {
    const steps = states
      .flatMap((state) => oracle.successors(state))
      .filter((step) => step.action === action && values.every((value, at) => step.parameters[at]?.value === textOf(value)))
    states = [...new Map(steps.map(({ state }) => [oracle.key(state).join(), state])).values()]
    return { action, states }
  })
  const fails = (name: string, among: readonly State[]): boolean => among.some((state) => oracle.evaluate(name, state) === false)
  return { levels, last: states, fails, refused: levels.find((level) => level.states.length === 0)?.action }
}

it("the assumptions hold for histories with up to three transactions of two epochs, and all majorities of four servers", async () => {
  const txns = upTo(2).flatMap((epoch) => [upTo(3), upTo(4)].map((voters) => [epoch, voters] as const))
  const longer = (history: History): readonly History[] =>
    txns.filter(([epoch]) => epoch >= (history.at(-1)?.[0] ?? 0)).map((txn) => [...history, txn])
  const oracle = await oracleFor({ servers: 4, voters: [1, 2] }, longer([]).flatMap(longer).flatMap(longer))
  expect(oracle.evaluate("Assumptions", oracle.initialStates()[0]!)).toBe(true)
})

it("the invariant holds in a run with every action, in which a learner stops between two changes", async () => {
  const { levels, fails, refused } = await play({
    servers: 3,
    voters: [1, 2, 3],
    steps: [
      ...establishes(1, [1, 2]),
      ["DoResendCommits", 3, 1, { quorum: [1, 2] }],
      ["Reconfigure", 1, changes(1, [1, 2])],
      ...commits(1, [1, 2]),
      ["Reconfigure", 1, changes(1, [1, 2], [1])],
      ["DoPropose", 1, changes(1, [1, 2], [1], [1])],
      ["DoRejoin", 2, 1],
      ["DoBeRefused", 3, 1],
      ["DoTakeHistory", 3, 1],
      ["DoDeliver", 2, 1],
      ...adopts(2, [1, 2]),
    ],
  })
  expect(refused).toBeUndefined()
  const next = /ChangingNext ==.*?\n\n/s.exec(readFileSync(join(spec, "ReconfigurationCore.tla"), "utf8"))?.[0] ?? ""
  expect(new Set(levels.map(({ action }) => action))).toEqual(new Set(next.match(/\w+(?=\()/g)))
  const states = levels.flatMap((level) => level.states)
  expect(["Inv", "Lemmas", "Safety"].filter((name) => fails(name, states))).toEqual([])
})

describe.each(Object.entries(changingMutants))("the mutant %s", (name, { description, edits, breaks, violates, run }) => {
  const [step, conjunct] = breaks

  it(`has a run that violates ${violates}`, async () => {
    const { levels, last, fails, refused } = await play(run, edits)
    expect(refused).toBeUndefined()
    expect(fails(violates, last)).toBe(true)
    expect(levels.find(({ states }) => fails(conjunct, states))?.action).toBe(step)
  })

  it("differs from the module, which refuses this run", async () => {
    expect((await play(run)).refused).toBe(step)
  })

  it("is in spec/proof.md", () => {
    const result = violates === "LeaderComplete" ? "a committed transaction is lost" : "two leaders in one epoch"
    expect(readFileSync(join(spec, "proof.md"), "utf8")).toContain(`| \`${name}\` | ${description} | \`${conjunct}\` | ${result} |`)
  })
})
