// The modules Bitwise, Combinatorics, DyadicRationals and Statistics of the TLA+ community.
import { EvaluationFailure } from "../value/failure.ts"
import * as rt from "../value/runtime.ts"
import { LazyFunction, type Value } from "../value/value.ts"
import { functionGiven, naturalGiven, textGiven, wrongArgument } from "./arguments.ts"
import { binary, type LibraryContext, moduleOf, nullary, ternary, unary } from "./operator.ts"
import { fieldOf, recordOf } from "./records.ts"

const integer = (value: Value, position: string, name: string): number => {
  if (typeof value === "number") return value
  throw wrongArgument(position, name, "integer", value)
}

const bits = (name: string, combine: (a: number, b: number) => number) =>
  binary(name, (a, b) => combine(integer(a, "first", name), integer(b, "second", name)))

/** Inverts the bits up to the highest one of the number. */
const inverted = (value: Value): Value => {
  const number = integer(value, "first", "Not")
  return number <= 0 ? 0 : ~number & (2 ** (32 - Math.clz32(number)) - 1)
}

const shifted = (value: Value, positions: Value): Value => integer(value, "first", "shiftR") >>> integer(positions, "second", "shiftR")

export const bitwise = moduleOf(
  [],
  [bits("&", (a, b) => a & b), bits("|", (a, b) => a | b), bits("^^", (a, b) => a ^ b), unary("Not", inverted), binary("shiftR", shifted)],
  { java: "& | ^^ Not shiftR" },
)

const factorial = (n: Value): Value => {
  let result: Value = 1
  for (let factor = 2; factor <= naturalGiven(n, "first", "factorial"); factor += 1) result = rt.multiply(result, factor)
  return result
}

const binomial = (given: Value, chosen: Value): Value => {
  const [n, k] = [naturalGiven(given, "first", "choose"), naturalGiven(chosen, "second", "choose")]
  let result = k > n ? 0 : 1
  for (let i = 1; i <= Math.min(k, n - k); i += 1) {
    result = (result * (n - i + 1)) / i
    if (result > 2 ** 48) break
  }
  return rt.multiply(result > 2147483647 ? 65536 : result, result > 2147483647 ? 65536 : 1)
}

export const combinatorics = moduleOf(
  ["Naturals"],
  [nullary("factorial", new LazyFunction(rt.NAT, factorial)), binary("choose", binomial)],
  { java: "factorial choose" },
)

const divisor = (a: number, b: number): number => (b === 0 ? a : divisor(b, a % b))

const rational = (numerator: number, denominator: number, context: LibraryContext): Value => {
  const common = divisor(Math.abs(numerator), Math.abs(denominator))
  return recordOf(context.valueTable, { num: numerator / common, den: denominator / common })
}

const partsOf = (value: Value, name: string, context: LibraryContext): readonly [number, number] => [
  integer(fieldOf(value, "num", context.valueTable), "first", name),
  integer(fieldOf(value, "den", context.valueTable), "first", name),
]

const sumOf = (p: Value, q: Value, context: LibraryContext): Value => {
  const [[a, b], [c, d]] = [partsOf(p, "Add", context), partsOf(q, "Add", context)]
  // As the module says, the larger denominator is a multiple of the smaller one.
  const common = Math.max(b, d)
  return rational(rt.add(rt.multiply(a, Math.floor(common / b)), rt.multiply(c, Math.floor(common / d))), common, context)
}

const isDyadic = (value: Value, context: LibraryContext): Value => {
  const [, denominator] = partsOf(value, "IsDyadicRational", context)
  return denominator > 0 && (denominator & (denominator - 1)) === 0
}

const shown = (value: Value, context: LibraryContext): Value => {
  const [numerator, denominator] = partsOf(value, "PrettyPrint", context)
  const isWhole = denominator === 1 && (numerator === 0 || numerator === 1)
  return context.valueTable.string(isWhole ? String(numerator) : `${numerator}/${denominator}`)
}

const fraction = (name: string, numerator: number, denominator: number) => ({
  name,
  params: [],
  constant: true,
  evaluate: (context: LibraryContext) => rational(numerator, denominator, context),
})

export const dyadicRationals = moduleOf(
  [],
  [
    fraction("Zero", 0, 1),
    fraction("One", 1, 1),
    binary("Add", sumOf),
    unary("Half", (value, context) => {
      const [numerator, denominator] = partsOf(value, "Half", context)
      return rational(numerator, rt.multiply(denominator, 2), context)
    }),
    unary("IsDyadicRational", isDyadic),
    unary("PrettyPrint", shown),
  ],
  { java: "Reduce" },
)

const counts = (value: Value, position: string): readonly number[] =>
  functionGiven(value, position, "ChiSquare").values.map((count) => integer(count, position, "ChiSquare"))

/** The probability that a chi-square distribution exceeds `x`: 1 minus the regularized incomplete gamma function, as a series. */
const chiSquareTail = (x: number, freedom: number): number => {
  const [a, z] = [freedom / 2, x / 2]
  if (z <= 0) return 1
  let term = 1 / a
  let sum = term
  for (let n = 1; n < 10_000 && term > sum * 1e-15; n += 1) {
    term *= z / (a + n)
    sum += term
  }
  return Math.max(0, 1 - sum * Math.exp(a * Math.log(z) - z - logGamma(a)))
}

/** The logarithm of the gamma function at a multiple of one half. */
const logGamma = (a: number): number => {
  let result = Number.isInteger(a) ? 0 : Math.log(Math.PI) / 2
  for (let x = Number.isInteger(a) ? 1 : 0.5; x < a; x += 1) result += Math.log(x)
  return result
}

/** True if the actual counts fit the expected ones: the test does not reject them at the significance level `alpha`. */
const chiSquare = (expected: Value, actual: Value, alpha: Value): Value => {
  const [wanted, found] = [counts(expected, "first"), counts(actual, "second")]
  const level = Number(textGiven(alpha, "third", "ChiSquare"))
  if (!(level > 0 && level <= 0.5))
    throw wrongArgument("third", "ChiSquare", "string with a number that is greater than 0 and at most 0.5", alpha)
  if (wanted.length !== found.length || wanted.length < 2)
    throw new EvaluationFailure("ChiSquare needs two functions with the same number of arguments, at least two.")
  const [sumWanted, sumFound] = [wanted, found].map((each) => each.reduce((sum, count) => sum + count, 0))
  const scale = (sumFound ?? 0) / (sumWanted ?? 1)
  const deviation = wanted.reduce((sum, count, i) => sum + (found[i]! - count * scale) ** 2 / (count * scale), 0)
  return chiSquareTail(deviation, wanted.length - 1) >= level
}

export const statistics = moduleOf(["Naturals"], [ternary("ChiSquare", chiSquare)], { java: "ChiSquare" })
