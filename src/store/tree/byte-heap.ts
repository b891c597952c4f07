/**
 * An allocator for the paths and data of nodes. A million separate arrays would need more memory than their content, and more time than a
 * few large arrays. Therefore blocks of equal size share large arrays, the chunks. A large empty chunk is freed, so that its memory can be
 * used for another block size. `beginCompaction` selects chunks with few blocks. The tree then moves these blocks to other chunks, so that
 * memory is freed.
 */
import { assert } from "../../base/assert.ts"
import { type Sizes, usualSizes } from "../../base/sizes.ts"

/**
 * The address of a block as a signed 32-bit number: the index of its chunk, and its offset in the chunk in units of 16 bytes.
 * Addresses from -2^25 to -2 are different: they identify large blocks, which have their own arrays.
 */
export type Address = number

/** The allocation state of one chunk. */
type Slab = {
  /** The index of the chunk. */
  readonly index: number
  readonly sizeClass: number
  /** The size of each block in bytes. */
  readonly size: number
  /**
   * The number of bytes in the chunk that were ever allocated. If there is no freed block to reuse, the next new block begins at this
   * offset.
   */
  filled: number
  /** The number of blocks in use. */
  used: number
  /** The offset of the first free block, which contains the offset of the next one. */
  free: number
  /** True while the blocks of this chunk are being moved to other chunks. Such a chunk gets no new blocks. */
  isCompacting: boolean
}

/** The chunks of a tree, and their allocation state. */
export type ByteHeap = {
  readonly sizes: Sizes["tree"]
  /** A freed chunk is an empty array. */
  readonly chunks: Uint8Array[]
  readonly slabs: Slab[]
  readonly freeChunks: number[]
  /** The slabs with free blocks, by size class. A new block comes from the last slab of its size class. */
  readonly open: Slab[][]
  /** The number of slabs that are being compacted. */
  compacting: number
  readonly large: Uint8Array[]
  readonly freeLarge: number[]
  /** The size of the blocks in use, and of the freed ones in chunks that remain. */
  usedBytes: number
  freedBytes: number
  /** The bytes that were freed since the last search for sparse chunks. */
  uncheckedBytes: number
  /** Divides the thresholds of a compaction. A higher value wastes less memory, and moves more blocks. */
  eagerness: number
}

/** An address has this many bits for the offset in a chunk, which is enough for 4 MiB. */
const chunkUnitBits = 18
const unitBits = 4
const chunkUnitMask = (1 << chunkUnitBits) - 1

/** The number of addresses for large blocks. The memory of a machine is full before all of them are used. */
const largeMax = 1 << 25
const chunksMax = (2 ** 32 - largeMax) / (1 << chunkUnitBits)

/** The offset or address if there is no block. */
export const none = -1

const nothing = new Uint8Array(0)

/** A heap without blocks. */
export const emptyHeap = (sizes = usualSizes.tree): ByteHeap => ({
  sizes,
  chunks: [],
  slabs: [],
  freeChunks: [],
  open: [],
  compacting: 0,
  large: [],
  freeLarge: [],
  usedBytes: 0,
  freedBytes: 0,
  uncheckedBytes: 0,
  eagerness: 1,
})

const isLarge = (address: Address): boolean => address < 0 && address >= -largeMax

/** The array that contains a block. */
export const chunkAt = (heap: ByteHeap, address: Address): Uint8Array =>
  (isLarge(address) ? heap.large[address + largeMax] : heap.chunks[address >>> chunkUnitBits]) as Uint8Array

/** The offset of a block in its array. */
export const offsetOf = (address: Address): number => (isLarge(address) ? 0 : (address & chunkUnitMask) << unitBits)

/** Values often have a round length, and their path comes on top. So the size classes above 1 KiB end a little later. */
const pathAllowance = (length: number): number => (length > 1024 + 128 ? 128 : 0)

/** The size class of a length in bytes: one class for each 16 bytes up to 128, then eight classes for each doubling. */
const classOf = (length: number): number => {
  if (length <= 128) return length <= 16 ? 0 : (length - 1) >>> 4
  const allowance = pathAllowance(length)
  const last = length - allowance - 1
  const bits = 31 - Math.clz32(last)
  return 8 + (bits - 7) * 8 + ((last >>> (bits - 3)) & 7) + Math.sign(allowance)
}

/** The size of the block for a length, in bytes. */
export const sizeFor = ({ sizes }: ByteHeap, length: number): number => {
  if (length <= 128) return length <= 16 ? 16 : (length + 15) & ~15
  const allowance = pathAllowance(length)
  const last = length - allowance - 1
  const step = length > sizes.sharedBlockBytesMax ? 4096 : 1 << (31 - Math.clz32(last) - 3)
  return ((last + step) & -step) + allowance
}

/** The size of a block in bytes. */
export const sizeAt = (heap: ByteHeap, address: Address): number =>
  isLarge(address) ? chunkAt(heap, address).length : (heap.slabs[address >>> chunkUnitBits] as Slab).size

const isFull = ({ sizes }: ByteHeap, { free, filled, size }: Slab): boolean => free === none && filled + size > sizes.chunkBytes

/** Creates a chunk. It is small at first and grows on demand, because most trees are small. */
const addSlab = (heap: ByteHeap, sizeClass: number, size: number): Slab => {
  const index = heap.freeChunks.pop() ?? heap.chunks.length
  assert(index < chunksMax, "the paths and data of a tree take 63 GiB at most")
  const slab: Slab = { index, sizeClass, size, filled: 0, used: 0, free: none, isCompacting: false }
  heap.chunks[index] = new Uint8Array(size < 1024 ? heap.sizes.smallBlocksInitial * size : size)
  heap.slabs[index] = slab
  while (heap.open.length <= sizeClass) heap.open.push([])
  heap.open[sizeClass]?.push(slab)
  return slab
}

const closeSlab = (heap: ByteHeap, slab: Slab): void => {
  const open = heap.open[slab.sizeClass] as Slab[]
  const at = open.indexOf(slab)
  if (at !== -1) open.splice(at, 1)
}

/**
 * If the whole heap is sparse, selects its sparsest chunks for compaction. A chunk stays until its last block has moved, so only a small
 * part of all blocks moves at a time.
 */
const beginCompaction = (heap: ByteHeap): void => {
  const { sparseBytesMin, keptChunkBytes } = heap.sizes
  const { usedBytes, freedBytes, eagerness } = heap
  const sparsePercentMin = heap.sizes.sparsePercentMin / eagerness
  heap.uncheckedBytes = 0
  if (freedBytes < sparseBytesMin / eagerness || 100 * freedBytes < sparsePercentMin * (usedBytes + freedBytes)) return
  const freePercent = ({ used, size, filled }: Slab): number => 100 * (1 - (used * size) / filled)
  const sparse = heap.slabs.filter((slab) => slab.filled > keptChunkBytes && freePercent(slab) >= sparsePercentMin)
  let bytesLeft = Math.max(sparseBytesMin / 2, usedBytes / 32) / eagerness
  for (const slab of sparse.toSorted((one, other) => freePercent(other) - freePercent(one))) {
    slab.isCompacting = true
    closeSlab(heap, slab)
    heap.compacting += 1
    bytesLeft -= slab.used * slab.size
    if (bytesLeft <= 0) return
  }
}

/** True if blocks must be moved. Begins a compaction if one is due. */
export const needsCompaction = (heap: ByteHeap): boolean => {
  if (heap.compacting === 0 && heap.uncheckedBytes > heap.sizes.keptChunkBytes) beginCompaction(heap)
  return heap.compacting > 0
}

/** True if the block must be moved, because its chunk is being compacted. */
export const isCompacting = (heap: ByteHeap, address: Address): boolean =>
  !isLarge(address) && (heap.slabs[address >>> chunkUnitBits] as Slab).isCompacting

const growChunk = (heap: ByteHeap, { index, size }: Slab): void => {
  const { chunkBytes } = heap.sizes
  const chunk = heap.chunks[index] as Uint8Array
  const larger = new Uint8Array(Math.min(2 * chunk.length, chunkBytes - (chunkBytes % size)))
  larger.set(chunk)
  heap.chunks[index] = larger
}

const allocateLarge = (heap: ByteHeap, length: number): Address => {
  const block = new Uint8Array(sizeFor(heap, length))
  const index = heap.freeLarge.pop() ?? heap.large.length
  assert(index < largeMax - 1, "a tree has 33,554,431 large values at most")
  heap.large[index] = block
  heap.usedBytes += block.length
  return index - largeMax
}

const readOffset = (chunk: Uint8Array, at: number): number =>
  (chunk[at] as number) | ((chunk[at + 1] as number) << 8) | ((chunk[at + 2] as number) << 16) | ((chunk[at + 3] as number) << 24)

const writeOffset = (chunk: Uint8Array, at: number, offset: number): void => {
  chunk[at] = offset
  chunk[at + 1] = offset >>> 8
  chunk[at + 2] = offset >>> 16
  chunk[at + 3] = offset >>> 24
}

/** Allocates a block of at least this length in bytes. Its initial content is undefined. */
export const allocate = (heap: ByteHeap, length: number): Address => {
  if (length > heap.sizes.sharedBlockBytesMax) return allocateLarge(heap, length)
  const sizeClass = classOf(length)
  const open = heap.open[sizeClass]
  const slab = open?.[open.length - 1] ?? addSlab(heap, sizeClass, sizeFor(heap, length))
  const { index, size, free } = slab
  slab.used += 1
  heap.usedBytes += size
  if (free !== none) heap.freedBytes -= size
  let place = free
  if (free === none) {
    place = slab.filled
    slab.filled += size
    if (slab.filled > (heap.chunks[index] as Uint8Array).length) growChunk(heap, slab)
  } else slab.free = readOffset(heap.chunks[index] as Uint8Array, free)
  if (isFull(heap, slab)) heap.open[sizeClass]?.pop()
  return (index << chunkUnitBits) | (place >>> unitBits)
}

const dropSlab = (heap: ByteHeap, slab: Slab): void => {
  if (slab.isCompacting) heap.compacting -= 1
  else closeSlab(heap, slab)
  heap.freedBytes -= slab.filled
  heap.uncheckedBytes += slab.filled
  slab.filled = 0
  heap.chunks[slab.index] = nothing
  heap.freeChunks.push(slab.index)
}

/** Frees a block. */
export const release = (heap: ByteHeap, address: Address): void => {
  const size = sizeAt(heap, address)
  heap.usedBytes -= size
  heap.uncheckedBytes += size
  if (isLarge(address)) {
    heap.large[address + largeMax] = nothing
    heap.freeLarge.push(address + largeMax)
    return
  }
  const slab = heap.slabs[address >>> chunkUnitBits] as Slab
  const chunk = heap.chunks[slab.index] as Uint8Array
  slab.used -= 1
  heap.freedBytes += slab.size
  if (slab.used === 0 && (slab.isCompacting || chunk.length > heap.sizes.keptChunkBytes)) return dropSlab(heap, slab)
  if (isFull(heap, slab) && !slab.isCompacting) heap.open[slab.sizeClass]?.push(slab)
  const place = offsetOf(address)
  writeOffset(chunk, place, slab.free)
  slab.free = place
}

/** Copies `bytes.subarray(from, to)` to an offset in a block, which must be long enough. */
export const fill = (heap: ByteHeap, address: Address, offset: number, bytes: Uint8Array, from: number, to: number): void => {
  const chunk = chunkAt(heap, address)
  const place = offsetOf(address) + offset
  if (to - from > heap.sizes.loopBytesMax) chunk.set(bytes.subarray(from, to), place)
  else for (let index = from, at = place; index < to; index += 1, at += 1) chunk[at] = bytes[index] as number
}
