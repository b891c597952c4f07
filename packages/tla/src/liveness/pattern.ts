// Describes the behaviours that violate a property as a list of patterns. Each pattern consists of conditions that the search for cycles can
// test directly, and of a formula for which it needs an automaton.
import { TlaError } from "../error.ts"
import { joined, modal } from "./formula.ts"
import type { Literal, TemporalFormula } from "./formula.ts"

/** A disjunction of literals. */
export type Clause = readonly Literal[]

/**
 * A condition of a cycle: one of the literals `anyOf` is true in some step of the cycle, or all literals `unless` are true in every step of
 * it. Weak fairness needs only `anyOf`: the action is disabled or taken. Strong fairness has `unless`: the action is never enabled.
 */
export type Recurrence = { readonly anyOf: Clause; readonly unless: readonly Literal[] | null }

/** A set of behaviours. Each of them begins with steps that satisfy `first`, `throughout` and `rest`, and ends in a cycle. */
export type Pattern = {
  /** True if the conditions apply from any reachable state, and not only from an initial one. */
  readonly fromAnywhere: boolean
  /** Clauses that the first state satisfies. */
  readonly first: readonly Clause[]
  /** Clauses that every state satisfies. */
  readonly throughout: readonly Clause[]
  /** Other temporal conditions; null if there are none. They contain no actions. */
  readonly rest: TemporalFormula | null
  /** Literals that are true in every step of the cycle. */
  readonly persistent: readonly Literal[]
  readonly recurring: readonly Recurrence[]
}

/** The number of patterns above which a formula is refused. */
const patternsMax = 100_000

type Conjuncts = readonly TemporalFormula[]

/**
 * The patterns that together describe all behaviours with this formula.
 *
 * @throws TlaError if the formula uses an action in a way that TLC does not check either
 */
export const patternsOf = (formula: TemporalFormula): readonly Pattern[] =>
  disjuncts(formula).flatMap((conjuncts) => {
    const { others } = sorted(conjuncts)
    for (const other of others) refuseActions(other)
    const spread = others.map(distributed)
    return disjuncts(joined("and", [...conjuncts.filter((each) => !others.includes(each)), ...spread])).flatMap((each) =>
      patterns(each, false),
    )
  })

const patterns = (conjuncts: Conjuncts, fromAnywhere: boolean): readonly Pattern[] => {
  const { persistent, recurring, others } = sorted(conjuncts)
  const [only] = others
  // The conditions of the cycle do not depend on the first steps. So `<>F` means that the behaviours satisfy F from any reachable state.
  if (others.length === 1 && only?.kind === "eventually") {
    return disjuncts(only.body)
      .flatMap((inner) => patterns(inner, true))
      .map((each) => ({ ...each, persistent: [...persistent, ...each.persistent], recurring: [...recurring, ...each.recurring] }))
  }
  const first: Clause[] = []
  const throughout: Clause[] = []
  const rest: TemporalFormula[] = []
  for (const other of others) {
    const clauses = clausesOf(other)
    const always = other.kind === "always" ? clausesOf(other.body) : null
    if (clauses !== null) first.push(...clauses)
    else if (always !== null) throughout.push(...always)
    else rest.push(other)
  }
  return [{ fromAnywhere, first, throughout, rest: rest.length === 0 ? null : joined("and", rest), persistent, recurring }]
}

/** Separates the conjuncts that are conditions of the cycle from the others. */
const sorted = (
  conjuncts: Conjuncts,
): { readonly persistent: readonly Literal[]; readonly recurring: readonly Recurrence[]; readonly others: Conjuncts } => {
  const persistent: Literal[] = []
  const recurring: Recurrence[] = []
  const others: TemporalFormula[] = []
  for (const conjunct of conjuncts) {
    const literals = persistence(conjunct)
    const recurrence = literals === null ? recurrenceOf(conjunct) : null
    if (literals !== null) persistent.push(...literals)
    else if (recurrence !== null) recurring.push(recurrence)
    else others.push(conjunct)
  }
  return { persistent, recurring, others }
}

/** An equivalent formula in which `[]` is not applied to conjunctions, and `<>` not to disjunctions, as far as possible. */
const distributed = (formula: TemporalFormula): TemporalFormula => {
  if (formula.kind === "and" || formula.kind === "or") return joined(formula.kind, formula.items.map(distributed))
  if (formula.kind !== "always" && formula.kind !== "eventually") return formula
  const { kind } = formula
  const body = distributed(formula.body)
  const [same, other, dual] = kind === "always" ? (["and", "or", "eventually"] as const) : (["or", "and", "always"] as const)
  if (body.kind === same)
    return joined(
      same,
      body.items.map((item) => modal(kind, item)),
    )
  if (body.kind !== other || !body.items.every((item) => item.kind === dual)) return modal(kind, body)
  // `[](<>a \/ <>b)` is `[]<>(a \/ b)`, and `<>([]a /\ []b)` is `<>[](a /\ b)`.
  return modal(
    kind,
    modal(
      dual,
      joined(
        other,
        body.items.map((item) => (item.kind === dual ? item.body : item)),
      ),
    ),
  )
}

/** The disjunctive normal form of a formula. Does not look into temporal operators, and keeps disjunctions that are a `Recurrence`. */
const disjuncts = (formula: TemporalFormula): readonly Conjuncts[] => {
  if (formula.kind === "constant") return formula.value ? [[]] : []
  if (formula.kind === "or" && recurrenceOf(formula) === null && clausesOf(formula) === null) return formula.items.flatMap(disjuncts)
  if (formula.kind !== "and") return [[formula]]
  return formula.items.reduce<readonly Conjuncts[]>(
    (all, item) => {
      const parts = disjuncts(item)
      if (all.length * parts.length > patternsMax)
        throw new TlaError(
          "semantic",
          "a temporal property has too many combinations of conditions",
          null,
          "Check its parts as separate properties.",
        )
      return all.flatMap((conjuncts) => parts.map((part) => [...conjuncts, ...part]))
    },
    [[]],
  )
}

/** The literals of `<>[](a /\ b /\ …)`; null for other formulas. */
const persistence = (formula: TemporalFormula): readonly Literal[] | null => {
  if (formula.kind !== "eventually" || formula.body.kind !== "always") return null
  const { body } = formula.body
  const items = body.kind === "and" ? body.items : [body]
  return items.every((item) => item.kind === "literal") ? items : null
}

/** `[]<>(a \/ b \/ …)`, or a disjunction of such formulas and at most one `<>[](c /\ d /\ …)`; null for other formulas. */
const recurrenceOf = (formula: TemporalFormula): Recurrence | null => {
  const items = formula.kind === "or" ? formula.items : [formula]
  const anyOf: Literal[] = []
  let unless: readonly Literal[] | null = null
  for (const item of items) {
    const literals = persistence(item)
    if (literals !== null) {
      if (unless !== null) return null
      unless = literals
      continue
    }
    if (item.kind !== "always" || item.body.kind !== "eventually") return null
    const { body } = item.body
    const parts = body.kind === "or" ? body.items : [body]
    if (!parts.every((part) => part.kind === "literal")) return null
    anyOf.push(...parts)
  }
  return { anyOf, unless }
}

/** The clauses of a formula without temporal operators, if it is a conjunction of disjunctions of literals; otherwise null. */
const clausesOf = (formula: TemporalFormula): readonly Clause[] | null => {
  const clauses = (formula.kind === "and" ? formula.items : [formula]).map((item) => (item.kind === "or" ? item.items : [item]))
  return clauses.every((clause): clause is Literal[] => clause.every((item) => item.kind === "literal")) ? clauses : null
}

const refuseActions = (formula: TemporalFormula): void => {
  switch (formula.kind) {
    case "constant":
      return
    case "literal":
      if (!formula.atom.isAction) return
      throw new TlaError(
        "semantic",
        "an action is used in a temporal formula that cannot be checked",
        formula.atom.at,
        "Actions are allowed in WF_v(A), SF_v(A), [][A]_v, <>[][A]_v and []<><<A>>_v, and in combinations of these formulas with /\\, \\/, ~ and =>.",
      )
    case "and":
    case "or":
      for (const item of formula.items) refuseActions(item)
      return
    case "always":
    case "eventually":
      refuseActions(formula.body)
  }
}
