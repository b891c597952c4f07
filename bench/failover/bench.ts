/** The benchmark `failover`: the effects of failures on clients, with zoocheck and with Apache ZooKeeper. */
import { mkdirSync } from "node:fs"
import { join } from "node:path"
import { UsageError } from "../../properties/options.ts"
import { apacheProgram } from "../../properties/processes/real/ensemble.ts"
import type { OtherProgram } from "../../properties/rounds/ensemble.ts"
import { counted } from "../../src/base/plural.ts"
import { findComparedApache } from "../apache.ts"
import { machineText } from "../machine.ts"
import { linesOf, writeTable } from "../page.ts"
import { measure, type Result } from "./measurement.ts"
import { type RowName, rows } from "./rows.ts"
import { legend, type Measured, tableOf } from "./table.ts"

export const failoverServers = ["zoocheck", "apache"] as const

export type FailoverBench = {
  readonly rows: readonly RowName[]
  readonly servers: readonly (typeof failoverServers)[number][]
  readonly rounds: number
  /** The seconds for which a fault continues after all clients write again. */
  readonly hold: number
  /** The folder for the logs of the runs. */
  readonly logs: string | undefined
  readonly write: boolean
  readonly json: boolean
}

/** The name of a program in the table, and the servers that do not run zoocheck. @throws UsageError if Apache ZooKeeper is missing */
const serversOf = (
  program: FailoverBench["servers"][number],
): { readonly server: string; readonly others: ReadonlyMap<number, OtherProgram> } => {
  if (program === "zoocheck") return { server: program, others: new Map() }
  const found = findComparedApache()
  if (typeof found === "string") throw new UsageError(found)
  return { server: found.name, others: new Map([1, 2, 3, 4, 5].map((id) => [id, apacheProgram(found)])) }
}

/**
 * Runs the benchmark, and prints the table. The exit code is 1 if an acknowledged write is lost. If a run fails, the others are measured, and
 * the exit code is 2.
 */
export const benchFailover = async ({ rows: names, servers, rounds, hold, logs, write, json }: FailoverBench): Promise<number> => {
  const programs = servers.map((program) => ({ program, ...serversOf(program) }))
  if (logs !== undefined) mkdirSync(logs, { recursive: true })
  // The servers and their data are removed when the process ends.
  for (const signal of ["SIGINT", "SIGTERM"] as const) process.once(signal, () => process.exit(2))
  const measured: Measured[] = []
  let hasFailed = false
  for (const row of names)
    for (const { program, server, others } of programs) {
      const results: Result[] = []
      for (let round = 1; round <= rounds; round += 1) {
        process.stderr.write(`${row}, round ${round} of ${rounds}: ${server}\n`)
        const logFile = logs === undefined ? undefined : join(logs, `${row}-${program}-${round}.log`)
        try {
          results.push(await measure(rows[row], { others, holdMs: 1000 * hold, logFile }))
        } catch (error) {
          hasFailed = true
          process.stderr.write(`the row ${row} has failed with ${server}: ${error instanceof Error ? error.message : String(error)}\n`)
        }
      }
      if (results.length > 0) measured.push({ row, server, results })
    }
  if (measured.length === 0) return 2
  const machine = `${machineText()}, ${counted(rounds, "round")}`
  const table = tableOf(measured)
  process.stdout.write(
    json ? `${JSON.stringify({ machine, figures: measured })}\n` : [...linesOf(table), "", legend, machine, ""].join("\n"),
  )
  if (write) writeTable("failover", table, machine, (name) => name in rows)
  if (measured.some(({ results }) => results.some(({ lostWrites }) => lostWrites > 0))) return 1
  return hasFailed ? 2 : 0
}
