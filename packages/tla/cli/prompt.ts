/** An interactive prompt for expressions and definitions: the command `zoocheck tla repl`. */
import { appendFileSync, readFileSync } from "node:fs"
import { homedir } from "node:os"
import { join } from "node:path"
import { createInterface } from "node:readline"
import { TlaError } from "../src/error.ts"
import { definedName, isDefinition, isUnfinished, tokensIn } from "../src/evaluation/typed-text.ts"
import type { Workspace } from "../src/evaluation/workspace.ts"
import { library } from "../src/library/library.ts"
import { exitCodes, loadingExitCode } from "./exit-code.ts"
import { interruptible } from "./interruptible.ts"
import { UsageError } from "./option-table.ts"
import { standardError, standardOutput, type Output } from "./output/stream.ts"
import { valueLines } from "./output/value-layout.ts"
import { openWorkspace, readWorkspaceArguments } from "./workspace-arguments.ts"

const usage = `zoocheck tla repl [--module Spec.tla] [--config Spec.cfg]

Evaluates expressions and definitions that you type, as in

    tla> Twice(x) == 2 * x
    tla> {Twice(x) : x \\in 1..3}
    {2, 4, 6}

Brackets, LET and operators at the end continue the input in the next line; an empty line ends it.
Ctrl-C ends an evaluation, Ctrl-D the prompt. Input can also come from a file or a pipe.
`

const commands = `:definitions  lists your definitions
:help         shows this list
:quit         ends the prompt
Everything else is an expression, or a definition such as Twice(x) == 2 * x`

const firstPrompt = "tla> "
const nextPrompt = "...  "
const usualWidth = 80
const historyMax = 1000

const historyFile = (): string => process.env["ZOOCHECK_TLA_HISTORY"] ?? join(homedir(), ".zoocheck_tla_history")

const readHistory = (): string[] => {
  try {
    return readFileSync(historyFile(), "utf8").split("\n").filter(Boolean).toReversed().slice(0, historyMax)
  } catch {
    return []
  }
}

/** Adds a line to the history file. The prompt also works without the file. */
const remember = (line: string): void => {
  if (line.trim() === "") return
  try {
    appendFileSync(historyFile(), `${line}\n`, { mode: 0o600 })
  } catch {}
}

/** The names that begin like the last word of the line. */
const completions = (line: string, workspace: Workspace): [string[], string] => {
  const word = /[A-Za-z_]\w*$/.exec(line)?.[0] ?? ""
  if (word === "") return [[], ""]
  const names = [...library.values()].flatMap(({ operators }) => [...operators.keys()])
  const all = new Set([...workspace.definitions.map(definedName), ...names].filter((name) => name.startsWith(word)))
  return [[...all].toSorted(), word]
}

/** Evaluates complete inputs. */
const answer = async (text: string, workspace: Workspace, output: Output, isTerminal: boolean): Promise<void> => {
  if (tokensIn(text).tokens.length === 0) return
  try {
    if (isDefinition(text)) {
      await workspace.define(text)
      if (isTerminal) output.write(`defined ${definedName(text)}\n`)
      return
    }
    const { text: value } = await workspace.evaluate(text)
    output.write(`${valueLines(value, output.columns ?? usualWidth).join("\n")}\n`)
  } catch (error) {
    if (!(error instanceof TlaError)) throw error
    const { at } = error
    const isInLastLine = at !== null && at.file === "expression" && at.line === text.split("\n").length
    if (isTerminal && isInLastLine) output.write(`${" ".repeat(firstPrompt.length + at.column - 1)}^\n`)
    output.write(`${error.format()}\n`)
  }
}

/** Runs the prompt until the end of the input. */
const converse = async (workspace: Workspace, output: Output): Promise<void> => {
  const { stdin } = process
  const isTerminal = stdin.isTTY && output.columns !== null
  const lines = createInterface({
    input: stdin,
    ...(isTerminal ? { output: process.stdout, history: readHistory(), historySize: historyMax } : {}),
    completer: (line: string) => completions(line, workspace),
  })
  if (isTerminal) output.write("Type an expression, a definition or :help.\n")
  let pending: string[] = []
  const ask = (): void => {
    if (!isTerminal) return
    lines.setPrompt(pending.length === 0 ? firstPrompt : nextPrompt)
    lines.prompt()
  }
  lines.on("SIGINT", () => {
    if (pending.length === 0 && lines.line === "") return lines.close()
    pending = []
    output.write("\n")
    lines.write(null, { ctrl: true, name: "u" })
    ask()
  })
  ask()
  // Ctrl-D leaves the cursor behind the prompt.
  let isEnded = true
  for await (const line of lines) {
    if (isTerminal) remember(line)
    const command = pending.length === 0 ? line.trim() : ""
    if (command === ":quit" || command === ":q") {
      isEnded = false
      break
    }
    if (command === ":help") output.write(`${commands}\n`)
    else if (command === ":definitions") output.write(workspace.definitions.map((text) => `${text}\n`).join(""))
    else if (command.startsWith(":")) output.write(`unknown command ${command}; see :help\n`)
    else {
      pending.push(line)
      const text = pending.join("\n")
      if (line.trim() === "" || !isUnfinished(text)) {
        pending = []
        // In raw mode, the terminal sends no signal for Ctrl-C.
        if (isTerminal) stdin.setRawMode(false)
        await answer(text, workspace, output, isTerminal)
        if (isTerminal) stdin.setRawMode(true)
      }
    }
    ask()
  }
  if (pending.length > 0) await answer(pending.join("\n"), workspace, output, isTerminal)
  if (isTerminal && isEnded) output.write("\n")
  lines.close()
}

/** Ends an evaluation after Ctrl-C. */
const evaluating = <T>(run: () => T): T => {
  const result = interruptible(run)
  if (result.isInterrupted) throw new TlaError("limit", "interrupted", null)
  return result.value
}

/** Runs the command with the words after `repl`. Returns the exit code. */
export const runPrompt = async (given: readonly string[]): Promise<number> => {
  const output = standardOutput()
  const errors = standardError()
  try {
    const { isHelp, words, ...files } = readWorkspaceArguments(given)
    if (isHelp) output.write(usage)
    else {
      const [module = files.module, ...others] = words
      if (others.length > 0) throw new UsageError("one specification is expected")
      await converse(await openWorkspace({ ...files, module }, { onPrint: (text) => output.write(`${text}\n`), evaluating }), output)
    }
    return exitCodes.success
  } catch (error) {
    if (error instanceof UsageError) {
      errors.write(`${error.message}\nSee zoocheck tla repl --help\n`)
      return exitCodes.wrongArguments
    }
    if (!(error instanceof TlaError)) throw error
    errors.write(`${error.format()}\n`)
    return loadingExitCode(error)
  }
}
