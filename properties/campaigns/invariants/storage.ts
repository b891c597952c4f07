/** Lets the real storage code repeat the disk operations of a simulated server, and judges its recoveries by module RecoveryProperties. */
import * as fc from "fast-check"
import { among, bits } from "../../engine/walk/scenarios.ts"
import type { Failure } from "../../worlds/disk/crashes.ts"
import { simulator } from "../disk/tests.ts"
import { violatedFormula } from "../../worlds/disk/formulas.ts"
import type { Recoveries } from "../../worlds/disk/recoveries.ts"
import type { Operation } from "../../worlds/disk/script.ts"
import { partOf, type Server, type World } from "../../worlds/machine/world.ts"
import { historyOf, sameTxn } from "../../worlds/zab/world/world.ts"

/** The choices that a run of the ensemble leaves open. */
export type DiskPlan = {
  /** Selects the server. */
  readonly server: number
  /** The work of the server's own snapshots and purges that follows each of its other operations. */
  readonly maintenance: readonly ("Begin" | "Part" | "End" | "Purge" | undefined)[]
  /** Determines the duration of system calls, and the data that power losses leave. */
  readonly seed: number
}

export const diskPlans: fc.Arbitrary<DiskPlan> = fc.record({
  server: bits,
  maintenance: fc.array(among(undefined, undefined, undefined, "Begin", "Begin", "Part", "End", "Purge"), { maxLength: 60, size: "max" }),
  seed: bits,
})

type Disk = Server["disk"]

const emptyDisk: Disk = { accepted: 0, current: 0, snap: [], log: [], flushed: 0 }

/** The operations that change one simulated disk into the next. The end of a log that a power loss has removed is truncated. */
const changesBetween = (was: Disk, is: Disk): readonly Operation[] => {
  const [before, after] = [historyOf(was), historyOf(is)]
  const different = before.findIndex((txn, at) => !sameTxn(txn, after[at]))
  const shared = different < 0 ? before.length : different
  const [back, epochs] = [before.length - shared, after.slice(shared).map(({ zxid }) => zxid.epoch)]
  const operations: Operation[] = []
  if (is.accepted !== was.accepted) operations.push({ _tag: "Accept", epoch: is.accepted })
  if (is.snap !== was.snap && is.snap.length > 0) operations.push({ _tag: "Install", back, add: epochs.length, epochs, marked: false })
  else {
    if (back > 0) operations.push({ _tag: "Truncate", back, orInstall: true })
    for (const epoch of epochs) operations.push({ _tag: "Append", count: 1, epoch })
    if (is.flushed > was.flushed) operations.push({ _tag: "Flush" })
  }
  if (is.current > was.current) operations.push({ _tag: "Adopt" })
  return operations
}

/** A server under repair keeps its epochs only in memory, and forgets them in a crash. It never writes a lower one. */
const withRisingEpochs = (operations: readonly Operation[]): readonly Operation[] => {
  let highest = 0
  return operations.filter((operation) => {
    if (operation._tag !== "Accept" || operation.epoch === undefined) return true
    const isHigher = operation.epoch > highest
    highest = Math.max(highest, operation.epoch)
    return isHigher
  })
}

const removesHistory = (operation: Operation): boolean => "back" in operation && operation.back > 0

/** The disk operations of one server in a run. Servers that have removed transactions are preferred, because they are rare. */
export const operationsOf = (
  { first, steps }: { readonly first: World; readonly steps: readonly { readonly before: World; readonly after: World }[] },
  { server, maintenance }: DiskPlan,
): readonly Operation[] => {
  const { count, layout } = first.stage
  // A run lacks the steps in which its servers start anew, so only its first history is repeated.
  const gap = steps.findIndex(({ before }, at) => at > 0 && before.parts !== steps[at - 1]!.after.parts)
  const repeated = gap < 0 ? steps : steps.slice(0, gap)
  const all = Array.from({ length: count }, (_, at) => {
    const diskIn = (world: World): Disk => partOf(world, layout.server(at)).disk
    const changes = repeated.flatMap(({ before, after }) =>
      diskIn(before) === diskIn(after) ? [] : changesBetween(diskIn(before), diskIn(after)),
    )
    return withRisingEpochs([...changesBetween(emptyDisk, diskIn(first)), ...changes])
  })
  const rare = all.filter((operations) => operations.some(removesHistory))
  const chosen = rare.length > 0 ? rare : all
  return chosen[server % chosen.length]!.flatMap((operation, at) => {
    const next = maintenance[at]
    return next === undefined ? [operation] : [operation, { _tag: next }]
  })
}

/** A violated property, with the crash and the explanation as lines. */
export type DiskFailure = { readonly property: string; readonly lines: readonly string[] }

/** The first recovery that violates a formula. */
const judged = async ({ recoveries }: Recoveries): Promise<DiskFailure | undefined> => {
  for (const { candidates, causes } of recoveries) {
    const violated = await violatedFormula(candidates)
    if (violated !== undefined) return { ...violated, lines: [...causes, ...violated.lines] }
  }
  return undefined
}

/** A violation that only the checks of the campaign `disk` find. They also end the crashes at the first violation, which saves much time. */
const asDiskFailure = ({ property, causes, what }: Failure): DiskFailure => ({ property, lines: [...causes, what] })

export type Storage = {
  /** Executes operations, and recovers from every disk that a kill or a power loss can leave meanwhile. Returns the first violation. */
  readonly crashEverywhere: (operations: readonly Operation[], seed: number) => Promise<DiskFailure | undefined>
  readonly processorMs: () => number
  readonly close: () => Promise<void>
}

/** Starts the storage code, or a mutant of it, in a thread with simulated files. `onTested` gets each new list of operations. */
export const storageWith = (mutant: string | undefined, onTested: (operations: readonly Operation[], images: number) => void): Storage => {
  let thread: ReturnType<typeof simulator> | undefined
  /** The results of the latest seed. While a run is shortened, most attempts have the same operations. */
  let known = { seed: -1, results: new Map<string, DiskFailure | undefined>() }
  return {
    crashEverywhere: async (script, seed) => {
      if (known.seed !== seed) known = { seed, results: new Map() }
      const key = JSON.stringify(script)
      if (!known.results.has(key)) {
        const result = await (thread ??= simulator(mutant)).call("recoveries", { script, seed })
        onTested(script, result.images)
        known.results.set(key, (await judged(result)) ?? (result.failure && asDiskFailure(result.failure)))
      }
      return known.results.get(key)
    },
    processorMs: () => thread?.processorMs() ?? 0,
    close: async () => thread?.close(),
  }
}
