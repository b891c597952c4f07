/** The kinds of the checks that find a generated mutant of the protocol. */
import { notNext } from "../../engine/conformance.ts"
import { ofBeginnings } from "../../worlds/timed/checks/beginnings.ts"
import { ofDecisions } from "../../worlds/timed/checks/decisions.ts"
import { probes, propertyNames } from "../../campaigns/invariants/timed/judge.ts"
import { isRule } from "../../worlds/zab/checks/core.ts"
import { formulaNames } from "../../worlds/machine/specification.ts"

type Kind = "specification" | "outcome" | "reaction" | "exception"

const kindOf = (found: string): Kind => {
  if (found === notNext || found in ofDecisions || found in ofBeginnings || formulaNames.includes(found) || isRule(found))
    return "specification"
  if (found in probes) return "reaction"
  return found !== "AssertionsHold" && propertyNames.includes(found) ? "outcome" : "exception"
}

/** Counts violated properties, and the texts of errors. */
export const countByKind = (findings: readonly string[]): Record<Kind, number> => {
  const counts = { specification: 0, outcome: 0, reaction: 0, exception: 0 }
  for (const found of findings) counts[kindOf(found)] += 1
  return counts
}
