/** The benchmark `failover`: the effects of failures on clients, with zoocheck and with Apache ZooKeeper. */
import { mkdirSync } from "node:fs"
import { join } from "node:path"
import { say, UsageError } from "../../properties/engine/options.ts"
import { apacheProgram } from "../../properties/campaigns/processes/real/ensemble.ts"
import type { OtherProgram } from "../../properties/rounds/ensemble.ts"
import { counted } from "../../src/base/plural.ts"
import { findComparedApache } from "../../properties/campaigns/processes/tools/compared-apache.ts"
import { machineText } from "../machine.ts"
import { linesOf } from "../page.ts"
import { writeTable } from "../publishing.ts"
import { measure, type Result } from "./measurement.ts"
import { type RowName, rows } from "./rows.ts"
import { differencesIn, isAlwaysWorse, repeatWhileWorse, scheduleLines, scheduleOf } from "./schedule.ts"
import { compactTableOf, legend, type Measured, tableOf } from "./table.ts"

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

/** The servers and their data are removed by exit handlers, which do not run if a signal itself ends the process. */
const exitOnSignals = (): void => {
  for (const signal of ["SIGINT", "SIGTERM"] as const) process.once(signal, () => process.exit(2))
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
  exitOnSignals()
  const measured: Measured[] = []
  let hasFailed = false
  for (const row of names)
    for (const { program, server, others } of programs) {
      const results: Result[] = []
      for (let round = 1; round <= rounds; round += 1) {
        process.stderr.write(`${row}, round ${round} of ${rounds}: ${server}\n`)
        const logFile = logs === undefined ? undefined : join(logs, `${row}-${program}-${round}.log`)
        try {
          results.push(...(await measure([rows[row]], { others, holdMs: 1000 * hold, logFile })))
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
  if (write) writeTable("failover", compactTableOf(measured), machine, (name) => name in rows)
  if (measured.some(({ results }) => results.some(({ lostWrites }) => lostWrites > 0))) return 1
  return hasFailed ? 2 : 0
}

type ScheduleBench = Pick<FailoverBench, "rounds" | "logs" | "json"> & { readonly seeds: readonly number[] }

/**
 * Runs the schedule of each seed with both programs, and prints the differences. The exit code is 1 if a worse count repeats, or if zoocheck
 * loses a write even once. Otherwise it is 2 if a run has failed.
 */
export const benchSchedules = async ({ seeds, rounds, logs, json }: ScheduleBench): Promise<number> => {
  const programs = { zoocheck: serversOf("zoocheck"), apache: serversOf("apache") }
  if (logs !== undefined) mkdirSync(logs, { recursive: true })
  exitOnSignals()
  const schedules = []
  const worse: number[] = []
  for (const seed of seeds) {
    const schedule = scheduleOf(seed)
    const run = (program: keyof typeof programs, round: number): Promise<readonly Result[]> => {
      const { server, others } = programs[program]
      process.stderr.write(`seed ${seed}, round ${round}: ${server}\n`)
      return measure(schedule, {
        others,
        holdMs: 0,
        logFile: logs === undefined ? undefined : join(logs, `${seed}-${program}-${round}.log`),
      })
    }
    try {
      const runs = await repeatWhileWorse(rounds, async (round) => ({
        zoocheck: await run("zoocheck", round),
        apache: await run("apache", round),
      }))
      const differences = differencesIn(runs)
      schedules.push({ seed, steps: schedule.map(({ about }) => about), runs, differences })
      if (isAlwaysWorse(runs) || runs.some(({ zoocheck }) => zoocheck.some(({ lostWrites }) => lostWrites > 0))) worse.push(seed)
      if (!json) say([`seed ${seed}, ${counted(runs.length, "run")}`, ...scheduleLines(schedule, differences)].join("\n"))
    } catch (error) {
      process.stderr.write(`the seed ${seed} has failed: ${error instanceof Error ? error.message : String(error)}\n`)
    }
  }
  if (schedules.length === 0) return 2
  const [machine, apache] = [machineText(), programs.apache.server]
  const verdict = worse.length === 0 ? "no worse count repeats" : `zoocheck is worse with ${worse.join(", ")}`
  say(
    json
      ? JSON.stringify({ machine, apache, schedules, worse })
      : `\n${schedules.length} of ${counted(seeds.length, "seed")} compared with ${apache}: ${verdict}\n${machine}`,
  )
  if (worse.length > 0) return 1
  return schedules.length < seeds.length ? 2 : 0
}
