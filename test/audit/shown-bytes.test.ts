import { writeFileSync } from "node:fs"
import { join } from "node:path"
import { expect, it } from "vitest"
import { hexLines, withBytes } from "../../src/audit/data.ts"
import type { FindingReport } from "../../src/audit/report.ts"
import { nodeRandomness } from "../../src/platform/randomness.ts"
import { writeKeyList, writeTxnKey } from "../../src/store/tree/session-key.ts"
import { writerOf, written } from "../../src/wire/jute-writer.ts"
import { folder } from "../server/running.ts"

const encoded = (key: string, damagedAt: number): Uint8Array => {
  const writer = writerOf()
  writeTxnKey(writer, key)
  writeKeyList(writer, { key, exempt: new Set([5n]) })
  return written(writer).with(damagedAt, 0xff)
}

it.each([
  ["marker", 0],
  ["length", 7],
])("a finding shows no byte of a session key, even with a damaged %s", (_, damagedAt) => {
  const path = join(folder(), "log.1")
  const key = nodeRandomness.key()
  writeFileSync(path, encoded(key, damagedAt))
  const masked = encoded("*".repeat(key.length), damagedAt)
  for (const offset of masked.keys())
    expect(withBytes({ path, offset } as FindingReport).bytes).toBe(hexLines(masked.subarray(offset, offset + 64), offset))
})
