/** Runs module RepairCore in the TLA+ engine. */
import { expect, it } from "vitest"
import { commits, commitsEarly, establishes, type Run, type Step } from "../properties/worlds/zab/mutants/core-runs.ts"
import type { Edit } from "../../properties/engine/mutants/loader.ts"
import { fillsQuorum, repairMutants, returnsInEarlierEpoch, transactions } from "../properties/worlds/zab/mutants/repair-core.ts"
import { actionsOf, describeMutants, type Model, oracleFor, playIn } from "./playing.ts"

const model: Model = { module: "RealRepairs", config: "SPECIFICATION RepairSpec CONSTANTS Quorum <- Majorities Group <- AllGroups" }

/** A choice of an epoch has no fillers unless the step names them. */
const withFillers = (step: Step): Step => (step[0] === "DoChooseEpoch" && step.length === 3 ? [...step, { quorum: [] }] : step)

const play = (run: Run, edits?: readonly Edit[]) => playIn(model, { ...run, steps: run.steps.map(withFillers) }, edits)

const expectSafe = async (servers: number, steps: readonly Step[]): Promise<void> => {
  const { fails, refused } = await play({ servers, steps })
  expect(refused).toBeUndefined()
  expect(["Inv", "Safety"].filter((name) => fails(name))).toEqual([])
}

it("the assumptions hold for histories with three transactions of two epochs, and the majorities of five servers", async () => {
  const longest = [transactions(1, 1, 1), transactions(1, 1, 2), transactions(1, 2, 2), transactions(2, 2, 2)].map(({ history }) => history)
  const oracle = await oracleFor(model, 5, longest)
  expect(oracle.evaluate("Assumptions", oracle.initialStates()[0]!)).toBe(true)
})

it("the invariant holds in a run with every action, in which each server loses its disk, and returned servers commit and lead", async () => {
  const steps: readonly Step[] = [
    ...establishes(1, [1, 3]),
    ["DoResendCommits", 2, 1, { quorum: [1, 3] }],
    ["LoseDisk", 2],
    ["DoPropose", 1, transactions(1)],
    ...commits(1, [1, 3]),
    ["Return", 2, 1, transactions(1)],
    ["LoseDisk", 3],
    ["DoPropose", 1, transactions(1, 1)],
    ...commits(1, [1, 2]),
    ["Return", 3, 1, transactions(1, 1)],
    ["LoseDisk", 1],
    ...establishes(2, [2, 3]),
    ["DoPropose", 2, transactions(1, 1, 2)],
    ...commitsEarly(2, [2, 3], transactions(1, 1, 2)),
    ["DoCommitNoticed", 2, 3, 2, transactions(1, 1, 2)],
    ["Return", 1, 2, transactions(1, 1, 2)],
    ["DoRejoin", 3, 2],
    ["DoTakeHistory", 3, 2],
    ["DoDeliver", 1, 2],
    ["DoBeRefused", 1, 3],
  ]
  expect(new Set([...steps, ...fillsQuorum].map(([action]) => action))).toEqual(actionsOf("RepairCore", "RepairNext"))
  await expectSafe(3, steps)
})

it("the invariant holds while two of four servers continue with a lost one", () => expectSafe(4, fillsQuorum))

it("a leader counts the acknowledgement of a server that has lost its disk since", () =>
  expectSafe(3, [
    ...establishes(1, [1, 2]),
    ["DoPropose", 1, transactions(1)],
    ["DoLog", 2, 1],
    ["LoseDisk", 2],
    ["DoCommit", 1, 1, { quorum: [1, 2] }],
    ["DoDeliver", 3, 1],
  ]))

it("a candidate counts the promises of a majority that has lost its disks since", () =>
  expectSafe(3, [
    ...establishes(1, [1, 2, 3]),
    ["DoPropose", 1, transactions(1)],
    ...commits(1, [1, 2]),
    ["DoChooseEpoch", 2, 2],
    ["DoAcceptEpoch", 1, 2, 2],
    ["DoAcceptEpoch", 3, 2, 2],
    ["LoseDisk", 1],
    ["LoseDisk", 3],
    ["DoAdoptEpoch", 2, 2, { quorum: [1, 2, 3] }],
  ]))

it.each([1, 2, 3])("server %i refuses a candidate that holds a forgotten promise", async (server) => {
  await expectSafe(5, returnsInEarlierEpoch)
  expect((await play({ servers: 5, steps: [...returnsInEarlierEpoch, ["DoAcceptEpoch", server, 5, 2]] })).refused).toBe("DoAcceptEpoch")
})

describeMutants(repairMutants, play)
