/** The learners that a leader has accepted, with one connection for each id. (Apache: LearnerHandler.) */
import type { ServerId } from "../../base/ensemble.ts"
import { extensionOf } from "../../protocol/extensions/messages.ts"
import type { Channel } from "./channel.ts"
import type { Connection, Ending } from "./connection.ts"
import type { LearnerConnections, LearnerConnectionsOptions } from "./learner-connections.ts"

export type Learner = {
  readonly connection: Connection
  readonly channel: Channel
  /** Runs while the learner must send a packet, because a caller has the same id. */
  probe: NodeJS.Timeout | undefined
}

/** The callers that wait, because their id belongs to a connected learner. */
export type Claimants = {
  /** The channel of the oldest caller with this id. */
  readonly oldest: (sid: ServerId) => Channel | undefined
  /** Accepts that caller, if the learner's former connection has ended. */
  readonly admitNext: (sid: ServerId) => void
  /** Rejects all callers with this id as duplicates. */
  readonly rejectAll: (sid: ServerId, detail: string) => void
}

export type Learners = Pick<LearnerConnections, "limitQueues"> & {
  readonly byId: ReadonlyMap<ServerId, Learner>
  readonly add: (channel: Channel, peer: ServerId) => Learner
  /** True until the learner's connection is closed or replaced. */
  readonly isPresent: (learner: Learner) => boolean
  /** Reports the end of a learner's connection. If the learner has reconnected, accepts its new connection. */
  readonly leave: (learner: Learner, ending: Ending) => void
  /**
   * Decides between a learner and the callers with the same id. If the learner sends a packet within `answerMs`, the callers are rejected.
   * Otherwise, the learner has reconnected after a power or network failure, and its former connection is closed.
   */
  readonly probe: (learner: Learner) => void
}

/** Creates an empty set of learners. */
export const learnersOf = ({ settings, newId, on }: LearnerConnectionsOptions, claimants: Claimants): Learners => {
  const { clock } = settings.system
  const learners = new Map<ServerId, Learner>()
  const isPresent = (learner: Learner): boolean => learners.get(learner.connection.peer) === learner

  const forget = (learner: Learner): void => {
    clock.clearTimeout(learner.probe)
    learners.delete(learner.connection.peer)
  }

  const leave = (learner: Learner, ending: Ending): void => {
    const { connection } = learner
    const { peer } = connection
    forget(learner)
    const next = claimants.oldest(peer)
    if (next === undefined) return on({ _tag: "Disconnected", connection, ending })
    const detail = `server ${peer} has reconnected from ${next.remote}; former connection from ${connection.remote()}: ${ending.detail}`
    on({ _tag: "Disconnected", connection, ending: { reason: "replaced", detail } })
    claimants.admitNext(peer)
  }

  const probe = (learner: Learner): void => {
    const { connection, channel } = learner
    const { peer } = connection
    if (learner.probe !== undefined || claimants.oldest(peer) === undefined) return
    const before = channel.traffic.packetsReceived
    const decide = (): void => {
      learner.probe = undefined
      // If the callers have left, nothing replaces the learner, and the usual timeout applies. With the reason `replaced`, this leader would wait
      // for a new connection, and lead on without a quorum.
      if (!isPresent(learner) || claimants.oldest(peer) === undefined) return
      if (channel.traffic.packetsReceived === before) {
        const ending: Ending = { reason: "replaced", detail: `no answer within ${settings.answerMs} ms` }
        channel.close(ending)
        return leave(learner, ending)
      }
      const detail = `server ${peer} is connected from ${channel.remote} and answers there; each server needs a myid of its own`
      claimants.rejectAll(peer, detail)
    }
    // If this process was suspended, the answer may still be unread. So the event loop reads the sockets once more.
    learner.probe = clock.setTimeout(() => clock.setImmediate(decide), settings.answerMs)
  }

  const add = (channel: Channel, peer: ServerId): Learner => {
    const connection: Connection = {
      id: newId(),
      peer,
      remote: () => channel.remote,
      traffic: () => channel.traffic,
      send: (packet) => {
        channel.send(packet)
        // A learner does not answer every extension.
        if (packet._tag === "PING" && extensionOf(packet.zxid) === undefined) probe(learner)
      },
      sendSnapshot: channel.sendSnapshot,
      sendHistory: channel.sendHistory,
      queued: channel.queued,
      synchronized: () => channel.synchronized(settings.syncLimitMs),
      flush: channel.flush,
      pause: channel.pause,
      resume: channel.resume,
      close: (ending) => {
        channel.close(ending)
        if (!isPresent(learner)) return
        forget(learner)
        clock.setImmediate(() => claimants.admitNext(peer))
      },
    }
    const learner: Learner = { connection, channel, probe: undefined }
    learners.set(peer, learner)
    return learner
  }

  const limitQueues = (uncommittedBytes: number): void => {
    let sum = 0
    let slowest: Channel | undefined
    for (const { channel } of learners.values()) {
      sum += Math.max(channel.copiedBytes() - uncommittedBytes, 0)
      if (channel.copiedBytes() > (slowest?.copiedBytes() ?? uncommittedBytes)) slowest = channel
    }
    if (slowest === undefined) return
    const bytesMax = settings.allQueuesBytesMax()
    if (sum > bytesMax) slowest.endSlow(`more than ${bytesMax} bytes wait for all learners, and most of them for this one`)
  }

  return { byId: learners, add, isPresent, leave, probe, limitQueues }
}
