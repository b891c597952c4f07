/**
 * Within a bound, complete servers with the settings and inputs of a process take the steps of module CompositionRounds: both have the same
 * initial state, the same states, and the same steps between them, with the same action names and parameters. A step of the code is an action,
 * together with the urgent steps that follow it in the specification. The same holds for ZooKeeper's peer alone, and module Peer.
 */
import { describe, expect, it } from "vitest"
import { compare } from "../../../../../properties/commands/explore/drift/compare.ts"
import { driftText } from "../../../../../properties/commands/explore/drift/text.ts"
import { type MachineModel, machineSides } from "../../../../../properties/commands/explore/drift/machine.ts"
import { modelNamed } from "../../../../../src/cli/spec/files.ts"
import { deep, isNightly, isSlow, nightly, quick, slow } from "../../../../deep.ts"

type Row = [model: MachineModel, action: string]

const small: readonly Row[] = [
  ["servers-power", "LosePower"],
  ["servers-rounds", "LosesPeer"],
  ["servers-read-only", "ServesReaders"],
  ["servers-two-txns", "Broadcasts"],
]

// The largest graphs of the deep suite take several minutes of processor time.
describe("the state graph of complete servers", { timeout: 3_600_000 }, () => {
  it.each<Row>([
    ...quick<Row>(["peer-crash", "Broadcasts"], ["servers-crash", "Stop"]),
    ...slow(...small),
    ...nightly<Row[]>(
      ...small,
      ["servers-early-end", "HoldsVote"],
      ["peer-observer", "AnswerObserver"],
      ["peer-isolated", "Reunite"],
      ["servers-observer", "AnswerObserver"],
      ["servers-isolated", "Reunite"],
      ...deep<Row>(
        ["servers", "HoldsVote"],
        ["servers-losses", "LosePower"],
        ["servers-leave", "Leave"],
        ["servers-old-leader", "Separate"],
      ),
    ),
  ])("is equal to that of the model %s, and has the action %s", async (model, action) => {
    let distinct = 0
    const { drift, actions } = compare(await machineSides(model, undefined, () => void distinct++))
    expect(driftText(drift)).toBe("")
    expect(actions).toContain(action)
    // The model must be the one that the manifest has checked.
    expect(distinct).toBe(modelNamed(model).expected.distinct)
  })

  // The specification lets a leader choose between ResignsFor and LeaderReads. The code decides by the history that the learner has reported.
  it.runIf(isNightly)("with the bound promised is a part of that of the model servers-promised", async () => {
    const { drift, actions } = compare(await machineSides("servers-promised"))
    expect(driftText(drift)).toMatch(/(?:ResignsFor|LeaderReads).* only in the specification/)
    expect(actions).toContain("ResignsFor")
  })

  it.runIf(isSlow || isNightly)("has steps that the specification lacks if servers serve until their disks are idle", async () => {
    expect(compare(await machineSides("servers-read-only", "ServesUntilDiskIsIdle")).drift?.code).toBeDefined()
  })
})
