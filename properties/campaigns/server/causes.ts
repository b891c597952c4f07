/**
 * Explains the way to the violations of a simulated run: the first event that a mutant changes, and the last events that concern their nodes,
 * sessions, transactions and clients.
 */
import type { Violation } from "../../engine/violation.ts"
import { entryOf, firstChangeIn, isInvolved, type Moment, momentsOf, placeOf, type RecordedRun, type Topic, topicsOf } from "./moments.ts"
import { leveledText } from "../../worlds/server/checks/log.ts"

const textMax = 260

const lineOf = (moment: Moment): string => {
  const [{ atMs }, place, text] = [moment, placeOf(moment), leveledText(moment)]
  return `${(atMs / 1000).toFixed(3).padStart(8)} s  ${place === undefined ? "" : `${place}: `}${text.length > textMax ? `${text.slice(0, textMax)}…` : text}`
}

/** The number of shown events before the first difference, and after it in each run. */
const around = 3

const firstDifference = (faulty: readonly Moment[], correct: readonly Moment[]): readonly string[] => {
  const at = firstChangeIn(faulty, correct)
  if (at === -1) return ["the run without the mutant has the same packets, replies and logs"]
  const part = (title: string, moments: readonly Moment[]): readonly string[] => [title, ...moments.map(lineOf)]
  return [
    ...part("the run is the same as without the mutant up to:", faulty.slice(Math.max(0, at - around), at)),
    ...part("with the fault, it continues:", faulty.slice(at, at + around)),
    ...part("without the mutant:", correct.slice(at, at + around)),
  ]
}

const topicsMax = 6
/** The number of shown events of the clients that a violation concerns. */
const clientEventsMax = 3

/** The last event of each server that concerns a topic, and the last ones of clients. */
const lastEvents = (moments: readonly Moment[], violation: Violation, topic: Topic): readonly string[] => {
  const endMs = entryOf(moments, violation)?.atMs ?? Number.POSITIVE_INFINITY
  const touching = moments.filter((moment) => moment.atMs <= endMs && topic.isIn(moment))
  const ofServers = new Map(touching.filter(({ server }) => server !== undefined).map((moment) => [moment.server, moment]))
  const ofClients = touching.filter(({ client }) => client !== undefined)
  const ofInvolved = ofClients.filter((moment) => isInvolved(violation, moment))
  const shown = new Set([...ofServers.values(), ...ofInvolved.slice(-clientEventsMax), ...ofClients.slice(-1)])
  return shown.size === 0 ? [] : [`the last events with ${topic.name}:`, ...touching.filter((moment) => shown.has(moment)).map(lineOf)]
}

/** Explains the violations of a recorded run. `correct` is the same run without its mutant, if it has one. */
export const causesOf = (run: RecordedRun, correct?: RecordedRun): readonly string[] => {
  const moments = momentsOf(run)
  const topics = run.wrong
    .flatMap((violation) => topicsOf(violation, run.histories).map((topic) => ({ violation, topic })))
    .filter(({ topic }, index, all) => all.findIndex((other) => other.topic.name === topic.name) === index)
  return [
    ...(correct === undefined ? [] : firstDifference(moments, momentsOf(correct))),
    ...topics.slice(0, topicsMax).flatMap(({ violation, topic }) => lastEvents(moments, violation, topic)),
  ]
}
