/** Simulates a power loss of a killed server, by removing bytes of the newest log that were never flushed. */
import { closeSync, existsSync, openSync, readdirSync, readFileSync, truncateSync, writeSync } from "node:fs"
import { join } from "node:path"
import type { Random } from "../../../../src/base/random.ts"
import { logsIn } from "../../../../src/store/storage/directory.ts"

const sectorBytes = 512

/** The number of flushed bytes of a log, according to the journal of sync-recorder.ts. */
export const flushedUpTo = (journal: string, name: string): number => {
  if (!existsSync(journal)) return 0
  let flushed = 0
  for (const line of readFileSync(journal, "utf8").split("\n")) {
    const [log, ...words] = line.split(" ")
    if (log !== name) continue
    const bytes = Number(words.at(-1))
    // Only a truncation reduces the number of flushed bytes. A flush never does.
    flushed = words[0] === "cut" ? Math.min(flushed, bytes) : Math.max(flushed, bytes)
  }
  return flushed
}

/** Removes some of the unflushed bytes of the newest log, or replaces them with zeros. Returns the number of all unflushed bytes. */
export const losePower = (random: Random, folder: string, journal: string): number => {
  const newest = existsSync(folder) ? logsIn(readdirSync(folder)).at(-1) : undefined
  if (newest === undefined) return 0
  const file = join(folder, newest.name)
  const bytes = readFileSync(file)
  const used = bytes.findLastIndex((byte) => byte !== 0) + 1
  const flushed = flushedUpTo(journal, newest.name)
  if (used <= flushed) return 0
  if (random.chance(0.5)) truncateSync(file, random.between(flushed, used))
  else {
    // Some sectors did not reach the disk. They contain zeros as before.
    const fd = openSync(file, "r+")
    for (let from = flushed; from < used;) {
      const to = Math.min(used, from + sectorBytes - (from % sectorBytes))
      if (random.chance(0.5)) writeSync(fd, new Uint8Array(to - from), 0, to - from, from)
      from = to
    }
    closeSync(fd)
  }
  return used - flushed
}
