// Tells the solver when to use a fact with quantifiers.
//
// A fact `A /\ B => C` about all objects becomes a rule: if the solver knows the terms of A and B for some objects, it adds C for them. These terms
// are the pattern of the fact. A *mark* is a relation that is true everywhere. With a mark in its pattern, a rule is used for the objects that a goal
// names.
import { all, and, call, implies, no, not, or, partsOf, some, textOf, withParts, type Call, type Formula } from "./logic.ts"
import { orderOf } from "./value.ts"

/** The mark of an object. */
export const markOf = (object: Call): Call => call(`a ${object.sort}`, [object], "Bool")

/** For all variables: if all conditions are true, one of the results is true. */
type Rule = { readonly variables: readonly Call[]; readonly conditions: readonly Formula[]; readonly results: readonly Formula[] }

/** The names of the constants and bound names in a formula. */
const namesIn = (formula: Formula): ReadonlySet<string> =>
  formula.kind === "call" && formula.args.length === 0
    ? new Set([formula.name])
    : new Set(partsOf(formula).flatMap((part) => [...namesIn(part)]))

const isTerm = (formula: Formula): formula is Call => formula.kind === "call" && formula.args.every((arg) => isTerm(arg))

const isOrder = ({ name, args }: Call): boolean => args[0]?.kind === "call" && name === orderOf(args[0].sort)

/** All terms with arguments in a formula that contain no bound name of an inner quantifier. */
const termsIn = (formula: Formula, inner: ReadonlySet<string> = new Set()): readonly Call[] => {
  const isQuantified = formula.kind === "all" || formula.kind === "some"
  const bound = isQuantified ? new Set([...inner, ...formula.variables.map(({ name }) => name)]) : inner
  const isUsable = isTerm(formula) && formula.args.length > 0 && ![...namesIn(formula)].some((name) => bound.has(name))
  return [...(isUsable ? [formula] : []), ...partsOf(formula).flatMap((part) => termsIn(part, bound))]
}

/** Chooses terms that together contain all names in `wanted`, as far as possible. Removes these names from `wanted`. */
const cover = (wanted: Set<string>, terms: readonly Call[]): readonly Call[] => {
  const chosen: Call[] = []
  const gain = (term: Call): number => [...namesIn(term)].filter((name) => wanted.has(name)).length
  for (;;) {
    const [best] = terms
      .map((term) => ({ term, gain: gain(term), length: textOf(term).length }))
      .filter((each) => each.gain > 0)
      .toSorted((a, b) => b.gain - a.gain || a.length - b.length)
    if (best === undefined) return chosen
    chosen.push(best.term)
    for (const name of namesIn(best.term)) wanted.delete(name)
  }
}

/** More patterns would make the solver slower. */
const alternativesMax = 4

/** The patterns of a rule. */
const patternsOf = ({ variables, conditions, results }: Rule): readonly (readonly Call[])[] => {
  const wanted = new Set(variables.map(({ name }) => name))
  const marksOf = (names: Iterable<string>): readonly Call[] =>
    [...names].flatMap((name) => variables.filter((variable) => variable.name === name).map(markOf))
  const chosen = cover(
    wanted,
    conditions.filter(isTerm).filter((term) => term.args.length > 0 && !isOrder(term)),
  )
  const [first] = wanted
  if (first === undefined) return [chosen]
  const terms = [...conditions, ...results].flatMap((part) => termsIn(part))
  const functions = terms.filter(({ sort }) => sort !== "Bool")
  // Several functions can have the first open name as an argument. Each of them gives a pattern.
  const alternatives = new Map(
    functions
      .filter((term) => namesIn(term).has(first) && term.args.every((arg) => arg.kind === "call" && arg.args.length === 0))
      .map((term) => [textOf(term), term]),
  )
  if (alternatives.size > 0)
    return [...alternatives.values()].slice(0, alternativesMax).map((term) => {
      const open = [...wanted].filter((name) => !namesIn(term).has(name))
      const others = open.flatMap((name) => {
        const other = [...functions, ...terms].find((candidate) => namesIn(candidate).has(name))
        return other === undefined ? marksOf([name]) : [other]
      })
      return [...chosen, term, ...others]
    })
  const others = cover(
    wanted,
    terms.filter((term) => !isOrder(term)),
  )
  return [[...chosen, ...others, ...marksOf(wanted)]]
}

/** Divides a fact into rules. */
const rulesOf = (formula: Formula, rule: Rule): readonly Rule[] => {
  /** Adds conditions, and continues with the rest of the formula. */
  const given = ([first, ...more]: readonly Formula[], rest: Formula, known: Rule): readonly Rule[] => {
    if (first === undefined) return rulesOf(rest, known)
    switch (first.kind) {
      case "and":
        return given([...first.items, ...more], rest, known)
      case "or":
        return first.items.flatMap((item) => given([item, ...more], rest, known))
      case "some":
        return given([first.body, ...more], rest, { ...known, variables: [...known.variables, ...first.variables] })
      case "not":
        return given(more, rest, { ...known, results: [...known.results, first.body] })
      default:
        return given(more, rest, { ...known, conditions: [...known.conditions, first] })
    }
  }
  switch (formula.kind) {
    case "all":
      return rulesOf(formula.body, { ...rule, variables: [...rule.variables, ...formula.variables] })
    case "and":
      return formula.items.flatMap((item) => rulesOf(item, rule))
    case "implies":
      return given([formula.left], formula.right, rule)
    case "not":
      return given([formula.body], no, rule)
    case "or": {
      const denied = formula.items.flatMap((item) => (item.kind === "not" ? [item.body] : []))
      return given(denied, no, { ...rule, results: [...rule.results, ...formula.items.filter(({ kind }) => kind !== "not")] })
    }
    case "false":
      return [rule]
    default:
      return [{ ...rule, results: [...rule.results, formula] }]
  }
}

/** The formula without marks. */
export const unmarked = (formula: Formula): Formula => (formula.kind === "marked" ? unmarked(formula.body) : withParts(formula, unmarked))

/** Adds patterns to the quantifiers of a formula, and marks. `holds` is true for a formula that is given, and false for one that is denied. */
export const withPatterns = (formula: Formula, holds: boolean): Formula => {
  switch (formula.kind) {
    case "marked": {
      const body = withPatterns(formula.body, holds)
      return holds ? and([formula.mark, body]) : implies(formula.mark, body)
    }
    case "not":
      return not(withPatterns(formula.body, !holds))
    case "implies":
      return implies(withPatterns(formula.left, !holds), withPatterns(formula.right, holds))
    case "and":
    case "or":
      return { ...formula, items: formula.items.map((item) => withPatterns(item, holds)) }
    case "all":
    case "some": {
      const { kind, variables } = formula
      const body = withPatterns(formula.body, holds)
      const marks = variables.map(markOf)
      // The solver names an object for which the body is true or false. The mark tells the rules about it.
      if ((kind === "all") !== holds)
        return kind === "all" ? all(variables, implies(and(marks), body)) : some(variables, and([...marks, body]))
      const { body: inside } = formula
      const [conditions, results] =
        kind === "all" && inside.kind === "implies"
          ? [inside.left.kind === "and" ? inside.left.items : [inside.left], [inside.right]]
          : [[], [inside]]
      const patterns = patternsOf({ variables, conditions: conditions.map(unmarked), results: results.map(unmarked) })
      // A denied `\E` is also used for all objects that the goal and the step name.
      return { kind, variables, body, patterns: kind === "some" ? [...patterns, marks] : patterns }
    }
    default:
      return formula
  }
}

/** The rules for a fact, with their patterns. */
export const factsOf = (formula: Formula): readonly Formula[] => {
  if (formula.kind === "and") return formula.items.flatMap(factsOf)
  if (formula.kind === "all" && formula.patterns !== undefined) return [formula]
  return rulesOf(formula, { variables: [], conditions: [], results: [] }).map((rule) => {
    const { conditions, results } = rule
    // Two copies of a quantifier have the same names. With one object for both, the rule only says less.
    const variables = [...new Set(rule.variables)]
    const body = implies(and(conditions.map((each) => withPatterns(each, false))), or(results.map((each) => withPatterns(each, true))))
    return variables.length === 0 ? body : { kind: "all", variables, body, patterns: patternsOf({ ...rule, variables }) }
  })
}
