/** Restores backups, as operators make them, into an empty directory. */
import * as Zxid from "../../../../src/base/zxid.ts"
import { type LogName, logsAfter, logsIn, type SnapshotName } from "../../../../src/store/storage/directory.ts"
import { epochFiles, numberBytes } from "../../../../src/store/storage/number-file.ts"
import { findText } from "../../../../src/store/tree/reading.ts"
import * as Row from "../../../../src/store/tree/row.ts"
import { directoriesOf, filesIn, type Image, withFile } from "../../../worlds/disk/images.ts"
import type { Machine } from "../../../worlds/disk/machine.ts"
import { type Directory, pathOf, provable, readableSnapshots, type Started, startOn } from "./directory.ts"
import type { Restore } from "./histories.ts"

type Named = { readonly name: string }

/** The files from which a backup selects: all snapshots, those that can be read, the newest first, and all logs. */
type Found = { readonly snapshots: readonly Named[]; readonly readable: readonly SnapshotName[]; readonly logs: readonly LogName[] }

/** The snapshots and logs that a backup can contain. */
const backups = {
  everything: ({ snapshots, logs }) => [...snapshots, ...logs],
  "the newest snapshot": ({ readable }) => readable.slice(0, 1),
  "all snapshots": ({ readable }) => readable,
  "all logs": ({ logs }) => logs,
  "the newest snapshot and the logs that it needs": ({ readable: [newest], logs }) =>
    newest === undefined ? logs : [newest, ...logsAfter(newest.zxid, logs)],
  "the newest snapshot and the logs named after it": ({ readable: [newest], logs }) =>
    newest === undefined ? logs : [newest, ...logs.filter(({ zxid }) => Zxid.compare(zxid, newest.zxid) > 0)],
  "the oldest snapshot and all logs": ({ readable, logs }) => [...readable.slice(-1), ...logs],
} as const satisfies Readonly<Record<string, (found: Found) => readonly Named[]>>

export const backupNames = Object.keys(backups) as readonly (keyof typeof backups)[]

/** The files of a restored backup. */
const restoredFiles = (disk: Image, { backup, epochs }: Restore): Image => {
  const { data, log } = directoriesOf(disk)
  const snapshots = data.names.filter((name) => name.startsWith("snapshot")).map((name) => ({ name }))
  const chosen = backups[backup]({ snapshots, readable: readableSnapshots(disk), logs: logsIn(log.names) })
  const names = new Set(chosen.map(({ name }) => name))
  const epochBytes = (name: string): Uint8Array | undefined => {
    if (epochs === "none") return undefined
    if (epochs === "its own") return filesIn(disk).find((file) => file.name === name)?.bytes
    return epochs === "empty" ? new Uint8Array() : numberBytes(1)
  }
  let restored = disk
  for (const { folder, name } of filesIn(disk)) if (!names.has(name)) restored = withFile(restored, folder, name, undefined)
  for (const name of epochFiles) restored = withFile(restored, "data", name, epochBytes(name))
  return restored
}

/** The directory after a backup was restored. Transactions that the backup lacks no longer count as acknowledged. */
export const restored = async (machine: Machine, directory: Directory, restore: Restore): Promise<Directory> => {
  const found = { ...directory, disk: restoredFiles(directory.disk, restore) }
  const acknowledged = provable(found)
  const start = await startOn(machine, found, true)
  const dropped = directory.acknowledged.slice(acknowledged.length)
  const remains = ({ last, state }: Started): boolean =>
    Zxid.compare(last, acknowledged.at(-1) ?? Zxid.zero) > 0 || dropped.some((zxid) => findText(state.tree, pathOf(zxid)) !== Row.none)
  const hasRemains = directory.hasRemains || (typeof start !== "string" && remains(start))
  return { ...found, acknowledged, hasRemains }
}
