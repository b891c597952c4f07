/** Runs module ReconfigurationCore in the TLA+ engine. */
import { expect, it } from "vitest"
import { adopts, commits, establishes, type History, type Servers, type Step } from "../properties/worlds/zab/mutants/core-runs.ts"
import type { Edit } from "../../properties/engine/mutants/loader.ts"
import { changes, changingMutants, type ChangingRun } from "../properties/worlds/zab/mutants/reconfiguration-core.ts"
import { actionsOf, describeMutants, type Model, oracleFor, playIn, setOf, upTo } from "./playing.ts"

const config = `SPECIFICATION ChangingSpec
CONSTANTS Quorum <- VoterSets Config <- VoterSets ConfigOf <- LastVoters IsQuorumOf <- IsMajority Near <- MajoritiesMeet`

const modelFor = (voters: Servers): Model => ({ module: "RealChanges", config, constants: { FirstVoters: setOf(voters) } })

const play = (run: ChangingRun, edits?: readonly Edit[]) => playIn(modelFor(run.voters), run, edits)

it("the assumptions hold for histories with up to three transactions of two epochs, and all majorities of four servers", async () => {
  const txns = upTo(2).flatMap((epoch) => [upTo(3), upTo(4)].map((voters) => [epoch, voters] as const))
  const longer = (history: History): readonly History[] =>
    txns.filter(([epoch]) => epoch >= (history.at(-1)?.[0] ?? 0)).map((txn) => [...history, txn])
  const oracle = await oracleFor(modelFor([1, 2]), 4, longer([]).flatMap(longer).flatMap(longer))
  expect(oracle.evaluate("Assumptions", oracle.initialStates()[0]!)).toBe(true)
})

it("a notice remains valid after a change is proposed, but no notice can follow the change", async () => {
  const [write, change] = [changes(1, [1, 2, 3]), changes(1, [1, 2, 3], [1, 2, 3, 4])]
  const announced: readonly Step[] = [...establishes(1, [1, 2]), ["DoPropose", 1, write], ["DoLog", 1, 1], ["DoAnnounce", 1, 2, 1, write]]
  const refusalOf = async (last: Step) =>
    (
      await play({
        servers: 4,
        voters: [1, 2, 3],
        steps: [...announced, ["Reconfigure", 1, change], ["DoLog", 1, 1], ["DoLog", 2, 1], last],
      })
    ).refused
  expect(await refusalOf(["DoCommitEarly", 2, 1, write])).toBeUndefined()
  expect(await refusalOf(["DoCommitNoticed", 1, 2, 1, write])).toBeUndefined()
  expect(await refusalOf(["DoCommitNoticed", 1, 2, 1, change])).toBe("DoCommitNoticed")
  expect(await refusalOf(["DoAnnounce", 1, 2, 1, change])).toBe("DoAnnounce")
})

it("the invariant holds in a run with every action, in which a learner stops between two changes", async () => {
  const { levels, fails, refused } = await play({
    servers: 3,
    voters: [1, 2, 3],
    steps: [
      ...establishes(1, [1, 2]),
      ["DoResendCommits", 3, 1, { quorum: [1, 2] }],
      ["Reconfigure", 1, changes(1, [1, 2])],
      ...commits(1, [1, 2]),
      ["DoAnnounce", 1, 2, 1, changes(1, [1, 2])],
      ["Reconfigure", 1, changes(1, [1, 2], [1])],
      ["DoPropose", 1, changes(1, [1, 2], [1], [1])],
      ["DoCommitEarly", 2, 1, changes(1, [1, 2])],
      ["DoCommitNoticed", 1, 2, 1, changes(1, [1, 2])],
      ["DoRejoin", 2, 1],
      ["DoBeRefused", 3, 1],
      ["DoTakeHistory", 3, 1],
      ["DoDeliver", 2, 1],
      ...adopts(2, [1, 2]),
    ],
  })
  expect(refused).toBeUndefined()
  expect(new Set(levels.map(({ action }) => action))).toEqual(actionsOf("ReconfigurationCore", "ChangingNext"))
  expect(["Inv", "Lemmas", "Safety"].filter((name) => fails(name))).toEqual([])
})

describeMutants(changingMutants, play)
