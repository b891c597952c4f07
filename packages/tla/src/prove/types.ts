// The types of constants and variables. Each constant set becomes a sort of the logic, whose number of elements is not known.
import type { ResolvedSpec, Resolution } from "../resolve/resolution.ts"
import { withoutParentheses } from "../resolve/nodes.ts"
import type { Symbol } from "../resolve/symbol.ts"
import type { Bound, Expr } from "../syntax/ast.ts"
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

export type Constants = {
  readonly sorts: ReadonlyMap<string, Sort>
  readonly signatures: ReadonlyMap<string, Signature>
  /** The conjuncts of the assumptions, except those that describe a sort. */
  readonly facts: readonly Expr[]
}

/** The symbol that a name or a call refers to; null for an operator of the language, and for any other expression. */
export const symbolOf = (resolution: Resolution, expr: Expr): Symbol | null => {
  const node = withoutParentheses(expr)
  const reference = node.kind === "name" || node.kind === "apply" ? resolution.reference(node) : null
  if (reference !== null && reference.through.length > 0)
    throw wrong(node.at, "the prover does not support INSTANCE", "Use EXTENDS, or prove the other module by itself.")
  if ((node.kind === "name" || node.kind === "apply") && node.path.length + (node.parts?.length ?? 0) > 0)
    throw wrong(node.at, "the prover does not support names for parts of a definition", "Give the part a definition of its own.")
  return reference?.symbol ?? null
}

/** The definition without parameters that a name refers to. */
export const definedAs = (resolution: Resolution, expr: Expr): Expr | null => {
  const symbol = symbolOf(resolution, expr)
  return symbol?.kind === "definition" && symbol.arity === 0 && !symbol.recursive ? (symbol.body?.expr ?? null) : null
}

/** The conjuncts of a formula, also those in the definitions that it names. */
export const conjunctsOf = (resolution: Resolution, expr: Expr): readonly Expr[] => {
  const node = withoutParentheses(expr)
  if (node.kind === "and") return node.items.flatMap((item) => conjunctsOf(resolution, item))
  const body = definedAs(resolution, node)
  return body === null ? [node] : conjunctsOf(resolution, body)
}

const typeForms = "Write the name of a constant set S, SUBSET S, BOOLEAN, or a function set such as [S -> SUBSET T]."
const wholeSets = "S and T cannot be subsets of other constants."

/** Reads a type, such as `[Server -> SUBSET Epoch]`. Returns null for any other expression. */
export const typeOf = (resolution: Resolution, sorts: ReadonlyMap<string, Sort>, expr: Expr): Type | null => {
  const node = withoutParentheses(expr)
  const read = (part: Expr): Type | null => typeOf(resolution, sorts, part)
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
  if (symbol?.kind === "constant") return sorts.has(symbol.name) ? { kind: "element", sort: symbol.name } : null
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

/** The type that `x \in T` or `x \subseteq S` gives to `x`. Null if the right side is no type. */
const typeIn = (resolution: Resolution, sorts: ReadonlyMap<string, Sort>, { operator, right }: Membership): Type | null => {
  const type = typeOf(resolution, sorts, right)
  if (operator === "\\in") return type
  return type?.kind === "element" ? { kind: "set", element: type.sort } : null
}

/** A membership that an assumption states for all values of these bound names. */
type Statement = Membership & { readonly bounds: readonly Bound[] }

/** The memberships in a formula that are only inside of conjunctions and `\A`. */
const statementsOf = (resolution: Resolution, expr: Expr, bounds: readonly Bound[]): readonly Statement[] =>
  conjunctsOf(resolution, expr).flatMap((node) => {
    if (node.kind === "quantifier" && node.quantifier === "forall") return statementsOf(resolution, node.body, [...bounds, ...node.bounds])
    const membership = membershipOf(node)
    return membership === null ? [] : [{ ...membership, bounds }]
  })

/**
 * Reads `c \in T`, or `\A x \in S : c(x) \in T`. The type must hold without a condition, and for all arguments. So each bound name ranges
 * over a whole sort, which is not empty, and each argument is a bound name of its own.
 */
const signatureIn = (resolution: Resolution, sorts: ReadonlyMap<string, Sort>, statement: Statement): Signature | null => {
  const { left, bounds } = statement
  const unused = new Map<Symbol, string>()
  for (const bound of bounds) {
    const type = bound.set === null || bound.pattern === "tuple" ? null : typeOf(resolution, sorts, bound.set)
    if (type?.kind !== "element") return null
    for (const symbol of resolution.bound(bound)) unused.set(symbol, type.sort)
  }
  const args: string[] = []
  for (const arg of left.kind === "apply" ? left.args : []) {
    const symbol = arg.kind === "lambda" ? null : symbolOf(resolution, arg)
    const sort = symbol === null ? undefined : unused.get(symbol)
    if (symbol === null || sort === undefined) return null
    unused.delete(symbol)
    args.push(sort)
  }
  const range = typeIn(resolution, sorts, statement)
  return range === null ? null : { args, range }
}

/** Reads `S \subseteq Nat`, `0 \in S` or `S \subseteq SUBSET T` into `sorts`. Returns false for any other formula. */
const describeSort = (resolution: Resolution, sorts: Map<string, Sort>, expr: Expr): boolean => {
  const membership = membershipOf(expr)
  if (membership === null) return false
  const { operator, left, right } = membership
  const described = typeOf(resolution, sorts, operator === "\\in" ? right : left)
  const sort = described?.kind === "element" ? sorts.get(described.sort) : undefined
  if (described?.kind !== "element" || sort === undefined) return false
  const contains = (outer: string | null): boolean =>
    outer !== null && (outer === described.sort || contains(sorts.get(outer)?.elements ?? null))
  const [symbol, type] = [symbolOf(resolution, right), typeOf(resolution, sorts, right)]
  let changed: Sort
  if (operator === "\\in" && left.kind === "number" && left.value === 0) changed = { ...sort, hasZero: true }
  else if (operator === "\\subseteq" && symbol?.kind === "library" && symbol.name === "Nat") changed = { ...sort, isOrdered: true }
  else if (operator === "\\subseteq" && type?.kind === "set" && !contains(type.element)) changed = { ...sort, elements: type.element }
  else return false
  if (changed.elements !== null && (changed.isOrdered || changed.hasZero || changed.elements !== (sort.elements ?? changed.elements)))
    throw wrong(expr.at, `another assumption gives the elements of ${described.sort} another type`)
  sorts.set(described.sort, changed)
  return true
}

/** Reads the types of all constants from the assumptions. A constant is a sort, unless it is an element or a subset of something. */
export const readConstants = ({ root, resolution }: ResolvedSpec): Constants => {
  const nameOf = (expr: Expr): string | null => {
    const symbol = symbolOf(resolution, expr)
    return symbol?.kind === "constant" ? symbol.name : null
  }
  const reserved = root.constants.find(({ name }) => name === "Bool")
  if (reserved !== undefined) throw wrong(reserved.at, "the prover uses the name Bool itself", "Give the constant another name.")
  const statements = root.assumptions
    .flatMap(({ expr }) => statementsOf(resolution, expr, []))
    .filter(({ operator, left, right }) => operator === "\\in" || left.kind === "apply" || nameOf(right) !== null)
  const statementsAbout = (name: string): readonly Statement[] => statements.filter(({ left }) => nameOf(left) === name)
  const sorts = new Map<string, Sort>()
  for (const { name, arity } of root.constants)
    if (arity === 0 && statementsAbout(name).length === 0) sorts.set(name, { isOrdered: false, hasZero: false, elements: null })

  const signatures = new Map<string, Signature>()
  for (const { name, arity, at } of root.constants.filter((constant) => !sorts.has(constant.name))) {
    const [signature] = statementsAbout(name).flatMap((statement) => signatureIn(resolution, sorts, statement) ?? [])
    const example = arity === 0 ? `${name} \\in S` : `\\A x \\in S : ${name}(x) \\in T`
    if (signature === undefined)
      throw wrong(
        at,
        `the constant ${name} has no type`,
        `Add an assumption without a condition${arity === 0 ? "" : ", and for all arguments"}, such as: ASSUME ${example}. ${typeForms}`,
      )
    signatures.set(name, signature)
  }
  const conjuncts = root.assumptions.flatMap(({ expr }) => conjunctsOf(resolution, expr))
  return { sorts, signatures, facts: conjuncts.filter((expr) => !describeSort(resolution, sorts, expr)) }
}

/**
 * Reads the types of all variables from conjuncts such as `x \in [Server -> BOOLEAN]` in the invariant. They hold in every state, because
 * a value of another type in Init or Next is refused.
 */
export const readVariables = (
  { root, resolution }: ResolvedSpec,
  sorts: ReadonlyMap<string, Sort>,
  invariants: readonly Expr[],
): ReadonlyMap<string, Type> => {
  const memberships = invariants.flatMap((invariant) => conjunctsOf(resolution, invariant)).flatMap((each) => membershipOf(each) ?? [])
  const types = new Map<string, Type>()
  const others = new Map<string, Expr>()
  for (const membership of memberships) {
    const symbol = symbolOf(resolution, membership.left)
    if (symbol?.kind !== "variable" || types.has(symbol.name)) continue
    const type = typeIn(resolution, sorts, membership)
    if (type === null) others.set(symbol.name, membership.right)
    else types.set(symbol.name, type)
  }
  for (const { name, at } of root.variables.filter((variable) => !types.has(variable.name))) {
    const other = others.get(name)
    if (other !== undefined) throw wrong(other.at, "the prover does not support this type", `${typeForms} ${wholeSets}`)
    throw wrong(at, `the invariant gives no type for ${name}`, `Add a conjunct such as ${name} \\in [S -> T]. ${typeForms}`)
  }
  return types
}
