/** The tables of the benchmark `service`: figures beside those of Apache ZooKeeper, and pauses of the event loop. */
import { shown, type Table } from "../page.ts"
import { median } from "../statistics.ts"
import type { LoadPause } from "../../properties/campaigns/processes/tools/cluster.ts"
import { pauseMinMs, reasonOf } from "../../properties/campaigns/processes/tools/pauses.ts"
import { nameOf, type Row, type ServicePart } from "./rows.ts"

/** The figures of all rounds for one row. */
export type ComparedRow = { readonly row: Row; readonly zoocheck: readonly number[]; readonly apache: readonly number[] }

/** The ratio of each round. Ratios vary less than figures, because the speed of the machine affects both servers. */
const ratiosOf = (compared: ComparedRow): readonly number[] =>
  compared.zoocheck.map((value, round) => value / (compared.apache[round] ?? Number.NaN))

const mean = (values: readonly number[]): number => values.reduce((sum, value) => sum + value, 0) / values.length

const cellsOf = (compared: ComparedRow): readonly string[] => {
  const ratios = ratiosOf(compared)
  const spread = ratios.length < 2 ? "" : ` (${shown(Math.min(...ratios))}–${shown(Math.max(...ratios))})`
  // A count that is usually 0 has no ratio, and its median would hide a single bad round.
  if (compared.row.unit === "number") return [nameOf(compared.row), compared.zoocheck.join(", "), compared.apache.join(", "), "–"]
  if (compared.row.unit === "%") return [nameOf(compared.row), shown(mean(compared.zoocheck)), shown(mean(compared.apache)), "–"]
  return [nameOf(compared.row), shown(median(compared.zoocheck)), shown(median(compared.apache)), `${shown(median(ratios))}${spread}`]
}

/** The figures of both products. `apacheName` includes the measured version. */
export const figureTable = (compared: readonly ComparedRow[], apacheName: string): Table => ({
  head: ["", "zoocheck", apacheName, "ratio (range)"],
  rows: compared.map(cellsOf),
})

/** A pause with the part of the benchmark in which it happened. */
export type PartPause = LoadPause & { readonly part: ServicePart }

/** One row for each load with pauses, and one for each part without any. The reason is that of the longest pause. */
export const pauseTable = (parts: readonly ServicePart[], pauses: readonly PartPause[]): Table => {
  const isProfiled = pauses.some(({ functions }) => functions !== undefined)
  const rows = parts.flatMap((part) => {
    const inPart = pauses.filter((pause) => pause.part === part)
    if (inPart.length === 0) return [[part, "0", "–", "–", "–", ...(isProfiled ? ["–"] : [])]]
    return [...new Set(inPart.map(({ load }) => load))].map((load) => {
      const found = inPart.filter((pause) => pause.load === load)
      const longest = found.reduce((most, pause) => (pause.ms > most.ms ? pause : most))
      return [
        `${part}: ${load}`,
        `${found.length}`,
        shown(longest.ms),
        `${longest.server}`,
        reasonOf(longest),
        ...(isProfiled ? [longest.functions ?? "–"] : []),
      ]
    })
  })
  return {
    head: ["load", `pauses above ${pauseMinMs} ms`, "longest, ms", "server", "most of its time", ...(isProfiled ? ["functions"] : [])],
    rows,
  }
}
