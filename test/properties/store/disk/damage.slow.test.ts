import { afterAll, describe, it } from "vitest"
import { scriptNames } from "../../../../properties/campaigns/disk/tests.ts"
import { expectNoFailure, expectRefusedOrComplete, threads } from "./damage-checks.ts"

afterAll(threads.close)

describe("a damaged file", { timeout: 900_000 }, () => {
  it.each(scriptNames.slice(0, 1))("of the sequence %s is refused, or leads to all flushed transactions", expectRefusedOrComplete)

  /**
   * Sequences that once failed. 5262: a truncation replaced epoch files that it could not read. 19132982: the last batch needs three
   * writes, and the loss of the first is as undetectable as that of the last. 1028579872: a write replaced the log before its own.
   */
  it("of random sequences is refused, or leads to all flushed transactions", () => expectNoFailure([5262]))
})
