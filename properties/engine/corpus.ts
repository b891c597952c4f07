/** The corpus: files with the violations that campaigns have found. Tests replay them. */
import { createHash } from "node:crypto"
import { existsSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from "node:fs"
import { basename, dirname, extname, join } from "node:path"
import { fileURLToPath } from "node:url"
import { isObject } from "effect/Predicate"
import { textOf } from "../../src/platform/small-files.ts"
import { presentSpellingOf } from "./former-names.ts"
import { UsageError } from "./options.ts"

const usual = { project: fileURLToPath(new URL("../..", import.meta.url)), workingFolder: process.cwd() }

/**
 * The path of a file of the corpus, as a user would type it, and its absolute path. In a clone, the corpus is in `properties/corpus`. In an
 * installed package, it is in `zoocheck-findings` in the working folder, because npm owns the folder of the package. Runs of other
 * implementations are always there: `isOwn` is false for them.
 */
const placeOf = (
  name: string,
  { project, workingFolder }: typeof usual,
  isOwn = true,
): { readonly path: string; readonly file: string } => {
  const isClone = isOwn && existsSync(join(project, "src"))
  const path = join(isClone ? "properties/corpus" : "zoocheck-findings", name)
  return { path, file: join(isClone ? project : workingFolder, path) }
}

/** Reads a file that `writeFinding` has written, or that belongs to the corpus of a clone. Returns undefined if there is none. */
export const readFinding = (name: string, folders = usual): string | undefined => {
  const { file } = placeOf(name, folders)
  return existsSync(file) ? readFileSync(file, "utf8") : undefined
}

/** Writes a file of the corpus, and returns its path as a user would type it. */
export const writeFinding = (name: string, text: string, folders = usual, isOwn = true): string => {
  const { path, file } = placeOf(name, folders, isOwn)
  mkdirSync(dirname(file), { recursive: true })
  writeFileSync(file, text)
  return path
}

/** True if the value of `--replay` names a file, and no seed. A missing file counts if it has the usual extension. */
export const isRunFile = (given: string): boolean => /\.json$/i.test(given) || (!/^[\d:]*$/.test(given) && existsSync(given))

/** The file has no run of this campaign. The message continues the name of the file. */
export class OtherRun extends UsageError {}

const jsonIn = (file: string): unknown => {
  try {
    return JSON.parse(presentSpellingOf(textOf(readFileSync(file))))
  } catch (error) {
    throw new UsageError(`--replay: ${file} cannot be read: ${error instanceof Error ? error.message : String(error)}`, { cause: error })
  }
}

/** Reads a file with a run that the user has named. @throws UsageError with its name, if it is missing, or if `read` refuses it */
export const storedIn = <Run>(file: string, read: (stored: Readonly<Record<string, unknown>>) => Run): Run => {
  const stored = jsonIn(file)
  if (!isObject(stored)) throw new UsageError(`--replay: ${file} does not contain a run`)
  try {
    return read(stored)
  } catch (error) {
    throw error instanceof UsageError ? new UsageError(`--replay: ${file}${error instanceof OtherRun ? "" : ":"} ${error.message}`) : error
  }
}

export type Kept<Finding> = { readonly file: string; readonly finding: Finding }

export const readFindings = <Finding>(folder: string): readonly Kept<Finding>[] => {
  const path = join(usual.project, "properties/corpus", folder)
  return (existsSync(path) ? readdirSync(path) : [])
    .filter((file) => file.endsWith(".json"))
    .toSorted()
    .map((file) => ({ file, finding: JSON.parse(readFileSync(join(path, file), "utf8")) as Finding }))
}

/** A violating run. A run of the protocol must pass once its defect is fixed, and a run of a mutant must violate the property again. */
export type ViolatingRun = {
  readonly property: string
  readonly mutant?: string | undefined
  /** The file of the tested implementation; undefined for the protocol and its mutants. */
  readonly subject?: string | undefined
  /** The events of the shortened run. Usually none of them can be omitted. */
  readonly events: readonly unknown[]
}

/** The name of the file with a run, which depends on the mutant, the property, the events and the given constants of the run. */
export const fileOfRun = ({ property, mutant, subject, events }: ViolatingRun, constants: readonly unknown[]): string => {
  const digest = createHash("sha256")
    .update(JSON.stringify([...constants, events]))
    .digest("hex")
    .slice(0, 8)
  const tested = subject === undefined ? (mutant ?? "protocol") : basename(subject, extname(subject))
  return `${tested}-${property}-${digest}.json`
}

/** The text of a file with a run: one line for each event. */
const textOfRun = ({ events, ...rest }: ViolatingRun): string => {
  const head = JSON.stringify(rest, undefined, 2).replace(/\n\}$/, "")
  return `${head},\n  "events": [\n${events.map((event) => `    ${JSON.stringify(event)}`).join(",\n")}\n  ]\n}\n`
}

/** Longer runs are not stored, because their seed is sufficient. */
const eventsMax = 400

/** Stores a run, and returns the path of its file; undefined if the run is too long. */
export const keepRun = (path: string, run: ViolatingRun): string | undefined =>
  run.events.length > eventsMax ? undefined : writeFinding(path, textOfRun(run), usual, run.subject === undefined)

/** Stores a run that is not shortened yet. It has any length, and never belongs to the corpus of a clone. */
export const keepLongRun = (path: string, run: ViolatingRun): string =>
  writeFinding(path.replace(/\.json$/, "-long.json"), textOfRun(run), usual, false)

export const writeTrace = (folder: string, name: string, trace: string): string => {
  mkdirSync(folder, { recursive: true })
  const file = join(folder, `${name}.ndjson`)
  writeFileSync(file, trace)
  return file
}
