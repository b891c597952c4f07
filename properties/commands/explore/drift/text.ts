/** Prints a drift: the run that code and specification share, and then their results side by side. */
import { differences } from "../../../../packages/tla/report/value-text.ts"
import { dataText, type PlainState } from "../../../../packages/tla/src/index.ts"
import { wrapped } from "../../../../packages/viewer/lines.ts"
import { runText } from "../../../../src/cli/spec/run-text.ts"
import { shortValues } from "../../../../src/cli/spec/short-values.ts"
import type { Drift } from "./compare.ts"

const textsOf = (state: PlainState) => Object.entries(state).map(([variable, value]) => [variable, dataText(value)] as const)

const sideBySide = (rows: readonly (readonly [string, string, string])[], width: number): readonly string[] => {
  const names = Math.max(...rows.map(([name]) => name.length))
  const cells = rows.map(([name, ...sides]) => [[name], ...sides.map((text) => wrapped("", text, (width - names - 8) / 2))])
  const middle = Math.max(...cells.flatMap(([, left = []]) => left.map(({ length }) => length)))
  return cells.flatMap(([name = [], left = [], right = []]) =>
    Array.from({ length: Math.max(left.length, right.length) }, (_, at) =>
      `  ${(name[at] ?? "").padEnd(names)} │ ${(left[at] ?? "").padEnd(middle)} │ ${right[at] ?? ""}`.trimEnd(),
    ),
  )
}

/** Empty if there is no drift. */
export const driftText = (drift: Drift | undefined, width = 120): string => {
  if (drift === undefined) return ""
  const { run, step, code, specification } = drift
  const trace = run.map((one) => ({ ...one, state: textsOf(one.state) }))
  const results = [code, specification].map((state = {}) => ({ action: step, parameters: [], state: textsOf(state) }))
  const short = shortValues([...trace, ...results], true)
  const hasBoth = code !== undefined && specification !== undefined
  const side = code === undefined ? "specification" : "code"
  const left = new Map(hasBoth ? textsOf(specification) : trace.at(-1)?.state)
  const rows = textsOf(code ?? specification ?? {})
    .flatMap(([variable, text]) => differences(variable, left.get(variable) ?? "", text))
    .map(({ path, before, after }) => [path, short(before), short(after)] as const)
  return [
    ...(run.length === 0 ? [] : [...runText(trace, short, width), ""]),
    `Step ${run.length}, ${step}, ${hasBoth ? "has different results" : `has this result only in the ${side}`}:`,
    ...(rows.length === 0
      ? ["  no variable changes"]
      : sideBySide([hasBoth ? ["", "specification", "code"] : ["", "before", side], ...rows], width)),
  ].join("\n")
}
