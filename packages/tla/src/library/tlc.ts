// The module TLC: printing, registers, functions built from pairs, permutations.
import { EvaluationFailure } from "../value/failure.ts"
import * as rt from "../value/runtime.ts"
import { type FunctionValue, SetValue, StringValue, type Value } from "../value/value.ts"
import { functionOf } from "../value/function-building.ts"
import { binary, impure, moduleOf, nullary, operator, type OperatorArgument, unary, valueAndOperator } from "./operator.ts"
import { randomElement } from "./randomization.ts"

/**
 * The maximum size of a set whose permutations are built. A set of ten elements has 3,628,800 permutations, more than TLC enumerates by
 * default.
 */
const permutationLimit = 9

const permutations = (set: Value): Value => {
  const items = rt.elements(set)
  if (items.length > permutationLimit) {
    throw new EvaluationFailure(
      `Permutations of a set of ${items.length} elements are too many to enumerate; the limit is ${permutationLimit} elements.`,
    )
  }
  const domain = rt.domainOfSet(set)
  const result: Value[] = []
  const arrange = (chosen: readonly Value[], rest: readonly Value[]) => {
    if (rest.length === 0) result.push(rt.makeFunction(domain, [...chosen]))
    rest.forEach((item, index) => arrange([...chosen, item], rest.toSpliced(index, 1)))
  }
  arrange([], items)
  // The permutations are generated in the order of the elements, so the list is already sorted.
  return rt.setFromSorted(result)
}

const combine = (f: Value, g: Value): Value => {
  const left = functionArgument(f, "first")
  const right = functionArgument(g, "second")
  return functionOf([...left.domain.keys, ...right.domain.keys], [...left.values, ...right.values])
}

const functionArgument = (value: Value, position: string): FunctionValue => {
  if (value instanceof SetValue || typeof value !== "object" || "serial" in value) {
    throw new EvaluationFailure(
      `The ${position} argument of @@ should be a function, but instead it is ${rt.kindName(value)} ${rt.toText(value)}.`,
    )
  }
  return rt.forced(value)
}

/** Sorts a sequence. `before` is true if its first argument must precede the second one. */
export const sortSeq = (s: Value, before: OperatorArgument): Value => {
  const items = rt.itemsOf(s, "SortSeq", "first ")
  const sorted: Value[] = []
  for (const item of items) {
    let position = sorted.length
    while (position > 0 && rt.bool(before(item, sorted[position - 1]!))) {
      position -= 1
    }
    sorted.splice(position, 0, item)
  }
  return rt.makeTuple(sorted)
}

const checkedAssert = (condition: Value, message: Value): Value => {
  if (condition === true) return true
  throw new EvaluationFailure(
    `The first argument of Assert evaluated to ${condition === false ? "FALSE" : rt.toText(condition)}; the second argument was: ${rt.toText(message)}`,
  )
}

/** Enumerates a lazy function or a finite lazy set. Returns an infinite set unchanged. */
const evaluated = (value: Value): Value => {
  if (value instanceof SetValue) return value.isFinite ? rt.setFromSorted(value.elements()) : value
  return typeof value === "object" && !("serial" in value) ? rt.forced(value) : value
}

const registerKey = (key: Value, name: string): Value => {
  if ((typeof key === "number" && key >= 0) || key instanceof StringValue) return key
  throw new EvaluationFailure(`The first argument of ${name} should be a natural number or a string, but instead it is ${rt.toText(key)}.`)
}

/** Seconds since 1970. The highest bit is cleared, so that the number stays positive. */
const javaTime = operator("JavaTime", [], (_, { host }) => {
  if (host !== null) return host.seconds() & 0x7fffffff
  throw new EvaluationFailure("JavaTime is not available here, because specifications have no access to a clock.")
})

export const tlc = moduleOf(
  [],
  [
    impure(
      binary("Print", (shown, value, context) => {
        context.print(`${rt.toText(shown)}  ${rt.toText(value)}`)
        return value
      }),
    ),
    impure(
      unary("PrintT", (shown, context) => {
        context.print(rt.toText(shown))
        return true
      }),
    ),
    binary("Assert", checkedAssert),
    impure(javaTime),
    impure(unary("TLCGet", (key, context) => context.tlcGet(registerKey(key, "TLCGet")))),
    impure(
      binary("TLCSet", (key, value, context) => {
        context.tlcSet(registerKey(key, "TLCSet"), value)
        return true
      }),
    ),
    binary(":>", (key, value) => rt.makeFunction(rt.domainOfKeys([key]), [value])),
    binary("@@", combine),
    unary("Permutations", permutations),
    valueAndOperator("SortSeq", 2, sortSeq),
    impure(unary("RandomElement", randomElement)),
    nullary("Any", rt.ANY),
    unary("ToString", (value, context) => context.valueTable.string(rt.toText(value))),
    unary("TLCEval", evaluated),
  ],
)
