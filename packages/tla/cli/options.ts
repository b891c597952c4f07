/** The options of the check. TLC has the same ones, with one dash; two dashes work as well, and case does not matter. */

/** A state dump: a list of states, or a graph in the format of GraphViz. */
export type Dump = { readonly file: string; readonly dot: boolean; readonly labels: boolean; readonly colours: boolean }

/** A file for the counterexample. */
export type TraceFile = { readonly format: TraceFormat; readonly file: string }

export const traceFormats = ["json", "tla", "itf", "tlc"] as const
export type TraceFormat = (typeof traceFormats)[number]

/** The options and the specification of a command line. */
export type CheckArguments = {
  module: string | null
  config: string | null
  searchPath: readonly string[]
  checkDeadlock: boolean
  /** The kind of a simulation; null for a search of all states. Specifications can read it with TLCGet. */
  simulation: "simulate" | "generate" | null
  /** The number of behaviours of a simulation; null for no limit. */
  behaviours: number | null
  behaviourFile: string | null
  depth: number
  seed: string | null
  workers: number
  invariants: readonly string[]
  /** True for a proof in place of a search. */
  isProof: boolean
  maxLevel: number | null
  postconditions: readonly string[]
  continues: boolean
  dump: Dump | null
  traceFiles: readonly TraceFile[]
  coverageMinutes: number | null
  showsDifferences: boolean
  hasWarnings: boolean
  isTool: boolean
  isJson: boolean
  isHtml: boolean
  userFile: string | null
  maxSeconds: number | null
  /** The memory of the process in MiB; null for that of the machine or the container. */
  memoryMiB: number | null
  /** The time between two checkpoints, in minutes; 0 for none. */
  checkpointMinutes: number
  /** The folder with the checkpoint with which the search continues. */
  recover: string | null
  /** The folder for checkpoints, and for states that do not fit into the memory; null for the default. */
  stateFolder: string | null
  /** The options that have no effect here, with the reason. */
  readonly ignored: Map<string, readonly string[]>
}

/** The options of an empty command line. */
export const noArguments = (): CheckArguments => ({
  module: null,
  config: null,
  searchPath: [],
  checkDeadlock: true,
  simulation: null,
  behaviours: null,
  behaviourFile: null,
  depth: 100,
  seed: null,
  workers: 1,
  invariants: [],
  isProof: false,
  maxLevel: null,
  postconditions: [],
  continues: false,
  dump: null,
  traceFiles: [],
  coverageMinutes: null,
  showsDifferences: false,
  hasWarnings: true,
  isTool: false,
  isJson: false,
  isHtml: false,
  userFile: null,
  maxSeconds: null,
  memoryMiB: null,
  checkpointMinutes: 5,
  recover: null,
  stateFolder: null,
  ignored: new Map(),
})
