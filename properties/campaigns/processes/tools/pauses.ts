/** Finds the pauses of a server's event loop, and the reasons for them. The observer runs in the server, which needs no code for it. */
import { existsSync, readFileSync, writeFileSync } from "node:fs"
import type { Profiler } from "node:inspector"
import { join } from "node:path"
import { setTimeout as sleep } from "node:timers/promises"

/** Shorter pauses are not reported, in ms. */
export const pauseMinMs = 50

/** A pause of the event loop. The rest of its time is spent waiting, usually for the disk. */
export type Pause = {
  /** The end of the pause, in ms since 1970. */
  readonly at: number
  /** Its length without the time in which the thread could run, but other programs used the processors. */
  readonly ms: number
  /** CPU time of the main thread, which includes most of the garbage collection. */
  readonly processorMs: number
  readonly garbageMs: number
  /** The functions that ran for most of the pause, if the server was profiled. */
  readonly functions?: string
}

/** The observer writes one of these for each pause, as a line of JSON. */
type Written = Pause & { readonly profile?: Profiler.Profile }

/**
 * Observes the process in which it runs, with a timer that should fire every 10 ms. Its source text becomes a module of the server, so it
 * uses nothing from this file.
 */
const observe = (file: string, minMs: number, isProfiled: boolean): void => {
  if (!process.getBuiltinModule("node:worker_threads").isMainThread) return
  const { appendFileSync, readFileSync: read } = process.getBuiltinModule("node:fs")
  const { PerformanceObserver: Observer, performance: clock } = process.getBuiltinModule("node:perf_hooks")
  const stepMs = 10
  let garbageMs = 0
  new Observer((list) => {
    for (const { duration } of list.getEntries()) garbageMs += duration
  }).observe({ entryTypes: ["gc"] })

  const session = isProfiled ? new (process.getBuiltinModule("node:inspector").Session)() : undefined
  session?.connect()
  session?.post("Profiler.enable")
  session?.post("Profiler.setSamplingInterval", { interval: 1000 })
  session?.post("Profiler.start")

  // The kernel's statistics of the main thread, in ns: its CPU time, and its time in the queue for a processor.
  const measure = () => {
    const [processor = 0, queued = 0] = read("/proc/self/schedstat", "latin1").split(" ").map(Number)
    return { now: clock.now(), processorMs: processor / 1e6, queuedMs: queued / 1e6, garbageMs }
  }
  let last = measure()
  let found: (Omit<Pause, "garbageMs"> & { readonly garbageBefore: number; readonly profile?: unknown }) | undefined
  setInterval(() => {
    const { garbageBefore, ...pause } = found ?? {}
    // Garbage collections are reported in the turn after the pause.
    if (garbageBefore !== undefined) appendFileSync(file, `${JSON.stringify({ ...pause, garbageMs: garbageMs - garbageBefore })}\n`)
    found = undefined
    const next = measure()
    const ms = next.now - last.now - (next.queuedMs - last.queuedMs) - stepMs
    if (ms > minMs) {
      const times = { at: Date.now(), ms, processorMs: next.processorMs - last.processorMs }
      found = { ...times, garbageBefore: last.garbageMs }
      session?.post("Profiler.stop", (_error, { profile }) => void (found = { ...times, garbageBefore: last.garbageMs, profile }))
      session?.post("Profiler.start")
    }
    last = session === undefined ? next : measure()
  }, stepMs).unref()
}

/** Writes the observer as a module for the option `--require` of Node.js, which does not delay the start as a module in TypeScript would. */
export const writeObserver = (folder: string, name: string, isProfiled: boolean): { readonly module: string; readonly output: string } => {
  const module = join(folder, `${name}.cjs`)
  const output = join(folder, `${name}.jsonl`)
  writeFileSync(module, `(${observe.toString()})(${JSON.stringify(output)}, ${pauseMinMs}, ${isProfiled})\n`)
  return { module, output }
}

/** The functions that ran for most of the last `ms` of a profile, from the outermost one, and the one with the most time of its own. */
export const longestFunctions = ({ nodes, samples = [], timeDeltas = [], endTime }: Profiler.Profile, ms: number): string => {
  const known = new Map(nodes.map((node) => [node.id, node]))
  const parents = new Map(nodes.flatMap(({ id, children = [] }) => children.map((child) => [child, id] as const)))
  const nameOf = (node: number | undefined): string => known.get(node ?? 0)?.callFrame.functionName || "(anonymous)"
  const times = new Map<number, number>()
  const own = new Map<string, number>()
  let total = 0
  let at = endTime
  for (let index = samples.length - 1; index >= 0 && endTime - at < ms * 1000; index -= 1) {
    const delta = timeDeltas[index] ?? 0
    at -= delta
    total += delta
    const name = nameOf(samples[index])
    own.set(name, (own.get(name) ?? 0) + delta)
    for (let id = samples[index]; id !== undefined; id = parents.get(id)) times.set(id, (times.get(id) ?? 0) + delta)
  }
  const names: string[] = []
  let id: number | undefined = nodes[0]?.id
  while (id !== undefined) {
    names.push(nameOf(id))
    id = known.get(id)?.children?.find((child) => (times.get(child) ?? 0) > total / 2)
  }
  const most = [...own].toSorted(([, a], [, b]) => b - a)[0] ?? ["nothing", 0]
  return `${names.slice(-4).join(" > ")}; ${Math.round((100 * most[1]) / total)} % in ${most[0]}`
}

/** The pauses that an observer has written. */
export const readPauses = async (output: string): Promise<readonly Pause[]> => {
  // The observer writes a pause in the turn after it.
  await sleep(2 * pauseMinMs)
  if (!existsSync(output)) return []
  const lines = readFileSync(output, "utf8").split("\n").slice(0, -1)
  return lines.map((line) => {
    const { profile, ...pause } = JSON.parse(line) as Written
    return profile === undefined ? pause : { ...pause, functions: longestFunctions(profile, pause.ms) }
  })
}

/**
 * The reason for most of a pause:
 *
 * - garbage collection: of the buffers of requests and answers, and of compiled code after a start. It uses several threads, so it takes longer if the
 *   other processors are busy.
 * - computation: mostly the modules of the program, which are loaded before the snapshot is read in short parts.
 * - waiting: the disk is busy with other files, such as a snapshot, or the host of a virtual machine gave it no processor.
 */
export const reasonOf = ({ ms, processorMs, garbageMs }: Pause): string => {
  const shares: readonly (readonly [string, number])[] = [
    ["garbage collection", garbageMs],
    ["computation", processorMs - garbageMs],
    ["waiting", ms - processorMs],
  ]
  return shares.reduce((most, share) => (share[1] > most[1] ? share : most))[0]
}
