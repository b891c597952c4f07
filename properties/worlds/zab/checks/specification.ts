/** Loads module SyncProperties with the constants and the initial state of a simulated ensemble, and checks states and steps by its formulas. */
import type { ConstantValues, Spec } from "../../../../packages/tla/src/index.ts"
import type { Txn } from "../../../../src/protocol/zookeeper/zab/packet.ts"
import { causeIn } from "../../../../src/cli/spec/cause.ts"
import { zxidNumber } from "../../elections/abstraction/state.ts"
import { loadWith, membersAsConstants, setOf, specSource, type Template } from "../../elections/checks/specification.ts"
import { stateNames, stepNames } from "./invariants.ts"
import { Formulas, type State, stateOf } from "../../../engine/formulas.ts"
import { abstraction, abstractionFor, variables } from "../world/abstraction.ts"
import { first, noFaults, type Stage, type World } from "../world/world.ts"
import { specManifest } from "../../../../src/cli/spec/files.ts"
import { inputOf } from "../../../../src/cli/spec/load.ts"

/** The constants of module SyncState. The rules of the stage are ignored, because the specification must reveal mutants. */
const constantsOf = ({
  ensemble,
  initialHistory,
  ...stage
}: Pick<
  Stage,
  "ensemble" | "initialHistory" | "initialEpoch" | "windowSize" | "maxEpoch" | "budget" | "splitFlush" | "commitThread"
>): ConstantValues => {
  const { txns, ...budget } = stage.budget
  return {
    ...membersAsConstants(ensemble),
    InitialHistory: initialHistory.map(({ zxid, payload }) => ({ zxid: zxidNumber(zxid), by: payload as number })),
    InitialEpoch: stage.initialEpoch,
    WindowSize: stage.windowSize,
    MaxEpoch: stage.maxEpoch,
    MaxTxns: txns,
    Budget: budget,
    SplitFlush: stage.splitFlush,
    CommitThread: stage.commitThread,
    Eager: setOf([]),
  }
}

const checks = { invariants: stateNames, properties: stepNames }

const plain: Template = { root: specSource("SyncProperties")!, config: "SPECIFICATION Spec", checks }

const historyText = (history: readonly Txn[]): string =>
  `<<${history.map(({ zxid, payload }) => `Txn(${zxidNumber(zxid)}, ${String(payload)})`).join(", ")}>>`

/** A module that defines the logs at the start, and the servers that can lead. It extends SyncMutants, which has the wrong decisions of mutants. */
const stageModule = ({ stage: { ensemble, anyLeader }, servers }: World): string => `---- MODULE Stage ----
EXTENDS SyncMutants
StageLog(s) == CASE ${servers.map(({ disk }, position) => `s = ${ensemble.members[position]?.id} -> ${historyText(disk.log)}`).join(" [] ")}
StageMayLead(s) == ${anyLeader === true ? "s \\in Voter /\\ Weight[s] > 0" : "MaximalInSomeQuorum(s)"}
====
`

/** Models replace these to set up their runs. All other replacements are the wrong decisions of a mutant. */
const setUp: ReadonlySet<string> = new Set(["Weight", "Group", "InitialHistory", "InitialLog", "Budget", "MayLead"])

/** The wrong decisions of a mutant, as lines of a configuration such as `Refuses <- NeverRefuses`. They come from the mutant's model in `spec/`. */
const wrongDecisions = (mutant: string): readonly string[] => {
  const { models } = specManifest()
  const model = models.find(({ module, mutant: name }) => name === mutant && ["Synchronization", "SyncGrain"].includes(module))
  if (model === undefined) throw new RangeError(`module Synchronization has no model with the mutant ${mutant}`)
  return [...inputOf(model).configText.matchAll(/^ *(\w+) <- \w+/gm)].flatMap(([line, name = ""]) => (setUp.has(name) ? [] : [line]))
}

/** Loads the specification for runs that begin with this state. `mutants` have wrong decisions in the specification, too. */
export const specificationOf = (initial: World, mutants: readonly string[] = []): Promise<Spec> => {
  const { initialHistory, anyLeader } = initial.stage
  const isPlain = anyLeader !== true && mutants.length === 0 && initial.servers.every(({ disk }) => disk.log === initialHistory)
  const config = [
    "SPECIFICATION Spec",
    "CONSTANTS",
    "  InitialLog <- StageLog",
    "  MayLead <- StageMayLead",
    ...mutants.flatMap(wrongDecisions),
  ]
  const template = isPlain ? plain : { root: { file: "Stage.tla", text: stageModule(initial) }, config: config.join("\n"), checks }
  return loadWith(template, constantsOf(initial.stage))
}

/** The module without its steps, whose compilation would take longer than most runs. */
const withoutSteps = (counterLimit: number) => ({
  root: {
    file: "Stage.tla",
    text: `---- MODULE Stage ----\nEXTENDS SyncProperties\nStopped == FALSE\nStageLimit == ${counterLimit}\n====\n`,
  },
  config: "INIT Stopped\nNEXT Stopped\nCONSTANT CounterLimit <- StageLimit",
})

const ofOneInvariant = new Map<string, Promise<Spec>>()

/**
 * Loads the specification with one invariant, for ensembles with these members. The other constants are always the same, because other
 * numbers would need a new compilation. So the invariant must not depend on them.
 */
export const specificationFor = async (stage: Stage, invariant: string): Promise<Spec> => {
  const { ensemble } = stage
  const { limit } = abstractionFor(stage)
  const key = `${invariant} ${limit}`
  const others = {
    initialHistory: [],
    initialEpoch: 0,
    windowSize: 0,
    maxEpoch: 0,
    budget: noFaults,
    splitFlush: false,
    commitThread: false,
  }
  const constants = constantsOf({ ensemble, ...others })
  const compiled =
    ofOneInvariant.get(key) ?? loadWith({ ...withoutSteps(limit), checks: { invariants: [invariant], properties: [] } }, constants)
  ofOneInvariant.set(key, compiled)
  return (await compiled).withSimilarConstants(constants)
}

/** A state as these formulas read it. */
export const seenBy = ({ names }: Formulas, world: World): State => stateOf(names, (name) => variables[name]?.(world))

/** `violated` returns the names of the properties that a state and the step to it violate. */
export type Judge = Pick<Formulas, "statistics"> & {
  readonly violated: (before: World | undefined, world: World) => readonly string[]
}

/** Checks all invariants and step properties of the correct specification, even if the code of the run has a mutant. */
export const judgeOf = async (stage: Stage): Promise<Judge> => {
  const { inspector } = await specificationOf(first(stage))
  const formulas = new Formulas(inspector, 200_000)
  return {
    statistics: formulas.statistics,
    violated: (before, world) => {
      const after = seenBy(formulas, world)
      const names = formulas.violated(after)
      // The initial state has no step.
      return before === undefined ? names : [...new Set([...names, ...formulas.violated(after, seenBy(formulas, before))])]
    },
  }
}

/** The part of a property that is false after a step. */
export const causeOf = async (property: string, before: World, after: World) =>
  causeIn(await specificationOf(first(after.stage)), property, [before, after].map(abstraction))
