/** Reads and rewrites the files of data directories in memory, and audits them. */
import { collect } from "../../../src/audit/collect.ts"
import type { Source } from "../../../src/audit/data-folders.ts"
import type { Facts } from "../../../src/audit/facts.ts"
import { type Report, reportOf } from "../../../src/audit/report.ts"
import { adler32 } from "../../../src/store/storage/adler32.ts"
import { directoryOf, type Gunzip, logsIn, oneDirectory, readFiles, snapshotsIn } from "../../../src/store/storage/directory.ts"
import type { Zxid } from "../../../src/base/zxid.ts"
import { entryFrameBytes, entryHeadBytes, headerBytes, writeEntry } from "../../../src/store/storage/log-entry.ts"
import { scanLog } from "../../../src/store/storage/log-scan.ts"

/** The files of version-2 by name. */
export type Files = ReadonlyMap<string, Uint8Array>

/** Returns a random integer from 0 to `limit - 1`. */
export type Pick = (limit: number) => number

/** Returns the damaged files, or undefined if the directory has nothing to damage in this way. */
export type Damaging = (files: Files, pick: Pick) => Files | undefined

/** Describes damage for which the audit must report at least one of these rules. */
export const damagesOf = <Apply>(rules: readonly string[], damages: Readonly<Record<string, Apply>>) =>
  Object.entries(damages).map(([name, apply]) => ({ name, rules, apply }))

/** Replaces files. Removes those whose new content is undefined. */
export const withFiles = (files: Files, changes: Readonly<Record<string, Uint8Array | undefined>>): Files => {
  const changed = new Map(files)
  for (const [name, bytes] of Object.entries(changes)) {
    if (bytes === undefined) changed.delete(name)
    else changed.set(name, bytes)
  }
  return changed
}

export const contentOf = (files: Files, name: string): Uint8Array => files.get(name) ?? new Uint8Array()

/** The transactions in a log, with the offsets of their entries. */
const entriesOf = (log: Uint8Array): readonly { readonly at: number; readonly txn: Uint8Array }[] => {
  const entries: { readonly at: number; readonly txn: Uint8Array }[] = []
  scanLog(log, (_high, _low, from, to) => {
    entries.push({ at: from - entryHeadBytes, txn: log.slice(from, to) })
    return true
  })
  return entries
}

/** Creates a log from the header of `log` and other transactions. */
export const logWith = (log: Uint8Array, txns: readonly Uint8Array[]): Uint8Array => {
  const bytes = new Uint8Array(headerBytes + txns.reduce((sum, txn) => sum + txn.length + entryFrameBytes, 0))
  bytes.set(log.subarray(0, headerBytes))
  // Clears the durable mark, which is the offset up to which the original file was flushed.
  bytes.fill(0, headerBytes - 5, headerBytes)
  let at = headerBytes
  for (const txn of txns) at = writeEntry(bytes, at, txn)
  return bytes
}

/** A log that has transactions. */
export type Log = { readonly name: string; readonly bytes: Uint8Array; readonly entries: ReturnType<typeof entriesOf> }

/** The logs that have transactions, the oldest first. */
export const logs = (files: Files): readonly Log[] =>
  logsIn([...files.keys()]).flatMap(({ name }) => {
    const bytes = contentOf(files, name)
    const entries = entriesOf(bytes)
    return entries.length === 0 ? [] : [{ name, bytes, entries }]
  })

/** The checksum at the end of a snapshot, and the mark after it. */
const checksumBytes = 13

/** The snapshots that are complete and not compressed with gzip, the newest first. */
export const snapshots = (files: Files): readonly { readonly name: string; readonly zxid: Zxid; readonly bytes: Uint8Array }[] =>
  snapshotsIn([...files.keys()]).flatMap(({ name, zxid }) => {
    const bytes = contentOf(files, name)
    // A crash can also leave a file that ends just before its checksum.
    const end = bytes.length - checksumBytes
    const isWhole = end > 0 && new DataView(bytes.buffer, bytes.byteOffset).getUint32(end + 4) === adler32(bytes, 0, end)
    return isWhole && !name.endsWith("z") ? [{ name, zxid, bytes }] : []
  })

export const flipped = (bytes: Uint8Array, at: number, bit = 0): Uint8Array => {
  const changed = bytes.slice()
  changed[at] = (changed[at] ?? 0) ^ (1 << bit)
  return changed
}

export const changedTxn = (txn: Uint8Array, change: (view: DataView, bytes: Uint8Array) => void): Uint8Array => {
  const bytes = txn.slice()
  change(new DataView(bytes.buffer), bytes)
  return bytes
}

export const text = (content: string): Uint8Array => Uint8Array.from(content, (character) => character.charCodeAt(0))

/** A source for the audit: the files of one server, in memory. */
export const sourceOf = (files: Files, id?: number, gunzip?: Gunzip): Source => {
  const directories = oneDirectory(directoryOf(files))
  const name = `server-${id ?? 1}`
  return {
    name,
    id,
    isMember: undefined,
    list: () => directories,
    fileVersions: () => "",
    pathOf: (file) => `${name}/version-2/${file}`,
    read: (reading) => Promise.resolve().then(() => readFiles(directories, reading, gunzip)),
  }
}

export const audited = async (sources: readonly Source[]): Promise<Report & { readonly facts: Facts }> => {
  const facts = await collect(sources)
  return { ...reportOf(facts), facts }
}
