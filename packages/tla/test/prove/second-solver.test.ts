/** The solver cvc5 confirms the formulas that z3 gets. `pip install cvc5==1.4.2` installs it; version 1.0 is too weak. */
import { execFileSync, spawnSync } from "node:child_process"
import { describe, expect, it } from "vitest"
import { openObligations } from "../../src/prove/prove.ts"
import type { Solver } from "../../src/prove/solver.ts"
import { textOfModule, theoryOf } from "./proving.ts"

const isInstalled = spawnSync("python3", ["-c", "import cvc5"]).status === 0

const program = `
import cvc5, sys
solver = cvc5.Solver(cvc5.TermManager())
solver.setOption("incremental", "true")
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

describe.skipIf(!isInstalled)("cvc5", () => {
  it("confirms all formulas of the proof of Zab", async () => {
    const { all, open } = await openObligations(await theoryOf(textOfModule("ZabCoreProof")), cvc5)
    expect(all.length).toBeGreaterThan(100)
    expect(open.map(({ step, conjunct }) => [step?.name, conjunct.name])).toEqual([])
  })

  it("does not confirm a false formula", async () => {
    const { open } = await openObligations(await theoryOf(textOfModule("Forgetful")), cvc5)
    expect(open.map(({ step, conjunct }) => [step?.name, conjunct.name])).toEqual([["Take", "OneHolder"]])
  })
})
