/** The processor time of a campaign's threads. */

type CpuUsage = { readonly user: number; readonly system: number }
const { threadCpuUsage } = process as { readonly threadCpuUsage?: () => CpuUsage }

/** The real function, because some threads simulate the clock. */
const elapsedMs = performance.now.bind(performance)

/** Processor time in milliseconds. Before Node.js 23.9 it is the elapsed time, because these threads never wait. */
export const threadCpuMs = (): number => {
  if (threadCpuUsage === undefined) return elapsedMs()
  const { user, system } = threadCpuUsage.call(process)
  return (user + system) / 1000
}

/** The processor time of all threads of this process, in milliseconds. */
export const processCpuMs = (): number => {
  const { user, system } = process.cpuUsage()
  return (user + system) / 1000
}
