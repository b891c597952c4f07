/** Checks a recorded trace of a program against its specification: the command `zoocheck tla trace`. */
import { dirname, resolve } from "node:path"
import { parseConfig } from "../src/config.ts"
import { TlaError } from "../src/error.ts"
import { loadModel, moduleFinder, readSource } from "../src/files.ts"
import { ObservationError } from "../src/trace-check/observation.ts"
import type { Rejection, TraceChecker } from "../src/trace-check/trace-checker.ts"
import { exitCodes, loadingExitCode } from "./exit-code.ts"
import { interruptible } from "./interruptible.ts"
import { configurationFor } from "./new-configuration.ts"
import { UsageError } from "./option-table.ts"
import { standardError, standardOutput, type Output } from "./output/stream.ts"
import { stateText } from "./output/trace-text.ts"
import { findModel } from "../src/model-files.ts"
import { readTrace, type TraceLine } from "./trace-lines.ts"

const usage = `zoocheck tla trace Spec.tla TRACE [--config FILE] [--hidden NUMBER] [--json]

Checks that a recorded trace is a behaviour of a specification. The trace has one JSON object in each line, such as
  {"action": "Send", "parameters": {"server": "s1"}, "state": {"term": {"s1": 2}}}
Every part is optional. An array stands for a sequence or a set, an object for a record or a function, and a string for a
string or a model value. Variables, keys and parameters that a line lacks can have any value.

  --config FILE     the configuration of the specification; the default is Spec.cfg
  --hidden NUMBER   allows this many steps between two lines that the program does not log; the default is 0
  --json            prints the result as one JSON object

Exit codes: 0 the specification allows the trace, 12 it does not or a check is violated,
1 a line cannot be read, or no line names an action or a variable.
`

type TraceArguments = {
  module: string | null
  file: string | null
  config: string | null
  hidden: number
  isJson: boolean
  isHelp: boolean
}

const readTraceArguments = (given: readonly string[]): TraceArguments => {
  const result: TraceArguments = { module: null, file: null, config: null, hidden: 0, isJson: false, isHelp: false }
  const words = [...given]
  for (let word = words.shift(); word !== undefined; word = words.shift()) {
    const name = word.replace(/^--?/, "")
    const value = (): string => {
      const next = words.shift()
      if (next === undefined) throw new UsageError(`${word} needs a value`)
      return next
    }
    if (!word.startsWith("-")) {
      if (result.module === null) result.module = word
      else if (result.file === null) result.file = word
      else throw new UsageError(`a specification and a trace are expected, and then ${word}`)
    } else if (name === "config") result.config = value()
    else if (name === "json") result.isJson = true
    else if (name === "help" || name === "h") result.isHelp = true
    else if (name === "hidden") {
      const text = value()
      if (!/^\d+$/.test(text)) throw new UsageError(`${word} needs a number of steps, not '${text}'`)
      result.hidden = Number(text)
    } else throw new UsageError(`unknown option ${word}; the options are --config, --hidden and --json`)
  }
  return result
}

const openChecker = async (module: string, config: string | null, hiddenSteps: number): Promise<TraceChecker> => {
  const files = findModel(module, config)
  const root = readSource(files.module)
  if (files.config === null) throw configurationFor(root, files.expectedConfig)
  const spec = await loadModel(root, moduleFinder([dirname(resolve(files.module))]), parseConfig(readSource(files.config)))
  return spec.traceChecker({ hiddenSteps })
}

const plain = { strong: (text: string) => text, width: 80 }

/** The maximum number of possible actions in a message. */
const actionsMax = 12

const rejectionText = ({ place, data }: TraceLine, { kind, invariant, before, nearest, enabled }: Rejection): string => {
  const state = before === null ? "" : `\nThe state ${invariant === null ? "before " : ""}is:\n${stateText(before, plain)}`
  if (invariant !== null) return `${place}: the trace violates the ${kind} ${invariant}${state}`
  const what =
    before === null
      ? "no initial state is like this"
      : kind === "not enabled"
        ? "this action is not possible here"
        : "no step leads to this state"
  const lines = [`${place}: ${what}: ${JSON.stringify(data)}`]
  if (nearest !== null) {
    lines.push(nearest.action === null ? "  The nearest state differs in:" : `  The nearest step is ${nearest.action}. It differs in:`)
    for (const { path, logged, specified } of nearest.differences)
      lines.push(`    ${path}: ${logged} in the trace, ${specified} in the specification`)
  }
  if (enabled.length > 0)
    lines.push(
      `  Possible actions: ${enabled.slice(0, actionsMax).join(", ")}${enabled.length > actionsMax ? `, and ${enabled.length - actionsMax} more` : ""}`,
    )
  return `${lines.join("\n")}${state}`
}

/** Checks all lines. Returns the exit code. */
const followTrace = (checker: TraceChecker, lines: readonly TraceLine[], isJson: boolean, output: Output): number => {
  for (const [index, line] of lines.entries()) {
    try {
      const rejection = checker.next(line.data)
      if (rejection === null) continue
      output.write(
        isJson ? `${JSON.stringify({ verdict: "rejected", line: index + 1, ...rejection })}\n` : `${rejectionText(line, rejection)}\n`,
      )
      return exitCodes.safety
    } catch (error) {
      if (!(error instanceof ObservationError)) throw error
      throw new UsageError(`${line.place}: ${error.message}`)
    }
  }
  if (!checker.hasObserved) throw new UsageError("no line names an action or has the value of a variable, so nothing was checked")
  const unchecked = checker.uncheckedProperties
  const accepted = `The specification allows the trace of ${lines.length} ${lines.length === 1 ? "line" : "lines"}.`
  output.write(
    `${isJson ? JSON.stringify({ verdict: "accepted", lines: lines.length, ...(unchecked.length > 0 && { unchecked }) }) : accepted}\n`,
  )
  if (!isJson && unchecked.length > 0)
    output.write(`Not checked, because they need infinite behaviours or a search: ${unchecked.join(", ")}.\n`)
  return exitCodes.success
}

/** Runs the command with the words after `trace`. Returns the exit code. */
export const runTrace = async (given: readonly string[]): Promise<number> => {
  const output = standardOutput()
  const errors = standardError()
  try {
    const { module, file, config, hidden, isJson, isHelp } = readTraceArguments(given)
    if (isHelp) {
      output.write(usage)
      return exitCodes.success
    }
    if (module === null || file === null)
      throw new UsageError("a specification and a trace are expected: zoocheck tla trace Spec.tla trace.jsonl")
    const lines = readTrace(file)
    if (lines.length === 0) throw new UsageError(`${file} has no lines`)
    const checker = await openChecker(module, config, hidden)
    const run = interruptible(() => followTrace(checker, lines, isJson, output))
    return run.isInterrupted ? exitCodes.interrupted : run.value
  } catch (error) {
    if (error instanceof UsageError) {
      errors.write(`${error.message}\nSee zoocheck tla trace --help\n`)
      return exitCodes.wrongArguments
    }
    if (!(error instanceof TlaError)) throw error
    errors.write(`${error.format()}\n`)
    return loadingExitCode(error)
  }
}
