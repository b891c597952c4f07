/** The result of a check of the service. */
import type { FalseFormula } from "../../../packages/tla/report/evidence.ts"
import type { Explained } from "../../../src/cli/spec/cause.ts"
import type { Violation } from "../../engine/violation.ts"

/** A violation, with the false part of its formula, or with the false condition of a rejected step. */
export type Verdict = Violation & { readonly cause?: () => Explained | null; readonly conditions?: () => readonly FalseFormula[] }
