/** Generates sets and sequences: literals, operators, intervals, filters, maps, products, powersets, and sets of functions and records. */
import { joined, leaf, list, type Node, number, tla } from "./node.ts"
import { call, endOf } from "./control.ts"
import type { Place, Production, Weighted } from "./place.ts"
import { lambda } from "./scalars.ts"
import { bind, fresh, safe } from "./scope.ts"
import { type Type, bag, boolean, elementOf, integer, randomType, sameType, sequenceOf, setOf, tupleOf } from "./type.ts"

const literal: Production = (at) => list(at.type, at.several(0, 4, elementOf(at)))

/** Both limits are small, because an interval may be enumerated many times. */
const interval = (at: Place, depth = at.depth): Node => {
  const { random, scope } = at
  const end = (): Node => (random.chance(0.6) ? number(random.integer(0, 4)) : tla(integer)`Small(${at.part(integer, scope, depth - 1)})`)
  const low = random.chance(0.2) ? tla(integer)`-${number(random.integer(1, 2))}` : end()
  return tla(setOf(integer))`${low}..${end()}`
}

const filter: Production = (at) => {
  const [[name], inner] = bind(at.scope, elementOf(at))
  // TLC evaluates a filter on demand, and not always for all elements, so its condition must not fail.
  return at.tla`{${name} \in ${at.part(at.type)} : ${at.part(boolean, safe(inner))}}`
}

const filterOfTuples: Production = (at) => {
  const of = elementOf(at)
  if (of._tag !== "Tuple") return filter(at)
  const [names, inner] = bind(at.scope, ...of.of)
  return at.tla`{<<${names.join(", ")}>> \in ${at.part(at.type)} : ${at.part(boolean, safe(inner))}}`
}

const map: Production = (at) => {
  const from = randomType(at.random, 1)
  const [[name], inner] = bind(at.scope, from)
  if (!at.random.chance(0.3)) return at.tla`{${at.part(elementOf(at), inner)} : ${name} \in ${setOf(from)}}`
  const [[second], both] = bind(inner, integer)
  const sets = [at.part(setOf(from)), interval(at, at.depth - 2)] as const
  return at.tla`{${at.part(elementOf(at), both)} : ${name} \in ${sets[0]}, ${second} \in ${sets[1]}}`
}

/** A map over a set of pairs, in which both parts of a pair have names. */
const mapOfTuples: Production = (at) => {
  const [left, right] = [randomType(at.random, 0), randomType(at.random, 0)]
  const [[a, b], inner] = bind(at.scope, left, right)
  return at.tla`{${at.part(elementOf(at), inner)} : <<${a}, ${b}>> \in ${setOf(tupleOf(left, right))}}`
}

/** Constructs that only produce sets with a certain type of elements, such as BOOLEAN, SUBSET and DOMAIN. */
const special: Production = (at) => {
  const { random } = at
  const of = elementOf(at)
  /** A set with at most three elements, for constructs whose size grows exponentially. */
  const few = (type: Type): Node => {
    if (type._tag !== "Integer" || !random.chance(0.4)) return list(setOf(type), at.several(0, 3, type, at.depth - 2))
    const low = random.integer(0, 3)
    return tla(setOf(type))`${number(low)}..${number(low + random.integer(-1, 2))}`
  }
  switch (of._tag) {
    case "Integer":
      return random.choose(
        [1, () => at.tla`DOMAIN ${sequenceOf(randomType(random, 0))}`],
        [1, () => at.tla`BagToSet(${bag})`],
        [1, () => call(at)],
        [3, () => interval(at)],
      )
    case "Boolean":
      return leaf(at.type, "BOOLEAN")
    case "Set":
      return at.tla`SUBSET ${few(of.of)}`
    case "Tuple":
      if (of.of.length === 2) return at.tla`${few(of.of[0]!)} \X ${few(of.of[1]!)}`
      return at.tla`(${joined(of.of.map(few), ") \\X (")})`
    case "Record":
      return at.tla`[${joined(of.fields.map(([name, type]) => [`${name} : `, few(type)]))}]`
    case "Function":
      return at.tla`[${of.domain.text} -> ${few(of.to)}]`
    default:
      return at.part(at.type)
  }
}

export const setProductions: Weighted = [
  [4, literal],
  [4, (at) => at.tla`${at.type} ${at.random.pick(["\\cup", "\\cap", "\\", "\\cup", "\\union", "##"])} ${at.type}`],
  [3, filter],
  [1, filterOfTuples],
  [3, map],
  [1, (at) => at.tla`UNION ${setOf(at.type)}`],
  [5, special],
  [0.7, mapOfTuples],
  [1, (at) => (sameType(at.type, setOf(integer)) ? interval(at, 1) : at.leaf())],
]

const subsequence: Production = (at) => {
  const { random, scope } = at
  const sequence = at.part(at.type)
  if (scope.mayFail && random.chance(0.4))
    return at.tla`SubSeq(${sequence}, ${number(random.integer(0, 3))}, ${at.part(integer, scope, 0)})`
  const name = fresh(scope)
  return at.tla`LET ${name} == ${sequence} IN SubSeq(${name}, ${String(random.integer(1, 3))}, Len(${name}))`
}

const byFunction: Production = (at) => {
  const [[name], inner] = bind(at.scope, integer)
  // The values must not fail, for the same reason as in function literals: TLC evaluates them only when the function is compared or stored.
  return at.tla`[${name} \in 1..${String(at.random.integer(0, 3))} |-> ${at.part(elementOf(at), safe(inner))}]`
}

const sort: Production = (at) => {
  if (elementOf(at)._tag !== "Integer") return at.part(at.type)
  return at.tla`SortSeq(${at.type}, ${at.random.chance(0.5) ? at.random.pick(["<", ">", "<="]) : "LAMBDA left, right : left > right"})`
}

export const sequenceProductions: Weighted = [
  [4, literal],
  [3, (at) => at.tla`Append(${at.type}, ${elementOf(at)})`],
  [3, (at) => at.tla`${at.type} \o ${at.type}`],
  [3, (at) => endOf(at, "Tail", at.type, at.scope)],
  [2, subsequence],
  [2, (at) => at.tla`SelectSeq(${at.part(at.type)}, ${lambda(at, [elementOf(at)], boolean)})`],
  [2, byFunction],
  [1, sort],
  [1, call],
  [0.5, (at) => at.tla`CHOOSE ${fresh(at.scope)} \in {${at.type}} : TRUE`],
]
