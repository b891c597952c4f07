// The graph in which the search looks for cycles: the steps of the specification, combined with the conditions of a pattern.

/**
 * A directed graph. The edges from node `n` are those with the indexes `offsets[n]` to `offsets[n + 1] - 1`. Nodes and edges belong to the
 * states and steps of a `StateGraph`.
 */
export type Arena = {
  readonly count: number
  readonly offsets: Uint32Array
  readonly targets: Int32Array
  /** The state of each node. Null if each node has the index of its state. */
  readonly states: Int32Array | null
  /** The step of each edge, or `stuttering`. Null if each edge has the index of its step. Each node then also has a stuttering edge. */
  readonly steps: Int32Array | null
  /** The promises that each edge keeps, as a set of bits (see `Automaton`). Null if there are no promises. */
  readonly kept: Uint32Array | null
  readonly promises: number
  /** The component of each node: `unreachable`, `inNoCycle`, or the number of a component. At first, all reachable nodes are in component 0. */
  readonly component: Int32Array
  /** The nodes in which the behaviours of the pattern can begin. */
  readonly starts: () => Iterable<number>
}

/** The component of nodes that no behaviour of the pattern reaches. */
export const unreachable = -1
/** The component of nodes that are only on the way to a cycle. */
export const inNoCycle = -2

/** The state of a node. */
export const stateOf = ({ states }: Arena, node: number): number => (states === null ? node : states[node]!)

/** The step of an edge, or `stuttering`. */
export const stepOf = ({ steps }: Arena, edge: number): number => (steps === null ? edge : steps[edge]!)
