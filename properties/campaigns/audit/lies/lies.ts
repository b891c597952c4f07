/** All lies by name, and the guarantee that each of them violates. Tells them in threads. */
import type { Threads } from "../../../engine/threads.ts"
import { simulationThreads } from "../../../worlds/server/loading/threads.ts"
import type { Guarantee } from "../../../../src/audit/live/judging/verdict.ts"
import type { Lie } from "./lie.ts"
import { liesAboutReads } from "./reads.ts"
import type { Heard, Lying } from "./run.ts"
import { liesAboutSessions } from "./sessions.ts"
import { liesAboutWatches } from "./watches.ts"
import { liesAboutWrites } from "./writes.ts"

/** `resembles` is another guarantee whose violation can look the same to clients. */
type Entry = { readonly lie: Lie; readonly violates: Guarantee; readonly resembles?: Guarantee }

export const lies = {
  ...liesAboutWrites,
  ...liesAboutReads,
  ...liesAboutWatches,
  ...liesAboutSessions,
} as const satisfies Readonly<Record<string, Entry>>

export type LieName = keyof typeof lies

export const lieNames = Object.keys(lies) as readonly LieName[]

/** The guarantees that the audit may name for a lie. */
export const guaranteesOf = (name: LieName): readonly string[] => {
  const { violates, resembles }: Entry = lies[name]
  return resembles === undefined ? [violates] : [violates, resembles]
}

export const lyingThreads = (count: number): Threads<Lying> => simulationThreads(new URL("run.ts", import.meta.url), count)

/** The maximum number of runs without an opportunity. */
export const missesMax = 30

/**
 * Plays runs with this seed and later ones until the lie is told. Returns undefined if there was no opportunity. `processorMs` is the time of
 * all these runs.
 */
export const tell = async (
  threads: Pick<Threads<Lying>, "call">,
  lie: LieName,
  first: number,
): Promise<{ readonly seed: number; readonly heard: Heard; readonly processorMs: number } | undefined> => {
  let processorMs = 0
  for (let seed = first; seed <= first + missesMax; seed += 1) {
    const heard = await threads.call("play", { lie, seed })
    processorMs += heard.processorMs
    if (heard.hasLied) return { seed, heard, processorMs }
  }
  return undefined
}
