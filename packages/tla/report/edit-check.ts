/** Checks a model, and records the facts that show the effect of an edit. */
import { type CheckOptions, type ExplainedResult, loadFiles, type SpecFiles } from "../src/index.ts"
import { type ChangedExpression, type ChangedLines, withProbes } from "./changed-expressions.ts"
import { graphDigest } from "./graph-digest.ts"

/** `graph` is a digest of the state graph. */
export type EditFacts = { readonly graph: string; readonly expressions: readonly ChangedExpression[] }

/** @throws TlaError if the specification cannot be loaded */
export const checkEdit = async (
  files: SpecFiles,
  options: CheckOptions,
  changed: ChangedLines,
): Promise<ExplainedResult & { readonly edit: EditFacts }> => {
  const { spec, expressions } = withProbes(await loadFiles(files), changed)
  const { onTransition, digest } = graphDigest(spec)
  const result = spec.check({ ...options, onTransition })
  return { ...result, edit: { graph: digest(), expressions: expressions() }, cause: spec.causeOf(result) }
}
