/**
 * Generates random histories of a data directory: runs of servers of several releases, full disks, and restored backups. Starts the threads
 * that execute them.
 */
import * as fc from "fast-check"
import type { Threads } from "../../../engine/threads.ts"
import { simulationThreads } from "../../../worlds/server/loading/threads.ts"
import { backupNames } from "./restoring.ts"
import type { HistoryRunner } from "./run.ts"

export const historyThreads = (count: number): Threads<HistoryRunner> => simulationThreads(new URL("run.ts", import.meta.url), count)

/** The releases of ZooKeeper whose data files differ, from the oldest to the newest, and zoocheck. */
export const releases = ["3.4", "3.5", "3.8", "3.9", "zoocheck"] as const
export type Release = (typeof releases)[number]

/** True for releases that write a digest of the tree into each transaction and snapshot. */
export const usesDigests = (release: Release): boolean => release !== "3.4" && release !== "3.5"

const longestRun = 9

const run = (release: Release) =>
  fc.record({
    _tag: fc.constant("Run" as const),
    release: fc.constant(release),
    isMember: fc.boolean(),
    writes: fc.nat(longestRun),
    /** The indexes of the writes before which a snapshot begins; 0 is the first write. */
    snapshots: fc.uniqueArray(fc.nat(longestRun), { maxLength: 3 }).map((places) => places.toSorted((a, b) => a - b)),
    /** The number of logged transactions that are not applied when a snapshot begins. ZooKeeper writes the log first. */
    lag: fc.nat(2),
    /** The number of nodes that are written to a snapshot between two transactions. */
    nodesAtOnce: fc.integer({ min: 1, max: 6 }),
    /** The number of bytes after which the disk is full; undefined for a disk with enough space. */
    space: fc.option(fc.nat(6000), { nil: undefined, freq: 3 }),
    purges: fc.boolean(),
  })

const restore = fc.record({
  _tag: fc.constant("Restore" as const),
  backup: fc.constantFrom(...backupNames),
  /** The epoch files: those of the backup, those of another server, empty ones, or none. */
  epochs: fc.constantFrom("its own", "other", "empty", "none"),
})

type Drawn<Generator> = Generator extends fc.Arbitrary<infer Value> ? Value : never

/** A run of one server on the directory. */
export type Run = Drawn<ReturnType<typeof run>>

/** Restores a backup into an empty directory. */
export type Restore = Drawn<typeof restore>

export type DirectoryHistory = readonly (Run | Restore)[]

/** Histories in which no run uses an older release than the runs before it. */
export const history: fc.Arbitrary<DirectoryHistory> = fc
  .array(fc.nat(releases.length - 1), { minLength: 1, maxLength: 4 })
  .chain((chosen) =>
    fc.tuple(
      ...chosen.toSorted((a, b) => a - b).map((index) => fc.tuple(run(releases[index] ?? "zoocheck"), fc.option(restore, { freq: 2 }))),
    ),
  )
  .map((parts) => parts.flatMap(([one, restored]) => (restored === null ? [one] : [one, restored])))

/**
 * Changes a run so that its disk is never full, it has at least one transaction, and no snapshot begins before the server has applied the
 * first transaction of the run. An earlier snapshot would overwrite the previous one, because both would have the same name. Real servers
 * never take a snapshot so early.
 */
const withoutDamage = (one: Run): Run => ({
  ...one,
  space: undefined,
  writes: one.writes + 1,
  snapshots: one.snapshots.filter((place) => place > one.lag),
})

/** Random runs that leave healthy files. Standalone servers of ZooKeeper 3.4 leave no snapshot, so later releases refuse to start. */
export const healthyRuns: fc.Arbitrary<readonly Run[]> = history.map((parts) =>
  parts.flatMap((part) => (part._tag === "Run" && (part.release !== "3.4" || part.isMember) ? [withoutDamage(part)] : [])),
)
