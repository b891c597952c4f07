/** The verdict of a campaign: it holds if no property is violated, and if the runs have reached everything that the campaign exists for. */
import { counted } from "../../src/base/plural.ts"
import { exitCodes, type Verdict, verdictOf } from "../../src/base/verdict.ts"
import { count } from "./report/table.ts"

/** The steps that another implementation must take to pass. Most mutants show within them. */
export const minSubjectSteps = 20_000

/** The end of the help text of each campaign. */
export const exitCodeNotes = `Exit codes: 0 all properties hold; 1 a violation; 2 undecided, or invalid usage. A campaign is undecided if it is interrupted, has too few
runs, misses a required coverage point, or does not find its mutant.`

/** The results of a search or of a replay. */
export type Searched<Missing> = {
  readonly violations: number
  readonly runs: number
  readonly steps: number
  /** The required coverage points that no run has reached. */
  readonly missing: readonly Missing[]
  readonly neededRuns?: number | undefined
  readonly neededSteps?: number | undefined
  readonly mutant?: string | undefined
  readonly isInterrupted?: boolean
}

/** `gaps` are the reasons against a pass. */
export type Judgement<Missing> = { readonly verdict: Verdict; readonly gaps: readonly string[]; readonly missing: readonly Missing[] }

const shortfall = (done: number, needed: number, unit: string): readonly string[] =>
  done < needed ? [`it has ${count(done)} of ${count(needed)} necessary ${unit}`] : []

/** Code with an injected bug never passes. Its runs need no coverage points, because the search is only for that bug. */
export const judgementOf = <Missing>(searched: Searched<Missing>): Judgement<Missing> => {
  const { violations, runs, steps, neededRuns = 1, neededSteps = 0, mutant, isInterrupted = false } = searched
  const missing = mutant === undefined ? searched.missing : []
  const gaps = [
    ...(isInterrupted ? ["the campaign was interrupted"] : []),
    ...(mutant === undefined ? [] : [`the mutant ${mutant} survives`]),
    ...shortfall(runs, neededRuns, "runs"),
    ...shortfall(steps, neededSteps, "steps"),
    ...(missing.length === 0 ? [] : [`it misses ${counted(missing.length, "required coverage point")}`]),
  ]
  return { verdict: verdictOf({ violations, gaps }), gaps, missing }
}

/** The verdict in one sentence. `passed` says that there is no violation. */
export const sentenceOf = ({ verdict, gaps }: Judgement<unknown>, passed: string): string =>
  ({ holds: passed, violated: "a property is violated", undecided: `undecided: ${passed}, but ${gaps.join(", and ")}` })[verdict]

/** The verdict of a campaign that has its own report, and the lines that name its gaps. */
export const conclusionOf = (violations: number, gaps: readonly string[]) => {
  const verdict = verdictOf({ violations, gaps })
  const lines = verdict === "undecided" ? gaps.map((gap) => `undecided: ${gap}`) : []
  return { verdict, lines, json: { verdict, gaps }, exitCode: exitCodes[verdict] }
}
