/**
 * Summaries of transaction histories, with one hash for each block of up to 4096 transactions. With these hashes, the audit compares the
 * logs of several servers without keeping the transactions in memory.
 */
import * as Zxid from "../base/zxid.ts"
import { adjacent, linkOf } from "../store/storage/log-entry.ts"

/** The position of a transaction in the logs. */
export type Place = { readonly file: string; readonly offset: number; readonly zxid: Zxid.Zxid }

/** A transaction that is not the successor of the one before it. */
export type Jump = Place & {
  /**
   * `missing`: the transactions between the previous one and this one are missing. `different`: another transaction has the same zxid.
   * `link`: the header of the log does not match the previous transaction, so the log before this log is missing.
   */
  readonly kind: "missing" | "different" | "link"
  /** The zxid of the previous transaction; zero for the first transaction in the logs. */
  readonly before: Zxid.Zxid
  /** For the first transaction of a log, the link in the header of this log; otherwise 0. See `linkOf`. */
  readonly link: number
}

/** Transactions of a segment whose zxids differ only in the lowest `blockBits` bits. */
export type Block = {
  readonly epoch: number
  /** The number of the block within its epoch; see `blockOf`. */
  readonly number: number
  /** The number of transactions. */
  readonly count: number
  /** The sum of the hashes of all transactions, which does not depend on their order. */
  readonly hash: number
  /** The counter of the last transaction. */
  readonly last: number
}

const blockBits = 12

/** The number of the block that contains a counter. */
const blockOf = (counter: number): number => counter >>> blockBits

/** The first counter of a block. */
export const blockBegin = (number: number): number => number * 2 ** blockBits

/** Consecutive transactions in the logs of a server, without a gap between them. */
export type Segment = {
  readonly first: Zxid.Zxid
  readonly last: Zxid.Zxid
  readonly records: number
  readonly blocks: readonly Block[]
}

type OpenBlock = { -readonly [field in keyof Block]: Block[field] }

/** Transactions of one epoch that follow each other in the logs. */
type Stretch = {
  readonly begin: Place
  /** See `Jump`. */
  readonly link: number
  readonly isAfterDamage: boolean
  last: number
  records: number
  readonly blocks: OpenBlock[]
}

type OpenSegment = { readonly first: Zxid.Zxid; last: Zxid.Zxid; records: number; readonly blocks: OpenBlock[] }

/** Adds a stretch to the end of a segment. */
const extend = (segment: OpenSegment, { begin, last, records, blocks }: Stretch): void => {
  segment.last = { epoch: begin.zxid.epoch, counter: last }
  segment.records += records
  for (const block of blocks) {
    const before = segment.blocks.at(-1)
    if (before !== undefined && before.epoch === block.epoch && before.number === block.number) {
      before.count += block.count
      before.hash = (before.hash + block.hash) | 0
      before.last = block.last
    } else segment.blocks.push({ ...block })
  }
}

/** Collects the transactions of a server. They can be added in any order, because the logs of Apache's servers are not always in order. */
export class HistoryBuilder {
  readonly #stretches: Stretch[] = []

  /**
   * Adds a transaction with its hash. For the first transaction of a log, `link` is the link in the header of this log; for later
   * transactions, it is 0. `isAfterDamage` is true if the transactions directly before this one are damaged.
   */
  add(place: Place, hash: number, link: number, isAfterDamage: boolean): void {
    const { epoch, counter } = place.zxid
    let stretch = this.#stretches.at(-1)
    const isNext = stretch !== undefined && stretch.begin.zxid.epoch === epoch && stretch.last + 1 === counter
    if (stretch === undefined || !isNext || isAfterDamage || (link !== 0 && link !== linkOf({ epoch, counter: counter - 1 }))) {
      stretch = { begin: place, link, isAfterDamage, last: counter, records: 0, blocks: [] }
      this.#stretches.push(stretch)
    }
    stretch.last = counter
    stretch.records += 1
    const number = blockOf(counter)
    let block = stretch.blocks.at(-1)
    if (block === undefined || block.number !== number) {
      block = { epoch, number, count: 0, hash: 0, last: 0 }
      stretch.blocks.push(block)
    }
    block.hash = (block.hash + hash) | 0
    block.count += 1
    block.last = counter
  }

  /** Returns the segments, the oldest first, and all jumps. */
  finish(): { readonly segments: readonly Segment[]; readonly jumps: readonly Jump[] } {
    const segments: OpenSegment[] = []
    const jumps: Jump[] = []
    for (const stretch of this.#stretches.toSorted((a, b) => Zxid.compare(a.begin.zxid, b.begin.zxid))) {
      const { begin, link, isAfterDamage } = stretch
      const segment = segments.at(-1)
      const before = segment?.last ?? Zxid.zero
      const isNext = adjacent(before, begin.zxid)
      const isLinked = segment === undefined || link === 0 || link === linkOf(before)
      const follows = isNext && isLinked
      if (!follows && (segment === undefined || !isAfterDamage)) jumps.push({ ...begin, kind: isNext ? "link" : "missing", before, link })
      if (segment !== undefined && follows && !isAfterDamage) extend(segment, stretch)
      else {
        const begun = { first: begin.zxid, last: begin.zxid, records: 0, blocks: [] }
        extend(begun, stretch)
        segments.push(begun)
      }
    }
    return { segments, jumps }
  }
}
