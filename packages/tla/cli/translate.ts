/** Translates the PlusCal algorithm in a module: the command `zoocheck tla translate`. */
import { existsSync, readFileSync, renameSync } from "node:fs"
import { TlaError } from "../src/error.ts"
import { findModule } from "../src/model-files.ts"
import { translatePlusCal, type PlusCalOptions, type PlusCalTranslation } from "../src/pluscal/translate.ts"
import { exitCodes, loadingExitCode } from "./exit-code.ts"
import { UsageError } from "./option-table.ts"
import { writeWhole } from "./output/files.ts"
import { standardError, standardOutput, type Output } from "./output/stream.ts"

const usage = `zoocheck tla translate Spec.tla [OPTIONS]

Translates the PlusCal algorithm in Spec.tla, and writes the translation below it. Adds SPECIFICATION Spec to Spec.cfg.
The options are those of pcal.trans:

  -wf, -sf, -wfNext, -nof   the fairness of the algorithm
  -termination              also checks that the algorithm ends
  -label, -labelRoot NAME   adds missing labels, which begin with NAME
  -noDoneDisjunct           lets the specification stop at the end, instead of repeating the last state
  -nocfg                    does not write Spec.cfg
`

type TranslateArguments = {
  readonly module: string | null
  readonly writesConfig: boolean
  readonly isHelp: boolean
  readonly options: PlusCalOptions
}

const fairness = new Set(["wf", "sf", "wfNext", "nof"] as const)
const isFairness = (name: string): name is "wf" | "sf" | "wfNext" | "nof" => [...fairness].some((known) => known === name)

/** Options of pcal.trans that have no effect here, with the number of their values. */
const ignored: ReadonlyMap<string, number> = new Map([
  ["lineWidth", 1],
  ["version", 1],
  ["unixEOL", 0],
  ["nopcal", 0],
])

const readTranslateArguments = (given: readonly string[]): TranslateArguments => {
  const words = [...given]
  let result: TranslateArguments = { module: null, writesConfig: true, isHelp: false, options: {} }
  const option = (change: PlusCalOptions): void => void (result = { ...result, options: { ...result.options, ...change } })
  for (let word = words.shift(); word !== undefined; word = words.shift()) {
    const name = word.replace(/^--?/, "")
    if (!word.startsWith("-")) {
      if (result.module !== null) throw new UsageError(`one module is expected, but ${result.module} and ${word} are given`)
      result = { ...result, module: word }
    } else if (isFairness(name)) option({ fairness: name })
    else if (name === "termination") option({ termination: true })
    else if (name === "label" || name === "reportLabels") option({ label: true })
    else if (name === "labelRoot") option({ label: true, labelRoot: words.shift() ?? "Lbl_" })
    else if (name === "noDoneDisjunct") option({ noDoneDisjunct: true })
    else if (name === "nocfg") result = { ...result, writesConfig: false }
    else if (name === "help" || name === "h") result = { ...result, isHelp: true }
    else if (ignored.has(name)) words.splice(0, ignored.get(name))
    else throw new UsageError(`unknown option ${word}`)
  }
  return result
}

/** The line in a configuration below which the translator changes nothing. */
const delimiter = "\\* Add statements after this line."

/** The new configuration: generated lines, the delimiter, and the lines of the user. */
const configurationWith = (old: string, { termination, usesDefaultValue }: PlusCalTranslation): string => {
  const at = old.indexOf(delimiter)
  const own = at < 0 ? old : old.slice(at + delimiter.length).replace(/^\r?\n/, "")
  const has = (pattern: RegExp): boolean => pattern.test(own)
  const lines = [
    ...(has(/^\s*(?:SPECIFICATION|INIT|NEXT)\b/m) ? [] : ["SPECIFICATION Spec"]),
    ...(termination && !has(/\bTermination\b/) ? ["PROPERTY Termination"] : []),
    ...(usesDefaultValue && !has(/\bdefaultInitValue\b/) ? ["CONSTANT defaultInitValue = defaultInitValue"] : []),
  ]
  return `${[...lines, delimiter].join("\n")}\n${own}`
}

/** Replaces a file, which stays complete if the disk is full. */
const replaceFile = (path: string, text: string, encoding: "utf8" | "latin1"): void => {
  const temporary = `${path}.new`
  writeWhole(temporary, Buffer.from(text, encoding))
  renameSync(temporary, path)
}

/** Reads a module without changing its line ends, so that it can be written again. */
const readModule = (path: string): { readonly text: string; readonly encoding: "utf8" | "latin1" } => {
  const bytes = readFileSync(path)
  if (bytes[0] === 0xff || bytes[0] === 0xfe)
    throw new UsageError(`${path} is in UTF-16, which the TLA+ tools do not read; save it in UTF-8`)
  const encoding = bytes.toString("utf8").includes("\uFFFD") && !bytes.includes("\uFFFD") ? "latin1" : "utf8"
  return { text: bytes.toString(encoding), encoding }
}

/** The error for a module without an algorithm. */
class NoAlgorithm extends TlaError {}

const translateFile = (path: string, { options, writesConfig }: TranslateArguments, output: Output): void => {
  const { text, encoding } = readModule(path)
  const translation = translatePlusCal({ file: path, text }, options)
  if (translation === null)
    throw new NoAlgorithm(
      "syntax",
      `${path} contains no PlusCal algorithm`,
      null,
      "An algorithm begins with --algorithm or --fair algorithm, in a comment.",
    )
  const { addedLabels, isChanged } = translation
  if (addedLabels.length > 0) {
    output.write(`The following label${addedLabels.length === 1 ? " was" : "s were"} added:\n`)
    for (const { name, at } of addedLabels) output.write(`  ${name} at line ${at.line}, column ${at.column}\n`)
  }
  if (isChanged) replaceFile(path, translation.text, encoding)
  output.write(isChanged ? `${path}: the translation is written.\n` : `${path}: the translation is up to date.\n`)
  if (!writesConfig) return
  const config = `${path.replace(/\.tla$/, "")}.cfg`
  const old = existsSync(config) ? readFileSync(config, "utf8") : ""
  const changed = configurationWith(old, translation)
  if (changed === old) return
  replaceFile(config, changed, "utf8")
  output.write(`${config}: the generated lines are written.\n`)
}

/** Runs the translator like `pcal.trans`. Editors recognise the errors by its form, in which the message and its place are on two lines. */
export const runPcalTrans = async (given: readonly string[]): Promise<number> => {
  const print = (error: TlaError): number => {
    const { at, detail, hint } = error
    // Editors run the translator for every module, and ignore a message with this beginning.
    const start = error instanceof NoAlgorithm ? "Beginning of algorithm string --algorithm not found: " : ""
    const text = `${start}${[detail, ...(hint === null ? [] : [hint])].join(". ").replaceAll("\n", " ")}`
    const place = at === null ? "" : `    line ${at.line}, column ${at.column}.\n`
    standardOutput().write(`\nUnrecoverable error:\n -- ${text.replace(/\.$/, "")}.\n${place}\n`)
    return exitCodes.general
  }
  return runTranslate(given, print)
}

/** Prints an error as `Spec.tla:3:1: message`. Returns the exit code. */
const printError = (error: TlaError): number => {
  standardError().write(`${error.format()}\n`)
  return loadingExitCode(error)
}

/** Runs the command with the words after `translate`. Returns the exit code. `onError` prints an error in the algorithm. */
export const runTranslate = async (given: readonly string[], onError = printError): Promise<number> => {
  const output = standardOutput()
  const errors = standardError()
  try {
    const read = readTranslateArguments(given)
    if (read.isHelp) output.write(usage)
    else if (read.module === null) throw new UsageError("a module is missing: zoocheck tla translate Spec.tla")
    else translateFile(findModule(read.module), read, output)
    return exitCodes.success
  } catch (error) {
    if (error instanceof UsageError) {
      errors.write(`${error.message}\nSee zoocheck tla translate --help\n`)
      return exitCodes.wrongArguments
    }
    if (!(error instanceof TlaError)) throw error
    return onError(error)
  }
}
