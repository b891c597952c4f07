/** The command `zoocheck audit history`. */
import { posix } from "node:path"
import * as Argument from "effect/cli/Argument"
import * as Command from "effect/cli/Command"
import * as Flag from "effect/cli/Flag"
import * as Effect from "effect/Effect"
import * as Option from "effect/Option"
import { readHistory } from "../../audit/history.ts"
import { NotAudited } from "../../audit/not-audited.ts"
import { historyJson, historyPage, historyText } from "../../audit/output/history.ts"
import type { Filter } from "../../audit/transactions.ts"
import * as Zxid from "../../base/zxid.ts"
import { txnType } from "../../store/tree/txn.ts"
import { noSteps, type Output, processSteps, type StepDisplay, toStandardOutput } from "./terminal.ts"
import { parseTime } from "./time-flag.ts"

/** The options as the user wrote them; undefined for those that were not given. */
export type HistoryArguments = {
  readonly directory: string
  readonly log?: string | undefined
  readonly node?: string | undefined
  readonly path?: string | undefined
  readonly session?: string | undefined
  readonly from?: string | undefined
  readonly to?: string | undefined
  readonly since?: string | undefined
  readonly until?: string | undefined
  readonly type?: string | undefined
  readonly json: boolean
  readonly html: boolean
}

/** An invalid option. The message is one line. */
class InvalidOption extends Error {}

const parsed = <A>(option: string, text: string | undefined, parse: (text: string) => A | undefined, expected: string): A | undefined => {
  if (text === undefined) return undefined
  const value = parse(text)
  if (value === undefined) throw new InvalidOption(`--${option} ${text}: expected ${expected}`)
  return value
}

const zxidOf = (text: string): Zxid.Zxid | undefined => Zxid.parse(text.startsWith("0x") ? text : `0x${text}`)

const timeOf = (text: string): number | undefined => {
  const timeMs = /^\d{12,}$/.test(text) ? Number(text) : parseTime(text)
  return Number.isNaN(timeMs) ? undefined : timeMs
}

const sessionOf = (text: string): bigint | undefined =>
  /^(?:0x)?[0-9a-fA-F]{1,16}$/.test(text) ? BigInt.asIntN(64, BigInt(text.startsWith("0x") ? text : `0x${text}`)) : undefined

const typesOf = (text: string): ReadonlySet<string> | undefined => {
  const types = text.split(",")
  return types.every((type) => Object.hasOwn(txnType, type)) ? new Set(types) : undefined
}

/** No node has a path such as `/app/` or `/app//db`, so these mean the same as in a shell. */
const pathOf = (text: string): string | undefined => (text.startsWith("/") ? posix.resolve(text) : undefined)

const filterOf = (given: HistoryArguments): Filter => {
  if (given.node !== undefined && given.path !== undefined) throw new InvalidOption("--node and --path exclude each other")
  const node = parsed("node", given.node, pathOf, "a path that begins with /")
  const path = node ?? parsed("path", given.path, pathOf, "a path that begins with /")
  const session = parsed("session", given.session, sessionOf, "a session id such as 0x100000a1b2c0000")
  const from = parsed("from", given.from, zxidOf, "a zxid such as 0x100000003")
  const to = parsed("to", given.to, zxidOf, "a zxid such as 0x100000003")
  const sinceMs = parsed("since", given.since, timeOf, "a time such as 2026-11-22T21:24:02Z")
  const untilMs = parsed("until", given.until, timeOf, "a time such as 2026-11-22T21:24:02Z")
  const types = parsed("type", given.type, typesOf, `one or more of ${Object.keys(txnType).join(",")}`)
  const all = { path, isExact: node !== undefined, session, from, to, sinceMs, untilMs, types }
  return Object.fromEntries(Object.entries(all).filter(([, value]) => value !== undefined)) as Filter
}

/** The minimum length of the text that is written at once, in characters. */
const pieceLength = 65_536

/** Prints the transactions, and returns the exit code: 1 if transactions are missing or damaged, and 2 if nothing can be read. */
export const runHistory = async (
  given: HistoryArguments,
  out: Output,
  err: (text: string) => void,
  steps: StepDisplay = noSteps,
): Promise<number> => {
  const format = given.json ? historyJson : given.html ? historyPage : historyText
  let text = format.begin
  const flush = async (least: number): Promise<void> => {
    if (text.length < least) return
    const piece = text
    text = ""
    steps.end()
    await out(piece)
  }
  try {
    const end = await readHistory(given.directory, {
      logPath: given.log,
      filter: filterOf(given),
      visit: (transaction) => (text += format.transaction(transaction)),
      pause: () => flush(pieceLength),
      progress: steps.show,
    }).finally(steps.end)
    text += format.end(end)
    await flush(0)
    return end.missing.length === 0 ? 0 : 1
  } catch (error) {
    if (!(error instanceof NotAudited || error instanceof InvalidOption)) throw error
    err(`${error.message}\n`)
    return 2
  }
}

const optional = (name: string, description: string) => Flag.String(name).pipe(Flag.withDescription(description), Flag.optional)

const parameters = {
  directory: Argument.String("directory").pipe(Argument.withDescription("Data directory (dataDir) or zoo.cfg of a server")),
  log: optional("log", "dataLogDir of the server, if it differs from dataDir"),
  node: optional("node", "Transactions that changed this node, and a summary: who created or deleted it"),
  path: optional("path", "Transactions that changed this node or a node below it"),
  session: optional("session", "Transactions of this session, and a summary"),
  from: optional("from", "First zxid"),
  to: optional("to", "Last zxid"),
  since: optional("since", "Earliest time, such as 2026-11-22T21:24:02Z"),
  until: optional("until", "Latest time"),
  type: optional("type", "Types of transactions, such as create,delete. Also matches a multi that contains one of them"),
  json: Flag.Boolean("json").pipe(Flag.withDescription("Print one JSON object per line"), Flag.withDefault(false)),
  html: Flag.Boolean("html").pipe(Flag.withDescription("Print one HTML page"), Flag.withDefault(false)),
}

/** The command for `effect/cli`. It passes its exit code to `finish`. */
export const historyCommand = (finish: (exitCode: number) => void) =>
  Command.make("history", parameters, ({ directory, json, html, ...options }) => {
    const given = Object.fromEntries(Object.entries(options).map(([name, value]) => [name, Option.getOrUndefined(value)]))
    return Effect.promise(() =>
      runHistory({ directory, json, html, ...given }, toStandardOutput, (text) => void process.stderr.write(text), processSteps()).then(
        finish,
      ),
    )
  }).pipe(
    Command.withDescription(
      "Prints the transactions in the logs of a server. Exit codes: 0 complete, 1 transactions are missing or damaged, 2 nothing can be read",
    ),
  )
