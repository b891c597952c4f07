/** Checks a model, and records the facts that show the effect of an edit. */
import { parseConfig } from "../src/config.ts"
import { configSource } from "../src/files.ts"
import { type CheckOptions, type ExplainedResult, loadFiles, type SpecFiles } from "../src/index.ts"
import { type ChangedLines, checkDigests, type Probed, withProbes } from "./changed-expressions.ts"
import { graphDigest } from "./graph-digest.ts"

/** `graph` is a digest of the state graph. `checks` has one for each check of the configuration, even if the search has skipped it. */
export type EditFacts = Probed & { readonly graph: string; readonly checks: Readonly<Record<string, string>> }

/** @throws TlaError if the specification cannot be loaded */
export const checkEdit = async (
  files: SpecFiles,
  options: CheckOptions,
  changed: ChangedLines,
): Promise<ExplainedResult & { readonly edit: EditFacts }> => {
  const { spec, probed } = withProbes(await loadFiles(files), changed)
  const { onTransition, digest } = graphDigest(spec)
  const result = spec.check({ ...options, onTransition })
  const checks = checkDigests(spec, parseConfig(configSource(files)))
  return { ...result, edit: { graph: digest(), checks, ...probed() }, cause: spec.causeOf(result) }
}
