// The part of the threads that help with a search.
import { ExpandedValues } from "../explore/expanded-values.ts"
import type { Assignment } from "./helpers.ts"
import { expandStates } from "./level.ts"
import { control, stops } from "./memory.ts"
import { SharedStates } from "./shared-states.ts"
import { SharedSteps } from "./shared-steps.ts"
import type { ThreadSearch } from "./thread-search.ts"

/** Helps with each level until the leader no longer uses these tables. `isMemoryFull` is called regularly. */
export const help = (search: ThreadSearch, { tables, counts }: Assignment, isMemoryFull: () => boolean): void => {
  const { control: numbers } = tables
  const { valueTable } = search.model
  const states = new SharedStates(tables)
  valueTable.join(tables.values)
  const expanded = new ExpandedValues(search.model)
  search.prepare()
  for (let order = 0, checkpoints = 0; ;) {
    Atomics.wait(numbers, control.order, order)
    order = Atomics.load(numbers, control.order)
    if (Atomics.load(numbers, control.stop) === stops.end) return
    if (numbers[control.checkpoints] !== checkpoints) valueTable.startNewBlocks()
    checkpoints = numbers[control.checkpoints]!
    expanded.release(states, numbers[control.next]!)
    search.counts.setTo([])
    search.share(states, tables.steps.length === 0 ? null : new SharedSteps(tables), true)
    expandStates(search, tables, () => {
      if (isMemoryFull()) Atomics.store(numbers, control.stop, stops.alone)
    })
    search.counts.copyTo(counts)
    if (Atomics.sub(numbers, control.working, 1) === 1) Atomics.notify(numbers, control.working)
  }
}
