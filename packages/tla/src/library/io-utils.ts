// The module IOUtils of the TLA+ community: files, programs and environment variables.
import { EvaluationFailure } from "../value/failure.ts"
import * as rt from "../value/runtime.ts"
import { fromPlain, PlainDataError, toPlain } from "../value/plain.ts"
import { StringValue, type Value } from "../value/value.ts"
import { functionGiven, textGiven, wrongArgument } from "./arguments.ts"
import { format } from "./format.ts"
import { hostOf } from "./host.ts"
import { linesOfJson } from "./json.ts"
import { binary, impure, type LibraryContext, type LibraryOperator, moduleOf, operator, ternary, unary } from "./operator.ts"
import { fieldOf, recordOf } from "./records.ts"

const resultOf = (status: number, stdout: string, stderr: string, { valueTable }: LibraryContext): Value =>
  recordOf(valueTable, { exitValue: status, stdout: valueTable.string(stdout), stderr: valueTable.string(stderr) })

const texts = (sequence: Value, position: string, name: string): readonly string[] =>
  rt.itemsOf(sequence, name, `${position} `).map((item) => textGiven(item, position, name))

const variables = (record: Value, name: string): Readonly<Record<string, string>> => {
  const { domain, values } = functionGiven(record, "first", name)
  const textOf = (value: Value): string => (value instanceof StringValue ? value.text : rt.toText(value))
  return Object.fromEntries(domain.keys.map((key, i) => [textOf(key), textOf(values[i]!)]))
}

const run = (command: readonly string[], environment: Readonly<Record<string, string>>, name: string, context: LibraryContext): Value => {
  const { status, stdout, stderr } = hostOf(context, name).run(command, environment)
  return resultOf(status, stdout, stderr, context)
}

const fromTemplate = (template: Value, values: Value, positions: readonly [string, string], name: string): readonly string[] => {
  const parameters = texts(values, positions[1], name)
  return texts(template, positions[0], name).map((part) => format(part, parameters, name))
}

const programs: readonly LibraryOperator[] = [
  unary("IOExec", (command, context) => run(texts(command, "first", "IOExec"), {}, "IOExec", context)),
  binary("IOEnvExec", (environment, command, context) =>
    run(texts(command, "second", "IOEnvExec"), variables(environment, "IOEnvExec"), "IOEnvExec", context),
  ),
  binary("IOExecTemplate", (template, values, context) =>
    run(fromTemplate(template, values, ["first", "second"], "IOExecTemplate"), {}, "IOExecTemplate", context),
  ),
  ternary("IOEnvExecTemplate", (environment, template, values, context) => {
    const name = "IOEnvExecTemplate"
    return run(fromTemplate(template, values, ["second", "third"], name), variables(environment, name), name, context)
  }),
].map(impure)

/** Writes text, or one line of JSON for each item of a sequence. */
const serialize = (value: Value, path: Value, options: Value, context: LibraryContext): Value => {
  const [name, option] = ["Serialize", (field: string) => fieldOf(options, field, context.valueTable)]
  const kind = textGiven(option("format"), "third", name)
  if (kind !== "TXT" && kind !== "NDJSON") throw wrongArgument("third", name, 'record with the format "TXT" or "NDJSON"', options)
  const flags = new Set(texts(option("openOptions"), "third", name))
  const text = kind === "TXT" ? textGiven(value, "first", name) : linesOfJson(value, name, "first ")
  const write = (): void =>
    hostOf(context, name).write(textGiven(path, "second", name), text, {
      create: flags.has("CREATE") || flags.has("CREATE_NEW"),
      append: flags.has("APPEND"),
      truncate: flags.has("TRUNCATE_EXISTING"),
      folders: false,
    })
  if (kind === "NDJSON") {
    write()
    return true
  }
  return reported(write, () => "The file is written.", context)
}

const deserialize = (path: Value, options: Value, context: LibraryContext): Value => {
  const kind = textGiven(fieldOf(options, "format", context.valueTable), "second", "Deserialize")
  if (kind !== "TXT") throw wrongArgument("second", "Deserialize", 'record with the format "TXT"', options)
  return reported(
    () => hostOf(context, "Deserialize").read(textGiven(path, "first", "Deserialize")),
    (text) => text,
    context,
  )
}

/** The result of an operation on a file, as a record like that of a program. */
const reported = <T>(attempt: () => T, describe: (result: T) => string, context: LibraryContext): Value => {
  try {
    return resultOf(0, describe(attempt()), "", context)
  } catch (error) {
    if (error instanceof EvaluationFailure) return resultOf(1, "", error.message, context)
    throw error
  }
}

/** TLC writes a binary format of its own. This engine writes JSON that it can read again. */
const store = (value: Value, path: Value, context: LibraryContext): Value => {
  const file = textGiven(path, "second", "IOSerialize")
  hostOf(context, "IOSerialize").write(file, JSON.stringify(toPlain(value)), {
    create: true,
    append: false,
    truncate: true,
    folders: false,
  })
  return true
}

const restore = (path: Value, context: LibraryContext): Value => {
  const file = textGiven(path, "first", "IODeserialize")
  try {
    return fromPlain(JSON.parse(hostOf(context, "IODeserialize").read(file)), context.valueTable)
  } catch (error) {
    if (!(error instanceof SyntaxError || error instanceof PlainDataError)) throw error
    throw new EvaluationFailure(
      `IODeserialize can only read files that IOSerialize of this engine has written, and ${file} is none. TLC's files are binary; write JSON with the module Json instead.`,
    )
  }
}

const integerIn = (value: Value): Value => {
  const number = value instanceof StringValue && /^[+-]?\d+$/.test(value.text) ? Number(value.text) : Number.NaN
  if (number === (number | 0)) return number | 0
  throw wrongArgument("first", "atoi", "string with an integer", value)
}

export const ioUtils = moduleOf(
  [],
  [
    ...programs,
    operator("IOEnv", [], (_, context) => {
      const { environment } = hostOf(context, "IOEnv")
      return recordOf(
        context.valueTable,
        Object.fromEntries(Object.entries(environment).map(([name, text]) => [name, context.valueTable.string(text)])),
      )
    }),
    impure(ternary("Serialize", serialize)),
    impure(binary("Deserialize", deserialize)),
    impure(ternary("IOSerialize", (value, path, _compress, context) => store(value, path, context))),
    impure(binary("IODeserialize", (path, _compressed, context) => restore(path, context))),
    unary("atoi", integerIn),
    binary("zeroPadN", (number, width, { valueTable }) =>
      valueTable.string(rt.toText(number).padStart(Math.max(0, rt.subtract(width, 0)), "0")),
    ),
  ],
  { java: "IOExec IOEnvExec IOExecTemplate IOEnvExecTemplate IOEnv Serialize Deserialize IOSerialize IODeserialize atoi" },
)
