/** Measures the steps that a thread simulates per second: without checks, and with the checks of a campaign. */
import { membersOf } from "../../properties/engine/ensembles.ts"
import { runSeed } from "../../properties/engine/walk/walk.ts"
import { electionWalk } from "../../properties/campaigns/elections/walk.ts"
import type { Event } from "../../properties/worlds/elections/world/step.ts"
import { median } from "../statistics.ts"
import { cpuSecondsOf, type Rate } from "./rate.ts"

/** The targets for one thread, in steps per second: without checks, and with the checks of a campaign. */
const targets = { bare: 1_000_000, judged: 100_000 }

/** The seed of the first run. The runs are the same in every benchmark. */
const firstSeed = 20240601
const usualRuns = 600

type Setting = { readonly servers: number; readonly subject?: string; readonly runs?: number; readonly seed?: number }

/** Measures a function that returns its number of steps. */
export const measured = async (work: () => Promise<number>): Promise<{ readonly steps: number; readonly perSecond: number }> => {
  let steps = 0
  const seconds = await cpuSecondsOf(async () => {
    steps = await work()
  })
  return { steps, perSecond: steps / seconds }
}

/** Prepares a measured function, which is then called repeatedly. */
type Prepare = (setting: Setting) => () => Promise<number>

/** Simulates runs of voters with equal weight, whose disks are empty at the start. Returns the events of each run. */
const runsOf = async (
  { servers, subject, runs = usualRuns, seed = firstSeed }: Setting,
  judges = electionWalk.judges,
): Promise<readonly (readonly Event[])[]> => {
  const members = membersOf({ voters: servers, observers: 0, weighting: "even" })
  const disks = members.map(() => ({ currentEpoch: 0, acceptedEpoch: 0, lastZxid: { epoch: 0, counter: 0 } }))
  const walk: typeof electionWalk = {
    ...electionWalk,
    judges,
    scenarios: (...given) => electionWalk.scenarios(...given).map((one) => ({ ...one, constants: { members, disks, history: false } })),
  }
  const options = { minServers: 1, maxServers: 7, courses: runs, mutant: undefined, subject, only: undefined, validate: 0 }
  const all: (readonly Event[])[] = []
  for (let at = 0; at < runs; at++) {
    const { violated, events } = await runSeed(walk, options, seed + at)
    if (violated !== undefined) throw new Error(`seed ${seed + at} violates ${violated}`)
    all.push(events)
  }
  return all
}

const stepsIn = (runs: readonly (readonly Event[])[]): number => runs.reduce((sum, { length }) => sum + length, 0)

export const bare: Prepare = (setting) => async () => stepsIn(await runsOf(setting, () => () => () => undefined))

export const judged: Prepare = (setting) => async () => stepsIn(await runsOf(setting))

const kinds = [
  { what: "random walk", target: targets.bare, prepare: bare, remark: "no checks" },
  {
    what: "campaign",
    target: targets.judged,
    prepare: judged,
    remark: "the specification checks every state and step, and the end of each run",
  },
] as const

/** Measures the simulation. Each rate is the median of several passes over the same runs in this process. */
export const simulationRates = async (rounds: number): Promise<readonly Rate[]> => {
  const rates: Rate[] = []
  for (const servers of [3, 5])
    for (const { what, target, prepare, remark } of kinds) {
      const work = prepare({ servers })
      const passes: Awaited<ReturnType<typeof measured>>[] = []
      for (let round = 0; round < rounds; round++) passes.push(await measured(work))
      const first = Math.round(passes[0]?.perSecond ?? 0).toLocaleString("en-US")
      rates.push({
        what: `${what}, ${servers} servers`,
        unit: "steps",
        perSecond: median(passes.map(({ perSecond }) => perSecond)),
        target,
        remark: `${(passes[0]?.steps ?? 0).toLocaleString("en-US")} steps; ${remark}; first pass ${first}`,
      })
    }
  return rates
}
