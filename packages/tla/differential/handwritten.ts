/** The files with hand-written expressions for which tests compare the results of TLC. */

/** Expressions that use some modules, with the canonical text of their values, or `error`. */
export type ExpressionTable = {
  readonly extends: string
  readonly definitions: readonly string[]
  readonly values: Readonly<Record<string, string>>
}

/** The text of a module before its expressions. */
export const frontOf = ({ extends: modules, definitions }: ExpressionTable): string => [`EXTENDS ${modules}`, ...definitions].join("\n")

/** The content of handwritten.tla: helper definitions, a line of dashes, and then the expressions as definitions. */
type Handwritten = { readonly helpers: string; readonly expressions: readonly { readonly name: string; readonly text: string }[] }

/**
 * Divides the file into definitions. A body begins after `==`, and ends on the same line or with the indented lines that follow.
 *
 * @throws Error for other lines
 */
export const readHandwritten = (file: string): Handwritten => {
  const [helpers, rest] = file.split(/^----$/m)
  if (rest === undefined) throw new Error("handwritten.tla: no line of four dashes between helpers and expressions")
  const expressions: { name: string; text: string }[] = []
  for (const line of rest.split("\n")) {
    const head = /^([A-Za-z][A-Za-z0-9]*) ==(?: (.*))?$/.exec(line)
    if (head !== null) expressions.push({ name: head[1]!, text: head[2] ?? "" })
    else if (line.startsWith("  ") && expressions.length > 0) {
      const last = expressions.at(-1)!
      last.text += `${last.text === "" ? "" : "\n"}${line.slice(2)}`
    } else if (line.trim() !== "") throw new Error(`handwritten.tla: neither a definition nor a continuation: ${line}`)
  }
  return { helpers: helpers!.trim(), expressions }
}
