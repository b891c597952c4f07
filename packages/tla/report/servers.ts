/** A trace does not say which of its values are servers. They are taken to be the keys that most variables have in common. */
import type { Step } from "./steps.ts"
import { partsOf } from "./value-text.ts"

const valueOf = (step: Step, variable: string): string => step.state.find(([name]) => name === variable)?.[1] ?? ""

/**
 * Maximal number of columns for servers, because more would not fit on a screen.
 */
const serversMax = 9

/**
 * The keys of `variable` if it is a function or tuple with the same keys in every state of the trace. Null for all other variables, and for
 * fewer than 2 or more than `serversMax` keys.
 */
const stableKeys = (trace: readonly Step[], variable: string): readonly string[] | null => {
  let keys: readonly string[] | null = null
  for (const step of trace) {
    if (step.loop !== undefined) continue
    const parts = partsOf(valueOf(step, variable))
    if (parts === null || parts.kind === "record" || parts.entries.length < 2 || parts.entries.length > serversMax) return null
    const now = parts.entries.map(([key]) => key)
    if (keys !== null && keys.join("\n") !== now.join("\n")) return null
    keys = now
  }
  return keys
}

/**
 * The servers, and the variables (`local`) that have a value for each server. Both are empty if `stableKeys` returns null for every
 * variable.
 */
export const serversOf = (trace: readonly Step[]): { readonly servers: readonly string[]; readonly local: ReadonlySet<string> } => {
  const groups = new Map<string, { readonly keys: readonly string[]; readonly variables: string[] }>()
  for (const [variable] of trace[0]?.state ?? []) {
    const keys = stableKeys(trace, variable)
    if (keys === null) continue
    const signature = keys.join("\n")
    const group = groups.get(signature) ?? { keys, variables: [] }
    group.variables.push(variable)
    groups.set(signature, group)
  }
  let best: { readonly keys: readonly string[]; readonly variables: readonly string[] } = { keys: [], variables: [] }
  for (const group of groups.values()) if (group.variables.length > best.variables.length) best = group
  return { servers: best.keys, local: new Set(best.variables) }
}
