/** Traces of random Zab runs for the tests. */
import { checkEmbedded, type Outcome } from "../../../properties/traces/embedded.ts"
import type { TraceFile } from "../../../properties/traces/reading.ts"
import { openZabTrace } from "../../../properties/traces/zab/trace-file.ts"
import { traceOfRun } from "../../../properties/worlds/zab/checks/recording.ts"
import type { Options } from "../../../properties/campaigns/zab/walk.ts"
import { zabRun } from "../../properties/worlds/zab/runs.ts"

/** An event whose fields a test may change freely. */
export type Loose = { [key: string]: unknown }

/** The lines of a run as objects that may be changed. The first is the header. */
export const linesOfRun = async (seed: number, about: Options["about"] = "zab"): Promise<Loose[]> => {
  const { first, events } = await zabRun(seed, { about })
  return traceOfRun(first.stage, events)
    .trimEnd()
    .split("\n")
    .map((line) => JSON.parse(line) as Loose)
}

/** The text of a trace. */
export const textOf = (lines: readonly unknown[]): string => lines.map((line) => `${JSON.stringify(line)}\n`).join("")

/** Opens a text as if it were the content of a file `t.ndjson`. */
export const opened = (text: string): TraceFile => openZabTrace("t.ndjson", new TextEncoder().encode(text))

/** Checks the text of a trace. */
export const check = async (text: string): Promise<Outcome> => checkEmbedded(opened(text))
