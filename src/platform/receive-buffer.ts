/** A buffer for received bytes that are not processed yet. */
export type ReceiveBuffer = {
  /** Returns the bytes in the buffer. They are valid until the next call of `append`. */
  readonly pending: () => Uint8Array
  readonly append: (bytes: Uint8Array) => void
  /** Removes the first `count` bytes. */
  readonly drop: (count: number) => void
}

/** Creates an empty buffer. Its size doubles when it is full, so that a message in many small parts is not copied for each part. */
export const receiveBuffer = (): ReceiveBuffer => {
  let space: Uint8Array = new Uint8Array(0)
  let start = 0
  let end = 0
  return {
    pending: () => space.subarray(start, end),
    append: (bytes) => {
      const waiting = end - start
      if (waiting === 0) {
        // Uses the given array without a copy. An incomplete message at its end is copied only when more bytes arrive.
        space = bytes
        start = 0
        end = bytes.length
        return
      }
      if (end + bytes.length > space.length) {
        const grown = new Uint8Array(2 * (waiting + bytes.length))
        grown.set(space.subarray(start, end))
        space = grown
        start = 0
        end = waiting
      }
      space.set(bytes, end)
      end += bytes.length
    },
    drop: (count) => {
      start += count
    },
  }
}
