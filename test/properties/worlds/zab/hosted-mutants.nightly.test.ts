// Campaigns find the mutants of Zab also if the changed state machine runs as a subject.
import { describe, expect, it } from "vitest"
import { openSubject } from "../../../../properties/engine/subject/subject.ts"
import { type ZabMutantName, zabMutantNamed, zabMutantNames } from "../../../../properties/worlds/zab/mutants/zab.ts"
import { runSeedOf } from "../../../../properties/engine/run-seed.ts"
import { anySafety } from "../../../../properties/engine/conformance.ts"
import { protocol } from "../../../../properties/worlds/zab/world/world.ts"
import { moduleWith } from "../modules.ts"
import { zabRun } from "./runs.ts"

/** The mutants of the simulated disk and of the start are no faults of a state machine. */
const faulty = zabMutantNames.filter((name) => {
  const { decorate, breaks } = zabMutantNamed(name)
  return breaks !== undefined && decorate(protocol).disk === protocol.disk
})

/** These faults need committed transactions that are not applied yet. */
const appliesLater: ReadonlySet<ZabMutantName> = new Set(["SnapLabelAhead", "SnapSkipsQueue"])

/** The faults of a learner. */
const ofLearners = [
  "EpochAtUptodate",
  "FollowsEarlierEpoch",
  "KeepPartialSnap",
  "AckBeforeLog",
  "AckBeforeFlush",
  "AckBeforeApply",
  "ApplyOnCommitInSync",
  "LoggerAcksInSync",
] as const

/** The number of runs until a subject violates an invariant. */
const runsUntilFound = async (part: "follower" | "zab", call: string): Promise<number> => {
  const { file } = await openSubject(moduleWith(part, call))
  // EpochBeforeHistory needs thousands of runs.
  for (let index = 0; index < 30_000; index++) {
    const { violated } = await zabRun(runSeedOf(1, index), { subject: file, only: anySafety })
    if (violated !== undefined) return index + 1
  }
  return Infinity
}

describe("a subject with an injected bug violates an invariant", () => {
  it.each(faulty)("as a Zab: %s", async (name) => {
    expect(await runsUntilFound("zab", `zabPart("${name}", ${appliesLater.has(name)})`)).toBeLessThan(Infinity)
  })

  it.each(ofLearners)("as a follower: %s", async (name) => {
    expect(await runsUntilFound("follower", `followerPart("${name}")`)).toBeLessThan(Infinity)
  })
})
