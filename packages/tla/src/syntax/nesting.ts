// Refuses deeply nested text and long lines before they are parsed. The grammar's scanner has fixed memory for nested constructs, and
// reads the line from its beginning for every token.
import { TlaError } from "../error.ts"
import { OPENER_OF, CLOSER_OF } from "./constructs.ts"
import { endsOperand } from "./diagnosis.ts"
import type { Text } from "./text.ts"
import type { Token } from "./tokens.ts"

/** The maximum number of open brackets and bulleted items. */
export const nestingMax = 200

/** The last column at which a token can begin. */
export const columnMax = 5000

/** An open bracket, or the bullet of an item. An item ends at the next token that is not to the right of its bullet. */
type Open = { readonly bracket: string | null; readonly column: number }

const isJunction = ({ text }: Token): boolean => text === "/\\" || text === "\\/"

const refuse = (text: Text, token: Token, detail: string, hint: string): never => {
  throw new TlaError("syntax", detail, text.locate(token.start, token.end), hint)
}

/**
 * Checks the tokens of a module.
 *
 * @throws TlaError of kind `syntax` for the first token that is nested too deeply or too far to the right
 */
export const checkNesting = (text: Text, tokens: readonly Token[]): void => {
  const open: Open[] = []
  let lineStart = 0
  let lineEnd = text.parsed.indexOf("\n")
  let previous: Token | undefined
  for (const token of tokens) {
    while (lineEnd >= 0 && lineEnd < token.start) {
      lineStart = lineEnd + 1
      lineEnd = text.parsed.indexOf("\n", lineStart)
    }
    const column = token.start - lineStart
    if (column > columnMax) refuse(text, token, `this line has more than ${columnMax} characters`, "break it into several lines")
    const opener = OPENER_OF.get(token.text)
    if (opener !== undefined) while (open.length > 0 && open.pop()?.bracket !== opener);
    else {
      for (let last = open.at(-1); last?.bracket === null && column <= last.column; last = open.at(-1)) open.pop()
      if (CLOSER_OF.has(token.text)) open.push({ bracket: token.text, column })
      else if (isJunction(token) && (previous === undefined || !endsOperand(previous))) open.push({ bracket: null, column })
    }
    if (open.length > nestingMax)
      refuse(text, token, `more than ${nestingMax} brackets and bulleted items are open here`, "break the expression into definitions")
    previous = token
  }
}
