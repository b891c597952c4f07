/** Derives the status of an ensemble from the answers of its servers: the leader, its epoch, and the failovers. */
import { format, zero } from "../../base/zxid.ts"
import { parseSrvr } from "../../server/administration/srvr.ts"

/** The last known status of a server. */
export type ServerStatus =
  /** The process was killed or stopped, and is restarted soon. */
  | { readonly _tag: "Down" }
  /** The server does not answer yet, or has no leader and serves no clients. */
  | { readonly _tag: "Looking" }
  | {
      readonly _tag: "Serves"
      readonly mode: string
      readonly epoch: number
      readonly zxid: string
      readonly connections: number
      readonly nodes: number
    }

/** The status of all servers. Times are milliseconds of a monotonic clock. */
export type EnsembleStatus = {
  /** In the order of their ids, which begin with 1. */
  readonly servers: readonly ServerStatus[]
  /** The id of the leader; null for none. */
  readonly leader: number | null
  readonly epoch: number
  /** Time at which the last leader was lost. Null while there is a leader, and before the first one. */
  readonly lostAtMs: number | null
  readonly failOvers: number
  /** Duration of the last failover, during which there was no leader. */
  readonly lastFailOverMs: number | null
}

/** `leads`: a server became leader. `lost`: a server no longer answers as the leader. */
export type LeaderEvent =
  | { readonly event: "leads"; readonly server: number; readonly epoch: number; readonly withoutLeaderMs: number | null }
  | { readonly event: "lost"; readonly server: number }

/** The status before any server has answered. */
export const initialStatus = (size: number): EnsembleStatus => ({
  servers: Array.from({ length: size }, () => ({ _tag: "Looking" })),
  leader: null,
  epoch: 0,
  lostAtMs: null,
  failOvers: 0,
  lastFailOverMs: null,
})

/** The leader with the newest epoch. A former leader may still answer that it leads. */
const leaderIn = (servers: readonly ServerStatus[]): { readonly id: number; readonly epoch: number } | undefined =>
  servers
    .flatMap((server, index) => (server._tag === "Serves" && server.mode === "leader" ? [{ id: index + 1, epoch: server.epoch }] : []))
    .toSorted((a, b) => b.epoch - a.epoch)[0]

/** Updates the status with new answers of the servers. Also returns the changes of the leader. */
export const updateStatus = (
  status: EnsembleStatus,
  servers: readonly ServerStatus[],
  nowMs: number,
): { readonly status: EnsembleStatus; readonly events: readonly LeaderEvent[] } => {
  const leader = leaderIn(servers)
  const isSame = leader?.id === status.leader && (leader === undefined || leader.epoch === status.epoch)
  if (isSame || (leader === undefined && status.leader === null)) return { status: { ...status, servers }, events: [] }
  const lost: readonly LeaderEvent[] = status.leader === null ? [] : [{ event: "lost", server: status.leader }]
  const lostAtMs = status.leader === null ? status.lostAtMs : nowMs
  if (leader === undefined) return { status: { ...status, servers, leader: null, lostAtMs }, events: lost }
  // Electing the first leader is not a failover. Neither is a late answer of the leader, which keeps its epoch.
  const withoutLeaderMs = lostAtMs === null || leader.epoch === status.epoch ? null : nowMs - lostAtMs
  const failedOver = withoutLeaderMs !== null
  return {
    status: {
      servers,
      leader: leader.id,
      epoch: leader.epoch,
      lostAtMs: null,
      failOvers: status.failOvers + (failedOver ? 1 : 0),
      lastFailOverMs: failedOver ? withoutLeaderMs : status.lastFailOverMs,
    },
    events: [...lost, { event: "leads", server: leader.id, epoch: leader.epoch, withoutLeaderMs }],
  }
}

/** Parses the answer to the command `srvr`. The epoch comes from the server's disk. */
export const parseStatus = (srvr: string, epoch: number): ServerStatus => {
  const status = parseSrvr(srvr)
  if (status === undefined) return { _tag: "Looking" }
  const { mode, zxid = zero, connections, nodes } = status
  // Does not count the connection that sent `srvr`.
  return { _tag: "Serves", mode, epoch, zxid: format(zxid), connections: Math.max(0, (connections || 1) - 1), nodes: nodes || 0 }
}
