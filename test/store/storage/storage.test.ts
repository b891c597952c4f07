/** Checksums, file names and the scan of logs, with recorded and damaged files. */
import { deflateSync } from "node:zlib"
import { adler32 } from "../../../src/store/storage/adler32.ts"
import fc from "fast-check"
import { describe, expect, it } from "vitest"
import { equal, parse, type Zxid, zero } from "../../../src/base/zxid.ts"
import { logsAfter, logsIn, snapshotsIn } from "../../../src/store/storage/directory.ts"
import { type LogEnd, scanLog } from "../../../src/store/storage/log-scan.ts"
import { filesOf } from "./golden-data.ts"

const zxid = (text: string): Zxid => parse(text) ?? expect.fail(`${text} is no zxid`)

/** The zxids of the entries of a log, and the reason why the scan ended. */
const readLog = (bytes: Uint8Array): { readonly zxids: readonly Zxid[]; readonly end: LogEnd } => {
  const zxids: Zxid[] = []
  const end = scanLog(bytes, (epoch, counter) => zxids.push({ epoch, counter }) > 0)
  return { zxids, end }
}

const zxidsOf = (bytes: Uint8Array): readonly Zxid[] => {
  const { zxids, end } = readLog(bytes)
  return end.why._tag === "Damaged" ? expect.fail(`damaged at ${end.offset}: ${end.why.what}`) : zxids
}

describe("adler32", () => {
  it("returns known checksums, also for long input", () => {
    const bytes = new TextEncoder().encode("Wikipedia")
    expect(adler32(bytes, 0, bytes.length)).toBe(0x11e60398)
    expect(adler32(bytes, 0, 0)).toBe(1)
    const long = new Uint8Array(100_000).fill(255)
    let [a, b] = [1, 0]
    for (const byte of long) {
      a = (a + byte) % 65521
      b = (b + a) % 65521
    }
    expect(adler32(long, 0, long.length)).toBe(b * 65536 + a)
  })

  it("agrees with zlib for each length and position", () => {
    const bytes = Uint8Array.from({ length: 1300 }, (_, at) => Math.imul(at * at, 0x9e37_79b1) >>> 24).subarray(3)
    for (let to = 8; to < bytes.length; to++)
      expect(adler32(bytes, to % 7, to)).toBe(
        deflateSync(bytes.subarray(to % 7, to))
          .subarray(-4)
          .readUInt32BE(),
      )
  })
})

describe("names of logs and snapshots", () => {
  it("are sorted by zxid, not alphabetically", () => {
    const names = ["log.9", "log.10", "log.100000001", "log.ffffffff", "log.tmp", "log.", "acceptedEpoch", "snapshot.0"]
    expect(logsIn(names).map(({ name }) => name)).toEqual(["log.9", "log.10", "log.ffffffff", "log.100000001"])
    expect(snapshotsIn(["snapshot.9", "snapshot.10.gz", "snapshot.a.zip", "snapshot.100000000.snappy"])).toEqual([
      { name: "snapshot.100000000.snappy", zxid: { epoch: 1, counter: 0 }, compression: "snappy" },
      { name: "snapshot.10.gz", zxid: { epoch: 0, counter: 16 }, compression: "gz" },
      { name: "snapshot.9", zxid: { epoch: 0, counter: 9 }, compression: "none" },
    ])
  })

  it("select the logs that can contain transactions after a snapshot", () => {
    const logs = logsIn(["log.1", "log.10", "log.20"])
    const after = (text: string): readonly string[] => logsAfter(zxid(text), logs).map(({ name }) => name)
    expect(after("0x0")).toEqual(["log.1", "log.10", "log.20"])
    expect(after("0x15")).toEqual(["log.10", "log.20"])
    expect(after("0x20")).toEqual(["log.20"])
  })
})

describe("the scan of a log", () => {
  const whole = new Uint8Array(filesOf("stage-A/node3").get("log.100000001") ?? [])
  const all = zxidsOf(whole)
  /** The beginning of the padding. */
  const used = whole.findLastIndex((byte) => byte !== 0) + 1

  it("returns the complete entries of a truncated file", () => {
    for (let length = 0; length <= used; length += 7) {
      const found = zxidsOf(whole.subarray(0, length))
      expect(found.length).toBeLessThanOrEqual(all.length)
      expect(found.every((one, index) => equal(one, all[index] ?? zero))).toBe(true)
    }
    expect(zxidsOf(whole.subarray(0, used))).toEqual(all)
    expect(zxidsOf(whole.subarray(0, used - 1))).toEqual(all.slice(0, -1))
  })

  it("ends at a changed byte or before it", () => {
    fc.assert(
      fc.property(fc.nat(used - 1), fc.integer({ min: 1, max: 255 }), (at, change) => {
        const bytes = whole.slice()
        bytes[at] = (bytes[at] ?? 0) ^ change
        const { zxids, end } = readLog(bytes)
        // The version is ignored, and a changed durable mark does not hide entries.
        if (at >= 4 && at < 16) expect(zxids).toEqual(all)
        else if (end.why._tag === "Damaged") expect(end.offset).toBeLessThanOrEqual(at)
        else expect(zxids.length).toBeLessThan(all.length)
      }),
    )
  })

  it("finds no entries in random bytes", () => {
    fc.assert(
      fc.property(fc.uint8Array({ maxLength: 200 }), fc.boolean(), (bytes, begun) => {
        const file = begun ? Uint8Array.of(0x5a, 0x4b, 0x4c, 0x47, 0, 0, 0, 2, 0, 0, 0, 0, 0, 0, 0, 0, ...bytes) : bytes
        // Random bytes do not have a matching checksum.
        const { zxids, end } = readLog(file)
        expect([zxids, end.offset]).toEqual([[], begun ? 16 : 0])
      }),
    )
  })
})
