import { type Pool, poolOf } from "../../src/store/tree/pool.ts"

/** An empty pool, by default one that no test fills. */
export const poolWith = (bytesMax = 2 ** 36, reserveBytes = 0): Pool =>
  poolOf({ bytesMax, reserveBytes, heapBytesMax: 2 ** 36, freeBytesMin: 0 })

/** A pool that refuses no growth, and always has this much free memory. */
export const poolWithFree = (freeBytesMin: number): Pool =>
  poolOf({ bytesMax: 1, reserveBytes: -(2 ** 36), heapBytesMax: 2 ** 36, freeBytesMin })
