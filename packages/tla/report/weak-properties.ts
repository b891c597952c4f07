/** Recognizes the properties that a search has hardly checked. */

/** True for the warnings of `weakProperty`. */
export const isAboutWeakProperty = (warning: string): boolean =>
  / the property '\w+' (?:has no temporal operator|is a part of)/.test(warning)
