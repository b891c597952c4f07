/** Runs the servers of a situation with their clocks, until they serve or the time is over. */
import type { Event } from "../timed/events.ts"
import { learnersOf, workingLeader } from "../timed/predicates.ts"
import { after } from "../timed/step.ts"
import { type Moment, positionsOf, serverAt, surroundingsOf, type World } from "../timed/world.ts"

/** The time for which a leader must stay. It exceeds the time in which heartbeats end a role. */
const lastingMs = 1500

export type Recovery = {
  /** The time from which one leader has served with the expected servers, and has committed a write; undefined if none has. */
  readonly servedMs: number | undefined
  readonly failure: { readonly property: string; readonly why: string } | undefined
  readonly moments: readonly Moment[]
  readonly last: World
}

/** `isExpected` is true for the servers that must follow a leader. `order` selects the order of simultaneous steps. */
export const recover = (
  first: World,
  limitMs: number,
  isExpected: (at: number, leader: number, world: World) => boolean,
  order = 0,
): Recovery => {
  const moments: Moment[] = []
  let world = first
  const play = (event: Event): void => {
    const { stage, parts } = world
    world = after({ stage, parts }, event).world
    moments.push(...(world.through ?? []))
  }
  const passedMs = (): number => surroundingsOf(world).nowMs - surroundingsOf(first).nowMs
  const run = (ms: number, until?: "available"): boolean => {
    const endMs = passedMs() + ms
    play({ _tag: "Run", ms, seed: order + passedMs(), ...(until && { until }) })
    return passedMs() === endMs || (until !== undefined && workingLeader(world) !== undefined)
  }
  const completeLeader = (): number | undefined => {
    const leader = workingLeader(world)
    if (leader === undefined) return undefined
    const learners = learnersOf(world, leader)
    return positionsOf(world.stage).every((at) => at === leader || learners.includes(at) || !isExpected(at, leader, world))
      ? leader
      : undefined
  }
  const result = (servedMs: number | undefined, failure?: Recovery["failure"]): Recovery => {
    const [why] = positionsOf(world.stage).flatMap((at) => serverAt(world, at).failed ?? [])
    return { servedMs, failure: why === undefined ? failure : { property: "AssertionsHold", why }, moments, last: world }
  }
  const endless = { property: "FallsSilent", why: "the servers answer each other without end" }

  while (passedMs() < limitMs) {
    if (!run(limitMs - passedMs(), "available")) return result(undefined, endless)
    const [leader, sinceMs] = [completeLeader(), passedMs()]
    if (leader === undefined) {
      if (!run(200)) return result(undefined, endless)
      continue
    }
    const { epoch } = serverAt(world, leader).peer!.zab
    if (!run(lastingMs)) return result(undefined, endless)
    if (completeLeader() !== leader || serverAt(world, leader).peer!.zab.epoch !== epoch) continue
    const { length } = serverAt(world, leader).tree
    play({ _tag: "Write", server: leader, other: 0 })
    run(1)
    const { tree } = serverAt(world, leader)
    if (tree.length > length) return result(sinceMs)
  }
  return result(undefined)
}
