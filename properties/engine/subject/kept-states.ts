/**
 * Gives a program that keeps its states the interface of one that returns them. Simulated ensembles go back to earlier states, for example to
 * shorten a run. Then the server is started again, and gets the same inputs as before.
 */
import { isObject } from "effect/Predicate"
import type { ServerId } from "../../../src/base/ensemble.ts"
import { ProgramFailure } from "./conversation.ts"
import { type PartSettings, type RawPart, withoutLogLines } from "./checked-part.ts"

/** A state of a server, as the call that has led to it. `previous` is undefined for the start. */
type Moment = { readonly call: () => unknown; readonly answer: string; readonly previous: Moment | undefined }

/** The program has answered differently when it got the same inputs again. */
const differs = (first: string, second: string): never => {
  throw new ProgramFailure(`answers differently to the same inputs after a new start\n  first:  ${first}\n  second: ${second}`)
}

/** `starts` returns the number of the program's starts. A new start loses all states. */
export const keptStates = (raw: RawPart, starts: () => number): RawPart => {
  const moments = new WeakMap<object, Moment>()
  /** The present state of each server in the program. */
  const present = new Map<ServerId, Moment>()
  let known = starts()

  const forgetLost = (): void => {
    if (known !== starts()) present.clear()
    known = starts()
  }

  const goTo = (server: ServerId, moment: Moment): void => {
    forgetLost()
    if (present.get(server) === moment) return
    const path: Moment[] = []
    for (let one: Moment | undefined = moment; one !== undefined; one = one.previous) path.push(one)
    for (const { call, answer } of path.toReversed()) {
      const again = JSON.stringify(withoutLogLines(call()))
      if (again !== answer) differs(answer, again)
    }
    present.set(server, moment)
  }

  const take = (server: ServerId, previous: Moment | undefined, call: () => unknown): unknown => {
    const given = call()
    forgetLost()
    const moment = { call, answer: JSON.stringify(withoutLogLines(given)), previous }
    // A state without visible fields can be left out.
    const answer = isObject(given) && given["state"] === undefined ? { ...given, state: {} } : given
    present.set(server, moment)
    if (isObject(answer) && isObject(answer["state"])) moments.set(answer["state"], moment)
    return answer
  }

  return {
    start: (settings: PartSettings, recovered) => take(settings.self, undefined, () => raw.start(settings, recovered)),
    step: (settings, state, input) => {
      const moment = moments.get(state as object)
      if (moment === undefined) throw new Error("this state is not from this program")
      goTo(settings.self, moment)
      return take(settings.self, moment, () => raw.step(settings, undefined, input))
    },
  }
}
