/** Sequences of operations of a simulated server, as data. They are valid in any state of the disk. */
import { Random } from "../../../src/base/random.ts"

/** One operation. An impossible one, such as a part of a snapshot that was not begun, is skipped. */
export type Operation =
  /**
   * Appends transactions of an epoch, by default of the accepted one, without waiting for the disk.
   * With `isHeld`, no commit arrives for them, so a truncation can drop them without rebuilding the tree.
   * Without `hasDigests`, no digest of the tree helps a recovery to find a gap.
   */
  | { readonly _tag: "Append"; readonly count: number; readonly epoch?: number; readonly isHeld?: true; readonly hasDigests?: true }
  /** Appends a transaction of the same epoch as the last one, as a DIFF can do after a later epoch was accepted. */
  | { readonly _tag: "CatchUp" }
  /** Waits until all transactions are durable. */
  | { readonly _tag: "Flush" }
  /** Ends the log file, as scrubbing does. The next transaction begins a new one. */
  | { readonly _tag: "Roll" }
  /** Lets a periodic snapshot begin after the last appended transaction, and waits until its file exists. */
  | { readonly _tag: "Begin" }
  /** Lets the snapshot continue for a moment. */
  | { readonly _tag: "Part" }
  /** Waits until the snapshot is complete. */
  | { readonly _tag: "End" }
  /** Accepts an epoch, by default the next one. */
  | { readonly _tag: "Accept"; readonly epoch?: number }
  /** Writes the accepted epoch as the current one. */
  | { readonly _tag: "Adopt" }
  /** Truncates the last `back` transactions, if possible. With `orInstall`, the server otherwise gets a snapshot without them. */
  | { readonly _tag: "Truncate"; readonly back: number; readonly orInstall?: boolean }
  /** Asks for a truncation after a transaction that the server lacks, at the end of its first epoch. The server must refuse. */
  | { readonly _tag: "TruncateUnknown" }
  /**
   * Installs a snapshot of a leader. It lacks the server's last `back` transactions, and has `add` other transactions of the accepted
   * epoch. If `marked` is true and the server has no transactions of the accepted epoch yet, `add` is ignored, and the zxid of the snapshot
   * has this epoch and the counter 0. `epochs` gives each added transaction another epoch.
   */
  | { readonly _tag: "Install"; readonly back: number; readonly add: number; readonly marked: boolean; readonly epochs?: readonly number[] }
  | { readonly _tag: "Purge" }
  /** Lets the server finish its work in a quiet ensemble, stops it, and starts it again. */
  | { readonly _tag: "Restart" }
  /** Stops the server, harms its files, and starts it again. */
  | { readonly _tag: "Lose"; readonly what: Harm }
  /** Clears the loss of a server, as after its repair. */
  | { readonly _tag: "Clear" }
  /** Makes the next truncation or installation save the tree, as if the ensemble had continued without this server. */
  | { readonly _tag: "Save" }

/** The ways in which a stopped server loses files. Damage is a changed byte in the first transaction of the newest log. */
export const harms = ["damage", "newest log", "epoch file"] as const
export type Harm = (typeof harms)[number]

export const operationText = (operation: Operation): string => {
  switch (operation._tag) {
    case "Append":
      return `Append ${operation.count}${operation.isHeld === true ? " held" : ""}`
    case "Truncate":
      return `Truncate ${operation.back}`
    case "Install":
      return `Install -${operation.back} +${operation.add}${operation.marked ? " marked" : ""}`
    case "Lose":
      return `Lose (${operation.what})`
    default:
      return operation._tag
  }
}

export const append = (count: number): Operation => ({ _tag: "Append", count })
export const truncate = (back: number): Operation => ({ _tag: "Truncate", back })
export const install = (back: number, add: number, marked = false): Operation => ({ _tag: "Install", back, add, marked })
export const [flush, begin, part, finish, accept, adopt, purge] = (
  ["Flush", "Begin", "Part", "End", "Accept", "Adopt", "Purge"] as const
).map((_tag): Operation => ({ _tag })) as [Operation, Operation, Operation, Operation, Operation, Operation, Operation]

export const lose = (what: Harm): Operation => ({ _tag: "Lose", what })
export const roll: Operation = { _tag: "Roll" }
export const restart: Operation = { _tag: "Restart" }
export const clear: Operation = { _tag: "Clear" }
export const save: Operation = { _tag: "Save" }

/** Appends transactions, and waits until they are durable. */
export const log = (count: number): readonly Operation[] => [append(count), flush]
export const snapshot = [begin, finish] as const
/** Begins the next epoch. */
export const epoch = [accept, adopt] as const

/** The fixed sequences by name. All their crash points are tried. */
export const scripts = {
  /** Accepted and current epochs, and a batch that is longer than a sector. */
  epochs: [accept, ...log(1), adopt, accept, ...log(2), adopt, ...log(1)],
  /** A snapshot is written while transactions are applied. A new log begins before the snapshot is complete. */
  fuzzy: [...epoch, ...log(2), append(1), begin, part, ...log(3), part, append(1), finish, ...log(1)],
  /** A truncation removes a snapshot and several logs. New transactions replace the removed ones. */
  truncation: [...epoch, ...log(2), ...snapshot, ...log(2), ...snapshot, ...log(1), truncate(3), accept, ...log(1), adopt],
  /** A leader's snapshot replaces the server's log. The leader lacks the last transactions of this log. */
  installation: [...epoch, ...log(3), accept, install(2, 0), adopt, accept, ...log(1), adopt],
  /** A leader's snapshot replaces the server's own snapshot and log. The leader has other transactions at the end. */
  replacement: [...epoch, ...log(2), ...snapshot, ...log(1), accept, ...log(1), accept, install(2, 2), adopt, ...log(1)],
  /** A leader's snapshot has a zxid with the counter 0. Such a zxid marks the beginning of an epoch, and no transaction has it. */
  marked: [...epoch, ...log(2), accept, ...log(1), accept, install(1, 0, true), adopt, ...log(1)],
  /** A snapshot of a leader has the same zxid as an own one, which can also contain later transactions. */
  relabelled: [...epoch, append(3), begin, append(2), finish, flush, accept, install(2, 0), adopt, ...log(1)],
  /** The leader belongs to another ensemble. Ordinary synchronizations follow, which must not remove the kept files. */
  foreign: [...epoch, ...log(3), accept, install(3, 3), adopt, append(2), install(1, 0), append(2), truncate(1)],
  /** Old snapshots and logs are removed. */
  purge: [...epoch, append(1), ...snapshot, ...log(1), ...snapshot, ...log(2), ...snapshot, ...log(1), purge, ...log(1)],
  /** Each start adds a log, and no periodic snapshot is due. */
  restarts: [...epoch, ...[1, 1, 1, 1].flatMap((count) => [append(count), restart])],
  /** A server with a damaged log gets the leader's snapshot, and returns. */
  damaged: [...epoch, ...log(1), ...snapshot, ...log(1), lose("damage"), purge, accept, install(0, 2), adopt, ...log(1), clear, ...log(1)],
  /** A server without its newest log gets transactions, saves its tree before a truncation, and returns. */
  shortened: [...epoch, ...log(2), ...snapshot, ...log(1), lose("newest log"), accept, ...log(2), save, truncate(1), adopt, clear, accept],
  /** Servers continue without data from a leader: one without an epoch file, one without its newest log, and one with a damaged log. */
  continued: [...epoch, ...log(1), ...harms.toReversed().flatMap((what) => [lose(what), accept, clear, adopt, ...log(1)])],
  /** A leader's snapshot arrives while an own one is written. A truncation within the newest log then removes the next own one. */
  overtaken: [...epoch, append(3), begin, install(1, 0), accept, append(2), begin, append(3), finish, truncate(1)],
} as const satisfies Readonly<Record<string, readonly Operation[]>>

export type ScriptName = keyof typeof scripts

const randomLength = 20

/** Random sequences whose seed leaves this remainder, divided by 5, also contain losses. */
const lossRemainder = 1

/** Those with this remainder contain restarts. */
const restartRemainder = 3

/** Those with this remainder contain transactions without a commit. */
const heldRemainder = 4

/** Those with this remainder begin with `overlap`. */
const overlapRemainder = 0

/** A synchronization meets an own snapshot that is being written, or was just completed. Independent operations rarely have this order. */
const overlap = (random: Random): readonly Operation[] => [
  append(random.between(1, 3)),
  begin,
  ...(random.chance(0.5) ? [append(random.between(2, 3)), finish] : []),
  random.chance(0.5) ? truncate(1) : install(random.between(1, 2), 0),
]

/** A random sequence of operations. */
export const randomScript = (seed: number): readonly Operation[] => {
  const random = new Random(seed)
  const hasLosses = seed % 5 === lossRemainder
  const held = (): Operation => ({ _tag: "Append", count: random.between(1, 3), isHeld: true })
  const back = (): Operation => truncate(random.between(1, 2))
  const drawn: (() => Operation)[] = [
    () => append(random.between(1, 3)),
    () => append(1),
    () => flush,
    () => flush,
    () => begin,
    () => part,
    () => finish,
    () => accept,
    () => adopt,
    () => truncate(random.between(0, 4)),
    () => install(random.between(0, 3), random.between(0, 2), random.chance(0.3)),
    () => purge,
    ...(hasLosses ? [...harms.map((what) => () => lose(what)), () => clear, () => clear, () => save] : []),
    ...(seed % 5 === heldRemainder ? [held, held, held, held, back, back, back] : []),
    ...(seed % 5 === restartRemainder ? [() => restart, () => restart, () => append(1)] : []),
  ]
  const opening = seed % 5 === overlapRemainder ? [...overlap(random), ...overlap(random)] : []
  return [
    accept,
    append(1),
    flush,
    ...opening,
    ...Array.from({ length: randomLength - opening.length }, () => (drawn[random.between(0, drawn.length - 1)] ?? (() => flush))()),
    ...(hasLosses ? [accept, clear] : []),
  ]
}

/**
 * The indexes of the operations with which a server can continue after a crash in the operation `crashedIn`. It repeats this operation.
 * After a crash in Install or Truncate, it can also continue with the next one, because a leader does not always repeat these requests.
 * A loss is not repeated.
 */
export const continuations = (script: readonly Operation[], crashedIn: number): readonly number[] => {
  const tag = script[crashedIn]?._tag
  if (tag === "Lose") return [crashedIn + 1]
  return tag === "Install" || tag === "Truncate" ? [crashedIn, crashedIn + 1] : [Math.max(0, crashedIn)]
}

/**
 * The number of transactions that the script appends before the next snapshot begins: those from the operation `from` up to the next Begin.
 * If `hasBegun` is true, the snapshot of this Begin has already begun, so the transactions between this Begin and the following one are
 * counted instead.
 */
export const txnsUntilSnapshot = (script: readonly Operation[], from: number, hasBegun: boolean): number => {
  const nextBegin = (at: number): number => script.findIndex(({ _tag }, index) => index >= at && _tag === "Begin")
  const begun = hasBegun ? nextBegin(Math.max(0, from)) + 1 : from
  const end = hasBegun && begun === 0 ? -1 : nextBegin(begun)
  if (end < 0) return Number.POSITIVE_INFINITY
  return script.slice(begun, end).reduce((sum, operation) => sum + (operation._tag === "Append" ? operation.count : 0), 0)
}
