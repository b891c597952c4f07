/** Evaluates the invariants of module RecoveryProperties on the recoveries of the real storage code. */
import type { PlainData } from "../../../packages/tla/src/index.ts"
import { causeIn } from "../../../src/cli/spec/cause.ts"
import { stateOf } from "../../engine/formulas.ts"
import { listedChecks } from "../../engine/listed-checks.ts"
import { UsageError } from "../../engine/options.ts"
import { loadWith, setOf, type Template } from "../elections/checks/specification.ts"

/** Invariants in one sentence. A report has the first violated one in this order. */
const sentences: Readonly<Record<string, string>> = {
  Restartable: "a server starts on everything that a crash leaves",
  RecoveryIsPrefix: "the recovered state is the result of a prefix of the history",
  AckedIsDurable: "the server recovers all transactions that it has acknowledged, or has reported to others after an earlier start",
  EpochsAreSane: "no written epoch is lost, and acceptedEpoch is not below currentEpoch",
  WindowHasNoGaps: "the transactions that the server would send in a DIFF have no gap, and end with its history",
  KeptSnapshotsSuffice: "each snapshot that a purge keeps leads to the same state",
}

export const sentenceOf = (name: string): string => sentences[name] ?? "an invariant that a model of the recovery lists"

/** These invariants read the memory of a running server or the leader's history, which a recovery from files does not have. */
const ofRunningServers = ["TypeOK", "RecoveryIsPrefixInMemory", "AdvertisedIsDurable", "EpochMeansHistory", "OpenLogExists"]

const listed = listedChecks("RecoveryProperties", "MCRecovery").invariants.filter((name) => !ofRunningServers.includes(name))

const formulaNames = [...new Set([...Object.keys(sentences).filter((name) => listed.includes(name)), ...listed])]

/** A recovery as a state of the specification, for one history that the server may have. */
export type Candidate = {
  readonly constants: Readonly<Record<"Operations" | "Terms" | "Parents" | "Retain", PlainData>>
  readonly state: Readonly<Record<"disk" | "promised" | "faults", PlainData>>
}

/**
 * The formulas speak of `Restore(image)` for all images of the disk. Here the variable `disk` is one image, and each of its snapshots has the
 * result of a real start from it. The tree of the specification gets the paths of the run.
 */
const template: Template = {
  root: {
    file: "Stage.tla",
    text: `---- MODULE Stage ----
EXTENDS MCRecovery
CONSTANT Parents
StageParentOf(p) == Parents[p]
StageImages(image) == {image}
StageRestore(image) == Last(image.snaps).found
StageWindow(image) == image.window
StageToldEpoch == promised.current
Stopped == FALSE
====
`,
  },
  config: `INIT Stopped
NEXT Stopped
CONSTANTS
  ParentOf <- StageParentOf
  Images <- StageImages
  Restore <- StageRestore
  Window <- StageWindow
  ToldEpoch <- StageToldEpoch`,
  checks: { invariants: formulaNames, properties: [] },
}

/** Constants that the formulas do not read. */
const unused = { InitialDisk: 0, Budget: 0, Atomic: setOf([]), MaxQueue: 0 }

/** The other variables describe an idle follower, for which all formulas apply. */
const idle = { up: "RUNNING", phase: "BROADCAST", plan: [], taking: { step: "NONE" } }

const refuse = (variable: string): never => {
  const remedy = "add the invariant to ofRunningServers in properties/worlds/disk/formulas.ts"
  throw new UsageError(`an invariant reads the variable ${variable}, which a recovery from files does not have; ${remedy}`)
}

/** A violated formula. The lines show its false part with the values. */
export type FalseFormula = { readonly property: string; readonly lines: readonly string[] }

/** Undefined if all formulas hold for one candidate: while a leader's history replaces that of the server, either one may count. */
export const violatedFormula = async (candidates: readonly Candidate[]): Promise<FalseFormula | undefined> => {
  let explain = (): FalseFormula => ({
    property: "RecoveryIsPrefix",
    lines: ["the history of the server does not have the last recovered transaction"],
  })
  for (const { constants, state } of candidates.toReversed()) {
    const spec = await loadWith(template, { ...unused, ...constants })
    const { inspector } = spec
    const values: Record<string, PlainData> = { ...idle, ...state }
    const { value } = stateOf(inspector.variables, (name) => values[name] ?? refuse(name))
    const property = formulaNames.find((name) =>
      inspector.inspections.some((part) => part.check === name && !inspector.inspect(part, value).holds),
    )
    if (property === undefined) return undefined
    const whole = { ...Object.fromEntries(inspector.variables.map((name) => [name, 0])), ...values }
    explain = () => ({ property, lines: causeIn(spec, property, [whole])?.explain().lines ?? [] })
  }
  return explain()
}
