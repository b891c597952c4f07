/** Asks the project's own evaluator the same questions as TLC. */
import { loadGrammar, loadSpec } from "../src/index.ts"
import type { CheckResult } from "../src/index.ts"
import type { OwnAnswer, Outcome } from "./comparison.ts"
import { definition } from "./tlc-oracle.ts"

/** The value or the error of each expression. `prelude` is the text before them. @throws Error if the whole module is refused */
export const evaluateAll = async (prelude: string, bodies: readonly string[]): Promise<OwnAnswer[]> => {
  await loadGrammar()
  const definitions = bodies.map((body, index) => definition(`E${index}`, body))
  const text = `---- MODULE Batch ----\n${prelude}\n${definitions.join("\n")}\n====\n`
  const spec = await loadSpec({ modules: new Map([["Batch", text]]), root: "Batch" })
  return bodies.map((_, index) =>
    guarded(() => ({ _tag: "Value", data: spec.evaluate(`E${index}`), text: spec.evaluateText(`E${index}`) })),
  )
}

const guarded = (evaluate: () => OwnAnswer): OwnAnswer => {
  try {
    return evaluate()
  } catch (error) {
    const { kind, message } = error as { readonly kind?: string; readonly message: string }
    return kind === "evaluation" ? { _tag: "Error", message } : { _tag: "Broken", message: (error as Error).stack ?? message }
  }
}

/** @throws TlaError if the specification is refused */
export const checkOwn = async (modules: ReadonlyMap<string, string>, root: string, config: string): Promise<Outcome> =>
  outcomeOfOwn(await searchOwn(modules, root, config))

/** @throws TlaError if the specification is refused */
export const searchOwn = async (modules: ReadonlyMap<string, string>, root: string, config: string): Promise<CheckResult> => {
  await loadGrammar()
  return (await loadSpec({ modules, root, config, configName: `${root}.cfg` })).check()
}

const verdicts = {
  Holds: "holds",
  InvariantViolated: "invariant",
  PropertyViolated: "property",
  AssumptionViolated: "assumption",
  PostconditionViolated: "postcondition",
  Deadlock: "deadlock",
  Failed: "error",
} as const

export const outcomeOfOwn = ({ outcome, generated, distinct, diameter, trace, loopsTo }: CheckResult): Outcome => {
  if (outcome._tag === "NotFinished") throw new Error(`our engine stopped early: ${JSON.stringify(outcome.reason)}`)
  const name = outcome._tag === "Failed" ? outcome.error.message : "name" in outcome ? outcome.name : ""
  return { verdict: loopsTo === null ? verdicts[outcome._tag] : "liveness", name, generated, distinct, diameter, trace: trace.length }
}
