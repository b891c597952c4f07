/**
 * Remembers the answers of a program that returns its states. Its functions are pure, so the same state and input have the same answer. Shortening a
 * run and exploring repeat most steps.
 */
import { isObject } from "effect/Predicate"
import type { RawPart } from "./checked-part.ts"

/** After this many answers, all are forgotten, to limit the memory. */
const answersMax = 30_000

/** A state as text, with its number. Equal states have the same number. */
type KnownState = { readonly text: string; readonly number: number }

/** Calls a program with the text of a state and of an input. */
type TextPart = {
  readonly start: RawPart["start"]
  readonly step: (settings: Parameters<RawPart["step"]>[0], stateText: string, inputText: string) => unknown
}

export const withKnownAnswers = (part: TextPart, textOf: (value: unknown) => string): RawPart => {
  const states = new WeakMap<object, KnownState>()
  const numbers = new Map<string, number>()
  const answers = new Map<string, unknown>()
  let count = 0
  const known = (state: unknown): KnownState => {
    const found = states.get(state as object)
    if (found !== undefined && numbers.has(found.text)) return found
    const text = found?.text ?? textOf(state)
    const number = numbers.get(text) ?? count++
    numbers.set(text, number)
    const entry = { text, number }
    states.set(state as object, entry)
    return entry
  }
  return {
    start: part.start,
    step: (settings, state, input, isRepeated) => {
      const { text, number } = known(state)
      const inputText = textOf(input)
      const key = `${settings.self} ${number} ${inputText}`
      if (isRepeated !== true && answers.has(key)) return answers.get(key)
      const answer = part.step(settings, text, inputText)
      // An invalid answer ends the campaign.
      if (!isObject(answer) || isRepeated === true) return answer
      if (answers.size >= answersMax) {
        answers.clear()
        numbers.clear()
      }
      answers.set(key, answer)
      return answer
    },
  }
}
