/** Applies the rules that disturb the traffic between servers to messages, and ends faults after their time. */
import type { ServerId } from "../../base/ensemble.ts"
import { processClock } from "../../client/clock.ts"
import type { WirePacket } from "../../wire/quorum-packet-contents.ts"
import type { FaultRule, Pattern } from "./fault-rules.ts"
import type { Message } from "./observed-connection.ts"

/** The fault for a message. A message that waits also stops all later messages in its direction, because a connection keeps their order. */
export type Fault = { readonly _tag: "pass" } | { readonly _tag: "drop" } | { readonly _tag: "wait"; readonly isOver: () => boolean }

export type Faults = {
  /** Must be called once for each message. */
  readonly decide: (message: Message) => Fault
  /** True if nothing passes between these servers. */
  readonly isPartitioned: (one: ServerId | undefined, other: ServerId | undefined) => boolean
}

export type FaultsOptions = {
  readonly rules: readonly FaultRule[]
  readonly now: () => number
  /** Called when messages may pass again: after this number of milliseconds. */
  readonly wake: (afterMs: number) => void
  /** Called when a rule takes effect for the first time. */
  readonly onFault: (rule: FaultRule, message: Message) => void
}

/** The epoch in a packet; undefined for a packet without one. */
const epochIn = (packet: WirePacket): number | undefined => {
  switch (packet._tag) {
    case "FOLLOWERINFO":
    case "OBSERVERINFO":
      return packet.acceptedEpoch
    case "LEADERINFO":
    case "NEWLEADER":
    case "ACKEPOCH":
      return packet.epoch
    case "PROPOSAL":
    case "INFORM":
    case "INFORMANDACTIVATE":
      return packet.txn.zxid.epoch
    case "UPTODATE":
    case "REQUEST":
      return undefined
    default:
      return packet.zxid.epoch
  }
}

const typeOf = (message: Message): string => (message._tag === "Packet" ? message.packet._tag : message._tag.toUpperCase())
const epochOf = (message: Message): number | undefined =>
  message._tag === "Packet" ? epochIn(message.packet) : message._tag === "Notification" ? message.notification.peerEpoch : undefined

const has = <A>(set: ReadonlySet<A> | undefined, value: A | undefined): boolean =>
  set === undefined || (value !== undefined && set.has(value))
const matches = ({ types, from, to }: Pattern, message: Message): boolean =>
  has(types, typeOf(message)) && has(from, message.from) && has(to, message.to)

const passes: Fault = { _tag: "pass" }

/** Creates the faults of one audit. */
export const faultsOf = ({ rules, now, wake, onFault }: FaultsOptions): Faults => {
  const states = rules.map((rule) => ({ rule, seen: 0, applied: 0 }))
  /** The faults that a message will end. */
  const open = new Set<{ readonly until: Pattern; isOver: boolean }>()
  const partitions = new Set<{ readonly servers: ReadonlySet<ServerId | undefined>; readonly isOver: () => boolean }>()

  const endOf = ({ durationMs, until }: FaultRule): (() => boolean) => {
    if (until === undefined) {
      const endMs = now() + (durationMs ?? 0)
      wake(durationMs ?? 0)
      return () => now() >= endMs
    }
    const end = { until, isOver: false }
    open.add(end)
    return () => end.isOver
  }
  const endOpenFaults = (message: Message): void => {
    for (const end of open) {
      if (!matches(end.until, message)) continue
      end.isOver = true
      open.delete(end)
      wake(0)
    }
  }

  return {
    decide: (message) => {
      // Rules count the messages of ZooKeeper's protocol.
      if (message._tag === "Heartbeat") return passes
      if (open.size > 0) endOpenFaults(message)
      for (const state of states) {
        const { rule } = state
        if (!matches(rule, message) || (rule.epoch !== undefined && epochOf(message) !== rule.epoch)) continue
        state.seen += 1
        if (state.seen <= rule.after || state.applied >= rule.count) continue
        state.applied += 1
        if (state.applied === 1) onFault(rule, message)
        if (rule.action === "drop") return { _tag: "drop" }
        const isOver = endOf(rule)
        if (rule.action === "partition") partitions.add({ servers: new Set([message.from, message.to]), isOver })
        return { _tag: "wait", isOver }
      }
      return passes
    },
    isPartitioned: (one, other) => {
      for (const partition of partitions) {
        if (partition.isOver()) partitions.delete(partition)
        else if (one !== other && partition.servers.has(one) && partition.servers.has(other)) return true
      }
      return false
    },
  }
}

type Clock = { readonly now: () => number; readonly start: (end: () => void, afterMs: number) => void }

const { elapsedMs, after: startTimer } = processClock({ holdsProcess: false })
const systemClock: Clock = { now: elapsedMs, start: (end, afterMs) => void startTimer(afterMs, end) }

/**
 * Calls `ring` when this time is over. A timer of Node.js counts whole milliseconds, and can end before that. Then the messages of a fault would
 * still be held, and nothing would release them later.
 */
export const ringAfter = (afterMs: number, ring: () => void, { now, start }: Clock = systemClock): void => {
  const endMs = now() + afterMs
  const check = (): void => {
    const restMs = endMs - now()
    if (restMs > 0) start(check, Math.ceil(restMs))
    else ring()
  }
  start(check, Math.ceil(afterMs))
}
