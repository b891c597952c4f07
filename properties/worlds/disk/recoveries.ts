/** Crashes a server at every point of a sequence of operations, and collects its different recoveries for module RecoveryProperties. */
import type { EnterWorld } from "../server/system/install.ts"
import { candidatesOf, type Observation, observationKey } from "./abstraction.ts"
import { type Attempt, attempt, type Tried } from "./crashes.ts"
import type { Candidate } from "./formulas.ts"

export type Recoveries = Tried & {
  readonly recoveries: readonly { readonly candidates: readonly Candidate[]; readonly causes: readonly string[] }[]
}

export const recoveriesIn = async (enterWorld: EnterWorld, given: Omit<Attempt, "crashes">): Promise<Recoveries> => {
  const different = new Map<string, Observation & { readonly causes: readonly string[] }>()
  const tried = await attempt(enterWorld, { ...given, crashes: 1 }, (recovery, expected, causes) => {
    const key = observationKey({ recovery, expected })
    if (!different.has(key)) different.set(key, { recovery, expected, causes })
  })
  const observations = [...different.values()]
  return { ...tried, recoveries: candidatesOf(observations).map((candidates, at) => ({ candidates, causes: observations[at]!.causes })) }
}
