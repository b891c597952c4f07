/**
 * Incremental reading. A decoder is a generator that yields a request when it needs more bytes. So the same decoder can read bytes in
 * memory, a snapshot that arrives on a connection, and a large file without blocking the event loop.
 */

/**
 * A generator that yields requests `R` for bytes and returns a result `A`. At the end of the input, the response to a request is
 * empty.
 */
export type Reading<A, R> = Generator<R, A, Uint8Array>

const noBytes = new Uint8Array(0)

/**
 * The loaded part of an input. `load` discards the bytes that the decoder has read, so that only a small part of the input is in
 * memory. The content of the previous `bytes` array stays unchanged, so the decoder can still use views of it.
 */
export class Input<R> {
  bytes: Uint8Array = noBytes
  view: DataView = new DataView(noBytes.buffer)
  /** The offset of `bytes` in the whole input. */
  offset = 0
  /** True after `load` has reached the end of the input. Then `bytes` contains the rest of the input. */
  isLast = false
  readonly #next: (offset: number) => Reading<Uint8Array, R>

  /** `next` returns some bytes from `offset` on, or an empty array at the end of the input. Each call continues after the previous one. */
  constructor(next: (offset: number) => Reading<Uint8Array, R>) {
    this.#next = next
  }

  /** Discards the bytes before position `at`. Then reads until `count` bytes are in memory, or until the end of the input. */
  *load(at: number, count: number): Reading<void, R> {
    if (at === 0 && (this.isLast || this.bytes.length >= count)) return
    const rest = this.bytes.subarray(at)
    const parts = rest.length === 0 ? [] : [rest]
    let { length } = rest
    this.offset += at
    while (!this.isLast && length < count) {
      const part = yield* this.#next(this.offset + length)
      if (part.length === 0) this.isLast = true
      else parts.push(part)
      length += part.length
    }
    const [only = noBytes] = parts
    this.bytes = parts.length < 2 ? only : joined(parts, length)
    this.view = new DataView(this.bytes.buffer, this.bytes.byteOffset, length)
  }
}

/** Concatenates arrays with this total length. */
export const joined = (parts: readonly Uint8Array[], length: number): Uint8Array => {
  const bytes = new Uint8Array(length)
  let at = 0
  for (const part of parts) {
    bytes.set(part, at)
    at += part.length
  }
  return bytes
}

/** An input that yields the request `requestAt(offset)` each time it needs more bytes. */
export const inputFrom = <R>(requestAt: (offset: number) => R): Input<R> =>
  new Input(function* (offset) {
    return yield requestAt(offset)
  })

/** Runs a reading generator. `answer` returns the bytes for each request. */
export const readWith = <A, R>(reading: Reading<A, R>, answer: (request: R) => Uint8Array): A => {
  let step = reading.next()
  while (step.done !== true) step = reading.next(answer(step.value))
  return step.value
}

/** Runs a reading generator on bytes in memory. */
export const readBytes = <A>(bytes: Uint8Array, read: (input: Input<number>) => Reading<A, number>): A =>
  readWith(read(inputFrom((offset) => offset)), (offset) => bytes.subarray(offset))
