/** Counts the combinations that the failovers of a campaign have covered. */
import { count } from "../../engine/report/table.ts"
import type { Event, World } from "../../worlds/log/world.ts"
import { combinationsOf } from "./combinations.ts"

/** The coverage for each number of servers. `runs` has the number of runs for each covered combination. */
export type Failovers = Record<number, { covered: number; readonly total: number; readonly runs: Record<string, number> }>

export const addFailovers = (sum: Failovers, more: Failovers): void => {
  for (const [servers, { total, runs }] of Object.entries(more)) {
    const into = (sum[Number(servers)] ??= { covered: 0, total, runs: {} })
    for (const [name, times] of Object.entries(runs)) into.runs[name] = (into.runs[name] ?? 0) + times
    into.covered = Object.keys(into.runs).length
  }
}

export const countFailover = (sum: Failovers, { constants: { servers }, part }: World, event: Event): void => {
  if (event._tag !== "Failover" && servers in sum) return
  const runs = event._tag === "Failover" ? { [event.combination]: 1 } : {}
  addFailovers(sum, { [servers]: { covered: 0, total: combinationsOf(servers, part.declared).length, runs } })
}

export const failoverLines = (failovers: Failovers): readonly string[] => {
  const sizes = Object.entries(failovers).flatMap(([servers, { covered, total }]) =>
    total === 0 ? [] : `${count(covered)} of ${count(total)} with ${servers} servers`,
  )
  return sizes.length === 0 ? [] : [`failover combinations: ${sizes.join(", ")}`]
}
