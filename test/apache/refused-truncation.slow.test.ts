/** A voter that cannot truncate its log, and without which Apache's leader has no quorum. */
import { expect, it } from "vitest"
import type { Zxid } from "../../src/base/zxid.ts"
import { newFolder, openIn, txn } from "../server/disk/folder.ts"
import { writePast } from "../server/running.ts"
import { ensembleOf } from "./ensemble.ts"

const zxidOf = (counter: number): Zxid => ({ epoch: 1, counter })

it("gets a snapshot from Apache's leader, although the third voter is not running", async (context) => {
  const three = await ensembleOf(context, { 1: "zoocheck", 2: "Apache", 3: "Apache" }, { first: [] })
  await writePast(three.place(2).dataDir, { currentEpoch: 2, acceptedEpoch: 2, zxids: [1, 2, 3].map(zxidOf) })
  // The only snapshot of server 1 contains transaction 4, which server 2 does not have.
  const source = await openIn(newFolder())
  for (const counter of [1, 2, 3, 4]) source.deliver(txn(counter), true)
  const database = await openIn(three.place(1).dataDir)
  database.submit({ _tag: "WriteAcceptedEpoch", epoch: 1 })
  database.submit({ _tag: "InstallSnapshot", zxid: zxidOf(4), content: source.state() })
  database.submit({ _tag: "WriteCurrentEpoch", epoch: 1 })
  await database.results.until((results) => results.length === 3)
  await database.close()

  three.start(2, 1)
  expect(await three.untilServing("server 1 returns for a snapshot")).toBe(2)
  expect(three.process(1).output()).toContain("the leader must send a snapshot")
})
