// The module TLCExt of the TLA+ tools.
import { EvaluationFailure } from "../value/failure.ts"
import { hashOf } from "../value/hash.ts"
import * as rt from "../value/runtime.ts"
import type { Value } from "../value/value.ts"
import { textGiven } from "./arguments.ts"
import { fieldOf } from "./records.ts"
import { binary, impure, type LibraryContext, moduleOf, operator, unary } from "./operator.ts"

const checkedEquality = (a: Value, b: Value, context: LibraryContext): Value => {
  if (rt.eq(a, b)) return true
  for (const line of ['"Assertion failed"', rt.toText(a), rt.toText(b)]) context.print(line)
  return false
}

const unsupported = (name: string, arity: number, reason: string) =>
  impure(
    operator(
      name,
      Array.from({ length: arity }, () => 0 as const),
      () => {
        throw new EvaluationFailure(`${name} is not supported: ${reason}.`)
      },
    ),
  )

export const tlcExt = moduleOf(
  [],
  [
    impure(binary("AssertEq", checkedEquality)),
    unsupported("AssertError", 2, "it compares the text of an error with the texts of TLC, and this engine has other texts"),
    impure(binary("TLCGetOrDefault", (key, other, context) => context.register(key) ?? other)),
    impure(
      operator("TLCGetAndSet", [0, 2, 0, 0], ([key, combine, value, other], context) => {
        const old = context.register(key) ?? other
        context.tlcSet(key, combine(old, value))
        return old
      }),
    ),
    impure(operator("Trace", [], (_, context) => context.trace())),
    impure(operator("CounterExample", [], (_, context) => context.counterExample())),
    unary("ToTrace", (example, { valueTable }) =>
      rt.makeTuple(rt.elements(fieldOf(example, "state", valueTable)).map((state) => rt.itemsOf(state, "ToTrace")[1]!)),
    ),
    unary("TLCModelValue", (name, { valueTable }) => valueTable.modelValue(textGiven(name, "first", "TLCModelValue"))),
    // TLC evaluates the argument only when it simulates random behaviours.
    impure(unary("TLCDefer", () => true)),
    unary("TLCNoOp", (value) => value),
    impure(
      unary("PickSuccessor", (condition) => {
        if (rt.bool(condition)) return true
        throw new EvaluationFailure("PickSuccessor is not supported: it asks for each step on a terminal.")
      }),
    ),
    binary("TLCCache", (value) => value),
    unary("TLCFP", hashOf),
    unsupported("TLCEvalDefinition", 1, "definitions are compiled before the search, so they cannot be found by name"),
  ],
  {
    java: "AssertError TLCGetOrDefault Trace CounterExample ToTrace TLCModelValue TLCDefer TLCNoOp PickSuccessor TLCCache TLCFP TLCEvalDefinition",
  },
)
