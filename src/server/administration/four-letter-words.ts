/**
 * Four-letter words, such as `srvr`. A client connects to the client port and sends only these four bytes. The server answers with a text,
 * and closes the connection. (Apache: FourLetterCommands, CommandExecutor and the classes in server.command.)
 */
import { printable, terminalSafeJson } from "../../base/printable.ts"
import { format } from "../../base/zxid.ts"
import { ahead } from "../../protocol/extensions/bootstrap/bootstrap.ts"
import { refusalTexts } from "../../protocol/extensions/identity/texts.ts"
import { isUnderRepair } from "../../protocol/extensions/repair/state.ts"
import { repairText, shortageText } from "../../protocol/extensions/repair/texts.ts"
import { viewOf } from "../../protocol/server/facts.ts"
import { missingVotersText } from "../../protocol/server/waits.ts"
import type { State } from "../../protocol/server/state.ts"
import type { Identity } from "../../request/prepare/access.ts"
import { countsOf } from "../../store/tree/reading.ts"
import type { AdministrationSettings } from "../config/service-settings.ts"
import { stallText } from "../disk/file-waits.ts"
import { mean } from "../log/metrics.ts"
import { callersOf } from "./callers.ts"
import { environment } from "./environment.ts"
import { decimalText } from "./json.ts"
import { loadReport } from "./load-report.ts"
import { monitorEntries } from "./measurements.ts"
import { configurationOf, connectionLine, dumpLines, membershipText, sessionText } from "./reports.ts"
import { okToStop, diskFailure, isServing, notServing, type ServerStatus, shownZxid } from "./server-status.ts"
import { versionText } from "./version.ts"
import { wrongDigestText } from "./wrong-digest.ts"
import { memoryWarning } from "./memory-warning.ts"

type WordAnswer = string | Iterable<string>

type Word = {
  /** Returns the answer. A long answer is created in small pieces. `rest` has the bytes after the word, and `identities` those of the connection. */
  readonly answer: (status: ServerStatus, rest: Uint8Array, identities: readonly Identity[]) => WordAnswer | Promise<WordAnswer>
  /** True if the word also works while the server serves no clients. */
  readonly always?: true
  /** True if the answer needs current sizes of the data folders. */
  readonly measures?: true
}

const lines = (fields: Iterable<readonly [string, unknown]>, between = "="): string =>
  Array.from(fields, ([name, value]) => `${name}${between}${String(value)}\n`).join("")

function* connectionLines({ service }: ServerStatus, isBrief: boolean): Generator<string> {
  for (const connection of service.connections()) yield connectionLine(connection, isBrief)
  yield "\n"
}

/** A line that only zoocheck adds to `srvr` and `stat`. Monitors split each line at its colon, so a colon in the text, as in a path, is escaped. */
const noteLine = (name: string, text: string | undefined): string => (text === undefined ? "" : `${name}: ${text.replaceAll(":", "%3A")}\n`)

/** The last line of `srvr` and `stat`, also of a server that serves no clients. Empty unless a file operation stalls. */
const diskLine = (status: ServerStatus): string => {
  const stall = status.disk.stall()
  return noteLine(diskFailure(status) === undefined ? "Disk stalls" : "Disk hangs", stall && stallText(stall))
}

const digestLine = (status: ServerStatus): string => noteLine("Wrong digest", wrongDigestText(status))

/** A line for each connected server that this server ignores because of its data. */
const refusalLines = ({ ensemble }: ServerStatus): string =>
  (ensemble === null ? [] : refusalTexts(ensemble.state())).map((text) => noteLine("Refused", text)).join("")

/** A text for each standalone server for which the first election waits. Scripts search `status` for the names of modes, so it has none. */
const standaloneWaits = (state: State): readonly string[] =>
  (state.founding.isActive ? ahead(state) : [])
    .filter((output) => output._tag === "AwaitStandalone")
    .map(
      ({ server, zxid }) =>
        `for server ${server}, which has newer data, up to ${format(zxid)}; restart server ${server} with the server.N lines of the ensemble`,
    )

/** The lines with which a server that serves no clients explains its repair, and the servers for which its election waits. */
const reasonLines = ({ ensemble }: ServerStatus): string => {
  if (ensemble === null) return ""
  const state = ensemble.state()
  const waits = [shortageText(viewOf(state)) ?? missingVotersText(viewOf(state)) ?? [], standaloneWaits(state)]
    .flat()
    .map((text) => `Waiting: ${text}\n`)
  return `${isUnderRepair(state.repair) ? `Repair: ${repairText}\n` : ""}${waits.join("")}`
}

/** A line for each voter that the server cannot reach. Only `srvr` has these, because monitors know the missing quorum by a reply of one line. */
const obstacleLines = ({ ensemble }: ServerStatus): string =>
  (ensemble?.obstacles?.() ?? []).map((text) => `Unreachable: ${text}\n`).join("")

/** First lines of `srvr` and `stat`. */
const versionLines = ({ service }: ServerStatus): string =>
  `Zookeeper version: ${versionText}\n${service.mode() === "read-only" ? "READ-ONLY mode; serving only read-only clients\n" : ""}`

const serverLines = (status: ServerStatus): string => {
  const { service, replica } = status
  const { counters } = service
  const { min, max } = counters.latency
  const { tree } = replica()
  const mode = service.mode() ?? ""
  const { lastProposalBytes, minProposalBytes, maxProposalBytes } = counters
  return [
    lines(
      [
        ["Latency min/avg/max", `${min}/${decimalText(mean(counters.latency))}/${max}`],
        ["Received", counters.received],
        ["Sent", counters.sent],
        ["Connections", service.connections().length],
        ["Outstanding", service.outstanding()],
        ["Zxid", format(shownZxid(status))],
        ["Mode", mode],
        ["Node count", countsOf(tree).znodes],
      ],
      ": ",
    ),
    mode === "leader" ? `Proposal sizes last/min/max: ${lastProposalBytes}/${minProposalBytes}/${maxProposalBytes}\n` : "",
    refusalLines(status),
    noteLine("Members", status.ensemble?.changeWarnings?.()[0]),
    digestLine(status),
    noteLine("Memory", memoryWarning(status.pool)),
    diskLine(status),
  ].join("")
}

const configuredLines = (status: ServerStatus): string => {
  const { clientPort, secureClientPort, dataDir, dataLogDir, ...rest } = configurationOf(status)
  const { data, log } = status.disk.sizes()
  const first = { clientPort, secureClientPort, dataDir, dataDirSize: data, dataLogDir, dataLogSize: log }
  return lines(Object.entries({ ...first, ...rest })) + membershipText(status)
}

function* grouped<A, B>(
  groups: Iterable<readonly [A, Iterable<B>]>,
  nameOf: (group: A) => string,
  lineOf: (member: B) => string,
): Generator<string> {
  for (const [group, members] of groups) {
    yield `${nameOf(group)}\n`
    for (const member of members) yield `\t${lineOf(member)}\n`
  }
  yield "\n"
}

const traceMask = ({ stats }: ServerStatus): string => stats.traceMask.toString()

const maskBytes = 8

/** Sets the mask, which has no effect here. Returns an empty answer if there is none after the word. */
const setTraceMask = (status: ServerStatus, rest: Uint8Array): string => {
  if (rest.length < maskBytes) return ""
  status.stats.traceMask = new DataView(rest.buffer, rest.byteOffset).getBigInt64(0)
  return traceMask(status)
}

const words: Readonly<Record<string, Word>> = {
  ruok: { answer: (status) => diskFailure(status) ?? "imok", always: true },
  srvr: { answer: (status) => versionLines(status) + serverLines(status) },
  stat: {
    *answer(status) {
      yield `${versionLines(status)}Clients:\n`
      yield* connectionLines(status, true)
      yield serverLines(status)
    },
  },
  conf: { answer: configuredLines, measures: true },
  cons: { answer: (status) => connectionLines(status, false) },
  crst: {
    answer: ({ service }) => {
      service.resetConnections()
      return "Connection stats reset.\n"
    },
  },
  srst: {
    answer: ({ service }) => {
      service.resetCounters()
      return "Server stats reset.\n"
    },
  },
  dump: { answer: dumpLines },
  envi: { answer: ({ system }) => `Environment:\n${lines(environment(system.machine))}`, always: true },
  dirs: {
    answer: ({ disk }) => `datadir_size: ${disk.sizes().data}\nlogdir_size: ${disk.sizes().log}\n`,
    measures: true,
  },
  wchs: {
    answer: ({ service }) => {
      const { connections, paths, watches } = service.watches()
      return `${connections} connections watching ${paths} paths\nTotal watches:${watches}\n`
    },
  },
  wchc: { answer: ({ service }) => grouped(service.watchesBySession(), sessionText, printable) },
  wchp: { answer: ({ service }) => grouped(service.watchesByPath(), printable, sessionText) },
  mntr: {
    answer: (status, _, identities) =>
      lines(
        monitorEntries(status, callersOf(status).clientReadRights(identities)).map(
          ([name, value]) => [`zk_${name}`, typeof value === "object" ? decimalText(value.value) : value] as const,
        ),
        "\t",
      ),
  },
  isro: {
    answer: ({ service }) => {
      const mode = service.mode()
      if (mode === undefined) return "null"
      return mode === "read-only" ? "ro" : "rw"
    },
    always: true,
  },
  hash: {
    answer: ({ stats }) => stats.digests.map(({ zxid, value }) => `${format(zxid).slice(2)}: ${value}\n`).join(""),
  },
  gtmk: { answer: traceMask, always: true },
  stmk: { answer: setTraceMask, always: true },
  load: { answer: (status) => loadReport(status).then((report) => `${terminalSafeJson(report)}\n`) },
  okts: { answer: (status) => okToStop(status).then(({ verdict, reason }) => `${verdict}: ${reason}\n`), always: true },
}

export const wordNames: readonly string[] = Object.keys(words)

/**
 * True if a word is enabled. `srvr` and `okts` are enabled without configuration, because zkServer.sh sends them. If read-only mode is enabled, `isro` is
 * enabled, too, because clients send it to find a server that is not read-only.
 */
const isAllowed = (word: string, { config: { settings } }: ServerStatus): boolean => {
  const allowed: AdministrationSettings["fourLetterWords"] = settings.service.administration.fourLetterWords
  if (allowed === "all" || allowed.has(word) || word === "srvr" || word === "okts") return true
  return word === "isro" && settings.service.sessions.readOnlyEnabled
}

/**
 * Returns the answer to a four-letter word. A long answer is created in pieces while the caller reads it. Returns undefined if the word is
 * unknown: the four bytes are then the length of a request.
 */
export const fourLetterWord = (
  word: string,
  status: ServerStatus,
  rest: Uint8Array = new Uint8Array(0),
  identities: readonly Identity[] = [],
): WordAnswer | Promise<WordAnswer> | undefined => {
  const known = Object.hasOwn(words, word) ? words[word] : undefined
  if (known === undefined) return undefined
  if (!isAllowed(word, status)) return `${word} is not executed because it is not in the whitelist.\n`
  const answer = (): WordAnswer | Promise<WordAnswer> =>
    known.always === true || isServing(status)
      ? known.answer(status, rest, identities)
      : `${notServing}\n${refusalLines(status)}${reasonLines(status)}${word === "srvr" ? obstacleLines(status) : ""}${digestLine(status)}${diskLine(status)}`
  return (known.measures === true && isServing(status) ? status.disk.measure()?.then(answer) : undefined) ?? answer()
}
