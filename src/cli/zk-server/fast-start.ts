/**
 * Starts a server without loading the command-line parser, which would double the time of a restart. The common form of
 * `server start-foreground` is parsed here; all other command lines need the full parser.
 */
import * as Effect from "effect/Effect"
import { nodeLayer } from "../../server/system/services.ts"
import { runProcess } from "../process.ts"
import { processStreams, type ServerOptions, serverStopPolicy, startServer } from "./start.ts"

/** The options in `server start-foreground [FILE]` with the flags of traces; undefined for any other command line. */
export const fastStartOptions = (args: readonly string[]): ServerOptions | undefined => {
  const [server, start, ...rest] = args
  if (server !== "server" || start !== "start-foreground") return undefined
  const [first] = rest
  const config = first === undefined || first.startsWith("-") ? null : first
  const flags = config === null ? rest : rest.slice(1)
  let options: ServerOptions = { config, trace: null }
  for (let at = 0; at < flags.length; at += 2) {
    const [flag, value] = [flags[at], flags[at + 1]]
    if (value === undefined || value.startsWith("-")) return undefined
    if (flag === "--trace" && options.trace === null) options = { ...options, trace: value }
    else if (flag === "--trace-zab" && options.traceZab === undefined) options = { ...options, traceZab: value }
    else if (flag === "--trace-failover" && options.traceFailOver === undefined) options = { ...options, traceFailOver: value }
    else return undefined
  }
  return options
}

/** Runs a server as the main program until it is stopped. */
export const runServer = (options: ServerOptions): void =>
  runProcess(Effect.provide(startServer(options, processStreams, process.env), nodeLayer), serverStopPolicy)
