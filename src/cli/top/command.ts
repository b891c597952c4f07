/** The command `zoocheck top`, which shows the servers of an ensemble, and the sessions and paths that cause their load. */
import { readFileSync } from "node:fs"
import * as Argument from "effect/cli/Argument"
import * as Command from "effect/cli/Command"
import * as Flag from "effect/cli/Flag"
import * as Effect from "effect/Effect"
import * as Option from "effect/Option"
import { terminalSafeJson } from "../../base/printable.ts"
import { parseConnectString } from "../../client/protocol/connect-string.ts"
import { askWord } from "../../server/administration/word-client.ts"
import { nodeSystem } from "../../server/system/system.ts"
import { formatAddress } from "../../wire/address.ts"
import { toStandardOutput } from "../audit/terminal.ts"
import { type OpenReadings, type Order, orders, type Sample, takeSample } from "./sample.ts"
import { screenLines } from "./screen.ts"
import { adminSource, answerMs, type Source, wordSource } from "./sources.ts"

/** Creates a source for each server. Returns the reason if a name is invalid. */
const sourcesOf = (hosts: string, ca: string | undefined, cert: string | undefined): ReadonlyMap<string, Source> | string => {
  const own = cert === undefined ? {} : { key: readFileSync(cert), cert: readFileSync(cert) }
  const tls = ca === undefined && cert === undefined ? null : { ...own, ...(ca === undefined ? {} : { ca: readFileSync(ca) }) }
  const sources = new Map<string, Source>()
  for (const name of hosts.split(",").map((one) => one.trim())) {
    if (/^https?:\/\//.test(name)) {
      if (!URL.canParse(name)) return `${name}: write the address of an AdminServer, such as http://127.0.0.1:8080`
      sources.set(name, adminSource({ url: name, ca, cert, auth: process.env["ZOOCHECK_ADMIN_AUTH"] }))
      continue
    }
    const parsed = parseConnectString(name)
    if (typeof parsed === "string") return parsed
    for (const address of parsed.servers)
      sources.set(
        formatAddress(address),
        wordSource((word) => askWord(word, address, answerMs, nodeSystem, tls)),
      )
  }
  return sources
}

/** Switch to the terminal's other screen, without cursor and without wrapping, and back. */
const [enterScreen, leaveScreen] = ["\u001B[?1049h\u001B[?25l\u001B[?7l", "\u001B[?7h\u001B[?25h\u001B[?1049l"]

/** Shows each sample in place of the last one, until `q` is pressed. The terminal gets its former content back. */
const showScreens = (next: () => Promise<Sample>): Effect.Effect<void> =>
  Effect.suspend(() => {
    const { stdin, stdout } = process
    let last: Sample | undefined
    const draw = (): void => {
      const lines = last === undefined ? ["measuring…"] : screenLines(last, stdout.columns || 80, stdout.rows || 24)
      stdout.write(`\u001B[H\u001B[J${lines.join("\r\n")}`)
    }
    const refreshing = Effect.forever(
      Effect.map(Effect.promise(next), (sample) => {
        last = sample
        draw()
      }),
    )
    // In raw mode, Ctrl-C and Ctrl-D are keys. The signal also ends the questions that are still open.
    const pressed = (keys: Buffer): void => {
      if (["q", "\u0003", "\u0004"].some((key) => keys.includes(key))) process.kill(process.pid, "SIGINT")
    }
    if (stdin.isTTY) stdin.setRawMode(true).on("data", pressed)
    stdout.on("resize", draw).write(enterScreen)
    draw()
    return refreshing.pipe(
      Effect.ensuring(
        Effect.sync(() => {
          if (stdin.isTTY) stdin.setRawMode(false).pause()
          stdout.off("resize", draw).write(leaveScreen)
        }),
      ),
    )
  })

const parameters = {
  hosts: Argument.String("hosts").pipe(
    Argument.withDescription("Ports for clients, such as zk1:2181,zk2:2181, or AdminServers, such as http://zk1:8080,http://zk2:8080"),
  ),
  once: Flag.Boolean("once").pipe(Flag.withDescription("Print one screen, and end"), Flag.withDefault(false)),
  json: Flag.Boolean("json").pipe(Flag.withDescription("Print each screen as one line of JSON"), Flag.withDefault(false)),
  sort: Flag.Literals("sort", orders).pipe(
    Flag.withDescription("Order of sessions and paths; 'share' is the sum of their shares of the other three"),
    Flag.withDefault<Order>("share"),
  ),
  ca: Flag.String("ca").pipe(Flag.withDescription("PEM file with the trusted certificates. Ports for clients then use TLS"), Flag.optional),
  cert: Flag.String("cert").pipe(Flag.withDescription("PEM file with your key and certificate"), Flag.optional),
}

/** The command for `effect/cli`. It passes its exit code to `finish`. */
export const topCommand = (finish: (exitCode: number) => void) =>
  Command.make("top", parameters, ({ hosts, once, json, sort, ca, cert }) =>
    Effect.suspend(() => {
      const sources = sourcesOf(hosts, Option.getOrUndefined(ca), Option.getOrUndefined(cert))
      if (typeof sources === "string") {
        process.stderr.write(`${sources}\n`)
        return Effect.sync(() => finish(2))
      }
      const series: OpenReadings | undefined = once ? undefined : new Map()
      const next = (): Promise<Sample> => takeSample(sources, sort, undefined, series)
      if (process.stdout.isTTY && !once && !json) return showScreens(next)
      const print = Effect.promise(async () => {
        const sample = await next()
        const lines = json
          ? [terminalSafeJson(sample)]
          : [...screenLines(sample, process.stdout.columns || Infinity), ...(once ? [] : [""])]
        await toStandardOutput(`${lines.join("\n")}\n`)
        if (once) finish(sample.servers.every(({ zxid }) => zxid !== null) ? 0 : 1)
      })
      return once ? print : Effect.forever(print)
    }),
  ).pipe(
    Command.withDescription(
      "Shows servers, and the sessions and paths that cause their load, every two seconds. Exit codes with --once: 0 all servers serve clients, 1 some do not",
    ),
  )
