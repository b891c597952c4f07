/** Loads the recorded data directories in `test/golden`, recovers them, and replaces files in them. */
import { readdirSync, readFileSync } from "node:fs"
import { fileURLToPath } from "node:url"
import { crc32, gunzipSync } from "node:zlib"
import { directoryOf, type Gunzip, oneDirectory, type Refusal, refusalText } from "../../../src/store/storage/directory.ts"
import { defaultRecovery, recover, type Recovered } from "../../../src/store/storage/recovery.ts"
import { type ReplayedTree, treeReplica } from "../../../src/store/storage/replica.ts"
import { useNativeCrc } from "../../../src/store/tree/crc32.ts"

// As in a server.
useNativeCrc(crc32)

const root = fileURLToPath(new URL("../../golden/", import.meta.url))

/** Every recorded directory, with the expected result of its recovery. */
export const recordings = [
  { folder: "standalone-data", last: "0x83", digest: 105467210401n, epochs: { accepted: 0, current: 0 } },
  { folder: "fuzzy-data", last: "0x2bb3", digest: 4087744495171n, epochs: { accepted: 0, current: 0 } },
  { folder: "ensemble-data/stage-A/node1", last: "0x100000024", digest: undefined, epochs: { accepted: 1, current: 1 } },
  { folder: "ensemble-data/stage-A/node2", last: "0x100000031", digest: undefined, epochs: { accepted: 1, current: 1 } },
  { folder: "ensemble-data/stage-A/node3", last: "0x100000033", digest: undefined, epochs: { accepted: 1, current: 1 } },
  { folder: "ensemble-data/stage-B/node1", last: "0x20000000c", digest: undefined, epochs: { accepted: 2, current: 2 } },
  { folder: "ensemble-data/stage-B/node2", last: "0x200000018", digest: 128135174098n, epochs: { accepted: 2, current: 2 } },
  { folder: "ensemble-data/stage-B/node3", last: "0x200000018", digest: 128135174098n, epochs: { accepted: 2, current: 2 } },
  { folder: "ensemble-data/reconfig-node2", last: "0x10000000a", digest: undefined, epochs: { accepted: 2, current: 2 } },
] as const

export type Files = ReadonlyMap<string, Uint8Array>

/** The files of version-2 in a recorded directory. */
export const filesIn = (folder: string): Files => {
  const path = `${root}${folder}/version-2/`
  return new Map(readdirSync(path).map((name) => [name, new Uint8Array(readFileSync(path + name))]))
}

/** A recorded file by its path. */
export const recordedFile = (path: string): Uint8Array => new Uint8Array(readFileSync(root + path))

/** The manifest of a recorded directory. */
export const manifestOf = (path: string): unknown => {
  const bytes = recordedFile(path)
  return JSON.parse(Buffer.from(path.endsWith(".gz") ? gunzipSync(bytes) : bytes).toString("utf8"))
}

export const gunzip: Gunzip = (bytes) => {
  try {
    return new Uint8Array(gunzipSync(bytes))
  } catch {
    return undefined
  }
}

/** Recovers from files in one folder. */
export const recoverFrom = (files: Files): Recovered<ReplayedTree> | Refusal =>
  recover(oneDirectory(directoryOf(files)), treeReplica(), { ...defaultRecovery, gunzip })

/** Recovers from files. @throws an error if that fails */
export const recovered = (files: Files): Recovered<ReplayedTree> => {
  const found = recoverFrom(files)
  if (found._tag === "Refused") throw new Error(refusalText(found))
  return found
}

/** The error message of a recovery that must fail. */
export const refusalOf = (files: Files): string => {
  const found = recoverFrom(files)
  if (found._tag === "Recovered") throw new Error("recovery succeeds")
  return refusalText(found)
}

/** The files with some replaced, or removed if the new content is undefined. */
export const withFiles = (files: Files, changes: Readonly<Record<string, Uint8Array | undefined>>): Files => {
  const changed = new Map(files)
  for (const [name, bytes] of Object.entries(changes)) {
    if (bytes === undefined) changed.delete(name)
    else changed.set(name, bytes)
  }
  return changed
}
