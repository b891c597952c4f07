// The module Functions of the TLA+ community.
import { functionOf } from "../value/function-building.ts"
import * as rt from "../value/runtime.ts"
import { FilteredSet, FunctionLike, type FunctionValue, type SetValue, type Value } from "../value/value.ts"
import { functionGiven, rangeOf, visited, wrongArgument } from "./arguments.ts"
import { binary, moduleOf, operator, type OperatorArgument, ternary, unary } from "./operator.ts"

/** The function `f` for the arguments in `set`. */
const restricted = (f: Value, set: Value): Value => {
  const domain = rt.domainOfSet(set)
  return rt.makeFunction(
    domain,
    domain.keys.map((key) => rt.apply(f, key)),
  )
}

const isRestriction = (narrow: Value, wide: Value): boolean =>
  rt.subseteq(rt.domainOf(narrow), rt.domainOf(wide)) &&
  rt.elements(rt.domainOf(narrow)).every((key) => rt.eq(rt.apply(narrow, key), rt.apply(wide, key)))

/** True if the function has no value twice. */
export const isInjective = (f: Value): boolean => {
  const { values } = functionGiven(f, "first", "IsInjective")
  return values.every((value, i) => !values.slice(i + 1).some((other) => rt.eq(value, other)))
}

const isOnto = (f: FunctionValue, onto: SetValue): boolean => onto.elements().every((item) => f.values.some((value) => rt.eq(value, item)))

const surjections = (from: Value, onto: Value): SetValue =>
  new FilteredSet(rt.asSet(rt.functionSet(from, onto)), (f) => isOnto(functionGiven(f, "first", "Surjection"), rt.asSet(onto)))

const injections = (from: Value, to: Value): SetValue => new FilteredSet(rt.asSet(rt.functionSet(from, to)), isInjective)

const isNotEmpty = (set: SetValue): boolean => set.elements().length > 0

/** `[t \in T |-> s]` with an s in S for which `f[s] = t`. For a t that is no value of `f`, s is the first element of S. */
const inverse = (f: Value, from: Value, to: Value): Value => {
  const range = rangeOf(f, "Inverse")
  const domain = rt.domainOfSet(to)
  const argumentFor = (value: Value): Value => {
    const found = rt.elements(from).find((argument) => !range.has(value) || rt.eq(rt.apply(f, argument), value))
    if (found === undefined) throw new rt.EvaluationFailure(`Inverse found no argument for which the function is ${rt.toText(value)}.`)
    return found
  }
  return rt.makeFunction(domain, domain.keys.map(argumentFor))
}

/** Maps each value of `f` to its argument. */
const antiFunction = (f: Value): Value => {
  const { domain, values } = functionGiven(f, "first", "AntiFunction")
  const result = functionOf(values, domain.keys)
  if (result.domain.size === domain.size) return result
  throw new rt.EvaluationFailure(`AntiFunction needs a function whose values all differ, but instead it got ${rt.toText(f)}.`)
}

/** `op(f[x1], …)` in the order of the arguments: `op` gets a value of the function, and the result for the arguments before it. */
export const foldFunction = (op: OperatorArgument, base: Value, f: Value, set?: Value): Value => {
  if (!(f instanceof FunctionLike)) throw wrongArgument("third", "FoldFunction", "function", f)
  return visited(set ?? rt.domainOf(f)).reduce((result, key) => op(rt.apply(f, key), result), base)
}

const sum: OperatorArgument = (a, b) => rt.add(a, b)

export const functions = moduleOf(
  ["Folds"],
  [
    binary("Restrict", restricted),
    operator("RestrictDomain", [0, 1], ([f, test]) =>
      restricted(f, rt.setFromSorted(rt.elements(rt.domainOf(f)).filter((key) => rt.bool(test(key))))),
    ),
    operator("RestrictValues", [0, 1], ([f, test]) =>
      restricted(f, rt.setFromSorted(rt.elements(rt.domainOf(f)).filter((key) => rt.bool(test(rt.apply(f, key)))))),
    ),
    binary("IsRestriction", isRestriction),
    unary("Range", (f) => rangeOf(f, "Range")),
    operator("Pointwise", [0, 0, 2], ([f, g, combine]) => {
      const { domain } = functionGiven(f, "first", "Pointwise")
      return rt.makeFunction(
        domain,
        domain.keys.map((key) => combine(rt.apply(f, key), rt.apply(g, key))),
      )
    }),
    ternary("Inverse", inverse),
    unary("AntiFunction", antiFunction),
    unary("IsInjective", isInjective),
    binary("Injection", injections),
    binary("Surjection", surjections),
    binary("Bijection", (from, to) => rt.intersection(injections(from, to), surjections(from, to))),
    binary("ExistsInjection", (from, to) => isNotEmpty(injections(from, to))),
    binary("ExistsSurjection", (from, to) => isNotEmpty(surjections(from, to))),
    binary("ExistsBijection", (from, to) => isNotEmpty(rt.intersection(injections(from, to), surjections(from, to)))),
    operator("FoldFunction", [2, 0, 0], ([op, base, f]) => foldFunction(op, base, f)),
    operator("FoldFunctionOnSet", [2, 0, 0, 0], ([op, base, f, set]) => foldFunction(op, base, f, set)),
    unary("SumFunction", (f) => foldFunction(sum, 0, f)),
    binary("SumFunctionOnSet", (f, set) => foldFunction(sum, 0, f, set)),
  ],
  { includes: ["Integers"], java: "IsInjective AntiFunction FoldFunction FoldFunctionOnSet" },
)
