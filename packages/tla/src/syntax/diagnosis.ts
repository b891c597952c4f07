// Explains syntax errors: the unexpected token, the expected ones, and the construct that is not complete.
import { TlaError } from "../error.ts"
import { OPENER_OF, openConstructs } from "./constructs.ts"
import type { OpenConstruct } from "./constructs.ts"
import type { ParseError } from "./grammar.ts"
import { isReserved } from "./keywords.ts"
import type { Text } from "./text.ts"
import type { Token } from "./tokens.ts"

/** The tokens around a syntax error. `found` is the unexpected token, `last` the one before it. */
type ErrorContext = {
  /** `line:column` of a token. */
  readonly lineAndColumn: (token: Token) => string
  readonly lineStart: (token: Token) => number
  /** The tokens before the unexpected one. */
  readonly before: readonly Token[]
  readonly last: Token | undefined
  readonly found: Token
  /** The names of the tokens that the grammar would have accepted. */
  readonly expected: ReadonlySet<string>
  readonly open: readonly OpenConstruct[]
}

type Explanation = { readonly token: Token; readonly detail: string; readonly hint: string | null }
type Explain = (failure: ErrorContext) => Explanation | null

/** Creates the error for the position at which the grammar could not continue. */
export const explainParseError = (text: Text, tokens: readonly Token[], error: ParseError): TlaError => {
  const index = tokens.findIndex((token) => token.end > error.offset)
  const found = tokens[index] ?? tokens.at(-1)
  if (found === undefined) return new TlaError("syntax", "the text ends too early", text.locate(error.offset, error.offset))
  const before = tokens.slice(0, index < 0 ? tokens.length - 1 : index)
  const failure: ErrorContext = {
    lineAndColumn: (token) => {
      const { line, column } = text.locate(token.start, token.end)
      return `${line}:${column}`
    },
    lineStart: (token) => text.parsed.lastIndexOf("\n", token.start) + 1,
    before,
    last: before.at(-1),
    found,
    expected: error.expected,
    open: openConstructs(before),
  }
  for (const explain of EXPLANATIONS) {
    const explanation = explain(failure)
    if (explanation !== null) return errorOf(text, { ...explanation, hint: bulletHint(failure) ?? explanation.hint })
  }
  return errorOf(text, explainRest(failure))
}

const errorOf = (text: Text, { token, detail, hint }: Explanation): TlaError =>
  new TlaError("syntax", detail, text.locate(token.start, token.end), hint)

const quoted = (token: Token): string => {
  if (token.kind === "ending") return "the end of the module"
  return token.kind === "string" ? `the string ${token.text}` : `"${token.text}"`
}

const isReservedToken = (token: Token): boolean => token.kind === "word" && isReserved(token.text)

const BRACKETS: ReadonlySet<string> = new Set(["(", "[", "{", "<<"])
const BINDERS: ReadonlySet<string> = new Set(["\\A", "\\E", "\\AA", "\\EE", "\\forall", "\\exists", "CHOOSE", "LAMBDA"])
const PUNCTUATION: ReadonlySet<string> = new Set([",", ".", "!", "_", ";"])
const POSTFIX: ReadonlySet<string> = new Set(["'", "^+", "^*", "^#", "@"])

/** True for a token that can end an operand. */
export const endsOperand = (token: Token): boolean =>
  token.kind === "number" ||
  token.kind === "string" ||
  (token.kind === "word" && !isReserved(token.text)) ||
  OPENER_OF.has(token.text) ||
  POSTFIX.has(token.text)

/** True for a symbol that needs an operand after it: an operator or `==`. */
const awaitsOperand = (token: Token): boolean =>
  token.kind === "symbol" && !endsOperand(token) && !BRACKETS.has(token.text) && !BINDERS.has(token.text) && !PUNCTUATION.has(token.text)

/** The hint for a bulleted item that is not complete because its next line does not begin to the right of its bullet. */
const bulletHint = ({ lineAndColumn, lineStart, before, found }: ErrorContext): string | null => {
  const start = lineStart(found)
  const bullet = before.findLast((token, index) => (token.text === "/\\" || token.text === "\\/") && !endsOperandAt(before, index - 1))
  if (bullet === undefined || bullet.start >= start || before.some((token) => token.start >= start)) return null
  const isLeft = found.start - start <= bullet.start - lineStart(bullet)
  return isLeft && found.kind !== "ending"
    ? `all text of the item that begins with the ${bullet.text} at ${lineAndColumn(bullet)} must be to the right of that ${bullet.text}`
    : null
}

const endsOperandAt = (tokens: readonly Token[], index: number): boolean => {
  const token = tokens[index]
  return token !== undefined && endsOperand(token)
}

const explainBracket: Explain = ({ lineAndColumn, found, open }) => {
  const opener = OPENER_OF.get(found.text)
  if (opener === undefined) return null
  const bracket = open.findLast((construct) => BRACKETS.has(construct.opener.text))
  if (bracket === undefined) return { token: found, detail: `${quoted(found)} closes nothing`, hint: `no "${opener}" is open here` }
  if (bracket.opener.text === opener) return null
  const detail = `${quoted(found)} does not close the "${bracket.opener.text}" opened at ${lineAndColumn(bracket.opener)}`
  return { token: found, detail, hint: `"${bracket.awaits}" is expected first` }
}

/** Explains a definition after an incomplete expression. The parser has read the name of the definition as a part of that expression. */
const explainDefinition: Explain = ({ lineAndColumn, lineStart, before, found, last, open }) => {
  const sign = found.text === "==" ? found : last
  if (sign?.text !== "==") return null
  const start = lineStart(sign)
  const index = before.findIndex((token) => token.start >= start)
  const name = before[index]
  const previous = before[index - 1]
  if (name === undefined || previous === undefined || name === sign) return null
  if (isReservedToken(name))
    return {
      token: name,
      detail: `${quoted(name)} is a reserved word and cannot be a name`,
      hint: "choose another name",
    }
  const construct = open.filter(({ opener }) => opener.start < start && opener.text !== "LET").at(-1)
  if (construct === undefined && !awaitsOperand(previous) && previous.text !== ",") return null
  const unfinished =
    construct === undefined
      ? `nothing follows ${quoted(previous)} at ${lineAndColumn(previous)}`
      : `the "${construct.opener.text}" at ${lineAndColumn(construct.opener)} has no "${construct.awaits}"`
  return {
    token: name,
    detail: `a definition begins with ${quoted(name)}, but the text before it is not complete: ${unfinished}`,
    hint: "complete that text first",
  }
}

/** Explains `\foo`. The grammar reads the backslash as set difference. */
const explainCommand: Explain = ({ found, last }) =>
  last?.text === "\\" && last.end === found.start && found.kind === "word"
    ? {
        token: last,
        detail: `\\${found.text} is not an operator`,
        hint: "for the difference of sets, write a space after \\",
      }
    : null

const explainOperand: Explain = ({ lineAndColumn, found, before, last, expected, open }) => {
  const operator = last !== undefined && awaitsOperand(last) ? last : null
  if (operator === null && !expected.has("LET")) return null
  if (operator !== null && operator.text !== "==" && !expected.has("LET") && endsOperand(found) && !OPENER_OF.has(found.text)) {
    const name = before.at(-2)
    if (operator.text === "=" && name?.kind === "word") return missingSign(operator, name)
    return {
      token: operator,
      detail: `there is no operand before ${quoted(operator)}`,
      hint: "an expression is expected on both sides",
    }
  }
  const construct = open.at(-1)
  const after = last === undefined ? "" : ` after ${quoted(last)}`
  const hint = isReservedToken(found) ? `"${found.text}" is a reserved word` : null
  const unfinished =
    construct === undefined ? hint : `the "${construct.opener.text}" at ${lineAndColumn(construct.opener)} has no "${construct.awaits}" yet`
  return { token: found, detail: `expected an expression${after}, found ${quoted(found)}`, hint: unfinished }
}

const missingSign = (sign: Token, name: Token): Explanation => ({
  token: sign,
  detail: `expected "==" after ${quoted(name)}, found "="`,
  hint: `definitions are written ${name.text} == …`,
})

const explainOpen: Explain = ({ lineAndColumn, before, found, last, open }) => {
  const construct = open.at(-1)
  if (construct === undefined) return null
  const { opener, awaits } = construct
  if (last === opener) {
    const hint = BINDERS.has(opener.text) ? "a name is expected" : null
    return { token: found, detail: `${quoted(found)} cannot follow ${quoted(opener)}`, hint }
  }
  const name = `the "${opener.text}" opened at ${lineAndColumn(opener)}`
  if (found.text === awaits) {
    const lambda = "LAMBDA is only allowed as an argument of an operator or in a substitution"
    const tuple = "a tuple of names needs a set: <<a, b>> \\in S"
    const hint = awaits !== ":" ? null : opener.text === "LAMBDA" ? lambda : tuple
    return { token: found, detail: `${quoted(found)} comes too early for ${name}`, hint }
  }
  const bound = before.some((token) => token.start > opener.start && (token.text === "\\in" || token.text === "∈"))
  const alternatives = BRACKETS.has(opener.text)
    ? ' or ","'
    : BINDERS.has(opener.text) && opener.text !== "LAMBDA" && !bound
      ? ' or "\\in"'
      : ""
  const hint = opener.text === "IF" ? "an IF has both a THEN and an ELSE" : null
  return { token: found, detail: `expected "${awaits}"${alternatives} for ${name}, found ${quoted(found)}`, hint }
}

/** Explains a reserved word that was read as a name. */
const explainReserved: Explain = ({ found, last, expected }) => {
  if (last !== undefined && isReservedToken(last) && expected.has("==")) {
    const hint = last.text === "EXTENDS" ? "EXTENDS is only allowed once, directly after the first line of the module" : null
    return { token: last, detail: `${quoted(last)} is not allowed here`, hint }
  }
  if (!isReservedToken(found) || !expected.has("identifier") || expected.has("+")) return null
  return {
    token: found,
    detail: `${quoted(found)} is a reserved word and cannot be a name`,
    hint: "choose another name",
  }
}

/** Explains `a b`: the parser has read the second operand as the name of the next definition. */
const explainNeighbours: Explain = ({ before, found, last, expected }) => {
  if (last === undefined || last.kind !== "word" || isReserved(last.text)) return null
  const previous = before.at(-2)
  if (found.text === "=" && !expected.has("<-") && (previous === undefined || !awaitsOperand(previous))) return missingSign(found, last)
  if (previous === undefined || !endsOperand(previous)) return null
  return {
    token: last,
    detail: `${quoted(last)} is not allowed here after ${quoted(previous)}`,
    hint: `an operator is missing between them, or "==" after ${quoted(last)} if it is a new definition`,
  }
}

const EXPLANATIONS: readonly Explain[] = [
  explainBracket,
  explainDefinition,
  explainCommand,
  explainOperand,
  explainReserved,
  explainOpen,
  explainNeighbours,
]

const explainRest = ({ found, last, expected }: ErrorContext): Explanation => {
  const after = last === undefined ? "" : ` after ${quoted(last)}`
  const hint = expected.has("+") ? "an operator, a new definition or the end of the module is expected" : fewChoices(expected)
  return { token: found, detail: `${quoted(found)} is not allowed here${after}`, hint }
}

/** Lists the expected tokens if they are few. */
const fewChoices = (expected: ReadonlySet<string>): string | null => {
  const names = [...expected].filter(
    (name) => /^([^A-Za-z0-9_\u0080-\uFFFF]+|[A-Z]+|identifier)$/.test(name) && !["(*", "MODULE"].includes(name),
  )
  if (names.length === 0 || names.length > 6) return null
  return `expected ${names.map((name) => (name === "identifier" ? "a name" : `"${name}"`)).join(" or ")}`
}
