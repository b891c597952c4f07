/** The steps of a counterexample, in the same form for every engine. */

/** One state of a counterexample, and the action that led to it. Values are TLA+ text as TLC prints it. */
export type Step = {
  /** The name of the action; null for an initial state. */
  readonly action: string | null
  /** Empty for TLC 2.18 and 2.19, which do not report parameters. */
  readonly parameters: readonly { readonly name: string; readonly value: string }[]
  readonly state: readonly (readonly [variable: string, value: string])[]
  /**
   * Describes how a liveness counterexample continues for ever, such as "back to step 2". Only the last entry of such a counterexample has
   * this field, and the `state` of that entry is empty.
   */
  readonly loop?: string
}

/** Formats an action, such as `Receive(s1, s2)`, or `Init` for an initial state. */
export const actionText = (step: Step): string => {
  if (step.loop !== undefined) return step.loop
  if (step.action === null) return "Init"
  if (step.parameters.length === 0) return step.action
  return `${step.action}(${step.parameters.map((parameter) => parameter.value).join(", ")})`
}
