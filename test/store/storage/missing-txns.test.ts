/** The part of a leader's log that a learner lacks. */
import { describe, expect, it } from "vitest"
import type { Zxid } from "../../../src/base/zxid.ts"
import { logName, readFiles, snapshotName } from "../../../src/store/storage/directory.ts"
import { headerBytes, linkOf, logHeader, writeEntry } from "../../../src/store/storage/log-entry.ts"
import { missingTxns } from "../../../src/store/storage/window.ts"
import { createOf } from "../../server/disk/folder.ts"

const zxid = (epoch: number, counter: number): Zxid => ({ epoch, counter })
const bytesOf = (one: Zxid): Uint8Array => createOf(one, `/n${one.epoch}-${one.counter}`).payload as Uint8Array

/** The files of a log, each with these transactions. */
const filesWith = (...logs: readonly (readonly Zxid[])[]): ReadonlyMap<string, Uint8Array> =>
  new Map(
    logs.map((zxids) => {
      const bytes = new Uint8Array(10_000)
      bytes.set(logHeader(0))
      zxids.reduce((at, one) => writeEntry(bytes, at, bytesOf(one)), headerBytes)
      return [logName(zxids[0] ?? zxid(0, 0)), bytes]
    }),
  )

const missing = (files: ReadonlyMap<string, Uint8Array>, learner: Zxid, bytesMax = 10_000): readonly string[] | undefined => {
  const read = (name: string) => files.get(name) ?? { unreadable: "ENOENT" }
  const folder = { names: [...files.keys()], read }
  const txns = readFiles({ data: folder, log: folder }, missingTxns({ data: folder, log: folder }, learner, bytesMax))
  for (const { zxid: one, bytes } of txns ?? []) expect(bytes).toEqual(bytesOf(one))
  return txns?.map(({ zxid: { epoch, counter } }) => `${epoch}.${counter}`)
}

describe("the transactions that a learner lacks", () => {
  const files = filesWith([zxid(1, 1), zxid(1, 2)], [zxid(1, 3), zxid(1, 4)], [zxid(2, 1)])

  it("begin with the learner's last one, or with the one before it, across files and epochs", () => {
    expect(missing(files, zxid(1, 2))).toEqual(["1.2", "1.3", "1.4", "2.1"])
    expect(missing(files, zxid(1, 4))).toEqual(["1.4", "2.1"])
    expect(missing(files, zxid(1, 9))).toEqual(["1.4", "2.1"])
  })

  it("are unknown if the log does not reach back to the learner, has a gap after it, or contains too much", () => {
    expect(missing(filesWith([zxid(1, 3)]), zxid(1, 2))).toBeUndefined()
    expect(missing(filesWith([zxid(1, 1), zxid(1, 2)], [zxid(1, 7)]), zxid(1, 2))).toBeUndefined()
    expect(missing(files, zxid(1, 2), 3 * bytesOf(zxid(1, 1)).length)).toBeUndefined()
    expect(missing(new Map(), zxid(1, 2))).toBeUndefined()
  })

  it("are unknown if a received snapshot hides a gap between two epochs", () => {
    const logs = filesWith([zxid(1, 1), zxid(1, 2)], [zxid(3, 1)])
    expect(missing(logs, zxid(1, 2))).toEqual(["1.2", "3.1"])
    const before = new Map(logs).set(snapshotName(zxid(1, 2)), new Uint8Array())
    expect(missing(before, zxid(1, 2))).toEqual(["1.2", "3.1"])
    for (const label of [zxid(1, 4), zxid(2, 7)])
      expect(missing(new Map(logs).set(snapshotName(label), new Uint8Array()), zxid(1, 2))).toBeUndefined()
  })

  it("are unknown if a log was lost or damaged at the end of an epoch", () => {
    const linked = (last: Zxid) => {
      const logs = filesWith([zxid(1, 1), zxid(1, 2)], [zxid(2, 1)])
      logs.get(logName(zxid(2, 1)))?.set(logHeader(linkOf(last)))
      return logs
    }
    expect(missing(linked(zxid(1, 2)), zxid(1, 1))).toEqual(["1.1", "1.2", "2.1"])
    expect(missing(linked(zxid(1, 4)), zxid(1, 1))).toBeUndefined()
    // In the other cases, the leader would continue with the transactions in its memory, which can begin with 2.1.
    const lost = new Map(filesWith([zxid(1, 1), zxid(1, 2)])).set(snapshotName(zxid(2, 7)), new Uint8Array())
    expect(missing(lost, zxid(1, 1))).toBeUndefined()
    const damaged = filesWith([zxid(1, 1), zxid(1, 2), zxid(2, 1)])
    damaged.get(logName(zxid(1, 1)))?.set([0xff], headerBytes + bytesOf(zxid(1, 1)).length + 30)
    expect(missing(damaged, zxid(1, 1))).toBeUndefined()
  })

  it("end before an entry that is still being written", () => {
    const [name = "", bytes = new Uint8Array()] = [...files].at(1) ?? []
    const cut = new Map([...files].slice(0, 2)).set(name, bytes.slice(0, headerBytes + bytesOf(zxid(1, 3)).length + 20))
    expect(missing(cut, zxid(1, 1))).toEqual(["1.1", "1.2", "1.3"])
  })
})
