// Rows of equal width in chunks. Appending copies existing rows only while the first chunk grows. The position of a row is computed with a
// shift and a mask. If there are too many chunks, the oldest ones are moved to a disk.

const chunkBits = 14
const chunkRows = 1 << chunkBits
const chunkMask = chunkRows - 1

/**
 * The initial size of the first chunk, in rows. The first chunk doubles its size when it is full, up to `chunkRows`, so that small models
 * need little memory.
 */
const firstRows = 256

/** The number of rows that are read from the disk at once. */
const portionRows = 1 << 10

/** The number of rows in a chunk. */
export const rowsPerChunk = chunkRows

/** A place outside of the memory, such as a file. */
export type Disk = {
  /** Stores numbers. Returns their position. */
  readonly write: (numbers: Int32Array) => number
  /** Reads the numbers that begin at a position. Positions count numbers, not bytes. */
  readonly read: (position: number, into: Int32Array) => void
}

/** An error of a disk, such as a full one. The message names the reason. */
export class DiskError extends Error {
  override readonly name = "DiskError"
}

/** A disk for the rows that do not fit into `chunks` chunks in the memory. This number can change. */
export type Overflow = { readonly disk: Disk; chunks: number }

/** A 32-bit hash of a row. */
export const hashOfRow = (row: Int32Array): number => {
  let hash = 0x2545f491
  for (let i = 0; i < row.length; i += 1) {
    hash = Math.imul(hash ^ row[i]!, 0x9e3779b1)
    hash ^= hash >>> 15
  }
  return Math.imul(hash, 0x85ebca6b) ^ (hash >>> 13)
}

/** An append-only list of rows of 32-bit integers. */
export class RowStore {
  readonly width: number
  private readonly overflow: Overflow | null
  /** The chunks. Null for those that are on the disk. */
  private readonly chunks: (Int32Array | null)[] = []
  /** The positions of the chunks on the disk, which are the first ones. */
  private readonly positions: number[] = []
  private readonly rowFromDisk: Int32Array
  /** A portion of rows from the disk, for reading them in order. It begins with the row `portionStart`. */
  private portion: Int32Array | null = null
  private portionStart = -1
  private lastCopied = -1
  private count = 0

  constructor(width: number, overflow: Overflow | null = null) {
    this.width = width
    this.overflow = overflow
    this.rowFromDisk = new Int32Array(width)
  }

  /** The memory in use, in bytes. */
  get bytes(): number {
    let sum = 0
    for (const chunk of this.chunks) sum += chunk?.byteLength ?? 0
    return sum
  }

  append(row: Int32Array): void {
    const { width } = this
    const chunk = this.chunkForAppend()
    const start = (this.count & chunkMask) * width
    for (let i = 0; i < width; i += 1) chunk[start + i] = row[i]!
    this.count += 1
  }

  /** Appends a row of width 1. */
  appendNumber(value: number): void {
    this.chunkForAppend()[this.count & chunkMask] = value
    this.count += 1
  }

  copy(index: number, into: Int32Array): void {
    const { width } = this
    const chunk = this.chunks[index >>> chunkBits]
    if (chunk == null) return this.copyFromDisk(index, into)
    const start = (index & chunkMask) * width
    for (let i = 0; i < width; i += 1) into[i] = chunk[start + i]!
  }

  /** The first number of a row. */
  first(index: number): number {
    const chunk = this.chunks[index >>> chunkBits]
    return chunk == null ? this.read(index)[0]! : chunk[(index & chunkMask) * this.width]!
  }

  /** True if the row at this index equals the given one. */
  equals(index: number, row: Int32Array): boolean {
    const { width } = this
    const chunk = this.chunks[index >>> chunkBits] ?? this.read(index)
    const start = chunk === this.rowFromDisk ? 0 : (index & chunkMask) * width
    for (let i = 0; i < width; i += 1) if (chunk[start + i] !== row[i]) return false
    return true
  }

  /** Moves chunks to the disk until the others fit into the memory. The last one stays. */
  moveOldest(): void {
    while (this.overflow !== null && this.chunks.length - this.positions.length > this.overflow.chunks) this.memoryOfOldest()
  }

  /** The search expands the states in order. So after the row before this one, reads many rows at once. */
  private copyFromDisk(index: number, into: Int32Array): void {
    const { width } = this
    const isNext = index === this.lastCopied + 1
    this.lastCopied = index
    const inPortion = index - this.portionStart
    if (this.portion === null || inPortion < 0 || inPortion >= portionRows) {
      if (!isNext) return into.set(this.read(index))
      this.portion ??= new Int32Array(portionRows * width)
      this.portionStart = index & ~(portionRows - 1)
      this.overflow?.disk.read(this.positions[index >>> chunkBits]! + (this.portionStart & chunkMask) * width, this.portion)
    }
    const start = (index & (portionRows - 1)) * width
    for (let i = 0; i < width; i += 1) into[i] = this.portion[start + i]!
  }

  /** Reads a row from the disk. It is valid until the next call. */
  private read(index: number): Int32Array {
    this.overflow?.disk.read(this.positions[index >>> chunkBits]! + (index & chunkMask) * this.width, this.rowFromDisk)
    return this.rowFromDisk
  }

  /** Moves the oldest chunk to the disk if there are too many. Returns its memory, which can be used again. */
  private memoryOfOldest(): Int32Array | null {
    if (this.overflow === null || this.chunks.length - this.positions.length < this.overflow.chunks) return null
    const oldest = this.chunks[this.positions.length]!
    // If the disk is full, the chunk stays in the memory.
    const position = this.overflow.disk.write(oldest)
    this.chunks[this.positions.length] = null
    this.positions.push(position)
    return oldest
  }

  private chunkForAppend(): Int32Array {
    const chunkIndex = this.count >>> chunkBits
    const chunk = this.chunks[chunkIndex]
    if (chunk == null) {
      const fresh = this.memoryOfOldest() ?? new Int32Array((chunkIndex === 0 ? firstRows : chunkRows) * this.width)
      this.chunks.push(fresh)
      return fresh
    }
    const used = (this.count & chunkMask) * this.width
    if (used < chunk.length) return chunk
    const larger = new Int32Array(chunk.length * 2)
    larger.set(chunk)
    this.chunks[chunkIndex] = larger
    return larger
  }
}
