/** Runs the shell on a terminal, with a prompt, completion and a stored history. */
import { appendFileSync, readFileSync } from "node:fs"
import { homedir } from "node:os"
import { join } from "node:path"
import { clearLine, createInterface, cursorTo } from "node:readline"
import type { Client } from "../../client/index.ts"
import { childOf } from "../../client/protocol/path.ts"
import { commandNames, type Shell, type ShellDependencies } from "./shell.ts"

const historyMax = 1000

const historyFile = (): string => process.env["ZOOCHECK_HISTORY"] ?? join(homedir(), ".zoocheck_history")

const readHistory = (): string[] => {
  try {
    return readFileSync(historyFile(), "utf8").split("\n").filter(Boolean).toReversed().slice(0, historyMax)
  } catch {
    return []
  }
}

/**
 * Appends a line to the history file, unless it is `addauth`, which contains a password. Ignores errors: the shell also works without the
 * file.
 */
const appendToHistory = (line: string): void => {
  const trimmed = line.trim()
  if (trimmed === "" || trimmed.startsWith("addauth")) return
  try {
    appendFileSync(historyFile(), `${trimmed}\n`, { mode: 0o600 })
  } catch {}
}

/** The streams of a terminal. */
type Terminal = { readonly input: NodeJS.ReadableStream; readonly output: NodeJS.WritableStream }

/** Runs an interactive shell on a terminal. Events are printed above the line that is being edited. */
export const runTerminal = async (
  { input, output }: Terminal,
  open: (output: Pick<ShellDependencies, "out" | "err">) => Shell,
): Promise<void> => {
  /** Lines that have not run yet. There are several if they were pasted, or typed while a command was running. */
  const entered: string[] = []
  let isEditing = false
  let hasEnded = false
  let wake = (): void => undefined
  let running: AbortController | undefined
  const clear = (): void => {
    cursorTo(output, 0)
    clearLine(output, 0)
  }
  const print = (line: string): void => {
    if (isEditing) clear()
    output.write(`${line}\n`)
    if (!isEditing) return
    lines.setPrompt(shell.prompt())
    lines.prompt(true)
  }
  // `open` fails for an invalid address. It is called before `createInterface`, because an open readline interface would keep the process
  // running.
  const shell = open({ out: print, err: print })
  const lines = createInterface({
    input,
    output,
    history: readHistory(),
    historySize: historyMax,
    completer: (line: string, done: (error: null, completions: [string[], string]) => void) =>
      void completionsOf(line, shell.client()).then(([completions, replaced]) => done(null, [[...completions], replaced])),
  })
  lines.on("SIGINT", () => {
    if (running !== undefined) {
      entered.length = 0
      running.abort(new Error("interrupted"))
    } else if (lines.line === "") lines.close()
    else lines.write(null, { ctrl: true, name: "u" })
  })
  lines.on("line", (line) => {
    entered.push(line)
    wake()
  })
  lines.once("close", () => {
    hasEnded = true
    wake()
  })

  /** Returns the next line, or undefined after the end of the input. */
  const nextLine = async (): Promise<string | undefined> => {
    const isWaiting = entered.length === 0 && !hasEnded
    if (isWaiting) {
      lines.setPrompt(shell.prompt())
      lines.prompt(true)
      isEditing = true
      await new Promise<void>((resolve) => (wake = resolve))
      isEditing = false
    }
    const line = entered.shift()
    // Removes text that was typed but not entered yet; the next prompt shows it again.
    if (lines.terminal && lines.line !== "") clear()
    // The terminal has already shown this line, but above the output of the commands before it, so the line is printed again.
    if (!isWaiting && line !== undefined) output.write(`${shell.prompt()}${line}\n`)
    return line
  }

  while (!shell.hasQuit()) {
    const line = await nextLine()
    if (line === undefined) break
    appendToHistory(line)
    running = new AbortController()
    await shell.run(line, running.signal)
    running = undefined
  }
  lines.close()
  if (!shell.hasQuit()) await shell.run("quit")
}

/** The possible completions, and the last word of the line, which they replace. */
type Completions = readonly [readonly string[], string]

const timeoutMs = 1000

/** The completions of a line: names of commands, and paths of existing nodes. Proposes no paths if the server does not answer in time. */
export const completionsOf = async (line: string, client: Client): Promise<Completions> => {
  const last = /\S*$/.exec(line)?.[0] ?? ""
  if (last === line) return [commandNames.filter((name) => name.startsWith(last)).map((name) => `${name} `), last]
  if (!last.startsWith("/")) return [[], last]
  const parent = last.slice(0, Math.max(1, last.lastIndexOf("/")))
  try {
    const { children } = await client.getChildren(parent, { signal: AbortSignal.timeout(timeoutMs) })
    const paths = children.toSorted().map((name) => childOf(parent, name))
    return [paths.filter((path) => path.startsWith(last)), last]
  } catch {
    return [[], last]
  }
}
