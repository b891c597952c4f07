/** A server that returns is synchronized by a leader of the other implementation, by DIFF, TRUNC or SNAP. */
import { describe, it } from "vitest"
import { expectLastTransactionKept, expectTruncAndDiff, pairs } from "./catching-up.ts"

describe("a server that returns to a leader of another implementation", () => {
  it.for(pairs)(
    "removes uncommitted transactions by TRUNC, and gets missing ones by DIFF: %s, led by %s",
    { timeout: 900_000 },
    expectTruncAndDiff,
  )

  it.for(pairs)(
    "leads again, and a later leader has its last transaction for a server that was away: %s, led by %s",
    { timeout: 900_000 },
    expectLastTransactionKept,
  )
})
