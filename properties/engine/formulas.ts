/**
 * Evaluates the formulas of a specification, each only once for the same values. A formula always reads the same variable first, and the
 * values read so far determine the next variable. So the known results of a formula form a tree with a variable at each node.
 */
import type { Fetch, Finding, Inspection, Inspector, PlainData, Read } from "../../packages/tla/src/index.ts"

type Key = number | string

/** One element of a value. A type invariant holds for the value if it holds for each element alone. */
export type Part = { readonly key: number; readonly alone: () => PlainData }

/** A state, as formulas read it. Variables have their index in `Inspector.variables`. */
export type State = {
  readonly value: Fetch
  /** Identifies the value of a variable: different values have different keys. */
  readonly key: (variable: number) => Key
  readonly parts?: (variable: number) => readonly Part[] | undefined
}

/** The state whose variables `read` returns. The keys are the values as text. */
export const stateOf = (names: readonly string[], read: (name: string) => PlainData | undefined): State => {
  const values: PlainData[] = []
  const keys: string[] = []
  const valueOf = (name = ""): PlainData => {
    const value = read(name)
    if (value === undefined) throw new RangeError(`a formula reads the variable ${name}, which has no value here`)
    // The evaluator decodes frozen values only once.
    return Object.freeze(value)
  }
  const value: Fetch = (variable) => (values[variable] ??= valueOf(names[variable]))
  return { value, key: (variable) => (keys[variable] ??= JSON.stringify(value(variable))) }
}

type Node = Read & { readonly branches: Branches }

type Branch = { readonly key: Key; to: Node | boolean; readonly other: Branch | undefined }

/** The branches of a node. Numbers are grouped by their lowest 30 bits, because maps with small integers are several times faster. */
class Branches {
  readonly #groups = new Map<Key, Branch>()

  #find(key: Key, group: Key): Branch | undefined {
    let branch = this.#groups.get(group)
    while (branch !== undefined && branch.key !== key) branch = branch.other
    return branch
  }

  get(key: Key): Node | boolean | undefined {
    return this.#find(key, groupOf(key))?.to
  }

  set(key: Key, to: Node | boolean): void {
    const group = groupOf(key)
    const branch = this.#find(key, group)
    if (branch === undefined) this.#groups.set(group, { key, to, other: this.#groups.get(group) })
    else branch.to = to
  }
}

const groupOf = (key: Key): Key => (typeof key === "number" ? key & 0x3fff_ffff : key)

type Formula = {
  readonly inspection: Inspection
  tree: Node | boolean | undefined
  /** The last result, and the variables that were read for it, as bits. */
  holds: boolean
  reads: number
  readonly validParts: Set<number>
}

const nothing: readonly string[] = []

const keyIn = ({ variable, isNext }: Read, after: State, before: State | undefined): Key =>
  (isNext || before === undefined ? after : before).key(variable)

export class Formulas {
  readonly #inspector: Inspector
  readonly #all: Readonly<Record<Inspection["kind"], readonly Formula[]>>
  readonly #most: number
  #size = 0
  readonly statistics = { asked: 0, evaluated: 0 }
  /** The variables of the specification. */
  readonly names: readonly string[]

  /** After `most` results, all are deleted, so that a long campaign does not fill the memory. */
  constructor(inspector: Inspector, most: number, inspections = inspector.inspections) {
    this.#inspector = inspector
    this.names = inspector.variables
    this.#most = most
    const ofKind = (kind: Inspection["kind"]): readonly Formula[] =>
      inspections
        .filter((inspection) => inspection.kind === kind)
        .map((inspection) => ({ inspection, tree: undefined, holds: false, reads: 0, validParts: new Set() }))
    this.#all = { state: ofKind("state"), step: ofKind("step") }
  }

  /** The violated properties of a state, or of a step. `changed` has the variables, as bits, that may differ from the previous call. */
  violated(after: State, before?: State, changed = -1): readonly string[] {
    let names = nothing
    for (const formula of this.#all[before === undefined ? "state" : "step"]) {
      this.statistics.asked += 1
      if ((formula.holds && (formula.reads & changed) === 0) || this.#holds(formula, after, before)) continue
      const { check } = formula.inspection
      if (!names.includes(check)) names = [...names, check]
    }
    return names
  }

  #holds(formula: Formula, after: State, before: State | undefined): boolean {
    let node = formula.tree
    formula.reads = 0
    while (typeof node === "object") {
      formula.reads |= 1 << node.variable
      node = node.branches.get(keyIn(node, after, before))
    }
    return (formula.holds = node ?? this.#evaluate(formula, after, before))
  }

  #evaluate(formula: Formula, after: State, before: State | undefined): boolean {
    if (this.#size++ > this.#most) this.#forget()
    const { holds, reads } = this.#findByParts(formula, after) ?? this.#inspect(formula, after.value, before?.value)
    formula.reads = reads.reduce((bits, { variable }) => bits | (1 << variable), 0)
    let put = (to: Node | boolean): void => void (formula.tree = to)
    let node = formula.tree
    for (const read of reads) {
      if (typeof node !== "object") put((node = { ...read, branches: new Branches() }))
      const { branches } = node
      const key = keyIn(read, after, before)
      put = (to) => branches.set(key, to)
      node = branches.get(key)
    }
    put(holds)
    return holds
  }

  #inspect({ inspection }: Formula, after: Fetch, before?: Fetch): Finding {
    this.statistics.evaluated += 1
    return this.#inspector.inspect(inspection, after, before)
  }

  /** Campaigns see many more different values than different parts, so type invariants are checked part by part. */
  #findByParts(formula: Formula, after: State): Finding | undefined {
    const { inspection, tree, validParts } = formula
    if (inspection.check !== "TypeOK" || typeof tree !== "object") return undefined
    const isValid = after.parts?.(tree.variable)?.every(({ key, alone }) => {
      if (validParts.has(key)) return true
      const { holds, reads } = this.#inspect(formula, alone)
      if (holds && reads.length === 1) validParts.add(key)
      return validParts.has(key)
    })
    return isValid === true ? { holds: true, reads: [tree] } : undefined
  }

  #forget(): void {
    this.#size = 0
    for (const formula of [...this.#all.state, ...this.#all.step]) {
      formula.tree = undefined
      formula.validParts.clear()
    }
  }
}
