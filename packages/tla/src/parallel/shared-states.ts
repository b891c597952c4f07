// The states that several threads search together. After each level they have the same order as in a search with one thread.
import { hashOfRow } from "../store/row-store.ts"
import type { StateSet } from "../store/state-set.ts"
import { SlotFiller } from "../store/tables.ts"
import { control, tableFull, usedBytes, type Tables } from "./memory.ts"

/** The predecessor of a state while a thread changes its step. */
const locked = -2

/** The entry of a slot that another thread is filling. */
const reserved = -1

/** The view of one thread on the shared states. */
export class SharedStates implements StateSet {
  readonly #tables: Tables
  readonly #width: number
  readonly #keyWidth: number
  /** The content that identifies a state: the keys with a VIEW, and the rows otherwise. */
  readonly #identities: Int32Array
  /** The number of bits for the index of a state in a slot. The other bits contain a part of its hash. */
  readonly #indexBits: number
  #predecessor = -1
  /** The position of a step among those of the predecessor. */
  #ordinal = 0

  constructor(tables: Tables) {
    this.#tables = tables
    const { states } = tables.capacity
    this.#width = tables.rows.length / states
    this.#keyWidth = tables.keys.length / states
    this.#identities = this.#keyWidth === 0 ? tables.rows : tables.keys
    this.#indexBits = 32 - Math.clz32(states)
  }

  get count(): number {
    return Atomics.load(this.#tables.control, control.states)
  }

  get bytes(): number {
    return usedBytes(this.#tables)
  }

  /**
   * Several threads can call this at the same time. If a state has several predecessors on the last level, its step is the one that a search
   * with one thread finds first.
   */
  add(row: Int32Array, predecessor: number, key: Int32Array, subaction: number): number {
    this.#ordinal = predecessor === this.#predecessor ? this.#ordinal + 1 : 0
    this.#predecessor = predecessor
    const slots = this.#tables.stateSlots
    const bits = this.#indexBits
    const indexMask = (1 << bits) - 1
    const hash = hashOfRow(key)
    const tag = tagOf(hash, bits)
    const mask = slots.length - 1
    for (let slot = hash & mask; ; slot = (slot + 1) & mask) {
      let entry = slots[slot]!
      if (entry === 0 || entry === reserved) {
        entry = reserve(slots, slot)
        if (entry === 0) return this.#fill(slot, tag, row, key, subaction)
      }
      // All reads after this one depend on the entry. So if another thread has written the entry, its state is visible, too.
      const index = (entry & indexMask) - 1
      if (entry >>> bits !== tag || !this.#hasKey(index, key)) continue
      return this.#improve(index, row, subaction) ? index : -1 - index
    }
  }

  /** Copies states to the empty tables, before other threads use them. */
  copyFrom(states: StateSet): void {
    const { control: numbers, keys, predecessors, rows, stateSlots } = this.#tables
    const { count } = states
    const row = new Int32Array(this.#width)
    const key = this.#keyWidth === 0 ? row : new Int32Array(this.#keyWidth)
    const filler = new SlotFiller(stateSlots)
    for (let index = 0; index < count; index++) {
      states.row(index, row)
      if (key !== row) states.key(index, key)
      for (let i = 0; i < this.#width; i++) rows[index * this.#width + i] = row[i]!
      for (let i = 0; i < this.#keyWidth; i++) keys[index * this.#keyWidth + i] = key[i]!
      predecessors[index] = states.predecessor(index)
      const hash = hashOfRow(key)
      filler.add(hash, (tagOf(hash, this.#indexBits) << this.#indexBits) | (index + 1))
    }
    filler.flush()
    numbers[control.states] = count
  }

  row(index: number, into: Int32Array): void {
    const { rows } = this.#tables
    const start = index * this.#width
    for (let i = 0; i < this.#width; i++) into[i] = rows[start + i]!
  }

  key(index: number, into: Int32Array): void {
    const start = index * this.#keyWidth
    for (let i = 0; i < this.#keyWidth; i++) into[i] = this.#tables.keys[start + i]!
  }

  predecessor(index: number): number {
    return this.#tables.predecessors[index]!
  }

  #hasKey(index: number, key: Int32Array): boolean {
    const identities = this.#identities
    const start = index * key.length
    for (let i = 0; i < key.length; i++) if (identities[start + i] !== key[i]) return false
    return true
  }

  #fill(slot: number, tag: number, row: Int32Array, key: Int32Array, subaction: number): number {
    const { capacity, control: numbers, keys, predecessors, slotOfState, stateSlots } = this.#tables
    const index = Atomics.add(numbers, control.states, 1)
    if (index >= capacity.states) {
      Atomics.sub(numbers, control.states, 1)
      Atomics.store(stateSlots, slot, 0)
      throw tableFull
    }
    for (let i = 0; i < this.#keyWidth; i++) keys[index * this.#keyWidth + i] = key[i]!
    slotOfState[index] = slot
    this.#setStep(index, row, subaction)
    predecessors[index] = this.#predecessor
    // Other threads see the state as soon as they see the entry.
    Atomics.store(stateSlots, slot, (tag << this.#indexBits) | (index + 1))
    return index
  }

  #setStep(index: number, row: Int32Array, subaction: number): void {
    const { ordinals, rows, subactions } = this.#tables
    const start = index * this.#width
    for (let i = 0; i < this.#width; i++) rows[start + i] = row[i]!
    ordinals[index] = this.#ordinal
    subactions[index] = subaction
  }

  /**
   * Replaces the step to a known state if the predecessor of the new step is earlier. Returns true if the state itself changes: with a VIEW, the
   * other step can lead to another state with the same view.
   */
  #improve(index: number, row: Int32Array, subaction: number): boolean {
    const { predecessors } = this.#tables
    // Predecessors only become earlier, so an outdated number cannot be too small.
    const last = predecessors[index]!
    if (last !== locked && last <= this.#predecessor) return false
    for (;;) {
      const known = Atomics.load(predecessors, index)
      if (known === locked) continue
      if (known <= this.#predecessor) return false
      if (Atomics.compareExchange(predecessors, index, known, locked) !== known) continue
      this.#setStep(index, row, subaction)
      Atomics.store(predecessors, index, this.#predecessor)
      return this.#keyWidth > 0
    }
  }
}

/** Returns 0 if this thread must fill the slot, or else the entry of another thread. */
const reserve = (slots: Int32Array, slot: number): number => {
  for (;;) {
    const entry = Atomics.compareExchange(slots, slot, 0, reserved)
    if (entry !== reserved) return entry
  }
}

/** A part of the hash. Slots contain it, so that few different states are compared. */
const tagOf = (hash: number, indexBits: number): number => (hash >>> indexBits) & (0x7fffffff >>> indexBits)
