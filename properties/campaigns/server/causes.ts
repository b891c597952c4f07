/**
 * Explains the way to the violations of a simulated run: the first event that a seeded fault changes, and the last events that concern the nodes,
 * sessions, transactions and clients in the messages.
 */
import type { History } from "../../../src/audit/live/clients/history.ts"
import { evidenceOf } from "../../../src/audit/live/explanation.ts"
import type { Outcome } from "../../worlds/server/outcome.ts"
import { textOf } from "../../engine/violation.ts"

/** The parts of a recorded run. */
export type RecordedRun = Pick<Outcome, "wrong" | "log" | "packets" | "histories">

/** A line of a log, a packet, or an entry in the history of a client. `place` is a server or a client, and empty for faults. */
export type Moment = { readonly atMs: number; readonly place: string; readonly text: string; readonly isOfClient?: true }

const momentsOfClient = (history: History): readonly Moment[] =>
  history.entries.flatMap((entry, index) => {
    if ("asked" in entry && entry.asked._tag === "ping") return []
    const shown = evidenceOf({ guarantee: "ValidReplies", what: "", evidence: [{ client: history.client, index }] }, [history])
    return shown.map(({ from, to = from, request, reply }): Moment => {
      return { atMs: to, place: history.client, text: reply === "" ? request : `${request} ⇒ ${reply}`, isOfClient: true }
    })
  })

/** All events of a run in the order of their times. */
export const momentsOf = ({ log, packets = [], histories = [] }: RecordedRun): readonly Moment[] => {
  // Only a proposal has the content of a transaction, but its ACK and its COMMIT concern the same nodes.
  const contents = new Map(packets.flatMap(({ zxid, content }) => (content === undefined ? [] : [[zxid, content] as const])))
  return [
    ...log.map((line): Moment => {
      const [, seconds = "0", place = "", text = line] = /^ *([\d.]+) s {2}(?:(server \d+): )?([\s\S]*)$/.exec(line) ?? []
      return { atMs: 1000 * Number(seconds), place, text }
    }),
    ...packets.map(({ atMs, from, to, text, zxid, sentAs }): Moment => {
      const [server, event] = sentAs === undefined ? [from, `sends ${text} to server ${to}`] : [to, `gets ${text} from server ${from}`]
      return {
        atMs,
        place: `server ${server}`,
        text: contents.has(zxid) && !text.startsWith("REVALIDATE") ? `${event} (${contents.get(zxid)})` : event,
      }
    }),
    ...histories.flatMap(momentsOfClient),
  ].toSorted((one, other) => one.atMs - other.atMs)
}

const textMax = 260

const lineOf = ({ atMs, place, text }: Moment): string =>
  `${(atMs / 1000).toFixed(3).padStart(8)} s  ${place === "" ? "" : `${place}: `}${text.length > textMax ? `${text.slice(0, textMax)}…` : text}`

/** The number of shown events before the first difference, and after it in each run. */
const around = 3

/** The index of the first event that a mutant changes; -1 if there is none. */
export const firstChangeIn = (faulty: readonly Moment[], correct: readonly Moment[]): number =>
  faulty.findIndex(({ atMs, place, text }, at) => atMs !== correct[at]?.atMs || place !== correct[at].place || text !== correct[at].text)

const firstDifference = (faulty: readonly Moment[], correct: readonly Moment[]): readonly string[] => {
  const at = firstChangeIn(faulty, correct)
  if (at === -1) return ["the run without the fault has the same packets, replies and logs"]
  const part = (title: string, moments: readonly Moment[]): readonly string[] => [title, ...moments.map(lineOf)]
  return [
    ...part("the run is the same as without the fault up to:", faulty.slice(Math.max(0, at - around), at)),
    ...part("with the fault, it continues:", faulty.slice(at, at + around)),
    ...part("without the fault:", correct.slice(at, at + around)),
  ]
}

/** True if a text names a path or a node below it, a number, or a client, and not only one that begins in the same way. */
export const mentions = (text: string, name: string): boolean =>
  text.includes(name) && new RegExp(`(?<![\\w/.-])${name.replaceAll(/[^\w/]/g, "\\$&")}(?![\\w-]|\\.\\w)`).test(text)

/** The paths, zxids and sessions in a message. A message without them is about the last sessions of the clients that it names. */
export const topicsOf = (message: string, histories: readonly History[]): readonly string[] => {
  const named = message.split("\n", 1)[0]?.match(/(?<![\w./])\/[\w./-]*\w|\b0x[0-9a-f]{2,}\b/g) ?? []
  if (named.length > 0) return named
  return histories
    .filter(({ client }) => mentions(message, client))
    .flatMap(({ entries }) => entries.findLast((entry) => entry._tag === "opened")?.session ?? [])
}

const topicsMax = 6
/** The number of shown events of the clients that a message names, and of other clients. */
const clientEventsMax = 3

/** The last event of each server that concerns a topic, and the last ones of clients. */
const lastEvents = (moments: readonly Moment[], message: string, topic: string): readonly string[] => {
  // A violation that is found at once is in the log, and later events cannot have caused it.
  const found = moments.findIndex(({ place, text }) => place === "" && message.endsWith(text))
  const earlier = found === -1 ? moments : moments.filter(({ atMs }) => atMs <= (moments[found]?.atMs ?? 0) + 0.5)
  const touching = earlier.filter(({ place, text }) => place !== "" && mentions(text, topic))
  const ofServers = new Map(touching.filter(({ isOfClient }) => isOfClient !== true).map((moment) => [moment.place, moment]))
  const ofClients = touching.filter(({ isOfClient }) => isOfClient === true)
  const ofNamed = ofClients.filter(({ place }) => mentions(message, place))
  const shown = new Set([...ofServers.values(), ...ofNamed.slice(-clientEventsMax), ...ofClients.slice(-1)])
  return shown.size === 0 ? [] : [`the last events with ${topic}:`, ...touching.filter((moment) => shown.has(moment)).map(lineOf)]
}

/** Explains the violations of a recorded run. `correct` is the same run without its seeded fault, if it has one. */
export const causesOf = (run: RecordedRun, correct?: RecordedRun): readonly string[] => {
  const moments = momentsOf(run)
  const topics = run.wrong
    .map(textOf)
    .flatMap((message) => topicsOf(message, run.histories ?? []).map((topic) => ({ message, topic })))
    .filter(({ topic }, index, all) => all.findIndex((other) => other.topic === topic) === index)
  return [
    ...(correct === undefined ? [] : firstDifference(moments, momentsOf(correct))),
    ...topics.slice(0, topicsMax).flatMap(({ message, topic }) => lastEvents(moments, message, topic)),
  ]
}
