// Divides Init and Next into steps. A step has a condition, and gives every variable its next value as a function of the current state.
import type { SourceLocation } from "../error.ts"
import { withoutParentheses } from "../resolve/nodes.ts"
import type { Resolution } from "../resolve/resolution.ts"
import type { Expr } from "../syntax/ast.ts"
import { children } from "../compile/children.ts"
import { and, not, type Call, type Formula } from "./logic.ts"
import { definedAs, symbolOf, type Type } from "./types.ts"
import { wrong } from "./unsupported.ts"
import type { Scope, Translator } from "./translator.ts"
import { element, hasType, symbolic, withType, type State, type Value } from "./value.ts"

/** `isBranch` is true for a disjunct, which has the name of the definition around it. */
export type Part = { readonly name: string; readonly at: SourceLocation; readonly isBranch: boolean }

export type Step = {
  /** The name of the action, or `Init`. */
  readonly name: string
  readonly at: SourceLocation
  /** The definitions and disjuncts that the step uses to give values to variables. The outer ones come first. */
  readonly parts: readonly Part[]
  /** The names that the action binds, such as `s` in `\E s \in Server`. */
  readonly parameters: readonly Call[]
  /** The next values that the action leaves open, as in `x' \in SUBSET S`. */
  readonly choices: readonly { readonly name: string; readonly type: Type }[]
  readonly condition: Formula
  readonly next: State
  /** The variables that one definition both changes and lists under UNCHANGED. The step is only enabled if the change has no effect. */
  readonly frozen: readonly string[]
}

/** A step that is not read completely. `isNamed` is true once the name is final. `uses` lists the variables with a next value. */
type Draft = Omit<Step, "condition" | "frozen"> & {
  readonly conditions: readonly Formula[]
  readonly isNamed: boolean
  readonly uses: readonly { readonly variable: string; readonly isKept: boolean; readonly definition: object | undefined }[]
}

type Reader = {
  readonly translator: Translator
  readonly types: ReadonlyMap<string, Type>
  /** False for Init, which gives values to variables without `'`. */
  readonly isAction: boolean
  /** The definition that is being read. */
  readonly definition?: { readonly name: string }
}

const withUses = ({ definition }: Reader, draft: Draft, variables: readonly string[], isKept: boolean): Draft => ({
  ...draft,
  uses: [...draft.uses, ...variables.map((variable) => ({ variable, isKept, definition }))],
})

const frozenIn = ({ uses }: Draft): readonly string[] =>
  uses
    .filter(
      ({ variable, isKept, definition }) =>
        !isKept && uses.some((use) => use.isKept && use.variable === variable && use.definition === definition),
    )
    .map(({ variable }) => variable)

/** The variable that an expression names: `x` in Init, and `x'` in an action. */
const assigned = ({ translator, isAction }: Reader, expr: Expr): string | null => {
  const node = withoutParentheses(expr)
  const [operand] = isAction && node.kind === "apply" && node.name === "'" ? node.args : []
  const named = isAction ? operand : node
  const symbol = named === undefined || named.kind === "lambda" ? null : symbolOf(translator.spec.resolution, named)
  return symbol?.kind === "variable" ? symbol.name : null
}

/** True if an expression, or a definition that it uses, gives a value to a variable. */
const assigns = (reader: Reader, expr: Expr, seen: Set<object> = new Set()): boolean => {
  const node = withoutParentheses(expr)
  if (node.kind === "apply" && reader.isAction && (node.name === "'" || node.name === "UNCHANGED")) return true
  const symbol = symbolOf(reader.translator.spec.resolution, node)
  if (symbol?.kind === "variable" && !reader.isAction) return true
  if (symbol?.kind === "definition" && symbol.body !== null && !seen.has(symbol)) {
    seen.add(symbol)
    if (assigns(reader, symbol.body.expr, seen)) return true
  }
  return children(node).some((child) => assigns(reader, child, seen))
}

/** The variables in `UNCHANGED <<x, y>>`, also through definitions such as `vars`. */
export const unchanged = (resolution: Resolution, expr: Expr): readonly string[] => {
  const node = withoutParentheses(expr)
  if (node.kind === "tuple") return node.elements.flatMap((each) => unchanged(resolution, each))
  const symbol = symbolOf(resolution, node)
  if (symbol?.kind === "variable") return [symbol.name]
  const body = definedAs(resolution, node)
  if (body !== null) return unchanged(resolution, body)
  throw wrong(node.at, "UNCHANGED needs variables")
}

const withValue = (reader: Reader, draft: Draft, name: string, value: Value, at: SourceLocation): Draft => {
  const type = reader.types.get(name)
  if (type === undefined || !hasType(value, type)) throw wrong(at, `this value does not have the type of ${name}`)
  return { ...draft, next: new Map(draft.next).set(name, withType(value, type)) }
}

/**
 * Continues a draft with a part of the formula. Returns one draft for each alternative. The formula is true if and only if the condition
 * of one draft is true for some parameters and choices, and the variables get the values of that draft.
 */
const read = (reader: Reader, expr: Expr, scope: Scope, draft: Draft): readonly Draft[] => {
  const { translator, isAction } = reader
  const node = withoutParentheses(expr)
  const inside = (): Scope => (isAction ? { ...scope, next: draft.next } : { ...scope, state: draft.next })
  const condition = (formula: Formula): Draft => ({ ...draft, conditions: [...draft.conditions, formula] })
  if (!assigns(reader, node)) return [condition(translator.formula(node, inside()))]
  if (node.kind === "and") {
    const first: readonly Draft[] = [{ ...draft, isNamed: true }]
    return node.items.reduce((drafts, item) => drafts.flatMap((each) => read(reader, item, scope, each)), first)
  }
  if (node.kind === "or")
    return node.items.flatMap((item) => {
      const branch = { name: reader.definition?.name ?? draft.name, at: item.at, isBranch: true }
      return read(reader, item, scope, assigns(reader, item) ? { ...draft, parts: [...draft.parts, branch] } : draft)
    })
  if (node.kind === "if") {
    const test = translator.formula(node.condition, inside())
    return [...read(reader, node.then, scope, condition(test)), ...read(reader, node.else, scope, condition(not(test)))]
  }
  if (node.kind === "let") return read(reader, node.body, translator.inLet(node, scope), draft)
  if (node.kind === "quantifier" && node.quantifier === "exists") {
    const { scope: inner, variables, guard } = translator.bounds(node.bounds, inside())
    const next = { ...condition(guard), parameters: [...draft.parameters, ...variables] }
    return read(reader, node.body, { ...scope, names: inner.names }, next)
  }
  if (isAction && node.kind === "apply" && node.name === "UNCHANGED") {
    const [subject] = node.args
    if (subject === undefined || subject.kind === "lambda") throw wrong(node.at, "UNCHANGED needs variables")
    const kept = unchanged(translator.spec.resolution, subject)
    return [
      kept.reduce(
        (each, name) => {
          const value = scope.state.get(name)
          const given = each.next.get(name)
          if (value === undefined || given === value) return each
          if (given === undefined) return { ...each, next: new Map(each.next).set(name, value) }
          return { ...each, conditions: [...each.conditions, translator.equal(given, value, node.at)] }
        },
        withUses(reader, draft, kept, true),
      ),
    ]
  }
  const [left, right] = node.kind === "apply" && (node.name === "=" || node.name === "\\in") ? node.args : []
  const name = left === undefined || left.kind === "lambda" ? null : assigned(reader, left)
  if (node.kind === "apply" && node.name === "=" && name !== null && right !== undefined) {
    const isKnown = draft.next.has(name)
    const after = isKnown
      ? condition(translator.formula(node, inside()))
      : withValue(reader, draft, name, translator.value(right, inside()), right.at)
    return [withUses(reader, after, [name], right.kind === "name" && right.name === name)]
  }
  if (name !== null && right !== undefined && !draft.next.has(name)) {
    const type = translator.type(right)
    if (type !== null && type.kind !== "element") {
      const choice = { name: translator.variable(name, "").name, type }
      return [withValue(reader, { ...draft, choices: [...draft.choices, choice] }, name, symbolic(choice.name, type), right.at)]
    }
    const set = translator.set(right, inside())
    if (set.element === null) throw wrong(right.at, "this set is always empty")
    const one = translator.variable(name, set.element)
    const chosen = { ...condition(set.has(one)), parameters: [...draft.parameters, one] }
    return [withValue(reader, chosen, name, element(one, one.sort), right.at)]
  }
  const symbol = symbolOf(translator.spec.resolution, node)
  if ((node.kind === "name" || node.kind === "apply") && symbol?.kind === "definition") {
    const { body, scope: inner } = translator.called(node, symbol, inside())
    const named = draft.isNamed ? draft : { ...draft, name: symbol.name, at: symbol.at }
    const parts = [...draft.parts, { name: symbol.name, at: symbol.at, isBranch: false }]
    return read({ ...reader, definition: symbol }, body, { ...scope, names: inner.names }, { ...named, parts })
  }
  // A condition that compares the two states.
  return [condition(translator.formula(node, inside()))]
}

/** The steps of `Init` (without `isAction`) or `Next`. `state` has the current values of the variables. */
export const readSteps = (reader: Reader, formula: Expr, state: State): readonly Step[] => {
  const start = reader.isAction ? "Next" : "Init"
  const first: Draft = {
    name: start,
    at: formula.at,
    parts: [],
    parameters: [],
    choices: [],
    conditions: [],
    next: new Map(),
    uses: [],
    isNamed: !reader.isAction,
  }
  const scope: Scope = { state, next: null, names: new Map() }
  return read(reader, formula, scope, first).map((draft) => {
    const { name, at, parameters, choices, conditions, next } = draft
    const parts = draft.parts.length > 0 ? draft.parts : [{ name, at, isBranch: false }]
    const missing = [...reader.types.keys()].find((each) => !next.has(each))
    if (missing !== undefined) throw wrong(at, `${name} gives no value to ${missing}`, reader.isAction ? `Add UNCHANGED ${missing}.` : null)
    return { name, at, parts, parameters, choices, condition: and(conditions), next, frozen: frozenIn(draft) }
  })
}
