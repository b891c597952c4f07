/** The command `zoocheck tla` with its subcommands. */
import { isatty } from "node:tty"
import { DiskError } from "../src/store/row-store.ts"
import { runCheck } from "./check.ts"
import { helpText } from "./help.ts"
import { runEvaluate } from "./evaluate.ts"
import { exitCodes } from "./exit-code.ts"
import { runJava, runVsCode } from "./java.ts"
import { OutputError } from "./output/files.ts"
import { OutputClosed, standardError, standardOutput } from "./output/stream.ts"
import { runParse } from "./parse.ts"
import { runPrompt } from "./prompt.ts"
import { runTrace } from "./trace.ts"
import { runTranslate } from "./translate.ts"

/** A subcommand: its name, and the function that runs it with the words after the name. */
type Subcommand = (words: readonly string[]) => Promise<number>

const subcommands: ReadonlyMap<string, Subcommand> = new Map([
  ["eval", runEvaluate],
  ["repl", runPrompt],
  ["trace", runTrace],
  ["translate", runTranslate],
  ["parse", runParse],
  ["vscode", runVsCode],
  ["java", runJava],
])

const helpOptions = new Set(["-help", "--help", "-h"])

/** Runs a subcommand, the prompt if there are no words on a terminal, or else the check. */
const run = (words: readonly string[]): Promise<number> => {
  const [name = "", ...rest] = words
  const subcommand = subcommands.get(name)
  if (subcommand !== undefined) return subcommand(rest)
  if (words.some((word) => helpOptions.has(word))) {
    standardOutput().write(helpText())
    return Promise.resolve(exitCodes.success)
  }
  return words.length === 0 && isatty(0) && isatty(1) ? runPrompt([]) : runCheck(words)
}

/** Runs the command with the words after `zoocheck tla`. Returns the exit code. */
export const runTla = async (words: readonly string[]): Promise<number> => {
  try {
    return await run(words)
  } catch (error) {
    // The program that reads the output, such as `head`, needs no more of it.
    if (error instanceof OutputClosed) return exitCodes.general
    const isKnown = error instanceof OutputError || error instanceof DiskError
    const message = error instanceof Error ? error.message : String(error)
    standardError().write(
      isKnown ? `${message}\n` : `internal error of the checker: ${message}\nPlease report it with the specification.\n`,
    )
    return exitCodes.general
  }
}
