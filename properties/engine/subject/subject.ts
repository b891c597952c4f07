/**
 * Opens subjects: implementations that campaigns and explorations test instead of the protocol. Each thread opens its own. docs/implementations.md
 * describes the interface.
 */
import { statSync } from "node:fs"
import type { PartName } from "../../../src/protocol/subject.ts"
import { UsageError } from "../options.ts"
import type { CheckedPart } from "./checked-part.ts"
import { isSubjectError } from "./subject-error.ts"

/** A subject that answers calls. */
export type OpenSubject = {
  /** The name of the file, as the user has typed it. */
  readonly file: string
  readonly parts: Readonly<Partial<Record<PartName, CheckedPart>>>
  /** False if the subject keeps its states itself. Then it cannot be explored. */
  readonly returnsStates: boolean
  /** Ends a program, with all its processes. */
  readonly close: () => void
}

/** True for the file of a JavaScript module. All others are programs. */
export const isModule = (file: string): boolean => /\.[cm]?[jt]s$/.test(file)

const opened = new Map<string, OpenSubject>()

/** Opens a subject in this thread. @throws UsageError if the file is missing, or provides no part */
export const openSubject = async (file: string): Promise<OpenSubject> => {
  const known = opened.get(file)
  if (known !== undefined) return known
  const found = statSync(file, { throwIfNoEntry: false })
  if (found === undefined) throw new UsageError(`--subject: there is no file ${file}`)
  if (!found.isFile()) throw new UsageError(`--subject: ${file} is not a file; give the module or the program itself`)
  // These modules load Effect's Schema, which a campaign without a subject does not need.
  const open = isModule(file) ? (await import("./module.ts")).openModule : (await import("./program.ts")).openProgram
  const subject = await open(file)
  opened.set(file, subject)
  return subject
}

/** Closes a subject of this thread. */
export const closeSubject = (file: string): void => {
  opened.get(file)?.close()
  opened.delete(file)
}

/**
 * Opens a subject, and closes it at the end of `run`, which returns the exit code. If the subject fails, prints the reason. Without a file, only
 * runs.
 */
export const withSubject = async (file: string | undefined, run: () => Promise<number>): Promise<number> => {
  if (file === undefined) return run()
  try {
    await openSubject(file)
    return await run()
  } catch (error) {
    if (!isSubjectError(error)) throw error
    process.stderr.write(`${error.message}\n`)
    return 2
  } finally {
    closeSubject(file)
  }
}

/** A subject that `openSubject` has opened in this thread. */
export const subjectIn = (file: string): OpenSubject => {
  const subject = opened.get(file)
  if (subject === undefined) throw new Error(`the subject ${file} is not open in this thread`)
  return subject
}

/** A part of an open subject. @throws UsageError if the subject does not provide it */
export const partOf = (file: string, name: PartName): CheckedPart => {
  const { parts } = subjectIn(file)
  const part = parts[name]
  if (part === undefined) throw new UsageError(`${file} does not provide the part ${name}, but only ${Object.keys(parts).join(", ")}`)
  return part
}
