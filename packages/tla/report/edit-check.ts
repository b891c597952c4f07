/** Checks a model, and records the facts that show the effect of an edit. */
import { type CheckOptions, type ExplainedResult, loadFiles, type SpecFiles } from "../src/index.ts"
import { type ChangedLines, type Probed, withProbes } from "./changed-expressions.ts"
import { graphDigest } from "./graph-digest.ts"

/** `graph` is a digest of the state graph. */
export type EditFacts = Probed & { readonly graph: string }

/** @throws TlaError if the specification cannot be loaded */
export const checkEdit = async (
  files: SpecFiles,
  options: CheckOptions,
  changed: ChangedLines,
): Promise<ExplainedResult & { readonly edit: EditFacts }> => {
  const { spec, probed } = withProbes(await loadFiles(files), changed)
  const { onTransition, digest } = graphDigest(spec)
  const result = spec.check({ ...options, onTransition })
  return { ...result, edit: { graph: digest(), ...probed() }, cause: spec.causeOf(result) }
}
