/** Measures both engines with the same model, in alternating rounds, and several models in parallel. */
import { measureEmbedded, type EmbeddedMeasurement } from "./embedded.ts"
import { median } from "../../../bench/statistics.ts"
import { countsText, medians, sameCounts, type Measurement } from "./measurement.ts"
import type { BenchModel } from "./models.ts"
import { measureTlc, type Tlc } from "./tlc.ts"

/** The medians of all rounds. */
export type Comparison = {
  readonly model: BenchModel
  readonly embedded: Measurement
  /** Null if TLC is not installed. */
  readonly tlc: Measurement | null
  /** The different counts of the engines; null if they agree, or if there is only one engine. */
  readonly difference: string | null
  /** Growth of the resident memory during the search, including garbage and generated code. */
  readonly rssBytesPerState: number
  /** Memory that remains after garbage collection: states, hash table and values. */
  readonly liveBytesPerState: number
}

/** Runs the engines in turn, so that other work on the machine affects both equally. Calls `onStep` before each run. */
export const compare = async (model: BenchModel, tlc: Tlc | null, rounds: number, onStep: (text: string) => void): Promise<Comparison> => {
  const embeddedRuns: EmbeddedMeasurement[] = []
  const tlcRuns: Measurement[] = []
  for (let round = 1; round <= rounds; round++) {
    onStep(`${model.name}, round ${round} of ${rounds}: embedded`)
    embeddedRuns.push(await measureEmbedded(model))
    if (tlc === null) continue
    onStep(`${model.name}, round ${round} of ${rounds}: tlc`)
    tlcRuns.push(await measureTlc(tlc, model))
  }
  const embedded = medians(embeddedRuns)
  const other = tlcRuns.length === 0 ? null : medians(tlcRuns)
  onStep(`${model.name}: memory`)
  const { liveBytesPerState } = await measureEmbedded(model, embedded.distinct)
  return {
    model,
    embedded,
    tlc: other,
    difference: other === null || sameCounts(embedded, other) ? null : `embedded: ${countsText(embedded)}; tlc: ${countsText(other)}`,
    rssBytesPerState: median(embeddedRuns.map((run) => run.rssGrowth)) / embedded.distinct,
    liveBytesPerState: liveBytesPerState ?? Number.NaN,
  }
}

/** Elapsed seconds for all models, sequentially and two in parallel. */
export type Parallel = { readonly models: number; readonly oneByOne: number; readonly twoAtATime: number }

/**
 * Runs each model in its own process: first sequentially, then two in parallel. The second time, the models that took longest start first.
 */
export const measureParallel = async (models: readonly BenchModel[]): Promise<Parallel> => {
  const seconds = async (
    workers: number,
    order: readonly BenchModel[],
  ): Promise<{ readonly wall: number; readonly order: readonly BenchModel[] }> => {
    const started = performance.now()
    const waiting = [...order]
    const durations = new Map<BenchModel, number>()
    const work = async (): Promise<void> => {
      for (let model = waiting.shift(); model !== undefined; model = waiting.shift())
        durations.set(model, (await measureEmbedded(model)).wall)
    }
    await Promise.all(Array.from({ length: workers }, work))
    const wall = (performance.now() - started) / 1000
    return { wall, order: order.toSorted((a, b) => (durations.get(b) ?? 0) - (durations.get(a) ?? 0)) }
  }
  const oneByOne = await seconds(1, models)
  const twoAtATime = await seconds(2, oneByOne.order)
  return { models: models.length, oneByOne: oneByOne.wall, twoAtATime: twoAtATime.wall }
}
