/** The report of the campaign `leases`: the requests of its clients and the traced steps, among the events of any full-server simulation. */
import { dataOf } from "../../../packages/tla/report/value-text.ts"
import { numberOf } from "../../../src/audit/live/clients/history.ts"
import * as Zxid from "../../../src/base/zxid.ts"
import { conditionLines } from "../../../src/cli/report/evidence.ts"
import { weights } from "../../../src/cli/report/story.ts"
import type { FailOverEvent } from "../../../src/server/tracing/failover-event.ts"
import { briefText, isComposite } from "../../engine/report/brief-text.ts"
import type { Explanation } from "../../engine/scenarios/definition.ts"
import type { Violation } from "../../engine/violation.ts"
import { recordOf } from "../../worlds/server/checks/log.ts"
import { falseConditionsOf } from "../../traces/embedded.ts"
import { openFailOverTrace } from "../../traces/failover.ts"
import { momentsOf } from "../server/moments.ts"
import { storyOf, type Told, type Weighed } from "../server/story.ts"
import type { Conversation } from "./client.ts"
import type { Verdict } from "./judge.ts"
import { nameOf } from "./observation.ts"
import type { Recording } from "./run.ts"
import type { Scenario } from "./scenarios.ts"
import { stepsIn } from "./coverage-points.ts"
import { sentences, terms } from "./words.ts"

const endings = { client: "leaves", server: "loses its connection to", refusal: "is told that its session has ended by" }

/** The index of a reply is the time of its request, by which a formula names it. */
function* momentsOfClient({ client, server, session, sentAt, acceptedAt, ending, exchanges }: Conversation): Generator<Weighed> {
  const own = { client: `client ${client}`, sessions: [nameOf(session)] }
  yield { ...own, atMs: sentAt, text: `connects to server ${server}` }
  if (acceptedAt !== undefined) yield { ...own, atMs: acceptedAt, text: `has session ${nameOf(session)} at server ${server}` }
  for (const { operation, xid, sentAt: at, reply } of exchanges) {
    const request = operation === "ping" ? operation : `${operation} (xid ${xid})`
    const facts = { ...own, index: Math.floor(at), isRoutine: operation === "ping" }
    yield { ...facts, atMs: at, text: `sends ${request} to server ${server}`, ...(reply === undefined && { remark: "never answered" }) }
    if (reply === undefined) continue
    const version = operation === "read" ? `version ${reply.version}, ` : ""
    const result = `${reply.err === 0 ? version : `error ${reply.err}, `}zxid ${Zxid.format(reply.zxid)}, after ${reply.events} watch events`
    yield { ...facts, atMs: reply.at, zxids: [numberOf(reply.zxid)], text: `gets the reply to ${request} from server ${server}: ${result}` }
  }
  if (ending !== undefined) yield { ...own, atMs: ending.at, text: `${endings[ending.by]} server ${server}` }
}

const sessionsOf = (step: FailOverEvent): readonly string[] =>
  "session" in step ? [step.session] : "sessions" in step ? step.sessions : []

const momentOfStep = (server: number, step: FailOverEvent, atMs: number): Weighed => {
  const { action, from: _, to: __, ...fields } = step
  // The number of a process is random.
  const listed = Object.entries(fields).flatMap(([name, value]) => (name === "process" ? [] : `${name} ${briefText(value)}`))
  return { atMs, server, sessions: sessionsOf(step), text: `${action} ${listed.join(", ")}`.trimEnd(), isTraced: true }
}

/** The number of steps before a rejected one that are shown: those of its session, and those that concern no single session. */
const tracedMax = 10

/** The simulated times of the steps in a trace. */
const timesOf = ({ traces, tracedAtMs = [] }: Recording, trace: string): readonly number[] =>
  tracedAtMs.slice(traces.slice(0, traces.indexOf(trace)).reduce((lines, one) => lines + 1 + stepsIn(one).length, 1))

/** The steps of a process. Those that lead to a rejected step have a weight. */
const momentsOfTrace = (trace: string, times: readonly number[], rejected: Verdict["rejected"]): readonly Weighed[] => {
  const [server, steps] = [openFailOverTrace("trace", Buffer.from(trace)).observed!, stepsIn(trace)]
  const moments = steps.map((step, at) => momentOfStep(server, step, times[at] ?? 0))
  if (trace !== rejected?.trace) return moments
  const last = steps[rejected.steps]!
  const earlier = [...steps.keys()].slice(0, rejected.steps)
  const own = earlier.filter((at) => sessionsOf(steps[at]!).some((session) => sessionsOf(last).includes(session)))
  // A leader's steps for its learners matter only to such steps.
  const isOfLeader = (step: FailOverEvent): boolean => "learner" in step || step.action === "AnswerProbe" || step.action === "ProposeEnd"
  const general = earlier.filter((at) => {
    const step = steps[at]!
    const isEmpty = step.action === "Start" || (step.action === "Report" && step.sessions.length === 0)
    return !isEmpty && !("session" in step) && (isOfLeader(last) || !isOfLeader(step))
  })
  // The last step of each action has set a part of the state, however long ago.
  const latest = [...new Map([...own, ...general].map((at) => [steps[at]!.action, at])).values()]
  const shown = new Set([...own.slice(-tracedMax), ...general.slice(-tracedMax), ...earlier.slice(-3), ...latest])
  return moments.map((moment, at) =>
    at === rejected.steps
      ? { ...moment, weight: weights.decisive, notes: ["the specification does not allow this step"] }
      : { ...moment, weight: shown.has(at) ? weights.direct + 1 : 0 },
  )
}

const toldOf = (recording: Recording, wrong: readonly Violation[], rejected?: Verdict["rejected"]): Told => {
  const run = { ...recording, wrong, records: recording.log.map(recordOf) }
  const moments = [
    ...momentsOf(run),
    ...recording.conversations.flatMap((one) => [...momentsOfClient(one)]),
    ...recording.traces.flatMap((trace) => momentsOfTrace(trace, timesOf(recording, trace), rejected)),
  ]
  return { ...run, moments: moments.toSorted((one, other) => one.atMs - other.atMs) }
}

/** The quantified names of module ClientOutcomes whose values are positions in the log. */
const positions: ReadonlySet<string> = new Set(["known", "end", "i"])

/** Adds the servers, sessions, transactions and replies that a verdict concerns. */
const located = (verdict: Verdict, recording: Recording): Violation => {
  const { conversations, history = [] } = recording
  const { rejected, bindings = [] } = verdict
  if (rejected !== undefined) {
    const step = stepsIn(rejected.trace)[rejected.steps]!
    const clients = conversations.flatMap(({ client, session }) => (sessionsOf(step).includes(nameOf(session)) ? `client ${client}` : []))
    return {
      ...verdict,
      servers: [rejected.server],
      sessions: sessionsOf(step),
      clients,
      atMs: timesOf(recording, rejected.trace)[rejected.steps]!,
    }
  }
  const values = bindings.map(({ text, value }) => [text, dataOf(value)] as const)
  const records = values.flatMap(([, value]) => (isComposite(value) ? [value as Readonly<Record<string, unknown>>] : []))
  const replies = conversations.flatMap((one) =>
    one.exchanges.flatMap(({ sentAt, reply }) => {
      const isNamed = reply && records.some((record) => record["sentAt"] === Math.floor(sentAt) && record["at"] === Math.ceil(reply.at))
      return isNamed === true ? { one, index: Math.floor(sentAt), reply } : []
    }),
  )
  const isUnanswered = ({ ending, exchanges }: Conversation): boolean =>
    ending === undefined && exchanges[0]?.reply !== undefined && exchanges.at(-2)?.reply === undefined
  const isBound = ({ session, sentAt }: Conversation): boolean =>
    values.some(([, value]) => value === nameOf(session)) ||
    records.some((one) => one["session"] === nameOf(session) && one["sentAt"] === Math.floor(sentAt))
  const named = [
    ...replies.map(({ one }) => one),
    ...conversations.filter(verdict.property === "RequestsAreAnswered" ? isUnanswered : isBound),
  ]
  const logged = values.flatMap(([name, value]) => (positions.has(name) ? (history[Number(value) - 1] ?? []) : []))
  const times = [...replies.map(({ reply }) => reply.at), ...logged.map(({ at }) => at)]
  return {
    ...verdict,
    servers: [...new Set(named.map(({ server }) => server))],
    clients: named.map(({ client }) => `client ${client}`),
    sessions: replies.length > 0 ? [] : [...new Set(named.map(({ session }) => nameOf(session)))],
    zxids: [...logged.map(({ header }) => header.zxid), ...replies.map(({ reply }) => reply.zxid)].map(numberOf),
    evidence: replies.map(({ one, index }) => ({ client: `client ${one.client}`, index })),
    ...(times.length > 0 && { atMs: Math.max(...times) }),
  }
}

const rejectionLines = async ({ trace }: NonNullable<Verdict["rejected"]>): Promise<readonly string[]> =>
  conditionLines(await falseConditionsOf(openFailOverTrace("trace", Buffer.from(trace))))

/** Formulas name transactions by their positions in the log. */
const logLines = ({ history = [] }: Recording, { zxids = [] }: Violation): readonly string[] => {
  const named = history.flatMap(({ header, txn }, at) =>
    zxids.includes(numberOf(header.zxid))
      ? `${at + 1} is ${header.zxid.epoch}.${header.zxid.counter} (${txn._tag} of ${nameOf(header.clientId)})`
      : [],
  )
  return named.length === 0 ? [] : [`Times are in ms, and a zxid is a position in the log: ${named.join(", ")}`]
}

/** `correct` is the same run without its mutant. */
export const explanationOf = async (
  { voters, observers, timeoutMs, latencyMs }: Scenario,
  verdict: Verdict | undefined,
  recording: Recording,
  correct: Recording | undefined,
): Promise<Explanation> => {
  const wrong = verdict === undefined ? [] : [located(verdict, recording)]
  const { lines, diagram } = storyOf(toldOf(recording, wrong, verdict?.rejected), correct && toldOf(correct, []))
  return {
    lines: [`${voters} voters, ${observers} observers; session timeout ${timeoutMs} ms; latency ${latencyMs} ms.`, ...lines],
    sentence: verdict && sentences[verdict.property],
    values: verdict?.rejected === undefined ? wrong.flatMap((one) => logLines(recording, one)) : await rejectionLines(verdict.rejected),
    diagram: { ...diagram, terms: [...(diagram.terms ?? []), ...terms] },
  }
}
