// Parses TLC configuration files: the definitions to check, and the values of the constants.
import { readConfigTokens } from "./config-tokens.ts"
import type { ConfigToken } from "./config-tokens.ts"
import { TlaError } from "./error.ts"
import type { SourceLocation } from "./error.ts"
import type { Identifier, Source } from "./syntax/ast.ts"
import { configurationIn } from "./syntax/module-text.ts"

type At = { readonly at: SourceLocation }

/** A constant's value in a configuration file. A bare name is a model value, which equals only itself. */
export type ConfigValue = At &
  (
    | { readonly kind: "number"; readonly value: number }
    | { readonly kind: "string"; readonly value: string }
    | { readonly kind: "boolean"; readonly value: boolean }
    | { readonly kind: "modelValue"; readonly name: string }
    | { readonly kind: "set"; readonly elements: readonly ConfigValue[] }
  )

/** `name = value`, or `name = [module] value` for the constant in that module only. */
export type ConfigConstant = Identifier & { readonly value: ConfigValue; readonly module: string | null }

/** `name <- definition`, or `name <- [module] definition` for the name in that module only. */
export type ConfigOverride = Identifier & { readonly definition: string; readonly module: string | null }

export type Config = {
  readonly specification: Identifier | null
  readonly init: Identifier | null
  readonly next: Identifier | null
  readonly constants: readonly ConfigConstant[]
  readonly overrides: readonly ConfigOverride[]
  readonly invariants: readonly Identifier[]
  readonly properties: readonly Identifier[]
  readonly constraints: readonly Identifier[]
  readonly actionConstraints: readonly Identifier[]
  readonly symmetry: Identifier | null
  readonly view: Identifier | null
  readonly alias: Identifier | null
  readonly postconditions: readonly Identifier[]
  /** Null if the file does not contain the setting. */
  readonly checkDeadlock: boolean | null
  /** Findings that are not errors. */
  readonly warnings?: readonly Warning[]
}

/** A finding that is not an error. */
export type Warning = At & { readonly text: string }

type ListField = "invariants" | "properties" | "constraints" | "actionConstraints" | "postconditions"
type SingleField = "specification" | "init" | "next" | "symmetry" | "view" | "alias"

const LISTS: ReadonlyMap<string, ListField> = new Map([
  ["INVARIANT", "invariants"],
  ["INVARIANTS", "invariants"],
  ["PROPERTY", "properties"],
  ["PROPERTIES", "properties"],
  ["CONSTRAINT", "constraints"],
  ["CONSTRAINTS", "constraints"],
  ["ACTION_CONSTRAINT", "actionConstraints"],
  ["ACTION_CONSTRAINTS", "actionConstraints"],
  ["POSTCONDITION", "postconditions"],
  ["POSTCONDITIONS", "postconditions"],
])

const SINGLES: ReadonlyMap<string, SingleField> = new Map([
  ["SPECIFICATION", "specification"],
  ["INIT", "init"],
  ["NEXT", "next"],
  ["SYMMETRY", "symmetry"],
  ["VIEW", "view"],
  ["ALIAS", "alias"],
])

const CONSTANTS: ReadonlySet<string> = new Set(["CONSTANT", "CONSTANTS"])
const DEADLOCK = "CHECK_DEADLOCK"
/** Unsupported keywords, which only some versions of TLC have. */
const UNSUPPORTED: ReadonlySet<string> = new Set(["TYPE", "TYPE_CONSTRAINT", "_PERIODIC", "_RL_REWARD", "_POSSIBLE"])
const KEYWORDS: readonly string[] = [...CONSTANTS, ...SINGLES.keys(), ...LISTS.keys(), DEADLOCK]

const isKeyword = (token: ConfigToken): boolean => KEYWORDS.includes(token.text) || UNSUPPORTED.has(token.text)

type Cursor = { readonly tokens: readonly ConfigToken[]; index: number }
type Draft = {
  -readonly [Field in SingleField]: Identifier | null
} & { readonly [Field in ListField]: Identifier[] } & {
  readonly constants: ConfigConstant[]
  readonly overrides: ConfigOverride[]
  readonly warnings: Warning[]
  checkDeadlock: boolean | null
}

/** The configuration itself. Like TLC, also finds it in the file of a module, if it has the name of this file. */
const configurationOf = (source: Source): Source => {
  const name = /(\w+)\.tla$/.exec(source.file)?.[1]
  if (name === undefined) return source
  const found = configurationIn(source, name)
  if (found !== null) return found
  const at = { file: source.file, line: 1, column: 1, endLine: 1, endColumn: 1 }
  throw new TlaError("config", "this file contains no configuration", at, `Put it between the lines ---- CONFIG ${name} ---- and ====.`)
}

/**
 * Parses a configuration file.
 *
 * @throws TlaError of kind `config` with the location of the first mistake
 */
export const parseConfig = (source: Source): Config => {
  const cursor: Cursor = { tokens: readConfigTokens(configurationOf(source)), index: 0 }
  const draft: Draft = {
    specification: null,
    init: null,
    next: null,
    symmetry: null,
    view: null,
    alias: null,
    postconditions: [],
    checkDeadlock: null,
    constants: [],
    overrides: [],
    warnings: [],
    invariants: [],
    properties: [],
    constraints: [],
    actionConstraints: [],
  }
  while (peek(cursor).kind !== "end") readStatement(cursor, draft)
  checkBehaviour(draft)
  return draft
}

const fail = (token: At, detail: string, hint: string | null = null): never => {
  throw new TlaError("config", detail, token.at, hint)
}

const peek = (cursor: Cursor): ConfigToken => {
  const token = cursor.tokens[Math.min(cursor.index, cursor.tokens.length - 1)]
  if (token === undefined) throw new Error("the token list of a configuration is empty")
  return token
}

const take = (cursor: Cursor): ConfigToken => {
  const token = peek(cursor)
  cursor.index++
  return token
}

const shown = (token: ConfigToken): string => (token.kind === "end" || token.kind === "string" ? token.text : `"${token.text}"`)

const readStatement = (cursor: Cursor, draft: Draft): void => {
  const keyword = take(cursor)
  const list = LISTS.get(keyword.text)
  const single = SINGLES.get(keyword.text)
  if (list !== undefined) draft[list].push(...readNames(cursor, keyword))
  else if (single !== undefined) draft[single] = readOnce(cursor, keyword, draft[single])
  else if (CONSTANTS.has(keyword.text)) readConstants(cursor, draft)
  else if (keyword.text === DEADLOCK) draft.checkDeadlock = readDeadlock(cursor, keyword, draft.checkDeadlock)
  else if (UNSUPPORTED.has(keyword.text))
    fail(keyword, `${keyword.text} is not supported`, `the supported keywords are ${KEYWORDS.join(", ")}`)
  else fail(keyword, `expected a keyword, found ${shown(keyword)}`, suggestion(keyword))
}

/** Suggests a keyword with the same first four letters, or lists all keywords. */
const suggestion = (token: ConfigToken): string => {
  const near = KEYWORDS.find((keyword) => keyword.startsWith(token.text.toUpperCase().slice(0, 4)) && token.text.length >= 4)
  return near === undefined ? `keywords are ${KEYWORDS.join(", ")}` : `did you mean ${near}?`
}

const readName = (cursor: Cursor, keyword: ConfigToken): Identifier => {
  const token = peek(cursor)
  if (token.kind !== "name" || isKeyword(token))
    fail(token, `expected the name of a definition after ${keyword.text}, found ${shown(token)}`)
  return readPath(cursor)
}

/** `Name` or `Instance!Name`. */
const readPath = (cursor: Cursor): Identifier => {
  const first = take(cursor)
  let { text } = first
  let end = first.at
  while (peek(cursor).text === "!") {
    take(cursor)
    const next = take(cursor)
    if (next.kind !== "name") fail(next, `expected a name after "${text}!", found ${shown(next)}`)
    text = `${text}!${next.text}`
    end = next.at
  }
  return { name: text, at: { ...first.at, endLine: end.endLine, endColumn: end.endColumn } }
}

const readNames = (cursor: Cursor, keyword: ConfigToken): readonly Identifier[] => {
  const names: Identifier[] = []
  while (peek(cursor).kind === "name" && !isKeyword(peek(cursor))) {
    names.push(readPath(cursor))
    if (peek(cursor).text === ",") take(cursor)
  }
  const next = peek(cursor)
  // Like TLC, accepts an empty list.
  if (names.length === 0 && next.kind !== "end" && !isKeyword(next)) readName(cursor, keyword)
  return names
}

const readOnce = (cursor: Cursor, keyword: ConfigToken, known: Identifier | null): Identifier => {
  if (known !== null)
    fail(keyword, `${keyword.text} is given twice, first as ${known.name} at ${known.at.line}:${known.at.column}`, "leave one of them out")
  return readName(cursor, keyword)
}

const readDeadlock = (cursor: Cursor, keyword: ConfigToken, known: boolean | null): boolean => {
  if (known !== null) fail(keyword, `${DEADLOCK} is given twice`, "leave one of them out")
  const value = take(cursor)
  if (value.text !== "TRUE" && value.text !== "FALSE") fail(value, `expected TRUE or FALSE after ${DEADLOCK}, found ${shown(value)}`)
  return value.text === "TRUE"
}

/** True at the name of a constant, or at an operator symbol that is replaced, as in `+ <- Plus`. */
const startsConstant = (cursor: Cursor): boolean => {
  const token = peek(cursor)
  return token.kind === "name" ? !isKeyword(token) : token.kind === "symbol" && cursor.tokens[cursor.index + 1]?.text === "<-"
}

const readConstants = (cursor: Cursor, draft: Draft): void => {
  while (startsConstant(cursor)) {
    const name = readPath(cursor)
    const sign = take(cursor)
    if (sign.text === "<-") readOverride(cursor, draft, name)
    else if (sign.text === "=") readAssignment(cursor, draft, name)
    else if (sign.text === "(")
      fail(sign, `${name.name}(…) = value is not supported`, `define an operator in the specification and write ${name.name} <- Definition`)
    else
      fail(
        sign,
        `expected "=" or "<-" after the constant ${name.name}, found ${shown(sign)}`,
        `${name.name} = value, or ${name.name} <- Definition`,
      )
  }
  const next = peek(cursor)
  if (next.kind !== "end" && !isKeyword(next) && next.kind !== "name")
    fail(next, `expected a keyword or the name of a constant, found ${shown(next)}`)
}

/** `[Module]` before a value or definition; null if it is absent. */
const readModuleName = (cursor: Cursor): string | null => {
  if (peek(cursor).text !== "[") return null
  take(cursor)
  const name = take(cursor)
  if (name.kind !== "name")
    fail(
      name,
      `expected the name of a module after "[", found ${shown(name)}`,
      "records and functions cannot be written in a configuration",
    )
  const close = take(cursor)
  if (close.text !== "]")
    fail(
      close,
      `expected "]" after the module ${name.text}, found ${shown(close)}`,
      "records and functions cannot be written in a configuration",
    )
  return name.text
}

const readOverride = (cursor: Cursor, draft: Draft, name: Identifier): void => {
  const module = readModuleName(cursor)
  const { text, at } = peek(cursor)
  if (text === "TRUE" || text === "FALSE") {
    take(cursor)
    return addConstant(draft, { ...name, value: { kind: "boolean", at, value: text === "TRUE" }, module })
  }
  const definition = take(cursor)
  if (definition.kind !== "name" || isKeyword(definition)) {
    fail(
      definition,
      `expected the name of a definition for ${name.name}, found ${shown(definition)}`,
      "for a number, a string or a set, write = instead of <-",
    )
  }
  replaceEarlier(draft, name, module)
  draft.overrides.push({ ...name, definition: definition.text, module })
}

const readAssignment = (cursor: Cursor, draft: Draft, name: Identifier): void => {
  const module = readModuleName(cursor)
  addConstant(draft, { ...name, value: readValue(cursor, name), module })
}

const addConstant = (draft: Draft, constant: ConfigConstant): void => {
  replaceEarlier(draft, constant, constant.module)
  draft.constants.push(constant)
}

/** Like TLC, uses the last value that is given for a name. */
const replaceEarlier = (draft: Draft, name: Identifier, module: string | null): void => {
  for (const list of [draft.constants, draft.overrides]) {
    const index = list.findIndex((other) => other.name === name.name && other.module === module)
    const [earlier] = index < 0 ? [] : list.splice(index, 1)
    if (earlier !== undefined)
      draft.warnings.push({
        at: name.at,
        text: `${name.name} already has a value at ${earlier.at.line}:${earlier.at.column}, which this one replaces`,
      })
  }
}

/** The maximum nesting depth of sets. */
const depthMax = 200

const readValue = (cursor: Cursor, owner: Identifier, depth = 0): ConfigValue => {
  const token = take(cursor)
  const { at, text } = token
  if (token.kind === "number") return { kind: "number", at, value: numberOf(token) }
  if (token.kind === "string") return { kind: "string", at, value: text.slice(1, -1) }
  if (text === "{") return readSet(cursor, token, owner, depth + 1)
  if (text === "TRUE" || text === "FALSE") return { kind: "boolean", at, value: text === "TRUE" }
  if (token.kind === "name" && !isKeyword(token)) return { kind: "modelValue", at, name: text }
  const definition = `define it in the specification and write ${owner.name} <- Definition`
  if (text === "<<" || text === "[")
    return fail(token, `a value in a configuration cannot be a ${text === "<<" ? "tuple" : "record or function"}`, definition)
  if (text === "-") return fail(token, "a value in a configuration cannot be negative", definition)
  return fail(
    token,
    `expected a value for ${owner.name}, found ${shown(token)}`,
    "values are numbers, strings, TRUE, FALSE, model values and sets of them",
  )
}

/** The largest integer of TLC. */
const LARGEST = 2 ** 31 - 1

const numberOf = (token: ConfigToken): number => {
  const value = Number(token.text)
  if (!(value <= LARGEST)) fail(token, `${token.text} is not a number from 0 to ${LARGEST}`)
  return value
}

const readSet = (cursor: Cursor, open: ConfigToken, owner: Identifier, depth: number): ConfigValue => {
  if (depth > depthMax)
    fail(
      open,
      `sets are nested more than ${depthMax} deep here`,
      `define this set in the specification and write ${owner.name} <- Definition`,
    )
  const elements: ConfigValue[] = []
  if (peek(cursor).text !== "}") {
    elements.push(readValue(cursor, owner, depth))
    while (peek(cursor).text === ",") {
      take(cursor)
      elements.push(readValue(cursor, owner, depth))
    }
  }
  const close = take(cursor)
  if (close.text !== "}")
    fail(close, `expected "," or "}" in the set that starts at ${open.at.line}:${open.at.column}, found ${shown(close)}`)
  return { kind: "set", at: { ...open.at, endLine: close.at.endLine, endColumn: close.at.endColumn }, elements }
}

const checkBehaviour = ({ specification, init, next }: Draft): void => {
  const other = init ?? next
  if (specification !== null && other !== null) {
    fail(
      other,
      `${init === null ? "NEXT" : "INIT"} is given beside SPECIFICATION ${specification.name}`,
      "give SPECIFICATION, or INIT and NEXT, not both",
    )
  }
  if (specification === null && other !== null && (init === null || next === null)) {
    fail(other, `${init === null ? "NEXT" : "INIT"} is given without ${init === null ? "INIT" : "NEXT"}`, "give both, or a SPECIFICATION")
  }
}
