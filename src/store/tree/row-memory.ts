/**
 * Memory for the rows of all nodes (`row.ts`). If it is large, it grows in place, without a copy. Copying a gigabyte would block the server
 * for seconds and need twice the memory. WebAssembly memory reserves addresses, so it can grow in place. Only one thread uses it, but it is
 * declared as shared: other memory detaches its buffer when it grows, and then V8 discards all optimized code that uses typed arrays.
 */

type Memory = { readonly buffer: SharedArrayBuffer; readonly grow: (pages: number) => number }
type MemoryOptions = { readonly initial: number; readonly maximum: number; readonly shared: true }

/** The global object WebAssembly. It is declared here, because `tools/build/tsconfig.core.json` includes only the types of the JavaScript language. */
declare const WebAssembly: { readonly Memory: new (options: MemoryOptions) => Memory } | undefined

/**
 * The rows and the WebAssembly memory that contains them. `memory` is undefined if `rows` is an ordinary array: for small trees, for rows
 * of more than 4 GiB, and where WebAssembly memory is not available.
 */
export type RowMemory = { rows: Int32Array; memory: Memory | undefined }

const numbersPerPage = 65_536 / 4

/** The maximum size of WebAssembly memory, 4 GiB, in pages. If the rows need more, they are copied into an ordinary array once. */
const pagesMax = 65_536

const newMemory = (pages: number): Memory | undefined => {
  if (typeof WebAssembly === "undefined") return undefined
  try {
    return new WebAssembly.Memory({ initial: pages, maximum: pagesMax, shared: true })
  } catch {
    // Reserving the addresses can fail, for example if the virtual memory of the process is limited.
    return undefined
  }
}

const growInPlace = (held: RowMemory, memory: Memory): boolean => {
  const pages = held.rows.length / numbersPerPage
  const more = Math.min(Math.ceil(pages / 8), pagesMax - pages)
  if (more === 0) return false
  try {
    memory.grow(more)
  } catch {
    return false
  }
  held.rows = new Int32Array(memory.buffer)
  return true
}

/** Allocates memory for more rows. Replaces the `rows` array; existing rows keep their indexes. */
export const growRows = (held: RowMemory, copiedNumbersMax: number): void => {
  const { rows, memory } = held
  if (memory !== undefined && growInPlace(held, memory)) return
  const length = 2 * rows.length
  held.memory = length > copiedNumbersMax && memory === undefined ? newMemory(Math.ceil(length / numbersPerPage)) : undefined
  const larger = held.memory === undefined ? new Int32Array(length) : new Int32Array(held.memory.buffer)
  larger.set(rows)
  held.rows = larger
}
