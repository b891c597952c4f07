/** The rules for changes of the voters, and the constants of module ReconfigurationCore for real configurations. */
import type { Ensemble, ServerId } from "../../../../src/base/ensemble.ts"
import { repairRules } from "../../zab/checks/core.ts"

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

/** The weights of some servers in each group of a configuration. */
type Sums = readonly number[]

const withServer = ({ groups, members }: Ensemble, sums: Sums, id: ServerId): Sums =>
  groups.map(({ positions }, at) => sums[at]! + (positions.map((one) => members[one]!).find((one) => one.id === id)?.weight ?? 0))

const isEnough = ({ groups }: Ensemble, sums: Sums): boolean =>
  2 * groups.filter(({ weight }, at) => 2 * sums[at]! > weight).length > groups.length

/**
 * True if the servers cannot be divided into a quorum of each configuration. Tries all divisions with different weights, and so shares no
 * reasoning with `quorumsMeet`, by which the leader decides. (Spec: Near.)
 */
export const areNear = (one: Ensemble, other: Ensemble): boolean => {
  let divisions: readonly (readonly [Sums, Sums])[] = [[one.groups.map(() => 0), other.groups.map(() => 0)]]
  for (const id of new Set([...one.positions.keys(), ...other.positions.keys()])) {
    const next = divisions.flatMap(([first, second]) => [
      [withServer(one, first, id), second] as const,
      [first, withServer(other, second, id)] as const,
    ])
    divisions = [...new Map(next.map((division) => [division.join(), division])).values()]
  }
  return !divisions.some(([first, second]) => isEnough(one, first) && isEnough(other, second))
}
