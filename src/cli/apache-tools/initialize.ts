/** Creates the data directories of a new server. With `--force`, removes existing data. (Apache: zkServer-initialize.sh.) */
import { existsSync, readFileSync, renameSync, rmSync, writeFileSync } from "node:fs"
import { dirname, join } from "node:path"
import { nodeFiles } from "../../platform/files.ts"
import { initialize, readDataFolders } from "../../server/config/data-folders.ts"
import { ownerText, takeFolders } from "../../server/disk/folder-owner.ts"
import { foldersOf, makeFolder } from "../../server/disk/folders.ts"
import { nodeSystem } from "../../server/system/system.ts"
import { readMyId } from "../../store/storage/number-file.ts"
import { configFileOf } from "../zk-server/script-paths.ts"
import type { Console } from "./console.ts"
import { processUsing } from "./directory-use.ts"
import { ToolFailure, unexpectedError } from "./tool.ts"

const usage = `usage: zkServer-initialize.sh [--configfile=FILE] [--myid=ID] [--force]
Creates the folders of a new server, so that it starts with an empty database.
  --configfile=FILE  configuration of the server (default: zoo.cfg in the folder ZOOCFGDIR)
  --myid=ID          id of the server in its ensemble, 1 to 255
  --force            delete the data of an existing server
`

type Arguments = { readonly file: string | undefined; readonly id: string | undefined; readonly isForced: boolean }

/** Parses the command line. Returns an error message if it is wrong, and an empty one for `--help`. */
const parse = (args: readonly string[]): Arguments | string => {
  let parsed: Arguments = { file: undefined, id: undefined, isForced: false }
  for (let at = 0; at < args.length; at += 1) {
    const [, name = "", attached] = /^(--\w+)(?:=(.+))?$/.exec(args[at] ?? "") ?? []
    if (name === "--force" && attached === undefined) parsed = { ...parsed, isForced: true }
    else if (name === "--configfile" || name === "--myid") {
      const value = attached ?? args[(at += 1)]
      if (value === undefined) return `${name} needs a value`
      const read = name === "--myid" ? readMyId(new TextEncoder().encode(value)) : undefined
      if (read?._tag === "Wrong") return `--myid: ${read.what}`
      parsed = name === "--myid" ? { ...parsed, id: value } : { ...parsed, file: value }
    } else return args[at] === "-h" || args[at] === "--help" ? "" : `unknown option ${args[at]}`
  }
  return parsed
}

const fail = (message: string): ToolFailure => new ToolFailure(unexpectedError, message)

/**
 * Replaces folders by empty ones. Renames them all before it deletes any file, so that an interruption cannot leave an incomplete database
 * with which a server would start.
 */
const replaceFolders = (folders: readonly string[]): void => {
  const replaced = folders.filter((folder) => existsSync(folder)).map((folder) => ({ folder, old: `${folder}.removed-${process.pid}` }))
  for (const { folder, old } of replaced) renameSync(folder, old)
  for (const folder of folders) makeFolder(folder, nodeFiles)
  for (const { old } of replaced) rmSync(old, { recursive: true, force: true })
}

/** Runs the command line of `zkServer-initialize.sh`. Returns the exit code. */
export const runInitialize = async (args: readonly string[], { out, environment }: Console): Promise<number> => {
  const parsed = parse(args)
  if (typeof parsed === "string") {
    out(parsed === "" ? usage : `${parsed}\n${usage}`)
    return unexpectedError
  }
  const { id, isForced } = parsed
  const file = parsed.file ?? configFileOf(undefined, environment, existsSync)
  const configured = readDataFolders(file, nodeSystem)
  if ("wrong" in configured) throw fail(`${file}: ${configured.wrong}`)

  const { dataDir, dataLogDir } = configured
  // The folder with the snapshots is renamed first. If the command is interrupted after that, no server starts with an incomplete database:
  // without a snapshot, servers by default accept only complete logs.
  const folders = [...new Set(Object.values(foldersOf(dataDir, dataLogDir)))]
  const existing = folders.filter((folder) => existsSync(folder))
  if (existing[0] !== undefined && !isForced) {
    out(`data directory already exists at ${dirname(existing[0])}; --force deletes the data in it\n`)
    return unexpectedError
  }
  const owned = takeFolders(existing, { renewed: () => undefined, lost: () => undefined }, nodeSystem)
  if (owned._tag === "Taken") throw fail(`${owned.folder}: ${ownerText(owned)} uses this folder; stop that server first`)
  try {
    const user = existing.length === 0 ? undefined : processUsing(configured, environment)
    if (user !== undefined) throw fail(`${existing[0]}: process ${user} uses this folder; stop that server first`)
    const idFile = join(dataDir, "myid")
    const former = existsSync(idFile) ? readFileSync(idFile, "utf8").trim() : undefined
    replaceFolders(folders)
    for (const folder of new Set([dataDir, dataLogDir])) rmSync(join(folder, "myid"), { force: true })
    if (id !== undefined) writeFileSync(idFile, `${id}\n`)
    writeFileSync(join(dataDir, initialize), "")

    if (existing.length > 0) out(`deleted the data in ${existing.join(" and ")}\n`)
    const removed = former === undefined ? "" : `; the id was ${former}`
    out(
      id === undefined
        ? `No myid provided: in an ensemble, write the id of this server into ${idFile}${removed}\n`
        : `Using myid of ${id}\n`,
    )
    return 0
  } finally {
    owned.release()
  }
}
