/** Compares the answers of TLC and of the project's TLA+ evaluator to the same question, and describes differences. */
import { messageCodes } from "../tlc/output.ts"
import { tlcResult } from "../tlc/result.ts"
import type { ExpressionAnswer, SpecificationAnswer } from "./tlc-oracle.ts"
import type { PlainData } from "../src/index.ts"
import { canonical, parseValue } from "./value.ts"

/** An answer of the evaluator. `Broken` is an error that no TLA+ text should cause. */
export type OwnAnswer =
  | { readonly _tag: "Value"; readonly data: PlainData; readonly text: string }
  | { readonly _tag: "Error"; readonly message: string }
  | { readonly _tag: "Broken"; readonly message: string }

/** Describes the difference between two answers about an expression; undefined if they agree. `printed` also compares the printed texts. */
export const compareExpression = (tlc: ExpressionAnswer, own: OwnAnswer, { printed = true } = {}): string | undefined => {
  if (tlc._tag === "Skipped") return undefined
  if (own._tag === "Broken") return `TLC: ${describe(tlc)}, ours fails: ${own.message}`
  if (tlc._tag === "Error") return own._tag === "Error" ? undefined : `TLC: ${describe(tlc)}, ours: ${own.text}`
  // For an EXCEPT outside of the domain, TLC prints a warning and leaves the value unchanged. The evaluator may report an error instead.
  if (own._tag === "Error") return tlc.exceptOnMissing ? undefined : `TLC: ${describe(tlc)}, ours is an error: ${own.message}`
  const expected = canonical(tlc.data)
  if (expected.includes("text ")) return undefined
  if (canonical(own.data) !== expected) return `TLC: ${expected}, ours: ${canonical(own.data)}`
  return printed ? compareText(tlc.text, own.text, expected) : undefined
}

/** Printed values are parsed before they are compared, because TLC prints sets of strings in an internal order. */
const compareText = (tlcText: string, ownText: string, expected: string): string | undefined => {
  if (/SUBSET|UNION|->|: /.test(tlcText.replaceAll(/"(?:[^"\\]|\\.)*"/g, '""').replaceAll("|->", ""))) return undefined
  let own: string
  try {
    own = canonical(parseValue(ownText))
  } catch (error) {
    return `TLC prints ${tlcText}, ours ${ownText} (${(error as Error).message})`
  }
  return own === expected ? undefined : `TLC prints ${tlcText}, ours ${ownText}`
}

const describe = (answer: ExpressionAnswer): string => {
  if (answer._tag === "Value") return canonical(answer.data)
  return answer._tag === "Error" ? `error (${answer.message.split("\n").slice(0, 2).join(" ")})` : answer.reason
}

/** The result of checking a model, in terms that apply to both engines. */
export type Outcome = {
  readonly verdict: "holds" | "invariant" | "property" | "liveness" | "assumption" | "postcondition" | "deadlock" | "error"
  /** The violated invariant or property; empty if TLC does not name it. */
  readonly name: string
  readonly generated: number
  readonly distinct: number
  readonly diameter: number
  /** The number of states in the counterexample; 0 if there is none. */
  readonly trace: number
}

/** The kinds of violations, by the numbers of TLC's messages. */
const violations: ReadonlyMap<number, Outcome["verdict"]> = new Map([
  [messageCodes.assumptionFalse, "assumption"],
  [messageCodes.invariantViolatedInitially, "invariant"],
  [messageCodes.invariantViolated, "invariant"],
  [messageCodes.propertyViolatedInitially, "property"],
  [messageCodes.actionPropertyViolated, "property"],
  [messageCodes.temporalPropertyViolated, "liveness"],
  [messageCodes.deadlock, "deadlock"],
])

/** The message with which TLC begins a search. */
const searching = 2189

/** The result of a search; undefined if TLC has refused the model or exceeded its time limit. */
export const outcomeOf = ({ exit, timeout, output }: SpecificationAnswer): Outcome | undefined => {
  const { messages } = output
  // Otherwise TLC has refused the text, the configuration or a constant.
  const hasBegun = messages.some(({ code }) => code === searching || code === messageCodes.assumptionFalse)
  if (timeout || !hasBegun) return undefined
  const { verdict, property, generated, distinct, diameter, trace } = tlcResult({ output, code: exit, stderr: "", seconds: 0 })
  const numbers = { generated, distinct, diameter, trace: trace.filter(({ loop }) => loop === undefined).length }
  if (verdict !== "violated") return { verdict: verdict === "holds" ? "holds" : "error", name: "", ...numbers }
  const violated = violations.get(messages.find(({ code }) => violations.has(code))!.code)!
  // Later versions of TLC evaluate each property in the counterexample, and name those that are violated. If they name none, they contradict
  // themselves. This happens for formulas such as []~[]TRUE.
  if (violated === "liveness" && property === null && messages.some(({ text }) => /TLC2 Version 20\d\d\./.test(text))) return undefined
  return { verdict: violated, name: violated === "deadlock" || violated === "assumption" ? "" : (property ?? ""), ...numbers }
}

/** Describes the difference between two results. After a violation, the counts differ, because they depend on the order of the search. */
export const compareOutcome = (tlc: Outcome, own: Outcome): string | undefined => {
  // TLC reports a PROPERTY of the form []P as an invariant.
  const isInvariant = tlc.verdict === "invariant" && own.verdict === "property"
  if (tlc.verdict !== own.verdict && !isInvariant) return `verdict: TLC ${show(tlc)}, ours ${show(own)}`
  if (tlc.name !== "" && tlc.name !== own.name) return `violated: TLC ${tlc.name}, ours ${own.name}`
  if (tlc.verdict === "holds") {
    const same = tlc.generated === own.generated && tlc.distinct === own.distinct && tlc.diameter === own.diameter
    return same ? undefined : `counts: TLC ${show(tlc)}, ours ${show(own)}`
  }
  // After an error, the lengths are not compared, because TLC prints no counterexample for an error in the initial predicate.
  if (tlc.verdict === "error" || tlc.trace === own.trace) return undefined
  // TLC does not look for the shortest loop.
  if (tlc.verdict === "liveness" && own.trace < tlc.trace) return undefined
  return `length of the counterexample: TLC ${tlc.trace}, ours ${own.trace}`
}

const show = ({ verdict, name, generated, distinct, diameter, trace }: Outcome): string =>
  verdict === "holds"
    ? `holds (${generated} generated, ${distinct} distinct, diameter ${diameter})`
    : `${verdict} ${name} (trace of ${trace})`
