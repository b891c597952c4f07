/** Generates integers, strings, bags and Boolean values: arithmetic, logic, comparisons, quantifiers, and the operators of `prelude.ts`. */
import { bullets, leaf, type Node, number, tla } from "./node.ts"
import type { Place, Production, Weighted } from "./place.ts"
import { call } from "./control.ts"
import { binaryOperators, comparisons, unaryOperators } from "./prelude.ts"
import { bind, safe, type Scope, withoutAt } from "./scope.ts"
import { type Type, bag, boolean, integer, isOrdered, operator, randomType, recordOf, sequenceOf, setOf, tupleOf } from "./type.ts"

/** Generates a construct whose parts have a random type with at most this nesting. */
const withType =
  (depth: number, generate: (at: Place, of: Type) => Node): Production =>
  (at) =>
    generate(at, randomType(at.random, depth))

export const lambda = (at: Place, parameters: readonly Type[], result: Type, scope = at.scope): Node => {
  const [names, inner] = bind(withoutAt(scope), ...parameters)
  return tla(operator)`LAMBDA ${names.join(", ")} : ${at.part(result, inner)}`
}

/** One of these operators, or a LAMBDA with integer parameters. */
const operatorOf = (at: Place, names: readonly string[], ...parameters: readonly Type[]): Node =>
  at.random.chance(0.5) ? leaf(operator, at.random.pick(names)) : lambda(at, parameters, integer)

const higherOrder: Production = (at) => {
  const unary = operatorOf(at, unaryOperators, integer)
  const binary = (names: readonly string[]): Node => operatorOf(at, names, integer, integer)
  return at.random.choose(
    [1, () => at.tla`Apply(${unary}, ${integer})`],
    [1, () => at.tla`Twice(${unary}, ${integer})`],
    [1, () => at.tla`Compose(${unary}, ${at.random.pick(unaryOperators)}, ${integer})`],
    [1, () => at.tla`Apply2(${binary(binaryOperators)}, ${integer}, ${integer})`],
    [1, () => at.tla`Fold(${binary(["+", "-", "F", "\\sqcup"])}, ${integer}, ${sequenceOf(integer)})`],
  )
}

const measure: Production = (at) =>
  at.random.choose(
    [2, () => at.tla`Cardinality(${setOf(randomType(at.random, 1))})`],
    [2, () => at.tla`Len(${sequenceOf(randomType(at.random, 1))})`],
    [1, () => at.tla`BagCardinality(${bag})`],
  )

const division: Production = (at) => {
  const symbol = at.random.pick(["%", "\\div"])
  // Divisors are positive literals, because zero causes an error, and for `%` a negative divisor does too.
  return at.tla`${at.part(integer)} ${symbol} ${number(at.random.integer(1, 4))}`
}

const power: Production = (at) => {
  const exponent = at.random.integer(0, 3)
  // 0 ^ 0 causes an error.
  return at.tla`${exponent === 0 ? number(at.random.integer(1, 4)) : at.part(integer)} ^ ${number(exponent)}`
}

const recursive: Production = (at) =>
  at.random.chance(0.5)
    ? at.tla`${at.random.pick(["Factorial", "Fibonacci"])}[Small(${integer})]`
    : at.tla`Nested!${at.random.pick(["+", "-"])}(${integer}, ${integer})`

export const integerProductions: Weighted = [
  [6, (at) => at.tla`${integer} ${at.random.pick(["+", "-", "*", "+", "-", "++", "\\sqcup"])} ${integer}`],
  [2, division],
  [1, power],
  [2, (at) => at.tla`-${integer}`],
  [3, call],
  [2, higherOrder],
  [3, measure],
  [0.5, (at) => at.tla`CopiesIn(${integer}, ${bag})`],
  [1, recursive],
  [3, (at) => at.leaf()],
]

export const stringProductions: Weighted = [
  [3, (at) => at.leaf()],
  [1, (at) => at.tla`ToString(${integer})`],
  [0.5, (at) => at.tla`${at.leaf()} \o ${at.leaf()}`],
]

/** A bag with one element. */
const singleton = ({ random }: Place, element: Node): Node => tla(bag)`${element} :> ${number(random.integer(1, 3))}`

export const bagProductions: Weighted = [
  [4, (at) => at.tla`SetToBag(${setOf(integer)})`],
  [2, (at) => at.tla`${bag} (+) ${bag}`],
  [2, (at) => at.tla`${bag} (-) ${bag}`],
  [1, (at) => at.tla`${singleton(at, number(1))} @@ ${singleton(at, at.part(integer))}`],
  [1, (at) => at.leaf()],
]

/** Infinite sets can only be used for membership, because their elements cannot be enumerated. */
const infiniteSets: readonly (readonly [Type, string])[] = [
  [integer, "Nat"],
  [integer, "Int"],
  [sequenceOf(integer), "Seq(Nat)"],
  [sequenceOf(sequenceOf(integer)), "Seq(Seq(Int))"],
  [setOf(integer), "SUBSET Nat"],
]

const infiniteMembership: Production = (at) => {
  const [of, text] = at.random.pick(infiniteSets)
  return at.tla`${of} \in ${leaf(setOf(of), text)}`
}

const recordMembership: Production = (at) => {
  const [a, b] = [randomType(at.random, 0), randomType(at.random, 0)]
  const record = recordOf({ a, b })
  return at.tla`${record} \in ${tla(setOf(record))`[a : ${at.part(setOf(a))}, b : ${at.part(setOf(b))}]`}`
}

/**
 * The scope for the body of a quantifier. TLC and the project's evaluator stop at the first element that decides the result. So the body
 * may only contain errors if both of them enumerate the elements, which have these types, in the same order.
 */
const bodyScope = (scope: Scope, ...types: readonly Type[]): Scope => (types.every(isOrdered) ? scope : safe(scope))

const helper = withType(0, (at, of) =>
  at.random.choose(
    [1, () => at.tla`${at.random.pick(["Even", "Odd"])}(Small(${integer}))`],
    [1, () => at.tla`IsFiniteSet(${setOf(of)})`],
    [1, () => at.tla`Holds(${lambda(at, [of], boolean, bodyScope(at.scope, of))}, ${setOf(of)})`],
    [1, () => at.tla`Apply2(${at.random.pick(comparisons)}, ${integer}, ${integer})`],
  ),
)

const quantifier: Production = (at) => {
  const sign = at.random.pick(["\\E", "\\A"])
  const of = randomType(at.random, 1)
  const overTuples = (): Node => {
    const [left, right] = [randomType(at.random, 0), randomType(at.random, 0)]
    const [[a, b], inner] = bind(at.scope, left, right)
    const set = at.part(setOf(tupleOf(left, right)))
    return at.tla`${sign} <<${a}, ${b}>> \in ${set} : ${at.part(boolean, bodyScope(inner, left, right))}`
  }
  const ofSeveral = (): Node => {
    // Two variables never share a set of sets. TLC 1.7.4 assigns no values to two variables over one SUBSET {}, so it evaluates \E a, b
    // \in SUBSET {} : TRUE to FALSE.
    const shared = of._tag === "Set" ? integer : of
    const [[a, b, c], inner] = bind(at.scope, shared, shared, integer)
    const sets = [at.part(setOf(shared)), at.part(setOf(integer), at.scope, at.depth - 2)] as const
    return at.tla`${sign} ${a}, ${b} \in ${sets[0]}, ${c} \in ${sets[1]} : ${at.part(boolean, bodyScope(inner, shared))}`
  }
  const simple = (): Node => {
    const [[a], inner] = bind(at.scope, of)
    return at.tla`${sign} ${a} \in ${at.part(setOf(of))} : ${at.part(boolean, bodyScope(inner, of))}`
  }
  return at.random.choose([1, overTuples], [1, ofSeveral], [3, simple])
}

export const booleanProductions: Weighted = [
  [5, (at) => at.tla`${boolean} ${at.random.pick(["/\\", "\\/", "=>", "<=>", "/\\", "\\/"])} ${boolean}`],
  [2, (at) => bullets(at.random.pick(["/\\", "\\/"]), at.several(1, 4, boolean))],
  [2, (at) => at.tla`~${boolean}`],
  [4, (at) => at.tla`${integer} ${at.random.pick(comparisons)} ${integer}`],
  [4, withType(2, (at, of) => at.tla`${of} ${at.random.pick(["=", "#", "/="])} ${of}`)],
  [3, withType(2, (at, of) => at.tla`${of} ${at.random.pick(["\\in", "\\in", "\\notin"])} ${setOf(of)}`)],
  [1, infiniteMembership],
  [0.5, recordMembership],
  [1, withType(1, (at, of) => at.tla`${setOf(of)} \subseteq ${setOf(of)}`)],
  [0.5, (at) => (at.random.chance(0.5) ? at.tla`BagIn(${integer}, ${bag})` : at.tla`${bag} \sqsubseteq ${bag}`)],
  [1.5, helper],
  [4, quantifier],
]
