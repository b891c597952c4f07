/** Compares runs of the code with the modules ZabCore and RepairCore: by the code of the campaigns, and by the TLA+ engine. */
import { describe, expect, it } from "vitest"
import { runSeed } from "../../../../properties/engine/walk/walk.ts"
import { type Constants, zabWalk } from "../../../../properties/campaigns/zab/walk.ts"
import { CoreRun } from "../../../../properties/worlds/zab/checks/core.ts"
import type { World } from "../../../../properties/worlds/zab/world/world.ts"
import { machineWalk } from "../../../../properties/campaigns/machine/walk.ts"
import { asZabWorld } from "../../../../properties/worlds/machine/zab-state.ts"
import type { Txn } from "../../../../src/protocol/zookeeper/zab/packet.ts"
import { isQuorum } from "../../../../src/base/ensemble.ts"
import {
  loadGrammar,
  loadSource,
  moduleFinder,
  type NativeState,
  type PlainData,
  type PlainState,
  type Spec,
} from "../../../../packages/tla/src/index.ts"
import { findings, seedsWithLosses } from "../../worlds/machine/runs.ts"
import { specSearchPath } from "../../../../src/cli/spec/files.ts"
import { brokenBy, expectWrongStep, mutants, options } from "./core-runs.ts"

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
    known: ofEpochs((epoch) => beginnings(logOf(epoch), epochs.get(epoch)?.known ?? -1)),
    noticed: ofServers((at) => ofEpochs((epoch) => beginnings(logOf(epoch), epochs.get(epoch)?.noticed[at] ?? -1))),
    committed: ofEpochs((epoch) => beginnings(logOf(epoch), epochs.get(epoch)?.committed ?? -1)),
    shown: ofServers((at) => plainHistory(servers[at]?.shown ?? [])),
  }
}

/** The further variables of RepairCore, without its ghosts. `hasLost` are the servers that have ever lost their disks. */
const repairState = ({ servers, epochs }: Facts, hasLost: ReadonlySet<number>): PlainState => {
  const proposedBefore = (at: number): readonly PlainData[] =>
    [...epochs].flatMap(([number, { log, beforeLoss }]) =>
      log.slice(0, beforeLoss[at]).flatMap(({ zxid }, end) => (zxid.epoch === number ? [plainHistory(log.slice(0, end + 1))] : [])),
    )
  const where = (holds: (at: number) => boolean): PlainData => setOf([...servers.keys()].filter(holds))
  return {
    lost: where((at) => servers[at]!.isLost),
    beforeLoss: pairs(servers.map((_, at) => [at, setOf(hasLost.has(at) ? [[], ...proposedBefore(at)] : [])])),
    supporters: pairs(servers.map(({ supporters }, at) => [at, where((one) => (supporters & (1 << one)) !== 0)])),
    repaired: setOf([...epochs].flatMap(([number, { isRepaired }]) => (isRepaired ? [number] : []))),
  }
}

const moduleOf = (proof: string): string => `---- MODULE CoreOfRun ----
EXTENDS ${proof}, Sequences
NoTxn == <<>>
Beginnings(h) == {SubSeq(h, 1, n) : n \\in 0..Len(h)}
LastZxid(h) == IF h = <<>> THEN 0 ELSE h[Len(h)].zxid
NotLater(g, h) == LastZxid(g) <= LastZxid(h)
LastEpoch(h) == LastZxid(h) \\div 16
====`
const configOf = (specification: string): string => `SPECIFICATION ${specification}
CONSTANTS Empty <- NoTxn Past <- Beginnings AtMost <- NotLater EpochOf <- LastEpoch`

/** A step of the core, with the facts after it. */
type CoreStep = { readonly action: string; readonly facts: Facts }

/** The steps of the core for these states, after the step `Init`. */
const stepsOf = ([first, ...later]: readonly World[]): readonly CoreStep[] => {
  const steps: CoreStep[] = []
  const took = (action: string): void => void steps.push({ action, facts: structuredClone({ servers: run.servers, epochs: run.epochs }) })
  const run: CoreRun = new CoreRun(first!, took)
  took("Init")
  for (const world of later) expect(run.broken(world)).toBeUndefined()
  return steps
}

const epochsIn = (steps: readonly CoreStep[]): readonly number[] => [
  ...new Set([0, ...steps.flatMap(({ facts: { servers, epochs } }) => [...epochs.keys(), ...servers.map(({ accepted }) => accepted)])]),
]

/** The module with the servers, epochs and histories of a run. */
const specificationOf = async (
  { ensemble }: World["stage"],
  steps: readonly CoreStep[],
  proof: string,
  specification: string,
): Promise<Spec> => {
  const logs = steps.flatMap(({ facts }) => [
    ...facts.servers.map(({ history }) => history),
    ...[...facts.epochs.values()].map(({ log }) => log),
  ])
  const servers = ensemble.members.map((_, at) => at)
  const histories = new Map(
    logs
      .flatMap((log) => Array.from({ length: log.length + 1 }, (_, end) => plainHistory(log.slice(0, end))))
      .map((one) => [JSON.stringify(one), one]),
  )
  const quorums = Array.from({ length: 2 ** servers.length }, (_, bits) => servers.filter((at) => (bits & (1 << at)) !== 0))
  await loadGrammar()
  return loadSource(
    { file: "CoreOfRun.tla", text: moduleOf(proof) },
    moduleFinder(specSearchPath()),
    { file: "CoreOfRun.cfg", text: configOf(specification) },
    undefined,
    {
      Server: setOf(servers),
      Epoch: setOf(epochsIn(steps)),
      Quorum: setOf(quorums.filter((quorum) => isQuorum(ensemble, (at) => quorum.includes(at))).map(setOf)),
      History: setOf([...histories.values()]),
      // These runs have no fillers.
      ...(proof === "RepairProof" && { Group: setOf([setOf([])]) }),
    },
  )
}

/** Checks each step between these states with the TLA+ engine, and returns the actions. */
const allowedActionsIn = async (worlds: readonly World[]): Promise<ReadonlySet<string>> => {
  const steps = stepsOf(worlds)
  const { oracle } = await specificationOf(worlds[0]!.stage, steps, "ZabCoreProof", "Spec")
  const states = steps.map(({ facts }) => oracle.state(coreState(facts, epochsIn(steps))))
  for (const [index, { action }] of steps.entries()) {
    const [before, after] = [states[index - 1], states[index] ?? []]
    if (before !== undefined)
      expect([index, oracle.stepsBetween(before, after).map((step) => step.action)]).toEqual([index, expect.arrayContaining([action])])
    if (index % 10 === 0) expect([index, oracle.evaluate("Inv", after)]).toEqual([index, true])
  }
  return new Set(steps.map(({ action }) => action))
}

describe("the comparison with ZabCore", () => {
  it.each(mutants.slice(0, 3))("finds a wrong step of the mutant %s", expectWrongStep)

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
    const worlds: World[] = []
    await runSeed(walk, options(), 3, ({ before, after }) => void worlds.push(...(worlds.length === 0 ? [before, after] : [after])))
    expect((await allowedActionsIn(worlds)).size).toBeGreaterThan(9)
  })

  it("does so with early commits, in the run in which a follower returns after one", async () => {
    const { finding } = findings.readCorpus().find((one) => one.finding.mutant === "TruncatesEarlyCommit")!
    const { first, steps } = findings.runOf({ ...finding, mutant: undefined })
    const actions = await allowedActionsIn([first, ...steps.map(({ after }) => after)].map(asZabWorld))
    expect([...actions]).toEqual(expect.arrayContaining(["Announce", "CommitEarly", "CommitNoticed"]))
  })
})

describe("the comparison with RepairCore", () => {
  /** The first run that begins as the module does, and in which servers return twice. */
  const runWithReturns = async (): Promise<{ readonly stage: World["stage"]; readonly steps: readonly CoreStep[] }> => {
    for (const seed of seedsWithLosses(20, ({ isNew, observers }) => isNew === true && observers === 0)) {
      const worlds: World[] = []
      await runSeed(machineWalk, options(), seed, ({ after }) => void worlds.push(asZabWorld(after)))
      const steps = stepsOf(worlds)
      const [, second] = steps.flatMap(({ action }, at) => (action === "Return" ? [at] : []))
      if (second !== undefined) return { stage: worlds[0]!.stage, steps: steps.slice(0, second + 2) }
    }
    throw new Error("no run has two returns")
  }

  it("takes only steps that the specification allows, and keeps its invariant", async () => {
    const { stage, steps } = await runWithReturns()
    const { oracle } = await specificationOf(stage, steps, "RepairProof", "RepairSpec")
    const hasLost = new Set<number>()
    let [state] = oracle.initialStates()
    for (const [index, { action, facts }] of steps.slice(1).entries()) {
      for (const [at, { isLost }] of facts.servers.entries()) if (isLost) hasLost.add(at)
      const wanted = { ...coreState(facts, epochsIn(steps)), ...repairState(facts, hasLost) }
      const name = action === "LoseDisk" || action === "Return" ? action : `Do${action}`
      // The specification chooses the values of its ghosts.
      const fits = (next: NativeState): boolean =>
        oracle.key(next).join() === oracle.key(oracle.state({ ...oracle.plain(next), ...wanted })).join()
      state = oracle.successors(state!).find((step) => step.action === name && fits(step.state))?.state
      expect([index, action, state !== undefined && oracle.evaluate("Inv", state)]).toEqual([index, action, true])
    }
  })
})
