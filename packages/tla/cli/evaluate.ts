/** Evaluates one expression: the command `zoocheck tla eval`. */
import { readFileSync } from "node:fs"
import { TlaError } from "../src/error.ts"
import { decodeText } from "../src/files.ts"
import { exitCodes, loadingExitCode } from "./exit-code.ts"
import { UsageError } from "./option-table.ts"
import { standardError, standardOutput } from "./output/stream.ts"
import { valueLines } from "./output/value-layout.ts"
import { openWorkspace, readWorkspaceArguments } from "./workspace-arguments.ts"

const usage = `zoocheck tla eval 'EXPRESSION' [--module Spec.tla] [--config Spec.cfg] [--json]

Prints the value of a TLA+ expression. With --module, the expression can use the definitions of a specification, and its
configuration gives the values of the constants. Without an expression, or with -, reads it from standard input.
`

/** The width of a value outside of a terminal. */
const usualWidth = 80

/** Runs the command with the words after `eval`. Returns the exit code. */
export const runEvaluate = async (given: readonly string[]): Promise<number> => {
  const output = standardOutput()
  const errors = standardError()
  try {
    const { words, isJson, isHelp, ...files } = readWorkspaceArguments(given)
    if (isHelp) {
      output.write(usage)
      return exitCodes.success
    }
    if (words.length > 1) throw new UsageError(`one expression is expected, but ${words.length} are given; write it in quotes`)
    const [word = "-"] = words
    const expression = word === "-" ? decodeText(readFileSync(0)) : word
    const workspace = await openWorkspace(files, { onPrint: (text) => (isJson ? errors : output).write(`${text}\n`) })
    const { text, data } = await workspace.evaluate(expression)
    output.write(isJson ? `${JSON.stringify({ text, value: data })}\n` : `${valueLines(text, output.columns ?? usualWidth).join("\n")}\n`)
    return exitCodes.success
  } catch (error) {
    if (error instanceof UsageError) {
      errors.write(`${error.message}\nSee zoocheck tla eval --help\n`)
      return exitCodes.wrongArguments
    }
    if (!(error instanceof TlaError)) throw error
    errors.write(`${error.format()}\n`)
    return loadingExitCode(error)
  }
}
