/** The texts of the campaign `leases`. */
import * as Zxid from "../../../src/base/zxid.ts"
import { type Feature, RunFeatures } from "../../engine/features.ts"
import type { Conversation } from "./client.ts"
import { nameOf } from "./observation.ts"
import type { Recording } from "./run.ts"
import { samplingMs, type Scenario } from "./scenarios.ts"
import { weights } from "../../../src/cli/report/story.ts"
import { type TimedEvent, timelineStory } from "../../engine/report/timeline.ts"
import type { Explanation } from "../../engine/scenarios/definition.ts"
import type { Violation } from "../../engine/violation.ts"

const inTraces =
  (pattern: RegExp) =>
  ({ traces }: Recording): boolean =>
    traces.some((text) => pattern.test(text))

/** The situations that the runs must reach. */
export const situations: Readonly<Record<string, (recording: Recording) => boolean>> = {
  "the replies are compared with the log": ({ history }) => history !== undefined,
  "the leader changes": inTraces(/"epoch":2/),
  "a held write is repeated": inTraces(/"EndHold".*\n(?:.*"SendPacket".*\n)*.*"Forward"/),
  "a hold waits for the same leader": inTraces(/"Synced".*\n.*"EndHold"/),
  "a session expires after a poll": inTraces(/"HearEcho".*\n.*"ProposeEnd"/),
  "a client syncs while a server is under repair": ({ repairs, conversations }) =>
    conversations.some(({ exchanges }) =>
      exchanges.some(({ operation, sentAt }) => operation === "sync" && repairs.some((at) => Math.abs(at - sentAt) < samplingMs)),
    ),
  "a session moves": inTraces(/"kind":"move"/),
  "a session is refused": ({ conversations }) => conversations.some(({ ending }) => ending?.by === "refusal"),
  "the lock changes its holder": ({ history = [] }) => history.filter(({ txn }) => txn._tag === "create").length > 1,
}

/** Situations of past bugs, which stored runs name. They are too rare for every campaign to reach. */
export const rareSituations: typeof situations = {
  "a session moves at the moment of an expiry": inTraces(/"ProposeEnd".*("to":\d+\})\n(?:.*\1\n)*?.*"kind":"move".*\1/),
}

/** The pairs of successive actions in the traces. */
export const featuresOf = ({ traces }: Recording): ReadonlySet<Feature> => {
  const features = new RunFeatures()
  for (const [process, text] of traces.entries())
    for (const [, action] of text.matchAll(/"action":"(\w+)"/g)) features.step(process, action!)
  return features.reached
}

const endings = { client: "leaves", server: "loses its connection to", refusal: "is told that its session has ended by" }

function* eventsOf({ client, server, session, sentAt, acceptedAt, ending, exchanges }: Conversation): Generator<TimedEvent> {
  const event = (atMs: number, text: string, weight: number): TimedEvent => ({ atMs, place: `client ${client}`, text, weight })
  if (acceptedAt === undefined) yield event(sentAt, `connects to server ${server}`, weights.causal)
  else yield event(acceptedAt, `has session ${nameOf(session)} at server ${server}`, weights.value)
  for (const { operation, xid, sentAt: at, reply } of exchanges) {
    const result =
      reply && `reply at ${Math.round(reply.at)} ms with zxid ${Zxid.format(reply.zxid)}${reply.err === 0 ? "" : `, error ${reply.err}`}`
    yield event(at, `sends ${operation} (xid ${xid}) to server ${server}: ${result ?? "no reply"}`, weights.context)
  }
  if (ending !== undefined) yield event(ending.at, `${endings[ending.by]} server ${server}`, weights.context)
}

/** The properties that spec/properties.md does not describe for this campaign. */
const sentences: Readonly<Record<string, string>> = {
  ServersKeepRunning: "No server ends by itself",
  FailOverTrace: "The specification of leases, held connections and sync allows each step of a server",
  RequestsAreAnswered: "After the last fault, all servers serve, and all requests get a reply",
  SyncIsLatest: "After a sync, a client sees every transaction that any client had seen before the sync was sent",
}

/** The number of a server's own steps that are shown before a rejected one. */
const tracedMax = 10

/** The last recorded steps of the server whose step a message rejects. */
const tracedBefore = (message: string, traces: readonly string[]): readonly TimedEvent[] => {
  const [, place = "", rejected] = /step of (server \d+): (.*)/.exec(message) ?? []
  if (rejected === undefined) return []
  const lines = traces.find((text) => text.includes(rejected))?.split("\n") ?? []
  return lines
    .slice(1, lines.indexOf(rejected) + 1)
    .slice(-tracedMax)
    .map((line) => {
      const { action, from: _, to: atMs, ...fields } = JSON.parse(line) as { action: string; from: number; to: number }
      const text = `${action} ${JSON.stringify(fields).slice(1, -1)}`
      return {
        atMs,
        place,
        text,
        weight: weights.direct,
        ...(line === rejected && { notes: ["the specification does not allow this step"] }),
      }
    })
}

/** The faults, log lines, transactions and requests of a run. Those after the last time that the violation names are folded. */
export const explanationOf = (scenario: Scenario, recording: Recording, violation: Violation | undefined): Explanation => {
  const { log, history = [], conversations, traces } = recording
  const { property = "", message = "" } = violation ?? {}
  const times = Array.from(message.matchAll(/(?:\bat |At |"to":)(\d+)/g), ([, ms]) => Number(ms))
  const endMs = times.length === 0 ? Number.POSITIVE_INFINITY : Math.max(...times) + 1
  const events: readonly TimedEvent[] = [
    ...log
      .filter(({ server, text }) => server === undefined || / leader=| is established|WARN|ERROR/.test(text))
      .map(({ atMs, server, text }) => ({
        atMs,
        place: server === undefined ? "" : `server ${server}`,
        text: text.replace(/^.*?\] - .*?\] - /, ""),
        weight: server === undefined || /LEADING|WARN|ERROR/.test(text) ? weights.value : weights.causal,
      })),
    ...history.map(({ at, header, txn }, index) => ({
      atMs: at,
      place: "",
      text: `transaction ${index + 1} is proposed: ${Zxid.format(header.zxid)}, ${txn._tag} of ${nameOf(header.clientId)} (xid ${header.cxid})`,
      weight: weights.context,
    })),
    ...conversations.flatMap((one) => [...eventsOf(one)]),
    ...tracedBefore(message, traces),
  ]
  const story = timelineStory(
    events.map((one) => (one.atMs > endMs ? { ...one, weight: 0 } : one)).toSorted((one, other) => one.atMs - other.atMs),
  )
  return {
    lines: [
      `${scenario.voters} voters, ${scenario.observers} observers; session timeout ${scenario.timeoutMs} ms; latency ${scenario.latencyMs} ms.`,
    ],
    sentence: sentences[property],
    diagram: {
      ...story,
      terms: [...(story.terms ?? []), [/This part is/, "in the formula, zxid N is transaction N, and times are milliseconds"]],
    },
  }
}
