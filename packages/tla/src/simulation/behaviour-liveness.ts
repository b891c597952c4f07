// Checks the temporal properties in one behaviour. Only a behaviour that returns to an earlier state, or that can end, can violate them.
import { Liveness } from "../liveness/liveness.ts"
import { StateGraph } from "../liveness/state-graph.ts"
import type { LivenessViolation } from "../liveness/violation.ts"
import type { Model } from "../model/model.ts"
import { StateStore } from "../store/state-store.ts"
import type { Value } from "../value/value.ts"

/** A violation, with the states of its behaviour. */
export type BehaviourViolation = { readonly property: string; readonly states: readonly (readonly Value[])[]; readonly loopsTo: number }

/** Searches a fair behaviour that violates a property, and that consists of steps of the given behaviour. */
export const livenessViolation = (model: Model, states: readonly (readonly Value[])[]): BehaviourViolation | null => {
  const { temporal } = model.roles
  if (temporal === null) return null
  const store = new StateStore(model.variables.length)
  const known = new Map<number, readonly Value[]>()
  let previous = -1
  const path = states.map((state) => {
    const added = store.add(
      Int32Array.from(state, (value) => model.valueTable.encode(value)),
      previous,
    )
    previous = added < 0 ? -1 - added : added
    known.set(previous, state)
    return previous
  })
  const graph = new StateGraph()
  for (let source = 0; source < store.count; source++) {
    path.forEach((index, position) => {
      const target = path[position + 1]
      if (index === source && target !== undefined) graph.add(target)
    })
    graph.close()
  }
  const found: LivenessViolation | null = new Liveness(model, temporal).violationIn({ store, graph, initialCount: 1 }, () => undefined)
  if (found === null) return null
  return { property: found.property, states: found.states.flatMap((index) => [known.get(index) ?? []]), loopsTo: found.loopsTo }
}
