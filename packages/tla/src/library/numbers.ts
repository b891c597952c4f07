// The modules Naturals, Integers and Reals.
import { EvaluationFailure } from "../value/failure.ts"
import * as rt from "../value/runtime.ts"
import { binary, moduleOf, nullary, operator, unary } from "./operator.ts"

export const naturals = moduleOf(
  [],
  [
    binary("+", rt.add),
    binary("-", rt.subtract),
    binary("*", rt.multiply),
    binary("^", rt.power),
    binary("\\div", rt.divide),
    binary("%", rt.modulo),
    binary("<", rt.lt),
    binary(">", rt.gt),
    binary("<=", rt.le),
    binary(">=", rt.ge),
    binary("..", rt.interval),
    nullary("Nat", rt.NAT),
  ],
)

export const integers = moduleOf(["Naturals"], [nullary("Int", rt.INT), unary("-.", rt.negate)])

const noReals = (): never => {
  throw new EvaluationFailure("Real numbers are not supported, as in TLC. Replace Real and / in the configuration, or use integers.")
}

/** A specification can extend the module Reals, but not evaluate its operators. */
export const reals = moduleOf(
  ["Integers"],
  [operator("Real", [], noReals), operator("Infinity", [], noReals), operator("/", [0, 0], noReals)],
)
