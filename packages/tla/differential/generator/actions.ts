/**
 * Generates actions that assign every variable in each branch. They consist of equations, membership, UNCHANGED and helper operators,
 * within IF, CASE, LET, `\/` and `\E`. Conditions can come before the assignments, and conditions on primed variables after them.
 */
import { bullets, formula, leaf, type Node, number, tla } from "./node.ts"
import type { Place } from "./place.ts"
import { bind, reserving, type Scope, withTerm } from "./scope.ts"
import { type Type, boolean, integer } from "./type.ts"

/** A variable with a finite domain. It only gets values in `set`. */
export type Variable = { readonly name: string; readonly type: Type; readonly set: string; readonly initial: string }

/** Generates a whole action. If `view` is true, the model's VIEW omits the last variable, which then always gets its initial value. */
export const assignments = (at: Place, variables: readonly Variable[], view: boolean): Node => {
  const body = group(at, view ? variables.slice(0, -1) : variables, at.random.integer(1, 3))
  const ghost = variables.at(-1)!
  return view ? bullets("/\\", [body, assigned(ghost, leaf(ghost.type, ghost.initial))]) : body
}

const primed = ({ name, type }: Variable): Node => leaf(type, `${name}'`)

const assigned = (variable: Variable, value: Node): Node => formula`${primed(variable)} = ${value}`

/** The scope for text that can read the new values of these variables. */
export const withPrimed = (scope: Scope, variables: readonly Pick<Variable, "name" | "type">[]): Scope =>
  variables.reduce((inner, { name, type }) => withTerm(inner, `${name}'`, type), scope)

/** Generates an action that assigns all of these variables. */
const group = (at: Place, variables: readonly Variable[], depth: number): Node => {
  const { random, scope } = at
  if (variables.length === 0) return at.part(boolean, scope, 1)
  const inner = (within = scope): Node => group(at.within(within), variables, depth - 1)
  const guard = (): Node => at.part(boolean, scope, 2)
  const branches = (): readonly Node[] => Array.from({ length: random.integer(2, 3) }, () => inner())
  const exists = (): Node => {
    const [[name], bound] = bind(scope, integer)
    return formula`\E ${name} \in ${random.pick(["0..2", "{0, 1}", "1..2"])} : ${inner(bound)}`
  }
  const define = (): Node => {
    const [[name], bound] = bind(scope, integer)
    return formula`LET ${name} == ${at.part(integer, reserving(scope, name), 2)} IN ${inner(bound)}`
  }
  const all = (): Node => sequence(at, variables, depth)
  const node =
    depth <= 0
      ? all()
      : random.choose(
          [1, all],
          [1, () => formula`IF ${guard()} THEN ${inner()} ELSE ${inner()}`],
          [1, () => formula`CASE ${guard()} -> ${inner()} [] OTHER -> ${inner()}`],
          [2, () => bullets("\\/", branches())],
          [2, exists],
          [1, define],
          [3, all],
        )
  return { ...node, names: scope.names }
}

/** A conjunction of conditions, assignments to all of the variables, and conditions that read the assigned ones. */
const sequence = (at: Place, variables: readonly Variable[], depth: number): Node => {
  const { random } = at
  const parts: Node[] = []
  if (random.chance(0.4)) parts.push(at.part(boolean, at.scope, 2))
  let left = random.chance(0.5) ? variables : variables.toReversed()
  let inner = at
  while (left.length > 0) {
    const now = left.slice(0, random.integer(1, left.length))
    left = left.slice(now.length)
    if (now.length === 1) parts.push(single(inner, now[0]!, depth))
    else parts.push(random.chance(0.4) ? unchanged(`<<${now.map(({ name }) => name).join(", ")}>>`) : group(inner, now, depth - 1))
    inner = inner.within(withPrimed(inner.scope, now))
    if (random.chance(0.1)) parts.push(inner.part(boolean, inner.scope, 2))
  }
  if (parts.length === 1) return parts[0]!
  return random.chance(0.7) ? bullets("/\\", parts) : parts.reduce((all, part) => formula`${all} /\ ${part}`)
}

const unchanged = (names: string): Node => formula`UNCHANGED ${leaf(boolean, names)}`

const single = (at: Place, variable: Variable, depth: number): Node => {
  const { name, type, set } = variable
  const value = (): Node => update(at, variable, depth)
  return at.random.choose(
    [1, () => unchanged(name)],
    [1, () => formula`${primed(variable)} \in ${leaf(type, set)}`],
    [1, () => formula`Set_${name}(${value()})`],
    [1, () => formula`Through_${name}(LAMBDA a1 : Fit_${name}(a1), ${value()})`],
    [1, () => bullets("\\/", [assigned(variable, value()), unchanged(name)])],
    [4, () => assigned(variable, value())],
  )
}

/**
 * A new value within the domain of the variable. The module has an operator `Fit_v` for each variable `v`, which maps any value into the
 * domain. Integers are often increased by 1, because small changes lead to state graphs with many levels.
 */
const update = (at: Place, { name, type }: Variable, depth: number): Node => {
  const { random, scope } = at
  const isReadable = scope.terms.some(({ text }) => text === name)
  const increases = type._tag === "Integer" && isReadable && random.chance(0.5)
  return tla(type)`Fit_${name}(${increases ? tla(type)`${leaf(type, name)} + ${number(1)}` : at.part(type, scope, Math.max(1, depth))})`
}
