/** The text of a counterexample, in the form that TLC prints. */
import type { SourceLocation } from "../../src/error.ts"
import type { CheckResult, TraceStep } from "../../src/explore/result.ts"
import { codes, severities, type Printer } from "./message.ts"
import { valueLines } from "./value-layout.ts"

/** The name of the module in a file. */
export const moduleOf = (at: SourceLocation): string => at.file.replace(/^.*[\\/]/, "").replace(/\.tla$/, "")

/** `line 4, col 9 to line 4, col 13 of module M`, as TLC writes a location. Its columns include the last character. */
export const locationText = (at: SourceLocation): string =>
  `line ${at.line}, col ${at.column} to line ${at.endLine}, col ${at.endColumn - 1} of module ${moduleOf(at)}`

/** `line 4, column 9 to line 4, column 13 in M`, which the extension of VS Code turns into a link. */
export const linkText = (at: SourceLocation): string =>
  `line ${at.line}, column ${at.column} to line ${at.endLine}, column ${at.endColumn - 1} in ${moduleOf(at)}`

/** The name of an action with its parameters, such as `Receive(s1,2)`. */
export const actionText = ({ action, parameters }: Pick<TraceStep, "action" | "parameters">): string =>
  `${action ?? "Action"}${parameters.length === 0 ? "" : `(${parameters.map(({ value }) => value).join(",")})`}`

/** The action of a step with its location, in angle brackets. */
export const headingOf = (step: NonNullable<CheckResult["loopStep"]>): string => {
  if (step.action === null) return "<Initial predicate>"
  return `<${actionText(step)}${step.at === null ? "" : ` ${locationText(step.at)}`}>`
}

/** The variables of a state, one below the other. `strong` emphasizes the lines of the variables in `changed`. */
export const stateText = (
  state: readonly (readonly [name: string, text: string])[],
  printer: Pick<Printer, "strong" | "width">,
  changed: ReadonlySet<string> = new Set(),
): string =>
  state
    .map(([name, text]) => {
      const start = `${state.length === 1 ? "" : "/\\ "}${name} = `
      const [first = "", ...rest] = valueLines(text, printer.width - start.length)
      const lines = [`${start}${first}`, ...rest.map((line) => `${" ".repeat(start.length)}${line}`)]
      return (changed.has(name) ? lines.map((line) => printer.strong(line)) : lines).join("\n")
    })
    .join("\n")

const shownState = (
  step: TraceStep,
  previous: TraceStep | undefined,
  showsDifferences: boolean,
): readonly (readonly [string, string])[] => {
  const all = [...step.state].map(([name, { text }]) => [name, text] as const)
  return showsDifferences && previous !== undefined ? all.filter(([name, text]) => previous.state.get(name)?.text !== text) : all
}

/** The outcome of a search or a simulation, with its counterexample. */
export type Finding = Pick<CheckResult, "outcome" | "trace" | "loopsTo" | "loopStep">

/** Prints the states of a counterexample. */
export const printTrace = (
  { trace, loopsTo, loopStep }: Omit<Finding, "outcome">,
  printer: Printer,
  options: { readonly showsDifferences: boolean },
): void => {
  const label = printer.isTool ? "" : "State "
  const print = (code: number, text: string): void => printer.message(code, text, severities.state)
  trace.forEach((step, index) => {
    const previous = trace[index - 1]
    const state = shownState(step, previous, options.showsDifferences)
    const changed = new Set(
      previous === undefined ? [] : state.flatMap(([name, text]) => (previous.state.get(name)?.text === text ? [] : [name])),
    )
    print(codes.state, `${label}${index + 1}: ${printer.strong(headingOf(step))}\n${stateText(state, printer, changed)}\n`)
  })
  if (loopsTo === null) return
  if (loopsTo === trace.length - 1) return print(codes.stuttering, `${label}${trace.length + 1}: Stuttering`)
  const heading = loopStep === null ? "" : headingOf(loopStep)
  print(codes.backToState, printer.isTool ? `${loopsTo + 1}: Back to state: ${heading}\n` : `Back to state ${loopsTo + 1}: ${heading}\n`)
}
