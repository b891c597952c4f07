/** Apache ZooKeeper 3.9 logs a request that it cannot read with the zxid of the transaction before. */
import fc from "fast-check"
import { expect, it } from "vitest"
import { entryFrameBytes, entryHeadBytes, writeEntry, zxidOf } from "../../../src/store/storage/log-entry.ts"
import { scanLog } from "../../../src/store/storage/log-scan.ts"
import { encodeTxn } from "../../../src/store/tree/txn-codec.ts"
import { contentText } from "../tree/content-text.ts"
import { filesIn, recovered, withFiles } from "./recorded-directories.ts"

const folder = "standalone-data"

it("a failed request with the zxid of the transaction before it changes nothing", () => {
  const files = filesIn(folder)
  const logs = [...files.keys()].filter((name) => name.startsWith("log."))
  const whole = recovered(files)
  fc.assert(
    fc.property(fc.constantFrom(...logs), fc.nat(), (name, which) => {
      const log = files.get(name) ?? expect.fail(`there is no ${name}`)
      const ends: number[] = []
      const zxids: ReturnType<typeof zxidOf>[] = []
      scanLog(log, (_high, _low, from, to) => {
        ends.push(to + entryFrameBytes - entryHeadBytes)
        zxids.push(zxidOf(log.subarray(from, to)))
        return true
      })
      const at = which % ends.length
      const end = ends[at] ?? 0
      const header = { clientId: 1n, cxid: 7, zxid: zxids[at] ?? expect.fail("the log is empty"), time: 0n }
      const failed = encodeTxn({ header, txn: { _tag: "error", err: -5 }, digest: null, rest: new Uint8Array() })
      const longer = new Uint8Array(log.length + failed.length + entryFrameBytes)
      longer.set(log.subarray(0, end))
      longer.set(log.subarray(end), writeEntry(longer, end, failed))
      const found = recovered(withFiles(files, { [name]: longer }))
      expect([found.last, contentText(found.state.tree)]).toEqual([whole.last, contentText(whole.state.tree)])
    }),
  )
})
