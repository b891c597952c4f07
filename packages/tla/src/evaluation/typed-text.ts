// Recognises the kind of a text that a user types: a definition, an expression, or a text that is not complete yet.
import { makeText } from "../syntax/text.ts"
import { tokenize, type Tokens } from "../syntax/tokens.ts"

/** Splits typed text into tokens. */
export const tokensIn = (text: string): Tokens => tokenize(makeText({ file: "", text }).parsed, 0)

const definingWords = new Set(["RECURSIVE", "INSTANCE", "LOCAL"])

/** The index of the first `==` that does not belong to a LET; -1 if there is none. */
const definitionSign = (words: readonly string[]): number => {
  const sign = words.indexOf("==")
  return sign < 0 || words.slice(0, sign).includes("LET") ? -1 : sign
}

/** True for text such as `Twice(x) == 2 * x`. */
export const isDefinition = (text: string): boolean => {
  const words = tokensIn(text).tokens.map((token) => token.text)
  return definingWords.has(words[0] ?? "") || definitionSign(words) > 0
}

/** The part of a definition before its parameters and `==`, which identifies it, such as `Twice` or `a ++ b`. */
export const definedName = (text: string): string => {
  const words = tokensIn(text).tokens.map((token) => token.text)
  const [first = "", second = ""] = words
  if (definingWords.has(first)) return words.join(" ")
  return second === "(" || second === "[" || second === "==" ? first : words.slice(0, definitionSign(words)).join(" ")
}

const opening = new Set(["(", "[", "{", "<<"])
const closing = new Set([")", "]", "}", ">>", ">>_", "]_"])

/** Words and symbols after which an expression continues. */
const continuing = new Set(
  "== = /= # /\\ \\/ => <=> + - * < > <= >= ~ , : -> |-> @@ :> .. \\in \\notin \\o \\cup \\cap \\union \\intersect \\subseteq \\X LET IN IF THEN ELSE CASE [] EXCEPT UNION SUBSET DOMAIN CHOOSE \\A \\E LAMBDA".split(
    " ",
  ),
)

/** True if a text cannot be complete, for example because a bracket is open. The user then continues in the next line. */
export const isUnfinished = (text: string): boolean => {
  const { tokens, unclosed } = tokensIn(text)
  if (unclosed !== null) return unclosed.kind === "comment"
  const words = tokens.map((token) => token.text)
  const depth = words.reduce((sum, word) => sum + (opening.has(word) ? 1 : closing.has(word) ? -1 : 0), 0)
  const count = (word: string): number => words.filter((each) => each === word).length
  return depth > 0 || count("LET") > count("IN") || count("IF") > count("ELSE") || continuing.has(words.at(-1) ?? "")
}
