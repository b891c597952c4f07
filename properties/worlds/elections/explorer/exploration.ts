/** Explores elections, and replays the path to a violation or records its trace. */
import { traceOf } from "../checks/validation.ts"
import type { Event } from "../world/step.ts"
import { openSubject } from "../../../engine/subject/subject.ts"
import { type Step, stepsOf } from "../report/lines.ts"
import type { World } from "../world/world.ts"
import { eventOf } from "./event-code.ts"
import type { Found, Limits, SearchCallbacks } from "../../../engine/explorer/search.ts"
import type { Prepared, RowChecks } from "../../../engine/explorer/state-space.ts"
import { searchWith } from "../../../engine/explorer/team.ts"
import { type Transition, Transitions } from "./transitions.ts"
import { rulesOf, uncheckedIn } from "../implementation.ts"
import { type BoundName, boundNamed, firstWorld } from "../bounds/bounds.ts"
import { specificationOf } from "../checks/specification.ts"
import type { MutantName } from "../mutants/election.ts"
import { checksOf } from "./judging.ts"
import { known } from "../../../engine/options.ts"
import type { ExplorationTask } from "../../../engine/explorer/options.ts"
import { withMore } from "../../../engine/explorer/budgets.ts"
import { Packing } from "./packing.ts"
import { leads, lostQuorum } from "../world/terms.ts"
import { reaches, settles, Settling, withSettling } from "./settling.ts"

/** The definition of a task, which every thread receives. Another implementation must be open in the thread. */
export type TaskName = ExplorationTask<BoundName, MutantName>

/** A task with its initial state. */
export type Task = { readonly name: TaskName; readonly first: World; readonly packing: Packing }

/** Creates a task from its definition. */
export const taskOf = (name: TaskName): Task => {
  const first = firstWorld(withMore(boundNamed(name.bound), name.more), rulesOf(name.mutant, name.subject))
  return { name, first, packing: new Packing(first.stage) }
}

/** True if a leader can get a quorum of followers. No action shows that in a bound that establishes no epoch. */
export const canElect = ({ first, packing }: Task): boolean =>
  reaches(packing, first, (world) => world.servers.some((_, at) => leads(world, at) && !lostQuorum(world, at)))

/** True if all observers can find a leader. */
export const canObserve = ({ first, packing }: Task): boolean => {
  const observers = first.stage.ensemble.members.flatMap(({ role }, at) => (role === "observer" ? at : []))
  return reaches(packing, first, ({ servers }) => observers.every((at) => servers[at]?.peer?.election.state === "OBSERVING"))
}

/**
 * True if the task checks Settles. For this, the bound's model must include the property, and `properties` must contain it or be undefined.
 */
const judgesSettling = ({ bound, properties }: TaskName): boolean => {
  const { live } = boundNamed(bound)
  return live === true && (properties === undefined || properties.includes(settles))
}

/**
 * Creates the checks of a task; undefined if it has none.
 * @throws UsageError for an unknown property
 */
export const checksFor = async ({ name, first, packing }: Task): Promise<RowChecks | undefined> => {
  const { properties } = name
  if (properties?.length === 0) return undefined
  const spec = await specificationOf(first.stage)
  const names = [
    ...new Set(spec.inspector.inspections.map(({ check }) => check)),
    ...(boundNamed(name.bound).live === true ? [settles] : []),
  ]
  for (const property of properties ?? []) known("--property", property, names)
  const { subject } = first.stage.rules
  const unchecked = subject === undefined ? [] : uncheckedIn(subject)
  const checked = unchecked.length === 0 ? properties : (properties ?? names).filter((property) => !unchecked.includes(property))
  const checks = checksOf(packing, spec.inspector, checked)
  return judgesSettling(name) ? withSettling(checks, packing, new Settling(packing, spec.oracle)) : checks
}

/** Prepares the exploration that `name` defines. @throws UsageError for an unknown property */
export const prepare = async (name: TaskName): Promise<Prepared<Transition>> => {
  if (name.subject !== undefined) await openSubject(name.subject)
  const task = taskOf(name)
  const { store, stage } = task.packing
  const transitions = new Transitions(task.packing)
  return {
    space: {
      store,
      moves: (rows, offset) => transitions.of(rows, offset),
      take: (transition, rows, offset, next, base, step) => transition.take(rows, offset, transitions.up, next, base, step),
      counters: () => transitions.counters.all(),
    },
    checks: await checksFor(task),
    first: task.packing.pack(task.first),
    settings: stage.settings,
  }
}

export const explore = async (name: TaskName, threads: number, limits: Limits, callbacks: SearchCallbacks): Promise<Found> =>
  searchWith(threads, await prepare(name), { program: new URL("worker.ts", import.meta.url), task: name }, limits, callbacks)

/** Replays a path with the simulated ensemble, without the caches of the search. */
export const replay = ({ first }: Task, path: readonly number[]): { readonly initial: World; readonly steps: readonly Step[] } => ({
  initial: first,
  steps: stepsOf(first, path.map(eventOf)),
})

/** The trace (NDJSON) of a path. It begins with the start of the servers, which the path does not contain. */
export const traceOfPath = ({ name, first: { stage } }: Task, path: readonly number[]): string => {
  const { servers, late } = boundNamed(name.bound)
  const starts = Array.from({ length: servers }, (_, server): Event => ({ _tag: "Start", server }))
  const early = starts.filter((_, position) => !late.includes(position + 1))
  const about = { ...(name.mutant === undefined ? {} : { mutant: name.mutant }), bounds: name.bound }
  return traceOf(stage, [...early, ...path.map(eventOf)], about)
}
