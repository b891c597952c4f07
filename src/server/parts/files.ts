/** Locks a server's data folders, and opens its database. */
import { join } from "node:path"
import * as Data from "effect/Data"
import * as Effect from "effect/Effect"
import type * as Scope from "effect/Scope"
import type { Files } from "../../platform/files.ts"
import { defaultLogSettings } from "../../store/storage/log-writer.ts"
import type { ServerStats } from "../administration/server-stats.ts"
import { initialize } from "../config/data-folders.ts"
import type { ServerSettings } from "../config/zoo-cfg.ts"
import { type Database, type DatabaseOptions, openDatabase } from "../disk/database.ts"
import { FilesRefused } from "../disk/recovered-files.ts"
import { errorCodeOf } from "../disk/file-steps.ts"
import { fileWaits, type FileWaits, stallText, waitIntervalMs } from "../disk/file-waits.ts"
import { foldersOf } from "../disk/folders.ts"
import { linesFor } from "../disk/setting-aside.ts"
import { freeTree } from "../disk/tree-memory.ts"
import { type Log, warnOnce } from "../log/log.ts"
import { ownFolders } from "../disk/ownership.ts"
import { readSystem, type Services, SystemClock } from "../system/services.ts"
import type { System } from "../system/system.ts"

/** The server's files cannot be opened, or a disk operation has failed. The message is one line. */
export class DiskError extends Data.TaggedError("DiskError")<{ readonly message: string }> {}

/** Callbacks for completed and failed disk operations. `alone` is true for a standalone server. */
export type DiskEvents = Pick<
  DatabaseOptions,
  "done" | "repaired" | "alone" | "dropTail" | "replacing" | "snapshotRefused" | "backupMembers"
> & {
  /** True if the ensemble has another voter, from which this server can get lost data. */
  readonly hasOtherVoters?: boolean
  readonly failed: (error: DiskError) => void
}

/** `isInitialized` is true if an operator has declared the server as new. */
type OpenFiles = Database & { readonly isInitialized: boolean }

/** Keeps the data folders locked and the database open until the scope closes. */
export const openFiles = Effect.fnUntraced(function* (
  settings: ServerSettings,
  stats: ServerStats,
  log: Log,
  events: DiskEvents,
): Effect.fn.Return<OpenFiles, DiskError, Services | Scope.Scope> {
  const { dataDir, dataLogDir } = settings
  const lost = (message: string): void => events.failed(new DiskError({ message }))
  yield* ownFolders(foldersOf(dataDir, dataLogDir), log, lost).pipe(
    Effect.mapError(({ cause }) => new DiskError({ message: filesMessage(dataDir, cause) })),
  )
  const waits = yield* watchDisk(log)
  return yield* openLocked(settings, yield* readSystem, stats, log, waits, events)
})

/** The interval at which the log repeats that the disk stalls, in ms. */
const repeatMs = 60_000

/** Ages the file operations until the scope closes, and logs the beginning and the end of each stall. */
const watchDisk = Effect.fnUntraced(function* (log: Log): Effect.fn.Return<FileWaits, never, SystemClock | Scope.Scope> {
  const clock = yield* SystemClock
  const waits = fileWaits()
  let stalledMs = 0
  const tick = (): void => {
    waits.tick()
    const stall = waits.stall()
    if (stall === undefined && stalledMs > 0) log("INFO", "the disk answers again", "Database")
    if (stall !== undefined && stalledMs % repeatMs === 0) log("WARN", `${stallText(stall)}; check the disk or its volume`, "Database")
    stalledMs = stall === undefined ? 0 : stalledMs + waitIntervalMs
  }
  const ticking = clock.setInterval(tick, waitIntervalMs)
  yield* Effect.addFinalizer(() => Effect.sync(() => clock.clearInterval(ticking)))
  return waits
})

/**
 * Deletes the file `initialize`, which permits a single start without data. The new database must already be on the disk: if a crash left
 * neither the file nor the database, the server could not start again. Returns true if the file has existed. (Apache: FileTxnSnapLog.restore.)
 */
const removeInitialize = (dataDir: string, { fs }: Files): boolean => {
  const file = join(dataDir, initialize)
  if (!fs.existsSync(file)) return false
  // A failure ends the start, because the file would hide each later loss of the data. Docker creates a folder for a missing file.
  fs.rmSync(file, { recursive: fs.statSync(file).isDirectory() && fs.readdirSync(file).length === 0 })
  return true
}

/** Opens the database in locked folders. */
const openLocked = (
  { dataDir, dataLogDir, preallocBytes, snapCount, snapSizeLimitBytes, logSizeLimitBytes, trustsEmpty, autoRepair }: ServerSettings,
  system: System,
  { opened, flushed, snapshotTaken, clocks }: ServerStats,
  log: Log,
  waits: FileWaits,
  { alone = false, hasOtherVoters = false, failed, ...events }: DiskEvents,
): Effect.Effect<OpenFiles, DiskError, Scope.Scope> =>
  Effect.acquireRelease(
    Effect.tryPromise({
      try: async () => {
        const beganMs = clocks.elapsedMs()
        const warn = warnOnce(log, "Database")
        const database = await openDatabase({
          system,
          folders: foldersOf(dataDir, dataLogDir),
          alone,
          repairs: autoRepair && hasOtherVoters,
          trustsEmpty,
          windowSize: system.sizes.store.protocol.windowSize,
          logSettings: { ...defaultLogSettings, preallocBytes },
          // The intervals are random, so that the members do not take snapshots at the same time. (Apache:
          // SyncRequestProcessor.shouldSnapshot.)
          snapshotInterval: () => {
            const share = (1 + system.randomness.fraction()) / 2
            return { txns: Math.ceil(snapCount * share), bytes: snapSizeLimitBytes === 0 ? Infinity : snapSizeLimitBytes * share }
          },
          logSizeLimitBytes,
          snapshotTaken: (name, tookMs) => {
            snapshotTaken(tookMs)
            log("INFO", `wrote ${name}`, "Database", { _tag: "SnapshotWritten" })
          },
          snapshotOmitted: (why, lacksMemory) =>
            log(
              "WARN",
              `no snapshot was written: ${why}; ${lacksMemory ? "add memory" : "free some space"}, or the next start takes longer, and the log fills the disk`,
              "Database",
            ),
          flushed,
          folderUnsynced: (path) =>
            warn(`the file system of ${path} cannot sync folders, so a power loss can lose new files; use a local disk`),
          freed: (paths) => log("WARN", `the disk is full; deleted ${paths.join(", ")}, which were only kept as a precaution`, "Database"),
          setAside: (kept) => {
            for (const [level, text] of linesFor(kept)) log(level, text, "Database")
          },
          waits,
          ...events,
          failed: (why) => failed(new DiskError({ message: `disk operation failed: ${why}` })),
        })
        opened(clocks.elapsedMs() - beganMs)
        const isInitialized = removeInitialize(dataDir, system.files)
        for (const note of database.notes) log("WARN", note, "Database", note === database.refusal ? { _tag: "FilesRefused" } : undefined)
        return Object.assign(database, { isInitialized })
      },
      catch: (error) => new DiskError({ message: filesMessage(dataDir, error) }),
    }),
    // The server may restart in the same process.
    (database) => Effect.promise(() => database.close().then(() => freeTree(database.state().tree, system))),
  )

const remedies: Readonly<Record<string, string>> = {
  EACCES: "let this user read and write there",
  EPERM: "let this user read and write there",
  EEXIST: "move this file away, because the server needs a folder there",
  ENOTDIR: "a part of this path is a file; move that file away",
  ENOSPC: "free some space there, for example with `zoocheck purge zoo.cfg`",
  EDQUOT: "free some space there, or raise the quota of this user",
  EROFS: "mount it so that it can be written",
}

const filesMessage = (dataDir: string, error: unknown): string => {
  if (error instanceof FilesRefused) return error.message
  const why = error instanceof Error ? error.message : String(error)
  const remedy = remedies[errorCodeOf(error) ?? ""]
  return `${dataDir}: the files of the server cannot be opened: ${why}${remedy === undefined ? "" : `; ${remedy}`}`
}
