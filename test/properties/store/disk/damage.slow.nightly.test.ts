import { afterAll, describe, expect, it } from "vitest"
import { type Damaged, damages } from "../../../../properties/worlds/disk/damage.ts"
import { run, scriptNames, type Test, testers } from "../../../../properties/campaigns/disk/main.ts"
import { operationText, randomScript } from "../../../../properties/worlds/disk/script.ts"
import { deep, isNightly, nightly, sampled } from "../../../deep.ts"

const threads = testers(isNightly ? 2 : 1)
afterAll(threads.close)

const damaged = async (script: Test["script"], seed = 1): Promise<Damaged> =>
  (await run(threads, { kind: "damage", script, seed })) as Damaged

describe("a damaged file", { timeout: 900_000 }, () => {
  const names = isNightly ? sampled(scriptNames, 5) : scriptNames.slice(0, 1)

  it.each(names)("of the sequence %s is refused, or leads to all flushed transactions", async (name) => {
    const { tried, failure } = await damaged(name)
    expect(failure).toBeUndefined()
    for (const kind of damages) {
      expect(tried[kind].all).toBeGreaterThan(0)
      expect(tried[kind].refused).toBeGreaterThan(0)
    }
    // Only the last batch and the epochs can go wrong unseen, and bits that rot in a log never do.
    expect(tried["bit rot"].unseen).toBeLessThanOrEqual(3)
    expect(tried["read error"].unseen).toBe(0)
    expect(tried["disk error"].unseen).toBe(0)
  })

  it.each(nightly(["shortened", 194701], ["random", 5514]))("brings nothing truncated back: %s", async (script, seed) => {
    expect((await damaged(script, seed)).failure).toBeUndefined()
  })

  /**
   * Sequences that once failed. 5262: a truncation replaced epoch files that it could not read. 19132982: the last batch needs three
   * writes, and the loss of the first is as undetectable as that of the last. 1028579872: a write replaced the log before its own.
   */
  const kept = [5262, ...nightly(19132982, 1028579872), ...deep(32, 79, 117, 714, 788)]

  it("of random sequences is refused, or leads to all flushed transactions", async () => {
    const seeds = [...kept, ...deep(...Array.from({ length: 12 }, (_, index) => index + 1))]
    const results = seeds.map(async (seed) => ({ seed, ...(await damaged("random", seed)) }))
    for (const { seed, failure } of await Promise.all(results))
      expect({ seed, script: failure === undefined ? [] : randomScript(seed).map(operationText), failure }).toEqual({ seed, script: [] })
  })
})
