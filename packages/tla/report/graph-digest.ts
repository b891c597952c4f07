/** Computes a digest of a state graph, so that two searches can be compared without storing their states. */
import type { Transition } from "../src/explore/result.ts"
import { modelOf, type Spec } from "../src/spec.ts"
import { FunctionLike, SetValue, type Value } from "../src/value/shape.ts"
import { toText } from "../src/value/text.ts"

/** A hash of 64 bits, in two halves. */
const hashOf = (text: string): readonly [number, number] => {
  let [high, low] = [1, 2]
  for (let at = 0; at < text.length; at++) {
    high = Math.imul(high ^ text.charCodeAt(at), 0x9e3779b1)
    high ^= high >>> 15
    low = Math.imul(low + high, 0x85ebca6b)
    low ^= low >>> 13
  }
  return [high, low]
}

export const digestOf = (text: string): string => hashOf(text).join()

/** The parts are sorted, because the engine orders strings by their first use in the modules, which an edit can change. */
const sortedText = (value: Value): string => {
  if (value instanceof SetValue) return `{${value.elements().map(sortedText).sort().join()}}`
  if (!(value instanceof FunctionLike)) return toText(value)
  const { domain, values } = value.force()
  const pairs = values.map((one, at) => `${sortedText(domain.keys[at]!)}:${sortedText(one)}`)
  return `[${pairs.sort().join()}]`
}

type GraphDigest = {
  readonly onTransition: (transition: Transition) => void
  readonly digest: () => string
  readonly initialStates: () => number
}

/**
 * The digest covers the initial states, and the pair of states of each step. It ignores the names of actions, the order of the search,
 * repeated steps, and steps that change nothing. Pass `onTransition` to the search, and call `digest` after it.
 */
export const graphDigest = (spec: Spec): GraphDigest => {
  const { program, valueTable, variables } = modelOf(spec)
  const byName = variables.toSorted().map((name) => variables.indexOf(name))
  const values = new Map<number, string>()
  const valueDigest = (value: Value): string => {
    const id = valueTable.encode(value)
    if (!values.has(id)) values.set(id, digestOf(sortedText(valueTable.decode(id))))
    return values.get(id)!
  }
  const states: string[] = []
  // The search reports the steps from one state consecutively.
  let source: number | null = null
  const targets = new Set<number>()
  let [high, low, initialStates] = [0, 0, 0]
  const onTransition = ({ from, to, isNew }: Transition): void => {
    if (isNew) {
      if (from === null) initialStates += 1
      const state = program.next()
      states[to] = digestOf(byName.map((at) => valueDigest(state[at]!)).join(" "))
    }
    if (from !== source) targets.clear()
    source = from
    if (from === to || targets.has(to)) return
    targets.add(to)
    const step = hashOf(`${from === null ? "" : states[from]} ${states[to]}`)
    high = (high + step[0]) | 0
    low = (low + step[1]) | 0
  }
  return { onTransition, digest: () => [states.length, high, low].join(), initialStates: () => initialStates }
}
