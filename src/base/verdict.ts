/** The three verdicts of every check. Text, JSON, HTML and the exit code all derive from the verdict that `verdictOf` returns. */

export type Verdict = "holds" | "violated" | "undecided"

/** The result of a check before its verdict. */
export type Findings = {
  readonly violations: number
  /** Everything that the check exists for but has not reached, such as an action or a coverage point. Each entry is a phrase for the report. */
  readonly gaps: readonly string[]
}

/** A violation counts even if the check is incomplete, but a pass needs a check without gaps. */
export const verdictOf = ({ violations, gaps }: Findings): Verdict =>
  violations > 0 ? "violated" : gaps.length > 0 ? "undecided" : "holds"

/** The verdict of several checks together. Without any check, it is undecided. */
export const combinedVerdict = (verdicts: readonly Verdict[]): Verdict =>
  verdicts.includes("violated") ? "violated" : verdicts.length === 0 || verdicts.includes("undecided") ? "undecided" : "holds"

export const exitCodes = { holds: 0, violated: 1, undecided: 2 } as const satisfies Record<Verdict, number>

/** The verdict of a command that has ended. A signal, or any other exit code, has decided nothing. */
export const verdictOfExitCode = (code: number | null): Verdict =>
  code === exitCodes.holds ? "holds" : code === exitCodes.violated ? "violated" : "undecided"
