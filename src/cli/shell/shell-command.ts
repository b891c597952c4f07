/** The interface of the shell's commands, and the parts that they share. */
import type { Client, WatchEvent } from "../../client/index.ts"
import type { Arguments, FlagNames } from "./arguments.ts"

/** The arguments of a command, its client and its outputs. */
export type Call = Arguments & {
  readonly client: Client
  /** Prints a line of the result. */
  readonly out: (line: string) => void
  /** Prints a line to standard error. Used for the lines that zkCli writes there. */
  readonly err: (line: string) => void
  /** Prints a watch event. */
  readonly event: (type: string, path: string) => void
  /** Prints the events of watches. All watches have this same listener, so that a change that triggers several of them is printed once. */
  readonly watch: (event: WatchEvent) => void
  readonly signal: AbortSignal | undefined
}

/** A command that sends requests to a server. */
export type ShellCommand = {
  readonly name: string
  /** The arguments in zkCli's notation. */
  readonly usage: string
  readonly flags: FlagNames
  /** The minimum number of arguments without flags. Further ones are ignored, as by zkCli. */
  readonly words: number
  /** True if further arguments are an error. */
  readonly refusesMore?: true
  /** The flag that can also be written as the second argument, as before ZooKeeper 3.5: `delete /a 3` means `delete -v 3 /a`. */
  readonly positionalFlag?: "v" | "w"
  readonly run: (call: Call) => Promise<void>
}

/** The error for wrong arguments of a command. */
export class UsageError extends Error {}

/** The value of a flag as a whole number; undefined without the flag. @throws UsageError if the value is not a whole number */
export const numberOf = ({ flags }: Arguments, flag: string): number | undefined => {
  const text = flags.get(flag)
  if (text === undefined) return undefined
  if (!/^-?\d+$/.test(text)) throw new UsageError(`-${flag} must be a whole number, not ${JSON.stringify(text)}`)
  return Number(text)
}

/** ZooKeeper's names of the events. */
const eventNames: Readonly<Partial<Record<WatchEvent["type"], string>>> = {
  created: "NodeCreated",
  deleted: "NodeDeleted",
  dataChanged: "NodeDataChanged",
  childrenChanged: "NodeChildrenChanged",
}

/**
 * Returns a listener that prints the events of watches. Does not print `missed`, because ZooKeeper has no such event. The shell also prints the session
 * states, which show that events may have been missed.
 */
export const watchPrinter =
  (event: Call["event"]) =>
  ({ type, path }: WatchEvent): void => {
    const name = eventNames[type]
    if (name !== undefined) event(name, path)
  }
