/**
 * Checks encoded states, called rows, by the text of the specification. A formula is evaluated once for each combination of the values that
 * it reads. Most formulas read only variables of the servers, so their results are also stored for each combination of servers.
 */
import type { Inspection, Inspector, PlainData } from "../../../../packages/tla/src/index.ts"
import { finals, variables } from "../abstraction/state.ts"
import { dark, type Server, type Wire, type World } from "../world/world.ts"
import { Cached, type Reader, Store, whole } from "../../../engine/explorer/cached.ts"
import type { Packing, Rest } from "./packing.ts"
import type { RowChecks } from "../../../engine/explorer/state-space.ts"
import { Tuples } from "../../../engine/explorer/tuples.ts"

/** Reads a variable from the state whose first place is `first`. */
type Variable = (reader: Reader, first: number) => PlainData

const variablesIn = (packing: Packing, names: readonly string[]): readonly Variable[] => {
  const blank = dark(packing.stage)
  const valuesIn: Readonly<Record<string, (world: World) => PlainData>> = { ...variables, finals }
  const partsFrom =
    (reader: Reader, first: number) =>
    (place: number): unknown =>
      reader.read(first + place, whole)
  /** The parts of a state that contain the variables of the network. */
  const network: Readonly<Record<string, (reader: Reader, first: number) => Partial<World>>> = {
    wire: (...from) => ({ wires: packing.ofPairs<Wire>("wireAt", partsFrom(...from), []) }),
    last: (...from) => ({ last: packing.ofPairs<World["last"][number]>("lastAt", partsFrom(...from), undefined) }),
    cut: (...from) => partsFrom(...from)(packing.rest) as Rest,
    faults: (...from) => partsFrom(...from)(packing.rest) as Rest,
  }
  return names.map((name) => {
    const valueIn = valuesIn[name]
    if (valueIn === undefined) throw new RangeError(`the abstraction does not know the variable ${name} of the specification`)
    const parts = network[name]
    if (parts !== undefined) return (reader, first) => valueIn({ ...blank, ...parts(reader, first) })
    // The ids of the servers are 1, 2, …, so a function of the servers is a list.
    const ofServer = (server: Server): PlainData => (valueIn({ ...blank, servers: [server, ...blank.servers.slice(1)] }) as PlainData[])[0]!
    return (reader, first) => blank.servers.map((_, at) => reader.read(first + at, ofServer))
  })
}

type Formula = { readonly name: string; readonly holds: Cached<boolean> }

/** The results for a combination of servers: the violated formulas, and those that also read variables of the network. */
type Known = { readonly violated: readonly string[]; readonly open: readonly Formula[] }

/** Creates the checks: the invariants and step properties of a specification, or those that `only` names. */
export const checksOf = (packing: Packing, inspector: Inspector, only?: readonly string[]): RowChecks => {
  const { count } = packing
  const { parts, width } = packing.store
  const read = variablesIn(packing, inspector.variables)
  // A step has the parts of the state after it, and then those of the state before it.
  const store = new Store([...parts, ...parts])
  const checkOf = (kind: Inspection["kind"]): RowChecks["violatedAfter"] => {
    const isStep = kind === "step"
    const formulas = inspector.inspections
      .filter(({ check, kind: own }) => own === kind && (only === undefined || only.includes(check)))
      .map((inspection) => {
        const fetch = (reader: Reader, first: number) => (variable: number) => read[variable]!(reader, first)
        const holds = new Cached(store, (reader) => inspector.inspect(inspection, fetch(reader, 0), fetch(reader, width)).holds)
        return { name: inspection.check, holds }
      })
    const tuples = new Tuples(isStep ? 2 * count : count)
    /** The results by the number of the tuple of servers. */
    const byServers: Known[] = []
    /** The servers after and before a step, and the complete states. */
    const servers = new Int32Array(2 * count)
    const both = new Int32Array(2 * width)
    const still = new Int32Array(count)
    const anyServer = 2 ** count - 1
    /** The result for the last step that changed no server. Most steps change none, and successive steps often have the same servers. */
    let unchanged: readonly string[] | undefined
    return (changed, rows, offset, before, offsetBefore) => {
      const isStill = isStep && (changed & anyServer) === 0
      if (isStill && unchanged !== undefined) {
        let at = 0
        while (at < count && still[at] === rows[offset + at]) at++
        if (at === count) return unchanged
      }
      if (isStep)
        for (let at = 0; at < count; at++) {
          servers[at] = rows[offset + at]!
          servers[count + at] = before[offsetBefore + at]!
        }
      const tuple = isStep ? tuples.intern(servers, 0) : tuples.intern(rows, offset)
      let known = byServers[tuple]
      if (known?.open.length === 0) {
        if (isStill) {
          unchanged = known.violated
          for (let at = 0; at < count; at++) still[at] = rows[offset + at]!
        }
        return known.violated
      }
      if (isStep)
        for (let place = 0; place < width; place++) {
          both[place] = rows[offset + place]!
          both[width + place] = before[offsetBefore + place]!
        }
      const row = isStep ? both : rows
      const first = isStep ? 0 : offset
      if (known === undefined) {
        const open: Formula[] = []
        const violated = new Set<string>()
        for (const formula of formulas) {
          const { name, holds } = formula
          const isTrue = holds.of(row, first)
          if (!holds.readsOnlyBelow(count, width, row, first)) open.push(formula)
          else if (!isTrue) violated.add(name)
        }
        byServers.push((known = { violated: [...violated], open }))
      }
      let names = known.violated
      for (let i = 0; i < known.open.length; i++) {
        const { name, holds } = known.open[i]!
        if ((isStep || (holds.reads & changed) !== 0) && !holds.of(row, first) && !names.includes(name)) names = [...names, name]
      }
      return names
    }
  }
  const violatedAfter = checkOf("state")
  return { violated: (rows, offset) => violatedAfter(-1, rows, offset, rows, offset), violatedAfter, violatedByStep: checkOf("step") }
}
