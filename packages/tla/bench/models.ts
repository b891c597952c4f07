/** The models of the benchmark. Their specifications have different styles, and each has more than 100,000 distinct states. */
import { fileURLToPath } from "node:url"
import { specSearchPath } from "./library.ts"

const file = (path: string): string => fileURLToPath(new URL(`../../../${path}`, import.meta.url))

/** A model for which both engines must have the same counts. */
export type BenchModel = {
  readonly name: string
  readonly kind: string
  readonly module: string
  readonly config: string
  /** Folders with imported modules. */
  readonly searchPath: readonly string[]
}

export const benchModels: readonly BenchModel[] = [
  {
    name: "election",
    kind: "zoocheck's election: 15 variables, queues, faults, 8 invariants, step properties",
    module: file("packages/tla/bench/specs/BenchElection.tla"),
    config: file("packages/tla/bench/specs/BenchElection.cfg"),
    searchPath: specSearchPath(),
  },
  {
    name: "broadcast",
    kind: "atomic broadcast: 13 variables, queues, records, 7 invariants",
    module: file("packages/tla/bench/specs/Broadcast.tla"),
    config: file("packages/tla/bench/specs/Broadcast.cfg"),
    searchPath: [],
  },
  {
    name: "register",
    kind: "a quorum register: 4 variables, one set of all messages, 4 invariants",
    module: file("packages/tla/bench/specs/Register.tla"),
    config: file("packages/tla/bench/specs/Register.cfg"),
    searchPath: [],
  },
  {
    name: "dials",
    kind: "each state is one new function with 16 values, 1 invariant",
    module: file("packages/tla/bench/specs/Dials.tla"),
    config: file("packages/tla/bench/specs/Dials.cfg"),
    searchPath: [],
  },
]

/** Models that take minutes, and are only checked on request. */
export const largeModels: readonly BenchModel[] = [
  {
    name: "broadcast-large",
    kind: "atomic broadcast with 2 million states",
    module: file("packages/tla/bench/specs/Broadcast.tla"),
    config: file("packages/tla/bench/specs/BroadcastLarge.cfg"),
    searchPath: [],
  },
  {
    name: "dials-large",
    kind: "dials with 50 million states",
    module: file("packages/tla/bench/specs/Dials.tla"),
    config: file("packages/tla/bench/specs/DialsLarge.cfg"),
    searchPath: [],
  },
]
