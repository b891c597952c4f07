/** Converts the cause of a violation to the form in which a page shows it. */
import type { Formula } from "../../viewer/run.ts"
import type { Cause } from "../src/explanation/cause.ts"

/** The part of the formula that decides its value, with the values that it has. */
export const formulaOf = ({ text, isTrue, bindings, values, within }: Cause): Formula => ({
  text,
  value: isTrue,
  parts: [...bindings, ...values].map((each) => ({ text: `${each.text} = ${each.value}` })),
  within,
})
