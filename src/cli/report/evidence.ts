/** Prints the values that violate a formula of the specification. */
import { basename } from "node:path"
import type { Evidence, FalseFormula, Refinement } from "../../../packages/tla/report/evidence.ts"
import { type Difference, differences, partsOf } from "../../../packages/tla/report/value-text.ts"
import type { NamedValue } from "../../../packages/tla/src/index.ts"
import { type Short, shortValues } from "../spec/short-values.ts"

const operators: Readonly<Record<string, string>> = {
  "/\\": "and",
  "\\/": "or",
  "\\A": "for all",
  "\\E": "for some",
  "\\in": "in",
  "\\notin": "not in",
  "\\subseteq": "⊆",
  "\\cup": "∪",
  "\\cap": "∩",
  "\\o": "++",
  "=>": "implies",
  "<=>": "iff",
  "#": "≠",
  "~": "not ",
  "<<>>": "[]",
}

const comments = /\\\*.*|\(\*[^]*?\*\)/g

/** A formula in one line, for readers who do not know TLA+. Brackets replace the indentation of bulleted lists. */
export const formulaText = (formula: string): string => {
  const columns: number[] = []
  const lines = formula
    .replaceAll(comments, "")
    .split("\n")
    .filter((line) => line.trim() !== "")
    .map((line) => {
      let closed = ""
      while ((columns.at(-1) ?? -1) > line.search(/\S/)) closed += columns.pop() === undefined ? "" : ")"
      const opened = line.replaceAll(/(?<=(?:^|=>|==|:|IN|THEN|ELSE|\/\\|\\\/) *)(?:\/\\|\\\/) /g, (bullet, column: number) => {
        if (columns.at(-1) === column) return `; ${bullet}`
        columns.push(column)
        return "("
      })
      return `${closed} ${opened}`
    })
  const text = `${lines.join("")}${")".repeat(columns.length)}`
    .replaceAll(/\/\\|\\\/|\\\w+|<?=>|<<>>|[#~]/g, (operator) => operators[operator] ?? operator)
    .replaceAll(/\s+/g, " ")
    .replaceAll(/ (?=[;)])/g, "")
    .trim()
  return /^\s*(?:\/\\|\\\/)/.test(formula) && columns.length > 0 ? text.slice(1, -1) : text
}

const valueText = ({ text, value }: NamedValue, short: Short): string =>
  `${formulaText(text)} = ${value.replace(/^[^]*?(?=, which is not in |$)/, (own) => short(own))}`

/** Puts short values into one line. */
const packed = (texts: readonly string[]): readonly string[] => {
  const isShort = (text: string): boolean => text.length <= 16 && !/[.,]/.test(text)
  return [texts.filter(isShort).join(", "), ...texts.filter((text) => !isShort(text))].flatMap((line) => (line === "" ? [] : [`  ${line}`]))
}

/** Also divides a record in which most fields differ. */
const fieldDifferences = (name: string, one: string, other: string): readonly Difference[] =>
  differences(name, one, other).flatMap((whole) => {
    const [was, is] = [new Map(partsOf(whole.before)?.entries), partsOf(whole.after)]
    if (is?.kind !== "record" || is.entries.length !== was.size || is.entries.some(([key]) => !was.has(key))) return whole
    return is.entries.flatMap(([key, value]) => differences(`${whole.path}.${key}`, was.get(key)!, value))
  })

const refinementLines = (module: string, { variables, action, misses }: Refinement, short: Short): readonly string[] => {
  const changes = variables.flatMap(({ name, before, after }) => fieldDifferences(name, before, after))
  const unchanged = variables.filter(({ before, after }) => before === after).map(({ name, before }) => `${name}=${short(before)}`)
  return [
    `No action of module ${module} allows the last step. Its abstract state, before → after:`,
    ...changes.map(({ path, before, after }) => `  ${path}: ${short(before)} → ${short(after)}`),
    ...(unchanged.length === 0 ? [] : [`  unchanged: ${unchanged.toSorted((one, other) => one.length - other.length).join(", ")}`]),
    `The closest action${action === null ? "" : ` is ${action}, but it`} requires:`,
    ...misses.flatMap((miss) => {
      if ("variable" in miss)
        return fieldDifferences(miss.variable, miss.required, miss.actual).map(
          ({ path, before, after }) => `  ${path} = ${short(before)} after the step, not ${short(after)}`,
        )
      const values = miss.values.map((value) => valueText(value, short)).join(", ")
      return `  ${formulaText(miss.condition)}${values === "" ? "" : `, while ${values}`}`
    }),
  ]
}

/** The longest definition that is shown around its false part. */
const definitionMax = 230
const variablesMax = 6

/** The text from the LET to which the IN at the start of the last line belongs. Its body makes no sense without the definitions. */
const fromOwnLet = (before: string): string | undefined => {
  const text = before.replaceAll(comments, "")
  const open: number[] = []
  for (const { 0: word, index } of text.matchAll(/"(?:\\.|[^"\\])*"|\b(?:LET|IN)\b/g)) {
    if (word === "LET") open.push(index)
    if (word !== "IN") continue
    const start = open.pop()
    if (!text.includes("\n", index)) return text.slice(start)
  }
  return undefined
}

export const evidenceLines = (evidence: Evidence, short: Short): readonly string[] => {
  const { at, passage, isTrue, values, variables, isComplete, refinement } = evidence
  if (refinement !== null) return refinementLines(basename(at.file, ".tla"), refinement, short)
  const { name, before, part, after } = passage
  const lineStart = before.split("\n").at(-1) ?? ""
  const [own, whole] = [formulaText(" ".repeat(lineStart.length) + part), formulaText(before + part + after)]
  const lead = (/^ *IN\b/.test(lineStart) ? fromOwnLet(before) : undefined) ?? lineStart
  const line = formulaText(`${lead.replace(/^\s*(?:\/\\|\\\/)/, "")}${part}${after.split("\n")[0]}`)
  const around = whole.length <= definitionMax ? whole : part.includes("\n") || line.length > 2 * definitionMax ? own : line
  const read = isComplete
    ? []
    : variables
        .filter(({ text }) => values.every((known) => known.text !== text && !known.text.startsWith(`${text}[`)))
        .slice(0, variablesMax)
  return [
    `Formula ${name === null ? "" : `${name} `}(${basename(at.file)}:${at.line}): ${around}`,
    `${around === own ? "This" : `The part \`${own}\``} ${isTrue ? "must be false, but is true" : "is false"}${values.length + read.length === 0 ? "." : " for:"}`,
    ...packed([...values, ...read].map((value) => valueText(value, short))),
  ]
}

/** A false formula with its values, in one line. */
export const falseText = ({ text, isTrue, values }: FalseFormula, short: Short): string =>
  `\`${formulaText(text)}\` is ${isTrue}${values.length === 0 ? "" : `, with ${values.map((value) => valueText(value, short)).join(", ")}`}`

/** A false formula, and its false part in each definition below it. */
export const falseLines = (formulas: readonly FalseFormula[], short: Short): readonly string[] =>
  formulas.flatMap((formula) => {
    const { name, definition } = formula
    return [
      `  ${name === null ? "" : `in ${name}: `}${falseText(formula, short)}`,
      ...(definition === undefined ? [] : [`  ${formulaText(definition)}`]),
    ]
  })

/** The false condition of a step that the specification rejects. */
export const conditionLines = (conditions: readonly FalseFormula[]): readonly string[] =>
  conditions.length === 0 ? [] : ["The specification requires a condition that is false:", ...falseLines(conditions, shortValues([]))]
