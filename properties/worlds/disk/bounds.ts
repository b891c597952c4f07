/** The bounds of `explore disk`. After an opening, a server executes every short sequence of some tasks. */
import {
  accept,
  adopt,
  append,
  begin,
  clear,
  epoch,
  finish,
  flush,
  install,
  log,
  lose,
  type Operation,
  part,
  purge,
  restart,
  roll,
  save,
  scripts,
  snapshot,
  truncate,
} from "./script.ts"

type Operations = readonly Operation[]

export const tasks = {
  append: log(1),
  /** The next task meets transactions that are not flushed yet. */
  batch: [append(3)],
  /** No commit arrives, so a truncation can keep the tree. */
  uncommitted: [{ _tag: "Append", count: 2, isHeld: true }, flush],
  roll: [roll],
  epoch,
  "epoch-log": [roll, accept, ...log(1)],
  snapshot: [append(1), ...snapshot],
  /** The snapshot contains transactions after the one in its name. */
  "fuzzy-snapshot": [append(1), begin, append(2), finish],
  /** The next task meets an unfinished snapshot. */
  "begin-snapshot": [append(2), begin, part],
  "trunc-1": [truncate(1)],
  "trunc-2": [truncate(2)],
  "trunc-3": [truncate(3)],
  "trunc-unknown": [{ _tag: "TruncateUnknown" }],
  "snap-ahead": [install(0, 2)],
  "snap-behind": [install(2, 0)],
  "snap-diverged": [accept, install(2, 2)],
  "snap-empty-epoch": [accept, install(1, 0, true)],
  purge: [purge],
  restart: [restart],
  "damage-log": [lose("damage"), accept],
  "lose-log": [lose("newest log"), accept],
  "lose-epoch": [lose("epoch file"), accept],
  "save-trunc": [save, truncate(1)],
  "end-repair": [clear, adopt],
} as const satisfies Readonly<Record<string, Operations>>

export type Task = keyof typeof tasks

export const taskNames = Object.keys(tasks) as readonly Task[]

/** Two snapshots, and two logs with two transactions each. */
const fewFiles = { "few-files": [...epoch, ...log(2), ...snapshot, ...log(1), ...log(1)] }

/** Three snapshots, and four logs of two epochs. The last two logs have one transaction each. */
const manyFiles = { "many-files": [...epoch, ...log(2), ...snapshot, ...log(2), ...snapshot, ...log(1), roll, ...epoch, ...log(1)] }

/** A received snapshot is the only one, and one log follows it. */
const received = {
  received: [...epoch, ...log(1), install(0, 2), ...log(1)],
  "received-empty-epoch": [...epoch, ...log(2), accept, install(0, 0, true), adopt, ...log(1)],
}

/** The leader's snapshot has another history, and a lower zxid than the server's last log. */
const olderSnapshot: Readonly<Record<string, Operations>> = {
  "older-snapshot": [
    ...epoch,
    ...log(2),
    roll,
    ...epoch,
    ...log(1),
    accept,
    { _tag: "Install", back: 1, add: 1, marked: false, epochs: [1] },
    adopt,
    ...log(1),
  ],
}

const digests = (count: number): Operation => ({ _tag: "Append", count, hasDigests: true })

/** Files in which a start must tell a harmless gap from a loss. */
const gaps = {
  ...received,
  "only-logs": [...epoch, ...log(2), roll, ...epoch, ...log(1)],
  digests: [...epoch, digests(2), ...snapshot, digests(1), flush, roll, ...epoch, digests(1), flush],
  /** The third log causes a snapshot, and continues after it. */
  "continued-log": [...epoch, ...log(1), roll, ...log(1), restart, ...log(1), finish, ...log(1), ...log(1), restart],
  "old-epoch": [...epoch, ...log(2), roll, ...log(1), roll, ...epoch, ...log(1), ...snapshot, ...log(1)],
  "covered-log": [...epoch, digests(1), begin, digests(2), finish, roll, digests(2), flush],
}

/**
 * With two crashes, the second one interrupts the start, and the server also continues its tasks after the first, which can be a failed
 * sync. With damage, files are also missing after each crash, and damaged or missing at the end.
 */
type Faults = "one crash" | "two crashes" | "damage"

export type Bound = {
  /** The operations before the tasks, by name. Without tasks, the server crashes during the opening itself. */
  readonly openings: Readonly<Record<string, Operations>>
  readonly tasks: readonly Task[]
  /** The most tasks in a sequence. */
  readonly length: number
  readonly faults: Faults
  /** A seed selects the timing of system calls, and a variant of the machine (machine.ts). */
  readonly seeds: readonly number[]
}

const repairTasks: readonly Task[] = ["damage-log", "lose-log", "lose-epoch", "save-trunc", "end-repair"]
const usualTasks = taskNames.filter((name) => !repairTasks.includes(name))

const centralTasks: readonly Task[] = [
  "batch",
  "uncommitted",
  "roll",
  "epoch",
  "fuzzy-snapshot",
  "begin-snapshot",
  "trunc-1",
  "trunc-3",
  "snap-behind",
  "snap-diverged",
  "purge",
  "restart",
]
const removingTasks: readonly Task[] = ["trunc-1", "trunc-2", "trunc-3", "trunc-unknown", "purge"]

const usual = { openings: fewFiles, tasks: usualTasks, length: 1, faults: "one crash", seeds: [1] } as const

const newServer = { ...usual, openings: { empty: [] }, tasks: ["epoch", "append", "snap-empty-epoch"], faults: "two crashes" } as const
const removal = { ...usual, openings: manyFiles, tasks: [...removingTasks, "append", "uncommitted", "snapshot", "restart"] } as const
const repair = { ...usual, tasks: [...repairTasks, "append", "snap-ahead"] } as const

export const quickBounds: Readonly<Record<string, Bound>> = {
  long: { ...usual, openings: { ...scripts, ...olderSnapshot }, length: 0, seeds: [1, 2, 45] },
  "new-server": newServer,
  removal: { ...removal, length: 2 },
  received: { ...removal, openings: received, tasks: ["append", "snapshot", "trunc-1", "trunc-2", "purge"], length: 2 },
  repair: { ...repair, length: 2 },
  damage: { ...usual, tasks: ["append", "roll", "fuzzy-snapshot", "trunc-1", "snap-diverged", "snap-empty-epoch"], faults: "damage" },
  gaps: { ...usual, openings: { ...manyFiles, ...gaps }, tasks: ["purge"], faults: "damage" },
  "two-crashes": {
    ...usual,
    tasks: ["batch", "epoch", "epoch-log", "fuzzy-snapshot", "trunc-1", "trunc-3", "snap-ahead", "snap-behind"],
    faults: "two crashes",
  },
  pairs: { ...usual, length: 2 },
}

export const nightlyBounds: Readonly<Record<string, Bound>> = {
  triples: { ...usual, tasks: centralTasks, length: 3, seeds: [2] },
  "pairs-many-files": { ...usual, openings: manyFiles, tasks: centralTasks, length: 2, seeds: [45] },
  "repair-triples": { ...repair, length: 3 },
  "two-crashes-all": { ...usual, openings: { ...fewFiles, ...received }, faults: "two crashes", seeds: [3] },
  "damage-all": { ...usual, openings: { ...fewFiles, ...received }, faults: "damage", seeds: [2] },
}

export const bounds = { ...quickBounds, ...nightlyBounds }

/** One sequence of a bound, as the command line names it. */
export type Choice = { readonly opening: string; readonly tasks: readonly Task[]; readonly seed: number }

/** The operations of a choice. `opening` is the number of first operations without a crash. */
export type Sequence = { readonly script: Operations; readonly opening: number; readonly seed: number; readonly faults: Faults }

/** After a crash, the server must be able to log a transaction, which can differ from the one that it has lost. */
const closing: Operations = [{ _tag: "CatchUp" }, flush]

export const sequenceOf = (bound: Bound, { opening, tasks: chosen, seed }: Choice): Sequence => {
  const first = bound.openings[opening]!
  const { faults } = bound
  return {
    script: [...first, ...chosen.flatMap((name): Operations => tasks[name]), ...(faults === "two crashes" ? closing : [])],
    opening: bound.length === 0 ? 0 : first.length,
    seed,
    faults,
  }
}

const listsOf = (names: readonly Task[], length: number): readonly (readonly Task[])[] =>
  length === 0 ? [[]] : listsOf(names, length - 1).flatMap((list) => names.map((name) => [...list, name]))

/** All sequences of a bound. The shortest come first, so that the first violation needs no shrinking. */
export function* choicesOf(bound: Bound): Generator<Choice, void, undefined> {
  for (let length = 0; length <= bound.length; length += 1)
    for (const seed of bound.seeds)
      for (const opening of Object.keys(bound.openings))
        for (const list of listsOf(bound.tasks, length)) yield { opening, tasks: list, seed }
}
