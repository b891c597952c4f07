/**
 * Scrubbing: a running server reads the files that its next start needs, and replaces damaged ones by a snapshot of its tree. Without
 * this, damage shows only at the next start, when the tree in memory is gone. Apache ZooKeeper has no such check.
 */
import { join } from "node:path"
import * as Effect from "effect/Effect"
import type * as Scope from "effect/Scope"
import * as Zxid from "../../base/zxid.ts"
import {
  fileInput,
  type FileNames,
  type FileReading,
  type FileRequest,
  logsIn,
  snapshotName,
  snapshotsIn,
  Unreadable,
} from "../../store/storage/directory.ts"
import { type FileName, inData, inLog } from "../../store/storage/file-step.ts"
import { scanEntries } from "../../store/storage/log-scan.ts"
import { type RecoveryRules, recoveryRulesOf } from "../../store/storage/recovery-rules.ts"
import { replay } from "../../store/storage/replay.ts"
import { checksumDefect } from "../../store/storage/snapshot-file.ts"
import { RecentTxns } from "../../store/storage/window.ts"
import { lastZxid } from "../../store/tree/apply.ts"
import type { Tree } from "../../store/tree/tree.ts"
import type { LoggedEvent } from "../log/events.ts"
import type { Metrics } from "../log/metrics.ts"
import type { System } from "../system/system.ts"
import { readInParts } from "./file-reading.ts"
import type { Folders } from "./file-steps.ts"
import type { FileWaits } from "./file-waits.ts"
import { readFolders, syncFolder } from "./folders.ts"

/** The parts of a database that scrubbing uses. */
export type ScrubbedFiles = {
  readonly system: System
  readonly folders: Folders
  readonly waits: FileWaits
  /** The current tree. A truncation or an installation replaces this object. */
  readonly tree: () => Tree
  /** The last durable transaction. */
  readonly flushed: () => Zxid.Zxid
  /** The zxid of the last snapshot that the server has loaded or written. */
  readonly snapshot: () => Zxid.Zxid | undefined
  /** Waits for the disk tasks in the queue, and calls `work` while no other task runs. Never settles if the database is closed. */
  readonly exclusively: <A>(work: () => Promise<A>) => Promise<A>
  /** Ends the current log, so that the server appends to a new one. Must be called within `exclusively`. */
  readonly roll: () => Promise<void>
  /**
   * Writes a snapshot, or waits for the one that is being written. Returns its zxid, or undefined if it was abandoned or omitted. All
   * transactions in the tree must be committed.
   */
  readonly writeSnapshot: () => Promise<Zxid.Zxid | undefined>
  /** Lets the next start do without the ended logs up to `last`, which a snapshot has replaced. Must be called within `exclusively`. */
  readonly forgetLogs: (last: Zxid.Zxid) => Promise<void>
}

export type ScrubbingOptions = {
  readonly files: ScrubbedFiles
  /** The time between two passes; 0 for never. */
  readonly intervalMs: number
  /** True while the tree contains only committed transactions, and the files are not under repair. */
  readonly isActive: () => boolean
  readonly metrics: Metrics
  readonly log: (level: "INFO" | "WARN", text: string, event?: LoggedEvent) => void
}

/** A pass reads at most this many bytes per millisecond, so that it does not delay the flushes of the log. */
const scrubbedBytesPerMs = 8 * 1024

/** The longest time until the first pass, and until a pass that could not finish is repeated, in ms. */
const soonMs = 600_000

/** The interval at which a repair checks if the tree has caught up with the log, in ms. */
const catchUpMs = 100

/** A damaged or missing file, and its defect as a clause. `file` is undefined if its name is unknown. */
type Damage = { readonly file: FileName | undefined; readonly offset?: number | undefined; readonly what: string }

/** The state of the database at a moment without disk tasks. */
type View = {
  readonly names: FileNames
  readonly tree: Tree
  readonly flushed: Zxid.Zxid
  readonly snapshot: Zxid.Zxid | undefined
}

/** Checks the newest snapshot and the logs after it by the rules of recovery, but builds no tree. Returns the first defect. */
function* damageIn({ names, flushed, snapshot = Zxid.zero }: View, rules: RecoveryRules): FileReading<Damage | undefined> {
  const [newest] = snapshotsIn(names.data.names)
  if (newest === undefined || Zxid.compare(newest.zxid, snapshot) < 0)
    return { file: inData(snapshotName(snapshot)), what: "the file is missing" }
  const defect = yield* checksumDefect(newest)
  if (defect !== undefined) return { file: inData(newest.name), what: defect }
  const logs = logsIn(names.log.names)
  const replica = { apply: () => undefined }
  const read = yield* replay({ logs, until: flushed, replica, rules, recent: new RecentTxns(0) }, undefined, newest.zxid)
  if (read._tag === "Refused") return read
  if (Zxid.compare(read.last, flushed) >= 0) return undefined
  return { file: undefined, what: `the transactions after ${Zxid.format(read.last)} are missing in the logs` }
}

/** True if recovery would refuse this log, whichever of its transactions it needs. */
function* isDamagedLog(name: string): FileReading<boolean> {
  try {
    return (yield* scanEntries(fileInput(inLog(name)), () => true)).why._tag === "Damaged"
  } catch (error) {
    if (error instanceof Unreadable) return true
    throw error
  }
}

/** A free name for a damaged file, which no recovery reads and no purge removes. */
const keptName = (name: string, names: readonly string[]): string => {
  let number = 1
  while (names.includes(`damaged-${number}-${name}`)) number += 1
  return `damaged-${number}-${name}`
}

/** Ends a pass whose result is void, because the server has stopped serving, or has changed its files. */
class Interrupted extends Error {}

/** Creates the function for one pass. `sleep` waits for a time in ms. The pass rejects if it must be repeated. */
const passOf = ({ files, isActive, metrics, log }: ScrubbingOptions, sleep: (ms: number) => Promise<void>): (() => Promise<void>) => {
  const { system, folders, waits } = files
  const rules = recoveryRulesOf({ firstCounter: system.sizes.store.protocol.firstCounter })
  const pathOf = ({ folder, name }: FileName): string => join(folders[folder], name)
  /** The last damage, until it is repaired. A repeated pass does not report it or keep its file again. */
  let known: { readonly text: string; isKept: boolean } | undefined

  const requireUnchanged = ({ tree }: Pick<View, "tree">): void => {
    if (!isActive() || files.tree() !== tree) throw new Interrupted()
  }

  const viewNow = ({ endsLog = false } = {}): Promise<View> =>
    files.exclusively(async () => {
      if (endsLog) await files.roll()
      // A snapshot can be completed during the listing, so the expected one is noted first.
      const state = { tree: files.tree(), flushed: files.flushed(), snapshot: files.snapshot() }
      return { ...state, names: await readFolders(folders, system.files, waits) }
    })

  const readSlowly = <A>(view: View, reading: FileReading<A>): Promise<A> => {
    let previous = 0
    const before = async ({ offset }: FileRequest): Promise<void> => {
      if (offset > previous) await sleep((offset - previous) / scrubbedBytesPerMs)
      previous = offset
      requireUnchanged(view)
    }
    return readInParts(folders, reading, { before, waits, system })
  }

  /** Gives a snapshot a second name. Renaming it would leave a server that crashes now without any snapshot. */
  const keepSnapshot = async (name: string, { names }: View): Promise<void> => {
    const [from, to] = [pathOf(inData(name)), pathOf(inData(keptName(name, names.data.names)))]
    const kept = system.files.promises
      .link(from, to)
      // Some file systems have no hard links.
      .catch(() => system.files.promises.copyFile(from, to))
      .then(() => syncFolder(folders.data, system.files))
    // A missing or unreadable file must not prevent the repair.
    await waits.during("copying", from, kept).catch(() => undefined)
  }

  /** Writes a snapshot with all transactions of the logs in `view`. */
  const writeSnapshot = async (view: View): Promise<void> => {
    let written: Zxid.Zxid | undefined
    // A member applies transactions later than it logs them, and a periodic snapshot that is being written can be too old.
    while (written === undefined || Zxid.compare(written, view.flushed) < 0) {
      while (Zxid.compare(lastZxid(view.tree), view.flushed) < 0) {
        await sleep(catchUpMs)
        requireUnchanged(view)
      }
      requireUnchanged(view)
      written = await files.writeSnapshot()
      if (written === undefined) throw new Interrupted()
    }
  }

  /** Renames the newest logs of `view` while they are damaged: recovery also reads the last log that begins before its snapshot. */
  const setLogsAside = async (view: View): Promise<void> => {
    for (const { name } of logsIn(view.names.log.names).toReversed()) {
      if (!(await readInParts(folders, isDamagedLog(name), { waits, system }))) return
      await files.exclusively(async () => {
        requireUnchanged(view)
        const { names } = (await readFolders(folders, system.files, waits)).log
        // A purge may have removed the log.
        if (!names.includes(name)) return
        const [from, to] = [pathOf(inLog(name)), keptName(name, names)]
        await waits.during("renaming", from, system.files.promises.rename(from, pathOf(inLog(to))))
        await waits.during("fsync", folders.log, syncFolder(folders.log, system.files))
        log("INFO", `renamed ${name} to ${to}`)
      })
    }
  }

  const repair = async ({ file, offset, what }: Damage, view: View): Promise<void> => {
    const path = file === undefined ? folders.log : pathOf(file)
    const text = `${path}${offset === undefined ? "" : `, offset ${offset}`}: ${what}`
    if (known?.text !== text) {
      known = { text, isKept: false }
      metrics.counter("scrub_damaged_files_count").value += 1
      log("WARN", `${text}; replacing the damaged data by a snapshot from memory; check the disk`, { _tag: "DamageFound", path, what })
    }
    // Without new transactions, the new snapshot has the same name.
    if (!known.isKept && file?.name === snapshotName(lastZxid(view.tree))) await keepSnapshot(file.name, view)
    known.isKept = true
    await writeSnapshot(view)
    await files.exclusively(async () => {
      requireUnchanged(view)
      await files.forgetLogs(view.flushed)
    })
    await setLogsAside(view)
    known = undefined
    log("INFO", "the next start needs no damaged file")
  }

  /** Reads the files again. The first reading may have met a purge, or the end of the log while it was written. */
  const confirm = async (): Promise<void> => {
    const view = await viewNow({ endsLog: true })
    const damage = await readSlowly(view, damageIn(view, rules))
    if (damage === undefined) return
    const later = await viewNow()
    requireUnchanged(view)
    // A purge removes a snapshot before the logs that it needs.
    const [newest] = snapshotsIn(view.names.data.names)
    if (newest !== undefined && !later.names.data.names.includes(newest.name)) throw new Interrupted()
    await repair(damage, view)
  }

  return async () => {
    if (!isActive()) throw new Interrupted()
    const view = await viewNow()
    if ((await readSlowly(view, damageIn(view, rules))) !== undefined) await confirm()
    metrics.counter("scrub_pass_count").value += 1
  }
}

/** Checks the files soon after the start, and then every `intervalMs` until the scope closes. */
export const openScrubbing = (options: ScrubbingOptions): Effect.Effect<void, never, Scope.Scope> => {
  const { intervalMs, isActive, log } = options
  const { clock } = options.files.system
  if (intervalMs === 0) return Effect.void
  let closed = false
  let wake = (): void => undefined
  /** Waits, but only until the scope closes, so that a pass closes its file. */
  const sleep = (ms: number): Promise<void> =>
    new Promise((resolve) => {
      if (closed) return resolve()
      const timer = clock.setTimeout(resolve, ms)
      wake = () => {
        clock.clearTimeout(timer)
        resolve()
      }
    })
  const pass = passOf({ ...options, isActive: () => !closed && isActive() }, sleep)
  const run = async (isSoon: boolean): Promise<void> => {
    await sleep(isSoon ? Math.min(soonMs, intervalMs) : intervalMs)
    if (closed) return
    try {
      await pass()
      void run(false)
    } catch (error) {
      if (!(error instanceof Interrupted)) log("WARN", `the files cannot be checked or repaired: ${(error as Error).message}`)
      void run(true)
    }
  }
  return Effect.acquireRelease(
    Effect.sync(() => void run(true)),
    () =>
      Effect.sync(() => {
        closed = true
        wake()
      }),
  )
}
