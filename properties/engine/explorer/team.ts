/** The threads that expand each level together. They share the set of visited states, and balance the remaining work. */
import { threadCpuMs } from "../processor-time.ts"
import { type Functions, startThreads, type Threads } from "../threads.ts"
import { type Breach, firstBreach } from "./expansion.ts"
import type { LevelLog } from "./history.ts"
import { type Found, type Limits, search, type SearchCallbacks } from "./search.ts"
import type { Prepared, RowChecks, StateSpace } from "./state-space.ts"
import { doubled, placesIn, visitedMemory } from "./visited.ts"
import { type Thread, threadOf, type WorkerData } from "./worker.ts"

/** The progress within a level. */
export type Going = { readonly found: number; readonly generated: number; readonly left: number }

/** A finished level. */
export type Level = { readonly found: number; readonly generated: number; readonly breach: Breach | undefined; readonly log: LevelLog }

/** Expands one level after the other. */
export type Team = {
  /** Begins with the initial state, and returns the names of the invariants that it violates. */
  readonly begin: () => Promise<readonly string[]>
  /**
   * Expands a part of the level, until about `quota` states of the next level are found in total. In the result, `left` is the number of
   * states of this level that are not expanded yet.
   */
  readonly expand: (quota: number) => Promise<Going>
  /** Ends the level. The found states are the next level. */
  readonly turn: () => Promise<Level>
  /** The number of steps by action. */
  readonly actions: () => Promise<ReadonlyMap<string, number>>
  /** The sum of the fingerprints of the visited states. */
  readonly fingerprint: () => number
  readonly end: () => Promise<void>
}

/** The maximum load factor of the table of visited states. */
const loadFactorMax = 0.6

/** The initial size of the table of visited states. */
const initialPlaces = 2 ** 20

/** With fewer states per thread, balancing is not worthwhile. */
const fewStates = 256

const sum = (numbers: readonly number[]): number => numbers.reduce((total, one) => total + one, 0)

const teamOf = (threads: readonly Threads<Thread>[]): Team => {
  const { length } = threads
  const sizes = threads.map((_, number): number => (number === 0 ? 1 : 0))
  let visited = visitedMemory(initialPlaces, length > 1)
  let distinct = 1
  let going: Going = { found: 0, generated: 0, left: 1 }
  const all = <T>(call: (thread: Threads<Thread>) => Promise<T>): Promise<readonly T[]> => Promise.all(threads.map(call))
  const move = async (from: number, to: number, count: number): Promise<void> => {
    await threads[to]?.call("receive", await threads[from]!.call("give", { count, to }))
    sizes[from]! -= count
    sizes[to]! += count
  }
  const evenOut = async (): Promise<void> => {
    const total = sum(sizes)
    if (total < fewStates * length) return
    const fair = Math.ceil(total / length)
    for (let from = 0; from < length; from++)
      for (let to = 0; to < length; to++) {
        const count = Math.min(sizes[from]! - fair, fair - sizes[to]!)
        if (count > fair / 10) await move(from, to, count)
      }
  }
  return {
    begin: async () => (await all((thread) => thread.call("begin", visited))).flat(),
    expand: async (quota) => {
      if (distinct + going.found >= placesIn(visited) * loadFactorMax) visited = doubled(visited, length > 1)
      const room = Math.ceil(placesIn(visited) * loadFactorMax) - distinct - going.found
      const share = Math.max(1, Math.ceil(Math.min(quota - going.found, room) / length))
      const answers = await all((thread) => thread.call("expand", { visited, quota: share }))
      const total = (name: keyof Going): number => sum(answers.map((answer) => answer[name]))
      going = { found: total("found"), generated: total("generated"), left: total("left") }
      return going
    },
    turn: async () => {
      const answers = await all((thread) => thread.call("turn", undefined))
      for (const [number, { found }] of answers.entries()) sizes[number] = found
      const level = {
        found: sum(sizes),
        generated: sum(answers.map(({ generated }) => generated)),
        breach: answers.reduce<Breach | undefined>((first, { breach }) => firstBreach(first, breach), undefined),
        log: answers.map(({ log }) => log),
      }
      distinct += level.found
      going = { found: 0, generated: level.generated, left: level.found }
      await evenOut()
      return level
    },
    actions: async () => {
      const sums = new Map<string, number>()
      for (const { action, count } of (await all((thread) => thread.call("counters", undefined))).flat())
        if (count > 0) sums.set(action, (sums.get(action) ?? 0) + count)
      return sums
    },
    fingerprint: () => visited.reduce((total, half) => (total + half) | 0, 0),
    end: async () => void (await all((thread) => thread.close())),
  }
}

/** The functions of a thread, executed in this one. */
const here = <Program extends Functions>(functions: Program): Threads<Program> => ({
  call: async (name, argument) => (await functions[name]!(argument)) as never,
  processorMs: threadCpuMs,
  close: async () => undefined,
})

/** Expands the levels in this thread, beginning with one state. */
export const alone = <M extends { readonly code: number; readonly isFault?: boolean }>(
  space: StateSpace<M>,
  checks: RowChecks | undefined,
  first: Int32Array,
): Team => teamOf([here(threadOf({ space, checks, first, settings: [] }, 0, true))])

/** The program of the threads, which calls `serve`, and the task that each of them prepares. */
export type Source = { readonly program: URL; readonly task: unknown }

/** Searches with this number of threads. If there are several, each one prepares the task of `source` again. */
export const searchWith = async <M extends { readonly code: number }>(
  threads: number,
  { space, checks, first }: Prepared<M>,
  { program, task }: Source,
  limits: Limits,
  callbacks: SearchCallbacks,
): Promise<Found> => {
  const threadWith = (number: number): Threads<Thread> => startThreads(program, 1, { task, number } satisfies WorkerData)
  const team = threads === 1 ? alone(space, checks, first) : teamOf(Array.from({ length: threads }, (_, number) => threadWith(number)))
  try {
    return await search(team, limits, callbacks)
  } finally {
    await team.end()
  }
}
