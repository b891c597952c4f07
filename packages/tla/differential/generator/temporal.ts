/** Generates temporal properties and fairness for a specification. */
import type { Action } from "./specification.ts"
import { formula, leaf, type Node } from "./node.ts"
import type { Random } from "./random.ts"
import { fresh, reserving, type Scope } from "./scope.ts"
import { boolean } from "./type.ts"

/** The fairness of the SPECIFICATION, and a property that only a liveness check can decide. */
export type Temporal = { readonly fairness: readonly Node[]; readonly property: Node }

/** The parts from which temporal formulas are generated. `predicate` returns a state predicate in a scope. */
type Parts = {
  readonly random: Random
  readonly scope: Scope
  readonly actions: readonly Action[]
  /** Subscripts of actions, beginning with the tuple of all variables. */
  readonly subscripts: readonly string[]
  readonly predicate: (scope: Scope) => Node
}

export const temporal = (given: Parts): Temporal => {
  // `[]` and `<>` bind as tightly as some operators of predicates.
  const parts = { ...given, predicate: (scope: Scope) => formula`(${given.predicate(scope)})` }
  return {
    fairness: Array.from({ length: parts.random.integer(0, 3) }, () => fairness(parts)),
    property: property(parts, parts.random.integer(1, 3)),
  }
}

/** Calls an action, with values for its parameters from a quantifier inside or outside of the formula that `wrap` creates. */
const withAction = ({ random, scope }: Parts, { name, parameters }: Action, wrap: (call: Node) => Node): Node => {
  let inner = scope
  const names = parameters.map(() => {
    const bound = fresh(inner)
    inner = reserving(inner, bound)
    return bound
  })
  const quantified = (sign: string, body: Node): Node =>
    parameters.reduceRight((all, { among }, index) => formula`${sign} ${names[index]!} \in ${among} : ${all}`, body)
  if (names.length === 0) return wrap(leaf(boolean, name))
  const call = leaf(boolean, `${name}(${names.join(", ")})`)
  return random.choose(
    [2, () => quantified("\\A", wrap(call))],
    [1, () => quantified("\\E", wrap(call))],
    [1, () => wrap(quantified("\\E", call))],
  )
}

const fairness = (parts: Parts): Node => {
  const { random, actions, subscripts } = parts
  const subscript = random.chance(0.75) ? subscripts[0]! : random.pick(subscripts)
  const kind = random.pick(["WF", "WF", "SF"])
  if (random.chance(0.15)) return formula`${kind}_${subscript}(Next)`
  return withAction(parts, random.pick(actions), (call) => formula`${kind}_${subscript}(${call})`)
}

const always = (body: Node): Node => formula`[]${body}`
const eventually = (body: Node): Node => formula`<>${body}`
const not = (body: Node): Node => formula`~${body}`
const enabled = (action: Node): Node => formula`ENABLED ${action}`

/** A formula with an action. TLC checks actions only in these forms. */
const withSteps = (parts: Parts): Node => {
  const { random, actions, subscripts } = parts
  if (random.chance(0.2)) return fairness(parts)
  const subscript = random.pick(subscripts)
  return withAction(parts, random.pick(actions), (call) => {
    const changing = formula`<<${call}>>_${subscript}`
    return random.pick([
      always(eventually(changing)),
      eventually(always(formula`[${call}]_${subscript}`)),
      always(eventually(enabled(call))),
      eventually(always(not(enabled(changing)))),
    ])
  })
}

/** A formula whose temporal operators are applied only to state predicates, in any combination. */
const ofStates = (parts: Parts, scope: Scope, depth: number): Node => {
  const { random } = parts
  const inner = (): Node => (depth <= 1 ? parts.predicate(scope) : ofStates(parts, scope, depth - random.integer(1, 2)))
  if (depth <= 0) return parts.predicate(scope)
  return random.choose(
    [1, () => always(inner())],
    [1, () => eventually(inner())],
    [1, () => always(eventually(inner()))],
    [1, () => eventually(always(inner()))],
    [2, () => formula`${inner()} ~> ${inner()}`],
    [1, () => formula`${eventually(inner())} /\ ${inner()}`],
    [1, () => formula`${always(inner())} \/ ${inner()}`],
    [1, () => formula`${inner()} => ${eventually(inner())}`],
    [1, () => not(always(inner()))],
    [1, () => formula`IF ${parts.predicate(scope)} THEN ${always(inner())} ELSE ${eventually(inner())}`],
  )
}

const property = (parts: Parts, depth: number): Node => {
  const { random, scope } = parts
  const part = (): Node => (random.chance(0.35) ? withSteps(parts) : ofStates(parts, scope, depth))
  return random.choose(
    [3, part],
    [1, () => formula`${part()} \/ ${part()}`],
    [1, () => formula`${part()} => ${part()}`],
    [1, () => formula`${part()} /\ ${part()}`],
    [1, () => not(part())],
  )
}

const isTemporal = ({ text, children }: Node): boolean => /^(?:\[\]|<>|[WS]F_)|~>/.test(text.join("")) || children.some(isTemporal)

/**
 * An equivalent property whose predicates all read the state. TLC gives wrong verdicts for constants in temporal formulas: version 2.18 reports
 * that `<>TRUE` is violated.
 */
export const withoutConstants = (node: Node): Node => {
  const hasSubscript = /(?:[WS]F|\]|>>)_/.test(node.text.join(""))
  if (hasSubscript || node.type._tag !== boolean._tag) return node
  if (isTemporal(node)) return { ...node, children: node.children.map(withoutConstants) }
  return formula`(${formula`${node} /\ ${leaf(boolean, "(vars = vars)")}`})`
}
