/** Measures the events of a long trace that are validated per second, including parsing and the compilation of the specification. */
import { checkEmbedded } from "../../properties/traces/embedded.ts"
import { openTrace } from "../../properties/traces/trace-file.ts"
import { traceOf } from "../../properties/worlds/elections/checks/validation.ts"
import { Random } from "../../src/base/random.ts"
import { enabled } from "../../properties/worlds/elections/world/enabled.ts"
import { type Event, applyEvent } from "../../properties/worlds/elections/world/step.ts"
import { dark, protocol, type Stage, stageOf, unbounded } from "../../properties/worlds/elections/world/world.ts"
import { majority } from "../../src/base/ensemble.ts"
import { median } from "../statistics.ts"
import { cpuSecondsOf, type Rate } from "./rate.ts"

/** The target for one thread, in events per second. */
const target = 10_000
const eventCount = 30_000
const seed = 20240601

/** Faults can occur only at one event in 20, so that the ensemble makes progress between them. */
const faultInterval = 20

const stageOfServers = (count: number): Stage =>
  stageOf({
    ensemble: majority(Array.from({ length: count }, (_, i) => i + 1)),
    disks: Array.from({ length: count }, () => ({ currentEpoch: 0, acceptedEpoch: 0, lastZxid: { epoch: 0, counter: 0 } })),
    sendModes: "either",
    remembersLast: true,
    timely: false,
    history: false,
    rules: protocol,
    ...unbounded,
  })

const isFault = ({ _tag }: Event): boolean => _tag === "Crash" || _tag === "Cut" || _tag === "Lose"

/** A random run of the protocol. */
const longRun = (stage: Stage): readonly Event[] => {
  const random = new Random(seed)
  const events: Event[] = []
  let world = dark(stage)
  while (events.length < eventCount) {
    const possible = enabled(world)
    const withoutFaults = possible.filter((event) => !isFault(event))
    const candidates = withoutFaults.length === 0 || random.between(1, faultInterval) === 1 ? possible : withoutFaults
    const event = candidates[random.between(0, candidates.length - 1)]
    if (event === undefined) break
    events.push(event)
    ;({ world } = applyEvent(world, event))
  }
  return events
}

/** Measures trace validation. Each rate is the median of several passes over the same trace. */
export const validationRates = async (rounds: number): Promise<readonly Rate[]> => {
  const rates: Rate[] = []
  for (const servers of [3, 5]) {
    const stage = stageOfServers(servers)
    const bytes = new TextEncoder().encode(traceOf(stage, longRun(stage)))
    const passes: number[] = []
    let events = 0
    for (let round = 0; round < rounds; round++) {
      const seconds = await cpuSecondsOf(async () => {
        const outcome = await checkEmbedded(openTrace("run.ndjson", bytes))
        if (outcome._tag !== "Allowed") throw new Error("the specification does not allow a run of the protocol")
        ;({ events } = outcome)
      })
      passes.push(events / seconds)
    }
    rates.push({
      what: `trace validation, ${servers} servers`,
      unit: "events",
      perSecond: median(passes),
      target: servers === 3 ? target : undefined,
      remark: `${events.toLocaleString("en-US")} events, ${Math.round(bytes.length / events)} bytes each; including parsing`,
    })
  }
  return rates
}
