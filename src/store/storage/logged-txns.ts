/** Remembers which transactions were read from which log, to recognize further copies and to find the order of the logs. */
import * as Zxid from "../../base/zxid.ts"
import { type LogName } from "./directory.ts"

/** Transactions of one epoch with consecutive counters, which follow each other in a log. */
export type Run = {
  readonly log: LogName
  readonly high: number
  /** The counter of the first transaction. */
  readonly low: number
  readonly count: number
  /** The number of transactions that were added to `LoggedTxns` before the first transaction of this run. */
  readonly at: number
}

/** The first and the last transaction of a run. */
export const firstOf = ({ high, low }: Run): Zxid.Zxid => ({ epoch: high, counter: low })
export const lastOf = ({ high, low, count }: Run): Zxid.Zxid => ({ epoch: high, counter: low + count - 1 })

type OpenRun = { -readonly [field in keyof Run]: Run[field] }

/**
 * The maximum number of runs in one part of the sorted list. An insertion moves only the runs of one part, so it is fast even if the
 * transactions are in descending order.
 */
const partMax = 256

/** The initial capacity of the array of hashes. */
const initialCapacity = 64

/** Counts the runs that begin at or before a zxid. `runAt` returns the runs by index; there are `length` runs, sorted by zxid. */
const countUpTo = (length: number, runAt: (index: number) => Run | undefined, high: number, low: number): number => {
  let from = 0
  let to = length
  while (from < to) {
    const middle = (from + to) >>> 1
    const run = runAt(middle)
    if (run !== undefined && (run.high < high || (run.high === high && run.low <= low))) from = middle + 1
    else to = middle
  }
  return from
}

/** A set of transactions. Stores a hash of four bytes for each of the last `hashesMax` transactions that were added. */
export class LoggedTxns {
  readonly #hashesMax: number
  /** The runs in parts, sorted by zxid. No transaction is in two runs, and only the first part can be empty. */
  readonly #parts: OpenRun[][] = [[]]
  /** The last result of `runs`; undefined if a run was added since then. */
  #runs: readonly Run[] | undefined
  #newest: OpenRun | undefined
  #hashes = new Int32Array(0)
  #count = 0

  constructor(hashesMax = Infinity) {
    this.#hashesMax = hashesMax
  }

  /** The runs, sorted by zxid. */
  get runs(): readonly Run[] {
    this.#runs ??= this.#parts.flat()
    return this.#runs
  }

  /** The index of the part to which a run with this first zxid belongs. */
  #partFor(high: number, low: number): number {
    return Math.max(0, countUpTo(this.#parts.length, (index) => this.#parts[index]?.[0], high, low) - 1)
  }

  /** The number of transactions that were added before this one; -1 if it was not added. */
  #indexOf(high: number, low: number): number {
    const part = this.#parts[this.#partFor(high, low)] ?? []
    const run = part[countUpTo(part.length, (index) => part[index], high, low) - 1]
    return run !== undefined && run.high === high && low - run.low < run.count ? run.at + low - run.low : -1
  }

  #insert(run: OpenRun): void {
    const index = this.#partFor(run.high, run.low)
    const part = this.#parts[index] ?? []
    part.splice(
      countUpTo(part.length, (at) => part[at], run.high, run.low),
      0,
      run,
    )
    if (part.length > partMax) this.#parts.splice(index + 1, 0, part.splice(partMax / 2))
    this.#runs = undefined
  }

  /** True if a transaction with this zxid was added. */
  has(high: number, low: number): boolean {
    return this.#indexOf(high, low) >= 0
  }

  /** The hash of the transaction with this zxid; undefined if the transaction was not added, or if its hash is no longer stored. */
  hashAt(high: number, low: number): number | undefined {
    const index = this.#indexOf(high, low)
    return index < 0 || index < this.#count - this.#hashes.length ? undefined : this.#hashes[index % this.#hashes.length]
  }

  /** Adds a transaction whose zxid was not added before. */
  add(log: LogName, high: number, low: number, hash: number): void {
    if (this.#count === this.#hashes.length && this.#count < this.#hashesMax) {
      const larger = new Int32Array(Math.min(this.#hashesMax, Math.max(initialCapacity, 2 * this.#count)))
      larger.set(this.#hashes)
      this.#hashes = larger
    }
    const newest = this.#newest
    if (newest !== undefined && newest.log === log && newest.high === high && newest.low + newest.count === low) newest.count += 1
    else {
      this.#newest = { log, high, low, count: 1, at: this.#count }
      this.#insert(this.#newest)
    }
    this.#hashes[this.#count % this.#hashes.length] = hash
    this.#count += 1
  }
}
