/** Each implementation can start with the data directory of the other one, even after a kill, and in both directions. */
import { readdirSync, readFileSync, rmSync, truncateSync } from "node:fs"
import { join } from "node:path"
import { describe, expect, it } from "vitest"
import { logsIn } from "../../src/store/storage/directory.ts"
import { scanLog } from "../../src/store/storage/log-scan.ts"
import { recovered } from "./data-directory.ts"
import { ensembleOf } from "./ensemble.ts"
import { writeHistoryOf } from "./writes.ts"
import { copyOf, expectUsableByBoth, startedWithApache } from "./directory-exchange.ts"

/** Truncates the newest log in the middle of its last entry, like a power loss. */
const tear = (dataDir: string): void => {
  const folder = join(dataDir, "version-2")
  const { name } = logsIn(readdirSync(folder)).at(-1) ?? expect.fail("there is no log")
  const bytes = new Uint8Array(readFileSync(join(folder, name)))
  let last = 0
  const { offset } = scanLog(bytes, (_high, _low, from) => {
    last = from
    return true
  })
  truncateSync(join(folder, name), Math.floor((last + offset) / 2))
}

describe("a data directory of zoocheck", () => {
  it(
    "can be used by Apache's server after a kill, with an incomplete last entry, and after SNAP",
    { timeout: 900_000 },
    async (context) => {
      const ensemble = await ensembleOf(context, { 1: "zoocheck", 2: "zoocheck", 3: "zoocheck" })
      const history = writeHistoryOf(ensemble)
      await history.write(await ensemble.untilServing("a leader"), 30)
      const replaced = 1
      await ensemble.kill(replaced)
      rmSync(join(ensemble.place(replaced).dataDir, "version-2"), { recursive: true })
      ensemble.start(replaced)
      const leader = await ensemble.untilServing("all serve")
      await history.write(leader, 10)
      await history.check("before the end")
      const stream = await history.stream(leader)
      await ensemble.until("some writes are acknowledged", async () => (await stream.count()) >= 5)
      await ensemble.kill(...ensemble.running())
      await stream.end()

      // A write is committed when two servers have logged it.
      const copies = new Map<string, number>()
      for (const id of [1, 2, 3]) {
        const { dataDir } = ensemble.place(id)
        const found = recovered(dataDir)
        expect(await startedWithApache(context, dataDir)).toEqual(found.nodes)
        for (const { path, data } of found.nodes)
          if (Buffer.from(history.texts.get(path) ?? "\n").toString("base64") === data) copies.set(path, (copies.get(path) ?? 0) + 1)
      }
      expect([...history.texts.keys()].filter((path) => (copies.get(path) ?? 0) < 2)).toEqual([])
      expect(readdirSync(join(ensemble.place(replaced).dataDir, "version-2")).some((name) => /^snapshot\.[1-9a-f]/.test(name))).toBe(true)

      const torn = copyOf(ensemble.place(2).dataDir)
      const whole = recovered(torn)
      tear(torn)
      const found = recovered(torn)
      expect(found.nodes.length).toBe(whole.nodes.length - 1)
      expect(found.notes.join()).toMatch(/being written when the server crashed/)
      expect(await startedWithApache(context, torn)).toEqual(found.nodes)
    },
  )
})

describe("a data directory of Apache's server", () => {
  it.for<string>([""])(
    "can be used by zoocheck and again by Apache, with the snapshot compression %j",
    { timeout: 900_000 },
    expectUsableByBoth,
  )
})
