/** A server that returns catches up by SNAP, and also with a later release of Apache ZooKeeper. */
import { rmSync } from "node:fs"
import { join } from "node:path"
import { describe, it } from "vitest"
import { makeTail } from "./histories.ts"
import { away, ended, expectLastTransactionKept, expectTruncAndDiff, type Pair, pairs, restart, started } from "./catching-up.ts"

const laterPairs: readonly Pair[] = [
  ["zoocheck", "later Apache"],
  ["later Apache", "zoocheck"],
  ["Apache", "later Apache"],
  ["later Apache", "Apache"],
]

describe("a server that returns to a leader of another implementation", () => {
  it.for(laterPairs)(
    "removes uncommitted transactions by TRUNC, and gets missing ones by DIFF: %s, led by %s",
    { timeout: 900_000 },
    expectTruncAndDiff,
  )

  it.for(laterPairs)(
    "leads again, and a later leader has its last transaction for a server that was away: %s, led by %s",
    { timeout: 900_000 },
    expectLastTransactionKept,
  )

  it.for([...pairs, ...laterPairs])(
    "gets a snapshot if its history has diverged or its disk is empty: %s, led by %s",
    { timeout: 900_000 },
    async ([kind, other], context) => {
      const { ensemble, history } = await started(context, kind, other)
      await makeTail(ensemble, history, away)
      await history.write(await ensemble.untilServing("two serve"), 5)
      await restart(ensemble, history, "SNAP")
      await ensemble.kill(away)
      rmSync(join(ensemble.place(away).dataDir, "version-2"), { recursive: true })
      await history.write(await ensemble.untilServing("two serve"), 20)
      await restart(ensemble, history, "SNAP")
      await ended(ensemble)
    },
  )
})
