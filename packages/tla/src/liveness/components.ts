// Finds strongly connected components without recursion, with Tarjan's algorithm.
import type { Arena } from "./arena.ts"

/** A stack of 32-bit integers. */
class Stack {
  items = new Int32Array(1 << 10)
  size = 0

  push(item: number): void {
    if (this.size === this.items.length) {
      const larger = new Int32Array(this.items.length * 2)
      larger.set(this.items)
      this.items = larger
    }
    this.items[this.size++] = item
  }
}

/** Decides whether a component can use an edge. Null if it can use all edges. */
export type EdgeFilter = ((node: number, edge: number) => boolean) | null

/**
 * Divides parts of an arena into strongly connected components. `arena.component` contains the number of each node's component. All nodes
 * begin in component 0.
 */
export class Components {
  readonly #arena: Arena
  /** The order in which the current run has visited the nodes, beginning with 1. */
  readonly #order: Int32Array
  readonly #onVisit: () => void
  #count = 0

  constructor(arena: Arena, onVisit: () => void) {
    this.#arena = arena
    this.#onVisit = onVisit
    this.#order = new Int32Array(arena.count)
  }

  /**
   * Divides the nodes of component `whole` into smaller components, and calls `found` with the nodes of each. `nodes` are all nodes to
   * visit; null for all nodes of the arena. `found` must copy the nodes to keep them.
   */
  split(whole: number, nodes: Int32Array | null, allows: EdgeFilter, found: (nodes: Int32Array, component: number) => void): void {
    const { count, offsets, targets, component } = this.#arena
    const order = this.#order
    const path = new Stack()
    const edges = new Stack()
    const lows = new Stack()
    const open = new Stack()
    let visited = 0
    if (nodes !== null) for (const node of nodes) order[node] = 0
    const enter = (node: number): void => {
      this.#onVisit()
      order[node] = ++visited
      path.push(node)
      edges.push(offsets[node]!)
      lows.push(visited)
      open.push(node)
    }
    const total = nodes === null ? count : nodes.length
    for (let i = 0; i < total; i++) {
      const root = nodes === null ? i : nodes[i]!
      if (component[root] !== whole || order[root] !== 0) continue
      enter(root)
      while (path.size > 0) {
        const top = path.size - 1
        const node = path.items[top]!
        const last = offsets[node + 1]!
        let edge = edges.items[top]!
        let low = lows.items[top]!
        let next = -1
        for (; edge < last; edge++) {
          const target = targets[edge]!
          if (target >= count || component[target] !== whole) continue
          const seen = order[target]!
          if (seen >= low && seen !== 0) continue
          if (allows !== null && !allows(node, edge)) continue
          if (seen === 0) {
            next = target
            edge++
            break
          }
          low = seen
        }
        edges.items[top] = edge
        lows.items[top] = low
        if (next !== -1) {
          enter(next)
          continue
        }
        path.size--
        edges.size--
        lows.size--
        if (low === order[node]) {
          const number = ++this.#count
          let start = open.size
          do component[open.items[--start]!] = number
          while (open.items[start] !== node)
          const members = open.items.subarray(start, open.size)
          open.size = start
          found(members, number)
        } else if (low < lows.items[top - 1]!) lows.items[top - 1] = low
      }
    }
  }
}
