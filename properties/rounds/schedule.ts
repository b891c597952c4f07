/** The faults of a round as plain data. */
import type { Random } from "../../src/base/random.ts"
import { pick } from "../engine/ensembles.ts"

export type ScheduledFault = {
  readonly name: string
  /** Decides the victim and all other details, so these stay the same if another fault is removed. */
  readonly seed: number
  /** A fault that begins `together` with the one before it has the times of that one. */
  readonly begins: "together" | "at once" | "after work"
  /** The duration, and the pause after the end. */
  readonly ms: number
  readonly pauseMs: number
  /** True if the servers must converge before the next fault. */
  readonly thenConverges: boolean
}

/** Draws one fault, or two at the same time. A name is as frequent as it is in `names`. */
export const drawGroup = (
  random: Random,
  names: readonly string[],
  maxMs: number,
  { begins, thenConverges }: Pick<ScheduledFault, "begins" | "thenConverges">,
): readonly ScheduledFault[] => {
  if (names.length === 0) return []
  // Half of the faults last longer than the timeouts between servers, so that another leader is elected. Most of these faults end soon
  // after the election, so that the former leader returns with transactions that the new one does not have.
  const ms = Math.round(random.chance(0.5) ? random.skewed(20, maxMs / 3) : random.skewed(maxMs / 3, maxMs))
  const pauseMs = random.skewed(0, 1500)
  const starts = random.chance(0.3) ? [begins, "together" as const] : [begins]
  return starts.map((start) => ({ name: pick(random, names), seed: random.bits() >>> 1, begins: start, ms, pauseMs, thenConverges }))
}

/** Draws a cycle: several faults, and then a phase in which the servers must converge. */
export const drawCycle = (random: Random, names: readonly string[], maxMs: number): readonly ScheduledFault[] =>
  Array.from({ length: random.between(1, 4) }).flatMap((_, at, { length }) =>
    drawGroup(random, names, maxMs, { begins: random.chance(0.8) ? "after work" : "at once", thenConverges: at === length - 1 }),
  )

/** Splits a schedule into the groups of faults that begin together. */
export const groupsOf = (schedule: readonly ScheduledFault[]): readonly (readonly [ScheduledFault, ...ScheduledFault[]])[] => {
  const groups: [ScheduledFault, ...ScheduledFault[]][] = []
  for (const fault of schedule) {
    const last = groups.at(-1)
    if (last !== undefined && fault.begins === "together") last.push(fault)
    else groups.push([fault])
  }
  return groups
}
