/** Judges runs of the code by the invariants and step properties that the models of Zab list. Their only definitions are those in `spec/`. */
import type { ConstantValues, ReplacementChecks, Spec } from "../../../../packages/tla/src/index.ts"
import { causeIn, type Explained } from "../../../../src/cli/spec/cause.ts"
import { FormulaJudge, requireFormula, valueIn, type Variables } from "../../../engine/formula-judge.ts"
import { listedChecks, namesOf } from "../../../engine/listed-checks.ts"
import { overServers } from "../../../engine/plain.ts"
import { loadWith, membersAsConstants, quorumsOf, setOf } from "../../elections/checks/specification.ts"
import { first, noFaults, protocol, type Server, stageOf, type World } from "../world/world.ts"
import { counterLimit, facts, variablesOf } from "./variables.ts"
import { majority } from "../../../../src/base/ensemble.ts"

/** A campaign reports only the first violated invariant. So effects, such as lost transactions, come before their causes and all others. */
const effectsFirst = `TypeOK Restartable OneLeaderPerEpoch PrefixAgreement LocalPrimaryOrder GlobalPrimaryOrder PrimaryIntegrity
  InitialHistoriesAgree CommittedIsDurable LeaderIsComplete Integrity EpochFilesSane EstablishedIsAdopted AckIsSound SynchronizedHoldsInitial
  HistoriesAgree AdvertisedIsDurable RecoveryIsPrefixInMemory NoGaps EqualZxidEqualTree PacketsAreLegal TruncationIsPossible`.split(/\s+/)

const listed = listedChecks("SyncProperties", "MCSync")

export const checks: ReplacementChecks = {
  invariants: [...new Set([...effectsFirst.filter((name) => listed.invariants.includes(name)), ...listed.invariants])],
  properties: listed.properties,
}

export const invariantNames = namesOf(checks)

/** Numbers are part of the compiled code. As fields of one record, they can differ from run to run. */
const numbers = ["InitialEpoch", "WindowSize", "MaxEpoch", "MaxTxns", "SplitFlush", "CommitThread"] as const

const replacements: Readonly<Record<string, string>> = {
  ...facts.definitions,
  ...Object.fromEntries(numbers.map((name) => [name, `Run.${name}`])),
  CounterLimit: String(counterLimit),
  "InitialLog(s)": "Run.logs[s]",
}

/** The largest number of TLA+ stands for no limit. */
const limited = (number: number): number => Math.min(number, 2 ** 31 - 1)

/** The constants of a run that continues from this state. The transactions on intact disks count as proposed. */
const constantsOf = (world: World): ConstantValues => {
  const { stage, servers, initial, committed } = world
  const { ofServer, ofWorld } = variablesOf(stage)
  const { txns, ...budget } = stage.budget
  const plain = (history: World["committed"]) => ofWorld["committed"]!.value({ ...world, committed: history })
  const logOf = (server: Server) =>
    ofServer["foreign"]!.value(server) ? [] : plain([...stage.initialHistory, ...server.disk.snap, ...server.disk.log])
  return {
    ...membersAsConstants(stage.membersAfter?.([]) ?? stage.ensemble),
    Server: setOf(stage.ensemble.members.map(({ id }) => id)),
    InitialHistory: plain(initial[0]?.history ?? committed),
    Budget: budget,
    Eager: setOf([]),
    Run: {
      logs: overServers(stage, servers.map(logOf)),
      relisted: stage.relisted === undefined ? setOf([]) : quorumsOf(stage.relisted),
      InitialEpoch: stage.initialEpoch,
      WindowSize: limited(stage.windowSize),
      MaxEpoch: limited(stage.maxEpoch),
      MaxTxns: limited(txns),
      SplitFlush: stage.splitFlush,
      CommitThread: stage.commitThread,
    },
  }
}

const anyWorld = (): World =>
  first(
    stageOf({
      ensemble: majority([1]),
      initialHistory: [],
      initialEpoch: 0,
      windowSize: 0,
      maxEpoch: 0,
      budget: noFaults,
      splitFlush: false,
      commitThread: false,
      rules: protocol,
    }),
  )

/** A specification for the runs that continue from a state. */
export type SpecFrom = (world: World) => Spec

/** Most runs have the constants of an earlier one, whose quorums are already computed. */
const recentMax = 500

/**
 * Compiles these checks of a module that extends SyncProperties, once for all runs. It omits the steps, whose compilation would take longer than
 * most runs. `constants` are those that the module adds.
 */
export const loadChecks = async (module: string, checked: ReplacementChecks, constants: ConstantValues = {}): Promise<SpecFrom> => {
  const text = [
    "---- MODULE Stage ----",
    `EXTENDS ${module}`,
    "CONSTANT Run",
    `VARIABLES ${facts.variables.join(", ")}`,
    "Stopped == FALSE",
    ...Object.entries(replacements).map(([head, body]) => `Code${head} == ${body}`),
    "====",
  ].join("\n")
  const names = Object.keys(replacements).map((head) => head.split("(")[0])
  const config = ["INIT Stopped", "NEXT Stopped", "CONSTANTS", ...names.map((name) => `${name} <- Code${name}`)].join("\n")
  const compiled = await loadWith(
    { root: { file: "Stage.tla", text }, config, checks: checked },
    { ...constantsOf(anyWorld()), ...constants },
  )
  const recent = new Map<string, Spec>()
  return (world) => {
    const own = { ...constantsOf(world), ...constants }
    const key = JSON.stringify(own)
    if (recent.size === recentMax) recent.clear()
    return recent.get(key) ?? recent.set(key, compiled.withSimilarConstants(own)).get(key)!
  }
}

/** The part of a property that is false after a step; null if the specification does not check it. */
export const causeAfter = <State, Part>(
  spec: Spec,
  variables: Variables<State, Part>,
  property: string,
  step: readonly [before: State, after: State],
): Explained | null => {
  const stateOf = (state: State) => Object.fromEntries(spec.variables.map((name) => [name, valueIn(variables, state, name)]))
  return causeIn(spec, property, step.map(stateOf))
}

let loaded: Promise<SpecFrom> | undefined

const load = (): Promise<SpecFrom> => (loaded ??= loadChecks("MCSync", checks))

export type Judge = FormulaJudge<World, Server>

/** Starts a judge for the states that follow `first`. With `names`, it ignores all other formulas. */
export type JudgeFrom = (first: World, names?: readonly string[]) => Judge

export const loadInvariants = async (): Promise<JudgeFrom> => {
  const specFrom = await load()
  return (world, names = invariantNames) => {
    const { inspector } = specFrom(world)
    requireFormula(inspector, invariantNames, names)
    return new FormulaJudge(inspector, variablesOf(world.stage), names)
  }
}

export const causeOf = async (property: string, before: World, after: World): Promise<Explained | null> =>
  invariantNames.includes(property) ? causeAfter((await load())(before), variablesOf(before.stage), property, [before, after]) : null
