/** The coverage points and the features of the campaign `leases`. */
import type { FailOverEvent } from "../../../src/server/tracing/failover-event.ts"
import { type Feature, RunFeatures } from "../../engine/features.ts"
import type { Recording } from "./run.ts"
import { samplingMs } from "./scenarios.ts"

type Trace = readonly FailOverEvent[]

/** The steps of a trace, without its header. */
export const stepsIn = (text: string): Trace =>
  text
    .trimEnd()
    .split("\n")
    .slice(1)
    .map((line) => JSON.parse(line) as FailOverEvent)

type Point = (recording: Recording, traces: readonly Trace[]) => boolean

/** `later` finds the first later step with a property. Without one, it returns the next step. */
const inTraces =
  (holds: (step: FailOverEvent, later: (is?: (other: FailOverEvent) => boolean) => FailOverEvent | undefined) => boolean): Point =>
  (_, traces) =>
    traces.some((steps) => steps.some((step, at) => holds(step, (is = () => true) => steps.slice(at + 1).find(is))))

const isMove = (step: FailOverEvent): boolean => step.action === "Apply" && step.kind === "move"

/** The coverage points that the runs must reach. */
export const points: Readonly<Record<string, Point>> = {
  "the replies are compared with the log": ({ history }) => history !== undefined,
  "the leader changes": inTraces((step) => step.action === "Serve" && step.epoch === 2),
  "a held write is repeated": inTraces(
    ({ action }, later) => action === "EndHold" && later((other) => other.action !== "SendPacket")?.action === "Forward",
  ),
  "a hold waits for the same leader": inTraces(({ action }, later) => action === "Synced" && later()?.action === "EndHold"),
  "a session expires after a poll": inTraces(({ action }, later) => action === "HearEcho" && later()?.action === "ProposeEnd"),
  "a client syncs while a server is under repair": ({ repairs, conversations }) =>
    conversations.some(({ exchanges }) =>
      exchanges.some(({ operation, sentAt }) => operation === "sync" && repairs.some((at) => Math.abs(at - sentAt) < samplingMs)),
    ),
  "a session moves": inTraces(isMove),
  "a session is refused": ({ conversations }) => conversations.some(({ ending }) => ending?.by === "refusal"),
  "the lock changes its holder": ({ history = [] }) => history.filter(({ txn }) => txn._tag === "create").length > 1,
}

/** The points of past bugs, which regression cases name. They are too rare for every campaign to reach. */
const rarePoints: typeof points = {
  "a session moves at the moment of an expiry": inTraces(
    ({ action, to }, later) => action === "ProposeEnd" && later((other) => isMove(other) || other.to !== to)?.to === to,
  ),
}

/** The coverage points of a run, and as its features the pairs of successive actions in the traces. */
export const coverageOf = (recording: Recording): { readonly reached: Record<string, number>; readonly features: ReadonlySet<Feature> } => {
  const traces = recording.traces.map(stepsIn)
  const features = new RunFeatures()
  for (const [process, steps] of traces.entries()) for (const { action } of steps) features.step(process, action)
  const reached = Object.entries({ ...points, ...rarePoints }).filter(([, occurs]) => occurs(recording, traces))
  return { reached: { ...recording.points, ...Object.fromEntries(reached.map(([name]) => [name, 1])) }, features: features.reached }
}
