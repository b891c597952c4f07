/** Lets the specification judge a recording: FailOverTrace the steps of each server, and ClientOutcomes the replies to the clients. */
import { readFileSync } from "node:fs"
import { loadFiles, type NamedValue, parseConfig, type Spec } from "../../../packages/tla/src/index.ts"
import { witnessesOf } from "../../../packages/tla/report/evidence.ts"
import { causeIn, violatedIn } from "../../../src/cli/spec/cause.ts"
import { stateOf } from "../../engine/formulas.ts"
import { countJudged, countOmitted, countTraced } from "../../engine/exemptions.ts"
import { type Violation, violation } from "../../engine/violation.ts"
import { validateTrace } from "../../traces/embedded.ts"
import { openFailOverTrace } from "../../traces/failover.ts"
import { observationOf } from "./observation.ts"
import type { Recording } from "./run.ts"
import type { Scenario } from "./scenarios.ts"
import { specFolder, specSearchPath } from "../../../src/cli/spec/files.ts"

const files = {
  module: `${specFolder}traces/ClientOutcomes.tla`,
  config: `${specFolder}traces/client-outcomes.cfg`,
  searchPath: specSearchPath(),
}

/** The names of all properties. */
export const propertyNames: readonly string[] = [
  "ServersKeepRunning",
  "FailOverTrace",
  ...parseConfig({ file: files.config, text: readFileSync(files.config, "utf8") }).invariants.map(({ name }) => name),
  "RequestsAreAnswered",
]

/**
 * A violated property. `rejected` is the step that the specification does not allow: the trace of a process of this server, and the number of
 * its earlier steps. `bindings` has the values for which a formula about the replies is false.
 */
export type Verdict = Violation & {
  readonly rejected?: { readonly server: number; readonly trace: string; readonly steps: number }
  readonly bindings?: readonly NamedValue[]
}

/** A compiled specification never frees its values, so it is replaced after this number of runs. */
const runsPerCompilation = 200

/** Creates a function that returns the first violated property of a run. `only` limits it to one. */
export const openJudge = async () => {
  let spec: Spec = await loadFiles(files)
  let runs = 0

  const judgeOutcomes = (scenario: Scenario, recording: Recording, isChecked: (property: string) => boolean): Verdict | undefined => {
    if (++runs % runsPerCompilation === 0) spec = spec.withConstants({})
    const { inspector } = spec
    const state = observationOf(scenario, recording)
    const replies = recording.conversations.flatMap(({ exchanges }) => exchanges.filter(({ reply }) => reply !== undefined)).length
    if (recording.history === undefined) countOmitted("RepliesWithoutLog", replies)
    else if (inspector.inspections.some(({ check }) => isChecked(check))) countJudged("ClientOutcomes", replies)
    const { value } = stateOf(inspector.variables, (name) => state[name])
    const broken = inspector.inspections.find((one) => isChecked(one.check) && !inspector.inspect(one, value).holds)
    if (broken === undefined) return undefined
    const cause = causeIn(spec, broken.check, [state])
    return {
      ...violation(broken.check, cause?.explain().lines.join("\n") ?? ""),
      bindings: witnessesOf(spec, violatedIn(spec, broken.check, [state])),
    }
  }

  return async (scenario: Scenario, recording: Recording, only?: string): Promise<Verdict | undefined> => {
    const isChecked = (property: string): boolean => only === undefined || only === property
    const { unexpectedEnds, traces, hasSettled } = recording
    if (isChecked("ServersKeepRunning") && unexpectedEnds.length > 0) return violation("ServersKeepRunning", unexpectedEnds.join("\n"))
    for (const text of isChecked("FailOverTrace") ? traces : []) {
      const trace = openFailOverTrace("trace", Buffer.from(text))
      const { steps, rejected } = await validateTrace(trace)
      countJudged("FailOverTrace", steps)
      countTraced("Validated", steps)
      if (rejected !== undefined)
        return {
          ...violation("FailOverTrace", `the module does not allow this step of server ${trace.observed}: ${rejected}`),
          rejected: { server: trace.observed!, trace: text, steps },
        }
    }
    const verdict = judgeOutcomes(scenario, recording, isChecked)
    if (verdict !== undefined || hasSettled || !isChecked("RequestsAreAnswered")) return verdict
    return violation("RequestsAreAnswered", "long after the last fault, a server does not serve, or a client lacks a reply")
  }
}
