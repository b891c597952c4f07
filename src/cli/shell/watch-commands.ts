/** Commands for watches. */
import { type Call, type ShellCommand, UsageError } from "./shell-command.ts"

const addWatch = async (call: Call): Promise<void> => {
  const given = call.flags.get("m") ?? "PERSISTENT_RECURSIVE"
  const mode = given.toUpperCase()
  if (mode !== "PERSISTENT" && mode !== "PERSISTENT_RECURSIVE")
    throw new UsageError(`-m must be PERSISTENT or PERSISTENT_RECURSIVE, not ${JSON.stringify(given)}`)
  const options = { recursive: mode === "PERSISTENT_RECURSIVE", signal: call.signal }
  await call.client.watch(call.words[0] ?? "", call.watch, options)
}

/** The events of removed watches, in the order in which zkCli prints them. */
const removalEvents = [
  ["data", "DataWatchRemoved"],
  ["children", "ChildWatchRemoved"],
  ["persistent", "PersistentWatchRemoved"],
] as const

const removeWatches = async ({ client, flags, words, signal, event }: Call): Promise<void> => {
  const [path = ""] = words
  const kind = flags.has("c") ? "children" : flags.has("d") ? "data" : "any"
  const removed = await client.removeWatches(path, kind, { signal, local: flags.has("l") })
  for (const [watched, name] of removalEvents) if (removed.includes(watched)) event(name, path)
}

export const watchCommands: readonly ShellCommand[] = [
  {
    name: "addWatch",
    usage: "[-m mode] path # optional mode is one of [PERSISTENT, PERSISTENT_RECURSIVE] - default is PERSISTENT_RECURSIVE",
    flags: ["m:"],
    words: 1,
    refusesMore: true,
    run: addWatch,
  },
  { name: "removewatches", usage: "path [-c|-d|-a] [-l]", flags: ["c", "d", "a", "l"], words: 1, run: removeWatches },
]
