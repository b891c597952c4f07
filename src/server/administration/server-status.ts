/** The server state that is reported by four-letter words, the AdminServer and metrics. Functions return the current values. */
import type { Member, ServerId } from "../../base/ensemble.ts"
import type { Zxid } from "../../base/zxid.ts"
import type { State } from "../../protocol/server/state.ts"
import { isEstablished } from "../../protocol/zookeeper/zab/state.ts"
import type { EarlyCommitStatus } from "../../service/extensions/extended-service.ts"
import type { Load } from "../../service/statistics/load.ts"
import type { ServiceStatus } from "../../service/status.ts"
import type { ReplayedTree } from "../../store/storage/replica.ts"
import { lastZxid } from "../../store/tree/apply.ts"
import type { Counters } from "../client-port/connections.ts"
import type { ServerConfig, StandaloneConfig } from "../config/load.ts"
import type { DiskSpace } from "../disk/disk-space.ts"
import { type FileWaits, hangsAfterMs, stallText } from "../disk/file-waits.ts"
import type { FolderMeter } from "../disk/folder-sizes.ts"
import type { Connections } from "../quorum-port/connections.ts"
import { standaloneAnswer, type StopAnswer } from "../extensions/ok-to-stop/ok-to-stop.ts"
import type { System } from "../system/system.ts"
import type { ServerStats } from "./server-stats.ts"
import type { Pool } from "../../store/tree/pool.ts"

/** The state that only a member of an ensemble has. */
type EnsembleStatus = {
  /** The current state of the server's state machine. */
  readonly state: () => State
  /** The connections of the quorum port. */
  readonly connections: Pick<Connections, "with">
  readonly earlyCommits: () => EarlyCommitStatus
  readonly okToStop: () => Promise<StopAnswer>
  /** True if this learner has told its leader, this server, that their trees differ. */
  readonly differs?: (id: ServerId) => boolean
  /** A line for each voter that this server cannot reach, while it stays outside. */
  readonly obstacles?: () => readonly string[]
  /** The dangers of a membership change by restarts. */
  readonly changeWarnings?: () => readonly string[]
}

export type ServerStatus = {
  readonly system: System
  readonly config: ServerConfig | StandaloneConfig
  /** The text of zoo.cfg when the server started; null if the file could not be read. */
  readonly configurationText: string | null
  readonly service: ServiceStatus
  /** The counters of the client ports; undefined until all client ports are open. */
  readonly clientPort: () => Counters | undefined
  /** The tree, and the transactions after which its digest differed from the leader's. */
  readonly replica: () => Pick<ReplayedTree, "tree" | "differing">
  /** Null for a standalone server. */
  readonly ensemble: EnsembleStatus | null
  /** True for a member of an ensemble. Its `ensemble` is null until its state machine has started. */
  readonly isMember?: true
  readonly stats: ServerStats
  readonly pool: Pool
  /** Measures the load of the next seconds. `ms` is their length. */
  readonly load: () => Promise<Load & { readonly ms: number }>
  /** The sizes of the data folders, the free space, and the operations for which the server waits. */
  readonly disk: FolderMeter & Pick<FileWaits, "longestMs" | "stall"> & DiskSpace
}

/** The reason for which health checks fail; undefined unless the disk hangs. */
export const diskFailure = ({ disk }: ServerStatus): string | undefined => {
  const stall = disk.stall()
  return stall !== undefined && stall.ms >= hangsAfterMs ? `the disk hangs: ${stallText(stall)}` : undefined
}

/** True while the server serves clients. Most commands work only then. */
export const isServing = ({ service }: ServerStatus): boolean => service.mode() !== undefined

/**
 * The zxid that operators see: that of the last transaction, or the start of the established epoch until it has one. Monitors count elections
 * by its upper half. In ZooKeeper, only the leader shows the new epoch. Here its learners do, too, so equal zxids still mean equal data.
 */
export const shownZxid = ({ ensemble, replica }: ServerStatus): Zxid => {
  const last = lastZxid(replica().tree)
  const zab = ensemble?.state().zab
  return zab !== undefined && isEstablished(zab) && zab.epoch > last.epoch ? { epoch: zab.epoch, counter: 0 } : last
}

/** ZooKeeper's answer to most commands while the server does not serve clients. */
export const notServing = "This ZooKeeper instance is not currently serving requests"

/** A server that is connected to this leader. */
type Learner = Pick<Member, "id" | "role"> & {
  /** True if the learner is synchronized and serves clients. */
  readonly isSynced: boolean
}

/** The learners sorted by id; empty if this server does not lead. (Apache: Leader.getForwardingFollowers, getObservingLearners.) */
export const learnersOf = ({ state }: EnsembleStatus): readonly Learner[] => {
  const { role, learners, settings } = state().zab
  if (role !== "LEADING") return []
  return settings.ensemble.members.flatMap(({ id, role: part }, position): readonly Learner[] => {
    const learner = learners[position]
    return learner === undefined ? [] : [{ id, role: part, isSynced: learner.progress === "SERVING" }]
  })
}

/** The answer of any server to `ok-to-stop`. */
export const okToStop = ({ ensemble, isMember }: ServerStatus): Promise<StopAnswer> =>
  ensemble?.okToStop() ?? Promise.resolve(isMember === true ? { verdict: "not yet", reason: "this server is starting" } : standaloneAnswer)
