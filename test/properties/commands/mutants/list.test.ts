/** The list of mutants with the stored results of the checks. */
import { expect, it } from "vitest"
import { listings } from "../../../../properties/commands/mutants/list.ts"
import { linesOf } from "../../../../properties/engine/report/listing.ts"
import { machineMutantNames } from "../../../../properties/worlds/machine/mutants/all.ts"
import { deviations } from "../../../../properties/worlds/server/mutants/answers.ts"
import { sourceMutants } from "../../../../properties/worlds/server/mutants/sources.ts"
import { treeMutants } from "../../../../properties/worlds/server/mutants/tree.ts"

it("describes a fault, and the checks that find it", () => {
  expect(listings().flatMap((listing) => linesOf(listing, ["MarkerEarly"]))).toEqual([
    "",
    "Elections:",
    "",
    "MarkerEarly: a new leader reports the first zxid of its epoch before that epoch is established",
    "  reported as: ZOOKEEPER-790",
    "  model checking: mutant-marker-early: AdvertisedIsDurable, 4 steps",
    expect.stringMatching(/^ {2}exploration: mutant-marker-early: AdvertisedIsDurable, 4 steps, /),
    expect.stringMatching(/^ {2}campaign: AdvertisedIsDurable, \d+ steps, .* s \(--replay \d+ --path [\d:]+\)$/),
    "  trace validation: rejected at step 3 of 4, Finalize",
  ])
})

it("has a result for each fault", () => {
  const lines = listings().flatMap((listing) => linesOf(listing))
  expect(lines.length).toBeGreaterThan(500)
  expect(lines.filter((line) => /undefined|no model|not explored|not run/.test(line))).toEqual([])
})

it("has the mutants of the state machines, the sources, the tree and the answers", () => {
  const listed = listings().flatMap(({ rows }) => rows.map(([name]) => name))
  const all = [...machineMutantNames, ...Object.keys({ ...sourceMutants, ...treeMutants, ...deviations })]
  // This one is the state machine's name for Zab's CountObservers.
  expect(all.filter((name) => !listed.includes(name))).toEqual(["CountObserversInZab"])
})
