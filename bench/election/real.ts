/**
 * The benchmark `real`: the time that three server processes need to elect a leader and to serve clients, after their start, after the
 * leader was killed, and after it has returned.
 */
import { availableParallelism, cpus, loadavg } from "node:os"
import { median } from "../statistics.ts"
import { agreedLeader, realEnsemble, type RealServer } from "./real-ensemble.ts"

/** The times of one round, in milliseconds. */
export type Round = {
  /** From the start of all three processes until the last of them has opened its ports. */
  readonly startMs: number
  /** From the end of `startMs` until all three agree on a leader. */
  readonly electMs: number
  /** From the end of `electMs` until the epoch is established at all three, so that they accept writes. */
  readonly serveMs: number
  /** From the start of the processes until all three agree: the sum of `startMs` and `electMs`. */
  readonly wholeMs: number
  /** From `kill -9` of the leader until the other two agree on a new one. */
  readonly failOverMs: number
  /** From `kill -9` until the new epoch is established at both. */
  readonly resumeMs: number
  /** From the time at which the restarted server has opened its ports until it follows the new leader. */
  readonly rejoinMs: number
}

/** The time limit for each of `wholeMs`, `failOverMs` and `rejoinMs`. */
export const limitMs = 1000

const measureRound = async (): Promise<Round> => {
  const ensemble = await realEnsemble(3)
  try {
    const spawned = performance.now()
    const servers = ensemble.ids.map(ensemble.start)
    await ensemble.until("three servers agree", () => agreedLeader(servers) !== undefined)
    const agreed = performance.now()
    await ensemble.until("three servers serve", () => servers.every(({ serves }) => serves()))
    const served = performance.now()
    const listening = Math.max(...servers.map(({ listeningAt }) => listeningAt() ?? Number.NaN))

    const leader = agreedLeader(servers)
    const others: readonly RealServer[] = servers.filter(({ id }) => id !== leader)
    const killed = performance.now()
    await servers.find(({ id }) => id === leader)?.kill()
    await ensemble.until("two servers agree", () => agreedLeader(others) !== undefined)
    const failedOver = performance.now()
    await ensemble.until("two servers serve", () => others.every(({ serves }) => serves()))
    const resumed = performance.now()

    const restarted = ensemble.start(leader ?? Number.NaN)
    await ensemble.until("the restarted server follows", () => agreedLeader([...others, restarted]) !== undefined)
    const rejoined = performance.now()
    return {
      startMs: listening - spawned,
      electMs: agreed - listening,
      serveMs: served - agreed,
      wholeMs: agreed - spawned,
      failOverMs: failedOver - killed,
      resumeMs: resumed - killed,
      rejoinMs: rejoined - (restarted.listeningAt() ?? Number.NaN),
    }
  } finally {
    await ensemble.end()
  }
}

const shown = (ms: number): string => ms.toFixed(0).padStart(8)

const columns = ["startMs", "electMs", "serveMs", "wholeMs", "failOverMs", "resumeMs", "rejoinMs"] as const

/** Runs the benchmark, and prints the times. Returns the exit code: 0, or 1 if an election took too long. */
export const benchReal = async ({ rounds, json }: { readonly rounds: number; readonly json: boolean }): Promise<number> => {
  const print = (text: string): void => void process.stdout.write(`${text}\n`)
  const load = loadavg()[0] ?? 0
  const measured: Round[] = []
  if (!json) print(`round${columns.map((name) => name.replace("Ms", " ms").padStart(13)).join("")}`)
  for (let round = 1; round <= rounds; round += 1) {
    const times = await measureRound()
    measured.push(times)
    if (!json) print(`${String(round).padStart(5)}${columns.map((name) => shown(times[name]).padStart(13)).join("")}`)
  }
  const late = measured.filter(({ wholeMs, failOverMs, rejoinMs }) => Math.max(wholeMs, failOverMs, rejoinMs) >= limitMs)
  const machine = { cpu: cpus()[0]?.model.trim() ?? "unknown processor", cores: availableParallelism(), node: process.versions.node, load }
  if (json) print(JSON.stringify({ machine, limitMs, rounds: measured, late: late.length }))
  else {
    const line = (name: string, of: (values: readonly number[]) => number): string =>
      `${name.padStart(5)}${columns.map((column) => shown(of(measured.map((times) => times[column]))).padStart(13)).join("")}`
    print(line("mid", median))
    print(line("max", (values) => Math.max(...values)))
    print(`${machine.cpu}, ${machine.cores} cores, load ${load.toFixed(1)} before, Node ${machine.node}`)
    print(`${rounds - late.length} of ${rounds} rounds had all elections within ${limitMs} ms`)
  }
  return late.length === 0 ? 0 : 1
}
