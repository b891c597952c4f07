/**
 * Compares the steps of an exploration with module ZabCore. The comparison needs facts about the past. Each state gets those of the run by which the
 * search finds it first, at an additional place that does not count for its identity. So each step from each state is compared, after this run.
 */
import { Store } from "../../../engine/explorer/cached.ts"
import { Memo } from "../../../engine/explorer/memo.ts"
import { contentOf, Parts } from "../../../engine/explorer/parts.ts"
import type { Found } from "../../../engine/explorer/search.ts"
import type { Prepared, RowChecks, StateSpace } from "../../../engine/explorer/state-space.ts"
import { Tuples } from "../../../engine/explorer/tuples.ts"
import { repairRules } from "../../../traces/zab/changes.ts"
import { comparedIn, coreRules, CoreRun, isRule } from "../checks/core.ts"
import type { Position, Server, World } from "../world/world.ts"

/** The place of a server in a row, and the server that a number at this place stands for. */
export type ServerPlace = { readonly place: number; readonly serverOf: (part: number) => Server }

const allRules = [...coreRules, ...repairRules]
const none: readonly string[] = []
const noChecks: RowChecks = { violated: () => none, violatedAfter: () => none }

/** Adds the comparison to an exploration that begins after the states of `opening`. `only` are the selected properties; undefined for all. */
export const withCore = <M>(
  prepared: Prepared<M>,
  opening: readonly World[],
  places: readonly ServerPlace[],
  only: readonly string[] | undefined,
): Prepared<M> => {
  const rules = allRules.filter((rule) => only?.includes(rule) ?? true)
  if (rules.length === 0) return prepared
  const { space, checks = noChecks } = prepared
  const { width, parts } = space.store
  const run = new CoreRun(opening[0]!)
  const brokenAtFirst = opening.reduce<string | undefined>((rule, world) => rule ?? run.broken(world), undefined)
  // After a wrong step, the name of the rule replaces the facts.
  const facts = new Parts<string>((text) => text, ...allRules)
  const isBroken = (known: number): boolean => known < allRules.length
  const servers = new Parts<Server>((server) => contentOf(comparedIn(server)))
  const compared = places.map(({ serverOf }) => new Memo((part) => servers.numberOf(serverOf(part))))
  const steps = new Tuples(4)
  const results: number[] = []
  const key = new Int32Array(4)
  const factsAfter = (known: number, at: Position, was: number, is: number): number => {
    key[0] = known
    key[1] = at
    key[2] = was
    key[3] = is
    const step = steps.intern(key, 0)
    if (step === results.length) {
      run.facts = facts.part(known)
      results.push(facts.numberOf(run.brokenBy(at, servers.part(was), servers.part(is)) ?? run.facts))
    }
    return results[step]!
  }
  const take: StateSpace<M>["take"] = (move, rows, offset, next, base, step) => {
    const counter = space.take(move, rows, offset, next, base, step)
    if (counter === undefined) return undefined
    let known = rows[offset + width]!
    for (let at = 0; at < places.length && !isBroken(known); at++) {
      const { place } = places[at]!
      if (rows[offset + place] === next[base + place]) continue
      const was = compared[at]!.of(rows[offset + place]!)
      const is = compared[at]!.of(next[base + place]!)
      if (was !== is) known = factsAfter(known, at, was, is)
    }
    next[base + width] = known
    return counter
  }
  const violatedByStep: RowChecks["violatedByStep"] = (changed, rows, offset, before, offsetBefore) => {
    const others = checks.violatedByStep?.(changed, rows, offset, before, offsetBefore) ?? none
    const known = rows[offset + width]!
    return isBroken(known) ? [...others, ...rules.filter((rule) => rule === allRules[known])] : others
  }
  return {
    ...prepared,
    space: { ...space, store: new Store([...parts, facts as Parts<unknown>]), take },
    checks: { ...checks, violatedByStep },
    first: Int32Array.of(...prepared.first, facts.numberOf(brokenAtFirst ?? run.facts)),
  }
}

/**
 * Searches for violations of the selected properties. Without a selection, a wrong step is reported only if it violates none of the
 * `invariants` later, because such a run also shows the damage.
 */
export const withDamage = async (
  search: (only: readonly string[] | undefined) => Promise<Found>,
  only: readonly string[] | undefined,
  invariants: readonly string[],
): Promise<Found> => {
  const found = await search(only)
  if (only !== undefined || found.outcome._tag !== "Violated" || !found.outcome.properties.some(isRule)) return found
  const later = await search(invariants)
  return later.outcome._tag === "Violated" ? later : found
}
