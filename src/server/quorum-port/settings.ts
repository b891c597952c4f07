/** Timeouts and limits of a quorum port. */
import { defaultLimits, type PacketLimits } from "../../wire/quorum-packet.ts"
import type { PeerSecurity } from "../peer-security/peer-security.ts"
import type { System } from "../system/system.ts"

export type Settings = {
  readonly system: System
  /** True if the server listens on all addresses of the machine (`quorumListenOnAllIPs`). */
  readonly listenOnAllAddresses: boolean
  /** The number of attempts to listen on the port; 0 for no limit. */
  readonly bindAttempts: number
  /** The pause between two attempts to listen on the port. */
  readonly bindPauseMs: number
  /**
   * `initLimit` in ms. Limits the time for connecting to the leader, the time until a new connection sends FOLLOWERINFO or OBSERVERINFO,
   * and the time without data before NEWLEADER is acknowledged.
   */
  readonly initLimitMs: number
  /** `syncLimit` in ms. Limits the time without data after NEWLEADER is acknowledged. */
  readonly syncLimitMs: number
  /**
   * If a new connection has the server id of a connected learner, this learner must answer a PING within this time: one tick. Without an
   * answer, the new connection replaces the old one.
   */
  readonly answerMs: number
  /** The idle time after which TCP checks that the other machine is alive. */
  readonly idleMs: number
  /** The number of attempts to connect to the leader. */
  readonly connectAttempts: number
  /** The pause between two attempts to connect to the leader. (Apache: leaderConnectDelayDuringRetryMs. This server ignores that key.) */
  readonly connectPauseMs: number
  /** The time for which an incoming connection may wait until this server becomes leader. */
  readonly callerWaitMs: number
  /**
   * Replaces `callerWaitMs` after each start, until this server leads or follows in an established epoch. The time is longer for a new
   * server, which has never led or followed a leader.
   */
  readonly firstCallerWaitMs: number
  /**
   * True if incoming connections may also wait while this server follows a leader. If that leader resigns and names this server as its
   * successor, other learners may learn this first, and connect while this server still follows.
   */
  readonly acceptWhileFollowing: boolean
  /** Limit for connections without a complete FOLLOWERINFO or OBSERVERINFO. Above it, the oldest one is closed. */
  readonly callersMax: number
  /** Limit for connected learners that are not members. They are about to join the ensemble, or were removed from it. */
  readonly nonMembersMax: number
  /** Size limits for packets. */
  readonly limits: PacketLimits
  /** Returns the limit for the bytes that wait to be sent on one connection. */
  readonly queueBytesMax: () => number
  /** Returns the limit for the small packets that wait for all learners together. Each queue has its own copy of them. */
  readonly allQueuesBytesMax: () => number
  /**
   * Returns the current size of the tree, in bytes. Until a learner has caught up, its send queue may exceed `queueBytesMax` by this size.
   * If the leader closed the connection at a lower limit, the learner would have to synchronize again, probably with a snapshot of the
   * whole tree.
   */
  readonly treeBytes: () => number
  /** Returns the most memory for that excess, in bytes. It is negative if snapshots in progress take a part of `queueBytesMax`. */
  readonly catchUpBytesMax: () => number
  /** TLS between servers; null without TLS. */
  readonly security: PeerSecurity | null
}

const queueBytesMax = 256 * 1024 * 1024

/**
 * The defaults of all settings except `system`, `initLimitMs`, `syncLimitMs` and `idleMs`, which the caller must give. (Apache:
 * Learner.connectToLeader.)
 */
export const defaultSettings = {
  listenOnAllAddresses: false,
  bindAttempts: 3,
  bindPauseMs: 1000,
  answerMs: 2000,
  connectAttempts: 5,
  connectPauseMs: 100,
  callerWaitMs: 1000,
  firstCallerWaitMs: 1000,
  acceptWhileFollowing: false,
  callersMax: 128,
  nonMembersMax: 0,
  limits: defaultLimits,
  queueBytesMax: () => queueBytesMax,
  allQueuesBytesMax: () => Number.POSITIVE_INFINITY,
  treeBytes: () => 0,
  catchUpBytesMax: () => Number.POSITIVE_INFINITY,
  security: null,
}

const secondMs = 1000

/** The longest idle time that Linux accepts for TCP keep-alive: 2^15 - 1 seconds. */
const idleMaxMs = 32_767 * secondMs

/** The socket options for this idle time, rounded up to whole seconds. */
export const tcpOptions = ({ idleMs }: Pick<Settings, "idleMs">): { noDelay: true; keepAlive: true; keepAliveInitialDelay: number } => ({
  noDelay: true,
  keepAlive: true,
  keepAliveInitialDelay: Math.min(Math.max(Math.ceil(idleMs / secondMs) * secondMs, secondMs), idleMaxMs),
})
