/** Notices a simulation that is stuck in real time. */

const intervalMs = 120_000

/** The intervals after which a run is stuck even if it uses no CPU time. Until then, other programs may only keep it from running. */
const idleIntervalsMax = 10

const cpuMs = (): number => {
  const { user, system } = process.cpuUsage()
  return (user + system) / 1000
}

/** Starts a run with a counter that it must increase. Rejects if the counter stands still. */
export const withSignsOfLife = async <Result>(play: (signs: Int32Array) => Promise<Result>): Promise<Result> => {
  const signs = new Int32Array(new SharedArrayBuffer(4))
  let seen = { signs: -1, cpuMs: 0, intervals: 0 }
  let timer: NodeJS.Timeout | undefined
  const endless = new Promise<never>((_, reject) => {
    timer = setInterval(() => {
      seen = signs[0] === seen.signs ? { ...seen, intervals: seen.intervals + 1 } : { signs: signs[0] ?? 0, cpuMs: cpuMs(), intervals: 0 }
      if (cpuMs() - seen.cpuMs > intervalMs / 2 || seen.intervals >= idleIntervalsMax)
        reject(new Error(`the simulation has stopped for ${(seen.intervals * intervalMs) / 1000} s of real time`))
    }, intervalMs).unref()
  })
  return Promise.race([play(signs), endless]).finally(() => clearInterval(timer))
}
