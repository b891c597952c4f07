// Finds the constructs that are not complete after some tokens: unclosed brackets, IF without ELSE, quantifiers without a colon.
import type { Token } from "./tokens.ts"

/** A construct that is not complete: its first token, and the next token that it needs. */
export type OpenConstruct = { readonly opener: Token; readonly awaits: string }

/** The closing bracket for each opening one. */
export const CLOSER_OF: ReadonlyMap<string, string> = new Map([
  ["(", ")"],
  ["[", "]"],
  ["{", "}"],
  ["<<", ">>"],
])

/** The opening bracket for each closing one. */
export const OPENER_OF: ReadonlyMap<string, string> = new Map([
  [")", "("],
  ["]", "["],
  ["]_", "["],
  ["}", "{"],
  [">>", "<<"],
  [">>_", "<<"],
])

const AWAITING: ReadonlyMap<string, string> = new Map([
  ...CLOSER_OF,
  ["IF", "THEN"],
  ["CASE", "->"],
  ["LET", "IN"],
  ...["\\A", "\\E", "\\AA", "\\EE", "\\forall", "\\exists", "CHOOSE", "LAMBDA"].map((word) => [word, ":"] as const),
])

/** The constructs that are open after the tokens, outermost first. Assumes that these tokens contain no syntax error. */
export const openConstructs = (tokens: readonly Token[]): readonly OpenConstruct[] => {
  const open: OpenConstruct[] = []
  for (const token of tokens) {
    const awaits = AWAITING.get(token.text)
    if (awaits !== undefined && token.kind !== "string") open.push({ opener: token, awaits })
    else close(open, token)
  }
  return open
}

const close = (open: OpenConstruct[], token: Token): void => {
  const opener = OPENER_OF.get(token.text)
  if (opener !== undefined) {
    const index = open.findLastIndex((construct) => construct.opener.text === opener)
    if (index >= 0) open.length = index
    return
  }
  const construct = open.at(-1)
  if (construct === undefined || construct.awaits !== token.text) return
  open.pop()
  if (token.text === "THEN") open.push({ opener: construct.opener, awaits: "ELSE" })
}
