// Breadth-first search. Visits every reachable state once, level by level, and checks invariants in each state and step
// properties in each step.
import { TlaError, type SourceLocation } from "../error.ts"
import { Checkpoints, type InitialStates, type Position } from "../checkpoint/checkpoints.ts"
import type { LivenessViolation } from "../liveness/violation.ts"
import type { Model } from "../model/model.ts"
import type { Exploration } from "../liveness/exploration.ts"
import { Liveness } from "../liveness/liveness.ts"
import { StateGraph } from "../liveness/state-graph.ts"
import type { Steps, ThreadSearch } from "../parallel/thread-search.ts"
import { Team } from "../parallel/team.ts"
import type { StateSet } from "../store/state-set.ts"
import { DiskError } from "../store/row-store.ts"
import { StateStore } from "../store/state-store.ts"
import type { ActionCounts } from "./action-counts.ts"
import { checkAssumptions, missingBehaviour } from "./assumptions.ts"
import { violationOf } from "./checks.ts"
import { ExpandedValues } from "./expanded-values.ts"
import { Expansion } from "./expansion.ts"
import { Guard, Stopped, type Counts } from "./guard.ts"
import type { CheckOptions, CheckOutcome, CheckResult } from "./result.ts"
import { checkPostcondition } from "./postcondition.ts"
import { provideFacts } from "./search-facts.ts"
import { searchResult } from "./search-result.ts"

/** The number of states that are expanded between two checks of the limits. */
const sliceStates = 256

/** If fewer objects can be released when the memory is full, the search ends. */
const releasedMin = 10_000

/** One search of one model. */
export class Search implements ThreadSearch {
  readonly model: Model
  readonly #options: CheckOptions
  readonly #expansion: Expansion
  readonly #guard: Guard
  /** The check of the temporal properties. Null if there are none. */
  #liveness: Liveness | null = null
  /** The graph to which the search adds its steps, for the liveness check. */
  #graph: StateGraph | null = null
  /** The initial states of the search, also after a recovery. */
  #initial: InitialStates = { generated: 0, distinct: 0 }
  /** Begins anew if the search continues from a checkpoint. */
  #expanded: ExpandedValues
  readonly #checkpoints: Checkpoints | null
  /** The last position with which another search can continue. */
  #position: Position | null = null
  /** The threads that search a level together. Null if this thread searches alone. */
  readonly #team: Team | null
  /** The assumption that is being evaluated. */
  #assumption: { readonly assumption?: SourceLocation } = {}
  #lasso: LivenessViolation | null = null

  constructor(model: Model, options: CheckOptions) {
    this.model = model
    this.#options = options
    const { roles, variables } = model
    const { overflow = null, helpers, checkpoints } = options
    if (overflow !== null) model.valueTable.useDisk(overflow)
    // This changes the numbers of values, so it comes first.
    this.#checkpoints = checkpoints === undefined ? null : new Checkpoints(model, checkpoints)
    this.#expansion = new Expansion(model, { ...options, onInitial: () => this.#pauseInitially() })
    this.#expansion.states = new StateStore(variables.length, {
      keyWidth: this.#expansion.keys.width,
      overflow,
      states: this.#checkpoints?.recoveredStates ?? 0,
      valueBytes: () => model.valueTable.byteEstimate,
    })
    this.#guard = new Guard(options, {
      ownBytes: () => this.states.bytes + model.valueTable.byteEstimate + (this.#graph?.bytes ?? 0),
      release: () => model.valueTable.releaseAll() >= releasedMin,
    })
    this.#expanded = new ExpandedValues(model)
    this.#team = helpers === undefined || roles.symmetry !== null ? null : new Team(this, helpers, overflow)
  }

  /** Searches until all states are expanded, a violation is found, or a limit is reached. */
  run(): CheckResult {
    const { context } = this.model
    context.onPrint = this.#options.onPrint ?? null
    context.isExitRequested = false
    this.#provideFacts()
    try {
      return this.#result(this.#search())
    } catch (error) {
      if (error instanceof Stopped) return this.#endedWith(error.outcome)
      if (error instanceof DiskError) return this.#ended(error.message)
      const explained = this.#expansion.explain(error, this.#evaluated)
      if (!(explained instanceof TlaError)) throw explained
      return this.#result({ _tag: "Failed", error: explained, ...this.#assumption })
    }
  }

  /** The result after Ctrl-C, which can end `run` at any point. */
  interrupted(): CheckResult {
    return this.#ended("interrupted")
  }

  #ended(why: string): CheckResult {
    this.#expansion.reset()
    return this.#endedWith(this.#guard.ended(why, this.#counted(this.states.count - this.#expansion.queue)))
  }

  /** The result of a search that has not expanded all states. Writes a checkpoint, so that another search can continue. */
  #endedWith(outcome: CheckOutcome): CheckResult {
    if (this.#checkpoints?.isWorthwhile(this.#guard.elapsedMs) === true) this.#save()
    return this.#result(outcome)
  }

  #provideFacts(): void {
    provideFacts(this.model, {
      states: () => this.states,
      counts: this.counts,
      expanding: () => this.#expansion.expanding,
      queue: () => this.#expansion.queue,
      initial: () => (this.#expansion.depth === 0 ? this.counts.total : this.#initial.generated),
      elapsedMs: () => this.#guard.elapsedMs,
    })
  }

  #search(): CheckOutcome {
    const assumed = checkAssumptions(this.model, (assumption) => (this.#assumption = { assumption }))
    if (assumed !== null) return assumed
    this.#assumption = {}
    const { checks, keys } = this.#expansion
    const { roles, variables, config } = this.model
    if (!this.model.hasBehavior) {
      if (variables.length > 0 || config.properties.length > 0) throw missingBehaviour(this.model)
      const violated = checks.firstViolated(checks.invariants)
      return violated === null ? checkPostcondition(this.model) : violationOf(this.model, violated)
    }
    if (roles.temporal !== null) {
      this.#liveness = new Liveness(this.model, roles.temporal)
      // With a VIEW or SYMMETRY, the liveness check explores the states again.
      if (keys.width === 0) this.#expansion.steps = this.#graph = new StateGraph()
    }
    const recovered = this.#checkpoints?.restore(this.#expansion, this.#graph) ?? null
    if (recovered === null) {
      const violated = this.#expansion.generateInitial()
      if (violated !== null) return violated
      this.#initial = { generated: this.counts.total, distinct: this.states.count }
      this.#options.onInitialStates?.(this.states.count)
    } else this.#initial = recovered.initial
    const start = recovered ?? { index: 0, levelEnd: this.states.count, depth: 1 }
    this.#expanded = new ExpandedValues(this.model, start.index)
    this.#expansion.expanding = start.index - 1
    this.prepare()
    return this.#expandAll(this.#found(), start) ?? checkPostcondition(this.model)
  }

  /** The states and steps for the liveness check. They grow with the search. */
  #found(): Exploration {
    const expansion = this.#expansion
    return {
      get store() {
        return expansion.states
      },
      graph: this.#graph ?? new StateGraph(),
      initialCount: this.#initial.distinct,
    }
  }

  /** Expands all states, and checks the temporal properties. Null if there is no violation. */
  #expandAll(found: Exploration, start: Pick<Position, "index" | "levelEnd" | "depth">): CheckOutcome | null {
    const { context } = this.model
    const expansion = this.#expansion
    let { levelEnd } = start
    expansion.depth = start.depth
    for (let { index } = start; index < this.states.count; index++) {
      if (index === levelEnd) {
        expansion.depth++
        levelEnd = this.states.count
        while (index < levelEnd && this.#expandTogether(index, levelEnd)) {
          index = levelEnd
          levelEnd = this.states.count
          if (index < levelEnd) expansion.depth++
          if (this.#violatesSoFar(found, index)) return this.#lassoOutcome
          this.#rest(index, levelEnd)
        }
        if (index === levelEnd) break
      }
      if (context.isExitRequested) break
      if (index % sliceStates === 0) {
        this.#rest(index, levelEnd)
        this.pause(index)
        if (this.#violatesSoFar(found, index)) return this.#lassoOutcome
      }
      const outcome = expansion.expand(index)
      if (outcome !== null) return outcome
    }
    // Limits are checked once per slice, so the last slice can exceed the maximum number of states.
    const { maxStates } = this.#options
    const counts = this.#counted(this.states.count)
    const exceeded = maxStates !== undefined && counts.distinct > maxStates ? this.#guard.limitReached(this.#options, counts, false) : null
    if (exceeded !== null) return exceeded
    this.#lasso = this.#liveness?.check(found, this.#guard, counts) ?? null
    const { temporal } = this.model.roles
    if (this.#lasso !== null || this.#options.needsFairBehavior !== true || !temporal?.fairness.length) return this.#lassoOutcome
    // Every fair behaviour violates FALSE.
    const never = new Liveness(this.model, { ...temporal, properties: [{ name: "FALSE", formula: { kind: "or", items: [] } }] })
    return never.check(found, this.#guard, counts) === null
      ? { _tag: "NotFinished", reason: "no behaviour satisfies the SPECIFICATION, so every liveness property holds" }
      : null
  }

  /** Checks the temporal properties in the expanded states, if it is time. With `onViolated`, they are only checked at the end. */
  #violatesSoFar(found: Exploration, expanded: number): boolean {
    if (this.#options.onViolated !== undefined || this.#liveness?.isDue(this.#guard, expanded) !== true) return false
    this.#lasso = this.#liveness.checkDuringSearch(found, this.#guard, this.#counted(expanded))
    this.prepare()
    return this.#lasso !== null
  }

  /** Writes a checkpoint if it is time. All states before `index` are expanded. */
  #rest(index: number, levelEnd: number): void {
    const checkpoints = this.#checkpoints
    if (checkpoints === null) return
    this.#position = checkpoints.position(this.#expansion, index, levelEnd)
    if (checkpoints.isDue(this.#guard.elapsedMs)) this.#save()
  }

  #save(): void {
    if (this.#position === null) return
    this.#checkpoints?.save(this.#expansion, this.#graph, this.#position, this.#initial, () => this.#guard.elapsedMs)
    this.#team?.onCheckpoint()
  }

  get #lassoOutcome(): CheckOutcome | null {
    return this.#lasso === null ? null : { _tag: "PropertyViolated", name: this.#lasso.property }
  }

  /** Expands the states of a level with several threads. Returns false if this thread must expand them alone. */
  #expandTogether(index: number, levelEnd: number): boolean {
    const expansion = this.#expansion
    this.#expanded.release(this.states, index)
    // Other threads change the tables, so an interruption has no position with which a search can continue.
    if (this.#team !== null) this.#position = null
    if (this.#team === null || !this.#team.expandLevel(index, levelEnd, expansion.depth, this.#graph)) return false
    expansion.expanding = levelEnd - 1
    if (this.states.count > levelEnd) expansion.levels = expansion.depth + 1
    return true
  }

  get states(): StateSet {
    return this.#expansion.states
  }

  get steps(): Steps | null {
    return this.#expansion.steps
  }

  get counts(): ActionCounts {
    return this.#expansion.counts
  }

  prepare(): void {
    this.#expansion.prepare()
    this.#provideFacts()
  }

  share(states: StateSet, steps: Steps | null, isShared: boolean): void {
    this.#expansion.states = states
    this.#expansion.steps = steps
    this.#expansion.isShared = isShared
  }

  expandAt(index: number, depth: number): boolean {
    this.#expansion.depth = depth
    try {
      return this.#expansion.expand(index) === null
    } finally {
      this.#expansion.reset()
    }
  }

  pause(expanded: number): void {
    this.model.valueTable.releaseSurplus()
    this.#guard.pause(this.#counted(expanded))
  }

  #pauseInitially(): void {
    const { total } = this.counts
    if (total > 0 && total % sliceStates === 0) this.pause(0)
  }

  #counted(expanded: number): Counts {
    return {
      generated: this.counts.total,
      distinct: this.states.count,
      depth: this.#expansion.depth,
      expanded,
      livenessStates: this.#liveness?.checkedStates ?? null,
    }
  }

  #result(outcome: CheckOutcome): CheckResult {
    const expansion = this.#expansion
    const failedEvaluation = outcome._tag === "Failed" && outcome.error.kind === "evaluation"
    const { store: within, state: last } = this.#evaluated
    return searchResult(this.model, {
      outcome,
      states: this.states,
      end: expansion.violation ?? (failedEvaluation ? { last, successor: expansion.failedState, subaction: -1 } : null),
      within,
      lasso: this.#lasso,
      reported: expansion.checks.reported.values(),
      warnings: this.#liveness?.warnings ?? [],
      generated: this.counts.total,
      queue: expansion.queue,
      diameter: expansion.levels,
      seconds: this.#guard.elapsedMs / 1000,
      coverage: this.counts.coverage(),
    })
  }

  /** The state that was evaluated last. */
  get #evaluated(): { readonly store: StateSet; readonly state: number } {
    return this.#liveness?.evaluated ?? { store: this.states, state: this.#expansion.expanding }
  }
}
