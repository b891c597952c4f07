// Explains an error that occurred while a new state was stored.
import { TlaError } from "../error.ts"
import type { Model } from "../model/model.ts"
import type { Value } from "../value/value.ts"

/**
 * Some sets and functions are enumerated only when the state that contains them is stored. The expression that created them is usually
 * unknown at that point, so the error names the action and the variable.
 */
export const notStorable = ({ program, valueTable, variables }: Model, subaction: number, error: TlaError): TlaError => {
  const fits = (value: Value): boolean => {
    try {
      valueTable.encode(value)
      return true
    } catch {
      return false
    }
  }
  const index = program.next().findIndex((value) => !fits(value))
  const { name, at } = program.subactions[subaction] ?? { name: "the action", at: null }
  return new TlaError(
    "evaluation",
    `${name} gives the variable ${variables[index] ?? ""} a value that cannot be stored in a state: ${error.detail}`,
    at,
  )
}
