/**
 * The specification allows the packets of every simulated run of `src/zab`, and refuses those of faulty protocols. Some of these faults break
 * no rule for single packets.
 */
import { expect, it } from "vitest"
import type { ZabMutantName } from "../../../properties/mutants/zab.ts"
import { refusalOf } from "../../../src/audit/wire/observed-run.ts"
import { judgeRun, loadWireTrace } from "../../../src/cli/audit/specification.ts"
import { runs } from "../../deep.ts"
import { simulatedRun } from "./simulated-run.ts"

const specification = await loadWireTrace()

/** The verdict on a run, as text. */
const verdictOn = async (seed: number, mutant?: ZabMutantName): Promise<string> => {
  const { run, ensemble } = await simulatedRun(seed, mutant)
  const verdict = judgeRun(specification, run, ensemble)
  return verdict._tag === "Allowed" ? "allowed" : verdict._tag === "Refused" ? refusalOf(verdict).packet : verdict.reason
}

it("allows the specified protocol under faults", async () => {
  for (let seed = 1; seed <= runs(40); seed += 1) expect(await verdictOn(seed), `seed ${seed}`).toMatch(/^allowed$|is a quorum by itself/)
})

/** Faulty protocols that no rule for packets finds, with the seed of a run and the refused packet. */
const found: readonly (readonly [mutant: ZabMutantName, seed: number, packet: string])[] = [
  ["RangeMeansMember", 7, "DIFF 0x600000001"],
  ["EmptyWindowFromZero", 16, "NEWLEADER epoch 6"],
  ["SnapLabelAhead", 155, "ACKEPOCH currentEpoch 2, last 0x0"],
  ["DiffFromHoleyLog", 60, "PROPOSAL 0x800000001"],
  ["EpochBeforeHistory", 52, "TRUNC 0x200000005"],
]

it.each(found)("refuses the fault %s", async (mutant, seed, packet) => {
  expect(await verdictOn(seed, mutant)).toBe(packet)
})
