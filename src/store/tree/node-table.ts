/** The rows of all nodes, and a hash table that finds a row by the bytes of its path. */
import { assert } from "../../base/assert.ts"
import { type Sizes, usualSizes } from "../../base/sizes.ts"
import { type ByteHeap, chunkAt, offsetOf } from "./byte-heap.ts"
import { growRows, type RowMemory } from "./row-memory.ts"
import * as Row from "./row.ts"

/**
 * A part of the hash table. Each slot has two numbers: the hash of a path, and the row of that path + 1. The second number is 0 if the slot
 * is free. Two more numbers follow the slots: the number of used slots, and the number of low hash bits that select this part.
 */
type Part = Int32Array

/** The rows of the nodes until the table is packed (`packing.ts`). `moved` then gives the new row, or `none` for a free one. */
export type Numbering = { next?: { readonly numbering: Numbering; readonly moved: (row: number) => number } }

/** The present row for a row of an earlier numbering, or `none`. */
export const presentRow = (numbering: Numbering, row: number): number => {
  let present = row
  for (let { next } = numbering; next !== undefined; next = next.numbering.next) present = next.moved(present)
  return present
}

export type NodeTable = RowMemory & {
  readonly sizes: Sizes["tree"]
  readonly numbering: Numbering
  /** The number of elements of `rows` that were ever in use. */
  used: number
  /** The first free row. Each free row refers to the next one as its sibling. */
  free: number
  /**
   * The parts of the hash table. The low bits of a hash are the index of its part. A full part is split, so that an insertion moves at most
   * one part, however large the tree is (extendible hashing).
   */
  parts: Part[]
  count: number
}

const rowsInitial = 8
const slotsInitial = 16

/** The maximum number of hash bits that select a part. A part that is selected by so many bits is enlarged instead of split. */
const bitsMax = 13

const emptyPart = (slots: number, bits: number): Part => {
  const part = new Int32Array(2 * slots + 2)
  part[2 * slots + 1] = bits
  return part
}

/** The bit mask for the slots of a part. Their number is a power of 2. */
const maskOf = (part: Part): number => (part.length >>> 1) - 2

/** A table without nodes. */
export const emptyTable = (sizes = usualSizes.tree): NodeTable => ({
  sizes,
  numbering: {},
  rows: new Int32Array(rowsInitial * Row.width),
  memory: undefined,
  used: 0,
  free: Row.none,
  parts: [emptyPart(slotsInitial, 0)],
  count: 0,
})

/** The maximum number of rows: rows are identified by the 31-bit index of their first number. */
const rowsMax = 2 ** 31 / Row.width

/** Allocates a row. All its numbers are 0, except for the generation. */
export const allocateRow = (table: NodeTable): number => {
  const reused = table.free
  if (reused !== Row.none) {
    const { rows } = table
    const generation = rows[reused + Row.generation] as number
    table.free = rows[reused + Row.nextSibling] as number
    rows.fill(0, reused, reused + Row.width)
    rows[reused + Row.generation] = generation
    return reused
  }
  const row = table.used
  if (row >= rowsMax * Row.width) assert(false, `a tree has ${rowsMax} nodes at most`)
  if (row === table.rows.length) growRows(table, table.sizes.copiedNumbersMax)
  table.used = row + Row.width
  return row
}

/** Frees a row. */
export const freeRow = (table: NodeTable, row: number): void => {
  const { rows } = table
  rows[row + Row.generation] = ((rows[row + Row.generation] as number) + 1) | 0
  rows[row + Row.nextSibling] = table.free
  table.free = row
}

const partOf = ({ parts }: NodeTable, hash: number): Part => parts[hash & (parts.length - 1)] as Part

/** The first slot of the search for a hash. Spreads the hashes of similar paths, whose CRC states differ in few bits. */
const begin = (hash: number, mask: number): number => (Math.imul(hash ^ (hash >>> 16), 0x9e37_79b1) >>> 7) & mask

const samePath = (table: NodeTable, heap: ByteHeap, row: number, bytes: Uint8Array, from: number, to: number): boolean => {
  const { rows } = table
  if (rows[row + Row.pathLength] !== to - from) return false
  const address = rows[row + Row.block] as number
  const chunk = chunkAt(heap, address)
  // Compare from the end, where most different paths differ.
  for (let at = offsetOf(address) + to - from - 1, index = to - 1; index >= from; at -= 1, index -= 1) {
    if (chunk[at] !== bytes[index]) return false
  }
  return true
}

/** The row of a path with this hash, or `none`. */
export const find = (table: NodeTable, heap: ByteHeap, hash: number, bytes: Uint8Array, from: number, to: number): number => {
  const part = partOf(table, hash)
  const mask = maskOf(part)
  for (let slot = begin(hash, mask); ; slot = (slot + 1) & mask) {
    const found = part[2 * slot + 1] as number
    if (found === 0) return Row.none
    if (part[2 * slot] === hash && samePath(table, heap, found - 1, bytes, from, to)) return found - 1
  }
}

/** The first row with this hash of its path that `accepts` selects, or `none`. */
export const findByHash = (table: NodeTable, hash: number, accepts: (row: number) => boolean): number => {
  const part = partOf(table, hash)
  const mask = maskOf(part)
  for (let slot = begin(hash, mask); part[2 * slot + 1] !== 0; slot = (slot + 1) & mask) {
    const row = (part[2 * slot + 1] as number) - 1
    if (part[2 * slot] === hash && accepts(row)) return row
  }
  return Row.none
}

const place = (part: Part, hash: number, entry: number): void => {
  const mask = maskOf(part)
  let slot = begin(hash, mask)
  while (part[2 * slot + 1] !== 0) slot = (slot + 1) & mask
  part[2 * slot] = hash
  part[2 * slot + 1] = entry
  part[part.length - 2] = (part[part.length - 2] as number) + 1
}

/** Moves the entries of a part into the parts that `partFor` selects. */
const spread = (full: Part, partFor: (hash: number) => Part): void => {
  for (let at = 0; at < full.length - 2; at += 2) {
    const hash = full[at] as number
    if (full[at + 1] !== 0) place(partFor(hash), hash, full[at + 1] as number)
  }
}

/** Replaces a full part with two parts, selected by one more bit of the hash. */
const split = (table: NodeTable, full: Part, hash: number): void => {
  const slots = maskOf(full) + 1
  const bits = full[full.length - 1] as number
  if (2 ** bits === table.parts.length) table.parts = [...table.parts, ...table.parts]
  const halves = [emptyPart(slots, bits + 1), emptyPart(slots, bits + 1)] as const
  const step = 2 ** bits
  for (let index = hash & (step - 1); index < table.parts.length; index += step) table.parts[index] = halves[(index >>> bits) & 1] as Part
  spread(full, (moved) => partOf(table, moved))
}

const enlarge = (table: NodeTable, full: Part, hash: number): void => {
  const bits = full[full.length - 1] as number
  const larger = emptyPart(2 * (maskOf(full) + 1), bits)
  for (let index = hash & (2 ** bits - 1); index < table.parts.length; index += 2 ** bits) table.parts[index] = larger
  spread(full, () => larger)
}

/** Adds a row under the hash of its path. The table must not contain this path yet. */
export const enter = (table: NodeTable, row: number): void => {
  const hash = table.rows[row + Row.pathCrc] as number
  const part = partOf(table, hash)
  const slots = maskOf(part) + 1
  if (2 * ((part[part.length - 2] as number) + 1) > slots) {
    if (slots < table.sizes.slotsMax || part[part.length - 1] === bitsMax) enlarge(table, part, hash)
    else split(table, part, hash)
  }
  table.count += 1
  place(partOf(table, hash), hash, row + 1)
}

/** Removes a row from the hash table, and moves later entries closer to the first slot of their search. */
export const remove = (table: NodeTable, row: number): void => {
  const hash = table.rows[row + Row.pathCrc] as number
  const part = partOf(table, hash)
  const mask = maskOf(part)
  let hole = begin(hash, mask)
  while (part[2 * hole + 1] !== row + 1) hole = (hole + 1) & mask
  table.count -= 1
  part[part.length - 2] = (part[part.length - 2] as number) - 1
  for (let slot = (hole + 1) & mask; part[2 * slot + 1] !== 0; slot = (slot + 1) & mask) {
    const wanted = begin(part[2 * slot] as number, mask)
    // An entry can fill the hole unless its search begins after the hole.
    if (((slot - wanted) & mask) < ((slot - hole) & mask)) continue
    part[2 * hole] = part[2 * slot] as number
    part[2 * hole + 1] = part[2 * slot + 1] as number
    hole = slot
  }
  part[2 * hole + 1] = 0
}
