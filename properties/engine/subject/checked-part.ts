/**
 * Calls a part of a subject, and checks its answers: their form, the servers that they name, and that the same input has the same answer. A
 * fault ends with a SubjectError, which names the call.
 */
import { resolve } from "node:path"
import { pathToFileURL } from "node:url"
import { isObject } from "effect/Predicate"
import type { Ensemble, ServerId } from "../../../src/base/ensemble.ts"
import { createCheck, type Mismatch } from "../../../src/platform/mismatch.ts"
import type { LogLineOutput } from "../../../src/protocol/log-part.ts"
import type { Answer, Declared, PartName } from "../../../src/protocol/subject.ts"
import { ProgramEnded, ProgramFailure } from "./conversation.ts"
import { shapes } from "./shapes.ts"
import { SubjectCrash, SubjectError } from "./subject-error.ts"

/** The settings that every part has. */
export type PartSettings = { readonly ensemble: Ensemble; readonly self: ServerId }

/** A part as simulated ensembles call it. `State` has the visible fields, and the subject's own fields, which only the subject reads. */
export type CheckedPart = {
  readonly declared: Required<Declared>
  readonly start: <State, Output>(settings: PartSettings, recovered?: unknown) => Answer<State, Output>
  readonly step: <State, Output>(settings: PartSettings, state: State, input: unknown) => Answer<State, Output>
}

/** The calls of a part without checks: a module's functions, or requests to a program. The answers can be any values. */
export type RawPart = {
  readonly start: (settings: PartSettings, recovered: unknown) => unknown
  /** `isRepeated` is true for the second of two equal calls, whose answers are compared. */
  readonly step: (settings: PartSettings, state: unknown, input: unknown, isRepeated?: boolean) => unknown
}

/**
 * The first calls, and then one of this many, are repeated and must have the same answer. They are rarer if a program has to take all its steps
 * again.
 */
const repeatedAtFirst = 64
const repeatedEvery = { often: 64, rarely: 4096 }

/** A name that an error message can show. Maps have no JSON form. */
const textOf = (value: unknown): string =>
  JSON.stringify(value, (_, inner: unknown) => (inner instanceof Map ? [...inner] : typeof inner === "bigint" ? `${inner}` : inner)) ?? ""

export const isLogLine = (output: unknown): output is LogLineOutput => isObject(output) && output["_tag"] === "Log"

/** The part of an answer that must repeat. Log lines may differ, because they can contain times and addresses. */
export const withoutLogLines = (answer: unknown): unknown =>
  isObject(answer) && Array.isArray(answer["outputs"]) && answer["outputs"].some(isLogLine)
    ? { ...answer, outputs: answer["outputs"].filter((output) => !isLogLine(output)) }
    : answer

/** An error with its stack up to the functions of the subject, without those of zoocheck. */
const errorText = (file: string, error: unknown): string => {
  if (!(error instanceof Error)) return String(error)
  const lines = error.stack?.split("\n") ?? []
  const last = lines.findLastIndex((line) => line.includes(pathToFileURL(resolve(file)).href))
  return last === -1 ? `${error.name}: ${error.message}` : lines.slice(0, last + 1).join("\n")
}

const shown = (value: unknown): string => {
  const text = value === undefined ? "missing" : (JSON.stringify(value) ?? typeof value)
  return text.length > 80 ? `${text.slice(0, 80)}…` : text
}

/** Describes a mismatch in a value of the answer, as in "outputs[0].to is missing, but an integer is expected". */
const mismatchText = (name: string, { path, value, expected }: Mismatch): string => {
  const keys = path.map((key) => (typeof key === "number" ? `[${key}]` : `.${String(key)}`))
  return `${name}${keys.join("")} is ${shown(value)}, but ${expected} is expected`
}

/** Creates the check of a part's answers, which returns the first problem. */
const createAnswerCheck = (part: PartName): ((answer: unknown, ensemble: Ensemble) => string | undefined) => {
  const [checkState, checkOutput] = [createCheck(shapes[part].state), createCheck(shapes[part].output)]
  return (answer, { positions }) => {
    if (!isObject(answer)) return mismatchText("the answer", { path: [], value: answer, expected: "an object with state and outputs" })
    const { state, outputs } = answer
    if (!Array.isArray(outputs)) return mismatchText("outputs", { path: [], value: outputs, expected: "a list" })
    const inState = checkState(state)
    if (inState !== undefined) return mismatchText("state", inState)
    for (let at = 0; at < outputs.length; at++) {
      const output = outputs[at] as Readonly<Record<string, unknown>>
      const inOutput = checkOutput(output)
      if (inOutput !== undefined) return mismatchText(`outputs[${at}]`, inOutput)
      for (const id of [output["to"], output["learner"]])
        if (id !== undefined && !positions.has(id as ServerId))
          return `outputs[${at}] names server ${textOf(id)}, which is not a member of the ensemble`
    }
    return undefined
  }
}

/** Adds the checks to the calls of a part. `file` is the name of the subject in messages, and `causeOf` can replace the description of a problem. */
export const checkedPart = (
  file: string,
  part: PartName,
  raw: RawPart,
  declared: Required<Declared>,
  repeats: keyof typeof repeatedEvery = "often",
  causeOf = (problem: string): string => problem,
): CheckedPart => {
  const problemIn = createAnswerCheck(part)
  let calls = 0

  const call = (settings: PartSettings, input: unknown, given: unknown, run: (isRepeated: boolean) => unknown): Answer<never, never> => {
    const refuse = (problem: string): never => {
      throw new SubjectError(file, causeOf(problem), { part, server: settings.self, input })
    }
    const answered = (isSecond = false): unknown => {
      try {
        return run(isSecond)
      } catch (error) {
        if (error instanceof ProgramFailure && !(error instanceof ProgramEnded)) return refuse(error.message)
        const problem = error instanceof ProgramEnded ? error.message : `threw an error: ${errorText(file, error)}`
        throw new SubjectCrash(file, causeOf(problem), { part, server: settings.self, input })
      }
    }
    calls += 1
    const isRepeated = calls <= repeatedAtFirst || calls % repeatedEvery[repeats] === 0
    const before = isRepeated ? textOf([given, input]) : ""
    const answer = answered()
    const problem = problemIn(answer, settings.ensemble)
    if (problem !== undefined) refuse(`invalid answer: ${problem}`)
    if (!isRepeated) return answer as Answer<never, never>
    const first = textOf(withoutLogLines(answer))
    if (textOf([given, input]) !== before) refuse("has changed its arguments; it must return a new state")
    const second = textOf(withoutLogLines(answered(true)))
    if (second !== first) refuse(`answers differently to the same input\n  first:  ${first}\n  second: ${second}`)
    return answer as Answer<never, never>
  }

  return {
    declared,
    start: (settings, recovered) => call(settings, undefined, recovered, () => raw.start(settings, recovered)),
    step: (settings, state, input) => call(settings, input, state, (isSecond) => raw.step(settings, state, input, isSecond)),
  }
}
