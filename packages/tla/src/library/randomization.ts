// The module Randomization of the TLA+ tools, and random elements of sets.
import { EvaluationFailure } from "../value/failure.ts"
import * as rt from "../value/runtime.ts"
import { FunctionSet, PowerSet, ProductSet, RecordSet, type SetValue, type Value } from "../value/value.ts"
import { naturalGiven, wrongArgument } from "./arguments.ts"
import { binary, impure, type LibraryContext, moduleOf, ternary } from "./operator.ts"

/** Chooses a random element. For a set such as `[S -> T]`, chooses each value separately, without enumerating the set. */
export const randomElement = (set: Value, context: LibraryContext): Value => {
  if (set instanceof FunctionSet) {
    const domain = rt.domainOfSet(set.from)
    return rt.makeFunction(
      domain,
      domain.keys.map(() => randomElement(set.to, context)),
    )
  }
  if (set instanceof RecordSet) {
    return rt.makeFunction(
      set.fields,
      set.parts.map((part) => randomElement(part, context)),
    )
  }
  if (set instanceof ProductSet) return rt.makeTuple(set.parts.map((part) => randomElement(part, context)))
  if (set instanceof PowerSet) return randomPart(set.base, 0.5, context)
  const items = rt.elements(set)
  if (items.length === 0) throw new EvaluationFailure("Attempted to take a random element of the empty set.")
  return items[Math.floor(context.random() * items.length)]!
}

/** A subset that contains each element with this probability. */
const randomPart = (set: Value, probability: number, context: LibraryContext): Value =>
  rt.setFromSorted(rt.elements(set).filter(() => context.random() < probability))

const finite = (set: Value, position: string, name: string): SetValue => {
  const given = rt.asSet(set)
  if (given.isFinite) return given
  throw wrongArgument(position, name, "finite set", set)
}

/** Sets of up to this size are enumerated. Elements of larger sets are chosen one by one. */
const enumeratedMax = 100_000

const sizeOf = (set: SetValue): number => {
  try {
    return set.size
  } catch {
    // The number of elements is beyond 32 bits.
    return Number.POSITIVE_INFINITY
  }
}

const randomSubset = (count: Value, given: Value, context: LibraryContext): Value => {
  const set = finite(given, "second", "RandomSubset")
  const wanted = naturalGiven(count, "first", "RandomSubset")
  const size = sizeOf(set)
  if (size > enumeratedMax && wanted < size / 2) {
    let chosen: SetValue = rt.emptySet
    while (chosen.size < wanted) chosen = rt.withElement(chosen, randomElement(set, context))
    return chosen
  }
  const rest = set.elements().slice()
  const chosen: Value[] = []
  while (chosen.length < wanted && rest.length > 0) {
    const index = Math.floor(context.random() * rest.length)
    chosen.push(rest[index]!)
    rest[index] = rest.at(-1)!
    rest.pop()
  }
  return rt.makeSet(chosen)
}

/** Up to `count` subsets of a set, which contain each element with this probability. */
const randomParts = (count: number, set: SetValue, probability: number, context: LibraryContext): Value =>
  rt.makeSet(Array.from({ length: count }, () => randomPart(set, probability, context)))

const randomSetOfSubsets = (count: Value, average: Value, given: Value, context: LibraryContext): Value => {
  const name = "RandomSetOfSubsets"
  const set = finite(given, "third", name)
  const [wanted, size] = [naturalGiven(count, "first", name), naturalGiven(average, "second", name)]
  if (wanted > 2 ** set.size) throw wrongArgument("first", name, `natural number that is at most 2^${set.size}`, count)
  if (size > set.size) throw wrongArgument("second", name, `natural number that is at most ${set.size}`, average)
  return randomParts(wanted, set, set.size === 0 ? 0 : size / set.size, context)
}

export const randomization = moduleOf(
  [],
  [
    impure(binary("RandomSubset", randomSubset)),
    impure(ternary("RandomSetOfSubsets", randomSetOfSubsets)),
    impure(
      ternary("TestRandomSetOfSubsets", (count, average, set, context) =>
        rt.makeTuple(Array.from({ length: 5 }, () => rt.cardinality(randomSetOfSubsets(count, average, set, context)))),
      ),
    ),
  ],
  { java: "RandomSubset RandomSetOfSubsets" },
)
