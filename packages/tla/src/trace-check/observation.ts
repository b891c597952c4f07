// Reads the lines of a recorded trace. Each line describes a step of a program: the action, and the variables that the program has logged.

/** A recorded step. `state` contains the logged variables after the step; other variables can have any value. */
export type Observation = {
  readonly action: string | null
  readonly parameters: { readonly [name: string]: unknown }
  readonly state: { readonly [variable: string]: unknown }
}

/** A line that cannot be read. */
export class ObservationError extends Error {
  override readonly name = "ObservationError"
}

const isObject = (data: unknown): data is { readonly [key: string]: unknown } =>
  typeof data === "object" && data !== null && !Array.isArray(data)

const parts = ["action", "parameters", "state"]

/**
 * Converts a line to an observation. A line either has the keys `action`, `parameters` and `state`, all of which are optional, or is itself
 * the object with the variables.
 *
 * @throws ObservationError for any other data
 */
export const observationOf = (data: unknown, variables: readonly string[]): Observation => {
  if (!isObject(data)) throw new ObservationError(`a JSON object is expected, such as {"action": "Send", "state": {"x": 1}}`)
  const keys = Object.keys(data)
  if (!keys.some((key) => parts.includes(key))) return { action: null, parameters: {}, state: known(data, variables) }
  const other = keys.find((key) => !parts.includes(key))
  if (other !== undefined)
    throw new ObservationError(
      `the key "${other}" stands beside "${keys.find((key) => parts.includes(key))}"; put the variables into "state"`,
    )
  const { action = null, parameters = {}, state = {} } = data
  if (action !== null && typeof action !== "string") throw new ObservationError(`"action" must be the name of an action`)
  if (!isObject(parameters)) throw new ObservationError(`"parameters" must be an object, such as {"server": "s1"}`)
  if (!isObject(state)) throw new ObservationError(`"state" must be an object with variables, such as {"x": 1}`)
  return { action, parameters, state: known(state, variables) }
}

const known = (state: { readonly [variable: string]: unknown }, variables: readonly string[]): Observation["state"] => {
  const other = Object.keys(state).find((name) => !variables.includes(name))
  if (other === undefined) return state
  throw new ObservationError(`the specification declares no variable '${other}'; it has ${variables.join(", ")}`)
}
