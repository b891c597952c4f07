/** The ways to synchronize and the kinds of faults. Each pair of them is a model of module MCSyncFaults. */
import { posix } from "node:path"
import type { Model } from "../../src/cli/check-model/manifest.ts"

type Way = {
  readonly name: string
  readonly bounds: string
  /** A state predicate that shows that the learner is synchronized in this way. A test requires that it is reached before the fault. */
  readonly sign: string
  readonly constants: readonly string[]
  /** The root module and its behaviour, and the configuration with the other constants and the properties, if they are not the usual ones. */
  readonly spec?: string
  readonly behaviour?: string
  readonly base?: string
}

const newEpoch = ["OpeningFollowers = {}", "OpeningTxns = 0", "MaxTxns = 0"]
/** Server 2 follows already. `before` transactions are committed in the opening, and `during` while the learner is synchronized. */
const established = (before: number, during: number): readonly string[] => [
  "OpeningFollowers = {2}",
  `OpeningTxns = ${before}`,
  `MaxTxns = ${before + during}`,
]
const lags = ["InitialHistory <- TwoTxns", "InitialLog <- ThreeLags"]
const ahead = ["InitialHistory <- OneTxn", "InitialLog <- ThreeAhead"]

export const ways: readonly Way[] = [
  {
    name: "diff",
    bounds: "DIFF in a new epoch",
    sign: 'mode[3] = "DIFF" /\\ commitQueue[3] # <<>> /\\ initial = <<>>',
    constants: [...newEpoch, ...lags],
  },
  {
    name: "empty-diff",
    bounds: "an empty DIFF in a new epoch",
    sign: 'mode[3] = "DIFF" /\\ Next_(3, "NEWLEADER") /\\ commitQueue[3] = <<>>',
    constants: [...newEpoch, "InitialHistory <- OneTxn", "InitialLog <- AllEqual"],
  },
  {
    name: "trunc",
    bounds: "TRUNC in a new epoch",
    sign: 'mode[3] = "TRUNC" /\\ initial = <<>>',
    constants: [...newEpoch, ...ahead, "OpeningFollowers = {2}", "IsReady <- HasAdopted"],
  },
  {
    name: "snap",
    bounds: "SNAP in a new epoch",
    sign: 'mode[3] = "SNAP" /\\ initial = <<>>',
    constants: [...newEpoch, ...lags, "WindowSize = 1"],
  },
  {
    name: "join-diff",
    bounds: "DIFF during a write",
    sign: 'mode[3] = "DIFF" /\\ commitQueue[3] # <<>> /\\ pending[1] # <<>>',
    constants: [...established(0, 1), ...lags],
  },
  {
    name: "join-trunc",
    bounds: "TRUNC during a write",
    sign: 'mode[3] = "TRUNC" /\\ pending[3] # <<>>',
    constants: [...established(0, 1), ...ahead],
  },
  {
    name: "join-snap",
    bounds: "SNAP during a write",
    sign: 'mode[3] = "SNAP" /\\ pending[3] # <<>>',
    constants: [...established(0, 1), ...lags, "WindowSize = 1"],
  },
  {
    name: "diverged",
    bounds: "SNAP that replaces an uncommitted transaction",
    sign: 'mode[3] = "SNAP" /\\ ~IsPrefix(log[3], tree[1])',
    constants: [...established(1, 0), ...ahead],
  },
  {
    name: "refused-trunc",
    bounds: "TRUNC into a snapshot, then SNAP",
    sign: 'mode[3] = "SNAP" /\\ barred[3] # 0',
    constants: [...established(0, 0), ...ahead, "EndOpening <- SaveSnapshot"],
  },
  {
    name: "observer",
    bounds: "DIFF for an observer during a write",
    sign: 'mode[3] = "LOG" /\\ Next_(3, "INFORM")',
    constants: [...established(0, 1), ...lags, "Voter = {1, 2}"],
  },
  {
    name: "holding",
    bounds: "TRUNC across epochs",
    sign: 'mode[3] = "TRUNC" /\\ commitQueue[3] # <<>>',
    constants: [...established(1, 0), ...ahead, "DecisionFor <- WithoutSnapshot"],
    spec: "extensions/holds/models/MCHoldingFaults.tla",
  },
  {
    name: "late-learner",
    bounds: "the tree for a learner that applies late",
    sign: 'mode[3] = "SNAP" /\\ Next_(3, "PROPOSAL")',
    constants: [...newEpoch, "DecisionFor <- WithTree"],
    spec: "extensions/late-learners/models/MCLateFaults.tla",
    base: "extensions/late-learners/models/sync-late-learners.cfg",
  },
  {
    name: "early-commit",
    bounds: "DIFF after an early commit",
    sign: "Unknown(1, 3) # <<>>",
    constants: ["OpeningFollowers = {3}", "OpeningTxns = 1", "IsReady <- HasCommittedEarly", "EndOpening <- LearnerLeaves"],
    base: "extensions/early-commit/models/early.cfg",
    spec: "extensions/early-commit/models/MCEarlyFaults.tla",
    behaviour: "EarlyFaultsSpec",
  },
]

/** Only a power loss can tell a written transaction from a flushed one. */
const faults = [
  { name: "crash", bounds: "1 crash", constants: ["Budget <- OneCrash"] },
  { name: "power", bounds: "1 power loss", constants: ["Budget <- OnePowerLoss", "SplitFlush = TRUE"] },
  { name: "cut", bounds: "1 cut", constants: ["Budget <- OneCut"] },
  { name: "leave", bounds: "1 spurious leave", constants: ["Budget <- OneLeave"] },
] as const

const common = [
  "MayLead <- LeadsInTurn",
  "MayConnect <- ConnectsInTurn",
  "MaxEpoch = 3",
  "WindowSize = 5",
  "SplitFlush = FALSE",
  'Eager = {"discovery", "election", "marker", "sync", "append", "read", "log", "apply", "links", "leave"}',
]

const lastByName = (lines: readonly string[]): Iterable<string> => new Map(lines.map((line) => [line.split(" ")[0], line])).values()

export type FaultModel = Pick<Model, "module" | "model" | "spec" | "config" | "bounds"> & { readonly way: Way; readonly text: string }

export const faultModels: readonly FaultModel[] = ways.flatMap((way) =>
  faults.map((fault) => {
    const { spec = "zab/models/MCSyncFaults.tla", behaviour = "FaultsSpec", base = "zab/models/sync-snap.cfg" } = way
    const folder = posix.dirname(spec)
    const model = `fault-${way.name}-${fault.name}`
    const lines = [
      "\\* Generated by npm run generate:faults. Edit tools/fault-models/models.ts, not this file.",
      `EXTENDS ${posix.relative(folder, base)}`,
      `SPECIFICATION ${behaviour}`,
      "CONSTANTS",
      ...[...lastByName([...common, ...way.constants, ...fault.constants])].map((line) => `  ${line}`),
    ]
    return {
      module: "SyncFaults",
      model,
      spec,
      config: `${folder}/${model}.cfg`,
      bounds: `${way.bounds}, ${fault.bounds}`,
      way,
      text: `${lines.join("\n")}\n`,
    }
  }),
)
