// The data that TLCGet, TLCSet, Print and random choices use during a run.
import type { Host, LibraryContext } from "../library/library.ts"
import { recordOf } from "../library/records.ts"
import { EvaluationFailure } from "../value/failure.ts"
import { toText } from "../value/text.ts"
import type { ValueTable } from "../value/value-table.ts"
import { StringValue, type Value } from "../value/value.ts"
import { actionRecord, graphRecord, recordOfFields, type RunFacts, searchConfig } from "./run-facts.ts"

/** Registers with this prefix have names. Other registers have numbers. */
const namedRegister = "s:"

/** Registers, printed lines, and the progress of the search. */
export class ModelContext implements LibraryContext {
  readonly valueTable: ValueTable
  readonly host: Host | null
  readonly printed: string[] = []
  /** The level of the state that is expanded: 1 for an initial state, and 0 outside of behaviours. */
  level = 0
  /** The level of the next state, if it is not the one after `level`: the last state of a counterexample has no other next state than itself. */
  nextLevel: number | null = null
  run: RunFacts | null = null
  /** Returns the counterexample that was found, for the POSTCONDITION. */
  onCounterExample: (() => Value) | null = null
  /** True after `TLCSet("exit", TRUE)`, with which a specification ends the search. */
  isExitRequested = false
  onPrint: ((text: string) => void) | null = null
  /** True while steps are evaluated again, so that their output does not appear twice. */
  isSilent = false
  /**
   * Called before each operation that depends on the order in which the states are evaluated, such as Print and TLCSet. A search with several
   * threads throws an exception then. Null if there is only one thread.
   */
  onOrderedOperation: (() => void) | null = null
  readonly inNextState: LibraryContext
  readonly #registers = new Map<number | string, Value>()
  randomState = 0x9e3779b9

  constructor(valueTable: ValueTable, host: Host | null) {
    this.valueTable = valueTable
    this.host = host === null ? null : this.#observed(host)
    const { print, tlcSet, register, random } = this
    this.inNextState = {
      valueTable,
      host: this.host,
      print,
      tlcSet,
      register,
      random,
      tlcGet: (key) => this.#get(key, true),
      trace: () => this.#trace(true),
      counterExample: this.counterExample,
      countBetween: this.countBetween,
      get inNextState() {
        return this
      },
    }
  }

  /** The values that TLCSet has stored. */
  get registers(): readonly (readonly [key: number | string, value: Value])[] {
    return [...this.#registers]
  }

  /** Continues with the registers and the random numbers of another run. */
  restore(registers: readonly (readonly [key: number | string, value: Value])[], randomState: number): void {
    for (const [key, value] of registers) this.#registers.set(key, value)
    this.randomState = randomState
  }

  readonly print = (text: string): void => {
    if (this.isSilent) return
    this.onOrderedOperation?.()
    this.printed.push(text)
    this.onPrint?.(text)
  }

  readonly tlcGet = (key: Value): Value => this.#get(key, false)

  readonly trace = (): Value => this.#trace(false)

  readonly counterExample = (): Value => this.onCounterExample?.() ?? graphRecord(this.valueTable, [], [])

  readonly register = (key: Value): Value | undefined => {
    const register = registerOf(key, "TLCGet")
    this.onOrderedOperation?.()
    return this.#registers.get(register)
  }

  readonly tlcSet = (key: Value, value: Value): void => {
    this.onOrderedOperation?.()
    if (key instanceof StringValue && key.text === "exit") {
      if (value === true) this.isExitRequested = true
      return
    }
    this.#registers.set(registerOf(key, "TLCSet"), value)
  }

  /** A pseudo-random sequence with a fixed seed, so that each run is repeatable. */
  readonly random = (): number => {
    this.onOrderedOperation?.()
    this.randomState = (Math.imul(this.randomState, 1664525) + 1013904223) | 0
    return (this.randomState >>> 0) / 2 ** 32
  }

  readonly countBetween = (): void => this.run?.countGenerated()

  /** The host, with functions that first call `onOrderedOperation` if they change something. */
  #observed(host: Host): Host {
    return {
      ...host,
      write: (...given) => {
        this.onOrderedOperation?.()
        host.write(...given)
      },
      run: (...given) => {
        this.onOrderedOperation?.()
        return host.run(...given)
      },
    }
  }

  #trace(withNext: boolean): Value {
    this.onOrderedOperation?.()
    if (this.run === null) throw new EvaluationFailure("Trace has no value here, because no search is running.")
    return this.run.trace(withNext)
  }

  #get(key: Value, ofNext: boolean): Value {
    const fact = key instanceof StringValue ? this.#fact(key.text, ofNext) : undefined
    const value = fact ?? this.register(key)
    if (value !== undefined) return value
    throw new EvaluationFailure(`TLCGet(${toText(key)}) is read before TLCSet has given it a value.`)
  }

  /** The value for one of TLC's names, or undefined for other names. */
  #fact(name: string, ofNext: boolean): Value | undefined {
    const { run, valueTable } = this
    if (name === "level") {
      const level = run?.level?.() ?? this.level
      return ofNext ? (this.nextLevel ?? level + 1) : level
    }
    // TLC accepts \cdot only if this property is set.
    if (name === "-Dtlc2.tool.impl.Tool.cdot") return valueTable.string("true")
    if (name === "revision") return recordOfFields(valueTable, revision)
    if (name === "action") return actionRecord(valueTable, run?.action(ofNext) ?? null)
    if (name === "config") return recordOfFields(valueTable, run?.config ?? searchConfig({ checkDeadlock: null }))
    if (run === null) return undefined
    this.onOrderedOperation?.()
    if (name === "stats") return recordOf(valueTable, Object.fromEntries(Object.entries(run.stats).map(([key, fact]) => [key, fact()])))
    return Object.hasOwn(run.numbers, name) ? run.numbers[name]?.() : undefined
  }
}

/** The version of TLC whose results this engine has. Specifications compare its date with the date of a feature that they need. */
const revision = { timestamp: 1797811200, date: "2026-12-21T00:00:00.000Z", count: 0, tag: "development", calver: "2026.12.21" }

const registerOf = (key: Value, operator: string): number | string => {
  if (typeof key === "number" && key >= 0) return key
  if (key instanceof StringValue && key.text.startsWith(namedRegister)) return key.text
  throw new EvaluationFailure(
    `${operator} does not know ${toText(key)}. ` +
      'Its names are "level", "diameter", "distinct", "generated", "queue", "duration", "stats", "config", "action" and "revision". ' +
      `Registers are natural numbers, or strings that begin with "${namedRegister}".`,
  )
}
