// Formats texts with the placeholders of Java's String.format, which the modules CSV and IOUtils use.
import { EvaluationFailure } from "../value/failure.ts"

const placeholder = /%(?:(\d+)\$)?(-?)(\d+)?([A-Za-z%])/g

/** Replaces `%s`, `%2$s`, `%-8s`, `%%` and `%n`. */
export const format = (template: string, texts: readonly string[], operator: string): string => {
  let next = 0
  return template.replace(placeholder, (found, position: string | undefined, left: string, width: string | undefined, kind: string) => {
    if (kind === "%") return "%"
    if (kind === "n") return "\n"
    if (kind !== "s" && kind !== "S") throw new EvaluationFailure(`${operator} does not support ${found} in a template; write %s.`)
    const text = texts[position === undefined ? next++ : Number(position) - 1]
    if (text === undefined) throw new EvaluationFailure(`${operator} has no value for ${found} in the template.`)
    const padded = left === "" ? text.padStart(Number(width ?? 0)) : text.padEnd(Number(width ?? 0))
    return kind === "S" ? padded.toUpperCase() : padded
  })
}
