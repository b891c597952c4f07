/**
 * Walks through the state graphs of the code and of the specification together, breadth-first, and compares the steps from each state. If
 * no step differs, both graphs have the same states, and the same steps with the same names and parameters.
 */
import type { NativeState, Oracle, PlainState, Successor } from "../../../../packages/tla/src/index.ts"

/** The code in a bound, and the specification with the same constants. */
export type Sides<World> = {
  readonly oracle: Oracle
  readonly first: World
  readonly keyOf: (world: World) => string
  readonly abstraction: (world: World) => PlainState
  /** The steps of the code. `name` is that of the specification's action, such as `Follow(2, 1)`. */
  readonly steps: (world: World) => readonly { readonly name: string; readonly world: World }[]
  /** Replaces the steps of the oracle, if the code takes several of them at once. */
  readonly successors?: (state: NativeState) => readonly Successor[]
  /** True if steps that change no variable are not compared. */
  readonly ignoresStuttering?: boolean
}

export type Drift = {
  /** The shortest run to the state from which the step differs. Empty if the initial states differ. */
  readonly run: readonly (Omit<Successor, "state"> & { readonly state: PlainState })[]
  readonly step: string
  /** The results of this step; undefined for a side that lacks it. */
  readonly code: PlainState | undefined
  readonly specification: PlainState | undefined
}

export type Comparison = {
  readonly states: number
  readonly steps: number
  readonly actions: ReadonlySet<string>
  readonly drift: Drift | undefined
  /** False if the search has stopped at its limit of states. */
  readonly isDecided: boolean
}

/** A state of both graphs, with the step that has found it. */
type Node = Successor & { readonly parent: Node | undefined }

type Named = { readonly name: string; readonly state: NativeState }

const nameOf = ({ action, parameters }: Successor): string => `${action}(${parameters.map(({ value }) => value).join(", ")})`

/**
 * Stops at the first step that only the code has. A step that only the specification has is reported at the end, because several states of
 * the code can stand for one of the specification, and a later one may take it.
 */
export const compare = <World>(sides: Sides<World>, maxStates = Number.POSITIVE_INFINITY): Comparison => {
  const { oracle, successors = (state) => oracle.successors(state) } = sides
  const keyOf = (state: NativeState): string => oracle.key(state).join()
  const stateOf = (world: World): NativeState => oracle.state(sides.abstraction(world))
  const runTo = (node: Node | undefined): Drift["run"] =>
    node === undefined ? [] : [...runTo(node.parent), { action: node.action, parameters: node.parameters, state: oracle.plain(node.state) }]
  const driftAt = (node: Node | undefined, step: string, code?: NativeState, specification?: NativeState): Drift => ({
    run: runTo(node),
    step,
    code: code && oracle.plain(code),
    specification: specification && oracle.plain(specification),
  })

  /** For each state of the specification, its steps that the code has not taken yet. */
  const untaken = new Map<string, { readonly node: Node; readonly steps: readonly (Named & { readonly id: string })[] }>()
  const actions = new Set<string>()
  let steps = 0
  const result = (drift: Drift | undefined, isDecided = true): Comparison => ({ states: untaken.size, steps, actions, drift, isDecided })

  const start = stateOf(sides.first)
  const initial = oracle.initialStates()
  const other = initial.find((state) => !oracle.equal(state, start))
  const isInitial = initial.some((state) => oracle.equal(state, start))
  if (!isInitial || other !== undefined) return result(driftAt(undefined, "Init", isInitial ? undefined : start, other))

  /** The key of the specification's state for each state of the code. */
  const known = new Map([[sides.keyOf(sides.first), keyOf(start)]])
  const queue = new Set<readonly [World, Node]>([[sides.first, { action: "Init", parameters: [], state: start, parent: undefined }]])
  for (const entry of queue) {
    if (untaken.size >= maxStates) return result(undefined, false)
    queue.delete(entry)
    const [world, node] = entry
    const from = keyOf(node.state)
    const isIgnored = (to: string): boolean => sides.ignoresStuttering === true && to === from
    const allowed = successors(node.state).flatMap((step) => {
      const [name, to] = [nameOf(step), keyOf(step.state)]
      return isIgnored(to) ? [] : [{ step, name, state: step.state, id: `${name} ${to}` }]
    })
    const taken = new Set<string>()
    let forbidden: Named | undefined
    for (const { name, world: next } of sides.steps(world)) {
      const own = sides.keyOf(next)
      const to = known.get(own) ?? keyOf(stateOf(next))
      const id = `${name} ${to}`
      const step = allowed.find((one) => one.id === id)?.step
      if (step !== undefined) {
        taken.add(id)
        actions.add(step.action)
      } else if (!isIgnored(to)) forbidden ??= { name, state: stateOf(next) }
      if (!known.has(own)) queue.add([next, step === undefined ? node : { ...step, parent: node }])
      known.set(own, to)
    }
    if (forbidden !== undefined) {
      const { name, state } = forbidden
      const namesakes = allowed.filter((one) => one.name === name)
      return result(driftAt(node, name, state, (namesakes.find(({ id }) => !taken.has(id)) ?? namesakes[0])?.state))
    }
    steps += taken.size
    const earlier = untaken.get(from) ?? { node, steps: allowed }
    untaken.set(from, { node: earlier.node, steps: earlier.steps.filter(({ id }) => !taken.has(id)) })
  }
  for (const {
    node,
    steps: [missed],
  } of untaken.values())
    if (missed !== undefined) return result(driftAt(node, missed.name, undefined, missed.state))
  return result(undefined)
}
