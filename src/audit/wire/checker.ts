/**
 * Checks the traffic between the servers of an ensemble, on live connections, in recordings and in simulations. All bytes must be read in
 * the order in which they pass: an answer after the packet that has caused it.
 */
import type { Ensemble, ServerId } from "../../base/ensemble.ts"
import type { Notification } from "../../protocol/zookeeper/election/notification.ts"
import type { PacketSender } from "../../wire/quorum-packet.ts"
import type { WirePacket } from "../../wire/quorum-packet-contents.ts"
import { lastMessages, nameOf, notificationText, type ObservedConnection, packetText } from "./observed-connection.ts"
import type { RunRecorder } from "./observed-run.ts"
import { quorumConnection } from "./quorum-connection.ts"
import { electionReader, quorumReader } from "./readers.ts"
import { type Terms, termsOf } from "./terms.ts"
import { type Transactions, transactionsSeen } from "./transactions.ts"
import { problem, type Problem, type WireRule, type WireViolation } from "./violation.ts"

type CheckerOptions = {
  /** Undefined if the members are not known. */
  readonly ensemble: Ensemble | undefined
  /** True if the connections of a server cannot bypass the audit. */
  readonly isObserved: (server: ServerId) => boolean
  /** Rules whose violations are ignored. */
  readonly accepts?: ReadonlySet<WireRule> | undefined
  /** The counter of the first transaction in each epoch, if simulated servers do not begin with 1. */
  readonly firstCounter?: number | undefined
  readonly onViolation: (violation: WireViolation) => void
  /** Called when a part cannot be checked, for example an encrypted connection. */
  readonly onUnreadable?: ((what: string) => void) | undefined
  /** Called when a leader lets the first server serve clients. */
  readonly onLeader?: ((leader: ServerId, epoch: number) => void) | undefined
  readonly onNotification?: ((from: ServerId, notification: Notification) => void) | undefined
  /** Records the packets for the specification. */
  readonly recorder?: RunRecorder | undefined
}

/** The number of messages that were read. */
type Counts = { packets: number; notifications: number }

export type Checker = {
  /** Observes a new connection to the quorum port of a server. */
  readonly quorum: (server: ServerId, isPartial?: boolean) => ObservedConnection
  /** Observes a new connection to the election port of a server. */
  readonly election: (server: ServerId) => ObservedConnection
  /** Changes the members. While they are undefined, quorums are not checked. */
  readonly setEnsemble: (ensemble: Ensemble | undefined) => void
  /** Must be called when a server no longer satisfies `isObserved`. */
  readonly forget: (server: ServerId) => void
  readonly counts: Readonly<Counts>
  readonly unexercised: Terms["unexercised"]
}

/** Creates the checks of one ensemble. */
export const wireChecker = (options: CheckerOptions): Checker => {
  const counts: Counts = { packets: 0, notifications: 0 }
  // Module WireTrace has no step for a loss.
  const terms = termsOf({ ...options, onLoss: () => options.recorder?.stop(true) })
  const shared = { ...options, counts, terms, transactions: transactionsSeen() }
  return {
    quorum: (server, isPartial) => observedQuorum(server, shared, isPartial),
    election: (server) => observedElection(server, shared),
    setEnsemble: terms.setEnsemble,
    forget: terms.forgets,
    counts,
    unexercised: terms.unexercised,
  }
}

type Options = Pick<CheckerOptions, "onViolation" | "onUnreadable" | "onNotification" | "accepts"> & Pick<Shared, "counts" | "terms">

/**
 * Creates the observer of a new connection to the election port of `called`. It checks only the format of the notifications, because
 * servers repeat old votes. A vote can announce a loss.
 */
const observedElection = (
  called: ServerId,
  { counts, terms, accepts, onViolation, onUnreadable, onNotification }: Options,
): ObservedConnection => {
  const readers = { caller: electionReader(true), called: electionReader(false) }
  const isReadable = { caller: true, called: true }
  let caller: ServerId | undefined
  const last = lastMessages((text: string) => text)

  return {
    read: (isCaller, bytes, timeMs, gate) => {
      const side = isCaller ? "caller" : "called"
      if (!isReadable[side]) return false
      const ends = (): { readonly from: ServerId | undefined; readonly to: ServerId | undefined } =>
        isCaller ? { from: caller, to: called } : { from: called, to: caller }
      const report = (what: string, packet: string): void => {
        const { from, to } = ends()
        const found = problem("packet-readable", what)
        if (accepts?.has(found.rule) === true) return
        onViolation({ ...found, packet, from: nameOf(from), to: nameOf(to), phase: "election", timeMs, before: last.list() })
      }
      const unreadable = readers[side].read(bytes, (item, end) => {
        if (item._tag !== "Notification") {
          if (item._tag === "Handshake" && item.handshake.sid !== "anonymous") caller = item.handshake.sid
          gate?.({ ...item, ...ends() }, end, () => undefined)
          return
        }
        const { notification } = item
        counts.notifications += 1
        // Servers ignore an invalid notification, and keep the connection.
        if (notification._tag === "Refused") return report(notification.detail, "unreadable notification")
        const { from, to } = ends()
        last.add(`${nameOf(from)} to ${nameOf(to)}: ${notificationText(notification.value)}`)
        if (from !== undefined) {
          terms.notifies(from, notification.value)
          onNotification?.(from, notification.value)
        }
        gate?.({ _tag: "Notification", notification: notification.value, from, to }, end, () => undefined)
      })
      if (unreadable === undefined) return true
      isReadable[side] = false
      if (unreadable.isEncrypted) onUnreadable?.(`${nameOf(called)}: ${unreadable.what}`)
      else report(unreadable.what, "unreadable message")
      return false
    },
    lost: () => {
      isReadable.caller = false
      isReadable.called = false
    },
    closed: () => undefined,
  }
}

/** The facts that the connections of an ensemble share. */
type Shared = Pick<CheckerOptions, "onViolation" | "onUnreadable" | "accepts" | "recorder" | "firstCounter"> & {
  readonly terms: Terms
  readonly transactions: Transactions
  readonly counts: Counts
}

/**
 * Creates the observer of a new connection to the quorum port of `leader`. `isPartial` is true for a recording that lacks later packets, such
 * as acknowledgements.
 */
const observedQuorum = (
  leader: ServerId,
  { terms, transactions, counts, accepts = new Set(), onViolation, onUnreadable, recorder, firstCounter }: Shared,
  isPartial = false,
): ObservedConnection => {
  const connection = quorumConnection(leader, terms, transactions, accepts, firstCounter)
  const recorded = recorder?.connects(leader)
  if (isPartial) recorder?.stop()
  const readers = { learner: quorumReader("learner"), leader: quorumReader("leader") }
  const isReadable = { learner: true, leader: true }
  const endsOf = (side: PacketSender): readonly [from: ServerId | undefined, to: ServerId | undefined] =>
    side === "learner" ? [connection.learner(), leader] : [leader, connection.learner()]
  const last = lastMessages(({ side, packet }: { readonly side: PacketSender; readonly packet: WirePacket }) => {
    const [from, to] = endsOf(side)
    return `${nameOf(from)} to ${nameOf(to)}: ${packetText(packet)}`
  })
  /** Set after the first violation. The connection is not checked any more, because others would only follow from this one. */
  let close: (() => void) | undefined
  let closePartial: (() => void) | undefined

  const report = (side: PacketSender, found: Problem, packet: string, phase: string, timeMs: number): void => {
    const [from, to] = endsOf(side)
    close = terms.loses(leader, connection.learner())
    if (accepts.has(found.rule)) return
    onViolation({ ...found, packet, from: nameOf(from), to: nameOf(to), phase, timeMs, before: last.list() })
  }
  const deliver = (side: PacketSender, packet: WirePacket, timeMs: number): void => {
    connection.delivered(side, packet)
    recorded?.passes(side, packet, timeMs)
    if (close !== undefined) recorder?.stop()
  }
  const check = (side: PacketSender, packet: WirePacket, timeMs: number): void => {
    const phase = connection.stageOf(side)
    const found = connection.sent(side, packet)
    if (found !== undefined && !accepts.has(found.rule)) report(side, found, packetText(packet), phase, timeMs)
    last.add({ side, packet })
  }

  return {
    read: (isCaller, bytes, timeMs, gate) => {
      const side = isCaller ? "learner" : "leader"
      if (!isReadable[side] || (close !== undefined && gate === undefined)) return false
      const unreadable = readers[side].read(bytes, (packet, end) => {
        counts.packets += 1
        if (close === undefined) check(side, packet, timeMs)
        if (packet._tag === "COMMITANDACTIVATE" || packet._tag === "INFORMANDACTIVATE") {
          // Servers name the new members only in the next election.
          terms.setEnsemble(undefined)
          recorder?.stop()
          onUnreadable?.("the members of the ensemble change, so quorums are not checked from then on")
        }
        if (isPartial) closePartial ??= terms.loses(leader, connection.learner())
        if (gate === undefined) return deliver(side, packet, timeMs)
        const [from, to] = endsOf(side)
        const forwarded = (): void => deliver(side, packet, timeMs)
        if (gate({ _tag: "Packet", packet, from, to }, end, forwarded)) forwarded()
      })
      if (unreadable === undefined) return true
      isReadable[side] = false
      recorder?.stop(true)
      if (unreadable.isEncrypted) {
        close ??= terms.loses(leader, undefined)
        onUnreadable?.(`${nameOf(leader)}: ${unreadable.what}`)
      } else if (close === undefined) {
        report(side, problem("packet-readable", unreadable.what), "unreadable packet", connection.stageOf(side), timeMs)
      }
      return false
    },
    lost: () => {
      close ??= terms.loses(leader, connection.learner())
      recorder?.stop()
      isReadable.learner = false
      isReadable.leader = false
    },
    closed: () => {
      recorded?.closes()
      close?.()
      closePartial?.()
    },
  }
}
