// The modules Graphs, UndirectedGraphs and GraphViz of the TLA+ community.
import * as rt from "../value/runtime.ts"
import { FilteredSet, type SetValue, type Value } from "../value/value.ts"
import type { ValueTable } from "../value/value-table.ts"
import { pair } from "./arguments.ts"
import { areConnected, graphFrom, graphOf, graphsWithin, isGraphRecord, pathsOf, reachedFrom, simplePathsOf } from "./graph.ts"
import type { Graph } from "./graph.ts"
import { binary, type LibraryContext, type LibraryOperator, moduleOf, operator, unary } from "./operator.ts"
import { reachability, relationOf } from "./relation.ts"

const directed = (value: Value, { valueTable }: LibraryContext): Graph => graphFrom(value, pair, valueTable)

const ends = (edge: Value): readonly [Value, Value] => [rt.apply(edge, 1), rt.apply(edge, 2)]

const isDirected = (value: Value, context: LibraryContext): boolean => {
  const { nodes, edges } = directed(value, context)
  return isGraphRecord(value) && rt.subseteq(edges, rt.product([nodes, nodes]))
}

/** True if each edge has an edge in the other direction. */
const isSymmetric = (value: Value, context: LibraryContext): boolean => {
  const { edges, leads } = directed(value, context)
  return isDirected(value, context) && edges.elements().every((edge) => leads(ends(edge)[1], ends(edge)[0]))
}

const subgraphs = (value: Value, context: LibraryContext, isGraph: (graph: Value) => boolean): SetValue => {
  const { nodes, edges } = directed(value, context)
  return new FilteredSet(graphsWithin(rt.powerSet(nodes), rt.powerSet(edges), context.valueTable), isGraph)
}

const transposed = (value: Value, context: LibraryContext): Value => {
  const { nodes, edges } = directed(value, context)
  return graphOf(nodes, rt.makeSet(edges.elements().map((edge) => pair(ends(edge)[1], ends(edge)[0]))), context.valueTable)
}

const connections = (value: Value, context: LibraryContext): Value => {
  const { nodes, leads } = directed(value, context)
  return relationOf(
    nodes,
    reachability(nodes.elements(), (a, b) => rt.eq(a, b) || leads(a, b)),
  )
}

const isStronglyConnected = (value: Value, context: LibraryContext): boolean => {
  const { nodes, leads } = directed(value, context)
  const items = nodes.elements()
  return (
    items.length === 0 || [leads, (a: Value, b: Value) => leads(b, a)].every((each) => reachedFrom(0, items, each).size === items.length)
  )
}

const isTree = (value: Value, root: Value, context: LibraryContext): boolean => {
  const graph = directed(value, context)
  const starts = graph.edges.elements().map((edge) => ends(edge)[0])
  return (
    isDirected(value, context) &&
    graph.nodes.has(root) &&
    starts.every((start, i) => !rt.eq(start, root) && !starts.slice(i + 1).some((other) => rt.eq(start, other))) &&
    graph.nodes.elements().every((node) => areConnected(node, root, graph))
  )
}

const isBipartite = (value: Value, left: Value, right: Value, context: LibraryContext): boolean => {
  const { nodes, edges } = directed(value, context)
  return (
    rt.elements(rt.intersection(left, right)).length === 0 &&
    rt.subseteq(nodes, rt.union(left, right)) &&
    edges.elements().every((edge) => {
      const [from, to] = ends(edge)
      return (rt.member(from, left) && rt.member(to, right)) || (rt.member(to, left) && rt.member(from, right))
    })
  )
}

const hasCycle = (value: Value, context: LibraryContext): boolean => {
  const { nodes, leads } = directed(value, context)
  return reachability(nodes.elements(), leads).some((row, i) => row[i] === true)
}

/** The nodes that satisfy a test. */
const nodesWhere = (value: Value, context: LibraryContext, test: (node: Value, graph: Graph) => boolean): Value => {
  const graph = directed(value, context)
  return rt.setFromSorted(graph.nodes.elements().filter((node) => test(node, graph)))
}

const successors = (graph: Value, node: Value, context: LibraryContext): Value =>
  nodesWhere(graph, context, (other, { leads }) => leads(node, other))
const predecessors = (graph: Value, node: Value, context: LibraryContext): Value =>
  nodesWhere(graph, context, (other, { leads }) => leads(other, node))

/** The nodes from which a path of at least one edge leads to `node`, or to which one leads from `node`. */
const related = (value: Value, node: Value, context: LibraryContext, isBefore: boolean): Value => {
  const { nodes, leads } = directed(value, context)
  const items = nodes.elements()
  const matrix = reachability(items, leads)
  const index = items.findIndex((item) => rt.eq(item, node))
  return rt.setFromSorted(items.filter((_, i) => (isBefore ? matrix[i]![index] : matrix[index]?.[i]) === true))
}

const union = (sets: readonly Value[]): Value => rt.bigUnion(rt.makeSet([...sets]))

export const graphs = moduleOf(
  [],
  [
    unary("IsDirectedGraph", isDirected),
    unary("DirectedSubgraph", (graph, context) => subgraphs(graph, context, (each) => isDirected(each, context))),
    unary("Transpose", transposed),
    unary("IsUndirectedGraph", isSymmetric),
    unary("UndirectedSubgraph", (graph, context) => subgraphs(graph, context, (each) => isSymmetric(each, context))),
    unary("Path", (graph, context) => pathsOf(directed(graph, context))),
    unary("SimplePath", (graph, context) => simplePathsOf(directed(graph, context))),
    operator("AreConnectedIn", [0, 0, 0], ([from, to, graph], context) => areConnected(from, to, directed(graph, context))),
    unary("ConnectionsIn", connections),
    unary("IsStronglyConnected", isStronglyConnected),
    binary("IsTreeWithRoot", isTree),
    binary("GraphUnion", (a, b, context) => {
      const [g, h] = [directed(a, context), directed(b, context)]
      return graphOf(rt.union(g.nodes, h.nodes), rt.union(g.edges, h.edges), context.valueTable)
    }),
    operator("IsBipartiteWithPartitions", [0, 0, 0], ([graph, left, right], context) => isBipartite(graph, left, right, context)),
    unary("HasCycle", hasCycle),
    unary("IsDag", (graph, context) => isDirected(graph, context) && !hasCycle(graph, context)),
    binary("Successors", successors),
    binary("AllSuccessors", (graph, nodes, context) => union(rt.elements(nodes).map((node) => successors(graph, node, context)))),
    binary("Predecessors", predecessors),
    binary("AllPredecessors", (graph, nodes, context) => union(rt.elements(nodes).map((node) => predecessors(graph, node, context)))),
    binary("Ancestors", (graph, node, context) => related(graph, node, context, true)),
    binary("Descendants", (graph, node, context) => related(graph, node, context, false)),
    binary("InDegree", (graph, node, context) => rt.cardinality(predecessors(graph, node, context))),
    binary("OutDegree", (graph, node, context) => rt.cardinality(successors(graph, node, context))),
    unary("Roots", (graph, context) => nodesWhere(graph, context, (node) => rt.cardinality(predecessors(graph, node, context)) === 0)),
    unary("Leaves", (graph, context) => nodesWhere(graph, context, (node) => rt.cardinality(successors(graph, node, context)) === 0)),
    operator("EmptyGraph", [], (_, { valueTable }) => graphOf(rt.emptySet, rt.emptySet, valueTable)),
    unary("Graphs", (nodes, { valueTable }) => graphsWithin(rt.makeSet([nodes]), rt.powerSet(rt.product([nodes, nodes])), valueTable)),
  ],
  { includes: ["Naturals", "Sequences", "FiniteSets", "SequencesExt", "Relation"] },
)

const either = (a: Value, b: Value): Value => rt.makeSet([a, b])

const undirected = (value: Value, { valueTable }: LibraryContext): Graph => graphFrom(value, either, valueTable)

/** True if each edge is a set of one or two nodes. Without loops, each edge has two. */
const hasPairs = (value: Value, context: LibraryContext, allowsLoops: boolean): boolean => {
  const { nodes, edges } = undirected(value, context)
  return (
    isGraphRecord(value) &&
    edges.elements().every((edge) => {
      const { length } = rt.elements(edge)
      return (length === 2 || (length === 1 && allowsLoops)) && rt.subseteq(edge, nodes)
    })
  )
}

const components = (value: Value, context: LibraryContext): Value => {
  const { nodes, leads } = undirected(value, context)
  const items = nodes.elements()
  return rt.makeSet(items.map((_, i) => rt.setFromSorted([...reachedFrom(i, items, leads)].sort((a, b) => a - b).map((k) => items[k]!))))
}

const pairsOf = (nodes: Value): Value => {
  const items = rt.elements(nodes)
  return rt.makeSet(items.flatMap((a, i) => items.slice(i).map((b) => either(a, b))))
}

export const undirectedGraphs = moduleOf(
  [],
  [
    unary("IsUndirectedGraph", (graph, context) => hasPairs(graph, context, true)),
    unary("IsLoopFreeUndirectedGraph", (graph, context) => hasPairs(graph, context, false)),
    unary("UndirectedSubgraph", (graph, context) => subgraphs(graph, context, (each) => hasPairs(each, context, true))),
    unary("Path", (graph, context) => pathsOf(undirected(graph, context))),
    unary("SimplePath", (graph, context) => simplePathsOf(undirected(graph, context))),
    operator("AreConnectedIn", [0, 0, 0], ([from, to, graph], context) => areConnected(from, to, undirected(graph, context))),
    unary("ConnectedComponents", components),
    unary("IsStronglyConnected", (graph, context) => rt.cardinality(components(graph, context)) === 1),
    unary("UndirectedGraphs", (nodes, { valueTable }) => graphsWithin(rt.makeSet([nodes]), rt.powerSet(pairsOf(nodes)), valueTable)),
  ],
)

/** A number for a node in the text of a graph. TLC uses other numbers, which depend on its settings. */
const numberOf = (node: Value, valueTable: ValueTable): string => String(valueTable.encode(node))

const dotGraph: LibraryOperator = operator("DotDiGraph", [0, 1, 1], ([graph, nodeLabel, edgeLabel], context) => {
  const { valueTable } = context
  const { nodes, edges } = directed(graph, context)
  const lines = [
    ...nodes.elements().map((node) => `${numberOf(node, valueTable)}[label=${rt.toText(nodeLabel(node))}];`),
    ...edges.elements().map((edge) => {
      const [from, to] = ends(edge)
      return `${numberOf(from, valueTable)}->${numberOf(to, valueTable)}[label=${rt.toText(edgeLabel(edge))}];`
    }),
  ]
  return valueTable.string(`digraph MyGraph {${lines.join("")}}`)
})

export const graphViz = moduleOf([], [dotGraph], { java: "DotDiGraph" })
