/** Shortens the violations that simulated runs have found, and stores them for tests. */
import { readFindings, writeFinding } from "../../engine/corpus.ts"
import { readConditions } from "../../worlds/server/campaigns.ts"
import type { Outcome, Plan } from "../../worlds/server/plan.ts"
import type { Player } from "../../worlds/server/player.ts"

/** A failing run. */
export type Finding = {
  readonly plan: Plan
  readonly mutant: string | undefined
  /** The description of the first problem. */
  readonly what: string
}

/** The simulated durations to try, in seconds, the shortest first. */
const durations = [0, 4, 8, 16, 30, 60]

/** After this number of repeated runs, and one for each condition, `shorten` does not try to leave out further faults. */
const attemptsMax = 5

/** The numbers of the faults in a run. */
const faultsIn = ({ log }: Outcome): readonly number[] =>
  log.flatMap((line) => {
    const [, number] = / fault (\d+): /.exec(line) ?? []
    return number === undefined ? [] : [Number(number)]
  })

/** Repeats a failing run with a shorter duration, fewer conditions and fewer faults. Returns the shortest run found that still fails. */
export const shorten = async (
  player: Player,
  plan: Plan,
  outcome: Outcome,
): Promise<{ readonly plan: Plan; readonly outcome: Outcome }> => {
  let best = { plan, outcome }
  let attempts = 0
  const attempt = async (shorter: Plan): Promise<boolean> => {
    attempts += 1
    const again = await player.play(shorter)
    if (again.wrong.length > 0) best = { plan: shorter, outcome: again }
    return again.wrong.length > 0
  }
  for (const seconds of durations) if (seconds < plan.seconds && (await attempt({ ...plan, seconds }))) break
  for (const condition of plan.conditions ?? [])
    await attempt({ ...best.plan, conditions: (best.plan.conditions ?? []).filter((one) => one !== condition) })
  const attemptsLeft = attemptsMax + (plan.conditions?.length ?? 0)
  for (const fault of faultsIn(best.outcome).toReversed())
    if (attempts < attemptsLeft) await attempt({ ...best.plan, leftOut: [...best.plan.leftOut, fault] })
  return best
}

/** The argument of --replay: the seed, the duration, the faults that are left out, and the conditions. */
export const replayOf = ({ seed, seconds, leftOut, conditions = [] }: Plan): string =>
  [seed, seconds, ...[leftOut, conditions].flatMap((list) => (list.length === 0 ? [] : [list.join(",")]))].join(":")

const replayPattern = /^(\d{1,15})(?::(\d{1,6})(?::(\d+(?:,\d+)*))?)?(?::([a-z]+(?:,[a-z]+)*))?$/

/** Reads the argument of --replay; undefined if it is invalid. @throws UsageError if the campaign does not have a condition */
export const planOf = (replay: string, usual: Plan): Plan | undefined => {
  const [, seed, seconds, leftOut, conditions] = replayPattern.exec(replay) ?? []
  if (seed === undefined) return undefined
  return {
    ...usual,
    seed: Number(seed),
    seconds: seconds === undefined ? usual.seconds : Number(seconds),
    leftOut: leftOut === undefined ? [] : leftOut.split(",").map(Number),
    ...(conditions === undefined ? {} : { conditions: readConditions(usual.subject ?? "server", conditions) }),
  }
}

/** Writes a finding to the corpus, and returns the path of its file. A seed makes another run with other conditions, so these are in the name. */
export const keep = (finding: Finding): string => {
  const { subject: campaign = [], seed, conditions = [] } = finding.plan
  const name = [finding.mutant ?? "protocol", campaign, seed, conditions].flat().join("-")
  return writeFinding(`server/${name}.json`, `${JSON.stringify(finding, undefined, 2)}\n`)
}

/** Reads all findings of the corpus. */
export const readCorpus = (): readonly Finding[] => readFindings<Finding>("server").map(({ finding }) => finding)
