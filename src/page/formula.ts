/** Shows on a page why a formula is false. */
import type { Formula } from "./run.ts"
import type { Cause } from "../../packages/tla/src/index.ts"

/** The part of the formula that decides its value, with the values that it has. */
export const formulaOf = ({ text, isTrue, bindings, values, within }: Cause): Formula => ({
  text,
  value: isTrue,
  parts: [...bindings, ...values].map((each) => ({ text: `${each.text} = ${each.value}` })),
  within,
})
