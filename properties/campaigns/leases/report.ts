/** The texts of the campaign `leases`. */
import * as Zxid from "../../../src/base/zxid.ts"
import { type Feature, RunFeatures } from "../../engine/features.ts"
import type { Conversation } from "./client.ts"
import { nameOf } from "./observation.ts"
import type { Recording } from "./run.ts"
import { samplingMs, type Scenario } from "./scenarios.ts"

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

type Line = readonly [atMs: number, text: string]

const endings = { client: "leaves", server: "loses its connection to", refusal: "is told that its session has ended by" }

function* linesOf({ client, server, session, sentAt, acceptedAt, ending, exchanges }: Conversation): Generator<Line> {
  const name = `client ${client}`
  yield [sentAt, `${name} connects to server ${server}`]
  if (acceptedAt !== undefined) yield [acceptedAt, `${name} has session ${nameOf(session)}`]
  for (const { operation, xid, sentAt: at, reply } of exchanges) {
    const result = reply && `reply after ${Math.round(reply.at - at)} ms with zxid ${Zxid.format(reply.zxid)} and code ${reply.err}`
    yield [at, `${name} sends ${operation} (xid ${xid}): ${result ?? "no reply"}`]
  }
  if (ending !== undefined) yield [ending.at, `${name} ${endings[ending.by]} server ${server}`]
}

/** The faults, log lines, transactions and requests of a run in the order of time. */
export const timelineOf = (scenario: Scenario, { log, history = [], conversations }: Recording): readonly string[] => [
  `voters: ${scenario.voters}, observers: ${scenario.observers}, session timeout: ${scenario.timeoutMs} ms, latency: ${scenario.latencyMs} ms`,
  ...[
    ...log
      .filter(({ server, text }) => server === undefined || / leader=| is established|WARN|ERROR/.test(text))
      .map(({ atMs, server, text }): Line => [
        atMs,
        server === undefined ? text : `server ${server}: ${text.replace(/^.*?\] - .*?\] - /, "")}`,
      ]),
    ...history.map(({ at, header, txn }, index): Line => [
      at,
      `transaction ${index + 1} is proposed: ${Zxid.format(header.zxid)}, ${txn._tag} of ${nameOf(header.clientId)} (xid ${header.cxid})`,
    ]),
    ...conversations.flatMap((one) => [...linesOf(one)]),
  ]
    .toSorted(([one], [other]) => one - other)
    .map(([atMs, text]) => `${String(Math.round(atMs)).padStart(6)} ms  ${text}`),
]
