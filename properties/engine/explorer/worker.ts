/** A thread of an exploration. It expands its part of each level, and gives states away if it has too many. */
import { workerData } from "node:worker_threads"
import { serveCalls } from "../threads.ts"
import { Expansion } from "./expansion.ts"
import { Exchange, type StateTransfer } from "./state-transfer.ts"
import type { Prepared } from "./state-space.ts"
import type { VisitedMemory } from "./visited.ts"

/** The arguments of a thread. */
export type WorkerData = { readonly task: unknown; readonly number: number }

/** The number of states that are expanded before the search checks its limits. */
const slice = 8192

export type Thread = ReturnType<typeof threadOf>

/**
 * The functions of the thread with this number. `isAlone` is true if there are no others. The functions are not `async`, because the failure of
 * another implementation must end the thread: only then the error keeps its name and its properties on the way to the search.
 */
export const threadOf = <M extends { readonly code: number }>(prepared: Prepared<M>, number: number, isAlone = false) => {
  const expansion = new Expansion(prepared.space, prepared.checks, { number, together: !isAlone })
  const exchange = new Exchange(prepared.space.store, prepared.settings, number)
  return {
    /** Returns the names of the invariants that the initial state violates. The first thread has this state. */
    begin: (visited: VisitedMemory) => Promise.resolve(number === 0 ? expansion.begin(prepared.first, visited) : []),
    expand: ({ visited, quota }: { readonly visited: VisitedMemory; readonly quota: number }) => {
      expansion.expand(visited, quota, slice)
      const { found, generated, left } = expansion
      return Promise.resolve({ found, generated, left })
    },
    turn: () => {
      const { found, generated, breach } = expansion
      const log = { parents: expansion.parents.slice(0, found), codes: expansion.codes.slice(0, found) }
      expansion.turn()
      return Promise.resolve({ found, generated, breach, log })
    },
    give: ({ count, to }: { readonly count: number; readonly to: number }) => Promise.resolve(exchange.give(expansion.frontier, count, to)),
    receive: (transfer: StateTransfer) => {
      const known = expansion.frontier.size
      exchange.receive(transfer, expansion.frontier)
      return Promise.resolve(expansion.meet(known))
    },
    counters: () => Promise.resolve([...prepared.space.counters()]),
  }
}

/** Answers the calls to this thread. `prepare` prepares the task that all threads have. */
export const serve = async <M extends { readonly code: number }>(prepare: (task: never) => Promise<Prepared<M>>): Promise<void> => {
  const { task, number } = workerData as WorkerData
  serveCalls(threadOf(await prepare(task as never), number))
}
