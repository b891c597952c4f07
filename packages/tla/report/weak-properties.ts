/** Recognizes the properties that a search has hardly checked. */
import { modelOf, type Spec } from "../src/spec.ts"

/** True for the warnings of `weakProperty`. */
export const isAboutWeakProperty = (warning: string): boolean =>
  / the property '\w+' (?:has no temporal operator|is a part of)/.test(warning)

/** These warnings need no search. */
export const weakPropertiesOf = (spec: Spec): string[] => modelOf(spec).warningLines.filter(isAboutWeakProperty)
