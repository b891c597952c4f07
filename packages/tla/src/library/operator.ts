// The interface between standard module operators and the engine.
import type { ValueTable } from "../value/value-table.ts"
import type { Value } from "../value/value.ts"

/** The result of a program that a specification has started. */
export type ProgramResult = { readonly status: number; readonly stdout: string; readonly stderr: string }

/** Access to files, programs and the environment, for the modules Json, CSV and IOUtils. Functions fail with an `Error`. */
export type Host = {
  /** The text of a file; null if the file does not exist. */
  readonly read: (path: string) => string | null
  /** Writes a file. Without the flag `create`, the file must exist. Creates missing folders if `folders` is true. */
  readonly write: (path: string, text: string, flags: WriteFlags) => void
  /** Runs a program, and waits for its end. `environment` is added to the variables of this process. */
  readonly run: (command: readonly string[], environment: Readonly<Record<string, string>>) => ProgramResult
  readonly environment: Readonly<Record<string, string>>
  /** Seconds since 1970. */
  readonly seconds: () => number
}

export type WriteFlags = { readonly create: boolean; readonly append: boolean; readonly truncate: boolean; readonly folders: boolean }

/** Data and functions for operators that need more than their arguments, such as Print and TLCSet. */
export type LibraryContext = {
  readonly valueTable: ValueTable
  /** Null if specifications have no access to files and programs. */
  readonly host: Host | null
  /** Receives each line of Print and PrintT. */
  readonly print: (text: string) => void
  /** The value of TLCGet. Fails if there is none. */
  readonly tlcGet: (key: Value) => Value
  readonly tlcSet: (key: Value, value: Value) => void
  /** The value that `tlcSet` has given to a register, if any. */
  readonly register: (key: Value) => Value | undefined
  /** The states from the initial to the current one, as records. */
  readonly trace: () => Value
  /** The counterexample of the search as a graph of states and actions, which is empty if there is none. */
  readonly counterExample: () => Value
  /** The same for expressions that are evaluated in the next state, which the search has just generated. */
  readonly inNextState: LibraryContext
  /** Counts an intermediate state of `A \cdot B`. */
  readonly countBetween: () => void
  /** A pseudo-random number that is at least 0 and less than 1. */
  readonly random: () => number
}

/** An operator that is passed as an argument. It takes evaluated arguments. */
export type OperatorArgument = (...args: readonly Value[]) => Value

/** An argument of a library operator: a value, or an operator if `params` requires one. */
export type LibraryArgument = Value | OperatorArgument

/** One operator of a standard module. */
export type LibraryOperator = {
  readonly name: string
  /** The arity of each parameter: 0 for a value, otherwise the number of arguments of the required operator. */
  readonly params: readonly number[]
  /** True if equal arguments always give the same value, so that the engine can reuse a result. */
  readonly constant: boolean
  readonly evaluate: (context: LibraryContext, ...args: readonly LibraryArgument[]) => Value
}

/** A standard module: the modules that it extends, and its own operators. */
export type LibraryModule = {
  readonly extends: readonly string[]
  /**
   * Modules that some versions of this module extend, and others only use. Their operators are available, but a specification can give their
   * names another meaning.
   */
  readonly includes: readonly string[]
  /**
   * The operators that TLC implements in Java. If a specification has its own file for this module, TLC ignores the definitions of these
   * operators in it.
   */
  readonly java: ReadonlySet<string>
  readonly operators: ReadonlyMap<string, LibraryOperator>
}

const valueOf = (argument: LibraryArgument | undefined, name: string): Value => {
  if (argument === undefined || typeof argument === "function") throw new TypeError(`${name} lacks a value argument`)
  return argument
}

const operatorOf = (argument: LibraryArgument | undefined, name: string): OperatorArgument => {
  if (typeof argument !== "function") throw new TypeError(`${name} lacks an operator argument`)
  return argument
}

/** An operator without parameters. */
export const nullary = (name: string, value: Value): LibraryOperator => ({
  name,
  params: [],
  constant: true,
  evaluate: () => value,
})

/** An operator on one value. */
export const unary = (name: string, evaluate: (a: Value, context: LibraryContext) => Value): LibraryOperator => ({
  name,
  params: [0],
  constant: true,
  evaluate: (context, a) => evaluate(valueOf(a, name), context),
})

/** An operator on two values. */
export const binary = (name: string, evaluate: (a: Value, b: Value, context: LibraryContext) => Value): LibraryOperator => ({
  name,
  params: [0, 0],
  constant: true,
  evaluate: (context, a, b) => evaluate(valueOf(a, name), valueOf(b, name), context),
})

/** An operator on three values. */
export const ternary = (name: string, evaluate: (a: Value, b: Value, c: Value, context: LibraryContext) => Value): LibraryOperator => ({
  name,
  params: [0, 0, 0],
  constant: true,
  evaluate: (context, a, b, c) => evaluate(valueOf(a, name), valueOf(b, name), valueOf(c, name), context),
})

/** An operator with two arguments: a value, and then an operator of the given arity. */
export const valueAndOperator = (
  name: string,
  arity: number,
  evaluate: (a: Value, operator: OperatorArgument) => Value,
): LibraryOperator => ({
  name,
  params: [0, arity],
  constant: true,
  evaluate: (_context, a, test) => evaluate(valueOf(a, name), operatorOf(test, name)),
})

/** An operator with two arguments: an operator of the given arity, and then a value. */
export const operatorAndValue = (
  name: string,
  arity: number,
  evaluate: (operator: OperatorArgument, b: Value) => Value,
): LibraryOperator => ({
  name,
  params: [arity, 0],
  constant: true,
  evaluate: (_context, operator, b) => evaluate(operatorOf(operator, name), valueOf(b, name)),
})

/** Marks an operator that must be evaluated at each use. */
export const impure = (operator: LibraryOperator): LibraryOperator => ({ ...operator, constant: false })

/** The arguments for parameters of these arities: a value for 0, otherwise an operator. */
type Given<Arities extends readonly number[]> = {
  readonly [Index in keyof Arities]: Arities[Index] extends 0 ? Value : OperatorArgument
}

const fit = <Arities extends readonly number[]>(
  given: readonly LibraryArgument[],
  arities: Arities,
): given is Given<Arities> & readonly LibraryArgument[] => {
  if (given.length !== arities.length) return false
  for (let i = 0; i < given.length; i += 1) if ((typeof given[i] === "function") !== arities[i]! > 0) return false
  return true
}

/** An operator with parameters of any arities. */
export const operator = <const Arities extends readonly number[]>(
  name: string,
  arities: Arities,
  evaluate: (given: Given<Arities>, context: LibraryContext) => Value,
): LibraryOperator => ({
  name,
  params: arities,
  constant: true,
  evaluate: (context, ...given) => {
    if (!fit(given, arities)) throw new TypeError(`${name} has wrong arguments`)
    return evaluate(given, context)
  },
})

/** Creates a module with these operators. `java` is a list of names, separated by spaces. */
export const moduleOf = (
  parents: readonly string[],
  operators: readonly LibraryOperator[],
  { includes = [], java = "" }: { readonly includes?: readonly string[]; readonly java?: string } = {},
): LibraryModule => ({
  extends: parents,
  includes,
  java: new Set(java.split(" ")),
  operators: new Map(operators.map((each) => [each.name, each])),
})
