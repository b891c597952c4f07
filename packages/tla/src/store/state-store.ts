// The states that the search has found. Each state is a row with one number for each variable: the number of the variable's value in the
// `ValueTable`. The index of a row never changes, so it identifies the state. A hash table finds known states. It compares complete rows or
// keys, not only their hashes, so hash collisions cannot merge states.
import { hashOfRow, RowStore, rowsPerChunk, type Disk, type Overflow } from "./row-store.ts"
import { free, SlotFiller } from "./tables.ts"
import type { StateSet } from "./state-set.ts"

const initialSlotBits = 13

/** The memory for states, in bytes, and the disk for all others. */
export type StateOverflow = { readonly disk: Disk; readonly bytes: number }

type StoreOptions = {
  readonly keyWidth?: number
  readonly overflow?: StateOverflow | null
  /** The expected number of states. */
  readonly states?: number
  /** The part of the memory of `overflow` that the values of the states need now. */
  readonly valueBytes?: () => number
}

/** The share of the memory that rows always keep. Most steps lead to recent states, which must not be on the disk. */
const leastRowShare = 1 / 16

/** The largest share of used slots. Large tables are fuller, because they would otherwise need most of the memory. */
const usedShare = (slotBits: number): number => (slotBits < 24 ? 0.5 : 0.8)

/** An exact, append-only set of states. It is also the queue of the breadth-first search. */
export class StateStore implements StateSet {
  private readonly rows: RowStore
  /**
   * The keys of the states, or null if the rows are the keys. With a VIEW, the key is the value of the VIEW. With only SYMMETRY, the key is
   * the row that represents all symmetric states.
   */
  private readonly keys: RowStore | null
  private readonly predecessors: RowStore
  /** The memory for rows and slots, in bytes. Null if there is no disk. */
  private readonly limit: { readonly bytes: number; readonly bytesPerChunk: number; readonly overflow: Overflow } | null
  /**
   * If there are `2 ** slotBits` slots, the lower `slotBits` bits of a slot contain the index of a state plus 1.
   * The other bits contain the upper bits of its hash, so that few different states are compared. A free slot is 0.
   */
  private slots: Int32Array
  private slotBits = initialSlotBits
  private stored = 0
  private readonly valueBytes: () => number

  /**
   * `keyWidth` is the number of integers in a key. If it is 0, the row is the key. The states that do not fit into the memory of `overflow` are moved
   * to its disk, the oldest ones first. The hash table stays in the memory.
   */
  constructor(variableCount: number, { keyWidth = 0, overflow = null, states = 0, valueBytes = () => 0 }: StoreOptions = {}) {
    this.valueBytes = valueBytes
    while (states >= 2 ** this.slotBits * usedShare(this.slotBits)) this.slotBits += 1
    this.slots = new Int32Array(1 << this.slotBits)
    const bytesPerChunk = 4 * rowsPerChunk * (variableCount + keyWidth + 1)
    const moved = overflow === null ? null : { disk: overflow.disk, chunks: 1 }
    this.limit = overflow === null || moved === null ? null : { bytes: overflow.bytes, bytesPerChunk, overflow: moved }
    this.rows = new RowStore(variableCount, moved)
    this.keys = keyWidth === 0 ? null : new RowStore(keyWidth, moved)
    this.predecessors = new RowStore(1, moved)
    this.limitRows(this.slots.byteLength)
  }

  /** The number of states. Their indexes are `0..count - 1`. */
  get count(): number {
    return this.stored
  }

  /** The memory in use, in bytes. */
  get bytes(): number {
    return this.rows.bytes + (this.keys?.bytes ?? 0) + this.predecessors.bytes + this.slots.byteLength
  }

  /**
   * Adds a state. For a new state, returns its index. For a known state, returns `-1 - index`. `predecessor` is the index of the previous
   * state, or -1 for an initial state. `key` identifies the state if the store has a key width. Both arrays are copied.
   */
  add(row: Int32Array, predecessor: number, key: Int32Array = row): number {
    const identity = this.keys ?? this.rows
    const hash = hashOfRow(key)
    const { slots, slotBits } = this
    const mask = slots.length - 1
    const tag = hash >>> slotBits
    let slot = hash & mask
    for (let entry = slots[slot]!; entry !== 0; entry = slots[slot]!) {
      if (entry >>> slotBits === tag && identity.equals((entry & mask) - 1, key)) return -(entry & mask)
      slot = (slot + 1) & mask
    }
    const index = this.stored
    slots[slot] = (tag << slotBits) | (index + 1)
    this.rows.append(row)
    this.keys?.append(key)
    this.predecessors.appendNumber(predecessor)
    this.stored = index + 1
    if (this.stored >= slots.length * usedShare(slotBits)) this.grow(identity)
    else if (this.stored % rowsPerChunk === 0) this.limitRows(slots.byteLength)
    return index
  }

  /** Copies a state's row. */
  row(index: number, into: Int32Array): void {
    this.rows.copy(index, into)
  }

  /** Copies a state's key. The store must have keys. */
  key(index: number, into: Int32Array): void {
    this.keys?.copy(index, into)
  }

  /** The index of the state from which a state was first reached; -1 for an initial state. */
  predecessor(index: number): number {
    return this.predecessors.first(index)
  }

  /**
   * Moves rows to the disk if they do not fit into the memory. They leave room for the growth of the slots and of the values, because the system
   * rarely gets the memory of rows back.
   */
  private limitRows(slotBytes: number): void {
    if (this.limit === null) return
    const { bytes, bytesPerChunk, overflow } = this.limit
    const rowBytes = Math.max(bytes * leastRowShare, bytes - 3 * (slotBytes + this.valueBytes()))
    overflow.chunks = Math.max(1, Math.floor(rowBytes / bytesPerChunk))
    for (const rows of [this.rows, this.keys, this.predecessors]) rows?.moveOldest()
  }

  private grow(identity: RowStore) {
    free(this.slots)
    this.slotBits += 1
    const slots = new Int32Array(1 << this.slotBits)
    const filler = new SlotFiller(slots)
    const key = new Int32Array(identity.width)
    for (let index = 0; index < this.stored; index += 1) {
      identity.copy(index, key)
      const hash = hashOfRow(key)
      filler.add(hash, ((hash >>> this.slotBits) << this.slotBits) | (index + 1))
    }
    filler.flush()
    this.slots = slots
    this.limitRows(slots.byteLength)
  }
}
