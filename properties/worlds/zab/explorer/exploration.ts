/** Runs an exploration of Zab, and replays its result. */
import { type Move, stepsIn } from "../../../engine/explorer/drafts.ts"
import type { ExplorationTask } from "../../../engine/explorer/options.ts"
import { type Found, type Limits, search, type SearchCallbacks } from "../../../engine/explorer/search.ts"
import type { StateSpace } from "../../../engine/explorer/state-space.ts"
import { alone } from "../../../engine/explorer/team.ts"
import type { ZabMutantName } from "../mutants/zab.ts"
import { UsageError } from "../../../engine/options.ts"
import { invariantNames, loadInvariants } from "../checks/invariants.ts"
import { rulesFor } from "../hosting/hosting.ts"
import { type Step, stepsOf } from "../report/lines.ts"
import { candidates } from "../world/enabled.ts"
import type { Event } from "../world/step.ts"
import type { Server, World } from "../world/world.ts"
import { type Bound, type BoundName, boundNamed, firstWorld } from "./bounds.ts"
import { withCore, withDamage } from "./core.ts"
import { Packing, stepOf } from "./packing.ts"
import { withMore } from "../../../engine/explorer/budgets.ts"
import { checksOf } from "./judging.ts"

export type Task = ExplorationTask<BoundName, ZabMutantName>

/** The initial state. An implementation must be open in this thread. @throws UsageError if it does not support the bound */
export const worldOf = (task: Task): World => {
  const rules = rulesFor(task)
  const bound: Bound = withMore(boundNamed(task.bound), task.more)
  if (rules.subject?.playsAllRoles !== true) return firstWorld(bound, rules)
  const { file, declared } = rules.subject
  const refuse = (what: string): never => {
    throw new UsageError(`the bound ${task.bound} has ${what}, which ${file} does not support; use another --bound`)
  }
  if (bound.firstObserver !== undefined && !declared.supportsObservers) refuse("observers")
  if (bound.weights !== undefined && !declared.supportsWeights) refuse("weights")
  return firstWorld({ ...bound, commitThread: declared.appliesLater }, rules)
}

/** The events of all explorations. The code of an event is its index, so that a path is a list of numbers. */
const events: Event[] = []
const codes = new Map<string, number>()

const codeOf = (event: Event): number => {
  const key = Object.values(event).join(" ")
  let code = codes.get(key)
  if (code === undefined) codes.set(key, (code = events.push(event) - 1))
  return code
}

const spaceOf = (packing: Packing): StateSpace<Move> => {
  const { moveOf, steps } = stepsIn<Event>(packing.store, { codeOf, isFault: () => false, stepOf: stepOf(packing) })
  return { ...steps, moves: (rows, offset) => [candidates(packing.unpack(rows, offset)).map(moveOf)] }
}

/** Explores all states, and checks the invariants and the rules of ZabCore in `properties`; undefined for all. */
export const explore = async (task: Task, limits: Limits, callbacks: SearchCallbacks): Promise<Found> => {
  const first = worldOf(task)
  const searchFor = async (only: readonly string[] | undefined): Promise<Found> => {
    const packing = new Packing(first.stage)
    const judge =
      only?.length === 0 ? undefined : checksOf((await loadInvariants())(first, only), (rows, offset) => packing.unpack(rows, offset))
    const places = first.servers.map((_, at) => {
      const place = packing.server(at)
      return { place, serverOf: (part: number) => packing.store.parts[place]!.part(part) as Server }
    })
    const prepared = withCore({ space: spaceOf(packing), checks: judge, first: packing.pack(first), settings: [] }, [first], places, only)
    return search(alone(prepared.space, prepared.checks, prepared.first), limits, callbacks)
  }
  return withDamage(searchFor, task.properties, invariantNames)
}

/** Replays a path with the simulated ensemble, without the caches of the search. */
export const replay = (task: Task, path: readonly number[]): readonly Step[] =>
  stepsOf(
    worldOf(task),
    path.map((code) => events[code]!),
  )
