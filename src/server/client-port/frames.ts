/**
 * Splits the data of a client into frames. A frame is a request with its length before it, as a 4-byte integer. Complete frames are handled
 * without a copy. Only incomplete frames and those that must wait are stored. (Apache: NIOServerCnxn.readLength, readPayload.)
 */

export type FramesOptions = {
  /** The maximum length of a request, in bytes. */
  readonly bytesMax: number
  /** Called before each frame. Returns true if the frame must wait. */
  readonly isHeld: () => boolean
  /**
   * Handles a request: the bytes from `from` up to `to`. Returns false if it must wait instead. The array may be overwritten after this call.
   */
  readonly frame: (bytes: Uint8Array, from: number, to: number) => boolean
  /** Called if a length is invalid. The data after it, `rest`, cannot be split into frames. */
  readonly refused: (length: number, rest: Uint8Array) => void
}

export type Frames = {
  /** Handles all complete frames in the first `count` of these bytes, and stores the rest. The array may be overwritten after this call. */
  readonly arrived: (bytes: Uint8Array, count: number) => void
  /** Stores the first `count` of these bytes without handling them. Returns true if they complete a frame. */
  readonly keep: (bytes: Uint8Array, count: number) => boolean
  /** Handles stored frames until one must wait. */
  readonly release: () => void
  /** The number of stored bytes. */
  readonly length: () => number
  /** The memory in which they are stored. */
  readonly memoryBytes: () => number
  /** The number of bytes that the first stored frame lacks, if its length is known and valid. */
  readonly missing: () => number
  /** Discards the stored bytes. */
  readonly drop: () => void
}

export const lengthBytes = 4
/** The length, the xid and the operation. */
export const headerBytes = 12
const noBytes = new Uint8Array(0)

/** Memory that is not filled with zeros, which would take longer than the copy into it. It is no Buffer, whose `slice` makes no copy. */
const allocated = (bytes: number): Uint8Array => new Uint8Array(Buffer.allocUnsafeSlow(bytes).buffer)

/** Creates a splitter without stored data. */
export const framesOf = ({ bytesMax, isHeld, frame, refused }: FramesOptions): Frames => {
  // The stored bytes are in `space`, from `start` up to `end`.
  let space: Uint8Array = noBytes
  let start = 0
  let end = 0
  /** `keep` has found complete frames up to this offset. */
  let unfinished = 0

  const intAt = (bytes: Uint8Array, at: number): number =>
    ((bytes[at] as number) << 24) | ((bytes[at + 1] as number) << 16) | ((bytes[at + 2] as number) << 8) | (bytes[at + 3] as number)

  /** Handles the frames from `from` on. Returns the offset of the first one that is incomplete or must wait. */
  const handleFrames = (bytes: Uint8Array, from: number, to: number): number => {
    let at = from
    while (to - at >= lengthBytes && !isHeld()) {
      const length = intAt(bytes, at)
      if (length < 0 || length > bytesMax) {
        refused(length, bytes.subarray(at + lengthBytes, to))
        return to
      }
      const next = at + lengthBytes + length
      if (next > to || !frame(bytes, at + lengthBytes, next)) return at
      at = next
    }
    return at
  }

  const drop = (): void => {
    space = noBytes
    start = 0
    end = 0
    unfinished = 0
  }

  const missing = (): number => {
    const length = end - start < lengthBytes ? -1 : intAt(space, start)
    return length < 0 || length > bytesMax ? 0 : Math.max(start + lengthBytes + length - end, 0)
  }

  const moveTo = (other: Uint8Array): void => {
    other.set(space.subarray(start, end))
    space = other
    unfinished = Math.max(unfinished - start, 0)
    end -= start
    start = 0
  }

  const release = (): void => {
    const bytes = space
    const at = handleFrames(bytes, start, end)
    // Nothing is left if a call of `frame` or `refused` has called `drop`.
    if (space !== bytes) return
    start = at
    if (start === end) drop()
    // The beginning of a request must not keep the memory of a large one before it.
    else if (4 * (end - start) < space.length) moveTo(allocated(end - start))
  }

  const keep = (bytes: Uint8Array, count: number): void => {
    const waiting = end - start
    if (end + count > space.length) {
      // The size doubles, so that a long frame that arrives in many small parts is not copied for each part.
      const lacking = missing()
      const bytesMost = waiting === 0 || lacking > 0 ? waiting + Math.max(lacking, count) : Number.POSITIVE_INFINITY
      moveTo(allocated(Math.min(2 * (waiting + count), bytesMost)))
    }
    space.set(bytes.subarray(0, count), end)
    end += count
  }

  /**
   * Looks for new complete frames, and returns true if there are any. Stops at an invalid length. The length is reported later, after the
   * frames before it were handled.
   */
  const findCompleteFrames = (): boolean => {
    const before = Math.max(unfinished, start)
    unfinished = before
    while (end - unfinished >= lengthBytes) {
      const length = intAt(space, unfinished)
      if (length < 0 || length > bytesMax || unfinished + lengthBytes + length > end) break
      unfinished += lengthBytes + length
    }
    return unfinished > before
  }

  return {
    arrived: (bytes, count) => {
      if (start !== end) {
        keep(bytes, count)
        return release()
      }
      const at = handleFrames(bytes, 0, count)
      if (at === count) return
      space = allocated(count - at)
      space.set(bytes.subarray(at, count))
      end = space.length
    },
    keep: (bytes, count) => {
      keep(bytes, count)
      return findCompleteFrames()
    },
    release,
    length: () => end - start,
    memoryBytes: () => space.length,
    missing,
    drop,
  }
}
