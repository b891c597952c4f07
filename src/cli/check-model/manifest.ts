/**
 * Reads `spec/manifest.json`, which lists every model with its bounds and its expected result. The result includes the number of distinct
 * states and the diameter, because the verdict usually does not reveal a change that shrinks the state space by mistake.
 */
import * as Result from "effect/Result"
import * as Schema from "effect/Schema"
import * as SchemaIssue from "effect/SchemaIssue"

const Expected = Schema.Struct({
  verdict: Schema.Literals(["holds", "violated"]),
  /** The invariant or property that must be violated, or `Deadlock` or `Assumption`. Null for the verdict `holds`. */
  property: Schema.NullOr(Schema.NonEmptyString),
  /** Distinct states of a complete search; null for a violation, because it ends the search early. */
  distinct: Schema.NullOr(Schema.Natural),
  /**
   * Levels of the state graph; for a violation, number of states in its shortest counterexample. Null for a liveness violation, because the
   * length of its counterexample varies.
   */
  diameter: Schema.NullOr(Schema.Natural),
})

const ModelSchema = Schema.Struct({
  /** The module that the model checks, such as `Election`. */
  module: Schema.NonEmptyString,
  /** The name of the model on the command line. */
  model: Schema.NonEmptyString,
  /** The paths of the specification and of its TLC configuration, relative to the folder of the manifest. */
  spec: Schema.NonEmptyString,
  config: Schema.NonEmptyString,
  /** The bounds in words, such as "3 servers, 2 rounds, 1 crash". */
  bounds: Schema.NonEmptyString,
  /** The mutant that this model must find; null for the correct protocol. */
  mutant: Schema.NullOr(Schema.NonEmptyString),
  /** `quick` models run by default, `deep` ones with `--deep` or by name. */
  profile: Schema.Literals(["quick", "deep"]),
  engines: Schema.Array(Schema.Literals(["embedded", "tlc"])),
  expected: Expected,
  /** Estimated duration of the search, for the order of the mutants and for the progress display. */
  seconds: Schema.Finite,
})

const ManifestSchema = Schema.Struct({
  /** The folders with modules, relative to the folder of the manifest. The default is that folder itself. */
  library: Schema.optionalKey(Schema.Array(Schema.NonEmptyString)),
  models: Schema.Array(ModelSchema),
})

export type Model = typeof ModelSchema.Type

export type Manifest = typeof ManifestSchema.Type

/** True for a model that shows guarantees of the protocol. The others test the checks, or show the limits of the guarantees. */
export const isOrdinary = ({ mutant, expected }: Model): boolean => mutant === null && expected.verdict === "holds"

/** A model for reports, if its bounds may differ from their description in the manifest. The mention of `--more` stays. */
export const withoutDescription = (model: Model): Model => ({
  ...model,
  bounds: `the constants in ${model.config} (the manifest's description may be outdated)${/; --more .*/.exec(model.bounds)?.[0] ?? ""}`,
})

/** Formats a manifest with one line for each model, so that a search or a diff shows a model's name together with its counts. */
export const manifestText = (manifest: Manifest): string => {
  const lists = Object.entries(manifest).map(
    ([key, entries]) => `  "${key}": [\n${entries.map((entry) => `    ${JSON.stringify(entry)}`).join(",\n")}\n  ]`,
  )
  return `{\n${lists.join(",\n")}\n}\n`
}

const decode = Schema.decodeUnknownResult(ManifestSchema)

/** The message has one line for each error, with its file and position. */
export type ManifestError = { readonly _tag: "ManifestError"; readonly message: string }

const invalid = (message: string): Result.Result<Manifest, ManifestError> => Result.fail({ _tag: "ManifestError", message })

/** Formats schema errors with the terms of JSON: "key", not "property". */
const issues = SchemaIssue.makeFormatterStandardSchemaV1({
  leafHook: (leaf) => {
    if (leaf._tag === "UnexpectedKey") return "unknown key"
    if (leaf._tag === "MissingKey") return "this key is missing"
    return SchemaIssue.defaultLeafHook(leaf)
  },
})

/** Formats a path, such as `models[0].expected.distinct`. */
const pathText = (path: readonly unknown[]): string =>
  path
    .map((part) => (typeof part === "number" ? `[${part}]` : `.${String(part)}`))
    .join("")
    .replace(/^\./, "")

/**
 * The name of the model at a path. Error messages contain it, because a model is hard to find by its index. Empty if the model has no name.
 */
const modelAt = (json: unknown, path: readonly unknown[]): string => {
  const models: unknown = typeof json === "object" && json !== null && "models" in json ? json.models : null
  const entry: unknown = Array.isArray(models) && typeof path[1] === "number" ? models[path[1]] : null
  return typeof entry === "object" && entry !== null && "model" in entry ? ` (${String(entry.model)})` : ""
}

const keyOf = (part: unknown): unknown => (typeof part === "object" && part !== null && "key" in part ? part.key : part)

/** Describes contradictions between the fields of a model. */
const contradictions = (model: Model): readonly string[] => {
  const { expected } = model
  const problems: string[] = []
  if (model.engines.length === 0) problems.push('engines: name at least one of "embedded" and "tlc"')
  if (model.seconds < 0) problems.push("seconds: must not be negative")
  if (expected.verdict === "holds") {
    if (expected.property !== null) problems.push('expected.property: must be null for the verdict "holds"')
    if (expected.distinct === null) problems.push('expected.distinct: must be a number for the verdict "holds"')
    if (expected.diameter === null) problems.push('expected.diameter: must be a number for the verdict "holds"')
  } else if (expected.property === null) {
    problems.push('expected.property: must name the violated property ("Deadlock" for a deadlock)')
  }
  return problems
}

/**
 * Parses the text of a manifest. `file` is its name in error messages. Unknown keys are errors, because an expectation with a misspelt key
 * would have no effect.
 */
export const parseManifest = (file: string, text: string): Result.Result<Manifest, ManifestError> => {
  let json: unknown
  try {
    json = JSON.parse(text)
  } catch (error) {
    const reason = error instanceof Error ? error.message : String(error)
    // For an unexpected end, the message of JSON.parse has no position.
    const position = reason.includes("end of JSON input") ? ` (line ${text.split("\n").length})` : ""
    return invalid(`${file}: not JSON: ${reason}${position}`)
  }
  const decoded = decode(json, { errors: "all", onExcessProperty: "error" })
  if (Result.isFailure(decoded)) {
    const lines = issues(decoded.failure.issue).issues.map(({ path, message }) => {
      const keys = (path ?? []).map(keyOf)
      return `${file}: ${keys.length === 0 ? "" : `${pathText(keys)}: `}${message.replace(/^Expected/, "expected")}${modelAt(json, keys)}`
    })
    return invalid(lines.join("\n"))
  }
  const problems: string[] = []
  const seen = new Map<string, number>()
  decoded.success.models.forEach((model, index) => {
    const name = `${model.module} ${model.model}`
    const first = seen.get(name)
    if (first !== undefined) problems.push(`models[${index}].model: "${name}" is already the name of models[${first}]`)
    seen.set(name, index)
    for (const problem of contradictions(model)) problems.push(`models[${index}].${problem} (${name})`)
  })
  if (problems.length > 0) return invalid(problems.map((problem) => `${file}: ${problem}`).join("\n"))
  return Result.succeed(decoded.success)
}
