// Formulas of first-order logic as immutable trees, and their text in SMT-LIB, the language of solvers.

/** A function of the logic with its arguments. Without arguments, it is a constant or a bound name. A relation has the sort `Bool`. */
export type Call = { readonly kind: "call"; readonly name: string; readonly args: readonly Formula[]; readonly sort: string }

export type Quantified = {
  readonly kind: "all" | "some"
  readonly variables: readonly Call[]
  readonly body: Formula
  /** Lists of terms. The solver uses the formula for the objects of all terms in one of these lists. */
  readonly patterns?: readonly (readonly Formula[])[]
}

/** A formula, or a term such as an element of a constant set. */
export type Formula =
  | { readonly kind: "true" | "false" }
  | Call
  | { readonly kind: "not"; readonly body: Formula }
  | { readonly kind: "and" | "or"; readonly items: readonly Formula[] }
  | { readonly kind: "equal" | "implies"; readonly left: Formula; readonly right: Formula }
  | { readonly kind: "if"; readonly condition: Formula; readonly whenTrue: Formula; readonly whenFalse: Formula }
  | Quantified
  /** The body, with a relation that is true everywhere. The relation tells the solver about the objects of the body. */
  | { readonly kind: "marked"; readonly mark: Call; readonly body: Formula }

export const yes: Formula = { kind: "true" }
export const no: Formula = { kind: "false" }

/** Applies a function. */
export const call = (name: string, args: readonly Formula[], sort: string): Call => ({ kind: "call", name, args, sort })

const isSame = (a: Formula, b: Formula): boolean =>
  a === b || (a.kind === "call" && b.kind === "call" && a.name === b.name && a.args.every((arg, index) => isSame(arg, b.args[index] ?? no)))

/** Negates a formula. Like the following functions, it simplifies the result. */
export const not = (body: Formula): Formula =>
  body.kind === "true" ? no : body.kind === "false" ? yes : body.kind === "not" ? body.body : { kind: "not", body }

const joined = (kind: "and" | "or", items: readonly Formula[]): Formula => {
  const [unit, zero] = kind === "and" ? [yes, no] : [no, yes]
  const flat = items.flatMap((item) => (item.kind === kind ? item.items : item.kind === unit.kind ? [] : [item]))
  if (flat.some((item) => item.kind === zero.kind)) return zero
  return flat.length > 1 ? { kind, items: flat } : (flat[0] ?? unit)
}

/** Connects formulas. */
export const and = (items: readonly Formula[]): Formula => joined("and", items)
export const or = (items: readonly Formula[]): Formula => joined("or", items)
export const equal = (left: Formula, right: Formula): Formula => (isSame(left, right) ? yes : { kind: "equal", left, right })

/** True if the second formula follows from the first. */
export const implies = (left: Formula, right: Formula): Formula =>
  left.kind === "true" ? right : left.kind === "false" || right.kind === "true" ? yes : { kind: "implies", left, right }

/** True if both formulas are true, or none. */
export const equivalent = (left: Formula, right: Formula): Formula => and([implies(left, right), implies(right, left)])

/** IF … THEN … ELSE. */
export const choose = (condition: Formula, whenTrue: Formula, whenFalse: Formula): Formula => {
  if (condition.kind === "true") return whenTrue
  if (condition.kind === "false") return whenFalse
  if (whenTrue.kind === "true") return or([condition, whenFalse])
  if (whenTrue.kind === "false") return and([not(condition), whenFalse])
  if (whenFalse.kind === "false") return and([condition, whenTrue])
  if (whenFalse.kind === "true") return implies(condition, whenTrue)
  return { kind: "if", condition, whenTrue, whenFalse }
}

const quantified = (kind: "all" | "some", variables: readonly Call[], body: Formula): Formula =>
  variables.length === 0 || body.kind === "true" || body.kind === "false" ? body : { kind, variables, body }

/** Quantifies over all elements of the sorts of the variables. */
export const all = (variables: readonly Call[], body: Formula): Formula => quantified("all", variables, body)
export const some = (variables: readonly Call[], body: Formula): Formula => quantified("some", variables, body)

/** The direct parts of a formula. */
export const partsOf = (formula: Formula): readonly Formula[] => {
  switch (formula.kind) {
    case "true":
    case "false":
      return []
    case "call":
      return formula.args
    case "and":
    case "or":
      return formula.items
    case "equal":
    case "implies":
      return [formula.left, formula.right]
    case "if":
      return [formula.condition, formula.whenTrue, formula.whenFalse]
    case "marked":
      return [formula.mark, formula.body]
    case "not":
    case "all":
    case "some":
      return [formula.body]
  }
}

/** The same formula with changed parts, simplified. */
export const withParts = (formula: Formula, change: (part: Formula) => Formula): Formula => {
  switch (formula.kind) {
    case "true":
    case "false":
      return formula
    case "call":
      return formula.args.length === 0 ? formula : { ...formula, args: formula.args.map(change) }
    case "not":
      return not(change(formula.body))
    case "and":
    case "or":
      return joined(formula.kind, formula.items.map(change))
    case "equal":
      return equal(change(formula.left), change(formula.right))
    case "implies":
      return implies(change(formula.left), change(formula.right))
    case "if":
      return choose(change(formula.condition), change(formula.whenTrue), change(formula.whenFalse))
    case "marked":
      return { ...formula, body: change(formula.body) }
    case "all":
    case "some":
      return quantified(formula.kind, formula.variables, change(formula.body))
  }
}

/** Replaces free names by terms without bound names. A copy of a quantifier can be inside of itself, and then keeps its own names. */
export const replace = (formula: Formula, values: ReadonlyMap<string, Formula>): Formula => {
  if (formula.kind === "call" && formula.args.length === 0) return values.get(formula.name) ?? formula
  const bound = formula.kind === "all" || formula.kind === "some" ? formula.variables.filter(({ name }) => values.has(name)) : []
  const free = bound.length === 0 ? values : new Map([...values].filter(([name]) => !bound.some((each) => each.name === name)))
  return withParts(formula, (part) => replace(part, free))
}

/**
 * The name in SMT-LIB. The dot separates it from names that the solver defines itself, such as `select`. Operators such as `\prec` and `||`
 * contain characters that SMT-LIB does not allow.
 */
const quoted = (name: string): string => `|.${name.replaceAll("|", "{bar}").replaceAll("\\", "{backslash}")}|`

const sortText = (sort: string): string => (sort === "Bool" ? sort : quoted(sort))

/** The formula in SMT-LIB. */
export const textOf = (formula: Formula): string => {
  switch (formula.kind) {
    case "true":
    case "false":
      return formula.kind
    case "call":
      return formula.args.length === 0 ? quoted(formula.name) : `(${quoted(formula.name)} ${formula.args.map(textOf).join(" ")})`
    case "not":
      return `(not ${textOf(formula.body)})`
    case "and":
    case "or":
      return `(${formula.kind} ${formula.items.map(textOf).join(" ")})`
    case "equal":
      return `(= ${textOf(formula.left)} ${textOf(formula.right)})`
    case "implies":
      return `(=> ${textOf(formula.left)} ${textOf(formula.right)})`
    case "if":
      return `(ite ${textOf(formula.condition)} ${textOf(formula.whenTrue)} ${textOf(formula.whenFalse)})`
    case "marked":
      return textOf(and([formula.mark, formula.body]))
    case "all":
    case "some": {
      const { variables, body, patterns = [] } = formula
      const bound = variables.map(({ name, sort }) => `(${quoted(name)} ${sortText(sort)})`).join(" ")
      const used = patterns.map((terms) => `:pattern (${terms.map(textOf).join(" ")})`).join(" ")
      return `(${formula.kind === "all" ? "forall" : "exists"} (${bound}) ${used === "" ? textOf(body) : `(! ${textOf(body)} ${used})`})`
    }
  }
}

/** The declarations of all functions in these formulas, except of the names in `known`. */
export const declarations = (formulas: readonly Formula[], known: ReadonlySet<string> = new Set()): readonly string[] => {
  const declared = new Map<string, string>()
  const visit = (formula: Formula, bound: ReadonlySet<string>): void => {
    if (formula.kind === "call" && !bound.has(formula.name) && !declared.has(formula.name)) {
      const { name, args, sort } = formula
      // A function is declared after the arguments of its first use, which have a sort if they are not formulas.
      const sorts = args.map((arg) => sortText(sortOf(arg))).join(" ")
      declared.set(name, `(declare-fun ${quoted(name)} (${sorts}) ${sortText(sort)})`)
    }
    const isQuantified = formula.kind === "all" || formula.kind === "some"
    const inner = isQuantified ? new Set([...bound, ...formula.variables.map(({ name }) => name)]) : bound
    for (const part of partsOf(formula)) visit(part, inner)
    if (isQuantified) for (const terms of formula.patterns ?? []) for (const term of terms) visit(term, inner)
  }
  for (const formula of formulas) visit(formula, known)
  return [...declared.values()]
}

/** The sort of a term, or `Bool`. */
const sortOf = (term: Formula): string => (term.kind === "call" ? term.sort : term.kind === "if" ? sortOf(term.whenTrue) : "Bool")
