// The types of constants and variables. Each constant set becomes a sort of the logic, whose number of elements is not known.
import type { ResolvedSpec, Resolution } from "../resolve/resolution.ts"
import { withoutParentheses } from "../resolve/nodes.ts"
import type { Symbol } from "../resolve/symbol.ts"
import type { Expr } from "../syntax/ast.ts"
import { wrong } from "./unsupported.ts"

/** The type of a constant, a variable, or the result of a constant operator. */
export type Type =
  | { readonly kind: "element"; readonly sort: string }
  | { readonly kind: "truth" }
  | { readonly kind: "set"; readonly element: string }
  | { readonly kind: "function"; readonly domain: string; readonly range: Type }

/** A constant set. */
export type Sort = {
  /** True for a set of numbers. */
  readonly isOrdered: boolean
  /** True if 0 is an element. It is then the least one. */
  readonly hasZero: boolean
  /** For a set of sets: the sort of their elements. */
  readonly elements: string | null
}

/** A constant that is no constant set. `args` are the sorts of its arguments. */
export type Signature = { readonly args: readonly string[]; readonly range: Type }

/** An assumption, or a part of one. */
export type Assumption = { readonly name: string | null; readonly expr: Expr }

export type Constants = {
  readonly sorts: ReadonlyMap<string, Sort>
  readonly signatures: ReadonlyMap<string, Signature>
  /** The assumptions that are more than a type. */
  readonly facts: readonly Assumption[]
}

/** The symbol that a name or a call refers to; null for an operator of the language, and for any other expression. */
export const symbolOf = (resolution: Resolution, expr: Expr): Symbol | null => {
  const node = withoutParentheses(expr)
  const reference = node.kind === "name" || node.kind === "apply" ? resolution.reference(node) : null
  if (reference !== null && reference.through.length > 0)
    throw wrong(node.at, "the prover does not support INSTANCE", "Use EXTENDS, or prove the other module by itself.")
  return reference?.symbol ?? null
}

/** The definition without parameters that a name refers to. */
const definedAs = (resolution: Resolution, expr: Expr): Expr | null => {
  const symbol = symbolOf(resolution, expr)
  return symbol?.kind === "definition" && symbol.arity === 0 && symbol.body?.kind === "expression" ? symbol.body.expr : null
}

/** The conjuncts of a formula, also those in the definitions that it names. */
const conjunctsOf = (resolution: Resolution, expr: Expr): readonly Expr[] => {
  const node = withoutParentheses(expr)
  if (node.kind === "and") return node.items.flatMap((item) => conjunctsOf(resolution, item))
  const body = definedAs(resolution, node)
  return body === null ? [node] : conjunctsOf(resolution, body)
}

const typeForms = "Write the name of a constant set S, SUBSET S, BOOLEAN, or a function set such as [S -> SUBSET T]."

/** Reads a type, such as `[Server -> SUBSET Epoch]`. Returns null for any other expression. */
export const typeOf = (resolution: Resolution, isSort: (name: string) => boolean, expr: Expr): Type | null => {
  const node = withoutParentheses(expr)
  const read = (part: Expr): Type | null => typeOf(resolution, isSort, part)
  const sortOf = (part: Expr): string | null => {
    const type = read(part)
    return type?.kind === "element" ? type.sort : null
  }
  if (node.kind === "functionSet") {
    const [domain, range] = [sortOf(node.domain), read(node.range)]
    return domain === null || range === null ? null : { kind: "function", domain, range }
  }
  const [argument] = node.kind === "apply" && node.name === "SUBSET" ? node.args : []
  if (argument !== undefined && argument.kind !== "lambda") {
    const element = sortOf(argument)
    return element === null ? null : { kind: "set", element }
  }
  const symbol = symbolOf(resolution, node)
  if (symbol?.kind === "primitive" && symbol.name === "BOOLEAN") return { kind: "truth" }
  if (symbol?.kind === "constant") return isSort(symbol.name) ? { kind: "element", sort: symbol.name } : null
  const body = definedAs(resolution, node)
  return body === null ? null : read(body)
}

/** `a \in b` or `a \subseteq b`. */
type Membership = { readonly operator: "\\in" | "\\subseteq"; readonly left: Expr; readonly right: Expr }

const membershipOf = (expr: Expr): Membership | null => {
  const node = withoutParentheses(expr)
  if (node.kind !== "apply" || (node.name !== "\\in" && node.name !== "\\subseteq")) return null
  const [left, right] = node.args
  if (left === undefined || right === undefined || left.kind === "lambda" || right.kind === "lambda") return null
  return { operator: node.name, left: withoutParentheses(left), right: withoutParentheses(right) }
}

/** A part of an assumption, with the sets of the names that it is about. */
type Statement = Membership & { readonly bounds: ReadonlyMap<Symbol, Expr> }

/** Divides an assumption into memberships. Returns null if it says anything else. */
const statementsOf = (resolution: Resolution, expr: Expr, bounds: ReadonlyMap<Symbol, Expr>): readonly Statement[] | null => {
  const node = withoutParentheses(expr)
  if (node.kind === "and") {
    const parts = node.items.map((item) => statementsOf(resolution, item, bounds))
    return parts.includes(null) ? null : parts.flatMap((part) => part ?? [])
  }
  if (node.kind === "quantifier" && node.quantifier === "forall") {
    const inner = new Map(bounds)
    for (const bound of node.bounds) for (const symbol of resolution.bound(bound)) if (bound.set !== null) inner.set(symbol, bound.set)
    return statementsOf(resolution, node.body, inner)
  }
  const membership = membershipOf(node)
  return membership === null ? null : [{ ...membership, bounds }]
}

/** Reads the types of all constants from the assumptions. */
export const readConstants = ({ root, resolution }: ResolvedSpec): Constants => {
  const nameOf = (expr: Expr): string | null => {
    const symbol = symbolOf(resolution, expr)
    return symbol?.kind === "constant" ? symbol.name : null
  }
  const parts = root.assumptions.flatMap(({ name, expr }) => conjunctsOf(resolution, expr).map((part) => ({ name, expr: part })))
  const described = parts.map((part) => ({ part, statements: statementsOf(resolution, part.expr, new Map()) }))
  const all = described.flatMap(({ statements }) => statements ?? [])
  const typed = new Set(all.flatMap(({ operator, left }) => (operator === "\\in" ? [nameOf(left)] : [])))
  const sorts = new Map<string, Sort>()
  const reserved = root.constants.find(({ name }) => name === "Bool")
  if (reserved !== undefined) throw wrong(reserved.at, "the prover uses the name Bool itself", "Give the constant another name.")
  for (const { name, arity } of root.constants)
    if (arity === 0 && !typed.has(name)) sorts.set(name, { isOrdered: false, hasZero: false, elements: null })

  const signatures = new Map<string, Signature>()
  const read = (expr: Expr): Type | null => typeOf(resolution, (name) => sorts.has(name), expr)
  const sortOf = (expr: Expr): string | null => {
    const type = read(expr)
    return type?.kind === "element" ? type.sort : null
  }
  /** Reads `S \subseteq Nat`, `0 \in S` or `S \subseteq SUBSET T`. */
  const describesSort = ({ operator, left, right }: Statement): boolean => {
    const name = sortOf(operator === "\\in" ? right : left)
    const sort = name === null ? undefined : sorts.get(name)
    if (name === null || sort === undefined) return false
    if (operator === "\\in") {
      if (left.kind !== "number" || left.value !== 0) return false
      sorts.set(name, { ...sort, hasZero: true })
      return true
    }
    const isNumbers = right.kind === "name" && right.name === "Nat"
    const type = isNumbers ? null : read(right)
    if (!isNumbers && type?.kind !== "set") return false
    sorts.set(name, type?.kind === "set" ? { ...sort, elements: type.element } : { ...sort, isOrdered: true })
    return true
  }
  /** Reads `c \in T`, or `\A x \in S : c(x) \in T`. */
  const describesConstant = ({ operator, left, right, bounds }: Statement): boolean => {
    const name = nameOf(left)
    const range = read(right)
    if (operator !== "\\in" || name === null || range === null || signatures.has(name)) return false
    const args = (left.kind === "apply" ? left.args : []).map((arg) => {
      const symbol = arg.kind === "lambda" ? null : symbolOf(resolution, arg)
      const set = symbol === null ? undefined : bounds.get(symbol)
      return set === undefined ? null : sortOf(set)
    })
    if (args.includes(null)) return false
    signatures.set(name, { args: args.flatMap((arg) => arg ?? []), range })
    return true
  }
  const facts = described.flatMap(({ part, statements }) =>
    statements?.every((statement) => describesSort(statement) || describesConstant(statement)) === true ? [] : [part],
  )
  for (const { name, arity, at } of root.constants)
    if (!sorts.has(name) && !signatures.has(name)) {
      const example = arity === 0 ? `${name} \\in S` : `\\A x \\in S : ${name}(x) \\in T`
      throw wrong(at, `the constant ${name} has no type`, `Add an assumption such as: ASSUME ${example}. ${typeForms}`)
    }
  return { sorts, signatures, facts }
}

/** Reads the types of all variables from conjuncts such as `x \in [Server -> BOOLEAN]` in the invariant. */
export const readVariables = (
  { root, resolution }: ResolvedSpec,
  sorts: ReadonlyMap<string, Sort>,
  invariants: readonly Expr[],
): ReadonlyMap<string, Type> => {
  const types = new Map<string, Type>()
  for (const conjunct of invariants.flatMap((invariant) => conjunctsOf(resolution, invariant))) {
    const membership = membershipOf(conjunct)
    const symbol = membership === null ? null : symbolOf(resolution, membership.left)
    if (membership === null || symbol?.kind !== "variable" || types.has(symbol.name)) continue
    const read = typeOf(resolution, (name) => sorts.has(name), membership.right)
    const type: Type | null = membership.operator === "\\in" ? read : read?.kind === "element" ? { kind: "set", element: read.sort } : null
    if (type === null) throw wrong(membership.right.at, "the prover does not support this type", typeForms)
    types.set(symbol.name, type)
  }
  for (const { name, at } of root.variables)
    if (!types.has(name))
      throw wrong(at, `the invariant gives no type for ${name}`, `Add a conjunct such as ${name} \\in [S -> T]. ${typeForms}`)
  return types
}
