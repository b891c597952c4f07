/**
 * The three kinds of result for another implementation. A broken guarantee always fails. A broken supporting rule fails unless a file accepts it. A
 * step that differs from the specification fails only on demand.
 */
import { type AcceptedOptions, readAccepted, writeAccepted } from "../../../src/audit/accepted.ts"
import { NotAudited } from "../../../src/audit/not-audited.ts"
import { UsageError } from "../options.ts"
import { notNext } from "../conformance.ts"
import type { RunOptions } from "./walk.ts"

/** The name of a walk in the file of accepted results, and its forms of the guarantee of progress. */
type Named = { readonly folder: string; readonly liveness: readonly string[] }

/** A violated property. For `Next`, `action` is the name of the differing step. */
type Result = { readonly property: string; readonly action?: string | undefined }

/** The four guarantees of properties/invariants.ts, and those of a replicated log to its clients. */
const guarantees: readonly string[] = ["OneLeaderPerEpoch", "PrefixAgreement", "Progress", "RecoveryIsPrefix", "Linearizable", "AtMostOnce"]

export const kindOf = ({ liveness }: Named, property: string): "guarantee" | "supporting rule" | "difference" => {
  if (property === notNext) return "difference"
  return guarantees.includes(property) || liveness.includes(property) ? "guarantee" : "supporting rule"
}

/** The name of a result among the accepted ones of its walk. */
export const nameOf = ({ property, action }: Result): string => (action === undefined ? property : `${property}/${action}`)

/** True if the user has asked for the comparison with the specification. */
export const asksForEqualSteps = ({ only, equalSteps = false }: RunOptions): boolean => only === notNext || equalSteps

/** True if a differing step with this action fails. zoocheck's own code always must take the steps of the specification. */
export const mustBeEqual = (options: RunOptions, action: string): boolean =>
  (options.subject === undefined || asksForEqualSteps(options)) &&
  !(options.acceptedNames ?? []).includes(nameOf({ property: notNext, action }))

/** The kind of a violation, for the report. */
export const kindText = (walk: Named, result: Result): string => {
  const remedy = `--accepted FILE --update-accepted accepts it as ${walk.folder}/${nameOf(result)}`
  return {
    guarantee: "This is a guarantee that every implementation must keep.",
    "supporting rule": `This is a supporting rule, and no guarantee is violated yet. If your design does not rely on the rule, ${remedy}`,
    difference: `This step only differs from the specification, and no guarantee is violated yet. ${remedy}`,
  }[kindOf(walk, result.property)]
}

const asUsage = <T>(use: () => T): T => {
  try {
    return use()
  } catch (error) {
    throw error instanceof NotAudited ? new UsageError(error.message) : error
  }
}

/** The accepted rules and steps of a walk. @throws UsageError if the file is invalid, or accepts a guarantee */
export const acceptedNamesIn = (walk: Named, options: AcceptedOptions): readonly string[] => {
  const prefix = `${walk.folder}/`
  const names = asUsage(() => readAccepted(options)).flatMap(({ id }) => (id.startsWith(prefix) ? [id.slice(prefix.length)] : []))
  const guarantee = names.find((name) => kindOf(walk, name) === "guarantee")
  if (guarantee === undefined) return names
  throw new UsageError(`--accepted ${options.accepted}: ${prefix}${guarantee} is a guarantee, and cannot be accepted; remove this entry`)
}

/** With `--update-accepted`, adds these results to the file, except for guarantees. Returns lines for the report. */
export const accept = (walk: Named, options: AcceptedOptions, results: readonly Result[]): readonly string[] => {
  const { accepted: file, updateAccepted = false } = options
  if (file === undefined || !updateAccepted) return []
  const ids = results.filter(({ property }) => kindOf(walk, property) !== "guarantee").map((one) => `${walk.folder}/${nameOf(one)}`)
  const entries = [...new Set(ids)].map((id) => ({ id }))
  // A campaign without a violation does not show that its cause is gone, so no entry is removed.
  asUsage(() => writeAccepted(file, readAccepted(options), entries, []))
  return entries.map(({ id }) => `${file} accepts ${id} from now on`)
}
