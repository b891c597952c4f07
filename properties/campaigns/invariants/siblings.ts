/** The short runs of the campaigns `elections`, `zab` and `machine`. Any timer can end at any time in them, so they reach orders that are rare with a clock. */
import type { RunReport } from "../../engine/campaign.ts"
import type { Batch, Origin } from "../../engine/falsify.ts"
import { violationIn } from "../../engine/walk/command.ts"
import { type Finding, findingsOf } from "../../engine/walk/finding.ts"
import { commandOf, playRuns } from "../../engine/walk/play.ts"
import { serversMax } from "../../engine/walk/scenarios.ts"
import type { RunOptions, Walk, WalkTally } from "../../engine/walk/walk.ts"
import { electionWalk } from "../elections/walk.ts"
import { machineWalk } from "../machine/walk.ts"
import { zabWalk } from "../zab/walk.ts"

type AnyFinding = Finding<unknown, unknown>

export type Sibling = {
  /** The seeds in each turn of the campaign, and the runs of each seed. */
  readonly seeds: number
  readonly runs: number
  readonly play: (batch: Batch, mutant?: string) => Promise<{ readonly finding: AnyFinding | undefined; readonly tally: WalkTally }>
  readonly commandOf: (origin: Origin) => string
  readonly keep: (finding: AnyFinding) => string | undefined
  /** The command in it is one of the sibling. */
  readonly violationOf: (finding: AnyFinding) => Promise<RunReport>
}

const siblingOf = <World, Event, Constants, Options extends RunOptions, Tally extends WalkTally>(
  walk: Walk<World, Event, Constants, Options, Tally>,
  options: NoInfer<Options>,
  amount: Pick<Sibling, "seeds" | "runs">,
): Sibling => ({
  ...amount,
  play: async (batch, mutant) => {
    const tally = walk.counters.empty()
    return { finding: await playRuns({ ...walk, count: () => undefined }, { ...options, mutant }, batch, () => tally), tally }
  },
  commandOf: (origin) => commandOf(walk, options, origin),
  keep: (finding) => findingsOf(walk).keep(finding as Finding<Event, Constants>),
  violationOf: (finding) => {
    const { seed, path = "0", mutant } = finding
    return violationIn(walk, finding as Finding<Event, Constants>, commandOf(walk, { ...options, mutant }, { seed, path }))
  },
})

const correct = { mutant: undefined, only: undefined }

/** They have less time here than in their own campaigns, so a greater share of their runs is compared with Next. */
export const siblings = {
  elections: siblingOf(
    electionWalk,
    { ...correct, validate: 4, minServers: 1, maxServers: serversMax, courses: 24 },
    { seeds: 3, runs: 24 },
  ),
  zab: siblingOf(zabWalk, { ...correct, validate: 20, about: "zab" }, { seeds: 1, runs: 120 }),
  machine: siblingOf(machineWalk, { ...correct, validate: 30 }, { seeds: 4, runs: 30 }),
}

export type SiblingName = keyof typeof siblings

export const siblingNames = Object.keys(siblings) as readonly SiblingName[]

export type SiblingFinding = AnyFinding & { readonly sibling: SiblingName }
