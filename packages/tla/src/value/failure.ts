// The error for an expression without a value, thrown by operations on values.

/**
 * Thrown if an expression has no value, because of an operand of the wrong kind, an argument outside the domain, or an overflow. The
 * compiler uses the JavaScript stack of this error to find the location in the specification.
 */
export class EvaluationFailure extends Error {
  override readonly name = "EvaluationFailure"
}
