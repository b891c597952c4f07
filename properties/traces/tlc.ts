/** Checks traces with TLC, by the same module as the embedded engine. The events are written to a generated module. */
import { copyFileSync, mkdtempSync, rmSync, writeFileSync } from "node:fs"
import { tmpdir } from "node:os"
import { basename, join } from "node:path"
import * as Effect from "effect/Effect"
import type { Model } from "../../src/cli/check-model/manifest.ts"
import type { Engine } from "../../src/cli/engines/engine.ts"
import { defaultMemoryMiB } from "../../src/cli/check-model/run.ts"
import { dataText } from "../../packages/tla/src/index.ts"
import type { TraceFile } from "./reading.ts"
import { moduleFiles } from "../../src/cli/spec/files.ts"

/** The result: allowed, rejected at an event, or failed. With missing steps, TLC does not report the event. */
type TlcOutcome =
  | { readonly _tag: "Allowed"; readonly events: number }
  | { readonly _tag: "Rejected"; readonly events: number | null }
  | { readonly _tag: "Failed"; readonly reason: string }

const moduleName = "RecordedTrace"

const textsOf = (trace: TraceFile, missing: number): { readonly module: string; readonly config: string; readonly events: number } => {
  const events = [...trace.events()].map(({ record }) => record)
  const constants = { ...trace.constants, Open: trace.observed !== null, Missing: missing }
  const definitions = Object.entries(constants).map(([name, value]) => `Recorded${name} == ${dataText(value)}`)
  const sequence = `RecordedTrace_ == <<\n${events.map(dataText).join(",\n")}\n>>`
  const module = [`---- MODULE ${moduleName} ----`, "EXTENDS ElectionTrace, TLC", ...definitions, sequence, "====", ""].join("\n")
  const config = [
    "SPECIFICATION TraceSpec",
    "CHECK_DEADLOCK FALSE",
    // With missing steps, the length of the run does not show the position in the trace. So TLC searches for a state after the last event,
    // which violates the invariant NotAllowed.
    ...(missing > 0 ? ["INVARIANT NotAllowed"] : []),
    "CONSTANTS",
    "  InitialVote <- OwnVote",
    "  Counts <- CountsAtOnce",
    ...Object.keys(constants).map((name) => `  ${name} <- Recorded${name}`),
    "  Trace <- RecordedTrace_",
    trace.replacements ?? "",
    "",
  ].join("\n")
  return { module, config, events: events.length }
}

const modelOf: Model = {
  module: moduleName,
  model: "trace",
  spec: `${moduleName}.tla`,
  config: `${moduleName}.cfg`,
  bounds: "a recorded run",
  mutant: null,
  profile: "quick",
  engines: ["tlc"],
  expected: { verdict: "holds", property: null, distinct: null, diameter: null },
  seconds: 1,
}

export const checkTlc = async (engine: Engine, trace: TraceFile, missing: number): Promise<TlcOutcome> => {
  const { module, config, events } = textsOf(trace, missing)
  const folder = mkdtempSync(join(tmpdir(), "zoocheck-trace-"))
  try {
    for (const file of moduleFiles()) copyFileSync(file, join(folder, basename(file)))
    writeFileSync(join(folder, `${moduleName}.tla`), module)
    writeFileSync(join(folder, `${moduleName}.cfg`), config)
    const limits = { maxStates: null, maxSeconds: null, maxMemoryMiB: defaultMemoryMiB(1) }
    const result = await Effect.runPromise(
      engine.run({ model: modelOf, engine: "tlc", specDirectory: folder, library: ["."], limits }, () => {}),
    )
    if (result.verdict === "violated" && result.property === "NotAllowed") return { _tag: "Allowed", events }
    if (result.verdict !== "holds") return { _tag: "Failed", reason: result.detail ?? result.verdict }
    if (missing > 0) return { _tag: "Rejected", events: null }
    // Each event is one step. In an open trace, there is a step of the environment before each event.
    const taken = Math.floor((result.diameter - 1) / (trace.observed === null ? 1 : 2))
    return taken === events ? { _tag: "Allowed", events } : { _tag: "Rejected", events: taken }
  } finally {
    rmSync(folder, { recursive: true, force: true })
  }
}
