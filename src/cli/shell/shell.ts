/** A shell with the commands of zkCli. It runs single lines; `main.ts` gets them from the command line, a pipe or the terminal. */
import { type Arguments, parseArguments, splitWords } from "./arguments.ts"
import { messageOf } from "./errors.ts"
import { type ShellCommand, UsageError, watchPrinter } from "./shell-command.ts"
import type { Client, SessionState } from "../../client/index.ts"
import { parseConnectString } from "../../client/protocol/connect-string.ts"
import { ensembleCommands } from "./ensemble-commands.ts"
import { nodeCommands } from "./node-commands.ts"
import { quotaCommands } from "./quota-commands.ts"
import { watchCommands } from "./watch-commands.ts"

export type ShellDependencies = {
  readonly out: (line: string) => void
  readonly err: (line: string) => void
  /** Creates a client for a connect string. */
  readonly connect: (server: string) => Client
  /** True if the clients log in by SASL. The shell then prints an event after each login. */
  readonly logsIn?: boolean
}

export type Shell = {
  /** Runs a line. Returns the exit code: 0, or 1 for a failure, or 127 for an unknown command. */
  readonly run: (line: string, signal?: AbortSignal) => Promise<number>
  /** Runs a command that is already split into words. */
  readonly runWords: (words: readonly string[], signal?: AbortSignal) => Promise<number>
  readonly prompt: () => string
  readonly client: () => Client
  /** True after the command `quit`. */
  readonly hasQuit: () => boolean
}

const failed = 1
const notFound = 127
const historyShown = 11

const commands: readonly ShellCommand[] = [...nodeCommands, ...quotaCommands, ...watchCommands, ...ensembleCommands]

/** The commands that control the shell itself, with their arguments. */
const shellCommandUsages = new Map([
  ["close", ""],
  ["connect", "host:port"],
  ["help", ""],
  ["history", ""],
  ["printwatches", "on|off"],
  ["quit", ""],
  ["redo", "cmdno"],
])

/** The names of all commands. */
export const commandNames: readonly string[] = [...commands.map(({ name }) => name), ...shellCommandUsages.keys()].toSorted()

const usageLines = (): readonly string[] => {
  const usages = new Map([...shellCommandUsages, ...commands.map(({ name, usage }) => [name, usage] as const)])
  return ["zoocheck cli -server host:port cmd args", ...commandNames.map((name) => `\t${name} ${usages.get(name) ?? ""}`)]
}

/** ZooKeeper's two names of each session state: the one in the prompt, and the one in events. */
const states: Readonly<Record<SessionState, readonly [string, string]>> = {
  connecting: ["CONNECTING", "Disconnected"],
  doubtful: ["CONNECTING", "Disconnected"],
  connected: ["CONNECTED", "SyncConnected"],
  "read-only": ["CONNECTEDREADONLY", "ConnectedReadOnly"],
  expired: ["CLOSED", "Expired"],
  closed: ["CLOSED", "Closed"],
  "auth-failed": ["AUTH_FAILED", "AuthFailed"],
}

/** Converts the second argument to the command's `positionalFlag`. */
const withPositionalFlag = ({ flags, words }: Arguments, { positionalFlag }: ShellCommand): Arguments => {
  const [, second] = words
  const isFlag = second !== undefined && (positionalFlag === "w" || (positionalFlag === "v" && /^\d+$/.test(second)))
  return isFlag ? { flags: new Map([[positionalFlag, second], ...flags]), words } : { flags, words }
}

/** The text of an event, as zkCli prints it. */
const eventText = (state: string, type: string, path: string): string =>
  `\nWATCHER::\n\nWatchedEvent state:${state} type:${type} path:${path}`

/** The text of the event for a new session state. */
export const stateText = (state: SessionState): string => eventText(states[state][1], "None", "null")

/** The text of the event for a login by SASL. */
export const loggedInText = eventText("SaslAuthenticated", "None", "null")

/** Creates a shell, which connects to this server. */
export const shellOf = (server: string, { out, err, connect, logsIn = false }: ShellDependencies): Shell => {
  const history: string[] = []
  let showsWatches = true
  let hasQuit = false

  const printEvent = (text: string): void => {
    if (showsWatches) out(text)
  }
  const event = (type: string, path: string): void => printEvent(eventText("SyncConnected", type, path))
  const watch = watchPrinter(event)
  const printStates = (observed: Client): Client => {
    observed.onState((state) => {
      if (observed === client && state !== "doubtful") printEvent(stateText(state))
      if (observed === client && state === "connected" && logsIn) printEvent(loggedInText)
    })
    return observed
  }
  let target = server
  let client = printStates(connect(server))

  const shellCommands: Readonly<Record<string, (words: readonly string[], signal: AbortSignal | undefined) => Promise<number> | number>> = {
    close: async () => {
      if (client.state === "closed") out("Not connected")
      await client.close()
      return 0
    },
    connect: async ([to = target]) => {
      const parsed = parseConnectString(to)
      if (typeof parsed === "string") {
        err(parsed)
        return failed
      }
      await client.close()
      target = to
      client = printStates(connect(to))
      return 0
    },
    help: () => {
      for (const line of usageLines()) out(line)
      return 0
    },
    history: () => {
      const from = Math.max(0, history.length - historyShown)
      for (const [index, line] of history.slice(from).entries()) out(`${from + index} - ${line}`)
      return 0
    },
    printwatches: ([setting]) => {
      if (setting !== undefined) showsWatches = setting === "on"
      else out(`printwatches is ${showsWatches ? "on" : "off"}`)
      return 0
    },
    quit: async () => {
      hasQuit = true
      await client.close()
      return 0
    },
    redo: ([number], signal) => {
      if (number === undefined) return 0
      const line = /^(?:\d+|0x[\da-f]+)$/i.test(number) ? history[Number(number)] : undefined
      if (line !== undefined && splitWords(line)[0] !== "redo") return run(line, signal)
      err(line === undefined ? `the history has no command ${number}` : `command ${number} is itself a redo`)
      return failed
    },
  }

  const runWords: Shell["runWords"] = async ([name = "", ...words], signal) => {
    const shellCommand = Object.hasOwn(shellCommands, name) ? shellCommands[name] : undefined
    if (shellCommand !== undefined) return shellCommand(words, signal)
    const command = commands.find((one) => one.name === name)
    if (command === undefined) {
      for (const line of usageLines()) err(line)
      err(`Command not found: Command not found ${name}`)
      return notFound
    }
    if (client.state === "closed") {
      out("Not connected")
      return 0
    }
    const usage = `${name} ${command.usage}`
    const parsed = parseArguments(command.flags, words)
    if (
      typeof parsed === "string" ||
      parsed.words.length < command.words ||
      (command.refusesMore === true && parsed.words.length > command.words)
    ) {
      if (typeof parsed === "string") err(parsed)
      err(usage)
      return failed
    }
    try {
      await command.run({ ...withPositionalFlag(parsed, command), client, out, err, event, watch, signal })
      return 0
    } catch (error) {
      err(messageOf(error))
      if (error instanceof UsageError && command.usage !== "" && !error.message.startsWith("Node")) err(usage)
      return failed
    }
  }

  const run: Shell["run"] = async (line, signal) => {
    const words = splitWords(line)
    if (words.length === 0) return 0
    history.push(line.trim())
    return runWords(words, signal)
  }

  return {
    run,
    runWords,
    prompt: () => `[zk: ${target}(${states[client.state][0]}) ${history.length}] `,
    client: () => client,
    hasQuit: () => hasQuit,
  }
}
