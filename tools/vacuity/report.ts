/** Formats the vacuity report as Markdown: a table for each kind of entry, and a list of problems. */
import type { ActionCount, Refutation, Trial } from "./trial.ts"

/** The results of all checks. */
export type Findings = {
  readonly trials: readonly Trial[]
  readonly refutations: readonly Refutation[]
  readonly counts: readonly ActionCount[]
  /** Descriptions of the properties and actions for which `spec/vacuity.json` has no entry. */
  readonly missing: readonly string[]
}

const table = (head: readonly string[], rows: readonly (readonly string[])[]): string =>
  [head, head.map(() => "---"), ...rows].map((row) => `| ${row.map((cell) => cell.replaceAll("|", "\\|")).join(" | ")} |`).join("\n")

const modelOf = (config: string): string => config.replace(/^.*\//, "").replace(/\.cfg$/, "")

const verdict = ({ problem }: Trial, success: string): string => problem ?? success

/** Lists all problems. Empty if every property can be violated and every action and antecedent is reached. */
export const problemsOf = ({ trials, counts, missing }: Findings): readonly string[] => {
  const failed = trials.flatMap(({ kind, name, config, problem }) =>
    problem === null ? [] : [`${kind} ${name} (${modelOf(config)}): ${problem}`],
  )
  const times = new Map<string, number>()
  for (const each of counts) times.set(each.action, (times.get(each.action) ?? 0) + each.times)
  // A model that combines several actions into one step does not count them separately, so an action with the count 0 may still be reached.
  const reached = new Set(trials.flatMap(({ kind, name, problem }) => (kind === "action" && problem === null ? [name] : [])))
  const never = [...times]
    .filter(([action, total]) => total === 0 && !reached.has(action))
    .map(([action]) => `the action ${action} is taken in no model`)
  return [...failed, ...missing, ...never]
}

/** The text of the report. */
export const formatReport = (findings: Findings): string => {
  const { trials, refutations, counts } = findings
  const of = (kind: Trial["kind"]): readonly Trial[] => trials.filter((trial) => trial.kind === kind)
  const violationTable = (kind: "invariant" | "step", head: string): string =>
    table(
      [head, "model", kind === "invariant" ? "state that violates it" : "step that violates it", "verdict", "also violates"],
      of(kind).map((trial) => [trial.name, modelOf(trial.config), trial.shown, verdict(trial, "violated"), trial.also.join(", ")]),
    )
  const timesOf = (action: string, config: string): string => {
    const found = counts.find((each) => each.action === action && each.config === config)
    return found === undefined ? "" : String(found.times)
  }
  const antecedentsOf = (config: string): string =>
    of("antecedent")
      .filter((trial) => trial.config === config)
      .map((trial) => `${trial.name} (${verdict(trial, trial.shown)})`)
      .join(", ")
  const problems = problemsOf(findings)
  return [
    "# Vacuity",
    "",
    "This page shows that the checks of the specification are not empty (*vacuous*):",
    "",
    "- Each invariant and each step property is violated by a mutant, or else by a handwritten state or step. A property that nothing can violate would prove nothing.",
    "- Each action of the specification happens in some model. The proved cores have no models; [tests](proof.md) play their actions.",
    "- Each antecedent is reached in some model. An antecedent is the condition `P` in a property `P => Q`. If `P` were never true, the property would prove nothing.",
    "",
    "`npm run report:vacuity` writes this page from `spec/vacuity.json` and `spec/manifest.json`, and fails if one of these points is not true. [models.md](models.md) and [mutants.md](mutants.md) describe the models.",
    "",
    "## Properties that a mutant violates",
    "",
    "`npm run check:model` checks these verdicts. The properties need no handwritten state or step.",
    "",
    table(
      ["module", "property", "mutant", "model"],
      refutations.map(({ module, property, mutant, model }) => [module, property, mutant, model]),
    ),
    "",
    "## Other invariants",
    "",
    violationTable("invariant", "invariant"),
    "",
    "## Other step properties",
    "",
    violationTable("step", "property"),
    "",
    "## Actions",
    "",
    table(
      ["action", "model", "first taken after", "times taken in the whole model"],
      of("action").map((trial) => [trial.name, modelOf(trial.config), verdict(trial, trial.shown), timesOf(trial.name, trial.config)]),
    ),
    "",
    "For these actions, the search ends as soon as the model has taken them:",
    "",
    table(
      ["module", "model", "actions", "verdict"],
      of("actions").map((trial) => [trial.module, modelOf(trial.config), trial.name, verdict(trial, "taken")]),
    ),
    "",
    "## Antecedents",
    "",
    table(
      ["model", "antecedents, and when each is first reached"],
      Array.from(new Set(of("antecedent").map(({ config }) => config)), (config) => [modelOf(config), antecedentsOf(config)]),
    ),
    "",
    "## Problems",
    "",
    problems.length === 0 ? "None." : problems.map((problem) => `- ${problem}`).join("\n"),
    "",
  ].join("\n")
}
