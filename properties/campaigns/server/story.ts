/** Chooses the events of a full-server simulation that explain its first violation. */
import { type Story, weights } from "../../../src/cli/report/story.ts"
import { isFault, timelineStory } from "../../engine/report/timeline.ts"
import { textOf } from "../../engine/violation.ts"
import { firstChangeIn, mentions, type Moment, momentsOf, type RecordedRun, topicsOf } from "./causes.ts"
import { withShortZxids } from "../../../src/cli/report/words.ts"

/** Log lines that seldom explain a violation. */
const minor =
  /^INFO (?:clients are served|memory budget|binding to port|ZooKeeper audit|server \d+, |listening for|connected to server|(?:election|quorum|client) port: |wrote snapshot|stopped)/

/** The number of events of one kind, such as those of a server with one zxid, that get their full weight. */
const kindMax = 3

/** The number of events within which a difference may only be another order, or another time. */
const reordering = 200

/** `correct` is the same run without its mutant. */
export const storyOf = (run: RecordedRun, correct?: RecordedRun): Story => {
  const moments = momentsOf(run)
  const message = run.wrong.slice(0, 1).map(textOf).join("")
  // If the first violation names no node or zxid, a later one may.
  const named = run.wrong.map((one) => topicsOf(one.message, [])).find(({ length }) => length > 0)
  const topics = named ?? topicsOf(message, run.histories ?? [])
  const zxids = topics.filter((topic) => withShortZxids(topic) !== topic)
  // A violation that is found at once is in the log, and later events cannot have caused it.
  const found = moments.find(({ place, text }) => place === "" && message.endsWith(text))
  const endMs = (found ?? moments.findLast(({ text }) => zxids.some((topic) => mentions(text, topic))))?.atMs ?? Number.POSITIVE_INFINITY
  const others = correct === undefined ? moments : momentsOf(correct)
  const changed = firstChangeIn(moments, others)
  const [own, other] = [moments[changed], others[changed]]
  const occursIn = (all: readonly Moment[], { place, text }: Moment): boolean =>
    all.slice(changed, changed + reordering).some((one) => one.place === place && one.text === text)
  const isEffect = own !== undefined && other !== undefined && !(occursIn(others, own) && occursIn(moments, other))

  const counts = new Map<string, number>()
  const limited = (kind: string, weight: number, otherwise = 0): number => {
    counts.set(kind, (counts.get(kind) ?? 0) + 1)
    return counts.get(kind)! <= kindMax ? weight : otherwise
  }
  const weightOf = (moment: Moment): number => {
    const { atMs, place, text, isOfClient } = moment
    if (moment === found || (isEffect && moment === own)) return weights.decisive
    // A later fault can still lose what the last check misses.
    if (atMs > endMs + 0.5) return found === undefined && isFault(moment) ? limited("later", weights.causal) : 0
    if (place === "")
      return isFault(moment)
        ? limited("fault", weights.direct, weights.context)
        : text.startsWith("end of")
          ? limited("", weights.context)
          : 0
    if (/^(?:sends|gets) (?:ACK|REVALIDATE)/.test(text) && !message.includes(text.slice(0, 9))) return 0
    const isNamed = mentions(message, place)
    const topic = topics.find((one) => mentions(text, one))
    if (topic !== undefined) return limited(`${isNamed ? place : isOfClient} ${topic}`, isNamed ? weights.direct : weights.value)
    if (isOfClient === true) return isNamed ? limited(place, weights.context) : 0
    if (/^(?:sends|gets) /.test(text) || minor.test(text)) return 0
    if (isNamed || !text.startsWith("INFO")) return limited(`${place} ${text.slice(0, 4)}`, weights.variable, weights.causal)
    return text.includes("LEADING") ? weights.context : 0
  }
  const notes = isEffect
    ? [`without the mutant, this comes instead: ${other.place === own.place ? "" : `${other.place}: `}${other.text}`]
    : []
  // The last events of each kind count, so the weights are given backwards.
  const events = moments.toReversed().map((moment) => ({ ...moment, weight: weightOf(moment), ...(moment === own && { notes }) }))
  return timelineStory(events.toReversed())
}
