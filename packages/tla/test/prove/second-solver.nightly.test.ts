/**
 * The solver cvc5 confirms the formulas that z3 gets. `pip install cvc5==1.4.2` installs it; version 1.0 is too weak. Without it, the tests are skipped,
 * unless ZOOCHECK_CVC5 is `required`.
 */
import { execFileSync, spawnSync } from "node:child_process"
import { describe, expect, it } from "vitest"
import { openObligations } from "../../src/prove/prove.ts"
import type { Solver } from "../../src/prove/solver.ts"
import { solverForTests, textOfModule, theoryOf } from "./proving.ts"
import { needs } from "../../../../test/needs.ts"

const isInstalled = spawnSync("python3", ["-c", "import cvc5"]).status === 0

const program = `
import cvc5, sys
solver = cvc5.Solver(cvc5.TermManager())
solver.setOption("incremental", "true")
solver.setOption("enum-inst", "true")
solver.setOption("rlimit-per", "1000000")
parser = cvc5.InputParser(solver)
parser.setStringInput(cvc5.InputLanguage.SMT_LIB_2_6, "(set-logic ALL)" + sys.stdin.read(), "proof")
while not (command := parser.nextCommand()).isNull():
    print(command.invoke(solver, parser.getSymbolManager()), end="")
`

/** cvc5 reserves the names that begin with a dot. */
const cvc5: Solver = async ({ text }) =>
  execFileSync("python3", ["-c", program], { input: text.replaceAll("|.", "|_"), encoding: "utf8" })
    .trim()
    .split("\n")

const z3 = solverForTests()

const isFact = (line: string): boolean => line.startsWith("(assert ")

/**
 * cvc5 with only the facts that z3 has needed for each formula, because it is too slow with all of them. The answers are those of cvc5 alone: a wrong
 * choice of facts can make it fail, but not succeed.
 */
const cvc5WithFewFacts: Solver = async (question) => {
  const lines = question.text.split("\n")
  const named = lines.map((line, at) =>
    isFact(line) ? `(assert (! ${line.slice("(assert ".length, -1)} :named fact${at}))` : line.replace("(check-sat)", "$&(get-unsat-core)"),
  )
  const answers = await z3({ ...question, text: `(set-option :produce-unsat-cores true)\n${named.join("\n")}` })
  const cores = answers.join(" ").split(/\b(?:unsat|sat|unknown) (?=\()/)
  const needed = cores.slice(1).map((core) => new Set(Array.from(core.matchAll(/fact(\d+)/g), ([, at]) => Number(at))))
  // Named facts change z3's search, so it can give up on a formula. In the last attempt, which has no patterns, cvc5 then gets all facts.
  const isGiven = (check: number, at: number) => needed[check]?.has(at) || (needed[check]?.size === 0 && !question.hasPatterns)
  const factsOf = (check: number, from: number, to: number): readonly string[] =>
    lines.slice(from, to).filter((line, at) => isFact(line) && isGiven(check, from + at))
  // The facts before the first check belong to all checks.
  const starts = lines.flatMap((line, at) => (line === "(push)" ? [at] : []))
  const [common = 0] = starts
  const checks = starts.flatMap((start, check) => {
    const facts = [...factsOf(check, 0, common), ...factsOf(check, start, lines.indexOf("(check-sat)", start))]
    return ["(push)", ...facts, "(check-sat)", "(pop)"]
  })
  const text = [...lines.slice(0, common).filter((line) => !isFact(line)), ...checks].join("\n")
  return cvc5({ ...question, text })
}

describe("cvc5", { timeout: 1_200_000, ...needs("cvc5", isInstalled || process.env["ZOOCHECK_CVC5"] === "required") }, () => {
  it.each(["ZabCoreProof", "ReconfigurationProof", "RepairProof"])("confirms all formulas of %s", async (name) => {
    const { all, open } = await openObligations(await theoryOf(textOfModule(name)), cvc5WithFewFacts)
    expect(all.length).toBeGreaterThan(100)
    expect(open.map(({ step, conjunct }) => [step?.name, conjunct.name])).toEqual([])
  })

  it.each([
    ["all facts", cvc5],
    ["few facts", cvc5WithFewFacts],
  ])("does not confirm a false formula with %s", async (_, solver) => {
    const { open } = await openObligations(await theoryOf(textOfModule("Forgetful")), solver)
    expect(open.map(({ step, conjunct }) => [step?.name, conjunct.name])).toEqual([["Take", "OneHolder"]])
  })
})
