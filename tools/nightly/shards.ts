/** Divides the files of the nightly tier into shards of similar duration. */
import { readFileSync, writeFileSync } from "node:fs"
import type { Result } from "./results.ts"

/** The matrix of .github/workflows/ci.yml has the same number. */
export const shardCount = 22

const durationsFile = new URL("seconds.json", import.meta.url)

/** The durations of the files, in seconds. They come from a slow and busy machine, so most machines need less. */
export const readDurations = (): Readonly<Record<string, number>> =>
  JSON.parse(readFileSync(durationsFile, "utf8")) as Record<string, number>

/** Stores the durations of the files that have passed without skipping a test, and forgets files that no longer exist. */
export const writeDurations = (names: readonly string[], results: readonly Result[]): void => {
  const complete = results.filter(({ failed, skipped }) => failed.length + skipped.length === 0)
  const all = { ...readDurations(), ...Object.fromEntries(complete.map(({ name, seconds }) => [name, Math.ceil(seconds)])) }
  writeFileSync(durationsFile, `${JSON.stringify(all, names.toSorted(), 2)}\n`)
}

const unmeasuredSeconds = 60

export type Shard = { readonly names: string[]; seconds: number }

/** Adds each file to the shortest shard, the longest file first. The result does not depend on the machine. */
export const divide = (names: readonly string[], durations = readDurations()): readonly Shard[] => {
  const seconds = (name: string): number => durations[name] ?? unmeasuredSeconds
  const shards = Array.from({ length: shardCount }, (): Shard => ({ names: [], seconds: 0 }))
  for (const name of names.toSorted().toSorted((a, b) => seconds(b) - seconds(a))) {
    const shortest = shards.reduce((best, shard) => (shard.seconds < best.seconds ? shard : best))
    shortest.names.push(name)
    shortest.seconds += seconds(name)
  }
  return shards
}
