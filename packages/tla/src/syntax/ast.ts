// The abstract syntax of TLA+: one node type for each construct. Each node has its location in the text.
import type { SourceLocation } from "../error.ts"

type At = { readonly at: SourceLocation }

/** `M!` or `M(a, b)!` before a name. */
export type InstanceStep = At & { readonly name: string; readonly args: readonly Argument[] }

/**
 * Bound names with their set, in a quantifier, a CHOOSE, a set or a function: `a, b \in S` (names) or `<<a, b>> \in S` (a tuple pattern).
 */
export type Bound = At & {
  readonly pattern: "names" | "tuple"
  readonly names: readonly Identifier[]
  /** Null for an unbounded quantifier or CHOOSE. */
  readonly set: Expr | null
}

export type Identifier = At & { readonly name: string }

/**
 * A step from an expression to one of its parts, as in `Inv!2!(x)!lab`: the part with a number, the body of a quantifier whose names get
 * `count` arguments, the part with a label, or the whole expression (`!:`).
 */
export type PartStep = At &
  (
    | { readonly kind: "child"; readonly index: number }
    | { readonly kind: "arguments"; readonly count: number }
    | { readonly kind: "label"; readonly name: string }
    | { readonly kind: "whole" }
  )

/** An argument: an expression or a LAMBDA. An operator that is passed as an argument is a `name` node, for example `F` or `+`. */
export type Argument = Expr | Lambda

export type Lambda = At & { readonly kind: "lambda"; readonly params: readonly Identifier[]; readonly body: Expr }

export type UpdateStep =
  | (At & { readonly kind: "index"; readonly args: readonly Expr[] })
  | (At & { readonly kind: "field"; readonly name: string })

export type Update = At & { readonly path: readonly UpdateStep[]; readonly value: Expr }

export type RecordField = At & { readonly name: string; readonly value: Expr }

export type CaseArm = At & { readonly condition: Expr; readonly value: Expr }

/**
 * Operators have canonical names, independent of their spelling in the text: `=` `/=` `<=>` `=>` `~` `\in` `\notin` `\cup` `\cap` `\`
 * `\subseteq` `SUBSET` `UNION` `DOMAIN` `UNCHANGED` `ENABLED` `'` `[]` `<>` `~>` `-+->` `\cdot` `+` `-` `-.` (unary minus) `*` `/` `%`
 * `\div` `^` `<` `>` `<=` `>=` `..` `\o` `@@` `:>` `(+)` … . `/\` and `\/` become the n-ary nodes `and` and `or`; `\X` becomes `product`.
 */
export type Expr = At &
  (
    | { readonly kind: "number"; readonly value: number }
    | { readonly kind: "string"; readonly value: string }
    | { readonly kind: "boolean"; readonly value: boolean }
    /**
     * A name without arguments: variable, constant, parameter, bound name, nullary operator, `Nat`, `BOOLEAN`, `STRING`, or an operator
     * passed as argument (`+`).
     */
    | {
        readonly kind: "name"
        readonly name: string
        readonly path: readonly InstanceStep[]
        /** The steps from the definition of the name to a part of it, as in `Inv!2`. The arguments in these steps are in `args` (see below). */
        readonly parts?: readonly PartStep[]
      }
    /** An operator with arguments, in any fixity. */
    | {
        readonly kind: "apply"
        readonly name: string
        readonly path: readonly InstanceStep[]
        readonly args: readonly Argument[]
        readonly parts?: readonly PartStep[]
        readonly fixity: "call" | "infix" | "prefix" | "postfix"
        /** The location of the operator's name or symbol. */
        readonly nameAt: SourceLocation
      }
    | { readonly kind: "and" | "or"; readonly items: readonly Expr[]; readonly bulleted: boolean }
    | {
        readonly kind: "quantifier"
        readonly quantifier: "forall" | "exists"
        readonly bounds: readonly Bound[]
        readonly body: Expr
      }
    /** `\AA` and `\EE`. Later stages refuse a formula that uses them, with an error message that contains their location. */
    | { readonly kind: "temporalQuantifier"; readonly names: readonly Identifier[]; readonly body: Expr }
    | { readonly kind: "choose"; readonly bound: Bound; readonly body: Expr }
    | { readonly kind: "setEnumeration"; readonly elements: readonly Expr[] }
    | { readonly kind: "setFilter"; readonly bound: Bound; readonly predicate: Expr }
    | { readonly kind: "setMap"; readonly body: Expr; readonly bounds: readonly Bound[] }
    | { readonly kind: "functionLiteral"; readonly bounds: readonly Bound[]; readonly body: Expr }
    | { readonly kind: "functionSet"; readonly domain: Expr; readonly range: Expr }
    | { readonly kind: "functionApplication"; readonly function: Expr; readonly args: readonly Expr[] }
    | { readonly kind: "record"; readonly fields: readonly RecordField[] }
    | { readonly kind: "recordSet"; readonly fields: readonly RecordField[] }
    | { readonly kind: "field"; readonly record: Expr; readonly name: string }
    | { readonly kind: "tuple"; readonly elements: readonly Expr[] }
    | { readonly kind: "product"; readonly factors: readonly Expr[] }
    | { readonly kind: "except"; readonly base: Expr; readonly updates: readonly Update[] }
    /** `@` inside EXCEPT. */
    | { readonly kind: "previous" }
    | { readonly kind: "if"; readonly condition: Expr; readonly then: Expr; readonly else: Expr }
    | { readonly kind: "case"; readonly arms: readonly CaseArm[]; readonly other: Expr | null }
    | { readonly kind: "let"; readonly units: readonly Unit[]; readonly body: Expr }
    /** `[A]_v` (stutter) or `<<A>>_v` (no stutter). */
    | { readonly kind: "actionSubscript"; readonly stutter: boolean; readonly action: Expr; readonly subscript: Expr }
    | { readonly kind: "fairness"; readonly strong: boolean; readonly subscript: Expr; readonly action: Expr }
    /** Parentheses. The syntax checks need them; later stages ignore them. */
    | { readonly kind: "parentheses"; readonly body: Expr }
    /** `name :: e`. Later stages ignore the label. */
    | { readonly kind: "label"; readonly name: string; readonly body: Expr }
  )

export type ExprOf<K extends Expr["kind"]> = Extract<Expr, { readonly kind: K }>

/** A formal parameter: `x` has arity 0, `F(_, _)` arity 2. */
export type Parameter = At & { readonly name: string; readonly arity: number }

export type Substitution = At & { readonly name: string; readonly value: Argument }

/** A unit of a module body. The first four are also allowed in a LET. */
export type Unit = At &
  (
    | {
        readonly kind: "operator"
        readonly name: Identifier
        readonly params: readonly Parameter[]
        readonly body: Expr
        readonly local: boolean
      }
    | {
        readonly kind: "function"
        readonly name: Identifier
        readonly bounds: readonly Bound[]
        readonly body: Expr
        readonly local: boolean
      }
    /** `Name(params) == INSTANCE Module WITH …`; `name` is null for a bare `INSTANCE Module WITH …`. */
    | {
        readonly kind: "instance"
        readonly name: Identifier | null
        readonly params: readonly Parameter[]
        readonly module: Identifier
        readonly substitutions: readonly Substitution[]
        readonly local: boolean
      }
    | { readonly kind: "recursive"; readonly operators: readonly Parameter[] }
    | { readonly kind: "constants"; readonly params: readonly Parameter[] }
    | { readonly kind: "variables"; readonly names: readonly Identifier[] }
    /** `isAxiom` is true for AXIOM, which is not evaluated. */
    | { readonly kind: "assume"; readonly name: Identifier | null; readonly body: Expr; readonly isAxiom: boolean }
    /** Theorems are not checked, and proofs are not stored. */
    | { readonly kind: "theorem"; readonly name: Identifier | null; readonly body: Expr | null }
    | { readonly kind: "module"; readonly module: Module }
  )

export type Module = At & {
  readonly name: string
  readonly extends: readonly Identifier[]
  readonly units: readonly Unit[]
  /** The file that contains the module. Messages quote expressions from its text. */
  readonly source: Source
}

/** The text of one file. `javaClass` is the file with the Java class of a module, if there is one. */
export type Source = { readonly file: string; readonly text: string; readonly javaClass?: string }
