/** The judge skips formulas whose variables are unchanged. It must still notice each wrong change, and excuse only what the facts excuse. */
import { describe, expect, it } from "vitest"
import { majority } from "../../../../src/base/ensemble.ts"
import { invariantNames, loadInvariants } from "../../../../properties/worlds/zab/checks/invariants.ts"
import { type Step, stepsOf } from "../../../../properties/worlds/zab/report/lines.ts"
import { foreignPayload, idLimit, type Server, type World } from "../../../../properties/worlds/zab/world/world.ts"
import { firstSeed, zabRun } from "../../worlds/zab/runs.ts"
import { damages, placesIn, withServer } from "./bad-states.ts"

const judgeFrom = await loadInvariants()

const runOf = async (seed: number, mutant?: string) => {
  const run = await zabRun(seed, { about: "catch-up", mutant, only: "none" })
  return { ...run, steps: stepsOf(run.first, run.events) }
}

const isChosen = ({ after }: Step): boolean => placesIn(after) !== undefined && after.initial.length > 1
const seed = await firstSeed(async (one) => {
  const { constants, steps } = await runOf(one)
  const isPlain = constants.members.length === 3 && constants.members.every(({ weight, group }) => weight === 1 && group === 0)
  return isPlain && steps.some(isChosen)
})
const { first, steps } = await runOf(seed!)
const world = steps.find(isChosen)!.after
const { leader, learner } = placesIn(world)!

/** The violations of a step from the correct state, for a judge that has seen this state. */
const violatedBy = (next: World, start = first): readonly string[] => {
  const judge = judgeFrom(start)
  expect(judge.after(world, world)).toEqual([])
  return judge.after(world, next)
}

describe("a correct state with one change", () => {
  it.each(damages)("violates %s, and the same formulas as for a new judge", (name, damage) => {
    const bad = damage(world, leader, learner)
    expect(violatedBy(bad)).toContain(name)
    expect(violatedBy(bad)).toEqual(judgeFrom(first).after(world, bad))
  })

  it("violates each formula once", () => {
    const seen = damages.flatMap(([, damage]) => violatedBy(damage(world, leader, learner)))
    expect(invariantNames.filter((name) => !seen.includes(name))).toEqual([])
  })
})

it.each(["AckBeforeLog", "HeaderAdvances", "LoggerOutlivesRole"])(
  "a judge that follows a run with %s agrees with a new one",
  async (mutant) => {
    const violating = await firstSeed(async (one) => (await zabRun(one, { about: "catch-up", mutant })).violated !== undefined)
    const run = await runOf(violating!, mutant)
    const judge = judgeFrom(run.first)
    const seen = new Set<string>()
    for (const { before, after } of run.steps) {
      const violated = judge.after(before, after)
      expect(violated).toEqual(judgeFrom(run.first).after(before, after))
      for (const name of violated) seen.add(name)
    }
    expect(seen.size).toBeGreaterThan(0)
  },
)

describe("the facts that the models lack", () => {
  const empty = { accepted: 0, current: 0, snap: [], log: [], flushed: 0 }
  const withAll = (change: (server: Server) => Server): World => ({ ...world, servers: world.servers.map(change) })

  it("excuse empty disks only if they are lost, and their promises only as far as they were made", () => {
    const ofDisks = ["CommittedIsDurable", "EstablishedIsAdopted", "EpochsNeverRegress", "EpochFilesSane"]
    const among = (change: (server: Server) => Partial<Server>) =>
      violatedBy(withAll((server) => ({ ...server, disk: empty, ...change(server) }))).filter((name) => ofDisks.includes(name))
    expect(among(() => ({})).toSorted()).toEqual(ofDisks.toSorted())
    expect(among(({ disk }) => ({ isLost: true, forgotten: disk.accepted - 1 }))).toEqual(["EpochFilesSane"])
    expect(among(({ disk }) => ({ isLost: true, forgotten: disk.accepted }))).toEqual([])
  })

  it("excuse another ensemble's history only while it serves nobody", () => {
    const tree = [{ zxid: { epoch: 1, counter: 1 }, payload: foreignPayload }]
    const inPhase = (phase: "DISCOVERY" | "BROADCAST") =>
      violatedBy(withServer(world, learner, (server) => ({ ...server, isLost: true, tree, peer: { ...server.peer!, phase } })))
    expect(inPhase("DISCOVERY")).not.toContain("Integrity")
    expect(inPhase("BROADCAST")).toContain("Integrity")
  })

  it("require a committed membership change in every quorum of the new members", () => {
    const change = { zxid: { epoch: 1000, counter: 1 }, payload: 1 + idLimit }
    const committed = [...world.committed, change]
    const holding = (ids: readonly number[]) => {
      const stage = {
        ...first.stage,
        membersAfter: (history: World["committed"]) => majority(history.includes(change) ? [1, 2] : [1, 2, 3]),
      }
      const servers = world.servers.map((server, at) => {
        const log = ids.includes(at + 1) ? committed : world.committed
        return { ...server, disk: { ...server.disk, snap: [], log, flushed: log.length } }
      })
      return judgeFrom({ ...first, stage }, ["CommittedIsDurable"]).state({ ...world, stage, servers, committed })
    }
    expect([holding([1]), holding([3])]).toEqual([[], ["CommittedIsDurable"]])
  })
})
