/** The answer of the word and the command `load`, from which `zoocheck top` draws its screen. */
import type { Clock } from "../../platform/clock.ts"
import type { Load } from "../../service/statistics/load.ts"
import type { Service } from "../../service/service.ts"
import type { ServerStatus } from "./server-status.ts"

/** The length of a measurement, in ms. */
export const measurementMs = 2000

/** Creates `ServerStatus.load`. A question during a measurement gets the result of that one. */
export const loadMeterOf = ({ countLoad }: Pick<Service, "countLoad">, clock: Clock): ServerStatus["load"] => {
  let running: ReturnType<ServerStatus["load"]> | undefined
  return () =>
    (running ??= new Promise((resolve) => {
      const [beganMs, finish] = [clock.now(), countLoad()]
      clock.setTimeout(() => {
        running = undefined
        resolve({ ...finish(), ms: Math.round(clock.now() - beganMs) })
      }, measurementMs)
    }))
}

/** `free_bytes` is the space in the fuller data folder. */
export type LoadReport = Load & { readonly duration_ms: number; readonly free_bytes: number | null }

/** Measures the load. */
export const loadReport = async ({ load, disk }: ServerStatus): Promise<LoadReport> => {
  const { ms, sessions, paths } = await load()
  const free = [disk.freeBytes("data"), disk.freeBytes("log")].filter((bytes) => bytes !== undefined)
  return { duration_ms: ms, free_bytes: free.length === 0 ? null : Math.min(...free), sessions, paths }
}
