/** Recognizes the properties that a search has hardly checked. */
import { modelOf, type Spec } from "../src/spec.ts"

/** True for the warnings that a property is checked only in the initial states, or is assumed. */
export const isAboutWeakProperty = (warning: string): boolean =>
  / the property '\w+' (?:has no temporal operator|is a part of)/.test(warning)

/** True for the warning about a constant that no module declares. The search then has other bounds than the configuration says. */
export const isAboutUnusedValue = (warning: string): boolean => warning.includes(" no module declares '")

/** The invariant or property that refers to no variable, if the warning is about one. */
export const constantFormulaIn = (warning: string): string | undefined => /'(\w+)' refers to no variable/.exec(warning)?.[1]

/** These warnings need no search. */
export const weakPropertiesOf = (spec: Spec): string[] =>
  modelOf(spec).warningLines.filter(
    (line) => isAboutWeakProperty(line) || isAboutUnusedValue(line) || constantFormulaIn(line) !== undefined,
  )
