/** The disk of a replicated log: durable files, and the changes that a power loss can undo. */
import { Random } from "../../../src/base/random.ts"
import type { LogOutput } from "../../../src/protocol/log-part.ts"

export type Change = Extract<LogOutput, { readonly _tag: "Write" | "Append" | "Delete" }>
export type Flush = Extract<LogOutput, { readonly _tag: "Sync" | "Flush" }>

/** `queue` has the changes that are not durable and the unfinished flushes, in the order of their requests. */
export type Disk = { readonly files: ReadonlyMap<string, string>; readonly queue: readonly (Change | Flush)[] }

export const emptyDisk: Disk = { files: new Map(), queue: [] }

const isFlush = (task: Change | Flush): task is Flush => task._tag === "Sync" || task._tag === "Flush"

export const nextFlush = ({ queue }: Disk): Flush | undefined => queue.find(isFlush)

export const unflushed = ({ queue }: Disk): readonly Change[] => queue.filter((task): task is Change => !isFlush(task))

const apply = (files: Map<string, string>, change: Change): void => {
  if (change._tag === "Delete") files.delete(change.file)
  else files.set(change.file, (change._tag === "Append" ? (files.get(change.file) ?? "") : "") + change.data)
}

/** Finishes the oldest flush. It covers only changes that were requested before it, and discards them if it fails, as Linux does. */
export const afterFlush = (disk: Disk, fails: boolean): Disk => {
  const end = disk.queue.findIndex(isFlush)
  const files = new Map(disk.files)
  const queue: (Change | Flush)[] = []
  for (const [at, task] of disk.queue.entries()) {
    if (at < end && !isFlush(task) && task.file === (disk.queue[end]?.file ?? task.file)) apply(files, task)
    else if (at !== end) queue.push(task)
  }
  return { files: fails ? disk.files : files, queue }
}

/** Each file keeps its first changes, independently of the other files. With the seed 0, no change survives. */
export const afterPowerLoss = (disk: Disk, seed: number): { readonly disk: Disk; readonly lost: readonly Change[] } => {
  const random = new Random(seed)
  const files = new Map(disk.files)
  const all = unflushed(disk)
  const lost = [...new Set(all.map(({ file }) => file))].flatMap((name) => {
    const changes = all.filter(({ file }) => file === name)
    const kept = seed === 0 ? 0 : Math.floor(random.fraction() * (changes.length + 1))
    for (const change of changes.slice(0, kept)) apply(files, change)
    return changes.slice(kept)
  })
  return { disk: { files, queue: [] }, lost }
}
