/** The benchmark `service`: compares zoocheck with Apache ZooKeeper, with the same clients and configuration, in alternating rounds. */
import { counted } from "../../src/base/plural.ts"
import { machineText } from "../machine.ts"
import { linesOf } from "../page.ts"
import { writeTable } from "../publishing.ts"
import { killAll } from "../../properties/campaigns/processes/tools/cluster.ts"
import { type ComparedRow, figureTable, type PartPause, pauseTable } from "./comparison.ts"
import { requireResources, withinMinutes } from "./limits.ts"
import { measurePart, type Sizes } from "./measurements.ts"
import type { Measured } from "./measured.ts"
import { comparedApache, type Product, zoocheck } from "../../properties/campaigns/processes/tools/product.ts"
import { type Figures, isRepeated, limitsOf, nameOf, pageTableOf, publishedRows, rowsOf, type ServicePart, serviceParts } from "./rows.ts"
import { measureInTurns } from "./turns.ts"

export type ServiceBench = Sizes & {
  readonly parts: readonly ServicePart[]
  readonly rounds: number
  /** Names the functions that ran during pauses. The figures are worse than without it. */
  readonly profile: boolean
  /** Replaces the figures of these parts in the manual. */
  readonly write: boolean
  readonly json: boolean
}

/** Writes the published rows to the manual. The rows of parts that were not measured remain. */
const writeTables = (parts: readonly ServicePart[], table: readonly ComparedRow[], apacheName: string, machine: string): void => {
  const others = serviceParts.filter((part) => !parts.includes(part))
  const published = table.filter(({ row }) => publishedRows.has(row.name))
  for (const page of new Set(parts.map(pageTableOf))) {
    const rows = published.filter(({ row }) => parts.some((part) => pageTableOf(part) === page && rowsOf[part].includes(row)))
    const kept = new Set(others.flatMap((part) => rowsOf[part].map(nameOf)))
    if (rows.length > 0) writeTable(page, figureTable(rows, apacheName), machine, (name) => kept.has(name))
  }
}

type PartResult = { readonly table: readonly ComparedRow[]; readonly pauses: readonly PartPause[] }

/** The parts that are measured at once. TLS takes turns with plain TCP, because the speed of a machine can change by more than TLS costs. */
const groupOf = (part: ServicePart, selected: readonly ServicePart[]): readonly ServicePart[] => {
  const pair = selected.filter((one) => one === "ensemble" || one === "tls")
  return pair.some((one) => one === part) ? pair : [part]
}

/** Measures the group of a part with both products in all rounds. @throws an error if a server fails or does not finish in time */
const comparePart = async (
  part: ServicePart,
  own: Product,
  other: Product,
  options: ServiceBench,
): Promise<(readonly [ServicePart, PartResult])[]> => {
  const group = groupOf(part, options.parts)
  const measured = new Map<Product, Figures[]>([
    [own, []],
    [other, []],
  ])
  const pauses: PartPause[] = []
  const add = (product: Product, result: Measured): void => {
    measured.get(product)?.push(result.figures)
    pauses.push(...result.pauses.map((pause) => ({ part, ...pause })))
  }
  if (isRepeated(part)) {
    const [ownResults, otherResults] = await measureInTurns(group.filter(isRepeated), [own, other], options)
    for (const result of ownResults) add(own, result)
    for (const result of otherResults) add(other, result)
  } else
    for (let round = 0; round < options.rounds; round += 1) {
      // The order alternates, so that neither product is always measured first.
      const order = round % 2 === 0 ? [own, other] : [other, own]
      for (const product of order) {
        process.stderr.write(`${part}, round ${round + 1} of ${options.rounds}: ${product.name}\n`)
        add(product, await withinMinutes(part, limitsOf(part)?.minutes, measurePart(part, product, options)))
      }
    }
  const valuesOf = (name: string, product: Product) => (measured.get(product) ?? []).map((figures) => figures.get(name) ?? Number.NaN)
  return group.map((one) => [
    one,
    {
      pauses: pauses.filter((pause) => pause.part === one),
      table: rowsOf[one].map((row) => ({ row, zoocheck: valuesOf(row.name, own), apache: valuesOf(row.name, other) })),
    },
  ])
}

/** Runs the benchmark, and prints the figures. If a part fails, the others are measured, and the exit code is 2. */
export const benchService = async (options: ServiceBench): Promise<number> => {
  const { parts, rounds, percent, profile, write, json } = options
  const own: Product = { ...zoocheck, pauses: profile ? "profiled" : "observed" }
  const results = new Map<ServicePart, PartResult>()
  let apacheName = ""
  // The servers and their data are removed when the process ends.
  for (const signal of ["SIGINT", "SIGTERM"] as const) process.once(signal, () => process.exit(2))
  for (const part of parts) {
    if (results.has(part)) continue
    const limits = limitsOf(part)
    const other = comparedApache(limits?.apacheHeapMiB)
    if (typeof other === "string") {
      process.stderr.write(`Apache ZooKeeper is missing: ${other}\n`)
      return 2
    }
    apacheName = other.name
    try {
      requireResources(part, limits, percent)
      for (const [one, result] of await comparePart(part, own, other, options)) results.set(one, result)
    } catch (error) {
      killAll()
      process.stderr.write(`the part ${part} has failed: ${error instanceof Error ? error.message : String(error)}\n`)
    }
  }
  if (results.size === 0) return 2
  const measured = [...results.keys()]
  const table = [...results.values()].flatMap((result) => result.table)
  const pauses = [...results.values()].flatMap((result) => result.pauses)
  const machine = `${machineText()}, ${counted(rounds, "round")}${percent === 100 ? "" : `, large loads with ${percent} % of their size`}`
  if (json) {
    const figures = table.map(({ row, ...values }) => ({ ...row, ...values }))
    process.stdout.write(`${JSON.stringify({ machine, apache: apacheName, figures, pauses })}\n`)
  } else {
    const pausesFound = pauseTable(measured, pauses)
    process.stdout.write([...linesOf(figureTable(table, apacheName)), "", ...linesOf(pausesFound), "", machine, ""].join("\n"))
    if (write) writeTables(measured, table, apacheName, machine)
  }
  return results.size === parts.length ? 0 : 2
}
