/** Compares runs of the code with module ZabCore: by the code of the campaigns, and by the TLA+ engine. */
import { join } from "node:path"
import { describe, expect, it } from "vitest"
import { runSeed } from "../../../../properties/campaign/walk/walk.ts"
import { runSeedOf } from "../../../../properties/campaign/run-seed.ts"
import { zabMutantNamed, zabMutantNames } from "../../../../properties/mutants/zab.ts"
import { type Constants, type Options, zabWalk } from "../../../../properties/subjects/zab/campaign/walk.ts"
import { CoreRun, type CoreRule } from "../../../../properties/subjects/zab/checks/core.ts"
import type { World } from "../../../../properties/subjects/zab/world/world.ts"
import type { Txn } from "../../../../src/zab/packet.ts"
import { isQuorum } from "../../../../src/base/ensemble.ts"
import { loadGrammar, loadSource, moduleFinder, type PlainData, type PlainState, type Spec } from "../../../../packages/tla/src/index.ts"

const options = (mutant?: string): Options => ({ about: "zab", formulas: 0, mutant, only: "none", validate: 0 })

/** The rule that a run breaks. */
const brokenBy = async (seed: number, mutant?: string): Promise<CoreRule | undefined> => {
  let run: CoreRun | undefined
  let broken: CoreRule | undefined
  await runSeed(zabWalk, options(mutant), seed, ({ before, after }) => {
    run ??= new CoreRun(before)
    broken ??= run.broken(after)
  })
  return broken
}

const pairs = (entries: readonly (readonly [PlainData, PlainData])[]): PlainData => ({ "#fn": entries })
const setOf = (elements: readonly PlainData[]): PlainData => ({ "#set": elements })

const plainHistory = (history: readonly Txn[]): PlainData =>
  history.map(({ zxid, payload }) => ({ zxid: 16 * zxid.epoch + zxid.counter, by: payload as number }))

type Facts = Pick<CoreRun, "servers" | "epochs">

/** The variables of ZabCore. Sets of histories contain all beginnings of a log up to a length. */
const coreState = ({ servers, epochs }: Facts, numbers: readonly number[]): PlainState => {
  const beginnings = (log: readonly Txn[], length: number): PlainData =>
    setOf(Array.from({ length: length + 1 }, (_, end) => plainHistory(log.slice(0, end))))
  const ofServers = (value: (at: number) => PlainData): PlainData => pairs(servers.map((_, at) => [at, value(at)]))
  const ofEpochs = (value: (epoch: number) => PlainData): PlainData => pairs(numbers.map((epoch) => [epoch, value(epoch)]))
  const logOf = (epoch: number): readonly Txn[] => epochs.get(epoch)?.log ?? []
  const bits = (mask: number): PlainData => setOf(servers.flatMap((_, at) => ((mask & (1 << at)) === 0 ? [] : [at])))
  return {
    acceptedEpoch: ofServers((at) => servers[at]?.accepted ?? 0),
    currentEpoch: ofServers((at) => servers[at]?.current ?? 0),
    history: ofServers((at) => plainHistory(servers[at]?.history ?? [])),
    promised: ofEpochs((epoch) => ofServers((at) => bits(epochs.get(epoch)?.promised.get(at) ?? 0))),
    leaders: ofEpochs((epoch) => setOf([epochs.get(epoch)?.leader ?? []].flat())),
    initial: ofEpochs((epoch) => plainHistory(logOf(epoch).slice(0, epochs.get(epoch)?.initial ?? 0))),
    log: ofEpochs((epoch) => plainHistory(logOf(epoch))),
    acked: ofServers((at) => ofEpochs((epoch) => beginnings(logOf(epoch), epochs.get(epoch)?.acked[at] ?? -1))),
    committed: ofEpochs((epoch) => beginnings(logOf(epoch), epochs.get(epoch)?.committed ?? -1)),
    shown: ofServers((at) => plainHistory(servers[at]?.shown ?? [])),
  }
}

const module = `---- MODULE CoreOfRun ----
EXTENDS ZabCoreProof, Sequences
NoTxn == <<>>
Beginnings(h) == {SubSeq(h, 1, n) : n \\in 0..Len(h)}
LastZxid(h) == IF h = <<>> THEN 0 ELSE h[Len(h)].zxid
NotLater(g, h) == LastZxid(g) <= LastZxid(h)
LastEpoch(h) == LastZxid(h) \\div 16
====`
const config = `SPECIFICATION Spec
CONSTANTS Empty <- NoTxn Past <- Beginnings AtMost <- NotLater EpochOf <- LastEpoch`

/** The module with the servers, epochs and histories of a run. */
const specificationOf = async (
  { ensemble }: World["stage"],
  numbers: readonly number[],
  logs: readonly (readonly Txn[])[],
): Promise<Spec> => {
  const servers = ensemble.members.map((_, at) => at)
  const histories = new Map(
    logs
      .flatMap((log) => Array.from({ length: log.length + 1 }, (_, end) => plainHistory(log.slice(0, end))))
      .map((one) => [JSON.stringify(one), one]),
  )
  const quorums = Array.from({ length: 2 ** servers.length }, (_, bits) => servers.filter((at) => (bits & (1 << at)) !== 0))
  await loadGrammar()
  return loadSource(
    { file: "CoreOfRun.tla", text: module },
    moduleFinder([join(import.meta.dirname, "../../../../spec")]),
    { file: "CoreOfRun.cfg", text: config },
    undefined,
    {
      Server: setOf(servers),
      Epoch: setOf(numbers),
      Quorum: setOf(quorums.filter((quorum) => isQuorum(ensemble, (at) => quorum.includes(at))).map(setOf)),
      History: setOf([...histories.values()]),
    },
  )
}

/** Mutants that break rules for packets, epoch files and starts, and take only steps of ZabCore. */
const otherMutants = [
  "FollowsEarlierEpoch",
  "OnlyNewestProposal",
  "ProposeToAckedOnly",
  "SnapSkipsQueue",
  "LoggerAcksInSync",
  "StrictEpochCheck",
]

/** DiffFromHoleyLog, the rarest of the mutants, needs 206 runs. */
const runsMax = 300

describe("the comparison with ZabCore", () => {
  it.each(zabMutantNames.filter((name) => zabMutantNamed(name).breaks !== undefined && !otherMutants.includes(name)))(
    "finds a wrong step of the mutant %s",
    async (name) => {
      let rule: CoreRule | undefined
      for (let run = 0; run < runsMax && rule === undefined; run++) rule = await brokenBy(runSeedOf(1, run), name)
      expect(rule).toBeDefined()
    },
  )

  it("allows the runs of the protocol", async () => {
    for (let seed = 1; seed <= 20; seed++) expect([seed, await brokenBy(seed)]).toEqual([seed, undefined])
  })

  it("takes only steps that the specification allows, and keeps its invariant", async () => {
    const constants: Constants = {
      members: [1, 2, 3].map((id) => ({ id, role: "participant", weight: 1, group: 0 })),
      windowSize: 2,
      splitFlush: true,
      commitThread: false,
      history: 1,
    }
    const walk: typeof zabWalk = {
      ...zabWalk,
      scenarios: (...given) => zabWalk.scenarios(...given).map((one) => ({ ...one, constants, phases: [one.phases[0]!.slice(0, 3)] })),
    }
    const steps: { readonly action: string; readonly facts: Facts }[] = []
    let stage: World["stage"] | undefined
    let run: CoreRun | undefined
    await runSeed(walk, options(), 3, ({ before, after }) => {
      stage = before.stage
      const factsOf = ({ servers, epochs }: Facts): Facts => structuredClone({ servers, epochs })
      if (run === undefined) {
        const own: CoreRun = new CoreRun(before, (action) => steps.push({ action, facts: factsOf(own) }))
        run = own
        steps.push({ action: "Init", facts: factsOf(own) })
      }
      expect(run.broken(after)).toBeUndefined()
    })
    if (stage === undefined) throw new Error("the run has no steps")
    const all = steps.map(({ facts }) => facts)
    const numbers = [
      ...new Set([0, ...all.flatMap(({ servers, epochs }) => [...epochs.keys(), ...servers.map(({ accepted }) => accepted)])]),
    ]
    const logs = all.flatMap(({ servers, epochs }) => [
      ...servers.map(({ history }) => history),
      ...[...epochs.values()].map(({ log }) => log),
    ])
    const { oracle } = await specificationOf(stage, numbers, logs)
    const states = all.map((facts) => oracle.state(coreState(facts, numbers)))
    for (const [index, { action }] of steps.entries()) {
      const [before, after] = [states[index - 1], states[index] ?? []]
      if (before !== undefined)
        expect([index, oracle.stepsBetween(before, after).map((step) => step.action)]).toEqual([index, expect.arrayContaining([action])])
      if (index % 10 === 0) expect([index, oracle.evaluate("Inv", after)]).toEqual([index, true])
    }
    expect(new Set(steps.map(({ action }) => action)).size).toBeGreaterThan(9)
  })
})
