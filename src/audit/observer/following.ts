/**
 * Follows the leader of a running ensemble as an observer, and keeps its tree in memory. Uses the state machine of a server, but
 * no disk and no election port. So it never votes, and the leader counts it for no quorum, because its id belongs to no member. (Apache:
 * Observer.observeLeader.)
 */
import { majority, type ServerId } from "../../base/ensemble.ts"
import { usualSizes } from "../../base/sizes.ts"
import * as Zxid from "../../base/zxid.ts"
import { driverOf, type Host } from "../../protocol/server/executor.ts"
import { server } from "../../protocol/server/server.ts"
import type { Settings } from "../../protocol/server/state.ts"
import { times } from "../../protocol/zookeeper/election/election.ts"
import { pauses } from "../../protocol/zookeeper/peer/roles.ts"
import type { DiskResult, DiskTask } from "../../protocol/zookeeper/zab/disk-task.ts"
import type { Txn } from "../../protocol/zookeeper/zab/packet.ts"
import type { Recovered } from "../../protocol/zookeeper/zab/state.ts"
import { incomingOf, withCompleteSnapshot } from "../../server/replication/incoming.ts"
import { type ConnectionEvent, type Ending, newChannelCounters } from "../../server/quorum-port/connection.ts"
import { connectToLeader } from "../../server/quorum-port/leader-connection.ts"
import { defaultSettings } from "../../server/quorum-port/settings.ts"
import { nodeSystem } from "../../server/system/system.ts"
import { type ReplayedTree, treeReplica } from "../../store/storage/replica.ts"
import { lastZxid } from "../../store/tree/apply.ts"
import type { Tree } from "../../store/tree/tree.ts"
import type { Address } from "../../wire/address.ts"
import type { WirePacket } from "../../wire/quorum-packet-contents.ts"
import { packetLimits } from "../packet-limits.ts"

/** A connection to a leader that has sent its tree, and sends each further transaction. */
export type Following = {
  readonly leader: ServerId
  readonly epoch: number
  readonly tree: Tree
  /** The last received transactions, the oldest first. */
  readonly recent: () => readonly Txn[]
  /** The first transaction after which the digest of the tree differed from the leader's digest. */
  readonly differsSince: () => Zxid.Zxid | undefined
  /** Waits for a transaction. Resolves with false if the connection ends, or if the leader does not send the transaction in time. */
  readonly until: (zxid: Zxid.Zxid) => Promise<boolean>
  /** The reason for the end of the connection; undefined while it is open. */
  readonly ending: () => Ending | undefined
}

export type Leader = { readonly id: ServerId; readonly address: Address }

/** The longest time without data from the leader. It must send a PING every half tick, and a tick seldom has more than 2 s. */
const silenceMs = 30_000
/** The longest wait for a transaction that a server already has. The leader sends transactions to all learners at the same time. */
const transactionWaitMs = 10_000
/** Limits for the received transactions that are kept to explain differences: their number and their bytes. */
const recentMax = 10_000
const recentBytesMax = 2 ** 26

const replica = treeReplica()

/** The result of a disk task. There is no disk, so every task is complete at once. */
const resultOf = (task: DiskTask): DiskResult => {
  switch (task._tag) {
    case "WriteAcceptedEpoch":
      return { _tag: "AcceptedEpochWritten", epoch: task.epoch }
    case "WriteCurrentEpoch":
      return { _tag: "CurrentEpochWritten", epoch: task.epoch }
    case "Append":
      return { _tag: "Logged", zxids: [task.txn.zxid] }
    case "Truncate":
      return { _tag: "Truncated", lastZxid: Zxid.zero, window: [] }
    case "InstallSnapshot":
      return { _tag: "SnapshotInstalled", zxid: task.zxid }
  }
}

/** The disk of an observer without data. It has promised no epoch, so it cannot raise the epoch of a new leader. */
const noData: Recovered = { acceptedEpoch: 0, currentEpoch: 0, lastZxid: Zxid.zero, base: Zxid.zero, window: [] }

const settingsOf = (self: ServerId, leader: ServerId): Settings => {
  const common = { ensemble: majority([leader], [self]), self, configuration: "" }
  return {
    election: { ...common, ...times },
    zab: { ...common, windowSize: 0, lastCounter: 0xffff_ffff, lastEpoch: Zxid.epochMax },
    role: { ...pauses, initLimitMs: silenceMs, observerDelayMs: 0, readOnlyAfterMs: null, asksStandalone: false },
  }
}

/**
 * Connects to the quorum port of a server as the observer `self`. Resolves when the server has sent its tree, or with the reason why it does
 * not lead this observer. The signal ends the attempt, and also the connection.
 */
export const follow = ({ id: leader, address }: Leader, self: ServerId, signal: AbortSignal): Promise<Following | Ending> =>
  new Promise((resolve) => {
    let epoch = 0
    let replayed = replica.empty()
    let ending: Ending | undefined
    const recent: Txn[] = []
    let recentBytes = 0
    const waiting = new Set<() => void>()

    const end = (why: Ending): void => {
      ending ??= why
      connection.close(why)
      resolve(ending)
      for (const check of waiting) check()
    }

    const host: Host = {
      // The connection is opened below.
      connect: () => undefined,
      disconnect: () => end({ reason: "left", detail: "the leader has named its successor" }),
      send: (_to, packet) => {
        // No client is connected to this observer, so it reports no active sessions.
        connection.send((packet._tag === "PING" ? { ...packet, body: [] } : packet) as WirePacket)
        if (packet._tag === "ACK") connection.synchronized()
      },
      // Only leaders send snapshots.
      sendSnapshot: () => undefined,
      close: (_peer, detail) => end({ reason: "protocol", detail }),
      submit: (asked) => {
        const task = withCompleteSnapshot(asked)
        if (task._tag === "InstallSnapshot") replayed = task.content as ReplayedTree
        driver.feed(resultOf(task))
      },
      deliver: (txn) => {
        const bytes = txn.payload as Uint8Array
        const wrong = replica.apply(replayed, bytes, 0, bytes.length)
        if (wrong !== undefined) return end({ reason: "protocol", detail: `${Zxid.format(txn.zxid)}: ${wrong}` })
        incoming.applied(bytes.length)
        recent.push(txn)
        recentBytes += bytes.length
        if (recent.length > 2 * recentMax || recentBytes > recentBytesMax) {
          recent.splice(0, Math.ceil(recent.length / 2))
          recentBytes = recent.reduce((sum, { payload }) => sum + (payload as Uint8Array).length, 0)
        }
        for (const check of waiting) check()
      },
      serve: (_mode, established) => {
        epoch = established
        resolve(following)
      },
    }
    const driver = driverOf({
      server,
      settings: settingsOf(self, leader),
      recovered: noData,
      host: () => host,
      onDefect: (defect) => {
        throw defect
      },
    })
    const incoming = incomingOf({
      sizes: usualSizes,
      database: { truncationProblem: () => Promise.resolve(undefined) },
      state: driver.state,
      feed: driver.feed,
      refuse: (_connection, why) => end({ reason: "protocol", detail: why }),
    })
    const on = (event: ConnectionEvent): void => {
      switch (event._tag) {
        case "PacketReceived":
          return incoming.packet(event.connection, event.packet)
        case "SnapshotPiece":
          return incoming.piece(event.bytes)
        case "SnapshotEnd":
          return incoming.snapshotEnd(event.connection, event.length)
        case "Disconnected":
          return end(event.ending)
        default:
          return
      }
    }
    const connection = connectToLeader({
      leader,
      address,
      settings: {
        ...defaultSettings,
        system: nodeSystem,
        initLimitMs: silenceMs,
        syncLimitMs: silenceMs,
        idleMs: silenceMs,
        connectAttempts: 1,
        limits: packetLimits,
      },
      counters: newChannelCounters(),
      id: 1,
      on,
    })

    const has = (zxid: Zxid.Zxid): boolean =>
      Zxid.compare(zxid, lastZxid(replayed.tree)) <= 0 || (Zxid.isMarker(zxid) && zxid.epoch <= epoch)
    const following: Following = {
      leader,
      get epoch() {
        return epoch
      },
      get tree() {
        return replayed.tree
      },
      recent: () => recent,
      differsSince: () => replayed.differing.first,
      until: (zxid) =>
        new Promise((done) => {
          if (has(zxid)) return done(true)
          const finish = (isThere: boolean): void => {
            clearTimeout(timer)
            waiting.delete(check)
            done(isThere)
          }
          const check = (): void => {
            if (has(zxid)) finish(true)
            else if (ending !== undefined) finish(false)
          }
          const timer = setTimeout(() => finish(false), transactionWaitMs)
          waiting.add(check)
          check()
        }),
      ending: () => ending,
    }
    signal.addEventListener("abort", () => end({ reason: "left", detail: "the audit has ended the connection" }), { once: true })
    driver.start()
    driver.feed({ _tag: "Appointed", leader })
  })
