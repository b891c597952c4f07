/** Reads the recorded data directories of Apache's servers: decompressed snapshots, and entries of logs. */
import { readdirSync, readFileSync } from "node:fs"
import { fileURLToPath } from "node:url"
import { crc32, gunzipSync } from "node:zlib"
import { useNativeCrc } from "../../../src/store/tree/crc32.ts"

// As in a server.
useNativeCrc(crc32)

const root = fileURLToPath(new URL("../../golden/", import.meta.url))

/** All recorded data directories. */
export const directories = [
  "standalone-data",
  "fuzzy-data",
  "ensemble-data/stage-A/node1",
  "ensemble-data/stage-A/node2",
  "ensemble-data/stage-A/node3",
  "ensemble-data/stage-B/node1",
  "ensemble-data/stage-B/node2",
  "ensemble-data/stage-B/node3",
  "ensemble-data/reconfig-node2",
] as const

export type Directory = (typeof directories)[number]

/** A decompressed file of a recorded directory. */
export const unpacked = (path: string): Uint8Array => {
  const bytes = readFileSync(root + path)
  return new Uint8Array(path.endsWith(".gz") ? gunzipSync(bytes) : bytes)
}

/** The zxid in the name of a file, as a number. Those of the recordings are small enough. */
export const zxidIn = (name: string): number => Number.parseInt(name.split(".")[1] ?? "", 16)

/** The files of a directory with this prefix, the oldest first. */
export const filesOf = (directory: Directory, kind: "snapshot" | "log"): readonly string[] =>
  readdirSync(`${root}${directory}/version-2`)
    .filter((name) => name.startsWith(`${kind}.`))
    .sort((a, b) => zxidIn(a) - zxidIn(b))
    .map((name) => `${directory}/version-2/${name}`)

/**
 * The bytes of all transactions in a log. This simple reader needs an undamaged file; `src/store/storage` handles logs after a crash.
 */
export const entriesOf = (log: Uint8Array): readonly Uint8Array[] => {
  const view = new DataView(log.buffer, log.byteOffset, log.byteLength)
  const entries: Uint8Array[] = []
  for (let at = 16; at + 12 <= log.length;) {
    const length = view.getInt32(at + 8)
    if (length === 0) break
    entries.push(log.subarray(at + 12, at + 12 + length))
    at += 12 + length + 1
  }
  return entries
}

/** All transactions of a directory, the oldest first. */
export const transactionsOf = (directory: Directory): readonly Uint8Array[] =>
  filesOf(directory, "log").flatMap((path) => entriesOf(unpacked(path)))
