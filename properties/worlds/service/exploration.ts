/**
 * Visits all orders of the events of a bound. The search goes depth first, because the last services can then continue (histories.ts).
 * After a violation, it searches only for shorter runs.
 */
import type { Found, Limits, Outcome, SearchCallbacks } from "../../engine/explorer/search.ts"
import { describe, type Event, eventsIn, type Reached, stepperOf } from "./events.ts"
import { fingerprintOf } from "./fingerprint.ts"
import { historiesOf } from "./histories.ts"
import { type Judge, loadJudge } from "./judge.ts"
import { loadRules, type Rules } from "./rules.ts"
import type { Scenario } from "./script.ts"
import type { Verdict } from "./verdict.ts"
import type { World } from "./world.ts"

export type Checks = { readonly rules: Rules; readonly judge: Judge; readonly isChecked: (property: string) => boolean }

/** Loads the specification. `properties` selects among its properties. */
export const loadChecks = async (properties?: readonly string[]): Promise<Checks> => {
  const isChecked = (property: string): boolean => properties?.includes(property) ?? true
  const rules = await loadRules()
  return {
    rules: isChecked("FailOverTrace") ? rules : { ...rules, follow: (state) => ({ state }) },
    judge: await loadJudge(isChecked),
    isChecked,
  }
}

const verdictOf = ({ world, violation }: Reached, scenario: Scenario, { judge, isChecked }: Checks): Verdict | undefined =>
  violation === undefined ? judge(world, scenario) : isChecked(violation.property) ? violation : undefined

/** The first number of a path selects the scenario, and each other one among the possible events. */
export const explore = async (
  scenarios: readonly Scenario[],
  checks: Checks,
  limits: Limits,
  callbacks: SearchCallbacks,
): Promise<Found> => {
  const startMs = callbacks.nowMs()
  const seconds = (): number => (callbacks.nowMs() - startMs) / 1000
  const actions = new Map<string, number>()
  const count = (action: string): void => void actions.set(action, (actions.get(action) ?? 0) + 1)
  const levels: number[] = []
  let [distinct, generated, fingerprint] = [0, 0, 0]
  let violated: Extract<Outcome, { _tag: "Violated" }> | undefined
  let limit: Extract<Outcome, { _tag: "Limit" }>["limit"] | undefined

  for (const [index, scenario] of scenarios.entries()) {
    const step = stepperOf(scenario, historiesOf(scenario, checks.rules), count)
    const depths = new Map<bigint, number>()
    const stack: { readonly from?: World; readonly event?: Event; readonly path: readonly number[] }[] = [{ path: [index] }]
    for (let next = stack.pop(); next !== undefined && limit === undefined; next = stack.pop()) {
      const { from, event, path } = next
      if (violated !== undefined && path.length >= violated.path.length) continue
      if (++generated % 1024 === 0) {
        await callbacks.pause()
        callbacks.report({ level: levels.length, distinct, generated, queue: stack.length, seconds: seconds() })
        limit = seconds() > limits.timeoutSeconds ? "time" : callbacks.isInterrupted() ? "interrupt" : undefined
      }
      if (from !== undefined && event !== undefined) count(describe(from, event).action)
      const reached = step(from, event)
      const { world } = reached
      const [low, high] = fingerprintOf(world)
      const key = (BigInt(high) << 32n) + BigInt(low)
      const depth = depths.get(key)
      if (depth !== undefined && depth <= path.length) continue
      depths.set(key, path.length)
      if (depth === undefined) fingerprint = (fingerprint + low + high) | 0
      if (depth !== undefined) levels[depth - 1]! -= 1
      else if (++distinct > limits.maxStates) limit = "states"
      levels[path.length - 1] = (levels[path.length - 1] ?? 0) + 1
      const verdict = verdictOf(reached, scenario, checks)
      if (verdict !== undefined) violated = { _tag: "Violated", properties: [verdict.property], path }
      else if (reached.violation === undefined)
        stack.push(...eventsIn(world, scenario).map((one, code) => ({ from: world, event: one, path: [...path, code] })))
    }
  }
  const outcome: Outcome = violated ?? (limit === undefined ? { _tag: "Holds" } : { _tag: "Limit", limit })
  const filled = levels.filter((states) => states > 0)
  return { outcome, distinct, generated, diameter: filled.length, fingerprint, seconds: seconds(), levels: filled, actions }
}

export type Step = ReturnType<typeof describe> & { readonly notes: readonly string[]; readonly world: World }

export type Replayed = { readonly scenario: Scenario; readonly steps: readonly Step[]; readonly verdict: Verdict | undefined }

/** Repeats a path. The first step is the setup. */
export const replay = (scenarios: readonly Scenario[], checks: Checks, [index = 0, ...codes]: readonly number[]): Replayed => {
  const scenario = scenarios[index]!
  const notes: string[] = []
  const step = stepperOf(
    scenario,
    historiesOf(scenario, checks.rules),
    () => undefined,
    (text) => notes.push(text),
  )
  let reached = step()
  const steps: Step[] = [{ action: "Setup", notes: notes.splice(0), world: reached.world }]
  for (const code of codes) {
    const { world } = reached
    const event = eventsIn(world, scenario)[code]!
    reached = step(world, event)
    steps.push({ ...describe(world, event), notes: notes.splice(0), world: reached.world })
  }
  return { scenario, steps, verdict: verdictOf(reached, scenario, checks) }
}
