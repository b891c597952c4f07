/** The variables that an expression reads, and functions that classify the expression, such as `isConstant`. */

/**
 * The result of analysing an expression. `current` and `next` are the variables that the expression reads in the current and in the next
 * state, as bit sets of variable numbers. `impure` is true if the expression uses an operator that must be evaluated at each use, such as
 * TLCGet or Print. `random` is true if the expression makes a random choice (RandomElement).
 */
export type Usage = {
  readonly current: bigint
  readonly next: bigint
  readonly temporal: boolean
  readonly impure: boolean
  readonly random: boolean
}

/** The usage of an expression without variables. */
export const nothing: Usage = { current: 0n, next: 0n, temporal: false, impure: false, random: false }

/** The usage of an expression with two parts. */
export const join = (a: Usage, b: Usage): Usage =>
  a === nothing
    ? b
    : b === nothing
      ? a
      : {
          current: a.current | b.current,
          next: a.next | b.next,
          temporal: a.temporal || b.temporal,
          impure: a.impure || b.impure,
          random: a.random || b.random,
        }

/** A text that is equal for equal usages. */
export const usageKey = ({ current, next, temporal, impure, random }: Usage): string =>
  `reads ${current} ${next}${temporal ? " temporal" : ""}${impure ? " impure" : ""}${random ? " random" : ""}`

/** True if the expression has the same value in every state. */
export const isConstant = (usage: Usage): boolean =>
  usage.current === 0n && usage.next === 0n && !usage.temporal && !usage.impure && !usage.random

/** True if a definition without parameters is evaluated only once. As in TLC, that includes definitions that make a random choice. */
export const isEvaluatedOnce = (usage: Usage): boolean => isConstant({ ...usage, random: false })

/** True if the expression refers to the next state. */
export const isAction = (usage: Usage): boolean => usage.next !== 0n
