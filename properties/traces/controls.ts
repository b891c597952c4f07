/** The variants of the election that violate no safety property, each with the operator of the specification that it replaces. */
const operators = { AdoptEqualVote: "Better", NoFinalizeWait: "Polls", LowestIdWins: "BreaksTie" }

export type Control = keyof typeof operators

export const controlNames = Object.keys(operators) as readonly Control[]

/** Further lines for the configuration of a module that extends ElectionMutants. */
export const replacementsFor = (controls: readonly Control[]): string =>
  Array.from(new Set(controls), (name) => `\nCONSTANT ${operators[name]} <- ${name}`).join("")
