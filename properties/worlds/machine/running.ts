/** Runs simulated servers without the caches of the search, for the beginning of explorations and for counterexamples. */
import { Random } from "../../../src/base/random.ts"
import type { Lens, Place, Reader } from "../../engine/explorer/cached.ts"
import type { Draft } from "../../engine/explorer/drafts.ts"
import * as Default from "./default/events.ts"
import { portListings } from "./default/port.ts"
import { applyEvent as applyToDefault } from "./default/step.ts"
import { hasHeartbeats, isDefault } from "./default/world.ts"
import {
  codeOf,
  type Event,
  isFault,
  type Listing,
  listings as usualListings,
  notificationListings as usualNotifications,
  withinBound,
} from "./events.ts"
import { applyEvent as applyToUsual } from "./step.ts"
import { silent, type Stage, type World } from "./world.ts"

/** Functions that together list all possible events, except notifications. */
export const listings = (stage: Stage): readonly Listing[] => (isDefault(stage) ? Default.listings(stage) : usualListings(stage))

/** For each ordered pair of servers, the function that lists the next message of the election port. */
export const notificationListings = (stage: Stage): readonly Listing[] =>
  hasHeartbeats(stage) ? withinBound(stage, portListings(stage, false)) : usualNotifications(stage)

/** Applies an event that is possible, and returns the name of its action. */
export const applyEvent = (stage: Stage, event: Event, draft: Draft): string =>
  isDefault(stage) ? applyToDefault(stage, event, draft) : applyToUsual(stage, event, draft)

/** Reads the parts of a state. */
export const readerOf = (parts: readonly unknown[]): Reader => ({ read: (place, lens) => lens(parts[place] as never) })

/** The next state of a run. */
export class RunDraft implements Draft {
  readonly #before: readonly unknown[]
  readonly parts: unknown[]

  constructor(before: readonly unknown[]) {
    this.#before = before
    this.parts = before.slice()
  }

  read<P, V>(place: Place<P>, lens: Lens<P, V>): V {
    return lens(this.#before[place] as P)
  }

  write<P>(place: Place<P>, part: P): void {
    this.parts[place] = part
  }

  append<T>(place: Place<readonly T[]>, elements: readonly T[]): void {
    this.parts[place] = [...(this.parts[place] as readonly T[]), ...elements]
  }

  removeFirst(place: Place<readonly unknown[]>): void {
    const queue = this.parts[place] as readonly unknown[]
    this.parts[place] = queue.length === 1 ? silent : queue.slice(1)
  }
}

/** Applies an event that is possible. */
export const after = ({ stage, parts }: World, event: Event): { readonly world: World; readonly action: string } => {
  const draft = new RunDraft(parts)
  const action = applyEvent(stage, event, draft)
  return { world: { stage, parts: draft.parts }, action }
}

type Listings = { readonly notifications: readonly Listing[]; readonly others: readonly Listing[] }

const known = new WeakMap<Stage, Listings>()

const listingsOf = (stage: Stage): Listings => {
  let lists = known.get(stage)
  if (lists === undefined) known.set(stage, (lists = { notifications: notificationListings(stage), others: listings(stage) }))
  return lists
}

/** The functions that together list all possible events. */
export const allListings = (stage: Stage): readonly Listing[] => {
  const { notifications, others } = listingsOf(stage)
  return [...notifications, ...others]
}

const listed = (lists: readonly Listing[], parts: readonly unknown[]): readonly Event[] => {
  const reader = readerOf(parts)
  return lists.flatMap((list) => list(reader))
}

/** The notifications that can arrive. */
const arriving = ({ stage, parts }: World): readonly Event[] => listed(listingsOf(stage).notifications, parts)

/** All possible events. Some may change nothing. */
export const possible = ({ stage, parts }: World): readonly Event[] => listed(allListings(stage), parts)

/** The state after an event; undefined if the event is impossible. */
export const take = (world: World, event: Event): World | undefined => {
  const code = codeOf(event)
  return possible(world).some((one) => codeOf(one) === code) ? after(world, event).world : undefined
}

/** One step of a run. */
export type Step = { readonly before: World; readonly event: Event; readonly action: string; readonly world: World }

/** The limit of successive notifications, if these take no time. In practice, there are at most a few dozen. */
export const notificationsMax = 1000

/** Delivers notifications until there are none, and returns the steps; undefined if they do not end. Each step takes the first one that `arriving` lists. */
const deliveries = (first: World): readonly Step[] | undefined => {
  const steps: Step[] = []
  for (let before = first; steps.length <= notificationsMax; before = steps.at(-1)!.world) {
    const [event] = arriving(before)
    if (event === undefined) return steps
    const { world, action } = after(before, event)
    steps.push({ before, event, action, world })
  }
  return undefined
}

export const settling = (first: World): readonly Step[] => {
  const steps = deliveries(first)
  if (steps === undefined) throw new Error(`servers send more than ${notificationsMax} notifications without end`)
  return steps
}

/** The state after `settling`. */
export const settled = (world: World): World => settling(world).at(-1)?.world ?? world

/**
 * Runs the servers without faults and transactions until no event changes their state any more, and returns all states from `first` on.
 * Notifications take no time, no cut heals, and the `paused` servers take no other step.
 */
export const comingToRest = (
  first: World,
  isEqual: (one: World, other: World) => boolean,
  paused: readonly number[] = [],
): readonly World[] => {
  const isDue = (event: Event): boolean => !isFault(event) && event._tag !== "Heal" && !paused.includes(event.server + 1)
  const worlds = [first]
  while (worlds.length <= notificationsMax) {
    const before = worlds.at(-1)!
    const next = possible(before).find((event) => isDue(event) && !isEqual(settled(after(before, event).world), before))
    if (next === undefined) return worlds
    worlds.push(settled(after(before, next).world))
  }
  throw new Error(`the servers still change their state after ${notificationsMax} steps`)
}

/** Limit of the steps of a fair run. An election and its synchronization need fewer than a hundred. */
const fairStepsMax = 2000

/** True if a run without faults reaches the goal. It takes the possible events in a pseudo-random order, and notifications take no time. */
export const reachesFairly = (first: World, isGoal: (world: World) => boolean): boolean => {
  const random = new Random(1)
  let world = first
  for (let steps = 0; steps <= fairStepsMax; steps++) {
    const delivered = deliveries(world)
    // Notifications without end are a livelock, too.
    if (delivered === undefined) break
    world = delivered.at(-1)?.world ?? world
    if (isGoal(world)) return true
    const events = possible(world).filter((event) => !isFault(event))
    if (events.length === 0) break
    world = after(world, events[random.between(0, events.length - 1)]!).world
  }
  return false
}
