/** Estimates the remaining time of a whole run, from the durations in the manifest and the speed of the searches that have ended. */
import type { EngineName, Job } from "../engines/engine.ts"

/** The seconds that an engine needs for one unit of work, until its first searches have shown its speed on this machine. */
const usualPace: Readonly<Record<EngineName, number>> = { embedded: 0.08, tlc: 1, docker: 1 }

/** The amount of work for which the usual pace counts. It keeps the first short searches from deciding the estimate. */
const usualWork = 60

/**
 * The seconds in the manifest, and one for the start. The time of the embedded engine depends more on the number of states than these seconds do,
 * except in the largest models, whose states are simple.
 */
const workOf = ({ model, engine }: Job): number =>
  model.seconds + 1 + (engine === "embedded" ? Math.min(100, (model.expected.distinct ?? 0) / 1000) : 0)

/** `ended` and `running` have the seconds that each job has taken. All other jobs wait for the place of a running one. */
export const remainingSeconds = (jobs: readonly Job[], ended: ReadonlyMap<Job, number>, running: ReadonlyMap<Job, number>): number => {
  const paceOf = (engine: EngineName): number => {
    let [seconds, work] = [usualWork * usualPace[engine], usualWork]
    for (const [job, taken] of ended) if (job.engine === engine) [seconds, work] = [seconds + taken, work + workOf(job)]
    return seconds / work
  }
  const paces = { embedded: paceOf("embedded"), tlc: paceOf("tlc"), docker: paceOf("docker") }
  const left = jobs.filter((job) => !ended.has(job)).map((job) => Math.max(0, workOf(job) * paces[job.engine] - (running.get(job) ?? 0)))
  return Math.max(left.reduce((sum, one) => sum + one, 0) / Math.max(1, running.size), ...left)
}
