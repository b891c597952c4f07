/** Random runs of server state machines, for tests. */
import { findingsOf } from "../../../../properties/engine/walk/finding.ts"
import { playRun } from "../../../../properties/engine/walk/play.ts"
import { type Run, type RunOptions, runSeed, scenarioOf, type Step } from "../../../../properties/engine/walk/walk.ts"
import type { Bound } from "../../../../properties/worlds/machine/bounds.ts"
import { machineWalk } from "../../../../properties/campaigns/machine/walk.ts"
import type { Event } from "../../../../properties/worlds/machine/events.ts"
import { partOf, type World } from "../../../../properties/worlds/machine/world.ts"
import { awaitsDisk } from "../../../../src/protocol/zookeeper/peer/roles.ts"

const usual: RunOptions = { mutant: undefined, only: undefined, validate: 0 }

/** The run of a seed. */
export const serverRun = (seed: number, options: Partial<RunOptions> = {}): Promise<Run<Event, Bound>> =>
  runSeed(machineWalk, { ...usual, ...options }, seed)

/** The first seeds whose runs have three voters that can lose their files, and no handovers, which end the trace of elections. */
export const seedsWithLosses = (count: number, isWanted: (constants: Bound) => boolean = () => true): readonly number[] => {
  const seeds: number[] = []
  for (let seed = 1; seeds.length < count; seed++) {
    const { constants } = scenarioOf(machineWalk, usual, seed)
    if (
      constants.losses !== undefined &&
      constants.identities !== true &&
      constants.voters === 3 &&
      constants.handOverAt === undefined &&
      isWanted(constants)
    )
      seeds.push(seed)
  }
  return seeds
}

/** The number of the first run that violates a property; undefined if none of them does. */
export const firstViolating = async (runs: number, options: Partial<RunOptions>): Promise<number | undefined> => {
  for (let seed = 1; seed <= runs; seed++) if ((await serverRun(seed, options)).violated !== undefined) return seed
  return undefined
}

export const findings = findingsOf(machineWalk)

export const playServers = (seed: number, tally: ReturnType<typeof machineWalk.counters.empty>, options: Partial<RunOptions> = {}) =>
  playRun(machineWalk, { ...usual, ...options }, seed, tally)

export const emptyTally = machineWalk.counters.empty

const peerIn = (world: World, at: number) => partOf(world, world.stage.layout.server(at)).peer

/** True if the event ends the role of its server as a leader. */
const resigns = ({ event: { server }, before, after }: Step<World, Event>): boolean => {
  const leads = (world: World): boolean => peerIn(world, server)?.zab.role === "LEADING" && !awaitsDisk(peerIn(world, server)!)
  return leads(before) && !leads(after)
}

/** The search for a step begins at a seed that is known to have it. After a change of the simulation, it can need thousands of runs more. */
type RareStep = { readonly firstSeed: number; readonly isRare: (step: Step<World, Event>) => boolean }

/** Steps that few runs have. */
export const rareSteps: Readonly<Record<string, RareStep>> = {
  "a learner refuses a TRUNC": { firstSeed: 2241, isRare: ({ action }) => action === "RefuseTrunc" },
  "a leader has used all zxids of its epoch": { firstSeed: 1, isRare: (step) => step.event._tag === "Propose" && resigns(step) },
  "a leader resigns because a learner has promised a later epoch": {
    firstSeed: 431,
    isRare: (step) => {
      const { event, before } = step
      if (event._tag !== "Deliver" || !resigns(step)) return false
      const [packet] = partOf(before, before.stage.layout.channel(event.other, event.server))
      return packet !== undefined && "acceptedEpoch" in packet
    },
  },
}

/** A seed whose run has such a step, and can be compared with the specification. */
export const seedWith = async ({ firstSeed, isRare }: RareStep): Promise<number> => {
  for (let seed = firstSeed; seed < firstSeed + 5000; seed++) {
    let isFound = false
    const { constants } = await runSeed(machineWalk, { ...usual, only: "none" }, seed, (step) => void (isFound ||= isRare(step)))
    if (isFound && constants.apacheLeaders !== true && constants.identities !== true) return seed
  }
  throw new Error("no run has such a step")
}
