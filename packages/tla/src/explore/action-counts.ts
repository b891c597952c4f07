// Counts the states that each action creates.
import type { Program } from "../compile/program.ts"
import type { ActionCoverage } from "./result.ts"

/** The number of generated states, the number that each subaction created, and the number of those that were new. */
export class ActionCounts {
  readonly #program: Program
  /** The last number is the total. It includes the intermediate states of `A \cdot B`, which belong to no subaction. */
  readonly #generated: Float64Array
  /** The position of the total. */
  readonly #total: number
  readonly #distinct: Float64Array

  constructor(program: Program) {
    this.#program = program
    this.#total = program.subactions.length
    this.#generated = new Float64Array(this.#total + 1)
    this.#distinct = new Float64Array(program.subactions.length)
  }

  /** The number of generated states. */
  get total(): number {
    return this.#generated[this.#total] ?? 0
  }

  /** Counts a state that the subaction created, or an intermediate state. */
  generated(subaction: number | null): void {
    this.#generated[this.#total]! += 1
    if (subaction !== null) this.#generated[subaction]! += 1
  }

  /** Counts a state that was not known before. */
  distinct(subaction: number): void {
    this.#distinct[subaction]! += 1
  }

  /** Copies the numbers of generated states. */
  copyTo(target: Float64Array): void {
    target.set(this.#generated)
  }

  /** A copy of the numbers of generated states in memory that threads can share. */
  sharedCopy(): Float64Array {
    const copy = new Float64Array(new SharedArrayBuffer(this.#generated.byteLength))
    copy.set(this.#generated)
    return copy
  }

  /** Replaces the numbers of generated states by the sum of these numbers. */
  setTo(parts: readonly Float64Array[]): void {
    this.#generated.fill(0)
    for (const part of parts) for (let i = 0; i < part.length; i++) this.#generated[i]! += part[i]!
  }

  /** All counts, for a checkpoint. */
  saved(): { readonly generated: Float64Array; readonly distinct: Float64Array } {
    return { generated: this.#generated.slice(), distinct: this.#distinct.slice() }
  }

  /** Replaces all counts by those of a checkpoint. */
  restore(generated: readonly number[], distinct: readonly number[]): void {
    this.#generated.set(generated)
    this.#distinct.set(distinct)
  }

  /** The counts of all subactions that can create states. */
  coverage(): readonly ActionCoverage[] {
    return this.#program.subactions.flatMap(({ name, at, definedAt, isTaken, isInitial }, i) =>
      isTaken ? [{ name, at, definedAt, isInitial, generated: this.#generated[i] ?? 0, distinct: this.#distinct[i] ?? 0 }] : [],
    )
  }
}

/** The number of steps of each action of the next-state relation. */
export const stepsByAction = (coverage: readonly ActionCoverage[]): ReadonlyMap<string, number> => {
  const steps = new Map<string, number>()
  for (const { name, isInitial, generated } of coverage) if (!isInitial) steps.set(name, (steps.get(name) ?? 0) + generated)
  return steps
}
