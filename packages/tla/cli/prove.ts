/** Proves the theorems of a specification: the command `zoocheck tla -prove Spec.tla`. */
import { dirname, resolve } from "node:path"
import { formatLocation, TlaError } from "../src/error.ts"
import { loadGrammar, moduleFinder, readSource } from "../src/files.ts"
import { dataText } from "../src/formats/data-text.ts"
import { loadModules } from "../src/model/load.ts"
import type { CheckOutcome, TraceStep } from "../src/explore/result.ts"
import { findModule } from "../src/model-files.ts"
import { commentAbove } from "../src/prove/promise.ts"
import { prove, type Gap, type IdleAction, type Proof } from "../src/prove/prove.ts"
import type { Source } from "../src/syntax/ast.ts"
import { exitCodes, loadingExitCode } from "./exit-code.ts"
import type { CheckArguments } from "./options.ts"
import { errorJson } from "./output/json.ts"
import { codes, printerTo, severities, silentPrinter, type Printer } from "./output/message.ts"
import { resultPage } from "./output/page.ts"
import { errorText } from "./output/report.ts"
import { standardError, standardOutput } from "./output/stream.ts"
import { actionText, stateText } from "./output/trace-text.ts"
import { MissingSolver, startSolver } from "./solver.ts"

/** A gap in one sentence. */
const gapText = ({ step, conjunct, example }: Gap): string => {
  if (step === null) return `${conjunct.name} ${example === null ? "is not proved to follow" : "does not follow"} from the invariant`
  return example === null ? `${step.name} is not proved to preserve ${conjunct.name}` : `${step.name} can violate ${conjunct.name}`
}

const printGap = (gap: Gap, printer: Printer): void => {
  const { step, conjunct, example } = gap
  const places = [step === null ? null : { name: step.name, at: step.at }, conjunct]
  const lines = places.flatMap((place) => (place === null ? [] : [`  ${formatLocation(place.at)}: ${place.name}`]))
  printer.message(codes.invariantViolated, [`${gapText(gap)}.`, ...lines].join("\n"), severities.error)
  if (example === null) {
    printer.line("No counterexample was found with small constant sets. The proof may need another conjunct.\n")
    return
  }
  const { constants, trace } = example
  const textOf = ({ state }: TraceStep, isShown: (name: string) => boolean): string =>
    stateText(
      [...state].flatMap(([name, { text }]) => (isShown(name) ? [[name, text] as const] : [])),
      printer,
    )
  const [before, after] = trace.length === 1 && step !== null ? [undefined, trace[0]] : trace
  if (before !== undefined) {
    printer.line("This state satisfies the invariant. If it cannot be reached, the invariant needs a conjunct that excludes it.")
    printer.line(`${textOf(before, () => true)}\n`)
  }
  if (after !== undefined) {
    printer.line(`${printer.strong(actionText({ ...after, action: step?.name ?? null }))} leads to`)
    printer.line(`${textOf(after, (name) => before === undefined || after.changed.includes(name))}\n`)
  }
  const values = Object.entries(constants).map(([name, data]) => [name, dataText(data)] as const)
  printer.line(`The constants are\n${stateText(values, printer)}\n`)
}

const theoremForms =
  "Write Spec => []Inv with the same Spec in all theorems, or Inv => Safety where Inv consists of all invariants, in a module that has all assumptions."

const idleText = ({ name, isBranch }: IdleAction): string => `${isBranch ? "a branch of " : ""}the action ${name}`

/** The reasons other than gaps for which a module is not proved. */
const objectionsTo = ({ theory, isContradictory, idle }: Proof): readonly string[] => [
  ...theory.theorems.skipped.map((at) => `${at}: this theorem is not checked, because of its form or its module. ${theoremForms}`),
  ...(isContradictory ? ["The assumptions and Init contradict each other if no constant set is empty, so a proof says nothing."] : []),
  ...idle.flatMap((part) =>
    part.isDisabled
      ? [`${formatLocation(part.at)}: ${idleText(part)} is never enabled, or changes nothing. So the proof says nothing about it.`]
      : [],
  ),
  ...new Set(
    theory.steps.flatMap(({ name, at, frozen }) =>
      frozen.map(
        (variable) =>
          `${formatLocation(at)}: the action ${name} changes ${variable}, but also leaves it UNCHANGED. So it is never enabled if that change has an effect.`,
      ),
    ),
  ),
]

/** The exit code, which is 0 only if every theorem is proved, and neither the assumptions nor an action are known to be contradictory. */
export const exitCodeOf = (proof: Proof): number => {
  if (proof.gaps.some(({ example }) => example !== null)) return exitCodes.safety
  if (proof.isContradictory) return exitCodes.assumption
  return proof.gaps.length + objectionsTo(proof).length > 0 ? exitCodes.general : exitCodes.success
}

/** The proved conjuncts with their sentences: those of the last theorem, because the others only help to prove it. */
const provedParts = ({ theory: { promises } }: Proof, sources: readonly Source[]): readonly (readonly [string, string | null])[] =>
  promises.map(({ name, at }) => [name, commentAbove(sources, at)] as const)

const printProof = (proof: Proof, sources: readonly Source[], printer: Printer): void => {
  const { gaps, proved, theory } = proof
  for (const gap of gaps) printGap(gap, printer)
  for (const objection of objectionsTo(proof)) printer.message(codes.general, objection, severities.error)
  if (exitCodeOf(proof) !== exitCodes.success) return
  if (!proof.isPossible)
    printer.message(
      codes.general,
      "No small constant sets were found that satisfy the assumptions and Init. If these contradict each other, the proof says nothing.",
      severities.warning,
    )
  for (const part of proof.isPossible ? proof.idle : [])
    printer.message(codes.general, `No small state was found in which ${idleText(part)} is enabled.`, severities.warning)
  for (const [name, text] of provedParts(proof, sources)) printer.line(`${printer.strong(name)}${text === null ? "" : `: ${text}`}`)
  const sorts = [...theory.translator.constants.sorts.keys()].join(", ")
  const scope = sorts === "" ? "" : ` for any size above 0 of ${sorts}`
  printer.message(codes.success, printer.strong(`Proved${scope}. The solver confirmed ${proved} formulas.`))
}

const gapJson = (gap: Gap): { readonly [key: string]: unknown } => ({
  action: gap.step?.name ?? null,
  conjunct: gap.conjunct.name,
  constants: gap.example?.constants ?? null,
  trace:
    gap.example?.trace.map(({ action, parameters, values }) => ({
      action,
      parameters: Object.fromEntries(parameters.map(({ name, data }) => [name, data])),
      state: values,
    })) ?? [],
})

/** The page with the first gap that has an example. */
const pageFor = (module: string, proof: Proof): string => {
  const { gaps } = proof
  const reason = [...gaps.map((gap) => `${gapText(gap)}.`), ...objectionsTo(proof)].join(" ")
  const gap = gaps.find(({ example }) => example !== null)
  const outcome: CheckOutcome =
    gap !== undefined
      ? { _tag: "InvariantViolated", name: gap.conjunct.name }
      : reason === ""
        ? { _tag: "Holds" }
        : { _tag: "NotFinished", reason }
  return resultPage(
    module,
    { outcome, trace: gap?.example?.trace ?? [], loopsTo: null, actions: new Map(), distinct: null, diameter: null },
    null,
  )
}

/** Runs the command. Returns the exit code. */
export const runProof = async (given: CheckArguments, module: string): Promise<number> => {
  const printer = given.isJson || given.isHtml ? silentPrinter(standardError()) : printerTo(standardOutput(), given.isTool)
  try {
    const root = readSource(findModule(module))
    await loadGrammar()
    const spec = await loadModules(root, moduleFinder([dirname(resolve(root.file)), ...given.searchPath]))
    const solver = await startSolver()
    const proof = await prove(spec, solver.solve).finally(solver.stop)
    const sources = [spec.root, ...spec.modules.values()].map(({ source }) => source)
    if (!given.isJson && !given.isHtml) printProof(proof, sources, printer)
    const exitCode = exitCodeOf(proof)
    const { gaps, proved, isPossible, isContradictory, theory } = proof
    if (given.isJson)
      standardOutput().write(
        `${JSON.stringify({
          verdict: exitCode === exitCodes.success ? "proved" : "not proved",
          exitCode,
          proved,
          gaps: gaps.map(gapJson),
          skipped: theory.theorems.skipped,
          isPossible,
          isContradictory,
          objections: objectionsTo(proof),
        })}\n`,
      )
    if (given.isHtml) standardOutput().write(pageFor(module, proof))
    return exitCode
  } catch (error) {
    if (error instanceof MissingSolver) {
      standardError().write(`${error.message}\n`)
      return exitCodes.general
    }
    if (!(error instanceof TlaError)) throw error
    // There is no page that could show this error.
    const errors = given.isHtml ? printerTo(standardError(), false) : printer
    errors.message(codes.configuration, errorText(error, given.isTool), severities.error)
    if (given.isJson) standardOutput().write(`${JSON.stringify({ ...errorJson(error), exitCode: loadingExitCode(error) })}\n`)
    return loadingExitCode(error)
  }
}
