/** Explains and prints a counterexample, in the same way for every engine. */
import { join, relative } from "node:path"
import type { RunResult } from "../../../packages/tla/report/run-result.ts"
import { dataOf } from "../../../packages/tla/report/value-text.ts"
import { counted } from "../../base/plural.ts"
import type { Job } from "../engines/engine.ts"
import { causeText, violatedIn } from "../spec/cause.ts"
import { configurationText } from "../spec/configuration.ts"
import { modulesOf } from "../spec/dependencies.ts"
import { loadFiles, TlaError } from "../../../packages/tla/src/index.ts"
import { weakPropertiesOf } from "../../../packages/tla/report/weak-properties.ts"
import { traceStory } from "../spec/story.ts"
import { counterLimitIn, shortValues } from "../spec/short-values.ts"
import { evidenceOf } from "../../../packages/tla/report/evidence.ts"
import { violationsOf } from "../../page/manual.ts"
import { withDeviation } from "../report/deviation.ts"
import { evidenceLines } from "../report/evidence.ts"
import { reportLines, type Style, testedBy } from "../report/layout.ts"
import { endLines, focused } from "../report/story.ts"
import { deviationOf, shortened, type SpecDeviation } from "./deviation.ts"
import { type Standstill, standstillLines, standstillOf } from "./standstill.ts"
import { specFolder } from "../spec/files.ts"
import { variableTerms } from "../spec/variable-terms.ts"

/** A result with the first effect of its mutant, and the reason why its run makes no progress. */
export type Explained = RunResult & { readonly deviation?: SpecDeviation | undefined; readonly standstill?: Standstill }

const filesOf = ({ specDirectory, model, library, configText, moduleTexts }: Job) => ({
  module: join(specDirectory, model.spec),
  configText: configText ?? configurationText(join(specDirectory, model.config)),
  moduleTexts,
  searchPath: library.map((folder) => join(specDirectory, folder)),
})

/**
 * TLC reports neither the parameters of actions nor the false part of a formula, and no search names the action inside a wrapper. The embedded
 * engine finds them in the states.
 */
export const explained = async (job: Job, result: RunResult): Promise<Explained> => {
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
    const isEndless = data.length < trace.length
    const run = { ...result, trace, deviation: await deviationOf(spec, filesOf(job), job.model.mutant, trace, data) }
    if (isEndless || result.property === "Deadlock")
      return { cause: null, ...run, standstill: standstillOf(spec, result.property, trace, data) }
    if (result.property === null) return { cause: null, ...run }
    const violated = violatedIn(spec, result.property, data)
    return { ...run, cause: result.cause ?? spec.causeOf(violated), evidence: evidenceOf(spec, violated) }
  } catch (error) {
    // The counterexample is still valid if only TLC can evaluate the model.
    if (error instanceof TlaError) return result
    throw error
  }
}

/** TLC does not warn of a property that it has hardly checked, but the embedded engine does when it loads the model. */
export const withWarnings = async (job: Job, result: RunResult): Promise<RunResult> => {
  try {
    return { ...result, warnings: weakPropertiesOf(await loadFiles(filesOf(job))) }
  } catch (error) {
    if (error instanceof TlaError) return result
    throw error
  }
}

/** `command` repeats the check. */
export const counterexampleLines = (job: Job, result: Explained, command: string, style: Style): readonly string[] => {
  const { trace, cause, evidence, detail, property, deviation, standstill } = result
  const { module, searchPath, configText } = filesOf(job)
  const modules = [...modulesOf(module, searchPath).values()]
  const short = shortValues(trace, counterLimitIn(modules, configText))
  const story = withDeviation(
    traceStory(trace, short, variableTerms(modules), standstill?.closing),
    deviation && shortened(deviation, short),
  )
  const stall = standstill === undefined ? [] : standstillLines(standstill, short)
  const values = evidence == null ? [...causeText(cause), ...stall, ...endLines(story)] : evidenceLines(evidence, short)
  // A refinement reads all variables, so those of its last step say more.
  const variables = evidence?.refinement == null ? evidence?.variables.map(({ text }) => text) : story.rows.at(-1)?.touches
  // The search is breadth-first, so only a counterexample with a loop can be longer than necessary.
  const length = ` The ${trace.at(-1)?.loop === undefined ? "shortest " : ""}run has ${counted(story.rows.length, "step")}.`
  const report = {
    property: property ?? "a temporal property",
    by: testedBy(job.model),
    // In the modules of another manifest, the same name can have another meaning.
    sentence: relative(specFolder, job.specDirectory) === "" ? violationsOf([property ?? ""], job.model.module)[0]?.guarantee : undefined,
    values,
    about: [`Module ${job.model.module}: ${job.model.bounds}. ${detail ?? ""}${story.rows.length === 0 ? "" : length}`],
    diagram: focused(story, values, variables),
    command,
  }
  return ["", ...reportLines(report, style)]
}
