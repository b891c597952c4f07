/** Loads module SyncProperties with the constants and the initial state of a simulated ensemble, to compare their steps. */
import type { ConstantValues, Spec } from "../../../../packages/tla/src/index.ts"
import type { Txn } from "../../../../src/protocol/zookeeper/zab/packet.ts"
import { zxidNumber } from "../../elections/abstraction/state.ts"
import { loadWith, membersAsConstants, setOf, specSource, type Template } from "../../elections/checks/specification.ts"
import { checks } from "./invariants.ts"
import { type Stage, type World } from "../world/world.ts"
import { specManifest } from "../../../../src/cli/spec/files.ts"
import { inputOf } from "../../../../src/cli/spec/load.ts"

/** The constants of module SyncState. The rules of the stage are ignored, because the specification must reveal mutants. */
const constantsOf = ({ ensemble, initialHistory, ...stage }: Stage): ConstantValues => {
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
