// Messages for expressions that the prover cannot translate. Each names the nearest supported form.
import { TlaError, type SourceLocation } from "../error.ts"
import type { Argument } from "../syntax/ast.ts"

const asFunctions = "Use one variable for each field, such as `vote \\in [Server -> Value]`."
const asSet = "Declare a constant set for such values, and state what is known about them in ASSUME."
const asWitness = "Write \\E x \\in S : P(x), and use x."
const asOrder = "Numbers can only be compared. Write \\E later \\in S : later > x."
const asState = "A proof is about single states and steps."

const remedies: { readonly [kind in Argument["kind"]]?: string } = {
  number: "0 is the only number, if an ASSUME has `S \\subseteq Nat /\\ 0 \\in S`.",
  string: asSet,
  tuple: asSet,
  product: asSet,
  record: asFunctions,
  recordSet: asFunctions,
  field: asFunctions,
  choose: asWitness,
  lambda: "Write a definition with parameters.",
  actionSubscript: asState,
  fairness: asState,
  temporalQuantifier: asState,
}

const operatorRemedies: ReadonlyMap<string, string> = new Map([
  ["Cardinality", "For majorities, declare `Quorum \\subseteq SUBSET Server`, and assume that two quorums have a server in common."],
  ["SUBSET", "Declare a constant set of sets, such as `Quorum \\subseteq SUBSET Server`."],
  ["UNION", "Write {x \\in S : \\E t \\in T : x \\in t}."],
  ["DOMAIN", "Write the name of the constant set."],
  ["CHOOSE", asWitness],
  ["ENABLED", "Write the condition of the action."],
  ...["+", "-", "*", "\\div", "%", "^", "..", "-."].map((name) => [name, asOrder] as const),
  ...["Len", "Head", "Tail", "Append", "SubSeq", "\\o", "Seq"].map((name) => [name, asSet] as const),
  ...["[]", "<>", "~>", "-+->"].map((name) => [name, asState] as const),
])

/** The error for an expression outside of the supported part of TLA+. */
export const unsupported = (node: Argument): TlaError => {
  const isOperator = node.kind === "apply" || node.kind === "name"
  const what = isOperator ? node.name : (descriptions[node.kind] ?? "this expression")
  const remedy = isOperator ? operatorRemedies.get(node.name) : remedies[node.kind]
  return new TlaError("semantic", `the prover does not support ${what}`, node.at, remedy ?? null)
}

const descriptions: { readonly [kind in Argument["kind"]]?: string } = {
  number: "this number",
  string: "strings",
  tuple: "tuples and sequences",
  product: "sets of tuples",
  record: "records",
  recordSet: "records",
  field: "records",
  choose: "CHOOSE",
  lambda: "LAMBDA",
  actionSubscript: "temporal formulas here",
  fairness: "temporal formulas here",
  temporalQuantifier: "temporal formulas here",
}

/** An error about an expression that has the wrong form here. */
export const wrong = (at: SourceLocation, detail: string, hint: string | null = null): TlaError =>
  new TlaError("semantic", detail, at, hint)
