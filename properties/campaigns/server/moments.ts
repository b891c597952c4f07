/** The events of a recorded run, and their connections with its violations. */
import { type Asked, type Entry, type History, zxidText } from "../../../src/audit/live/clients/history.ts"
import { evidenceOf } from "../../../src/audit/live/explanation.ts"
import type { Involved, Violation } from "../../engine/violation.ts"
import { leveledText, type LogRecord } from "../../worlds/server/checks/log.ts"
import type { Outcome } from "../../worlds/server/outcome.ts"
import type { PacketEvent } from "../../worlds/server/packet-log.ts"

export type RecordedRun = Pick<Outcome, "wrong" | "records" | "packets" | "histories" | "details" | "troubles">

/** An entry in the log, a packet, or an entry in the history of a client. Notes of the simulation have neither a server nor a client. */
export type Moment = Pick<LogRecord, "atMs" | "text" | "fault" | "violation" | "level" | "isRoutine" | "newRole" | "form"> &
  Involved & {
    readonly server?: number | undefined
    readonly client?: string
    /** The sender of a received packet. */
    readonly from?: number
    /** The index of a client's entry in its history, and for a reply, its request with the time at which it was sent. */
    readonly index?: number
    /** True if a client loses its connection. */
    readonly isLoss?: boolean
    readonly asked?: { readonly atMs: number; readonly text: string }
  }

export const placeOf = ({ server, client }: Moment): string | undefined => (server === undefined ? client : `server ${server}`)

/** The text in a diagram, which names only unusual levels. */
export const stepText = (event: Pick<Moment, "level" | "text">): string => (event.level === "INFO" ? event.text : leveledText(event))

const pathsOf = (asked: Asked): readonly string[] =>
  asked._tag === "change" ? asked.changes.map(({ path }) => path) : "path" in asked ? [asked.path] : []

/** A lost connection is shown as one event for each unanswered request. `at` is the position of this request. */
const involvedIn = (entry: Entry, at: number): Involved => {
  if (entry._tag === "opened") return { sessions: [entry.session] }
  if (entry._tag === "told") return { paths: [entry.path] }
  if (entry._tag === "unclear") return { paths: pathsOf(entry.asked) }
  if (entry._tag === "lost") return { paths: entry.unanswered.slice(at, at + 1).flatMap(pathsOf) }
  if (entry._tag !== "answered") return {}
  const nodes = entry.sights.flatMap(({ node }) => node ?? [])
  return {
    paths: [...pathsOf(entry.asked), ...entry.sights.map(({ path }) => path)],
    zxids: [entry.zxid, ...nodes.map(({ mzxid }) => mzxid)],
    sessions: nodes.map(({ owner }) => owner),
  }
}

const momentsOfClient = (history: History): readonly Moment[] =>
  history.entries.flatMap((entry, index) => {
    if ("asked" in entry && entry.asked._tag === "ping") return []
    const { client } = history
    const shown = evidenceOf({ guarantee: "ValidReplies", what: "", evidence: [{ client, index }] }, [history])
    return shown.map(({ from, to = from, request, reply }, at): Moment => {
      const moment = { ...involvedIn(entry, at), atMs: to, client, index, text: request, ...(entry._tag === "lost" && { isLoss: true }) }
      return reply === "" ? moment : { ...moment, text: `${request} ⇒ ${reply}`, asked: { atMs: from, text: `sends ${request}` } }
    })
  })

const momentsOfPackets = (packets: readonly PacketEvent[]): readonly Moment[] => {
  // Only a proposal has the content of a transaction, but its ACK and its COMMIT concern the same nodes.
  const proposals = new Map(packets.flatMap((one) => (one.content === undefined ? [] : [[one.zxids?.[0], one] as const])))
  return packets.map(({ from, to, text, sentAs, ...event }): Moment => {
    const { content, paths = [], sessions = [] } = proposals.get(event.zxids?.[0]) ?? event
    const [known, rest] = [{ ...event, paths, sessions }, content === undefined ? "" : ` (${content})`]
    return sentAs === undefined
      ? { ...known, server: from, text: `sends ${text} to server ${to}${rest}` }
      : { ...known, server: to, from, text: `gets ${text} from server ${from}${rest}` }
  })
}

/** All events of a run in the order of their times. A violation follows the other events of its time. */
export const momentsOf = ({ records = [], packets = [], histories = [] }: RecordedRun): readonly Moment[] =>
  [...records, ...momentsOfPackets(packets), ...histories.flatMap(momentsOfClient)].toSorted(
    (one, other) => one.atMs - other.atMs || Number("violation" in one) - Number("violation" in other),
  )

const isAlike = (one: Moment, other: Moment): boolean =>
  one.server === other.server && one.client === other.client && one.text === other.text

/** The index of the first event that a mutant changes; -1 if there is none. */
export const firstChangeIn = (faulty: readonly Moment[], correct: readonly Moment[]): number =>
  faulty.findIndex((moment, at) => moment.atMs !== correct[at]?.atMs || !isAlike(moment, correct[at]))

/** The entry of a violation that was found at once. Later events cannot have caused it. */
export const entryOf = <Logged extends Pick<Moment, "violation">>(log: readonly Logged[], { message }: Violation): Logged | undefined =>
  log.find(({ violation }) => violation?.message === message)

/** A node with its subtree, a zxid or a session. */
export type Topic = { readonly name: string; readonly isIn: (event: Involved) => boolean }

const topicOfPath = (name: string): Topic => ({ name, isIn: ({ paths = [] }) => paths.some((path) => `${path}/`.startsWith(`${name}/`)) })

export const topicOfZxid = (zxid: number): Topic => ({ name: zxidText(zxid), isIn: ({ zxids = [] }) => zxids.includes(zxid) })

const topicOfSession = (name: string): Topic => ({ name, isIn: ({ sessions = [] }) => sessions.includes(name) })

/** The zxid 0 belongs to no transaction. */
export const transactionsOf = ({ zxids = [] }: Involved): readonly number[] => zxids.filter((zxid) => zxid > 0)

/** A violation without a path, a zxid and a session is about the last sessions of its clients. */
export const topicsOf = (violation: Involved, histories: readonly History[] = []): readonly Topic[] => {
  const { paths = [], sessions = [], clients = [] } = violation
  const own = [...paths.map(topicOfPath), ...transactionsOf(violation).map(topicOfZxid), ...sessions.map(topicOfSession)]
  if (own.length > 0) return own
  return histories
    .filter(({ client }) => clients.includes(client))
    .flatMap(({ entries }) => entries.findLast((entry) => entry._tag === "opened")?.session ?? [])
    .map(topicOfSession)
}

/** True for an event of a server or a client that the violation concerns. */
export const isInvolved = ({ servers = [], clients = [] }: Involved, { server, client }: Moment): boolean =>
  server === undefined ? client !== undefined && clients.includes(client) : servers.includes(server)
