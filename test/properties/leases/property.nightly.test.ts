/** Generated runs reach every coverage point, and the specification refuses the runs of mutants. */
import { afterAll, expect, it } from "vitest"
import { situations, timelineOf } from "../../../properties/campaigns/leases/report.ts"
import { correct, expectAllowed, searchOf } from "./search.ts"

afterAll(correct.close)

it("allows the runs of the servers, and a seed repeats its run", () => expectAllowed(150, Object.keys(situations)))

it.each<readonly [mutant: string, property: string]>([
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
])("the mutant %s violates %s", async (mutant, only) => {
  const found = await (await searchOf(mutant, { only }))(2000)
  expect(found?.property).toBe(only)
  expect(found!.run.explain()).not.toEqual([])
  expect(timelineOf(found!.run).join("\n")).toContain("epoch 1 is established")
})
