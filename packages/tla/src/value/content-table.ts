// Numbers composite values by their contents: two values have the same index if and only if their contents are equal. The contents consist of
// numbers only, so several threads can share them.
import type { SavedList } from "../checkpoint/saved-list.ts"
import type { StateOverflow } from "../store/state-store.ts"
import { free, lengthAbove, SlotFiller } from "../store/tables.ts"
import { mix } from "./hash.ts"
import { blockLength, keptContents, MovedContents } from "./moved-contents.ts"

/** The kinds of contents. They are the last two bits of a header. */
export const kinds = { set: 0, sequence: 1, function: 2, integer: 3 } as const
const kindBits = 2

/**
 * The header of some contents. `number` is the length of a set or sequence. For other functions, it is the index of the set of their keys. Integers
 * that do not fit into the number of a value are contents, too; their `number` is 1.
 */
export const headerOf = (kind: number, number: number): number => (number << kindBits) | kind

/** The first argument of `headerOf`. */
export const kindOf = (header: number): number => header & ((1 << kindBits) - 1)

/** The second argument of `headerOf`. */
export const numberIn = (header: number): number => header >>> kindBits

/** Memory for contents that several threads share. */
export type ContentMemory = {
  /** The position in `contents` by the index of the value; 0 for strings and model values. */
  readonly positions: Int32Array
  /** For each composite value, a header and its parts. */
  readonly contents: Int32Array
  /** A hash table, which must be at least twice as long as `positions`. */
  readonly slots: Int32Array
  /** The number of used elements of `positions` and of `contents`. */
  readonly used: Int32Array
}

/** Thrown if shared memory is full. */
export const memoryFull = Symbol("the shared memory is full")

const initialSlots = 1 << 12

/** The largest share of used slots. */
const usedShare = 0.8

/** The entry of a slot that another thread is filling. */
const reserved = -1

/** A thread takes this number of indexes and positions at once from the shared memory. */
const indexesAtOnce = 1 << 8
const positionsAtOnce = 1 << 12

/** A hash table of contents with open addressing. */
export class ContentTable {
  #positions: Int32Array = new Int32Array(initialSlots)
  #contents: Int32Array = new Int32Array(4 * initialSlots)
  /** The contents between `keptContents` and `#base`; null without a disk. The others are in `#contents`, those from `#base` on at `position - #shift`. */
  #moved: MovedContents | null = null
  #base = 0
  #shift = 0
  /** The memory for states and values, in bytes. */
  #bytesMax = Number.POSITIVE_INFINITY
  /**
   * An entry consists of an index, and of a part of the hash in the remaining bits, so that few different contents are compared. A free slot is 0.
   */
  #slots: Int32Array = new Int32Array(initialSlots)
  #slotBits = Math.log2(initialSlots)
  /** Null if this thread does not share its memory. */
  #memory: ContentMemory | null = null
  /** The indexes and positions that this thread can use next. */
  #index = 1
  #indexEnd = initialSlots
  #position = 1
  #positionEnd = 4 * initialSlots
  /** The numbers of the parts of values that are not complete yet. */
  #parts: Int32Array = new Int32Array(initialSlots)
  #partsEnd = 0

  /** The number of parts. Values are built bottom-up, so the parts of a new value begin at this position. */
  get partsEnd(): number {
    return this.#partsEnd
  }

  /** All indexes are less than this number. */
  get end(): number {
    return this.#memory === null ? this.#index : Math.min(this.#memory.used[0]!, this.#positions.length)
  }

  /** All positions are less than this number. */
  get contentsEnd(): number {
    return this.#memory === null ? this.#position : Math.min(this.#memory.used[1]!, this.#contents.length)
  }

  /** The memory in use, in bytes. */
  get bytes(): number {
    return 4 * (this.contentsEnd - this.#shift + this.end + this.#slots.length)
  }

  /** Adds the number of a part. */
  push(part: number): void {
    if (this.#partsEnd === this.#parts.length) this.#parts = withLength(this.#parts, 2 * this.#partsEnd)
    this.#parts[this.#partsEnd] = part
    this.#partsEnd += 1
  }

  /** Removes the parts after `start`. */
  discard(start: number): void {
    this.#partsEnd = start
  }

  /** The header of the value with this index, or 0 for a string or model value. */
  header(index: number): number {
    return this.#at(this.#positions[index]!)
  }

  /** The number of a part. `at` is its position among the parts, from 0. */
  part(index: number, at: number): number {
    return this.#at(this.#positions[index]! + 1 + at)
  }

  #at(position: number): number {
    if (position >= this.#base) return this.#contents[position - this.#shift]!
    return position < keptContents ? this.#contents[position]! : this.#moved!.at(position)
  }

  /** The number of parts of a value with this header. */
  length(header: number): number {
    const number = header >>> kindBits
    return kindOf(header) === kinds.function ? this.header(number) >>> kindBits : number
  }

  /** A new index for a value without contents. */
  add(): number {
    if (this.#index === this.#indexEnd) this.#provide(0)
    this.#positions[this.#index] = 0
    return this.#index++
  }

  /** The index of the value with these contents, except that the part at `at` is another one. */
  indexOfChanged(index: number, at: number, part: number): number {
    const header = this.header(index)
    const length = this.length(header)
    const start = this.#partsEnd
    const position = this.#positions[index]!
    if (position < this.#base) for (let i = 0; i < length; i += 1) this.push(this.#at(position + 1 + i))
    else {
      const contents = this.#contents
      const first = position - this.#shift + 1
      for (let i = 0; i < length; i += 1) this.push(contents[first + i]!)
    }
    this.#parts[start + at] = part
    return this.indexOf(header, start)
  }

  /** The index of the value with this header and the parts after `start`. Removes these parts. */
  indexOf(header: number, start: number): number {
    const parts = this.#parts
    const positions = this.#positions
    const contents = this.#contents
    const base = this.#base
    const shift = this.#shift
    const slots = this.#slots
    const slotBits = this.#slotBits
    const length = this.#partsEnd - start
    this.#partsEnd = start
    let hash = mix(0, header)
    for (let i = 0; i < length; i += 1) hash = mix(hash, parts[start + i]!)
    const mask = slots.length - 1
    const tag = hash >>> slotBits
    for (let slot = hash & mask; ; slot = (slot + 1) & mask) {
      let entry = slots[slot]!
      if (entry === 0 || entry === reserved) {
        entry = this.#reserve(slot)
        if (entry === 0) return this.#fill(slot, hash, header, start, length)
      }
      if (entry >>> slotBits !== tag) continue
      // The positions of all reads depend on the entry. So if another thread has written the entry, its contents are visible, too.
      const place = positions[entry & mask]!
      if (place < base) {
        if (this.#isOld(place, header, start, length)) return entry & mask
        continue
      }
      const position = place - shift
      if (contents[position] !== header) continue
      let i = 0
      while (i < length && contents[position + 1 + i] === parts[start + i]) i += 1
      if (i === length) return entry & mask
    }
  }

  /** Compares contents that can be on the disk. */
  #isOld(position: number, header: number, start: number, length: number): boolean {
    if (this.#at(position) !== header) return false
    for (let i = 0; i < length; i += 1) if (this.#at(position + 1 + i) !== this.#parts[start + i]) return false
    return true
  }

  /** True if some contents are on a disk. They cannot be shared then. */
  get isOnDisk(): boolean {
    return this.#base > 0
  }

  /** Uses a disk if the contents need too much of the memory. */
  useDisk({ disk, bytes }: StateOverflow): void {
    this.#moved ??= new MovedContents(disk)
    this.#bytesMax = bytes
  }

  /** The largest length of `#contents` before some of them are moved. They leave room for the tables that cannot be moved. */
  get #lengthMax(): number {
    const room = this.#bytesMax / 4 - Int32Array.BYTES_PER_ELEMENT * (this.#slots.length + this.end)
    return Math.floor(Math.max(4 * keptContents, Math.max(this.#bytesMax / 16, room) / Int32Array.BYTES_PER_ELEMENT))
  }

  /** Adds the contents that are not in these lists yet. All threads must then call `startNewBlocks`. */
  save(positions: SavedList, contents: SavedList): void {
    positions.append(this.#positions.subarray(positions.length, this.end))
    while (contents.length < this.contentsEnd) {
      const from = contents.length
      if (from >= this.#base) contents.append(this.#contents.subarray(from - this.#shift, this.contentsEnd - this.#shift))
      else if (from < keptContents) contents.append(this.#contents.subarray(from, Math.min(keptContents, this.contentsEnd)))
      else contents.append(this.#moved!.restOfBlock(from))
    }
    this.startNewBlocks()
  }

  /** Continues with the contents in these lists. */
  restore(positions: SavedList, contents: SavedList): void {
    this.#index = positions.length
    this.#positions = positions.all(Math.max(initialSlots, lengthAbove(this.#index)))
    this.#indexEnd = this.#positions.length
    this.#position = 0
    for (const portion of contents.portions()) {
      if (this.#position + portion.length >= this.#positionEnd) this.#provide(portion.length)
      this.#contents.set(portion, this.#position - this.#shift)
      this.#position += portion.length
    }
    while (this.#index >= usedShare * 2 ** this.#slotBits) this.#slotBits += 1
    this.#slots = new Int32Array(2 ** this.#slotBits)
    this.#fillSlots()
  }

  /** Leaves the rest of the shared memory that this thread has taken free, because a checkpoint has already written it. */
  startNewBlocks(): void {
    if (this.#memory !== null) this.#index = this.#indexEnd = this.#position = this.#positionEnd = 0
  }

  /** Copies the contents to `memory`, and shares it from then on. Fails if it is too small. */
  share(memory: ContentMemory): void {
    const { positions, contents, used } = memory
    const [end, contentsEnd] = [this.end, this.contentsEnd]
    if (end > positions.length || contentsEnd > contents.length) throw memoryFull
    positions.set(this.#positions.subarray(0, end))
    contents.set(this.#contents.subarray(0, contentsEnd))
    used[0] = end
    used[1] = contentsEnd
    this.join(memory)
    this.#fillSlots()
  }

  /** Shares the memory of another thread. */
  join(memory: ContentMemory): void {
    this.#memory = memory
    this.#positions = memory.positions
    this.#contents = memory.contents
    this.#slots = memory.slots
    this.#slotBits = Math.log2(memory.slots.length)
    this.#index = this.#indexEnd = this.#position = this.#positionEnd = 0
  }

  /** Continues alone in the memory that this thread has shared. The other threads must no longer use it. */
  leave(): void {
    if (this.#memory === null) return
    const { positions, contents } = this.#memory
    this.#position = this.contentsEnd
    this.#index = this.end
    this.#indexEnd = positions.length
    this.#positionEnd = Math.min(contents.length, Math.max(this.#lengthMax, this.#position + 1))
    this.#memory = null
  }

  /** Returns 0 if this thread must fill the slot, or else the entry of another thread. */
  #reserve(slot: number): number {
    if (this.#memory === null) return 0
    for (;;) {
      const entry = Atomics.compareExchange(this.#slots, slot, 0, reserved)
      if (entry !== reserved) return entry
    }
  }

  #fill(slot: number, hash: number, header: number, start: number, length: number): number {
    if (this.#index === this.#indexEnd || this.#position + length >= this.#positionEnd) {
      try {
        this.#provide(length)
      } catch (error) {
        Atomics.store(this.#slots, slot, 0)
        throw error
      }
    }
    const index = this.#index++
    const position = this.#position
    this.#position += length + 1
    this.#positions[index] = position
    const place = position - this.#shift
    this.#contents[place] = header
    for (let i = 0; i < length; i += 1) this.#contents[place + 1 + i] = this.#parts[start + i]!
    const entry = ((hash >>> this.#slotBits) << this.#slotBits) | index
    // Other threads see the contents as soon as they see the entry.
    if (this.#memory !== null) Atomics.store(this.#slots, slot, entry)
    else if (index < usedShare * this.#slots.length) this.#slots[slot] = entry
    else {
      free(this.#slots)
      this.#slotBits += 1
      this.#slots = new Int32Array(2 ** this.#slotBits)
      this.#fillSlots()
    }
    return index
  }

  /** Provides memory for a value with this number of parts. */
  #provide(length: number): void {
    if (this.#memory === null) {
      if (this.#index === this.#indexEnd) this.#positions = withLength(this.#positions, lengthAbove(this.#index))
      if (this.#position + length >= this.#positionEnd) this.#enlarge(length)
      this.#indexEnd = this.#positions.length
      this.#positionEnd = this.#contents.length + this.#shift
      return
    }
    const { positions, contents, used } = this.#memory
    if (this.#index === this.#indexEnd) {
      this.#index = Atomics.add(used, 0, indexesAtOnce)
      this.#indexEnd = this.#index + indexesAtOnce
    }
    if (this.#position + length >= this.#positionEnd) {
      const size = Math.max(positionsAtOnce, length + 1)
      this.#position = Atomics.add(used, 1, size)
      this.#positionEnd = this.#position + size
    }
    if (this.#indexEnd <= positions.length && this.#positionEnd <= contents.length) return
    this.#index = this.#indexEnd = this.#position = this.#positionEnd = 0
    throw memoryFull
  }

  /** Provides space for contents of this length. Moves the older half to the disk if they would need too much memory. */
  #enlarge(length: number): void {
    const used = this.#position - this.#shift
    const enlarged = Math.max(this.#contents.length * 1.25, used + length + 1)
    const from = Math.max(this.#base, keptContents)
    const count = Math.floor((this.#position - from) / 2 / blockLength) * blockLength
    if (this.#moved === null || enlarged <= this.#lengthMax || count <= 0) {
      this.#contents = withLength(this.#contents, enlarged)
      return
    }
    const start = from - this.#shift
    this.#moved.add(this.#contents.subarray(start, start + count))
    const rest = this.#contents.subarray(start + count, used)
    // The limit sinks while the tables grow, and the memory that threads have shared is larger than necessary.
    if (this.#contents.length > this.#lengthMax) {
      const smaller = new Int32Array(Math.max(this.#lengthMax, start + rest.length + length + 1))
      smaller.set(this.#contents.subarray(0, start))
      smaller.set(rest, start)
      this.#contents = smaller
    } else this.#contents.set(rest, start)
    this.#shift = from + count - keptContents
    this.#base = from + count
    if (this.#position + length - this.#shift >= this.#contents.length) this.#enlarge(length)
  }

  /** Fills an empty hash table. */
  #fillSlots(): void {
    const filler = new SlotFiller(this.#slots)
    const contents = this.#contents
    for (let index = 1, { end: indexEnd } = this; index < indexEnd; index += 1) {
      const position = this.#positions[index]!
      if (position === 0) continue
      const header = this.#at(position)
      const length = this.length(header)
      let hash = mix(0, header)
      if (position < this.#base) for (let i = 1; i <= length; i += 1) hash = mix(hash, this.#at(position + i))
      else for (let i = position - this.#shift + 1, end = i + length; i < end; i += 1) hash = mix(hash, contents[i]!)
      filler.add(hash, ((hash >>> this.#slotBits) << this.#slotBits) | index)
    }
    filler.flush()
  }
}

const withLength = (numbers: Int32Array, length: number): Int32Array => {
  const larger = new Int32Array(Math.ceil(length))
  larger.set(numbers)
  free(numbers)
  return larger
}
