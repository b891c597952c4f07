/**
 * Shortens failing runs by omitting events that the violation does not need. Without a limit of time, the result depends only on the run.
 *
 * fast-check cannot do this. It generates numbers, each of which picks one of the events that are enabled in its state, so that removing
 * a number changes the meaning of all later ones.
 */
import { partsToOmit } from "../../src/base/delta-debugging.ts"

/** Processes an event. Returns undefined if the event is impossible or changes nothing. */
export type Take<World, Event> = (world: World, event: Event) => World | undefined

/** True for the step that violates the property. A run ends with the first such step. */
export type Fails<World> = (before: World, after: World) => boolean

/** The possible events of a run, up to the first one that violates the property, and the state after them. */
export const played = <World, Event>(
  take: Take<World, Event>,
  initial: World,
  events: readonly Event[],
  fails: Fails<World> = () => false,
): { readonly events: readonly Event[]; readonly world: World; readonly hasFailed: boolean } => {
  const taken: Event[] = []
  let world = initial
  for (const event of events) {
    const after = take(world, event)
    if (after === undefined) continue
    taken.push(event)
    if (fails(world, after)) return { events: taken, world: after, hasFailed: true }
    world = after
  }
  return { events: taken, world, hasFailed: false }
}

/** Reduces a list of events to those that are possible. Returns undefined if the remaining run does not violate the property. */
export type Attempt<Event> = (events: readonly Event[]) => readonly Event[] | undefined | Promise<readonly Event[] | undefined>

/** Gets the length of the shortest run so far before each attempt. Returns the used share of the time for shortening, which is over at 1. */
export type Timekeeper = (length: number) => number

/** Starts the time for shortening, which is unlimited without `seconds`. `show` gets a line of progress about once a second. */
export const startTimekeeper = (seconds = Number.POSITIVE_INFINITY, show?: (line: string) => void): Timekeeper => {
  const begun = performance.now()
  let shown = 0
  return (length) => {
    const used = (performance.now() - begun) / 1000
    if (Math.floor(used) > shown) {
      shown = Math.floor(used)
      show?.(`shrinking: ${shown} s${Number.isFinite(seconds) ? ` of at most ${seconds} s` : ""}, ${length} steps remain`)
    }
    return seconds === 0 ? 1 : used / seconds
  }
}

/** The extent of the search for a shorter run. */
export type Extent<Event> = {
  /**
   * The servers that an event concerns. First, all events of a server are omitted at once: single events often cannot be omitted, because later
   * events depend on them.
   */
  readonly serversOf?: (event: Event) => readonly number[]
  /** The kind of an event. Next, all events of a kind are omitted at once, or all at one server: the next heartbeat would do the work of a single omitted one. */
  readonly kindOf?: ((event: Event) => string) | undefined
  /** A variant of an event that makes later ones unnecessary, such as a write with a fast disk. It is tried for all servers, and then for each. */
  readonly simplified?: ((event: Event) => Event) | undefined
  /** Limit of tried runs. It is a number and not a time, so that the result is the same on every machine. */
  readonly attemptsMax?: number
  /**
   * Pairs of events are omitted only in runs up to this length, because their number grows with the square of the length. Single omissions miss
   * pairs in which one event reverses the other, such as a cut and its repair.
   */
  readonly pairsLengthMax?: number
  readonly timekeeper?: Timekeeper | undefined
}

/** Omits smaller and smaller parts of a failing run, down to single events. Returns the shortest run found that still fails, or else `run`. */
export const shorten = async <Event>(
  run: readonly Event[],
  attempt: Attempt<Event>,
  {
    serversOf = () => [],
    kindOf,
    simplified,
    attemptsMax = Number.POSITIVE_INFINITY,
    pairsLengthMax = 0,
    timekeeper = () => 0,
  }: Extent<Event> = {},
): Promise<readonly Event[]> => {
  if (timekeeper(run.length) >= 1) return run
  const failing = await attempt(run)
  if (failing === undefined) return run
  let best = failing
  let attempts = 0
  /** Tries a variant of the best run, and returns true if it is the best one now. */
  const isShorter = async (some: readonly Event[]): Promise<boolean> => {
    const isSame = some.length === best.length && some.every((event, at) => event === best[at])
    if (isSame || attempts++ >= attemptsMax || timekeeper(best.length) >= 1) return false
    const shorter = await attempt(some)
    if (shorter === undefined || shorter.length >= best.length) return false
    best = shorter
    return true
  }
  const omitParts = async (): Promise<void> => {
    for (const [begin, end] of partsToOmit(() => best.length, Math.ceil(best.length / 2), Math.ceil))
      await isShorter(best.toSpliced(begin, end - begin))
  }
  const omitPair = async (): Promise<boolean> => {
    for (let first = 0; first < best.length; first++)
      for (let second = first + 1; second < best.length; second++)
        if (await isShorter(best.filter((_, at) => at !== first && at !== second))) return true
    return false
  }
  for (let server = 0; server < 8; server++) await isShorter(best.filter((event) => !serversOf(event).includes(server)))
  const omitKinds = async (): Promise<boolean> => {
    if (kindOf === undefined) return false
    const { length } = best
    if (simplified !== undefined && !(await isShorter(best.map(simplified))))
      for (const server of new Set(best.flatMap(serversOf)))
        await isShorter(best.map((event) => (serversOf(event).includes(server) ? simplified(event) : event)))
    for (const groupOf of [kindOf, (event: Event) => `${kindOf(event)} ${serversOf(event).join()}`])
      for (const group of new Set(best.map(groupOf))) await isShorter(best.filter((event) => groupOf(event) !== group))
    return best.length < length
  }
  await omitKinds()
  do await omitParts()
  while ((await omitKinds()) || (best.length <= pairsLengthMax && (await omitPair())))
  return best
}

/**
 * Like `shorten`, for an expensive `attempt`. The cheap `estimate` also accepts some runs that pass, so `attempt` confirms the run
 * whenever its length has halved. If the result passes, `attempt` continues from the last confirmed run.
 */
export const shortenByEstimate = async <Event>(
  run: readonly Event[],
  estimate: Attempt<Event>,
  attempt: Attempt<Event>,
  extent: Extent<Event>,
): Promise<readonly Event[]> => {
  let confirmed = run
  const checked: Attempt<Event> = async (events) => {
    const possible = await estimate(events)
    if (possible === undefined || possible.length > confirmed.length / 2) return possible
    if ((await attempt(possible)) === undefined) return undefined
    return (confirmed = possible)
  }
  const estimated = await shorten(run, checked, extent)
  return estimated.length === confirmed.length ? confirmed : ((await attempt(estimated)) ?? shorten(confirmed, attempt, extent))
}
