/** Checks a model, and records the facts that show the effect of an edit. */
import { parseConfig } from "../src/config.ts"
import { configSource } from "../src/files.ts"
import { type CheckOptions, type ExplainedResult, loadFiles, type SpecFiles } from "../src/index.ts"
import { modelOf } from "../src/spec.ts"
import { type ChangedLines, checkDigests, formulaDigest, type Probed, withProbes } from "./changed-expressions.ts"
import { graphDigest } from "./graph-digest.ts"

export type EditFacts = Probed & {
  /** Digests of the state graph, of the SPECIFICATION, and of each check of the configuration, even if the search has skipped it. */
  readonly graph: string
  readonly specification: string
  readonly checks: Readonly<Record<string, string>>
  /** The liveness properties that the search has checked under the assumption of a temporal conjunct of the SPECIFICATION. */
  readonly liveness: readonly string[]
}

/** @throws TlaError if the specification cannot be loaded */
export const checkEdit = async (
  files: SpecFiles,
  options: CheckOptions,
  changed: ChangedLines,
): Promise<ExplainedResult & { readonly edit: EditFacts }> => {
  const { spec, probed } = withProbes(await loadFiles(files), changed)
  const { onTransition, digest } = graphDigest(spec)
  const result = spec.check({ ...options, onTransition, needsFairBehavior: true })
  const checks = checkDigests(spec, parseConfig(configSource(files)))
  const { config, roles } = modelOf(spec)
  const specification = formulaDigest(spec, config.specification)
  const liveness = roles.temporal?.fairness.length ? roles.temporal.properties.map(({ name }) => name) : []
  return { ...result, edit: { graph: digest(), specification, checks, liveness, ...probed() }, cause: spec.causeOf(result) }
}
