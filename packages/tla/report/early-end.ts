/** Like TLC, the engine returns `Holds` for a search that the specification has ended. Reports must not call that a pass. */
import type { CheckOutcome, CheckResult } from "../src/explore/result.ts"

export const endedEarly = { _tag: "NotFinished", reason: 'the specification ended it with TLCSet("exit", TRUE)' } as const

export const reportedOutcome = ({ outcome, queue }: Pick<CheckResult, "outcome" | "queue">): CheckOutcome =>
  outcome._tag === "Holds" && queue > 0 ? endedEarly : outcome
