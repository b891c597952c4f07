/** Learners with a leader of the other implementation, during writes. */
import { rmSync } from "node:fs"
import { join } from "node:path"
import { describe, expect, it } from "vitest"
import type { Client } from "./client.ts"
import { ensembleOf, type Kind } from "./ensemble.ts"
import { endAll } from "./remains.ts"
import { writeHistoryOf, clientOf } from "./writes.ts"

const rounds = 2

describe("an observer", () => {
  const observer = 3
  for (const [kind, other] of [
    ["zoocheck", "Apache"],
    ["Apache", "zoocheck"],
  ] as const satisfies readonly (readonly [Kind, Kind])[])
    // In the last round, the observer has lost its data.
    it(`of ${kind} gets all writes from voters of ${other}, even if it restarts during writes`, { timeout: 900_000 }, async (context) => {
      const ensemble = await ensembleOf(context, { 1: other, 2: other, [observer]: kind }, { observers: [observer] })
      const history = writeHistoryOf(ensemble)
      const leader = await ensemble.untilServing("all serve")
      if (kind === "Apache") expect((await ensemble.status(observer))?.role).toBe("observes")
      else expect(ensemble.process(observer).output()).toMatch(/server 3, observer, one of the 3 servers/)
      await history.write(leader, 10)
      await history.check("at the start")
      for (let round = 1; round <= rounds; round += 1) {
        const stream = await history.stream(leader)
        await ensemble.kill(observer)
        if (round === rounds) rmSync(join(ensemble.place(observer).dataDir, "version-2"), { recursive: true })
        const before = await stream.count()
        await ensemble.until("it misses something", async () => (await stream.count()) > before + 5)
        ensemble.start(observer)
        expect(await ensemble.untilServing("it is back")).toBe(leader)
        await stream.end()
        await history.check(`round ${round}`)
      }
      expect(history.unknown).toEqual(new Set())
      if (kind === "zoocheck") expect(ensemble.process(observer).output()).not.toMatch(/protocol violation|does not follow/)
      await endAll(ensemble)
    })
})

describe("a snapshot that Apache's leader sends during writes", () => {
  it("leads to a consistent tree in zoocheck", { timeout: 900_000 }, async (context) => {
    // Server 1 has the lowest id, so one of the others leads.
    const joining = 1
    const ensemble = await ensembleOf(context, { [joining]: "zoocheck", 2: "Apache", 3: "Apache" })
    const leader = await ensemble.untilServing("all serve")
    const clients: Client[] = []
    for (let number = 0; number < 4; number += 1) clients.push(await clientOf(ensemble, leader))
    await clients[0]?.ask("create", { path: "/many" })
    await clients[0]?.ask("fill", { prefix: "/many/", count: 15_000 })
    for (let round = 1; round <= rounds; round += 1) {
      await ensemble.kill(joining)
      rmSync(join(ensemble.place(joining).dataDir, "version-2"), { recursive: true })
      for (const [index, client] of clients.entries()) await client.ask("begin", { prefix: `/many/w${round}-${index}-` })
      ensemble.start(joining)
      await ensemble.untilServing("it is back")
      for (const client of clients) expect((await client.ask("end"))["unknown"]).toEqual([])
      expect(ensemble.process(joining).output()).toMatch(/synchronizes this server by SNAP/)
      expect(ensemble.process(joining).output()).not.toMatch(/lost its leader/)
      await ensemble.untilSame("all have it")
    }
    for (const client of clients) client.kill()
    await endAll(ensemble)
  })
})
