// Checks the temporal properties of a model: searches the state graph for a behaviour that is fair and violates a property.
import type { Counts, Guard } from "../explore/guard.ts"
import type { Model } from "../model/model.ts"
import type { StateSet } from "../store/state-set.ts"
import type { Arena } from "./arena.ts"
import { CycleSearch } from "./cycles.ts"
import { Evaluator } from "./evaluator.ts"
import { FullExploration, type Exploration } from "./exploration.ts"
import { factsAfterExpansion } from "./facts.ts"
import { Instantiation, joined } from "./formula.ts"
import { shortestLasso } from "./lasso.ts"
import { patternsOf } from "./pattern.ts"
import type { Pattern } from "./pattern.ts"
import { productOf } from "./product.ts"
import { regionOf } from "./region.ts"
import type { TemporalRoles } from "./template.ts"
import type { Lasso, LivenessViolation } from "./violation.ts"

/** The amount of work between two checks of the limits. */
const slice = 256

/** The time of the first check during a search, in milliseconds, which is also the shortest time between two checks. */
const firstCheckMs = 3000

/** The first check comes earlier at this number of expanded states, because a fast search could collect more than a check can hold. */
const firstCheckStates = 1_000_000

/** After a check, the search continues for at least this number of times as long. */
const pauseFactor = 10

/** The temporal properties of one model. */
export class Liveness {
  readonly #model: Model
  readonly #instantiation: Instantiation
  /** For each property, the patterns of the behaviours that are fair and violate it. */
  readonly #violations: readonly { readonly name: string; readonly patterns: readonly Pattern[] }[]
  /** With a VIEW or SYMMETRY, the check explores the states again. Null if it uses those of the search. */
  readonly #full: FullExploration | null
  /** The values of predicates stay known from one check to the next. */
  #evaluator: Evaluator | null = null
  #isChecking = false
  #nextCheckMs = firstCheckMs
  /** The number of states whose steps the last check has covered. */
  checkedStates = 0

  /** @throws TlaError if a formula cannot be checked */
  constructor(model: Model, { fairness, properties }: TemporalRoles) {
    this.#model = model
    this.#instantiation = new Instantiation(model.program, (value) => model.valueTable.encode(value))
    const fair = fairness.map((each) => this.#instantiation.formula(each, false))
    this.#violations = properties.map(({ name, formula }) => ({
      name,
      patterns: patternsOf(joined("and", [...fair, this.#instantiation.formula(formula, true)])),
    }))
    this.#full = model.roles.view === null && model.roles.symmetry === null ? null : new FullExploration(model)
  }

  /** Names the properties that no behaviour can violate, and says that the check does not use the SYMMETRY of the configuration. */
  get warnings(): readonly string[] {
    const canFail = new Set(this.#violations.flatMap(({ name, patterns }) => (patterns.length === 0 ? [] : [name])))
    const empty = [...new Set(this.#violations.map(({ name }) => name))].filter((name) => !canFail.has(name))
    const count = this.#full?.store.count ?? 0
    return [
      ...empty.map((name) => `the temporal property '${name}' is true for every behaviour, so its check says nothing`),
      ...(this.#model.roles.symmetry === null || count === 0
        ? []
        : [`the temporal properties are checked without SYMMETRY, in ${count} states`]),
    ]
  }

  /** The state in which a predicate is evaluated. Null outside of a check. */
  get evaluated(): { readonly store: StateSet; readonly state: number } | null {
    return this.#isChecking && this.#evaluator !== null
      ? { store: this.#evaluator.exploration.store, state: this.#evaluator.current }
      : null
  }

  /** True if a check during the search would not make it much slower. */
  isDue(guard: Guard, expanded: number): boolean {
    const isFirst = this.#nextCheckMs === firstCheckMs
    return guard.elapsedMs >= this.#nextCheckMs || (isFirst && expanded >= firstCheckStates)
  }

  /** Like `check`, but for the states that the search has expanded so far. */
  checkDuringSearch(found: Exploration, guard: Guard, counts: Counts): LivenessViolation | null {
    const started = guard.elapsedMs
    const violation = this.check(found, guard, counts, counts.expanded)
    const finished = guard.elapsedMs
    this.#nextCheckMs = finished + Math.max(firstCheckMs, pauseFactor * (finished - started))
    return violation
  }

  /**
   * Returns a shortest violation of the first violated property, or null. `found` contains the states and steps of the search. With a VIEW or
   * SYMMETRY, the check explores up to `end` states again.
   *
   * @throws Stopped if a limit is reached
   */
  check(found: Exploration, guard: Guard, counts: Counts, end = Number.POSITIVE_INFINITY): LivenessViolation | null {
    this.#full?.advance(end, (expanded, distinct) => {
      if (expanded % slice === 0) guard.pause({ ...counts, expanded, distinct })
    })
    const exploration = this.#full ?? found
    const { context } = this.#model
    const { run } = context
    if (run !== null) context.run = factsAfterExpansion(run, exploration.store, () => this.#evaluator?.current ?? 0)
    try {
      const violation = this.violationIn(exploration, (work) => {
        if (work % slice === 0) guard.pauseAfterSearch(counts, work)
      })
      this.checkedStates = exploration.graph.sources
      return violation
    } finally {
      context.run = run
    }
  }

  /** Like `check`, but only for these states and steps. `onWork` is called frequently, with the number of its calls. */
  violationIn(exploration: Exploration, onWork: (work: number) => void): LivenessViolation | null {
    if (this.#evaluator?.exploration !== exploration) this.#evaluator = new Evaluator(this.#model, exploration, this.#instantiation.atoms)
    const evaluator = this.#evaluator
    evaluator.begin(onWork)
    this.#isChecking = true
    let shortest: LivenessViolation | null = null
    for (const { name, patterns } of this.#violations) {
      // A property can have several parts.
      if (shortest !== null && shortest.property !== name) break
      for (const pattern of patterns) {
        const lasso = this.#search(pattern, evaluator, exploration)
        if (lasso !== null && (shortest === null || lasso.states.length < shortest.states.length))
          shortest = { ...lasso, property: name, store: exploration.store }
      }
    }
    this.#isChecking = false
    return shortest
  }

  #search(pattern: Pattern, evaluator: Evaluator, { store, graph, initialCount }: Exploration): Lasso | null {
    const arena: Arena = (pattern.rest === null ? regionOf : productOf)(pattern, graph, evaluator, initialCount)
    const components = new CycleSearch(arena, pattern, evaluator).run(pattern.persistent)
    return components.length === 0 ? null : shortestLasso(arena, pattern, components, evaluator, store, graph.sources)
  }
}
