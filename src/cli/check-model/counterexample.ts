/** Explains and prints a counterexample, in the same way for every engine. */
import { join } from "node:path"
import type { RunResult } from "../../../packages/tla/report/run-result.ts"
import { dataOf } from "../../../packages/tla/report/value-text.ts"
import { counted } from "../../base/plural.ts"
import type { Job } from "../engines/engine.ts"
import { causeIn, causeText } from "../spec/cause.ts"
import { configurationText } from "../spec/configuration.ts"
import { modulesOf } from "../spec/dependencies.ts"
import { loadFiles, type NamedValue, TlaError } from "../../../packages/tla/src/index.ts"
import { runText } from "../spec/run-text.ts"
import { packsZxids, shortValues } from "../spec/short-values.ts"
import { labelOf } from "./judge.ts"

const filesOf = ({ specDirectory, model, library }: Job) => ({
  module: join(specDirectory, model.spec),
  configText: configurationText(join(specDirectory, model.config)),
  searchPath: library.map((folder) => join(specDirectory, folder)),
})

/**
 * TLC reports neither the parameters of actions nor the false part of a formula, and no search names the action inside a wrapper. The embedded
 * engine finds them in the states.
 */
export const explained = async (job: Job, result: RunResult): Promise<RunResult> => {
  if (result.trace.length === 0) return result
  try {
    const spec = await loadFiles(filesOf(job))
    const data = result.trace
      .filter(({ loop }) => loop === undefined)
      .map(({ state }) => Object.fromEntries(state.map(([variable, text]) => [variable, dataOf(text)])))
    const states = data.map((state) => spec.oracle.state(state))
    const trace = result.trace.map((step, at) => {
      const [from, to] = [states[at - 1], states[at]]
      if (from === undefined || to === undefined) return step
      const possible = result.cause === undefined ? spec.oracle.stepsBetween(from, to) : []
      const outer = possible.find((one) => one.action === step.action) ?? possible[0] ?? step
      const { action, parameters } = spec.oracle.innerAction(outer.action ?? "", from, to) ?? outer
      return { ...step, action, parameters }
    })
    if (result.cause !== undefined) return { ...result, trace }
    const { property } = result
    return { ...result, trace, cause: property === null || data.length < trace.length ? null : causeIn(spec, property, data) }
  } catch (error) {
    // The counterexample is still valid if only TLC can evaluate the model.
    if (error instanceof TlaError) return result
    throw error
  }
}

/** `command` repeats the check. */
export const counterexampleLines = (job: Job, { trace, cause, detail }: RunResult, command: string, width: number): readonly string[] => {
  const { module, searchPath, configText } = filesOf(job)
  const short = shortValues(trace, packsZxids([...modulesOf(module, searchPath).values()], configText))
  const shortened = (named: readonly NamedValue[]) => named.map(({ text, value }) => ({ text, value: short(value) }))
  const states = trace.filter((step) => step.loop === undefined).length
  // The search is breadth-first, so only a counterexample with a loop can be longer than necessary.
  const length = `${states === trace.length ? "The shortest" : "The"} counterexample has ${counted(states, "state")}`
  return [
    "",
    `${labelOf(job)}: ${detail ?? "violated"}`,
    ...(states === 0 ? [] : [`${length}. Bounds: ${job.model.bounds}.`, "", ...runText(trace, short, width)]),
    ...(cause == null ? [] : ["", ...causeText({ ...cause, bindings: shortened(cause.bindings), values: shortened(cause.values) })]),
    "",
    "To reproduce:",
    `  ${command}`,
  ]
}
