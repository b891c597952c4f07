/** Prints a drift: the different results of code and specification, and the run that they share. */
import { differences } from "../../../../packages/tla/report/value-text.ts"
import { dataText, type PlainState } from "../../../../packages/tla/src/index.ts"
import { shortValues, usualCounterLimit } from "../../../../src/cli/spec/short-values.ts"
import type { Drift } from "./compare.ts"
import { traceStory } from "../../../../src/cli/spec/story.ts"
import { reportLines, type Style, testedBy } from "../../../../src/cli/report/layout.ts"
import { focused } from "../../../../src/cli/report/story.ts"

const textsOf = (state: PlainState) => Object.entries(state).map(([variable, value]) => [variable, dataText(value)] as const)

/** Empty if there is no drift. */
export const driftText = (
  drift: Drift | undefined,
  { command = "", mutant }: { readonly command?: string; readonly mutant?: string | undefined } = {},
  style: Style = { verbose: false },
): string => {
  if (drift === undefined) return ""
  const { run, step, code, specification } = drift
  const trace = run.map((one) => ({ ...one, state: textsOf(one.state) }))
  const results = [code, specification].map((state = {}) => ({ action: step, parameters: [], state: textsOf(state) }))
  const short = shortValues([...trace, ...results], usualCounterLimit)
  const hasBoth = code !== undefined && specification !== undefined
  const side = code === undefined ? "specification" : "code"
  const left = new Map(hasBoth ? textsOf(specification) : trace.at(-1)?.state)
  const changes = textsOf(code ?? specification ?? {}).flatMap(([variable, text]) => differences(variable, left.get(variable) ?? "", text))
  const [one, other] = hasBoth ? ["specification", "code"] : ["before", side]
  const values = [
    `Step ${run.length}, ${step}, ${hasBoth ? "has different results" : `has this result only in the ${side}`}:`,
    ...changes.flatMap(({ path, before, after }) => [`  ${path}`, `    ${one}: ${short(before)}`, `    ${other}: ${short(after)}`]),
    ...(changes.length === 0 ? ["  no variable changes"] : []),
  ]
  const report = {
    property: "Next",
    by: testedBy({ mutant }),
    sentence: "Code and specification allow the same steps",
    values,
    about: run.length === 0 ? [] : ["The shortest run before that step:"],
    diagram: focused(
      traceStory(trace, short),
      values,
      changes.map(({ path }) => path.replace(/\W.*/, "")),
    ),
    command,
  }
  return reportLines(report, style).join("\n")
}
