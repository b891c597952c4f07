/** Explores server state machines, and replays the path to a violation. */
import { assert } from "../../../src/base/assert.ts"
import { withMore } from "../../engine/explorer/budgets.ts"
import { Cached } from "../../engine/explorer/cached.ts"
import { apply, type Draft, type Move, stepsIn } from "../../engine/explorer/drafts.ts"
import { Counters, type Prepared, type StateSpace } from "../../engine/explorer/state-space.ts"
import type { Found, Limits, SearchCallbacks } from "../../engine/explorer/search.ts"
import { searchWith } from "../../engine/explorer/team.ts"
import type { ExplorationTask } from "../../engine/explorer/options.ts"
import { UsageError } from "../../engine/options.ts"
import { openSubject } from "../../engine/subject/subject.ts"
import { decorated } from "./mutants/all.ts"
import { withCore, withDamage } from "../zab/explorer/core.ts"
import { type Bound, type BoundName, boundNamed, settingOf } from "./bounds.ts"
import { type DefaultBoundName, defaultBounds, isDefaultBoundName } from "./default/bounds.ts"
import { decisionProperties, loadJudge } from "./default/judge.ts"
import { afterOpeningEvent, type DefaultBound } from "./default/openings.ts"
import * as Default from "./default/world.ts"
import { codeOf, type Event, eventOf, isFault, type Listing } from "./events.ts"
import { serverIn } from "./hosting.ts"
import { serverChecks, serverProperties } from "./invariants.ts"
import { formulaChecks, together } from "./judging.ts"
import { formulaNames, loadFormulas } from "./specification.ts"
import { Packing } from "./packing.ts"
import {
  after,
  applyEvent,
  comingToRest,
  listings,
  notificationListings,
  notificationsMax,
  settled,
  settling,
  type Step,
} from "./running.ts"
import { first, partOf, protocol, stageOf, type World } from "./world.ts"
import { asZabServer, asZabWorld } from "./zab-state.ts"

/** The task of an exploration. */
export type Task = ExplorationTask<BoundName | DefaultBoundName, string>

export const constantsOf = ({ bound, more }: Task): Omit<DefaultBound, "features"> =>
  withMore(isDefaultBoundName(bound) ? defaultBounds[bound] : boundNamed(bound), more)

/** The states of a bound's opening. The exploration begins in the last one. Without a `judge`, the decisions of default servers are not checked. */
const openingOf = (task: Task, judge: Default.Judge = () => undefined, refused: Event[] = []): readonly World[] => {
  const { bound, mutant, subject } = task
  const constants = constantsOf(task)
  if (!isDefaultBoundName(bound))
    return [beginningIn(subject === undefined ? constants : serverIn(subject).supported(constants), mutant, subject)]
  if (subject !== undefined) throw new UsageError(`--subject: the bound ${bound} needs zoocheck's extensions`)
  const { opening = [], paused } = constants
  const rules = mutant === undefined ? protocol : decorated(protocol, mutant)
  // The opening takes the first possible event each time, so it could neglect a slow link for ever.
  const worlds = begin(constants, Default.first({ ...constants, slowLinks: [] }, rules, judge)).slice(-1)
  for (const event of opening) {
    const last = worlds.at(-1)!
    if (event._tag === "Rest") worlds.push(...resting(settled(last), event.paused))
    else {
      const next = afterOpeningEvent(last, event)
      if (next === undefined) refused.push(event)
      else worlds.push(next)
    }
  }
  const stage = { ...worlds[0]!.stage, constants }
  return [...worlds, ...begin(constants, settled(worlds.at(-1)!), paused)].map(({ parts }) => ({ stage, parts }))
}

/** The events of a bound's opening that do not happen. */
export const refusedIn = (task: Task): readonly Event[] => {
  const refused: Event[] = []
  if (constantsOf(task).opening !== undefined) openingOf(task, undefined, refused)
  return refused
}

/** The state in which an exploration begins. */
export const beginningOf = (task: Task, judge?: Default.Judge): World => openingOf(task, judge).at(-1)!

/** The state in which runs begin. */
export const beginningIn = (constants: Bound, mutant: string | undefined, subject?: string): World => {
  const correct = subject === undefined ? protocol : { ...protocol, subject: serverIn(subject).machine }
  const rules = mutant === undefined ? correct : decorated(correct, mutant)
  return begin(constants, first(stageOf(settingOf(constants, subject !== undefined), rules))).at(-1)!
}

const begin = (constants: Bound, world: World, paused?: readonly number[]): World[] =>
  constants.begun ? resting(world, paused) : [constants.delays ? world : settled(world)]

const resting = (world: World, paused?: readonly number[]): World[] => {
  const packing = new Packing(world.stage)
  // Notifications take no time here, even if the bound delays them later. Delays could use up election rounds before the exploration
  // begins, and the number of rounds is limited.
  return [...comingToRest(world, (one, other) => packing.pack(one).join() === packing.pack(other).join(), paused)]
}

/** The states and steps for the search. If notifications take no time, they belong to the step before them. */
const spaceOf = (packing: Packing, delays: boolean): StateSpace<Move> => {
  const { store, stage } = packing
  const { width } = store
  const events = { codeOf, isFault, stepOf: (event: Event) => (draft: Draft) => applyEvent(stage, event, draft) }
  const { moveOf, steps } = stepsIn(store, events, (row, offset, changed) => (delays ? changed : settle(row, offset, changed)))
  const cached = (list: Listing): Cached<readonly Move[]> => new Cached(store, (reader) => list(reader).map(moveOf))
  const notifications = notificationListings(stage).map(cached)
  const lists = [...(delays ? notifications : []), ...listings(stage).map(cached)]
  const moves: (readonly Move[])[] = lists.map(() => [])
  const last = new Int32Array(width)
  // Many actions of extensions happen in notifications.
  const inNotifications = Default.isDefault(stage) ? new Counters() : undefined
  /** Delivers all notifications, and returns the changed places. Before `changed`, no notification was on its way. */
  function settle(row: Int32Array, offset: number, changed: number): number {
    let places = changed
    for (let at = 0, deliveries = 0; at < notifications.length;) {
      const list = notifications[at] as Cached<readonly Move[]>
      const [move] = (list.reads & places) === 0 ? [] : list.of(row, offset)
      if (move === undefined) at++
      else {
        const effect = apply(move, row, offset)
        places |= effect.changed
        if (inNotifications !== undefined) inNotifications.of(effect.action!).count++
        at = 0
        assert(deliveries++ < notificationsMax, "the number of successive notifications is limited")
      }
    }
    return places
  }
  return {
    ...steps,
    counters: () => [...steps.counters(), ...(inNotifications?.all() ?? [])],
    moves: (rows, offset) => {
      // Successive states often differ in few places, so most lists are those of the state before.
      let changed = 0
      for (let place = 0; place < width; place++) {
        const part = rows[offset + place] as number
        if (part !== last[place]) changed |= 1 << place
        last[place] = part
      }
      for (let i = 0; i < lists.length; i++) {
        const list = lists[i] as Cached<readonly Move[]>
        if (list.reads === -1 || (list.reads & changed) !== 0) moves[i] = list.of(rows, offset)
      }
      return moves
    },
    // If notifications can be delayed, they are ordinary events, and `settle` is not called.
    meet: (rows, offset) => {
      if (!delays) for (const list of notifications) list.of(rows, offset)
    },
  }
}

/** Prepares the exploration of a bound. Each thread opens the tested implementation. */
export const prepare = async (task: Task): Promise<Prepared<Move>> => {
  if (task.subject !== undefined) await openSubject(task.subject)
  const { delays, properties } = constantsOf(task)
  const judge = isDefaultBoundName(task.bound) ? await loadJudge() : undefined
  const selected = task.properties?.filter((name) => properties?.includes(name) ?? true) ?? properties
  return prepareFrom(openingOf(task, judge), delays, selected)
}

/** Prepares steps from the last of these states. If `delays` is false, notifications take no time. */
const prepareFrom = async (opening: readonly World[], delays: boolean, properties?: readonly string[]): Promise<Prepared<Move>> => {
  const beginning = opening.at(-1)!
  const { stage } = beginning
  const packing = new Packing(stage)
  const ofServers = serverChecks(packing, properties)
  const hasFormulas = properties === undefined || properties.some((name) => formulaNames.includes(name))
  const prepared = {
    space: spaceOf(packing, delays),
    checks: hasFormulas ? together(ofServers, formulaChecks(packing, (await loadFormulas())(opening[0]!, properties))) : ofServers,
    first: packing.pack(beginning),
    settings: stage.settings.flatMap(({ election, zab, role }) => [election, zab, role]),
  }
  const places = stage.settings.map((_, at) => ({
    place: stage.layout.server(at),
    serverOf: (part: number) => asZabServer(stage, at, packing.servers.part(part)),
  }))
  return withCore(prepared, opening.map(asZabWorld), places, properties)
}

/** Explores a bound. */
export const explore = async (task: Task, limits: Limits, callbacks: SearchCallbacks, threads = 1): Promise<Found> => {
  // Threads exchange states as plain data.
  if (threads > 1 && (isDefaultBoundName(task.bound) || constantsOf(task).handOverAt !== undefined))
    throw new UsageError(`--threads: the bound ${task.bound} runs in one thread`)
  const searchFor = async (properties: readonly string[] | undefined): Promise<Found> => {
    const own = properties === undefined ? task : { ...task, properties }
    return searchWith(threads, await prepare(own), { program: new URL("worker.ts", import.meta.url), task: own }, limits, callbacks)
  }
  return withDamage(searchFor, task.properties, [...serverProperties, ...decisionProperties, ...formulaNames])
}

/** Replays a path without the caches of the search. The result also has the events that take no time, which the path does not contain. */
export const replay = (task: Task, path: readonly number[], judge?: Default.Judge): readonly Step[] => {
  const { delays } = constantsOf(task)
  let before = beginningOf(task, judge)
  return path.flatMap((code) => {
    const event = eventOf(code)
    const { world, action } = after(before, event)
    const steps = [{ before, event, action, world }, ...(delays ? [] : settling(world))]
    before = steps.at(-1)?.world ?? world
    return steps
  })
}

/** The reason for which a module rejects a decision on this path, as lines. */
export const objectionAfter = async (task: Task, path: readonly number[]): Promise<readonly string[]> => {
  const world = isDefaultBoundName(task.bound) ? replay(task, path, await loadJudge()).at(-1)?.world : undefined
  const servers = world?.stage.settings.map((_, at): Default.Server => partOf(world, world.stage.layout.server(at))) ?? []
  return servers.flatMap(({ objection }) => objection?.text.split("\n") ?? [])
}
