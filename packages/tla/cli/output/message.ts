/**
 * TLC's numbered messages. Editors and scripts recognise them by their numbers and wording. The option `-tool` prints the numbers; otherwise
 * only the texts are printed.
 */
import type { Output } from "./stream.ts"

/** The numbers of TLC's class `tlc2.output.EC`. */
export const codes = {
  general: 1000,
  outOfMemory: 1001,
  stackOverflow: 1005,
  wrongArguments: 1102,
  incompleteInitialState: 2102,
  nestedExpression: 2103,
  assumptionFalse: 2104,
  assumptionFailed: 2105,
  invariantViolatedInitially: 2107,
  propertyViolatedInitially: 2108,
  unassignedVariable: 2109,
  invariantViolated: 2110,
  invariantFailed: 2111,
  stepPropertyViolated: 2112,
  deadlock: 2114,
  temporalPropertyViolated: 2116,
  behaviour: 2121,
  backToState: 2122,
  assertionFailed: 2132,
  starting: 2185,
  finished: 2186,
  searching: 2187,
  simulating: 2188,
  computingInitialStates: 2189,
  initialStates: 2190,
  initialStatesPlural: 2191,
  checkingLiveness: 2192,
  success: 2193,
  checkpoint: 2196,
  recovery: 2197,
  depth: 2194,
  counts: 2199,
  progress: 2200,
  coverageStart: 2201,
  coverageEnd: 2202,
  simulationProgress: 2209,
  simulationCounts: 2210,
  state: 2217,
  stuttering: 2218,
  parsed: 2219,
  parsing: 2220,
  configuration: 2229,
  version: 2262,
  counterexample: 2264,
  actionCoverage: 2772,
  initialCoverage: 2773,
  parsingFailed: 3002,
  configurationFile: 5001,
} as const

/** The severities of TLC: information, error, warning, and a state of a counterexample. */
export const severities = { information: 0, error: 1, warning: 3, state: 4 } as const
export type Severity = (typeof severities)[keyof typeof severities]

/** Prints the report of a check. */
export type Printer = {
  readonly message: (code: number, text: string, severity?: Severity) => void
  /** Prints a line outside of the messages, such as the output of `PrintT`. */
  readonly line: (text: string) => void
  /** Shows the progress in the last line of a terminal. An empty text removes it. Does nothing if the output is no terminal. */
  readonly status: (text: string) => void
  readonly hasStatus: boolean
  readonly isTool: boolean
  /** Emphasizes a text on a terminal. */
  readonly strong: (text: string) => string
  /** The width for the values of variables. */
  readonly width: number
}

/** The width of values outside of a terminal, as in TLC. */
const usualWidth = 80

/** Prints each message between two lines with its number. */
const toolPrinter = (output: Output): Printer => ({
  isTool: true,
  width: usualWidth,
  strong: (text) => text,
  status: () => undefined,
  hasStatus: false,
  line: (text) => output.write(`${text}\n`),
  message: (code, text, severity = severities.information) =>
    output.write(`@!@!@STARTMSG ${code}:${severity} @!@!@\n${text}\n@!@!@ENDMSG ${code} @!@!@\n`),
})

const escape = "\u001B["

/** Messages that only matter to editors. */
const silentOutsideOfTools: ReadonlySet<number> = new Set([
  codes.version,
  codes.searching,
  codes.simulating,
  codes.parsing,
  codes.parsed,
  codes.starting,
  codes.computingInitialStates,
])

const textPrinter = (output: Output): Printer => {
  const styled = (style: string, text: string): string => (output.hasColours ? `${escape}${style}m${text}${escape}0m` : text)
  let isShown = false
  const write = (text: string): void => {
    output.write(`${isShown ? `\r${escape}K` : ""}${text}`)
    isShown = false
  }
  return {
    isTool: false,
    width: Math.max(usualWidth, output.columns ?? 0),
    strong: (text) => styled("1", text),
    status: (text) => {
      if (output.columns === null) return
      write(text.slice(0, output.columns - 1))
      isShown = text !== ""
    },
    hasStatus: output.columns !== null,
    line: (text) => write(`${text}\n`),
    message: (code, text, severity = severities.information) => {
      if (silentOutsideOfTools.has(code)) return
      const start =
        severity === severities.error
          ? `${styled("1;31", "Error:")} `
          : severity === severities.warning
            ? `${styled("1;33", "Warning:")} `
            : ""
      write(`${start}${text}\n`)
    },
  }
}

/** The printer for an output. */
export const printerTo = (output: Output, isTool: boolean): Printer => (isTool ? toolPrinter(output) : textPrinter(output))

/** A printer for a command whose result is data: shows only the progress, and the output of the specification. */
export const silentPrinter = (output: Output): Printer => ({ ...textPrinter(output), message: () => undefined })
