/** The specification allows the generated runs of the servers, and refuses those of mutants. The tests of mutants search, so that they cannot get stale. */
import { readFileSync } from "node:fs"
import { afterAll, expect, it, onTestFinished } from "vitest"
import { readFindings } from "../../../properties/engine/corpus.ts"
import { falsify } from "../../../properties/engine/falsify.ts"
import { openJudge } from "../../../properties/campaigns/leases/judge.ts"
import { type Failure, type Finding, leasesProperty, program } from "../../../properties/campaigns/leases/property.ts"
import { situations, timelineOf } from "../../../properties/campaigns/leases/report.ts"
import type { Recording, Runs } from "../../../properties/campaigns/leases/run.ts"
import type { Scenario } from "../../../properties/campaigns/leases/scenarios.ts"
import { edited } from "../../../properties/worlds/mutants/edit.ts"
import { leasesMutants } from "../../../properties/worlds/mutants/leases.ts"
import { simulationThreads } from "../../../properties/worlds/server/loading/threads.ts"
import { isNightly, nightly } from "../../deep.ts"

const correct = simulationThreads<Runs>(program, 1)
afterAll(correct.close)

const searchOf = async (mutant: string | undefined, options: Parameters<typeof leasesProperty>[1]) => {
  const threads = mutant === undefined ? correct : simulationThreads<Runs>(program, 1, mutant)
  if (threads !== correct) onTestFinished(threads.close)
  const property = await leasesProperty(threads, options)
  return (runs: number) =>
    falsify<[Scenario], Failure>(
      () => property,
      { seed: 1, runs },
      () => ({ others: 0, attempts: 0 }),
    )
}

it("allows the runs of the servers, and a seed repeats its run", async () => {
  const recordings: Recording[] = []
  const search = await searchOf(undefined, { played: (recording) => void recordings.push(recording) })
  const found = await search(isNightly ? 150 : 5)
  expect(found && [found.path, found.property, ...found.run.explain()]).toBeUndefined()
  const expected = isNightly ? Object.keys(situations) : ["the replies are compared with the log"]
  expect(expected.filter((name) => !recordings.some(situations[name]!))).toEqual([])
  await search(1)
  expect(recordings.at(-1)).toEqual(recordings[0])
})

it.each(readFindings<Finding>("leases"))("allows the run $file of the corpus", async ({ finding: { scenario } }) => {
  const judge = await openJudge(undefined)
  expect((await judge(scenario, await correct.call("play", scenario)))?.explain()).toBeUndefined()
})

it("has mutants whose passages are in the source", () => {
  for (const edit of Object.values(leasesMutants).flatMap(({ edits }) => edits))
    expect(() => edited(edit, readFileSync(`src/${edit.file}`, "utf8"))).not.toThrow()
})

it.each<readonly [mutant: string, property: string]>(
  nightly(
    ["CommitOvertakesSync", "ReadPrecedesWrite"],
    ["LeaseFromAnswer", "FailOverTrace"],
    ["ReportNotRepeated", "FailOverTrace"],
    ["ProbeNotConfirmed", "FailOverTrace"],
    ["OpenRoundConfirms", "FailOverTrace"],
    ["RepeatsWithoutBarrier", "FailOverTrace"],
    ["ExpiresWithoutPoll", "FailOverTrace"],
    ["LateClientUnchecked", "FailOverTrace"],
    ["CheckOvertakesExpiry", "FailOverTrace"],
    ["EarlierCommitConfirms", "SyncIsLatest"],
    ["LearnerSyncUnconfirmed", "SyncIsLatest"],
    ["WriteMadeTwice", "WritesHappenOnce"],
    ["WriteNotRepeated", "RequestsAreAnswered"],
    ["HeldMissesEvent", "EventsShowLog"],
    ["LeaderTrustsRole", "SyncIsLatest"],
    ["ExpiresEarly", "BeliefIsTrue"],
    ["LeaseNeverLapses", "SilentSessionsEnd"],
    ["QuorumDraws", "IdAwaitsVoters"],
    ["LearnerDrawsId", "OneId"],
  ),
)("the mutant %s violates %s", async (mutant, only) => {
  const found = await (await searchOf(mutant, { only }))(2000)
  expect(found?.property).toBe(only)
  expect(found!.run.explain()).not.toEqual([])
  expect(timelineOf(found!.run).join("\n")).toContain("epoch 1 is established")
})
