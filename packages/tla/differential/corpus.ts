/** Reads earlier differences and TLC's answers from `properties/corpus/differential.json`. Tests evaluate these texts again, without TLC. */
import { readFileSync } from "node:fs"
import { type Outcome, compareExpression, compareOutcome, outcomeOf } from "./comparison.ts"
import { checkOwn, evaluateAll } from "./own-evaluator.ts"
import { type ExpressionAnswer, type TlcOracle, definition } from "./tlc-oracle.ts"

/** An expression, with the text of the module before it. */
type Expression = { readonly kind: "expression"; readonly front: string; readonly body: string }

type Specification = {
  readonly kind: "specification"
  readonly modules: Readonly<Record<string, string>>
  readonly root: string
  readonly config: string
}

export type Question = Expression | Specification

/** A difference: its seed, the shortest text that shows it, and TLC's answer. */
export type Finding = { readonly seed: number; readonly index: number; readonly difference: string } & (
  | (Expression & { readonly tlc: ExpressionAnswer })
  | (Specification & { readonly tlc: Outcome })
)

const file = new URL("../../../properties/corpus/differential.json", import.meta.url)

export const readCorpus = (): readonly Finding[] => JSON.parse(readFileSync(file, "utf8")) as readonly Finding[]

/** The TLA+ text that shows a difference, with its configuration if it has one. */
export const showFinding = (finding: Finding): string =>
  finding.kind === "expression"
    ? `---- MODULE Difference ----\n${finding.front}\n${definition("E", finding.body)}\n====`
    : [...Object.values(finding.modules), finding.config].join("\n")

/** Evaluates a stored finding again. Returns its difference from TLC's stored result; undefined if they agree. */
export const recheck = async (finding: Finding): Promise<string | undefined> => {
  try {
    if (finding.kind === "expression") return compareExpression(finding.tlc, (await evaluateAll(finding.front, [finding.body]))[0]!)
    return compareOutcome(finding.tlc, await checkOwn(new Map(Object.entries(finding.modules)), finding.root, finding.config))
  } catch (error) {
    return `the project's evaluator fails: ${(error as Error).message}`
  }
}

/** Asks TLC again, and returns the finding with the new answer. */
export const reask = async (oracle: TlcOracle, finding: Finding): Promise<Finding> => {
  if (finding.kind === "expression") return { ...finding, tlc: (await oracle.expressions(finding.front, [finding.body]))[0]! }
  const outcome = outcomeOf(await oracle.specification(new Map(Object.entries(finding.modules)), finding.root, finding.config))
  if (outcome === undefined) throw new Error(`TLC refuses the finding of seed ${finding.seed}, or exceeds its time limit`)
  return { ...finding, tlc: outcome }
}
