// Gives operators access to files and programs, and explains the errors.
import { EvaluationFailure } from "../value/failure.ts"
import type { Host, LibraryContext, ProgramResult, WriteFlags } from "./operator.ts"

type CheckedHost = {
  /** The text of a file. Fails if the file does not exist. */
  readonly read: (path: string) => string
  /** The text of a file; null if it does not exist. */
  readonly find: (path: string) => string | null
  readonly write: (path: string, text: string, flags: WriteFlags) => void
  readonly run: (command: readonly string[], environment: Readonly<Record<string, string>>) => ProgramResult
  readonly environment: Host["environment"]
}

/** The host, whose errors become evaluation errors that name the operator. */
export const hostOf = ({ host }: LibraryContext, operator: string): CheckedHost => {
  if (host === null)
    throw new EvaluationFailure(`${operator} is not available here, because specifications have no access to files and programs.`)
  const guarded = <T>(run: () => T): T => {
    try {
      return run()
    } catch (error) {
      throw new EvaluationFailure(`${operator} failed: ${error instanceof Error ? error.message : String(error)}`)
    }
  }
  return {
    read: (path) => {
      const text = guarded(() => host.read(path))
      if (text === null) throw new EvaluationFailure(`${operator} failed: there is no file ${path}`)
      return text
    },
    find: (path) => guarded(() => host.read(path)),
    write: (path, text, flags) => guarded(() => host.write(path, text, flags)),
    run: (command, environment) => guarded(() => host.run(command, environment)),
    environment: host.environment,
  }
}
