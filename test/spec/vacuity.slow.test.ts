// Checks that no check of the specification is vacuous. A mutant, or a prepared state or step, violates each invariant and step property,
// and a model reaches each action and antecedent.
import { describe, expect, it } from "vitest"
import { modelNamed } from "../../src/cli/spec/files.ts"
import { missingActions, tryTaken } from "../../tools/vacuity/actions.ts"
import { missingEntries, reachTrials, refutationsIn, type Trial, tryInvariant, tryStep } from "../../tools/vacuity/trial.ts"
import { parsePlan } from "../../tools/vacuity/plan.ts"
import { formatReport, problemsOf } from "../../tools/vacuity/report.ts"
import { isLate, late, models, plan, specs } from "./vacuity-plan.ts"

describe("the states and steps in spec/vacuity.json", () => {
  it.each(plan.invariants.map((entry) => [entry.invariant, entry] as const))("violate the invariant %s", async (_, entry) => {
    expect((await tryInvariant(specs, entry)).problem).toBeNull()
  })

  it.each(plan.steps.map((entry) => [entry.property, entry] as const))("violate the step property %s", async (_, entry) => {
    expect((await tryStep(specs, entry)).problem).toBeNull()
  })

  it("include every invariant and step property that no model violates", async () => {
    expect(await missingEntries(specs, plan, models)).toEqual([])
  })
})

describe("the model of a mutant", () => {
  const mutant = modelNamed("mutant-stale-vote-epoch-newcomer")

  it("replaces the state for the invariant that it violates", async () => {
    const others = models.filter((model) => model !== mutant)
    expect(await missingEntries(specs, plan, others)).toContain(
      "no mutant and no state violates the invariant NewcomerFindsQuorum (election/models/crash.cfg)",
    )
  })

  it("is named in the report, with the module that defines the invariant", () => {
    const refutations = refutationsIn([modelNamed("crash"), mutant])
    expect(formatReport({ trials: [], refutations, counts: [], missing: [] })).toContain(
      "| --- |\n| ElectionProperties | NewcomerFindsQuorum | StaleVoteEpoch | mutant-stale-vote-epoch-newcomer |\n\n",
    )
  })
})

describe("the models in spec/vacuity.json", () => {
  const early = plan.reach.filter((entry) => !isLate(entry))
  const tryEarly = reachTrials(specs, early)

  it.each(early.map((entry) => [entry.what, entry] as const))("reach %s", async (_, entry) => {
    expect((await tryEarly(entry)).problem).toBeNull()
  })

  it("include every late one", () => {
    const witnesses = plan.reach.map(({ witness }) => witness)
    expect([...late].filter((name) => !witnesses.includes(name))).toEqual([])
  })

  it("include one for every action of every module", async () => {
    expect(await missingActions(specs, plan, models)).toEqual([])
  })
})

describe("an entry of spec/vacuity.json is reported", () => {
  const [good] = plan.invariants.filter(({ invariant }) => invariant === "OneLeaderPerEpoch")
  const [step] = plan.steps
  const [reach] = plan.reach.filter(({ what }) => what === "HearInform")
  if (good === undefined || step === undefined || reach === undefined) throw new Error("the plan has no entries to break")
  const [ill] = plan.invariants.filter(({ invariant }) => invariant === "ZxidTypeOK")

  it("if its state satisfies the invariant", async () => {
    expect((await tryInvariant(specs, { ...good, invariant: "LeaderIsMaximal" })).problem).toBe("the state satisfies the invariant")
  })

  it("if its state is malformed", async () => {
    const state = { ...good.state, zxid: ill?.state["zxid"] }
    expect((await tryInvariant(specs, { ...good, state })).problem).toBe("the state is malformed: it violates TypeOK")
  })

  it("if its state lacks a variable", async () => {
    const { zxid: _, ...state } = good.state
    expect((await tryInvariant(specs, { ...good, state })).problem).toBe("the state lacks the variable zxid")
  })

  it("if its step changes nothing", async () => {
    expect((await tryStep(specs, { ...step, next: step.state })).problem).toBe("the step satisfies the property")
  })

  it("if its action is not reached, or only after more states", async () => {
    const problemOf = async (entry: typeof reach): Promise<string | null> => (await reachTrials(specs, [entry])(entry)).problem
    expect(await problemOf({ ...reach, witness: "NeverCrash" })).toBe("never reached")
    expect(await problemOf({ ...reach, states: 7 })).toMatch(/^reached after \d+ states, expected 7$/)
  })

  it("if its model never takes one of its actions", async () => {
    const entry = { ...modelNamed("bootstrap"), actions: ["Ask", "HearDecision"] } as const
    expect((await tryTaken(specs, entry)).problem).toBe("never takes HearDecision")
  })

  it("if it does not exist for an action, although another module has one of that name", async () => {
    const taken = plan.taken.filter(({ config }) => !config.endsWith("/anew.cfg"))
    expect(await missingActions(specs, { ...plan, taken }, [modelNamed("anew")])).toContain(
      "no entry for the action Follow of module StartingAnew",
    )
  })

  it("if a key is missing", () => {
    expect(() => parsePlan("p.json", '{"invariants": [{"invariant": "A"}], "steps": [], "reach": []}')).toThrow(
      /^p\.json: .*\["invariants"\]\[0\]/s,
    )
    expect(() => parsePlan("p.json", "{")).toThrow(/^p\.json: not JSON/)
  })

  it("if it does not exist for a property", () => {
    const trial: Trial = {
      kind: "invariant",
      name: "A",
      module: "M",
      config: "models/m.cfg",
      shown: "x|y",
      also: [],
      problem: "the state satisfies the invariant",
    }
    const findings = {
      trials: [trial],
      refutations: [],
      counts: [{ action: "Go", config: "models/m.cfg", times: 0 }],
      missing: ["the invariant B has no bad state"],
    }
    expect(problemsOf(findings)).toEqual([
      "invariant A (m): the state satisfies the invariant",
      "the invariant B has no bad state",
      "the action Go is taken in no model",
    ])
    expect(formatReport(findings)).toContain("| A | m | x\\|y | the state satisfies the invariant |  |")
    expect(formatReport({ trials: [], refutations: [], counts: [], missing: [] })).toContain("## Problems\n\nNone.")
  })
})
