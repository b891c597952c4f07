// The module VectorClocks of the TLA+ community: orders the lines of a log by cause and effect.
import { EvaluationFailure } from "../value/failure.ts"
import * as rt from "../value/runtime.ts"
import type { Value } from "../value/value.ts"
import { functionGiven } from "./arguments.ts"
import { moduleOf, operator, type OperatorArgument, valueAndOperator } from "./operator.ts"

/** The time of a node in a vector clock; 0 if the clock does not contain the node. */
const timeIn = (clock: Value, node: Value): number => {
  const { domain, values } = functionGiven(clock, "second", "IsCausalOrder")
  const index = domain.indexOf(node)
  const time = index < 0 ? 0 : values[index]!
  if (typeof time === "number") return time
  throw new EvaluationFailure(`A vector clock contains ${rt.toText(time)}, which is not an integer.`)
}

/** True if the first clock is not later than the second one: it happened before, or the two are concurrent. */
const mayPrecede = (first: Value, second: Value): boolean => {
  const nodes = rt.elements(rt.union(rt.domainOf(first), rt.domainOf(second)))
  return nodes.some((node) => timeIn(first, node) < timeIn(second, node))
}

const isCausalOrder = (log: Value, clockOf: OperatorArgument): boolean => {
  const clocks = rt.itemsOf(log, "IsCausalOrder", "first ").map((line) => clockOf(line))
  return clocks.every((clock, i) => clocks.slice(0, i).every((earlier) => mayPrecede(earlier, clock)))
}

type Line = { readonly value: Value; readonly time: Value; readonly clock: Value; readonly causes: Line[]; isDone: boolean }
type Log = { readonly node: Value; readonly lines: Line[] }

/** The lines of each node, sorted by their time. */
const logsByNode = (log: Value, clockOf: OperatorArgument, nodeOf: OperatorArgument): readonly Log[] => {
  const logs: Log[] = []
  for (const value of rt.itemsOf(log, "CausalOrder", "first ")) {
    const [clock, node] = [clockOf(value), nodeOf(value)]
    const line: Line = { value, time: rt.apply(clock, node), clock, causes: [], isDone: false }
    const known = logs.find((each) => rt.eq(each.node, node))
    if (known === undefined) logs.push({ node, lines: [line] })
    else known.lines.push(line)
  }
  for (const { lines } of logs) lines.sort((a, b) => rt.compare(a.time, b.time))
  return logs
}

/** Adds the lines of other nodes that each line has seen, which are those with the times in its clock. */
const addCauses = (logs: readonly Log[], domainOf: OperatorArgument): void => {
  for (const { node, lines } of logs) {
    for (const line of lines) {
      for (const other of rt.elements(domainOf(line.clock))) {
        const time = timeIn(line.clock, other)
        if (time === 0 || rt.eq(other, node)) continue
        const cause = logs.find((each) => rt.eq(each.node, other))?.lines[time - 1]
        if (cause === undefined)
          throw new EvaluationFailure(`CausalOrder: the log has no line of the node ${rt.toText(other)} with the time ${time}.`)
        line.causes.push(cause)
      }
    }
  }
}

/** Repeatedly takes the next line of each node whose causes have been taken before. */
const causalOrder = (log: Value, clockOf: OperatorArgument, nodeOf: OperatorArgument, domainOf: OperatorArgument): Value => {
  const logs = logsByNode(log, clockOf, nodeOf)
  addCauses(logs, domainOf)
  const sorted: Value[] = []
  for (let before = -1; before < sorted.length;) {
    before = sorted.length
    for (const { lines } of logs) {
      const line = lines.find(({ isDone }) => !isDone)
      if (line === undefined || line.causes.some(({ isDone }) => !isDone)) continue
      line.isDone = true
      sorted.push(line.value)
    }
  }
  if (sorted.length === rt.len(log)) return rt.makeTuple(sorted)
  throw new EvaluationFailure("CausalOrder: the vector clocks depend on each other in a circle.")
}

export const vectorClocks = moduleOf(
  [],
  [
    valueAndOperator("IsCausalOrder", 1, isCausalOrder),
    operator("CausalOrder", [0, 1, 1, 1], ([log, clockOf, nodeOf, domainOf]) => causalOrder(log, clockOf, nodeOf, domainOf)),
  ],
  { includes: ["Naturals", "Sequences", "Functions"], java: "CausalOrder" },
)
