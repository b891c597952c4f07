// The text for the part of a formula that is false.
import type { SourceLocation } from "../error.ts"
import type { Cause } from "./cause.ts"

/** The longest value that is shown in full. */
const longestValue = 200

const shortened = (text: string): string => (text.length <= longestValue ? text : `${text.slice(0, longestValue)}…`)

const usualPlace = ({ file, line, column }: SourceLocation): string => `${file}:${line}:${column}`

/** Lines that follow the name of the violated property. Empty if the cause is unknown. */
export const causeLines = (cause: Cause | null, placeOf = usualPlace): readonly string[] => {
  if (cause === null) return []
  const { at, text, isTrue, bindings, values } = cause
  const known = [...bindings, ...values].map((each) => `    ${each.text} = ${shortened(each.value)}`)
  return [`  ${placeOf(at)}: this part is ${isTrue ? "true" : "false"}: ${text}`, ...known]
}
