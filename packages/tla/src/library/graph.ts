// The nodes and edges of a graph, which is a record with the fields `node` and `edge`, and the paths along its edges.
import * as rt from "../value/runtime.ts"
import { FilteredSet, FunctionLike, type SetValue, type Value } from "../value/value.ts"
import type { ValueTable } from "../value/value-table.ts"
import { recordOf } from "./records.ts"

/** A graph. `leads` is true if there is an edge from the first to the second node. */
export type Graph = { readonly nodes: SetValue; readonly edges: SetValue; readonly leads: (from: Value, to: Value) => boolean }

type Edge = (from: Value, to: Value) => Value

/** Reads a graph. `edge` creates the value of an edge between two nodes. */
export const graphFrom = (value: Value, edge: Edge, valueTable: ValueTable): Graph => {
  const part = (name: string): SetValue => rt.asSet(rt.field(value, valueTable.string(name)))
  const edges = part("edge")
  return { nodes: part("node"), edges, leads: (from, to) => edges.has(edge(from, to)) }
}

/** Creates the record for a graph. */
export const graphOf = (nodes: Value, edges: Value, valueTable: ValueTable): Value => recordOf(valueTable, { node: nodes, edge: edges })

/** All graphs with nodes and edges from these sets. */
export const graphsWithin = (nodes: Value, edges: Value, valueTable: ValueTable): SetValue => {
  const domain = rt.recordDomain([valueTable.string("node"), valueTable.string("edge")])
  return rt.asSet(
    rt.recordSet(
      domain,
      domain.keys.map((key) => (key === valueTable.string("node") ? nodes : edges)),
    ),
  )
}

/** True if the record has no other fields than `node` and `edge`. */
export const isGraphRecord = (value: Value): boolean => value instanceof FunctionLike && value.force().domain.size === 2

/** The set of all sequences of nodes that follow the edges. It is infinite if the graph has a cycle. */
export const pathsOf = ({ nodes, leads }: Graph): SetValue =>
  new FilteredSet(rt.asSet(rt.seqSet(nodes)), (path) => {
    const items = rt.itemsOf(path, "Path")
    return items.length > 0 && items.every((node, i) => i === 0 || leads(items[i - 1]!, node))
  })

/** The paths that visit no node twice. */
export const simplePathsOf = ({ nodes, leads }: Graph): SetValue => {
  const items = nodes.elements()
  const next = items.map((from) => items.flatMap((to, i) => (leads(from, to) ? [i] : [])))
  const paths: Value[] = []
  const extend = (path: readonly number[]): void => {
    paths.push(rt.makeTuple(path.map((index) => items[index]!)))
    for (const index of next[path.at(-1)!]!) if (!path.includes(index)) extend([...path, index])
  }
  items.forEach((_, index) => extend([index]))
  return rt.makeSet(paths)
}

/** The positions of the nodes that a path from `start` reaches, including `start`. */
export const reachedFrom = (start: number, items: readonly Value[], leads: Graph["leads"]): ReadonlySet<number> => {
  const reached = new Set([start])
  for (const from of reached) items.forEach((to, i) => (!reached.has(i) && leads(items[from]!, to) ? reached.add(i) : null))
  return reached
}

/** True if both are nodes, and a path leads from the first to the second one. */
export const areConnected = (from: Value, to: Value, { nodes, leads }: Graph): boolean => {
  if (!nodes.has(from) || !nodes.has(to)) return false
  const items = nodes.elements()
  const indexOf = (node: Value): number => items.findIndex((item) => rt.eq(item, node))
  return reachedFrom(indexOf(from), items, leads).has(indexOf(to))
}
