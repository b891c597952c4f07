/** The end of the transaction log, to which a server appends. (Apache: FileTxnLog.) */
import * as Zxid from "../../base/zxid.ts"
import type { DiskResult } from "../../protocol/zookeeper/zab/disk-task.ts"
import type { Txn } from "../../protocol/zookeeper/zab/packet.ts"
import { type FileStep, inLog, truncateTo } from "../../store/storage/file-step.ts"
import { recordLog } from "../../store/storage/log-record.ts"
import { appendAll, defaultLogSettings, flush, type LogWriter, logWriter, roll } from "../../store/storage/log-writer.ts"
import type { DatabaseOptions } from "./database.ts"
import type { PriorityWrites } from "./priority-writes.ts"
import type { RecoveredFiles } from "./recovered-files.ts"
import type { Snapshots } from "./snapshots.ts"

export type TransactionLog = {
  /** The state of the log, which contains the last written zxid and the last durable one. */
  readonly writer: () => LogWriter
  /** Counts a transaction that waits for `append`. */
  readonly queued: (txn: Txn) => void
  /** The bytes of transactions that wait to be logged. */
  readonly waitingBytes: () => number
  /** Appends transactions, and makes them durable with one `fdatasync`. */
  readonly append: (txns: readonly Txn[]) => Promise<DiskResult>
  /** Ends the open file. The next transaction begins a new one. */
  readonly roll: () => Promise<void>
  /** Like `roll`, but the new file is no reason for a snapshot. */
  readonly rollUncounted: () => Promise<void>
  /**
   * Ends the open file before a truncation that no recovery follows: marks its entries as durable, and removes the preallocated space, which
   * clients would wait for while the tail is copied.
   */
  readonly endBeforeTruncation: () => Promise<void>
  /** Must be called when the history was truncated or replaced, and now ends with `zxid`. */
  readonly continueAfter: (zxid: Zxid.Zxid) => void
}

type TransactionLogOptions = Pick<DatabaseOptions, "system" | "logSettings" | "logSizeLimitBytes" | "flushed"> & {
  readonly files: Pick<RecoveredFiles, "disk" | "repair">
  readonly writes: PriorityWrites
  readonly snapshots: Pick<Snapshots, "logsChanged" | "flushed">
}

/** The bytes of a transaction. Zab does not know their type, because it never reads them. */
export const bytesOf = (txn: Txn): Uint8Array => txn.payload as Uint8Array

const endOfLog = (writer: LogWriter): readonly FileStep[] =>
  writer.open === undefined ? [] : [truncateTo(inLog(writer.open.name), writer.open.end), ...roll(writer).steps]

/** Creates the log of a history that ends with `last`. */
export const transactionLogOf = (options: TransactionLogOptions, last: Zxid.Zxid): TransactionLog => {
  const { system, logSettings = defaultLogSettings, logSizeLimitBytes = 0, snapshots } = options
  const { disk, repair } = options.files
  const { withSpace, write, record } = options.writes
  const { clock } = system
  const sizes = system.sizes.store
  let writer = logWriter(last, logSettings, sizes)
  let waitingBytes = 0
  /** False if the next log is no reason for a snapshot: an operator who limits their size expects many, and scrubbing writes its own. */
  let countsNextLog = true

  const rollLog = async (): Promise<void> => {
    const plan = roll(writer)
    await write(plan.steps)
    writer = plan.writer
  }

  const append = async (txns: readonly Txn[]): Promise<DiskResult> => {
    if (repair.isUntouched()) await repair.begin()
    const plan = flush(appendAll(writer, txns.map(bytesOf)))
    const bytes = txns.reduce((sum, txn) => sum + bytesOf(txn).length, 0)
    const begunAtMs = clock.now()
    await withSpace(() => disk.flush(plan.steps))
    if (writer.open === undefined) await record((present) => recordLog(present, txns[0]?.zxid))
    options.flushed?.(clock.now() - begunAtMs, txns.length)
    if (writer.open === undefined && countsNextLog) snapshots.logsChanged((logs) => [...logs, ...txns.slice(0, 1).map(({ zxid }) => zxid)])
    writer = plan.writer
    waitingBytes -= bytes
    snapshots.flushed()
    countsNextLog = logSizeLimitBytes <= 0 || (writer.open?.end ?? 0) <= logSizeLimitBytes
    if (!countsNextLog) await rollLog()
    return { _tag: "Logged", zxids: txns.map(({ zxid }) => zxid) }
  }

  return {
    writer: () => writer,
    queued: (txn) => {
      waitingBytes += bytesOf(txn).length
    },
    waitingBytes: () => waitingBytes,
    append,
    roll: rollLog,
    rollUncounted: () => {
      countsNextLog &&= writer.open === undefined
      return rollLog()
    },
    endBeforeTruncation: () => write(endOfLog(writer)),
    continueAfter: (zxid) => {
      writer = logWriter(zxid, logSettings, sizes)
    },
  }
}
