/** Tests that a search with a checkpoint continues, and that its result is the same as without an interruption. */
import { describe, expect, it } from "vitest"
import type { CheckOptions, CheckResult } from "../../src/index.ts"
import { specOf } from "../loading.ts"
import { memory } from "./memory.ts"

const units = String.raw`CONSTANT Box
VARIABLES box, count, name
vars == <<box, count, name>>
Init == box = [b \in Box |-> {}] /\ count = 0 /\ name = "n"
Put(b) == \E i \in 1..4 : box' = [box EXCEPT ![b] = @ \cup {i}] /\ UNCHANGED <<count, name>>
Take == \E b \in Box : box[b] = 1..4 /\ box' = [box EXCEPT ![b] = {}] /\ count' = (count + 1) % 3 /\ name' = ToString(count')
Next == (\E b \in Box : Put(b)) \/ Take
Spec == Init /\ [][Next]_vars /\ WF_vars(Next)
Few == Cardinality(UNION {box[b] : b \in Box}) < 4 \/ count < 2
Some == count < 2
Returns == []<>(count = 0)
Increases == []<>(count = 1)
Registered == TLCSet(1, TLCGet(1) + 1)
ASSUME TLCSet(1, 0)
Enough == TLCGet(1) > 100
Sym == Permutations(Box)
View == <<box, count>>`

const run = async (config: string, options: CheckOptions): Promise<CheckResult> =>
  (await specOf(units, `${config} CONSTANT Box = {b1, b2, b3}`)).check(options)

/** The parts of a result that an interruption must not change. */
const facts = ({ outcome, distinct, generated, diameter, trace, loopsTo, coverage, violations, warnings }: CheckResult) => ({
  outcome,
  distinct,
  generated,
  diameter,
  trace: trace.map(({ action, values }) => [action, values]),
  loopsTo,
  coverage,
  violations: violations.length,
  warnings,
})

describe("a search with checkpoints", () => {
  it.each([
    ["SPECIFICATION Spec", {}],
    ["SPECIFICATION Spec INVARIANT Few", {}],
    ["SPECIFICATION Spec INVARIANTS Few Some", { onViolated: () => undefined }],
    ["SPECIFICATION Spec PROPERTY Returns", {}],
    ["SPECIFICATION Spec PROPERTY Increases", {}],
    ["SPECIFICATION Spec PROPERTY Returns VIEW View", {}],
    ["SPECIFICATION Spec SYMMETRY Sym", {}],
    ["SPECIFICATION Spec CONSTRAINT Registered POSTCONDITION Enough", {}],
  ] as const)("continues with the same result: %s", async (config, options) => {
    const expected = await run(config, options)
    const store = memory()
    let result = await run(config, { ...options, maxStates: 300, checkpoints: store(Infinity) })
    // The limit of states ends each run, and the next one continues with the checkpoint.
    let runs = 1
    for (let maxStates = 900; result.outcome._tag === "NotFinished"; maxStates += 900, runs++)
      result = await run(config, { ...options, maxStates, checkpoints: store(Infinity) })
    expect(facts(result)).toEqual(facts(expected))
    expect(runs).toBeGreaterThan(2)
  })

  it("writes a checkpoint from time to time, also after an error of the disk", async () => {
    const store = memory()
    let now = 0
    const failures: unknown[] = []
    const checkpoints = { ...store(5000), onFailure: (error: unknown) => failures.push(error) }
    let commits = 0
    const commit = (description: string): void => {
      if (++commits === 2) throw new Error("the disk is full")
      checkpoints.commit(description)
    }
    const options = { nowMs: () => (now += 1000), checkpoints: { ...checkpoints, commit } }
    const expected = await run("SPECIFICATION Spec", options)
    expect(expected.outcome).toEqual({ _tag: "Holds" })
    expect([commits > 3, failures]).toEqual([true, [new Error("the disk is full")]])
    // The process ends without a message: the last checkpoint remains.
    expect(facts(await run("SPECIFICATION Spec", { checkpoints: store(5000) }))).toEqual(facts(expected))
  })
})
