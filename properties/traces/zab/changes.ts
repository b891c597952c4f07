/** The rules that two modules add to the core of Zab, and the configurations of a run. */
import type { Ensemble } from "../../../src/base/ensemble.ts"

/** The conditions that module RepairCore adds. */
export const repairRules = ["LostCountsForNothing", "ReturnsAfterFreshCommit"] as const

export type RepairRule = (typeof repairRules)[number]

/** The conditions that module ReconfigurationCore adds to the actions of ZabCore. spec/properties.md explains them. */
export const changeRules = ["CountsLastConfiguration", "ChangesAfterCommit", "ChangesKeepQuorums"] as const

export type ChangeRule = (typeof changeRules)[number]

/** True for the name of such a rule. */
export const isChangeRule = (name: string): name is ChangeRule => changeRules.some((rule) => rule === name)

/** The proved module that has this rule. */
export const moduleOf = (rule: string): string =>
  isChangeRule(rule) ? "ReconfigurationCore" : repairRules.some((one) => one === rule) ? "RepairCore" : "ZabCore"

/**
 * The last configuration in each history of an ensemble. It follows from the proposals of the leaders alone, so it does not depend on the
 * configuration that a server believes to be its last one. A history is known by its last zxid. (Spec: ConfigOf.)
 */
export class Configurations {
  /** For each epoch, the configurations in the order of the zxids from which they count. */
  readonly #epochs = new Map<bigint, { readonly from: bigint; readonly voters: Ensemble }[]>()

  constructor(initial: Ensemble) {
    this.add(0n, initial)
  }

  /** Records a change, or with the counter 0 the configuration with which an epoch begins. */
  add(from: bigint, voters: Ensemble): void {
    this.#epochs.set(from >> 32n, [...(this.#epochs.get(from >> 32n) ?? []), { from, voters }])
  }

  /** Undefined if no leader has adopted the epoch of this zxid. */
  of(zxid: bigint): Ensemble | undefined {
    return this.#epochs.get(zxid >> 32n)?.findLast(({ from }) => from <= zxid)?.voters
  }
}
