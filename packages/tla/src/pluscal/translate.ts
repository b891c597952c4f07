// Translates a PlusCal algorithm, and puts the translation into the text of its module.
import { TlaError, type SourceLocation } from "../error.ts"
import type { Source } from "../syntax/ast.ts"
import { makeText } from "../syntax/text.ts"
import type { Text } from "../syntax/text.ts"
import { tokenize } from "../syntax/tokens.ts"
import type { Token } from "../syntax/tokens.ts"
import { definitionsFor } from "./definitions.ts"
import type { FairnessOption } from "./definitions.ts"
import { addLabels } from "./labels.ts"
import type { AddedLabel } from "./labels.ts"
import { expandMacros } from "./macros.ts"
import { renameAmbiguous } from "./names.ts"
import type { Renamed } from "./names.ts"
import { parseAlgorithm } from "./parse.ts"

/** The options of the translator. A line `PlusCal options (…)` in the file has priority. */
export type PlusCalOptions = {
  readonly fairness?: FairnessOption
  readonly noDoneDisjunct?: boolean
  /** True to add missing labels. A sequential algorithm without any labels gets them in any case. */
  readonly label?: boolean
  /** The beginning of the names of added labels. */
  readonly labelRoot?: string
  /** True if the configuration should check that the algorithm ends. */
  readonly termination?: boolean
}

export type PlusCalTranslation = {
  /** The text of the file with the new translation. */
  readonly text: string
  /** The new translation alone. */
  readonly translation: string
  /** False if the file already has the same translation, apart from blanks and comments. */
  readonly isChanged: boolean
  /** True if the file has a translation, which may be out of date. */
  readonly wasTranslated: boolean
  readonly addedLabels: readonly AddedLabel[]
  readonly renamed: readonly Renamed[]
  readonly termination: boolean
  readonly usesDefaultValue: boolean
}

const ALGORITHM = /--(fair[ \t\r\n]+)?algorithm\b/
const BEGIN = /^[ \t]*\\\*+[ \t]*BEGIN TRANSLATION\b.*$/m
const END = /^[ \t]*\\\*+[ \t]*END TRANSLATION\b.*$/m
const FAIRNESS = new Set(["wf", "sf", "wfNext", "nof"])

/** True if the text of a module contains an algorithm. */
export const hasAlgorithm = (text: string): boolean => ALGORITHM.test(text)

/** Adds the options of the file to those of the caller. */
const optionsIn = (text: Text, given: PlusCalOptions): PlusCalOptions => {
  const found = /PlusCal\s+options\s*\(([^)]*)\)/.exec(text.parsed)
  if (found === null) return given
  const at = text.locate(found.index, found.index + found[0].length)
  const words = (found[1] ?? "").split(/[\s,]+/).filter((word) => word !== "")
  let options = given
  for (let index = 0; index < words.length; index++) {
    const word = (words[index] ?? "").replace(/^-/, "")
    if (FAIRNESS.has(word)) options = { ...options, fairness: word as FairnessOption }
    else if (word === "termination") options = { ...options, termination: true }
    else if (word === "noDoneDisjunct") options = { ...options, noDoneDisjunct: true }
    else if (word === "label" || word === "reportLabels") options = { ...options, label: true }
    else if (word === "labelRoot") options = { ...options, labelRoot: words[++index] ?? "Lbl_" }
    else if (word === "lineWidth" || word === "version") index++
    else
      throw new TlaError(
        "syntax",
        `unknown PlusCal option '${word}'`,
        at,
        "Known are wf, sf, wfNext, nof, termination, label, labelRoot and noDoneDisjunct.",
      )
  }
  return options
}

/** The tokens of the algorithm, up to its last `end algorithm` or its closing brace. */
const tokensOf = (text: Text, start: number): readonly Token[] => {
  let depth = 0
  let isInBraces: boolean | null = null
  let previous: Token | null = null
  let leavesComment = false
  const { tokens, unclosed } = tokenize(text.parsed, start, (token) => {
    if (token.kind === "string") return false
    if (isInBraces === null && previous !== null) isInBraces = token.text === "{"
    if (token.text === "{") depth++
    if (token.text === "}") depth--
    leavesComment = token.text === ")" && previous?.text === "*" && previous.end === token.start
    const isEnd = isInBraces === true ? token.text === "}" && depth === 0 : previous?.text === "end" && token.text === "algorithm"
    previous = token
    return isEnd || leavesComment
  })
  if (unclosed === null) return leavesComment ? tokens.slice(0, -2) : tokens
  const at = text.locate(unclosed.start, unclosed.start + 1)
  throw new TlaError("syntax", `the ${unclosed.kind} that starts here is not closed`, at)
}

/** The end of the comment that contains the algorithm. The translation is inserted there if the file has none. */
const placeAfter = (text: Text, end: number): number => {
  let depth = 1
  for (const { 0: symbol, index } of text.parsed.slice(end).matchAll(/\(\*|\*\)/g)) {
    depth += symbol === "(*" ? 1 : -1
    if (depth > 0) continue
    const lineEnd = text.parsed.indexOf("\n", end + index)
    return lineEnd < 0 ? text.parsed.length : lineEnd + 1
  }
  throw new TlaError("syntax", "the algorithm is not in a comment", text.locate(end - 1, end), "Write it between (* and *) in the module.")
}

/**
 * The code of a translation, without the differences between releases of `pcal.trans`: the place of `pc` among the variables, and two forms
 * of an unchanged variable. The places in messages change with each line above the algorithm, and do not count either.
 */
const codeOf = (translation: string): string =>
  tokenize(translation, 0)
    .tokens.map((token) => token.text)
    .join(" ")
    .replaceAll(/ , pc\b| pc ,/g, "")
    .replaceAll(/\bUNCHANGED (\w+)/g, "$1 ' = $1")
    .replaceAll(/(?<="Failure of assertion) at [^"]*/g, "")

/** Options that a translation can have without a trace in the file. */
const unknownOptions: readonly PlusCalOptions[] = (["", "wf", "sf", "wfNext", "nof"] as const).flatMap((fairness) =>
  [false, true].map((noDoneDisjunct) => ({ fairness, noDoneDisjunct, label: true })),
)

/**
 * Returns a warning if a module's translation is not that of its algorithm, because one of them was changed. Like TLC, ignores the difference
 * if the line BEGIN TRANSLATION contains `chksum(pcal) \in STRING`.
 */
export const translationWarning = (source: Source): { readonly at: SourceLocation; readonly text: string } | null => {
  if (!hasAlgorithm(source.text)) return null
  const text = makeText(source)
  const begin = BEGIN.exec(text.parsed)
  if (begin === null || !END.test(text.parsed) || /\(pcal\)\s*\\in\s+STRING/.test(begin[0])) return null
  const at = text.locate(begin.index, begin.index + begin[0].length)
  const remedy = `Translate the algorithm again: zoocheck tla translate ${source.file}`
  try {
    if (unknownOptions.some((options) => translatePlusCal(source, options)?.isChanged === false)) return null
    return { at, text: `the PlusCal algorithm or its translation has changed since it was translated. ${remedy}` }
  } catch (error) {
    if (!(error instanceof TlaError)) throw error
    return { at, text: `this translation may be out of date, because the PlusCal algorithm has an error: ${error.message}` }
  }
}

/** Translates the algorithm of a module. Returns null if the module has none. */
export const translatePlusCal = (source: Source, given: PlusCalOptions = {}): PlusCalTranslation | null => {
  const text = makeText(source)
  const found = ALGORITHM.exec(text.parsed)
  if (found === null) return null
  const options = optionsIn(text, given)
  const tokens = tokensOf(text, found.index + found[0].length)
  const isFair = found[1] !== undefined
  const parsed = expandMacros(parseAlgorithm(text, tokens, isFair))
  const { algorithm: labeled, added } = addLabels(parsed, options.labelRoot ?? "Lbl_")
  const [missing] = added
  if (missing !== undefined && options.label !== true && (parsed.hasLabels || parsed.processes.length > 0)) {
    const places = added.map(({ at }) => `${at.line}:${at.column}`).join(", ")
    throw new TlaError(
      "syntax",
      `a label is missing before the statements at ${places}`,
      missing.at,
      "Add the labels, or use the option 'label'.",
    )
  }
  const { algorithm, renamed } = renameAmbiguous(labeled)
  const termination = options.termination === true
  const fairness = options.fairness ?? (termination ? "wf" : "")
  const lines = definitionsFor(algorithm, { fairness, terminates: options.noDoneDisjunct !== true })
  const translation = [
    ...renamed.map(({ kind, name, owner, unique, at }) => `\\* ${kind} ${owner}: ${name} (line ${at.line}) is ${unique} here`),
    ...lines,
  ].join("\n")

  const original = source.text.startsWith("\uFEFF") ? source.text.slice(1) : source.text
  const newline = original.includes("\r\n") ? "\r\n" : "\n"
  const begin = BEGIN.exec(original)
  const end = END.exec(original)
  const result = { translation, addedLabels: added, renamed, termination, usesDefaultValue: algorithm.usesDefaultValue }
  if (begin !== null && end !== null && end.index > begin.index) {
    const start = begin.index + begin[0].length
    const old = original.slice(start, end.index)
    const isChanged = codeOf(old) !== codeOf(translation)
    const block = `${newline}${translation.replaceAll("\n", newline)}${newline}${newline}`
    const heading = begin[0].replace(/\s*\(chksum.*$/, "")
    const changed = `${original.slice(0, begin.index)}${heading}${block}${original.slice(end.index)}`
    return { ...result, text: isChanged ? changed : original, isChanged, wasTranslated: true }
  }
  if (begin !== null || end !== null) {
    const at = text.locate(0, 1)
    throw new TlaError(
      "syntax",
      "the file has only one of the lines BEGIN TRANSLATION and END TRANSLATION",
      at,
      "Delete this line, or add the other one.",
    )
  }
  const place = placeAfter(text, tokens.at(-1)?.end ?? 0)
  const before = text.original(0, place)
  const block = `\\* BEGIN TRANSLATION\n${translation}\n\n\\* END TRANSLATION\n`.replaceAll("\n", newline)
  const separator = before.endsWith("\n") ? "" : newline
  return { ...result, text: before + separator + block + original.slice(before.length), isChanged: true, wasTranslated: false }
}
