/**
 * The thread that runs the embedded engine. The search is synchronous, so a thread checks one model after the other. Its messages contain
 * only plain data, because an instance of a class loses its methods when it is sent to another thread.
 */
import { parentPort } from "node:worker_threads"
import type { ChangedLines } from "../../../packages/tla/report/changed-expressions.ts"
import { type Progress, type RunResult, withoutSearch } from "../../../packages/tla/report/run-result.ts"
import { actionUses } from "../../../packages/tla/report/action-uses.ts"
import { reportedOutcome } from "../../../packages/tla/report/early-end.ts"
import type { CheckOptions, CheckOutcome, ExplainedResult } from "../../../packages/tla/src/index.ts"

/** A message to the thread: one model to check. */
export type EmbeddedInput = {
  /** The URL of the module that exports `checkFiles`. */
  readonly evaluator: string
  readonly module: string
  readonly config: string
  readonly configText: string | undefined
  readonly moduleTexts: Readonly<Record<string, string>> | undefined
  readonly changedLines: ChangedLines | undefined
  readonly isGraphOnly: boolean
  readonly searchPath: readonly string[]
  readonly maxStates: number | null
  readonly maxSeconds: number | null
  readonly maxMemoryBytes: number
  readonly isExplained: boolean
}

/** A message of the thread. For each model, the thread sends any number of progress messages, then one result. */
export type EmbeddedMessage =
  | { readonly _tag: "Progress"; readonly progress: Progress }
  /** `isReusable` is false if the thread still uses so much memory that the next model could reach the memory limit early. */
  | { readonly _tag: "Result"; readonly result: RunResult; readonly isReusable: boolean }

/** A thread checks another model only if it uses less than this share of its memory limit. */
const reusableMemoryShare = 0.25

type Evaluator = {
  readonly checkFiles: (
    input: Pick<EmbeddedInput, "module" | "config" | "configText" | "searchPath">,
    options: CheckOptions,
    isExplained: boolean,
  ) => Promise<ExplainedResult>
}

type VerdictDetails = Pick<RunResult, "verdict" | "property" | "detail">

const violated = (property: string, detail: string): VerdictDetails => ({ verdict: "violated", property, detail })

const detailsOf = (outcome: CheckOutcome): VerdictDetails => {
  switch (outcome._tag) {
    case "Holds":
      return { verdict: "holds", property: null, detail: null }
    case "InvariantViolated":
      return violated(outcome.name, `Invariant ${outcome.name} is violated.`)
    case "PropertyViolated":
      return violated(outcome.name, `Property ${outcome.name} is violated.`)
    case "PostconditionViolated":
      return violated(outcome.name, `Postcondition ${outcome.name} is violated.`)
    case "AssumptionViolated":
      return violated("Assumption", `${outcome.at.file}:${outcome.at.line}:${outcome.at.column}: an assumption is false.`)
    case "Deadlock":
      return violated("Deadlock", "Deadlock reached.")
    case "Failed":
      return { verdict: "error", property: null, detail: outcome.error.format() }
    case "NotFinished":
      return { verdict: "not finished", property: null, detail: outcome.reason }
  }
}

const resultOf = (check: ExplainedResult): RunResult => {
  const finding = detailsOf(reportedOutcome(check))
  const states = check.trace.map((step) => ({
    action: step.action,
    parameters: step.parameters.map(({ name, value }) => ({ name, value })),
    state: [...step.state].map(([variable, value]) => [variable, value.text] as const),
  }))
  return {
    ...finding,
    distinct: check.distinct,
    generated: check.generated,
    diameter: finding.verdict === "violated" && states.length > 0 ? states.length : check.diameter,
    seconds: check.seconds,
    warnings: [...check.warnings],
    actions: actionUses(check.coverage),
    ...(check.cause === undefined ? {} : { cause: check.cause }),
    trace:
      check.loopsTo === null ? states : [...states, { action: null, parameters: [], state: [], loop: loopText(check.loopsTo, states) }],
  }
}

/** Describes the endless end of a counterexample. Its last state is followed by the state `loopsTo`. */
const loopText = (loopsTo: number, states: readonly unknown[]): string =>
  loopsTo === states.length - 1 ? "stutters for ever" : `back to step ${loopsTo}`

/** The text of an error: the result of its method `format` if it has one, otherwise its stack. */
const errorText = (error: unknown): string => {
  if (!(error instanceof Error)) return String(error)
  const format = (error as { readonly format?: unknown }).format
  return typeof format === "function" ? String(format.call(error)) : (error.stack ?? error.message)
}

const send = (message: EmbeddedMessage): void => parentPort?.postMessage(message)

/** Memory of this thread. The resident size of the process would include the other threads. */
const threadMemoryBytes = (): number => {
  const { heapUsed, external } = process.memoryUsage()
  return heapUsed + external
}

const run = async (input: EmbeddedInput): Promise<RunResult> => {
  const { module, config, configText, moduleTexts, searchPath, changedLines } = input
  const files = {
    module,
    config,
    configText,
    moduleTexts,
    searchPath,
    ...(input.isGraphOnly && { checks: { invariants: [], properties: [] } }),
  }
  const options: CheckOptions = {
    ...(input.maxStates === null ? {} : { maxStates: input.maxStates }),
    ...(input.maxSeconds === null ? {} : { maxSeconds: input.maxSeconds }),
    nowMs: () => performance.now(),
    maxMemoryBytes: input.maxMemoryBytes,
    memoryBytes: threadMemoryBytes,
    progressEveryMs: 200,
    onProgress: ({ generated, distinct, queue, depth }) => send({ _tag: "Progress", progress: { generated, distinct, queue, depth } }),
  }
  if (changedLines !== undefined) {
    const { checkEdit } = await import("../../../packages/tla/report/edit-check.ts")
    const check = await checkEdit(files, options, changedLines)
    return { ...resultOf(check), edit: check.edit }
  }
  const evaluator = (await import(input.evaluator)) as Evaluator
  return resultOf(await evaluator.checkFiles(files, options, input.isExplained))
}

parentPort?.on("message", (input: EmbeddedInput) => {
  const since = performance.now()
  void run(input)
    .catch((error: unknown): RunResult => ({ ...withoutSearch("error", errorText(error)), seconds: (performance.now() - since) / 1000 }))
    .then((result) => send({ _tag: "Result", result, isReusable: threadMemoryBytes() < input.maxMemoryBytes * reusableMemoryShare }))
})
