// The public entry of the checker, and the library `zoocheck/tla`: checks, simulates and evaluates specifications, and compares recorded traces with them.
import { dirname, resolve } from "node:path"
import { performance } from "node:perf_hooks"
import { parseConfig } from "./config.ts"
import { TlaError } from "./error.ts"
import { Workspace, type Evaluation } from "./evaluation/workspace.ts"
import type { Cause } from "./explanation/cause.ts"
import type { CheckOptions, CheckResult } from "./explore/result.ts"
import { configSource, failedCheck, loadFiles, loadGrammar, moduleFinder, readSource, type SpecFiles } from "./files.ts"
import { nodeHost } from "./host.ts"
import { findModel } from "./model-files.ts"
import type { SimulationOptions, SimulationResult } from "./simulation/simulation.ts"
import type { Spec } from "./spec.ts"
import { ObservationError } from "./trace-check/observation.ts"
import type { Rejection, TraceOptions } from "./trace-check/trace-checker.ts"

export { formatLocation, TlaError } from "./error.ts"
export type { EvaluationFrame, SourceLocation, TlaErrorKind } from "./error.ts"
export type { Evaluation } from "./evaluation/workspace.ts"
export type { Cause, NamedValue } from "./explanation/cause.ts"
export type {
  ActionCoverage,
  CheckOptions,
  CheckOutcome,
  CheckProgress,
  CheckResult,
  Parameter,
  TraceStep,
  Transition,
  ValueView,
} from "./explore/result.ts"
export type { SpecFiles } from "./files.ts"
export { toItf } from "./formats/itf.ts"
export type { ItfTrace } from "./formats/itf.ts"
export type { ConstantValues } from "./model/binding.ts"
export { Oracle } from "./oracle.ts"
export type { GraphEdge, NativeState, PlainState, StateGraph, Successor } from "./oracle.ts"
export type { SimulationOptions, SimulationProgress, SimulationResult } from "./simulation/simulation.ts"
export { Spec } from "./spec.ts"
export type { Difference } from "./trace-check/comparison.ts"
export { ObservationError } from "./trace-check/observation.ts"
export { TraceChecker } from "./trace-check/trace-checker.ts"
export type { NearestStep, Rejection, TraceOptions } from "./trace-check/trace-checker.ts"
export type { PlainData } from "./value/plain.ts"

// For programs that judge their own states with a specification, or that have modules and configurations as texts.
export { parseConfig } from "./config.ts"
export type { Config } from "./config.ts"
export { causeLines } from "./explanation/cause-text.ts"
export { checkFiles, loadFiles, loadGrammar, moduleFinder } from "./files.ts"
export type { ExplainedResult } from "./files.ts"
export { dataText } from "./formats/data-text.ts"
export { Inspector } from "./inspector.ts"
export type { Fetch, Finding, Inspection, Read } from "./inspector.ts"
export { loadSource, loadSpec } from "./spec.ts"
export type { ReplacementChecks, SpecInput } from "./spec.ts"

/** A specification: the path of its module, or an object with further files. The default configuration is `Spec.cfg` beside `Spec.tla`. */
export type Specification = string | SpecFiles

const filesOf = (specification: Specification): SpecFiles => {
  const files = typeof specification === "string" ? { module: specification } : specification
  if (files.configText !== undefined) return { ...files, module: findModel(files.module, null).module }
  const { module, config } = findModel(files.module, files.config ?? null)
  return { ...files, module, ...(config === null ? {} : { config }) }
}

/**
 * Loads a specification. Its methods check, evaluate and simulate it repeatedly without parsing it again.
 *
 * @throws TlaError if a file is missing or wrong
 */
export const load = async (specification: Specification): Promise<Spec> => loadFiles(filesOf(specification))

/** The result of `check`. `cause` is the part of the violated formula that is false; null if it is unknown. */
export type Checked = CheckResult & { readonly cause: Cause | null }

/**
 * Checks all states of a specification. An error in the specification is not thrown, but returned as the outcome `Failed`. The search blocks the
 * thread; use a worker if the thread has other work.
 */
export const check = async (specification: Specification, options: CheckOptions = {}): Promise<Checked> => {
  try {
    const spec = await load(specification)
    const result = spec.check({ nowMs: () => performance.now(), ...options })
    return { ...result, cause: spec.causeOf(result) }
  } catch (error) {
    if (!(error instanceof TlaError)) throw error
    return { ...failedCheck(error), cause: null }
  }
}

const usualBehaviours = 1000
const usualDepth = 100

/** Checks random behaviours of a specification: by default 1,000 with up to 100 steps, which are the same in each call. */
export const simulate = async (specification: Specification, options: Partial<SimulationOptions> = {}): Promise<SimulationResult> => {
  const spec = await load(specification)
  return spec.simulate({ seed: "1", depth: usualDepth, maxBehaviours: usualBehaviours, nowMs: () => performance.now(), ...options })
}

/**
 * Evaluates an expression, which can use the definitions of a specification.
 *
 * @throws TlaError if the expression is wrong or has no value
 */
export const evaluate = async (expression: string, specification?: Specification): Promise<Evaluation> => {
  await loadGrammar()
  if (specification === undefined) return new Workspace(null, { host: nodeHost }).evaluate(expression)
  const files = filesOf(specification)
  const { module, searchPath = [] } = files
  const base = {
    module: readSource(module),
    find: moduleFinder([dirname(resolve(module)), ...searchPath]),
    config: parseConfig(configSource(files)),
  }
  return new Workspace(base, { host: nodeHost }).evaluate(expression)
}

/** The result of `checkTrace`. `line` is the number of the first line that the specification does not allow, beginning with 1. */
export type TraceResult =
  | { readonly isAllowed: true; readonly lines: number }
  | { readonly isAllowed: false; readonly line: number; readonly rejection: Rejection }

/**
 * Checks that a recorded trace of a program is a behaviour of a specification. Each line is an object with the keys `action`, `parameters` and
 * `state`, all of which are optional, or an object with variables.
 *
 * @throws ObservationError if a line has another form
 */
export const checkTrace = async (
  specification: Specification,
  lines: Iterable<unknown> | AsyncIterable<unknown>,
  options: TraceOptions = {},
): Promise<TraceResult> => {
  const checker = (await load(specification)).traceChecker(options)
  let line = 0
  for await (const data of lines) {
    line++
    try {
      const rejection = checker.next(data)
      if (rejection !== null) return { isAllowed: false, line, rejection }
    } catch (error) {
      throw error instanceof ObservationError ? new ObservationError(`line ${line}: ${error.message}`) : error
    }
  }
  return { isAllowed: true, lines: line }
}
