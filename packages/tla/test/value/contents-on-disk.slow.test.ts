/** Tests that values keep their numbers while the oldest contents are on a disk. */
import { expect, it } from "vitest"
import type { Disk } from "../../src/store/row-store.ts"
import { makeSet, makeTuple, toText } from "../../src/value/runtime.ts"
import { ValueTable } from "../../src/value/value-table.ts"
import type { Value } from "../../src/value/value.ts"

/** A disk in the memory, which counts its numbers. */
const memoryDisk = (): Disk & { readonly written: () => number } => {
  let numbers = new Int32Array(1 << 23)
  let end = 0
  return {
    written: () => end,
    write: (written) => {
      if (end + written.length > numbers.length) {
        const larger = new Int32Array(2 * (end + written.length))
        larger.set(numbers)
        numbers = larger
      }
      numbers.set(written, end)
      end += written.length
      return end - written.length
    },
    read: (position, into) => into.set(numbers.subarray(position, position + into.length)),
  }
}

it("finds and restores values whose contents are on the disk", () => {
  const table = new ValueTable()
  const disk = memoryDisk()
  table.useDisk({ disk, bytes: 0 })
  const valueOf = (i: number): Value =>
    i % 3 === 0 ? makeSet([i, i + 1, i + 2]) : makeTuple([i, i + 1, i + 2, i + 3, i + 4, i + 5, i + 6, i + 7, makeTuple([i, "x".length])])
  const count = 700_000
  const numbers = Int32Array.from({ length: count }, (_, i) => table.encode(valueOf(i)))
  expect(disk.written()).toBeGreaterThan(1_000_000)
  table.releaseAll()
  for (let i = 0; i < count; i += 997) {
    expect(table.encode(valueOf(i))).toBe(numbers[i])
    expect(toText(table.decode(numbers[i]!))).toBe(toText(valueOf(i)))
    expect(table.partCount(numbers[i]!)).toBe(i % 3 === 0 ? 3 : 9)
  }
  // New values still get new numbers.
  expect(new Set([...numbers, table.encode(valueOf(count))]).size).toBe(count + 1)
})
