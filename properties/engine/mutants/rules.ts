/** Mutants that replace rules, which are the decisions of a server. src/ itself contains no mutants. */

/** A mutant: the protocol with one injected bug. */
export type RuleMutant<Rules, Bound extends string> = {
  /** The fault in one clause. */
  readonly description: string
  /** The numbers of ZOOKEEPER issues that report this fault in Apache ZooKeeper. */
  readonly issues: readonly number[]
  readonly decorate: (rules: Rules) => Rules
  /** The name of the violated property in the specification; undefined for a control, which violates none. */
  readonly breaks: string | undefined
  /** The smallest bound of an exploration that finds the violation. For a control, the bound that was explored completely. */
  readonly bound: Bound
}

export type Violation<Bound extends string> = readonly [breaks: string | undefined, bound: Bound, ...issues: readonly number[]]

/** Creates a mutant. `change` gets the correct rules, and returns those that it replaces. */
export const ruleMutant = <Rules, Bound extends string>(
  description: string,
  [breaks, bound, ...issues]: Violation<Bound>,
  change: (correct: Rules) => Partial<Rules>,
): RuleMutant<Rules, Bound> => ({ description, issues, breaks, bound, decorate: (rules) => ({ ...rules, ...change(rules) }) })
