/** Removes old snapshots and logs of the server whose zoo.cfg is in the folder ZOOCFGDIR. (Apache: zkCleanup.sh, PurgeTxnLog.) */
import { existsSync, lstatSync, statSync } from "node:fs"
import { join } from "node:path"
import { nodeFiles } from "../../platform/files.ts"
import { readDataFolders } from "../../server/config/data-folders.ts"
import type { Folders } from "../../server/disk/file-steps.ts"
import { foldersOf, makeFolder, readFolders } from "../../server/disk/folders.ts"
import { purgeFolders } from "../../server/disk/purging.ts"
import { nodeSystem } from "../../server/system/system.ts"
import { logsIn, refusalText, snapshotsIn } from "../../store/storage/directory.ts"
import { retainedMin } from "../../store/storage/purge.ts"
import { misplacedFile } from "../../store/storage/recovery.ts"
import { dateFormat, localeOf } from "../java-date.ts"
import { configFileOf } from "../zk-server/script-paths.ts"
import type { Console } from "./console.ts"
import { ToolFailure, unexpectedError } from "./tool.ts"

const usage = `usage: zkCleanup.sh [DIR] -n COUNT
Removes old snapshots, and the logs that only they need. The server may be running.
  -n   number of snapshots to keep, at least ${retainedMin}
  DIR  the folder with the snapshots, if it is not the dataDir in zoo.cfg
`

const fail = (message: string): ToolFailure => new ToolFailure(unexpectedError, message)

/** The logs and snapshots in the folders, with their times of modification. */
const filesIn = async (folders: Folders): Promise<readonly { readonly path: string; readonly timeMs: number }[]> => {
  const { data, log } = await readFolders(folders, nodeFiles)
  // If logs or snapshots are in the wrong folder, the purge could remove files that a server still needs.
  const misplaced = misplacedFile({ data, log })
  if (misplaced !== undefined) throw fail(refusalText(misplaced))
  return [
    ...logsIn(log.names).map(({ name }) => join(folders.log, name)),
    ...snapshotsIn(data.names).map(({ name }) => join(folders.data, name)),
  ].map((path) => ({ path, timeMs: statSync(path, { throwIfNoEntry: false })?.mtimeMs ?? 0 }))
}

/** Runs the command line of `zkCleanup.sh`. Returns the exit code. */
export const runCleanup = async (args: readonly string[], { out, err, environment }: Console): Promise<number> => {
  const [count = "", flag, ...folder] = args.toReversed()
  const showUsage = (): number => {
    out(usage)
    return unexpectedError
  }
  if (flag !== "-n" || folder.length > 1 || !/^\+?\d{1,9}$/.test(count) || Number(count) < retainedMin) return showUsage()
  const file = configFileOf(undefined, environment, existsSync)
  const configured = readDataFolders(file, nodeSystem)
  if ("wrong" in configured) throw fail(`${file}: ${configured.wrong}`)
  const { dataLogDir } = configured
  // As in Apache's script, DIR is only allowed if the configuration has no separate dataLogDir.
  if (folder.length === 1 && dataLogDir !== configured.dataDir) return showUsage()
  const dataDir = folder[0] ?? configured.dataDir
  const missing = [dataDir, dataLogDir].find((path) => !existsSync(path))
  if (missing !== undefined) throw fail(`${missing}: there is no such folder`)

  const folders = foldersOf(dataDir, dataLogDir)
  for (const path of [folders.data, folders.log]) makeFolder(path, nodeFiles)
  const before = await filesIn(folders)
  const dateOf = dateFormat(localeOf(environment), "medium")
  let code = 0
  try {
    await purgeFolders(folders, Number(count), nodeSystem)
  } catch (error) {
    err(`${error instanceof Error ? error.message : String(error)}\n`)
    code = unexpectedError
  }
  for (const { path, timeMs } of before)
    if (lstatSync(path, { throwIfNoEntry: false }) === undefined) out(`Removing file: ${dateOf(timeMs)}\t${path}\n`)
  return code
}
