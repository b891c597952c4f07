/** The set of logged transactions stays fast if the logs of a damaged or hostile directory are not in order. */
import fc from "fast-check"
import { expect, it } from "vitest"
import { logsIn } from "../../../src/store/storage/directory.ts"
import { firstOf, LoggedTxns } from "../../../src/store/storage/logged-txns.ts"

const [log] = logsIn(["log.1"])
if (log === undefined) throw new Error("log.1 is a log")

it("contains the transactions that were added in any order, sorted by zxid", () => {
  const counters = fc.uniqueArray(fc.integer({ min: 1, max: 100_000 }), { minLength: 1000, maxLength: 3000, size: "max" })
  const property = fc.property(counters, (added) => {
    const txns = new LoggedTxns()
    // Adjacent counters are in different epochs, so that each transaction is a run of its own.
    for (const counter of added) txns.add(log, counter % 2, counter, -counter)
    for (const counter of added) expect(txns.hashAt(counter % 2, counter)).toBe(-counter)
    expect(txns.has(0, 100_001)).toBe(false)
    const sorted = added.toSorted((one, other) => (one % 2) - (other % 2) || one - other)
    expect(txns.runs.map((run) => firstOf(run).counter)).toEqual(sorted)
  })
  fc.assert(property, { numRuns: 5 })
})

it("adds many transactions in descending order without moving all others for each of them", () => {
  const txns = new LoggedTxns()
  const count = 300_000
  for (let counter = count; counter > 0; counter -= 1) txns.add(log, 1, counter, counter)
  expect(txns.runs).toHaveLength(count)
  expect([1, count / 2, count, count + 1].map((counter) => txns.hashAt(1, counter))).toEqual([1, count / 2, count, undefined])
})
