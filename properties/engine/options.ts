/** Command lines of the programs in `properties` and `bench`: options, help texts and usage errors. */
import { parseArgs } from "node:util"
import { suggestion } from "../../src/base/typos.ts"

/** An invalid command line, or a missing program that the command needs. */
export class UsageError extends Error {
  /** An error from another thread keeps its name, but not its class. */
  override readonly name = "UsageError"
}

/** An option. `read` gets all values that are given, in their order. A flag has no `value`, and its values are empty. */
export type Option<T> = {
  /** The word for the value in the help text. */
  readonly value?: string
  readonly help: string
  readonly read: (values: readonly string[], name: string) => T
}

export type Options = Readonly<Record<string, Option<unknown>>>

export type Values<Of extends Options> = { readonly [Name in keyof Of]: NonNullable<Of[Name]> extends Option<infer T> ? T : never }

/** An option with one value. `read` gets undefined if the option is missing. */
export const option = <T>(value: string, help: string, read: (text: string | undefined, name: string) => T): Option<T> => ({
  value,
  help,
  read: (values, name) => read(values.at(-1), name),
})

export const flag = (help: string): Option<boolean> => ({ help, read: (values) => values.length > 0 })

export const text = (value: string, help: string): Option<string | undefined> => option(value, help, (given) => given)

/** Adds the default to a help text. Options without a fixed default explain it in their text. */
const withDefault = (help: string, usual: string | number | undefined): string =>
  usual === undefined || usual === Number.POSITIVE_INFINITY ? help : `${help} (default: ${usual})`

const number = <T extends number | undefined>(
  pattern: RegExp,
  kind: string,
  help: string,
  least: number,
  usual: T,
  most: number,
): Option<number | T> =>
  option("N", withDefault(help, usual), (given, name) => {
    if (given === undefined) return usual
    const value = Number(given)
    if (pattern.test(given) && value >= least && value <= most) return value
    const range = most === Number.MAX_SAFE_INTEGER ? `from ${least}` : `from ${least} to ${most}`
    throw new UsageError(`--${name} must be ${kind} ${range}, not ${JSON.stringify(given)}`)
  })

/** An integer from `least` to `most`. `usual` is the default. */
export const integer = <T extends number | undefined>(help: string, least: number, usual: T, most = Number.MAX_SAFE_INTEGER) =>
  number(/^\d+$/, "an integer", help, least, usual, most)

export const decimal = <T extends number | undefined>(help: string, least: number, usual: T): Option<number | T> =>
  number(/^\d*\.?\d+(?:e[+-]?\d+)?$/i, "a number", help, least, usual, Number.MAX_SAFE_INTEGER)

/** The known name. `what` is an option or another description for the message. @throws UsageError with the nearest name, or with all names */
export const known = <Name extends string>(what: string, name: string, names: readonly Name[]): Name => {
  const found = names.find((one) => one === name)
  if (found !== undefined) return found
  const near = suggestion(name, names)
  const remedy = names.length === 0 ? "there are none" : near === null ? `choose from ${names.join(", ")}` : `did you mean ${near}?`
  throw new UsageError(`unknown ${what} ${JSON.stringify(name)}; ${remedy}`)
}

/** One of several names. */
export const oneOf = <Name extends string, T extends Name | undefined = undefined>(
  help: string,
  names: readonly Name[],
  usual?: T,
): Option<Name | T> =>
  option("NAME", withDefault(`${help}: ${names.join(", ")}`, usual), (given, name) =>
    given === undefined ? (usual as T) : known(`--${name}`, given, names),
  )

/** The name of a mutant. There are too many of them for a help text. */
export const mutantOption = <Name extends string>(help: string, names: readonly Name[]): Option<Name | undefined> => ({
  ...oneOf(help, names),
  help: `${help}; npm run campaign -- faults lists them`,
})

/** Several names, separated by commas or in several options; undefined if the option is missing. `usual` describes the default. */
export const someOf = <Name extends string>(help: string, names: readonly Name[], usual?: string): Option<readonly Name[] | undefined> => ({
  value: "NAMES",
  help: withDefault(`${help}, separated by commas: ${names.join(", ")}`, usual),
  read: (values, name) => (values.length === 0 ? undefined : listIn(values).map((one) => known(`--${name}`, one, names))),
})

/** The names in the values of an option. */
export const listIn = (values: readonly string[]): readonly string[] =>
  values.flatMap((names) => names.split(",")).map((name) => name.trim())

/** A seed below 10^9, because campaigns add the number of a run to it. */
export const randomSeed = (): number => 1 + Math.floor(Math.random() * 1_000_000_000)

/** A seed that is undefined if the option is missing. */
export const seedOption = integer(
  "seed of the random choices; the same seed makes the same runs (default: random, and printed)",
  0,
  undefined,
)

/** The form of the result. `exclude` refuses both at once. */
export const jsonFlag = flag("prints one JSON object instead of text")
export const htmlFlag = flag("prints one HTML page instead of text, for a browser")

export const verboseFlag = flag("prints the whole run of a violation, and the statistics")

/** The shortest and the longest duration of a campaign that runs until it is decided, in seconds. */
export const [usualSeconds, decisionSecondsMax] = [60, 900]

/** The duration of a campaign. `secondsOf` combines both options. */
export const duration = {
  seconds: integer(
    `duration in seconds (default: ${usualSeconds}, and then until the result is decided, for at most ${decisionSecondsMax / 60} minutes)`,
    1,
    undefined,
  ),
  minutes: integer("duration in minutes", 1, undefined),
}

/** Refuses two options at once. */
export const exclude = <Of extends object>(values: Of, one: keyof Of & string, other: keyof Of & string): void => {
  if ([values[one], values[other]].every((value) => value !== undefined && value !== false))
    throw new UsageError(`--${one} and --${other} exclude each other; use one of them`)
}

/** The duration in seconds. @throws UsageError if it is given twice */
export const secondsOf = (values: Values<typeof duration>, usual = usualSeconds): number => {
  exclude(values, "seconds", "minutes")
  return values.minutes === undefined ? (values.seconds ?? usual) : 60 * values.minutes
}

/** Pages and JSON go to the standard output, so a file name after these options is a frequent mistake. */
const redirection = (name: string, file: string | undefined): string =>
  name === "html" || name === "json" ? `; to write a file, use --${name} > ${file ?? "FILE"}` : ""

const valuesOf = <Of extends Options>(given: ReadonlyMap<string, readonly string[]>, options: Of | undefined): Values<Of> =>
  Object.fromEntries(Object.entries(options ?? {}).map(([name, { read }]) => [name, read(given.get(name) ?? [], name)])) as Values<Of>

/** Splits a command line into the values of each option, and all other words. @throws UsageError if it is invalid */
const givenIn = (args: readonly string[], options: Options) => {
  const config = Object.fromEntries(
    Object.entries(options).map(([name, { value }]) => [name, { type: value === undefined ? ("boolean" as const) : ("string" as const) }]),
  )
  const { tokens, positionals } = parseArgs({ args: [...args], options: config, strict: false, allowPositionals: true, tokens: true })
  const given = new Map<string, string[]>()
  for (const token of tokens) {
    if (token.kind !== "option") continue
    const { name, rawName, value, inlineValue } = token
    const found = Object.hasOwn(options, name) ? options[name] : undefined
    if (found === undefined) {
      const near = suggestion(name, [...Object.keys(options), "help"])
      throw new UsageError(`unknown option ${rawName}${near === null ? "" : `; did you mean --${near}?`}`)
    }
    if (found.value === undefined && inlineValue === true) throw new UsageError(`${rawName} takes no value${redirection(name, value)}`)
    // Another option after this one is not its value.
    if (found.value !== undefined && (value === undefined || (!inlineValue && /^--?[a-z]/i.test(value))))
      throw new UsageError(`${rawName} needs a value: ${rawName} ${found.value}`)
    given.set(name, [...(given.get(name) ?? []), value ?? ""])
  }
  return { given, words: positionals }
}

/** Reads a command line. Returns the values of the options, and all other words. @throws UsageError if it is invalid */
export const readWords = <Of extends Options>(
  args: readonly string[],
  options: Of,
): { readonly values: Values<Of>; readonly words: readonly string[] } => {
  const { given, words } = givenIn(args, options)
  return { values: valuesOf(given, options), words }
}

/** Reads some options of a command line, and skips the `others`. @throws UsageError if it is invalid */
export const readOwnOptions = <Of extends Options>(args: readonly string[], own: Of | undefined, others: Options): Values<Of> =>
  valuesOf(givenIn(args, { ...others, ...own }).given, own)

/** Reads a command line that consists only of options. @throws UsageError if it is invalid */
export const readOptions = <Of extends Options>(args: readonly string[], options: Of): Values<Of> => {
  const { values, words } = readWords(args, options)
  const [word] = words
  if (word !== undefined) {
    const before = args[args.indexOf(word) - 1]?.replace(/^--/, "") ?? ""
    throw new UsageError(`unexpected argument ${JSON.stringify(word)}${Object.hasOwn(options, before) ? redirection(before, word) : ""}`)
  }
  return values
}

/** Breaks a text into lines of at most `width` characters. */
const wrapped = (sentences: string, width: number): readonly string[] => {
  const lines: string[] = []
  for (const word of sentences.split(/\s+/)) {
    const last = lines.at(-1)
    if (last === undefined || last.length + 1 + word.length > width) lines.push(word)
    else lines[lines.length - 1] = `${last} ${word}`
  }
  return lines
}

const lineLength = 120

/** Lists options with their meaning. */
export const optionLines = (options: Options): string => {
  const rows = Object.entries(options).map(
    ([name, { value, help }]) => [`--${name}${value === undefined ? "" : ` ${value}`}`, help] as const,
  )
  const indent = 4 + Math.max(...rows.map(([name]) => name.length))
  return rows
    .map(([name, help]) => `  ${name}`.padEnd(indent) + wrapped(help, lineLength - indent).join(`\n${" ".repeat(indent)}`))
    .join("\n")
}

/** A command. Its help text consists of these parts. */
export type Command<Of extends Options = Options> = {
  /** The command line, such as `npm run campaign -- disk [options]`. */
  readonly usage: string
  readonly about: string
  readonly options: Of
  /** Requirements, and the exit codes. */
  readonly notes: string
}

export const helpOf = ({ usage, about, options, notes }: Command): string => `${usage}\n\n${about}\n\n${optionLines(options)}\n\n${notes}\n`

/** Prints lines of results and of errors. */
export type Printer = Readonly<Record<"log" | "error", (line: string) => void>>

/** Prints a line of a result. */
export const say = (line: string): void => void process.stdout.write(`${line}\n`)

const processPrinter: Printer = {
  log: say,
  error: (line) => void process.stderr.write(`${line}\n`),
}

/** Ends the command if nobody reads its output any longer, as after `| head`. */
const endWithReader = (error: NodeJS.ErrnoException): void => {
  if (error.code !== "EPIPE") throw error
  process.exit(2)
}

/** True for an error in the specification. One from another thread has kept its name, but neither its class nor its methods. */
export const isTlaError = (error: unknown): error is Error & { readonly format?: () => string } =>
  error instanceof Error && error.name === "TlaError"

/** Runs a command, or prints its help text. Returns the exit code, which is 2 for an error in the usage or in the specification. */
export const runWithHelp = async (
  args: readonly string[],
  help: string,
  run: () => number | Promise<number>,
  { log, error: complain }: Printer = processPrinter,
): Promise<number> => {
  if (log === say && process.stdout.listenerCount("error") === 0) process.stdout.on("error", endWithReader)
  if (args.includes("--help")) {
    log(help.trimEnd())
    return 0
  }
  try {
    return await run()
  } catch (error) {
    if (error instanceof Error && error.name === "UsageError") complain(`${error.message}\n--help lists the options`)
    else if (isTlaError(error)) complain(error.format?.() ?? error.message)
    else throw error
    return 2
  }
}

/** Runs a command with the values of its options, or prints its help text. Returns the exit code. */
export const runCommand = <Of extends Options>(
  args: readonly string[],
  command: Command<Of>,
  run: (values: Values<Of>) => number | Promise<number>,
): Promise<number> => runWithHelp(args, helpOf(command), () => run(readOptions(args, command.options)))

/** A file name as a word for a shell: in quotes if it contains a space or a special character. */
export const shellWord = (name: string): string => (/[^\p{L}\p{N}_./@:+,=-]/u.test(name) ? `'${name.replaceAll("'", `'\\''`)}'` : name)
