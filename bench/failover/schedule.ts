/** Schedules of disturbances that are drawn from a seed, and the comparison of their effects with two programs. */
import { Random } from "../../src/base/random.ts"
import { clientKinds } from "./clients.ts"
import { type Disturbance, kindNames, rowOf } from "./disturbances.ts"
import type { Result, Row } from "./measurement.ts"

const steps = 3
const sessionTimeoutsMs = [4000, 6000, 10_000, 30_000]

/** The steps of a schedule. Each has its own clients, and one disturbance or two that overlap. */
export const scheduleOf = (seed: number): readonly Row[] => {
  const random = new Random(seed)
  const oneOf = <A>(all: readonly A[]): A => all[random.between(0, all.length - 1)] as A
  const servers = random.chance(0.2) ? 5 : 3
  // The longest ones exceed `syncLimit`, after which Apache's servers react.
  const draw = (rank: number): Disturbance => ({
    kind: oneOf(kindNames),
    rank,
    forMs: 100 * (random.chance(0.65) ? random.between(3, 20) : random.between(21, 120)),
  })
  return Array.from({ length: steps }, () => {
    const first = draw(random.chance(0.5) ? 0 : random.between(1, servers - 1))
    const second = { ...draw((first.rank + random.between(1, servers - 1)) % servers), afterMs: 100 * random.between(0, first.forMs / 100) }
    const row = random.chance(0.3) ? rowOf(first, second) : rowOf(first)
    const clients = clientKinds.map((kind) => ({ kind, sessionTimeoutMs: oneOf(sessionTimeoutsMs), intervalMs: 50 }))
    const timeouts = clients.map(({ kind, sessionTimeoutMs }) => `${kind}s ${sessionTimeoutMs / 1000} s`).join(", ")
    return { ...row, servers, clients, about: `${row.about} (${servers} servers; timeouts: ${timeouts})` }
  })
}

/** The results of the steps of one schedule. */
export type Run = Readonly<Record<"zoocheck" | "apache", readonly Result[]>>

type Figure = { readonly name: string; readonly isCount: boolean; readonly of: (result: Result) => number }

const sum = (key: "disconnected" | "failed" | "expired") => (result: Result) => (result.healthy?.[key] ?? 0) + (result.others?.[key] ?? 0)

const needless = (key: "disconnected" | "failed") => (result: Result) => sum(key)(result) - (result.afterLongCut?.[key] ?? 0)

const figures: readonly Figure[] = [
  { name: "disconnections", isCount: true, of: needless("disconnected") },
  { name: "failed requests", isCount: true, of: needless("failed") },
  { name: "expired sessions", isCount: true, of: sum("expired") },
  { name: "lost writes", isCount: true, of: ({ lostWrites }) => lostWrites },
  ...clientKinds.map((kind): Figure => ({
    name: `pause of ${kind}s, ms`,
    isCount: false,
    of: ({ pausesMs }) => Math.round(pausesMs[kind] ?? 0),
  })),
]

/** Pauses vary by this much between runs, because a client waits for a random time before it connects again. */
const pauseToleranceMs = 1000

/** A figure in which zoocheck was worse, with its value in each run. */
export type Difference = Readonly<Record<keyof Run, readonly number[]>> & {
  /** The number of the step, from 1. */
  readonly step: number
  readonly name: string
  readonly isCount: boolean
  readonly isInEachRun: boolean
}

/** Compares each step on its own, so that a gain in one cannot hide a loss in another. */
export const differencesIn = (runs: readonly Run[]): readonly Difference[] =>
  (runs[0]?.zoocheck ?? []).flatMap((_, index) =>
    figures.flatMap(({ name, isCount, of }) => {
      const valuesOf = (program: keyof Run): readonly number[] => runs.map((run) => of(run[program][index] as Result))
      const [zoocheck, apache] = [valuesOf("zoocheck"), valuesOf("apache")]
      const worse = zoocheck.filter((value, run) => value > (apache[run] ?? 0) + (isCount ? 0 : pauseToleranceMs))
      return worse.length === 0 ? [] : [{ step: index + 1, name, isCount, zoocheck, apache, isInEachRun: worse.length === runs.length }]
    }),
  )

/** True if some count was worse in all runs. */
export const isAlwaysWorse = (runs: readonly Run[]): boolean =>
  differencesIn(runs).some(({ isCount, isInEachRun }) => isCount && isInEachRun)

/** A difference repeats if it appears in this many runs in a row. */
const repetitions = 3

/** Runs a schedule `rounds` times, and again until each worse count has repeated or disappeared. */
export const repeatWhileWorse = async (rounds: number, run: (round: number) => Promise<Run>): Promise<readonly Run[]> => {
  const runs: Run[] = []
  while (runs.length < rounds || (runs.length < repetitions && isAlwaysWorse(runs))) runs.push(await run(runs.length + 1))
  return runs
}

const differenceText = ({ name, isCount, zoocheck, apache, isInEachRun }: Difference): string => {
  const verdict = isCount ? (isInEachRun ? "WORSE in each run" : "worse in some runs") : "longer"
  return `     ${verdict}: ${name}: ${zoocheck.join(", ")}; with Apache ${apache.join(", ")}`
}

/** The steps of a schedule, each with its differences. */
export const scheduleLines = (schedule: readonly Row[], differences: readonly Difference[]): readonly string[] =>
  schedule.flatMap(({ about }, index) => [
    `  ${index + 1}. ${about}`,
    ...differences.filter(({ step }) => step === index + 1).map(differenceText),
  ])
