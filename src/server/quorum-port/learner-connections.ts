/**
 * The incoming connections of the quorum port. They come from learners, and only a leader reads from them. The first packet, FOLLOWERINFO
 * or OBSERVERINFO, contains the learner's id. Accepted connections belong to learners.ts. (Apache: Leader.LearnerCnxAcceptor.)
 */
import type { Socket } from "node:net"
import type { ServerId } from "../../base/ensemble.ts"
import type { Arrival } from "../../wire/packet-stream.ts"
import { learnerInfoBytesMax } from "../../wire/quorum-packet-data.ts"
import { type Channel, channelOver, remoteOf } from "./channel.ts"
import type { ChannelCounters, Connection, ConnectionEvent, Ending, EndingReason } from "./connection.ts"
import { type Learner, type Learners, learnersOf } from "./learners.ts"
import type { Settings } from "./settings.ts"

/** The current role of this server. */
export type PortRole = "looking" | "leading" | "learning"

export type LearnerConnectionsOptions = {
  readonly self: ServerId
  readonly isMember: (sid: ServerId) => boolean
  readonly settings: Settings
  readonly counters: ChannelCounters
  readonly newId: () => number
  readonly on: (event: ConnectionEvent) => void
}

export type LearnerConnections = {
  /** Handles a new connection. No data may have been read from the socket. */
  readonly accept: (socket: Socket) => void
  /**
   * Closes the connections of all learners. If this server becomes leader, it starts to read from the connections that have waited for
   * this. If it stops leading or begins to follow another server, it also closes the connections that it has not accepted yet.
   */
  readonly setRole: (role: PortRole) => void
  /** From now on, a new connection waits at most `callerWaitMs` until this server leads, instead of `firstCallerWaitMs`. */
  readonly established: () => void
  /**
   * Disconnects the slowest learner if all queues together exceed their limit. The size of the uncommitted transactions does not count
   * in any queue, so the learners that are part of the quorum stay.
   */
  readonly limitQueues: (uncommittedBytes: number) => void
  /** The connection of a learner; undefined if the learner is not connected. */
  readonly of: (sid: ServerId) => Connection | undefined
}

/** The first packet of a learner. */
type Introduction = Extract<Arrival, { readonly _tag: "Packet" }>["packet"] & { readonly _tag: "FOLLOWERINFO" | "OBSERVERINFO" }

/** The other side of an incoming connection, before this leader has accepted it as a learner. */
type Caller = {
  readonly socket: Socket
  /** Undefined until this server leads. */
  channel: Channel | undefined
  deadline: NodeJS.Timeout | undefined
  /** The caller's first packet, if another connection belongs to a learner with the same id. */
  claim: Introduction | undefined
  /** Set when the caller is accepted. */
  learner: Learner | undefined
}

const isIntroduction = (arrival: Arrival): arrival is { readonly _tag: "Packet"; readonly packet: Introduction } =>
  arrival._tag === "Packet" && (arrival.packet._tag === "FOLLOWERINFO" || arrival.packet._tag === "OBSERVERINFO")

/** The size limits for the first packet. They are low, so that an unknown caller cannot use much memory. */
const introductionLimits = { dataBytesMax: learnerInfoBytesMax, authinfoBytesMax: 0, snapshotBytesMax: 0 }

/** Creates the learner connections of a server that looks for a leader. */
export const learnerConnections = (options: LearnerConnectionsOptions): LearnerConnections => {
  const { self, isMember, settings, counters, on } = options
  const { system } = settings
  const { clock } = system
  let role: PortRole = "looking"
  let callerWaitMs = settings.firstCallerWaitMs
  /** The callers in order of arrival. */
  const callers = new Set<Caller>()

  const reject = (caller: Caller, reason: EndingReason, detail: string): void => {
    callers.delete(caller)
    clock.clearTimeout(caller.deadline)
    const ending: Ending = { reason, detail }
    const remote = caller.channel?.remote ?? remoteOf(caller.socket)
    if (caller.channel !== undefined) caller.channel.close(ending)
    else {
      counters.ended[reason] += 1
      caller.socket.destroy()
    }
    // Reported later, because `setRole` may call this function, and events must not be reported during a call.
    clock.setImmediate(() => on({ _tag: "Rejected", ending, remote }))
  }

  const claimantsOf = (sid: ServerId): readonly Caller[] => [...callers].filter(({ claim }) => claim?.serverId === sid)

  const learners: Learners = learnersOf(options, {
    oldest: (sid) => claimantsOf(sid)[0]?.channel,
    admitNext: (sid) => {
      const [next] = claimantsOf(sid)
      if (!learners.byId.has(sid) && next?.channel !== undefined && next.claim !== undefined) admit(next, next.channel, next.claim)
    },
    rejectAll: (sid, detail) => {
      for (const claimant of claimantsOf(sid)) reject(claimant, "duplicate-id", detail)
    },
  })

  /** Accepts the caller as a learner. */
  const admit = (caller: Caller, channel: Channel, packet: Introduction): void => {
    callers.delete(caller)
    clock.clearTimeout(caller.deadline)
    counters.introduced += 1
    channel.limit(settings.limits)
    const learner = learners.add(channel, packet.serverId)
    const { connection } = learner
    caller.learner = learner
    on({ _tag: "Connected", connection, role: packet._tag === "OBSERVERINFO" ? "observer" : "participant" })
    // The event handler may have closed the connection.
    if (learners.isPresent(learner)) on({ _tag: "PacketReceived", connection, packet })
    if (learners.isPresent(learner)) learners.probe(learner)
  }

  /** Handles the first packet of a caller. */
  const introduce = (caller: Caller, channel: Channel, packet: Introduction): void => {
    const sid = packet.serverId
    if (sid === self) return reject(caller, "own-id", `the caller claims to be server ${sid}, which is this server`)
    const nonMembers = [...learners.byId.keys()].filter((id) => id !== sid && !isMember(id)).length
    if (!isMember(sid) && nonMembers >= settings.nonMembersMax) {
      const others = nonMembers > 0 ? `, and ${nonMembers} other such servers are connected already` : ""
      return reject(caller, "stranger", `server ${sid} is not in the configuration${others}`)
    }
    const present = learners.byId.get(sid)
    if (present === undefined) return admit(caller, channel, packet)
    clock.clearTimeout(caller.deadline)
    caller.claim = packet
    // A learner that has sent only its first packet is probed now. Any other learner may be busy with its synchronization, and is probed
    // with the next PING.
    if (present.channel.traffic.packetsReceived <= 1) learners.probe(present)
  }

  /** Starts to read from a caller. */
  const readIntroduction = (caller: Caller): void => {
    const channel = channelOver({
      system,
      socket: caller.socket,
      from: "learner",
      limits: introductionLimits,
      queueBytesMax: settings.queueBytesMax,
      treeBytes: settings.treeBytes,
      catchUpBytesMax: settings.catchUpBytesMax,
      silenceMs: settings.initLimitMs,
      counters,
      receive: (arrival) => {
        const { learner, claim } = caller
        if (learner !== undefined) {
          if (arrival._tag === "Packet") on({ _tag: "PacketReceived", connection: learner.connection, packet: arrival.packet })
        } else if (claim === undefined && isIntroduction(arrival)) introduce(caller, channel, arrival.packet)
        else {
          const sent = arrival._tag === "Packet" ? arrival.packet._tag : "a snapshot"
          const wrong =
            claim === undefined
              ? `the first packet is ${sent} instead of FOLLOWERINFO or OBSERVERINFO`
              : `the second packet, ${sent}, came before this leader answered the first`
          reject(caller, "introduction", wrong)
        }
      },
      ended: (ending) => {
        const { learner } = caller
        if (learner !== undefined) {
          if (learners.isPresent(learner)) learners.leave(learner, ending)
        } else if (callers.delete(caller)) {
          clock.clearTimeout(caller.deadline)
          on({ _tag: "Rejected", ending, remote: channel.remote })
        }
      },
    })
    caller.channel = channel
    // Without this deadline, a caller could keep its connection by sending the first packet byte by byte.
    caller.deadline = clock.setTimeout(
      () => reject(caller, "unintroduced", `no FOLLOWERINFO or OBSERVERINFO within initLimit, ${settings.initLimitMs} ms`),
      settings.initLimitMs,
    )
  }

  /** Lets a caller wait until this server leads. */
  const wait = (caller: Caller): void => {
    const detail = `this server did not become leader within ${callerWaitMs} ms`
    caller.deadline = clock.setTimeout(() => reject(caller, "not-leading", detail), callerWaitMs)
  }

  const accept = (socket: Socket): void => {
    counters.accepted += 1
    const caller: Caller = { socket, channel: undefined, deadline: undefined, claim: undefined, learner: undefined }
    socket.on("error", () => undefined)
    socket.once("close", () => {
      if (caller.channel === undefined && callers.has(caller))
        reject(caller, "ended", "the connection ended before this server became leader")
    })
    const [oldest] = callers
    if (oldest !== undefined && callers.size >= settings.callersMax) {
      reject(oldest, "flood", `${callers.size} connections have not sent FOLLOWERINFO or OBSERVERINFO, and this one was the oldest`)
    }
    callers.add(caller)
    if (role === "leading") readIntroduction(caller)
    else if (role === "learning" && !settings.acceptWhileFollowing) reject(caller, "not-leading", "this server follows another leader")
    else wait(caller)
  }

  const setRole = (next: PortRole): void => {
    const before = role
    role = next
    const left: Ending = { reason: "left", detail: "this server changed its role" }
    for (const { connection } of learners.byId.values()) connection.close(left)
    // If the role stays the same, callers continue to wait until their deadlines.
    if (next === before) return
    for (const caller of callers) {
      clock.clearTimeout(caller.deadline)
      if (next === "learning") reject(caller, "not-leading", "this server follows another leader")
      else if (before === "leading") reject(caller, "not-leading", "this server no longer leads")
      else if (next === "leading") readIntroduction(caller)
      else wait(caller)
    }
  }

  const established = (): void => {
    callerWaitMs = settings.callerWaitMs
  }

  return { accept, setRole, established, limitQueues: learners.limitQueues, of: (sid) => learners.byId.get(sid)?.connection }
}
