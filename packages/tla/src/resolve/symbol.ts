// Symbols: the possible meanings of names. Each declaration has its own symbol object, even if the names are equal. Later stages use only
// symbols, so they cannot confuse declarations that have the same name.
import type { SourceLocation } from "../error.ts"
import type { LibraryOperator } from "../library/library.ts"
import type { Argument, Bound, Expr, Module, Source } from "../syntax/ast.ts"

export type ConstantSymbol = { readonly kind: "constant"; readonly name: string; readonly arity: number; readonly at: SourceLocation }

export type VariableSymbol = { readonly kind: "variable"; readonly name: string; readonly at: SourceLocation }

/** A name bound by a quantifier, CHOOSE, set or function constructor. */
export type BoundSymbol = { readonly kind: "bound"; readonly name: string; readonly arity: 0; readonly at: SourceLocation }

/**
 * A formal parameter of an operator, of a LAMBDA or of a parameterised instance. A bound name becomes a parameter if a part of its scope is
 * used with a value for the name, as in `Inv!1!(x)`.
 */
export type ParameterSymbol =
  | { readonly kind: "parameter"; readonly name: string; readonly arity: number; readonly at: SourceLocation }
  | BoundSymbol

/** An operator of a standard module, which the engine implements. */
export type LibrarySymbol = {
  readonly kind: "library"
  readonly name: string
  readonly arity: number
  readonly module: string
  readonly operator: LibraryOperator
}

/** `BOOLEAN` and `STRING`, which are available without EXTENDS. */
export type PrimitiveSymbol = { readonly kind: "primitive"; readonly name: "BOOLEAN" | "STRING"; readonly arity: 0 }

/**
 * A user definition, at module level or in a LET. `body` is null until the body is resolved, because RECURSIVE can declare the name before
 * its definition.
 */
export type DefinitionSymbol = {
  readonly kind: "definition"
  readonly name: string
  readonly params: readonly ParameterSymbol[]
  readonly arity: number
  readonly at: SourceLocation
  readonly module: ModuleScope
  /** True for a definition in a LET, which can use bound names and parameters of the surrounding expression. */
  readonly inLet: boolean
  readonly recursive: boolean
  body: DefinitionBody | null
}

export type DefinitionBody =
  | { readonly kind: "expression"; readonly expr: Expr }
  /** `f[x \in S] == e`. In `e`, `f` refers to the function itself. */
  | { readonly kind: "function"; readonly bounds: readonly Bound[]; readonly expr: Expr }

/** `Name(params) == INSTANCE …` */
export type InstanceSymbol = { readonly kind: "instance"; readonly name: string; readonly arity: number; readonly instance: Instance }

/**
 * The name of a theorem or assumption. It represents the formula `expr`, which is null for an ASSUME/PROVE statement and for a theorem with
 * unsupported constructs.
 */
export type FactSymbol = { readonly kind: "fact"; readonly name: string; readonly at: SourceLocation; readonly expr: Expr | null }

export type Symbol =
  | ConstantSymbol
  | VariableSymbol
  | BoundSymbol
  | ParameterSymbol
  | LibrarySymbol
  | PrimitiveSymbol
  | DefinitionSymbol
  | InstanceSymbol
  | FactSymbol

/** An INSTANCE statement: a module whose constants and variables are replaced by expressions. */
export type Instance = {
  readonly module: ModuleScope
  readonly params: readonly ParameterSymbol[]
  readonly substitutions: ReadonlyMap<ConstantSymbol | VariableSymbol, Substituted>
  readonly at: SourceLocation
}

/** The replacement of a constant or variable: the expression in WITH, or else the symbol with the same name at the INSTANCE statement. */
export type Substituted =
  | { readonly kind: "argument"; readonly value: Argument }
  | { readonly kind: "reference"; readonly reference: Reference }

/** The meaning of a name where it is used: its symbol, and the instances through which it is reached, outermost first. */
export type Reference = {
  readonly through: readonly { readonly instance: Instance; readonly args: readonly Argument[] }[]
  readonly symbol: Symbol
}

export type ScopeEntry = {
  readonly reference: Reference
  readonly local: boolean
  readonly at: SourceLocation | null
  /** True if the specification can give the name another meaning (see `LibraryModule.includes`). */
  readonly isDefault: boolean
  /** True if the name comes from an extended or instantiated module. */
  readonly isIncluded: boolean
}

export type Assumption = { readonly name: string | null; readonly expr: Expr; readonly at: SourceLocation; readonly isAxiom: boolean }

/** A module after resolution. */
export type ModuleScope = {
  readonly name: string
  readonly source: Source
  readonly module: Module
  readonly entries: Map<string, ScopeEntry>
  readonly constants: ConstantSymbol[]
  readonly variables: VariableSymbol[]
  readonly assumptions: Assumption[]
}
