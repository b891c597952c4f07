/** Recovery, truncation and purging also terminate for directories with arbitrary content, and their errors name the damaged file. */
import fc from "fast-check"
import { describe, expect, it } from "vitest"
import { parse } from "../../../src/base/zxid.ts"
import { directoryOf, oneDirectory, refusalText } from "../../../src/store/storage/directory.ts"
import { endMark, entryHeadBytes, headerBytes, logHeader } from "../../../src/store/storage/log-entry.ts"
import { scanLog } from "../../../src/store/storage/log-scan.ts"
import { purge } from "../../../src/store/storage/purge.ts"
import { truncate } from "../../../src/store/storage/truncation.ts"
import { filesIn, gunzip, recoverFrom, withFiles } from "./recorded-directories.ts"

const standalone = filesIn("standalone-data")

const names = [
  "log.1",
  "log.26",
  "log.49",
  "log.68",
  "log.84",
  "log.ffffffffffffffff",
  "snapshot.0",
  "snapshot.66",
  "snapshot.66.gz",
  "snapshot.66.snappy",
  "snapshot.99",
]
const others = [
  "acceptedEpoch",
  "currentEpoch",
  "acceptedEpoch.tmp",
  "replacing-66",
  "replacing-99",
  "snapshot-66.tmp",
  "log.zz",
  "snapshot.",
  "x",
]

/** Random bytes, random bytes after a valid header, or a real file with a changed byte. */
const content = fc.oneof(
  fc.uint8Array({ maxLength: 300 }),
  fc.uint8Array({ maxLength: 300 }).map((bytes) => Uint8Array.from([...logHeader(), ...bytes])),
  fc
    .uint8Array({ maxLength: 300 })
    .map((bytes) => Uint8Array.from([0x5a, 0x4b, 0x53, 0x4e, 0, 0, 0, 2, 255, 255, 255, 255, 255, 255, 255, 255, ...bytes])),
  fc.tuple(fc.constantFrom(...standalone.values()), fc.nat(3000), fc.integer({ min: 1, max: 255 })).map(([bytes, at, change]) => {
    const copy = bytes.slice(0, 3500)
    copy[at % copy.length] = (copy[at % copy.length] ?? 0) ^ change
    return copy
  }),
)

const directory = fc
  .array(fc.tuple(fc.constantFrom(...names, ...others), content), { maxLength: 5 })
  .map((changes) => withFiles(standalone, Object.fromEntries(changes)))

describe("a data directory with arbitrary files", () => {
  it("is recovered, or rejected with a file, a reason and a remedy", () => {
    fc.assert(
      fc.property(directory, (files) => {
        const found = recoverFrom(files)
        if (found._tag === "Refused") expect(refusalText(found)).toMatch(/^[\w.-]+(, offset \d+)?(, record \d+)?: .{10,}; .{5,}$/s)
        else expect([...found.steps].length).toBeGreaterThan(0)
      }),
      { numRuns: 100 },
    )
  })

  it("can be truncated and purged, which removes only logs and snapshots", () => {
    fc.assert(
      fc.property(directory, fc.constantFrom("0x0", "0x20", "0x48", "0x70", "0x83", "0x100000000"), (files, text) => {
        const folder = oneDirectory(directoryOf(files))
        const cut = truncate(folder, parse(text) ?? expect.fail(text), gunzip)
        if (cut._tag === "Unreachable") expect(cut.what.length).toBeGreaterThan(10)
        const removed = purge({ data: folder.data.names, log: folder.log.names }, 3, () => true).flatMap((step) =>
          step._tag === "Unlink" ? [step.file.name] : [],
        )
        expect(removed.every((name) => /^(?:log|snapshot)\./.test(name))).toBe(true)
      }),
      { numRuns: 50 },
    )
  })
})

describe("a log that is constructed to be slow to scan", () => {
  it("is reported as damaged after a limited number of passes", () => {
    // Every position looks like an entry whose length reaches to the last byte.
    const bytes = new Uint8Array(4 << 20)
    bytes.set(logHeader())
    const view = new DataView(bytes.buffer)
    for (let at = headerBytes; at + entryHeadBytes < bytes.length - 64; at += entryHeadBytes)
      view.setInt32(at + 8, bytes.length - at - entryHeadBytes - 1)
    bytes[bytes.length - 1] = endMark
    view.setInt32(headerBytes + 8, 0x7fff_0000)
    const end = scanLog(bytes, () => true)
    expect([end.offset, end.why._tag]).toEqual([headerBytes, "Damaged"])
  })
})
