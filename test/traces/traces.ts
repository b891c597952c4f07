/** Traces for the tests: a hand-written one, and those of random runs. */
import { readFileSync } from "node:fs"
import { fileURLToPath } from "node:url"
import { checkEmbedded, type Outcome } from "../../properties/traces/embedded.ts"
import { eventOfRun, headerOfRun } from "../../properties/worlds/elections/checks/recording.ts"
import type { TraceFile } from "../../properties/traces/reading.ts"
import { openTrace } from "../../properties/traces/trace-file.ts"
import { enabled, variantsOf } from "../../properties/worlds/elections/world/enabled.ts"
import { applyEvent } from "../../properties/worlds/elections/world/step.ts"
import { dark, protocol, type Setting, type Stage, stageOf, unbounded } from "../../properties/worlds/elections/world/world.ts"
import { type Ensemble, majority } from "../../src/base/ensemble.ts"
import type { Rules } from "../../properties/worlds/elections/world/quorum-peer.ts"
import type { TraceEvent } from "../../src/protocol/trace/event.ts"
import { traceLine } from "../../src/protocol/trace/writing.ts"

/**
 * The hand-written trace: 1 and 2 elect 2, 3 starts later and joins, then two servers are disconnected and connected again, and one
 * crashes.
 */
export const newcomerFile = fileURLToPath(new URL("traces/newcomer.ndjson", import.meta.url))

/** An event whose fields a test may change freely. */
export type Loose = { [key: string]: unknown }

/** The lines of the hand-written trace as objects that may be changed. The first is the header. */
export const newcomer = (): Loose[] =>
  readFileSync(newcomerFile, "utf8")
    .trimEnd()
    .split("\n")
    .map((line) => JSON.parse(line) as Loose)

/** The text of a trace. */
export const textOf = (lines: readonly unknown[]): string => lines.map((line) => `${JSON.stringify(line)}\n`).join("")

/** Opens a text as if it were the content of a file `t.ndjson`. */
export const opened = (text: string): TraceFile => openTrace("t.ndjson", new TextEncoder().encode(text))

/** Checks the text of a trace. */
export const check = async (text: string, missing = 0): Promise<Outcome> => checkEmbedded(opened(text), missing)

/** A stage without limits, in which messages are queued or replace each other. */
export const stageFor = (ensemble: Ensemble = majority([1, 2, 3]), rules: Rules = protocol, setting: Partial<Setting> = {}): Stage =>
  stageOf({
    ensemble,
    disks: ensemble.members.map(({ id }) => ({ currentEpoch: 1, acceptedEpoch: 1, lastZxid: { epoch: 1, counter: 100 + (id % 2) } })),
    sendModes: "either",
    remembersLast: true,
    timely: false,
    history: false,
    ...unbounded,
    rules,
    ...setting,
  })

/** The events of the run that these numbers select. Faults are rare, and most messages arrive. */
export const runOf = (stage: Stage, choices: readonly number[]): readonly TraceEvent[] => {
  let world = dark(stage)
  const events: TraceEvent[] = []
  for (const choice of choices) {
    const possible = enabled(world)
    const harmless = possible.filter(({ _tag }) => _tag !== "Crash" && _tag !== "Cut" && _tag !== "Lose")
    const arriving = possible.filter(({ _tag }) => _tag === "Deliver")
    const among = choice % 16 === 0 ? possible : choice % 4 > 0 && arriving.length > 0 ? arriving : harmless
    const event = among[Math.floor(choice / 16) % among.length]
    if (event === undefined) continue
    const endings = variantsOf(world, event)
    const chosen = endings[Math.floor(choice / 256) % endings.length] ?? event
    const happened = applyEvent(world, chosen)
    const recorded = eventOfRun(world, chosen, happened)
    if (recorded !== undefined) events.push({ n: events.length + 1, ...recorded })
    world = happened.world
  }
  return events
}

/** The complete trace of a run. */
export const traceOf = (stage: Stage, events: readonly TraceEvent[]): string =>
  traceLine(headerOfRun(stage)) + events.map(traceLine).join("")
