/** Tells which actions a search has taken. */
import { formatLocation, type SourceLocation } from "../src/error.ts"
import type { ActionCoverage } from "../src/explore/result.ts"

/** An action of the next-state relation, at its definition. `isTaken` is true if it has created a state. */
export type ActionUse = { readonly name: string; readonly at: SourceLocation; readonly isTaken: boolean }

/** Merges the uses of each action, in one search or in several. */
export const mergedUses = (uses: readonly ActionUse[]): readonly ActionUse[] => {
  const merged = new Map<string, ActionUse>()
  for (const use of uses) {
    const key = `${formatLocation(use.at)} ${use.name}`
    if (merged.get(key)?.isTaken !== true) merged.set(key, use)
  }
  return [...merged.values()]
}

export const actionUses = (coverage: readonly ActionCoverage[]): readonly ActionUse[] =>
  mergedUses(
    coverage.flatMap(({ name, at, definedAt, isInitial, generated }) =>
      isInitial ? [] : [{ name, at: definedAt ?? at, isTaken: generated > 0 }],
    ),
  )
