/**
 * Takes the verdicts about states and steps from the formulas of a specification. A step changes few variables, so a formula is evaluated again
 * only if a variable that it has read has changed. The states can come in any order.
 */
import { type Inspection, type Inspector, type PlainData, TlaError } from "../../packages/tla/src/index.ts"
import { UsageError } from "./options.ts"

/** A variable. Its value is converted again only if its source is another one, by `===`. Without `source`, the value is its own source. */
export type Variable<From> = { readonly source?: ((from: From) => unknown) | undefined; readonly value: (from: From) => PlainData }

/** The variables of a specification, as functions of a world. */
export type Variables<World, Server> = {
  readonly serversOf: (world: World) => readonly Server[]
  /** The variables that have one value for each server. */
  readonly ofServer: Readonly<Record<string, Variable<Server>>>
  /** Turns the values of all servers into a function of their IDs. */
  readonly overServers: (values: readonly PlainData[]) => PlainData
  readonly ofWorld: Readonly<Record<string, Variable<World>>>
}

/** The value of a variable in a whole state. @throws UsageError if the world does not have the variable */
export const valueIn = <World, Server>(variables: Variables<World, Server>, world: World, name: string): PlainData => {
  const [ofServer, ofWorld] = [variables.ofServer[name], variables.ofWorld[name]]
  if (ofServer !== undefined) return variables.overServers(variables.serversOf(world).map((server) => ofServer.value(server)))
  if (ofWorld === undefined) throw new UsageError(`a formula reads the variable ${name}, which the abstraction of the code does not have`)
  return ofWorld.value(world)
}

/** A variable in the latest state, with a source and a value for each server, or one source for the world. */
class Cell<From> {
  readonly #sourceOf: (from: From) => unknown
  readonly #sources: unknown[]
  readonly parts: (PlainData | undefined)[] = []
  value: PlainData | undefined
  /** The number of times that the value has become outdated. */
  changes = 0

  constructor({ value, source = value }: Variable<From>, from: readonly From[]) {
    this.#sourceOf = source
    this.#sources = from.map((one) => source(one))
  }

  turnTo(from: From, at: number): void {
    const source = this.#sourceOf(from)
    if (source === this.#sources[at]) return
    this.#sources[at] = source
    this.value = this.parts[at] = undefined
    this.changes += 1
  }
}

/** Follows the variables that formulas have read from one state to the next. */
class Cursor<World, Server> {
  readonly #variables: Variables<World, Server>
  readonly #names: readonly string[]
  readonly #ofServers: Cell<Server>[] = []
  readonly #ofWorld: Cell<World>[] = []
  #world!: World
  #servers: readonly Server[] = []
  readonly cells: Cell<never>[] = []

  constructor(variables: Variables<World, Server>, names: readonly string[]) {
    this.#variables = variables
    this.#names = names
  }

  turnTo(world: World): void {
    const servers = this.#variables.serversOf(world)
    for (let at = 0; at < servers.length; at++)
      if (servers[at] !== this.#servers[at]) for (const cell of this.#ofServers) cell.turnTo(servers[at]!, at)
    for (const cell of this.#ofWorld) cell.turnTo(world, 0)
    this.#world = world
    this.#servers = servers
  }

  /** The evaluator decodes a frozen value only once. */
  readonly fetch = (variable: number): PlainData => this.cells[variable]?.value ?? this.#convert(variable)

  #convert(variable: number): PlainData {
    const name = this.#names[variable]!
    const ofServer = this.#variables.ofServer[name]
    if (ofServer === undefined) {
      const value = Object.freeze(valueIn(this.#variables, this.#world, name))
      const cell = (this.cells[variable] ??= added(this.#ofWorld, new Cell(this.#variables.ofWorld[name]!, [this.#world])))
      return (cell.value = value)
    }
    const cell = (this.cells[variable] ??= added(this.#ofServers, new Cell(ofServer, this.#servers)))
    const parts = this.#servers.map((server, at) => (cell.parts[at] ??= Object.freeze(ofServer.value(server))))
    return (cell.value = Object.freeze(this.#variables.overServers(parts)))
  }
}

const added = <T>(list: T[], one: T): T => list[list.push(one) - 1]!

/** The last result of a formula, with the cells that it has read, and the sum of their changes at that time. */
type Formula = { readonly inspection: Inspection; holds: boolean; cells: readonly Cell<never>[]; changes: number }

const changesOf = (cells: readonly Cell<never>[]): number => {
  let sum = 0
  for (let at = 0; at < cells.length; at++) sum += cells[at]!.changes
  return sum
}

const none: readonly string[] = []

/** A formula without a value, such as one that applies a function outside its domain, decides nothing. */
const withoutVerdict = (name: string, error: unknown): unknown =>
  error instanceof TlaError ? new UsageError(`${name} cannot be evaluated in a state of the code: ${error.format()}`) : error

/** @throws UsageError if the only selected property is a listed one that no state or step can violate, such as `P ~> Q` */
export const requireFormula = ({ inspections }: Inspector, listed: readonly string[], [only = "", ...others]: readonly string[]): void => {
  if (others.length === 0 && listed.includes(only) && !inspections.some(({ check }) => check === only))
    throw new UsageError(`${only} has no part of the form []P or [][A]_v, so only npm run check:model can check it`)
}

export class FormulaJudge<World, Server> {
  readonly #inspector: Inspector
  readonly #formulas: Readonly<Record<Inspection["kind"], readonly Formula[]>>
  readonly #cursors: Readonly<Record<"state" | "before" | "after", Cursor<World, Server>>>

  /** Only the invariants and step properties in `names` are evaluated. */
  constructor(inspector: Inspector, variables: Variables<World, Server>, names: readonly string[]) {
    this.#inspector = inspector
    const ofKind = (kind: Inspection["kind"]): readonly Formula[] =>
      inspector.inspections
        .filter((inspection) => inspection.kind === kind && names.includes(inspection.check))
        .map((inspection) => ({ inspection, holds: false, cells: [], changes: -1 }))
    this.#formulas = { state: ofKind("state"), step: ofKind("step") }
    const cursor = () => new Cursor(variables, inspector.variables)
    this.#cursors = { state: cursor(), before: cursor(), after: cursor() }
  }

  /** True if any formula of this kind is evaluated. */
  has(kind: Inspection["kind"]): boolean {
    return this.#formulas[kind].length > 0
  }

  /** The violated invariants, in the order of the configuration. */
  state(world: World): readonly string[] {
    if (!this.has("state")) return none
    const { state } = this.#cursors
    state.turnTo(world)
    return this.#violated(this.#formulas.state, state, state)
  }

  /** The violated step properties. */
  step(from: World, to: World): readonly string[] {
    if (!this.has("step")) return none
    const { before, after } = this.#cursors
    before.turnTo(from)
    after.turnTo(to)
    return this.#violated(this.#formulas.step, before, after)
  }

  /** Everything that a step of a run violates. */
  after(from: World, to: World): readonly string[] {
    const [ofState, ofStep] = [this.state(to), this.step(from, to)]
    return ofStep.length === 0 ? ofState : [...ofState, ...ofStep]
  }

  #violated(formulas: readonly Formula[], before: Cursor<World, Server>, after: Cursor<World, Server>): readonly string[] {
    let names = none
    let failure: unknown
    for (const formula of formulas) {
      const { inspection } = formula
      if (changesOf(formula.cells) !== formula.changes) {
        try {
          const { holds, reads } = this.#inspector.inspect(inspection, after.fetch, before.fetch)
          formula.holds = holds
          formula.cells = reads.map(({ variable, isNext }) => (isNext ? after : before).cells[variable]!)
          formula.changes = changesOf(formula.cells)
        } catch (error) {
          failure ??= withoutVerdict(inspection.check, error)
          continue
        }
      }
      if (!formula.holds && !names.includes(inspection.check)) names = [...names, inspection.check]
    }
    // One formula may rely on another, so a wrong state can leave it without a value.
    if (failure !== undefined && names.length === 0) throw failure
    return names
  }
}
