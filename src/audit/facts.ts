/** The facts about the files of one or several servers. The rules check these facts. */
import { type Ensemble } from "../base/ensemble.ts"
import { type CommonState } from "./common-state.ts"
import { type Server } from "./data-folders.ts"
import { type Outcome } from "./election.ts"
import { type Comparison } from "./history-comparison.ts"
import { type Repairs } from "./repair.ts"
import { type Release } from "./server-facts.ts"

/** The comparison of two histories. `first` and `second` are the positions of the servers in `Facts.servers`. */
export type Pair = Comparison & { readonly first: number; readonly second: number }

/** The facts about an ensemble, or about a single server. */
export type Facts = {
  readonly servers: readonly Server[]
  /** The ids from `myid`. If an id is missing or not unique, the positions of the servers instead, beginning with 1. */
  readonly ids: readonly number[]
  readonly ensemble: Ensemble
  readonly pairs: readonly Pair[]
  /** The comparison of the trees. Undefined for a single server, or if no two trees can be compared. */
  readonly common: CommonState | undefined
  /**
   * The predicted result of the next election, for zoocheck and for several releases of Apache ZooKeeper; undefined for a single server.
   */
  readonly outcomes: Readonly<Record<Release, Outcome>> | undefined
  /** The servers that zoocheck would repair, and the votes of the others. */
  readonly repairs: Repairs
}
