/** Judges the steps of a recovery by the invariants of the specification. */
import type { Judges, JudgesFrom } from "../machine/specification.ts"
import { asZabWorld, zabWorldAfter } from "../machine/zab-state.ts"
import { isGivenUp } from "../timed/predicates.ts"
import type { Moment } from "../timed/world.ts"
import type { Recovery } from "./recovery.ts"

/** Ends a recovery at its first step that violates a formula. The steps between a loss of data and the next history do not count. */
export const withSafety = (formulas: JudgesFrom, recovery: Recovery): Recovery => {
  const { moments } = recovery
  if (moments.length === 0) return recovery
  let zab = asZabWorld(moments[0]!.before)
  let judges: Judges | undefined
  const violatedBy = ({ before, after }: Moment): string | undefined => {
    const zabBefore = zab
    zab = zabWorldAfter(before, zab, after)
    if (isGivenUp(before) || isGivenUp(after)) return (judges = undefined)
    judges ??= formulas(before)
    return judges.ofServers.after(before, after)[0] ?? (zab === zabBefore ? undefined : judges.ofZab.after(zabBefore, zab)[0])
  }
  for (const [at, moment] of moments.entries()) {
    const property = violatedBy(moment)
    if (property === undefined) continue
    const failure = { property, why: `the formula is false after the step ${moment.action}` }
    return { servedMs: undefined, failure, moments: moments.slice(0, at + 1), last: moment.after }
  }
  return recovery
}
