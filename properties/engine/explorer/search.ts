/** A breadth-first search: visits all reachable states within a bound, and finds the shortest run that violates a property. */
import { type FailedExploration, isSubjectError } from "../subject/subject-error.ts"
import { type Breach, stateItself } from "./expansion.ts"
import { History } from "./history.ts"
import type { Going, Team } from "./team.ts"

/** Limits of a search. */
export type Limits = { readonly maxStates: number; readonly timeoutSeconds: number }

/** The progress of a search. */
export type Progress = {
  readonly level: number
  readonly distinct: number
  readonly generated: number
  /** The number of states that are found but not expanded. */
  readonly queue: number
  readonly seconds: number
}

/** The result of a search. */
export type Outcome =
  | { readonly _tag: "Holds" }
  /** The shortest path to a violation, as codes of events from the initial state. */
  | { readonly _tag: "Violated"; readonly properties: readonly string[]; readonly path: readonly number[] }
  | { readonly _tag: "Limit"; readonly limit: "states" | "time" | "interrupt" }

/** A finished search. */
export type Found = {
  readonly outcome: Outcome
  readonly distinct: number
  readonly generated: number
  /** The number of levels of the state graph. After a violation or a limit, only the levels whose expansion has begun are counted. */
  readonly diameter: number
  /** The sum of the fingerprints of all states. */
  readonly fingerprint: number
  readonly seconds: number
  /** The number of states in each level. */
  readonly levels: readonly number[]
  readonly actions: ReadonlyMap<string, number>
}

/** Functions that the search calls. */
export type SearchCallbacks = {
  readonly nowMs: () => number
  /** Yields to other work of this thread. */
  readonly pause: () => Promise<void>
  readonly report: (progress: Progress) => void
  readonly isInterrupted: () => boolean
}

/** Searches until all states are expanded, a property is violated, or a limit is reached. A violation is reported after its level is finished. */
export const search = async (team: Team, limits: Limits, { nowMs, pause, report, isInterrupted }: SearchCallbacks): Promise<Found> => {
  const start = nowMs()
  const seconds = (): number => (nowMs() - start) / 1000
  const history = new History()
  const levels = [1]
  let distinct = 1
  let generated = 1
  const finished = async (outcome: Outcome): Promise<Found> => ({
    outcome,
    distinct,
    generated,
    diameter: levels.length,
    fingerprint: team.fingerprint(),
    seconds: seconds(),
    levels,
    actions: await team.actions(),
  })
  const violated = (breach: Breach): Outcome => ({
    _tag: "Violated",
    properties: breach.properties,
    path: [...history.pathTo(levels.length - 1, breach.ref), ...(breach.code === stateItself ? [] : [breach.code])],
  })
  /** Expands states. If another implementation fails, its error gets the run to the state before. */
  const expanded = async (quota: number): Promise<Going> => {
    try {
      return await team.expand(quota)
    } catch (error) {
      const failed = error as FailedExploration
      if (isSubjectError(error) && failed.ref !== undefined) failed.path = history.pathTo(levels.length - 1, failed.ref)
      throw error
    }
  }
  const atFirst = await team.begin()
  if (atFirst.length > 0) return finished({ _tag: "Violated", properties: atFirst, path: [] })
  for (;;) {
    let left: number
    let limit: Extract<Outcome, { readonly _tag: "Limit" }>["limit"] | undefined
    do {
      const going = await expanded(limits.maxStates - distinct + 1)
      left = going.left
      await pause()
      report({
        level: levels.length,
        distinct: distinct + going.found,
        generated: going.generated + 1,
        queue: left + going.found,
        seconds: seconds(),
      })
      if (distinct + going.found > limits.maxStates) limit = "states"
      else if (seconds() > limits.timeoutSeconds) limit = "time"
      else if (isInterrupted()) limit = "interrupt"
    } while (left > 0 && limit === undefined)
    const level = await team.turn()
    generated = level.generated + 1
    distinct += level.found
    if (level.breach !== undefined) return finished(violated(level.breach))
    if (left === 0 && level.found === 0) return finished({ _tag: "Holds" })
    if (limit !== undefined) return finished({ _tag: "Limit", limit })
    history.add(level.log)
    levels.push(level.found)
  }
}
