import { describe, expect, it } from "vitest"
import { isMalformed } from "../../../src/wire/jute.ts"
import { decodeTxn, encodeTxn } from "../../../src/store/tree/txn-codec.ts"
import { directories, transactionsOf } from "./golden-data.ts"

const hexOf = (bytes: Uint8Array): string => Buffer.from(bytes).toString("hex")

describe("the transactions of a real server", () => {
  it.each(directories)("are decoded and encoded to the same bytes: %s", (directory) => {
    const transactions = transactionsOf(directory)
    expect(transactions.length).toBeGreaterThan(9)
    for (const bytes of transactions) {
      const record = decodeTxn(bytes)
      if (isMalformed(record)) throw new Error(`${record.field} at ${record.offset}: ${record.what}`)
      expect(record.rest).toHaveLength(0)
      expect(hexOf(encodeTxn(record))).toBe(hexOf(bytes))
    }
  })

  it("have every type except the one from before ZooKeeper 3.4", () => {
    const tags = new Set(
      directories.flatMap(transactionsOf).map((bytes) => {
        const record = decodeTxn(bytes)
        return isMalformed(record) ? "malformed" : record.txn._tag
      }),
    )
    expect([...tags].sort()).toEqual(
      "closeSession create create2 createContainer createSession createTTL delete deleteContainer error multi reconfig setACL setData".split(
        " ",
      ),
    )
  })
})
