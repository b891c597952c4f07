/** Generates constructs that can have any type: IF, CASE, LET, CHOOSE, function application, and calls of operators. */
import { stepInto } from "./functions.ts"
import { joined, leaf, type Node, tla } from "./node.ts"
import type { Place, Production, Weighted } from "./place.ts"
import { signatures } from "./prelude.ts"
import { bind, fresh, reserving, type Scope, withoutAt, withTerm } from "./scope.ts"
import { type Type, boolean, domains, integer, isOrdered, randomType, recordOf, sameType, sequenceOf, setOf, tupleOf } from "./type.ts"

const conditional: Production = (at) => at.tla`IF ${boolean} THEN ${at.type} ELSE ${at.type}`

const cases: Production = (at) => {
  const pairs = at.several(1, 3, boolean).map((guard) => [guard, " -> ", at.part(at.type)])
  const arms = joined(pairs, " [] ")
  // Without OTHER, a CASE fails if none of its conditions is true. If several are true, TLC takes the first one.
  return at.scope.mayFail && at.random.chance(0.15) ? at.tla`CASE ${arms}` : at.tla`CASE ${arms} [] OTHER -> ${at.type}`
}

const letValue: Production = (at) => {
  const first = randomType(at.random, 2)
  const outer = withoutAt(at.scope)
  const [[name], inner] = bind(outer, first)
  if (!at.random.chance(0.4)) return at.tla`LET ${name} == ${at.part(first, outer)} IN ${at.part(at.type, inner)}`
  const second = randomType(at.random, 1)
  const [[other], both] = bind(inner, second)
  const values = [at.part(first, reserving(outer, other)), at.part(second, inner)] as const
  return at.tla`LET ${name} == ${values[0]} ${other} == ${values[1]} IN ${at.part(at.type, both)}`
}

const letOperator: Production = (at) => {
  const outer = withoutAt(at.scope)
  const name = fresh(outer, ["op", "Op", "op1", "op2", "op3"])
  const parameters = Array.from({ length: at.random.integer(1, 2) }, () => randomType(at.random, 1))
  const result = at.random.chance(0.5) ? at.type : randomType(at.random, 1)
  const reserved = reserving(outer, name)
  const [formals, inside] = bind(reserved, ...parameters)
  const defined = { ...reserved, operators: [...outer.operators, { name, parameters, result }] }
  return at.tla`LET ${name}(${formals.join(", ")}) == ${at.part(result, inside)} IN ${at.part(at.type, defined)}`
}

/** A call of one of these operators; undefined if none of them has a result of the type. */
const callOf = (at: Place, operators: typeof signatures): Node | undefined => {
  const fitting = operators.filter(({ result }) => sameType(result, at.type))
  if (fitting.length === 0) return undefined
  const { name, parameters } = at.random.pick(fitting)
  return at.tla`${name}(${joined(parameters)})`
}

/** A call of an operator in `prelude.ts`. */
export const call: Production = (at) => callOf(at, signatures) ?? at.part(at.type)

/** A recursive function or operator whose argument decreases. */
const recursion: Production = (at) => {
  const { type } = at
  // In actions, no recursive function or operator has a Boolean result. If a condition before the last assignment called such a function or
  // operator, TLC would count each true disjunct of its body as a generated state, but the project's evaluator would count the whole
  // condition once.
  if (at.shared.inActions && type._tag === "Boolean") return conditional(at)
  const outer = withoutAt(at.scope)
  const name = fresh(outer, ["r", "rec", "r1", "r2"])
  const reserved = reserving(outer, name)
  const [[n], inner] = bind(reserved, integer)
  const isFunction = at.random.chance(0.5)
  const step = at.part(type, withTerm(inner, isFunction ? `${name}[${n} - 1]` : `${name}(${n} - 1)`, type))
  const body = [`IF ${n} = 0 THEN `, at.part(type, inner), " ELSE ", step]
  const argument = at.part(integer, reserved)
  return isFunction
    ? at.tla`LET ${name}[${n} \in 0..3] == ${body} IN ${name}[Small(${argument})]`
    : at.tla`LET RECURSIVE ${name}(_) ${name}(${n}) == ${body} IN ${name}(Small(${argument}))`
}

/** CHOOSE gets several candidates only if their order does not depend on TLC's internal table of strings. */
const choose: Production = (at) => {
  const { type, scope } = at
  const [[name], inner] = bind(scope, type)
  if (!isOrdered(type)) return at.tla`CHOOSE ${name} \in {${type}} : TRUE`
  const set = setOf(type)
  const among = tla(set)`${at.part(set)} \cup ${tla(set)`{${at.part(type)}}`}`
  const test = !scope.mayFail || at.random.chance(0.6) ? leaf(boolean, "TRUE") : at.part(boolean, inner)
  return at.tla`CHOOSE ${name} \in ${among} : ${test}`
}

/** Applies a function with a fixed domain, usually to an element of this domain. */
const application: Production = (at) => {
  const { random, scope, type } = at
  if (at.shared.inActions && type._tag === "Boolean") return conditional(at)
  const variable = random.pick([undefined, ...scope.terms.filter(({ within }) => within !== undefined)])
  const domain = variable?.within ?? random.pick(domains)
  const f = at.part({ _tag: "Function", domain, to: type })
  if (variable !== undefined) return at.tla`${f}[${variable.text}]`
  if (domain.type._tag === "Tuple" && random.chance(0.5)) return at.tla`${f}[${String(random.pick([1, 2]))}, "a"]`
  return at.tla`${f}[${scope.mayFail && random.chance(0.1) ? domain.type : random.pick(domain.keys)}]`
}

/** Selects a component of a tuple or record. */
const projection: Production = (at) => {
  const whole = at.random.chance(0.5) ? recordOf({ a: at.type, b: at.type }) : tupleOf(at.type, at.type)
  return at.tla`${whole}${stepInto(at, whole)!.text}`
}

/** Applies Head or Tail. In most cases a condition excludes the empty sequence, for which they are errors. */
export const endOf = (at: Place, name: "Head" | "Tail", of: Type, scope: Scope): Node => {
  const sequence = at.part(of)
  if (at.scope.mayFail && at.random.chance(0.2)) return at.tla`${name}(${sequence})`
  const whole = fresh(scope)
  const otherwise = at.within(reserving(scope, whole)).leaf()
  return at.tla`LET ${whole} == ${sequence} IN IF ${whole} = <<>> THEN ${otherwise} ELSE ${name}(${whole})`
}

/** Calls an operator that never uses one of its arguments. This argument may contain errors, because it is never evaluated. */
const unusedArgument: Production = (at) => {
  const failing = (): Node => at.part(integer, { ...at.scope, mayFail: true })
  return at.random.chance(0.5) ? at.tla`First(${at.part(at.type)}, ${failing()})` : at.tla`Second(${failing()}, ${at.type})`
}

/** Applies TLCEval. Functions are excluded, because TLC 1.7.4 updates the wrong element in an EXCEPT of TLCEval(<<…>>). */
const identity: Production = (at) => (/Function|Tuple|Sequence|Record/.test(at.type._tag) ? at.part(at.type) : at.tla`TLCEval(${at.type})`)

export const controlProductions: Weighted = [
  [4, conditional],
  [2, cases],
  [4, letValue],
  [2, letOperator],
  [3, (at) => callOf(at, at.scope.operators) ?? letOperator(at)],
  [1.5, recursion],
  [2, choose],
  [3, application],
  [2, projection],
  [1.5, (at) => endOf(at, "Head", sequenceOf(at.type), withoutAt(at.scope))],
  [1.5, unusedArgument],
  [0.3, identity],
]
