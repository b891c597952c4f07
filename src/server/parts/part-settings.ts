/** Derives the settings of the state machine (src/protocol/server) and of the ports between servers from the configuration. */
import type { Sizes } from "../../base/sizes.ts"
import { epochMax } from "../../base/zxid.ts"
import { usedEpochOf } from "../members/backup-members.ts"
import type { Settings } from "../../protocol/server/state.ts"
import { times } from "../../protocol/zookeeper/election/election.ts"
import { pauses } from "../../protocol/zookeeper/peer/roles.ts"
import { announcedText, effectiveConfiguration, type Members } from "../../protocol/zookeeper/reconfiguration/membership.ts"
import { contentBytesOf } from "../../store/tree/limits.ts"
import type { Pool } from "../../store/tree/pool.ts"
import { frozenBytesOf } from "../../store/tree/snapshot.ts"
import type { Tree } from "../../store/tree/tree.ts"
import { defaultLimits, type PacketLimits } from "../../wire/quorum-packet.ts"
import type { ServerConfig } from "../config/load.ts"
import type { ElectionPortOptions } from "../election-port/election-port.ts"
import type { ConnectionsOptions } from "../quorum-port/connections.ts"
import { queuesBytesMax } from "../system/budget.ts"

/** The highest counter that a zxid can have. */
const counterMax = 0xffff_ffff

/** A learner for which more data waits does better with a new synchronization. */
const queueBytesMax = 256 * 2 ** 20

/** Limit for the learners that are connected to a leader without being members of the ensemble. */
const nonMembersMax = 16

/** The time for which a new server keeps an early learner waiting, in ms. That learner takes no part in an election meanwhile. */
const newCallerWaitMs = 5000

/** Minimum time without a leader before the server accepts read-only clients, in ms. (Apache: QuorumPeer.run.) */
const readOnlyAfterMsMin = 2000

/** Limit for each of the two waits of a stopped leader for its followers, in ms. `zkServer.sh stop` fails after 30 seconds. */
const shutdownMsMax = 12_000

/** Settings of the state machine. */
export const stateMachineSettings = (
  { settings, own }: ServerConfig,
  members: Members,
  { windowSize, windowBytesMax, longHistoryBytes, firstCounter, unloggedBytesMax }: Sizes["protocol"],
  lastCounter = counterMax,
): Settings => {
  const self = own.id
  const { ensemble, text: configuration } = effectiveConfiguration(members)
  return {
    ...(settings.reconfigEnabled ? { members } : {}),
    election: {
      ensemble,
      self,
      configuration: announcedText(members, members.inFiles),
      finalizeWaitMs: times.finalizeWaitMs,
      minNotificationIntervalMs: settings.minNotificationIntervalMs,
      maxNotificationIntervalMs: settings.maxNotificationIntervalMs,
    },
    zab: {
      ensemble,
      self,
      configuration,
      windowSize,
      windowBytesMax,
      longHistoryBytes,
      firstCounter,
      lastCounter,
      lastEpoch: epochMax,
      usedEpoch: usedEpochOf(settings),
    },
    role: {
      ...pauses,
      initLimitMs: settings.initLimitTicks * settings.tickTimeMs,
      tickMs: settings.tickTimeMs,
      syncLimitMs: settings.syncLimitTicks * settings.tickTimeMs,
      shutdownMs: Math.min(settings.syncLimitTicks * settings.tickTimeMs, shutdownMsMax),
      unloggedBytesMax,
      observerDelayMs: settings.observerElectionDelayMs,
      readOnlyAfterMs: settings.service.sessions.readOnlyEnabled ? Math.max(readOnlyAfterMsMin, settings.tickTimeMs) : null,
      asksStandalone: true,
    },
  }
}

/** The limits of the quorum port for this value of jute.maxbuffer. Longer data comes from a server with a higher value. */
const packetLimitsFor = (frameBytesMax: number): PacketLimits => ({
  ...defaultLimits,
  dataBytesMax: Math.max(defaultLimits.dataBytesMax, 2 * frameBytesMax),
  tooLongText: (what, bytes) =>
    `${what} has ${bytes} bytes, but jute.maxbuffer is ${frameBytesMax} on this server; set it to the highest value of all servers, at least ${Math.ceil(bytes / 2)}, and restart this server`,
})

/** Settings of the quorum port. `isNew` is true for a server that has never led or followed a leader. */
export const quorumPortSettings = (
  { settings }: ServerConfig,
  isNew: boolean,
  pool: Pool,
  tree: () => Tree,
): ConnectionsOptions["settings"] => {
  const syncLimitMs = settings.syncLimitTicks * settings.tickTimeMs
  return {
    listenOnAllAddresses: settings.quorumListenOnAllIPs,
    bindAttempts: settings.electionPortBindRetryCount,
    initLimitMs: settings.initLimitTicks * settings.tickTimeMs,
    syncLimitMs,
    idleMs: syncLimitMs,
    answerMs: settings.tickTimeMs,
    // 20 attempts take 2 seconds. On a busy machine, a new leader can need longer to accept connections than the default of half a second.
    // If the learner gave up, the leader might miss its quorum, and wait in vain until initLimit is over.
    connectAttempts: 20,
    // An Apache server waits for no missing voter, so it may connect before its leader leads. If the connection were closed, it would
    // search in vain for another leader until initLimit is over.
    ...(isNew ? { firstCallerWaitMs: newCallerWaitMs } : {}),
    acceptWhileFollowing: settings.reconfigEnabled || settings.service.sessions.keepConnections,
    nonMembersMax,
    queueBytesMax: () => Math.min(queuesBytesMax(pool), queueBytesMax),
    allQueuesBytesMax: () => queuesBytesMax(pool),
    treeBytes: () => contentBytesOf(tree()),
    catchUpBytesMax: () => Math.floor(queuesBytesMax(pool) / 2) - frozenBytesOf(tree()),
    limits: packetLimitsFor(settings.service.clientPort.frameBytesMax),
  }
}

/** Settings of the election port. */
export const electionPortSettings = ({ settings }: ServerConfig): NonNullable<ElectionPortOptions["settings"]> => ({
  listenOnAllAddresses: settings.quorumListenOnAllIPs,
  bindAttempts: settings.electionPortBindRetryCount,
  connectTimeoutMs: settings.cnxTimeoutMs,
  handshakeTimeoutMs: settings.handshakeTimeoutMs,
  keepAlive: settings.tcpKeepAlive,
})
