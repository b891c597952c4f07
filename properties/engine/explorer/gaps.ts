/** Phrases for the things that an exploration exists for, but lacks. */

/** The gap of a search that has taken none of the `wanted` actions. */
export const unlessTaken = (actions: ReadonlySet<string>, wanted: readonly string[], gap: string): readonly string[] =>
  wanted.some((action) => actions.has(action)) ? [] : [gap]

export const missedActions = (actions: ReadonlySet<string>, required: readonly string[]): readonly string[] =>
  required.flatMap((action) => unlessTaken(actions, [action], `no step takes the action ${action}`))

/** The gaps for the `selected` properties that the search has not checked. */
export const missedProperties = (selected: readonly string[] | undefined, isChecked: (property: string) => boolean): readonly string[] =>
  (selected ?? []).filter((property) => !isChecked(property)).map((property) => `${property} cannot be checked with these options`)
