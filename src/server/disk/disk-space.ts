/** Watches the free space of the data folders, warns before it ends, and describes a write that has failed. */
import { join } from "node:path"
import * as Effect from "effect/Effect"
import type * as Scope from "effect/Scope"
import { bytesText } from "../../base/bytes-text.ts"
import { blockBytesOf } from "../../platform/files.ts"
import { snapshotsIn } from "../../store/storage/directory.ts"
import type { Folder } from "../../store/storage/file-step.ts"
import { retainedMin } from "../../store/storage/purge.ts"
import type { Log } from "../log/log.ts"
import { readSystem, type Services } from "../system/services.ts"
import { errorCodeOf, type Folders } from "./file-steps.ts"
import { fileWaits } from "./file-waits.ts"
import { purgeSteps } from "./purging.ts"

export type DiskSpace = {
  /** The space that this user can still fill, in bytes; undefined if the file system has not told it. */
  readonly freeBytes: (folder: Folder) => number | undefined
}

/** The pause between two looks, in ms. A flood of large writes fills a gigabyte in some seconds. */
const lookEveryMs = 1000

/** A warning is repeated after this many looks, and whenever the space has halved. */
const looksPerWarning = 3600

/** The space is low below this share of the file system, but not while it has `plenty` bytes. */
const lowShare = 0.2
const plenty = 5e9

/** The space counts as sufficient again at this multiple of the limit, so that small changes cause no series of warnings. */
const recoveredFactor = 1.25

export type DiskSpaceOptions = { readonly folders: Folders; readonly configFile: string; readonly log: Log }

/** Watches until the scope closes. No operation counts as a stall of the disk, because the server waits for none. */
export const watchDiskSpace = Effect.fnUntraced(function* ({
  folders,
  configFile,
  log,
}: DiskSpaceOptions): Effect.fn.Return<DiskSpace, never, Services | Scope.Scope> {
  const system = yield* readSystem
  const { clock, files } = system
  const paths = [...new Set([folders.data, folders.log])]
  const free = new Map<string, number>()
  /** The last warning about each folder whose space is low. */
  const warned = new Map<string, { readonly bytes: number; readonly atLook: number }>()
  let looks = 0
  let isLooking = false

  /** The end of a log is often a hole, which needs no space. */
  const usedBy = async (path: string): Promise<number> => {
    const { size, blocks } = await files.promises.stat(path)
    return Math.min(size, 512 * blocks)
  }

  /** The bytes that a purge would free in the file system of this folder. */
  const purgeable = async (path: string): Promise<number> => {
    const devices = await Promise.all(paths.map(async (one) => (await files.promises.stat(one)).dev))
    let bytes = 0
    for (const step of await purgeSteps(folders, retainedMin, fileWaits(), system))
      if (step._tag === "Unlink" && (devices[0] === devices.at(-1) || folders[step.file.folder] === path))
        bytes += await usedBy(join(folders[step.file.folder], step.file.name))
    return bytes
  }

  const remedyFor = async (path: string): Promise<string> => {
    const command = `\`zoocheck purge ${configFile}\``
    // A file can disappear meanwhile.
    const bytes = await purgeable(path).catch(() => undefined)
    if (bytes === undefined) return `${command} removes old snapshots and logs`
    if (bytes === 0) return "a purge would free nothing, so enlarge the file system, or remove files of other programs"
    return `${command} would free ${bytesText(bytes)}, and autopurge.purgeInterval purges regularly`
  }

  /** A new snapshot is written beside the old ones, and the logs grow meanwhile. */
  const neededForSnapshots = async (): Promise<number> => {
    const [newest] = snapshotsIn(await files.promises.readdir(folders.data))
    return newest === undefined ? 0 : 3 * (await usedBy(join(folders.data, newest.name)))
  }

  const lookAt = async (path: string): Promise<void> => {
    const found = await files.promises.statfs(path)
    const { blocks, bavail } = found
    const unit = blockBytesOf(found)
    // Some network file systems report no sizes.
    if (blocks === 0) return
    const bytes = unit * bavail
    free.set(path, bytes)
    const share = lowShare * unit * blocks
    const forSnapshots = path === folders.data && bytes >= plenty && bytes < recoveredFactor * share ? await neededForSnapshots() : 0
    const limit = Math.min(share, Math.max(plenty, forSnapshots))
    const last = warned.get(path)
    if (bytes >= recoveredFactor * limit && warned.delete(path)) log("INFO", `${path} has ${bytesText(bytes)} free again`, "Database")
    if (bytes >= limit || (last !== undefined && 2 * bytes >= last.bytes && looks - last.atLook < looksPerWarning)) return
    warned.set(path, { bytes, atLook: looks })
    const state = `the disk fills: ${path} has ${bytesText(bytes)} of ${bytesText(unit * blocks)} free`
    log("WARN", `${state}, and the server ends when it is full; ${await remedyFor(path)}`, "Database")
  }

  const look = async (): Promise<void> => {
    if (isLooking) return
    isLooking = true
    looks += 1
    // Writes report a disk that fails.
    for (const path of paths) await lookAt(path).catch(() => undefined)
    isLooking = false
  }
  const timer = clock.setInterval(() => void look(), lookEveryMs)
  yield* Effect.addFinalizer(() => Effect.sync(() => clock.clearInterval(timer)))
  void look()
  return { freeBytes: (folder) => free.get(folders[folder]) }
})

const purgeAdvice =
  "for example with `zoocheck purge zoo.cfg` or by deleting the files replaced-*, but delete no other snapshot or log by hand"

const remedies: Readonly<Record<string, string>> = {
  ENOSPC: `free some space there, ${purgeAdvice}`,
  EDQUOT: `raise the quota of this user, or free some space there, ${purgeAdvice}`,
  EFBIG: "raise the limit for the size of files (ulimit -f)",
  EROFS: "check the disk, and mount it so that it can be written",
  EIO: "check or replace the disk",
}

/** Describes the error that ends a running server, with its file and its remedy. */
export const failureText = (error: unknown): string => {
  if (!(error instanceof Error)) return String(error)
  const { message, path } = error as NodeJS.ErrnoException
  const remedy = remedies[errorCodeOf(error) ?? ""]
  const named = path === undefined || message.includes(path) ? message : `${message} '${path}'`
  return remedy === undefined ? named : `${named}; ${remedy}; then start the server again`
}
