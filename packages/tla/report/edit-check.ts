/** Checks a model, and records the facts that show the effect of an edit. */
import { parseConfig } from "../src/config.ts"
import { configSource } from "../src/files.ts"
import { type CheckOptions, type ExplainedResult, loadFiles, type SpecFiles } from "../src/index.ts"
import { type ChangedLines, type Probed, withProbes } from "./changed-expressions.ts"
import { checkDigests, type Claim, claimsIn, type Replacement, replacementsIn } from "./check-digests.ts"
import { graphDigest } from "./graph-digest.ts"

export type EditFacts = Probed & {
  /** Digests of the state graph and of each check of the configuration, even if the search has skipped it. */
  readonly graph: string
  readonly checks: Readonly<Record<string, string>>
  readonly initialStates: number
  readonly claims: readonly Claim[]
  readonly replacements: readonly Replacement[]
}

/** @throws TlaError if the specification cannot be loaded */
export const checkEdit = async (
  files: SpecFiles,
  options: CheckOptions,
  changed: ChangedLines,
): Promise<ExplainedResult & { readonly edit: EditFacts }> => {
  const { spec, probed } = withProbes(await loadFiles(files), changed)
  const { onTransition, digest, initialStates } = graphDigest(spec)
  const result = spec.check({ ...options, onTransition, needsFairBehavior: true })
  const config = parseConfig(configSource(files))
  const edit = {
    graph: digest(),
    checks: checkDigests(spec, config),
    initialStates: initialStates(),
    claims: claimsIn(spec, config),
    replacements: replacementsIn(spec, config),
    ...probed(),
  }
  return { ...result, edit, cause: spec.causeOf(result) }
}
