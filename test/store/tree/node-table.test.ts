import { describe, expect, it } from "vitest"
import { allocate, emptyHeap, fill } from "../../../src/store/tree/byte-heap.ts"
import { emptyTable, enter, find, freeRow, remove, allocateRow } from "../../../src/store/tree/node-table.ts"
import * as Row from "../../../src/store/tree/row.ts"

describe("rows of the node table", () => {
  it("keep their values while the table grows", () => {
    const table = emptyTable()
    const rows = Array.from({ length: 150_000 }, (_, index) => {
      const row = allocateRow(table)
      table.rows[row + Row.czxid] = index
      table.rows[row + Row.generation] = -index
      return row
    })
    const wrong = rows.filter((row, index) => table.rows[row + Row.czxid] !== index || table.rows[row + Row.generation] !== -index)
    expect(wrong).toEqual([])
    expect(table.rows.length).toBeLessThan(1.2 * rows.length * Row.width)
  })

  it("detach no buffer when they grow, which would discard the optimized code of the process", () => {
    const table = emptyTable()
    const arrays = new Set<Int32Array>()
    for (let count = 0; count < 150_000; count += 1) {
      allocateRow(table)
      arrays.add(table.rows)
    }
    expect(table.memory).toBeDefined()
    expect([...arrays].filter(({ length }) => length === 0).length).toBe(0)
  })

  it("are cleared and get a new generation when they are reused", () => {
    const table = emptyTable()
    const given = Array.from({ length: 100 }, () => allocateRow(table))
    for (const row of given) {
      table.rows.fill(7, row, row + Row.width)
      freeRow(table, row)
    }
    const again = given.map(() => allocateRow(table))
    expect(new Set(again)).toEqual(new Set(given))
    for (const row of again)
      expect([...table.rows.subarray(row, row + Row.width)]).toEqual(Array(Row.width).fill(0).with(Row.generation, 8))
  })
})

describe("the hash table of paths", () => {
  /** Inserts nodes with these hashes, removes every third one, and returns those for which the table gives a wrong result. */
  const lost = (hashes: readonly number[]): readonly number[] => {
    const table = emptyTable()
    const heap = emptyHeap()
    const paths = new Uint8Array(Int32Array.from(hashes.keys()).buffer)
    const rows = hashes.map((hash, index) => {
      const row = allocateRow(table)
      const address = allocate(heap, 4)
      fill(heap, address, 0, paths, 4 * index, 4 * index + 4)
      table.rows[row + Row.pathCrc] = hash
      table.rows[row + Row.block] = address
      table.rows[row + Row.pathLength] = 4
      enter(table, row)
      return row
    })
    for (const [index, row] of rows.entries()) if (index % 3 === 0) remove(table, row)
    expect(table.count).toBe(Math.floor((2 * hashes.length) / 3))
    return rows.flatMap((row, index) => {
      const expected = index % 3 === 0 ? Row.none : row
      return find(table, heap, hashes[index] as number, paths, 4 * index, 4 * index + 4) === expected ? [] : [index]
    })
  }

  it("finds each node after many splits of its segments", () => {
    expect(lost(Array.from({ length: 150_000 }, (_, index) => Math.imul(index, 0x9e37_79b1)))).toEqual([])
  })

  it("finds each node if hashes are equal in more bits than segments distinguish", () => {
    expect(lost(Array.from({ length: 60_000 }, (_, index) => (index << 16) | 0x1234))).toEqual([])
  })
})
