/** The simulation finds seeded faults again with their stored runs. Each fault needs a thread of its own. */
import { expect, it } from "vitest"
import { planOf } from "../../../properties/server/finding.ts"
import { type FamilyName, readKills } from "../../../properties/server/mutants.ts"
import { runSecondsOf } from "../../../properties/server/campaigns.ts"
import { playerOf } from "../../../properties/server/player.ts"
import { runSeedOf } from "../../../properties/campaign/run-seed.ts"
import { isDeep } from "../../deep.ts"

/** The maximum number of further runs with a mutant. */
const runsMax = 15

const storedOf = (family: FamilyName) => Object.entries(readKills(family)).map(([name, kill]) => ({ name, kill }))

/** The mutants of these families in all suites but the deep one. A list keeps the sample, and its time, when a mutant is added. */
const sample: readonly string[] = [
  "EpochsUnsynced",
  "WriterKeptAfterSnapshot",
  "LastAnswerLost",
  "EpochNeverEnds",
  "LoginStaysOnConnection",
  "StandaloneForgotten",
  "RestoreOutlivesRole",
  "StaysWithoutCommits",
  "CutOffKeepsClients",
  "OkToStopIsStale",
  "LoadForgetsSessions",
  "ReadAnsweredFirst",
  "VersionIgnored",
  "VersionSkipped",
  "SignedWatchZxid",
  "ReadOnlySyncs",
  "SyncNotConfirmed",
  "LateLoginLosesEvents",
  "RepeatsWithLaterIdentities",
  "ExpiresWithoutPoll",
  "TailAppliedAtOnce",
  "WatchesForgotten",
  "AbortEndsAll",
  "LostOnlyByTimer",
]
const stored = [...storedOf("server"), ...storedOf("service"), ...storedOf("recipes")]

it("the sample has only mutants with a stored run", () => {
  expect(stored.map(({ name }) => name)).toEqual(expect.arrayContaining([...sample]))
})

it.each([...stored.filter(({ name }) => isDeep || sample.includes(name)), ...storedOf("members")])(
  "$name is found by its stored run, or soon after",
  async ({ name, kill }) => {
    const run = kill && planOf(kill.replay, { seed: 0, seconds: 0, leftOut: [], skipsSyncs: false, subject: kill.campaign })
    if (run === undefined) throw new Error(`${name} has no stored run`)
    const player = playerOf(name)
    try {
      // Each change of the server can change what happens in a run, so the fault can need another one.
      let isFound = (await player.play(run)).wrong.length > 0
      for (let seed = 1; !isFound && seed <= runsMax; seed += 1) {
        const other = { ...run, seed: runSeedOf(1, seed), seconds: runSecondsOf(run.subject ?? "server"), leftOut: [] }
        isFound = (await player.play(other)).wrong.length > 0
      }
      expect(isFound).toBe(true)
    } finally {
      player.close()
    }
  },
)
