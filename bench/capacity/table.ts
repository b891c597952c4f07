/** The table of `bench capacity`. */
import { mebibyte } from "../../properties/campaigns/processes/memory/container.ts"
import { ordinaryLoads, type OrdinaryName } from "../../properties/campaigns/processes/memory/ordinary-loads.ts"
import { shown, type Table } from "../page.ts"
import type { Capacity } from "./search.ts"

export type Measured = {
  readonly row: OrdinaryName
  readonly memoryMib: number
  readonly zoocheck: Capacity | undefined
  readonly apache: Capacity | undefined
}

const amountText = ({ served, failure }: Capacity): string => `${failure ? "" : "at least "}${shown(served)}`

const ratioText = ({ zoocheck, apache }: Measured): string => {
  if (zoocheck === undefined || apache === undefined || apache.served === 0) return "–"
  const ratio = shown(zoocheck.served / apache.served)
  if (zoocheck.failure) return apache.failure ? ratio : `at most ${ratio}`
  return apache.failure ? `at least ${ratio}` : "both reach the ceiling"
}

/** All figures of one search. The bytes for a unit are those of the fullest server, and include its garbage. */
export const capacityText = (capacity: Capacity): string => {
  const { served, baseMib, peakMib, failure, reason } = capacity
  const cost = served === 0 ? "" : ` in ${peakMib} MiB, ${shown(((peakMib - baseMib) * mebibyte) / served)} bytes each above ${baseMib} MiB`
  return `${amountText(capacity)}${cost}; ${failure ? `at ${shown(failure.amount)} and ${failure.peakMib} MiB, ` : "ceiling: "}${reason}`
}

export const labelOf = (row: OrdinaryName): string => `\`${row}\`: ${ordinaryLoads[row].unit}`

const cellOf = (capacity: Capacity | undefined): string => (capacity ? `${amountText(capacity)} (${capacity.reason})` : "–")

/** The memory size that the manual shows. */
const publishedMib = 384

/** True if the manual shows this row. Two servers that both reach the benchmark's ceiling are not compared. */
export const isPublished = ({ memoryMib, zoocheck, apache }: Measured): boolean =>
  memoryMib === publishedMib && Boolean(zoocheck?.failure ?? apache?.failure)

export const tableOf = (measured: readonly Measured[], apacheName: string): Table => ({
  head: ["memory and load", "zoocheck", apacheName, "ratio"],
  rows: measured.map((one) => [
    `${shown(one.memoryMib)} MiB, ${labelOf(one.row)}`,
    cellOf(one.zoocheck),
    cellOf(one.apache),
    ratioText(one),
  ]),
})
