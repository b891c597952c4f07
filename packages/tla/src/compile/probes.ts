// Probes record which expressions a program evaluates, and which parts of actions occur in a step. A program without probes has no code for them.
import type { Expr } from "../syntax/ast.ts"

/** The probes of the expressions that `isObserved` selects. */
export class Probes {
  readonly #isObserved: (expr: Expr) => boolean
  readonly #probes = new Map<Expr, { hasRun: boolean }>()
  readonly #parts = new Map<Expr, { isTaken: boolean; hasEffect?: boolean }>()

  constructor(isObserved: (expr: Expr) => boolean) {
    this.#isObserved = isObserved
  }

  /** The object in which the code of `expr` sets `hasRun`; undefined if `expr` is not observed. */
  of(expr: Expr): object | undefined {
    if (!this.#probes.has(expr) && this.#isObserved(expr)) this.#probes.set(expr, { hasRun: false })
    return this.#probes.get(expr)
  }

  /** Undefined if the expression has no code of its own, like the variables after UNCHANGED. */
  hasRun(expr: Expr): boolean | undefined {
    return this.#probes.get(expr)?.hasRun
  }

  /** The object in which the code of a part of an action sets `isTaken`. All such parts are observed. */
  ofPart(expr: Expr): object {
    if (!this.#parts.has(expr)) this.#parts.set(expr, { isTaken: false })
    return this.#parts.get(expr)!
  }

  /** The same object for an assignment, whose code also sets `hasEffect`. */
  ofAssignment(expr: Expr): object {
    return Object.assign(this.ofPart(expr), { hasEffect: this.hasEffect(expr) ?? false })
  }

  /** True if the assignment has changed its variable in a step. Undefined for other expressions. */
  hasEffect(expr: Expr): boolean | undefined {
    return this.#parts.get(expr)?.hasEffect
  }

  /** True if the expression has helped to create a state. Undefined if it is no part of an action. */
  isTaken(expr: Expr): boolean | undefined {
    return this.#parts.get(expr)?.isTaken
  }
}
