/** Disturbs the traffic between servers: parses the rules, applies them to messages, and holds bytes back. */
import type { ServerId } from "../../base/ensemble.ts"
import { processClock } from "../../client/clock.ts"
import { fifoOf } from "../../client/protocol/fifo.ts"
import { packetTypes } from "../../store/wire/quorum-packet.ts"
import type { WirePacket } from "../../store/wire/quorum-packet-contents.ts"
import type { Gate, Message } from "./observed-connection.ts"

// Rules that disturb the traffic between servers, to provoke rare interleavings. A rule is one line:
//
//     ACTION TYPE[,TYPE…] [from ID[,ID…]] [to ID[,ID…]] [epoch N] [after N] [count N] [for TIME | until TYPE [from ID] [to ID]]

/** A set of messages. An undefined field matches every message. */
type Pattern = {
  readonly types: ReadonlySet<string> | undefined
  readonly from: ReadonlySet<ServerId> | undefined
  readonly to: ReadonlySet<ServerId> | undefined
}

/** A parsed rule. */
export type FaultRule = Pattern & {
  readonly text: string
  readonly action: "delay" | "hold" | "drop" | "partition"
  readonly epoch: number | undefined
  /** The number of matching messages that pass before the rule takes effect. */
  readonly after: number
  /** The maximum number of messages on which the rule takes effect. */
  readonly count: number
  /** The duration of the fault; undefined if `until` ends it. */
  readonly durationMs: number | undefined
  readonly until: Pattern | undefined
}

/** A rule that cannot be read. The message is one line. */
export class InvalidRule extends Error {}

/** The name of the messages on election ports, and the word for all messages. */
const notification = "NOTIFICATION"
const anyType = "any"
const actions = ["delay", "hold", "drop", "partition"] as const
const units: Readonly<Record<string, number>> = { ms: 1, s: 1000, m: 60_000 }
const fields = ["from", "to", "epoch", "after", "count", "for", "until"] as const

/** Reads a rule. @throws InvalidRule */
export const parseFaultRule = (line: string): FaultRule => {
  const words = line.trim().split(/\s+/)
  const text = words.join(" ")
  const fail = (what: string): never => {
    throw new InvalidRule(`"${text}": ${what}`)
  }
  const next = (expected: string): string => words.shift() ?? fail(`the end is missing; write ${expected}`)
  const typesIn = (word: string): ReadonlySet<string> | undefined => {
    if (word === anyType) return undefined
    const known: readonly string[] = [...packetTypes, notification]
    const types = word.split(",")
    const unknown = types.find((type) => !known.includes(type))
    return unknown === undefined ? new Set(types) : fail(`${unknown} is no message; write ${anyType}, ${known.join(", ")}`)
  }
  const idsIn = (word: string): ReadonlySet<ServerId> =>
    /^\d+(,\d+)*$/.test(word) ? new Set(word.split(",").map(Number)) : fail(`${word} is no list of server ids; write ids such as 1,2`)
  const numberIn = (word: string): number => (/^\d{1,15}$/.test(word) ? Number(word) : fail(`${word} is no whole number`))
  const timeIn = (word: string): number => {
    const [, digits, unit = ""] = /^(\d{1,9})(ms|s|m)$/.exec(word) ?? []
    return digits === undefined ? fail(`${word} is no time; write a time such as 200ms, 10s or 1m`) : Number(digits) * (units[unit] ?? 0)
  }

  const first = next(`one of ${actions.join(", ")}`)
  const action = actions.find((one) => one === first) ?? fail(`${first} is no action; write ${actions.join(", ")}`)
  let pattern: Pattern = { types: typesIn(next(`a type such as PROPOSAL, or ${anyType}`)), from: undefined, to: undefined }
  let until: Pattern | undefined
  let durationMs: number | undefined
  const numbers: { epoch: number | undefined; after: number; count: number | undefined } = { epoch: undefined, after: 0, count: undefined }
  while (words.length > 0) {
    const word = next("")
    const field = fields.find((one) => one === word) ?? fail(`${word} is unexpected; write ${fields.join(", ")}`)
    if (field === "from" || field === "to") {
      const ids = idsIn(next("a server id"))
      // After `until`, the ids belong to the message that ends the fault.
      if (until === undefined) pattern = { ...pattern, [field]: ids }
      else until = { ...until, [field]: ids }
    } else if (field === "for") durationMs = timeIn(next("a time such as 10s"))
    else if (field === "until") until = { types: typesIn(next("a type such as PROPOSAL")), from: undefined, to: undefined }
    else numbers[field] = numberIn(next("a number"))
  }
  if (action === "drop" && (durationMs !== undefined || until !== undefined)) return fail("a dropped message has no duration")
  if (action !== "drop" && (durationMs === undefined) === (until === undefined)) return fail("write either for TIME or until TYPE")
  // A delay concerns every message. The other faults usually happen once.
  const { epoch, after, count = action === "delay" ? Number.POSITIVE_INFINITY : 1 } = numbers
  return { ...pattern, text, action, epoch, after, count, durationMs, until }
}

/** Reads a file with one rule in each line. Empty lines and lines that begin with # are ignored. @throws InvalidRule */
export const parseFaultRules = (file: string, text: string): readonly FaultRule[] =>
  text.split(/\r?\n/).flatMap((line, index) => {
    if (/^\s*(#|$)/.test(line)) return []
    try {
      return [parseFaultRule(line)]
    } catch (error) {
      throw error instanceof InvalidRule ? new InvalidRule(`${file}:${index + 1}: ${error.message}`) : error
    }
  })

// Applies the rules to messages.

/** The fault for a message. A message that waits also stops all later messages in its direction, because a connection keeps their order. */
type Fault = { readonly _tag: "pass" } | { readonly _tag: "drop" } | { readonly _tag: "wait"; readonly isOver: () => boolean }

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

// Ends faults after their time.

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

// Forwards the bytes of one direction of a connection, as far as the rules allow.

type LaneOptions = {
  readonly faults: Faults
  /**
   * Passes bytes to the checks, which call the gate for each message. Returns false if the messages cannot be found any more.
   */
  readonly read: (bytes: Uint8Array, gate: Gate) => boolean
  readonly write: (bytes: Uint8Array) => void
  /** Closes this direction after all bytes were written. */
  readonly finish: () => void
  /** Closes the connection. */
  readonly close: () => void
  /** True if a single message can be lost. Otherwise the connection ends before a dropped message, because TCP loses no single packet. */
  readonly losesMessages: boolean
}

export type Lane = {
  readonly push: (bytes: Uint8Array) => void
  /** The sender has closed its direction. */
  readonly end: () => void
  /** Forwards the messages that may pass now. */
  readonly flush: () => void
}

type Waiting = {
  readonly bytes: Uint8Array
  readonly deliver: () => void
  readonly fault: Fault
  /** True if the connection continues after the loss of this message. */
  readonly canBeLost: boolean
}

const noBytes = new Uint8Array(0)

/** Creates one direction of a connection. */
export const laneOf = ({ faults, read, write, finish, close, losesMessages }: LaneOptions): Lane => {
  const waiting = fifoOf<Waiting>()
  /** The bytes after the last complete message, and their position in the stream. A blocked snapshot has many pieces. */
  let rest: Uint8Array[] = []
  let at = 0
  let servers: readonly [ServerId | undefined, ServerId | undefined] = [undefined, undefined]
  let isReadable = true
  let hasEnded = false
  /** True after a dropped packet. Later ones can be in the same piece. */
  let isClosed = false

  const isBlocked = (): boolean => faults.isPartitioned(...servers)
  const passRest = (): void => {
    if (waiting.length() > 0 || isBlocked()) return
    // The beginning of a packet or a part of a snapshot can pass: the receiver waits for the rest.
    if (!(isReadable && losesMessages)) {
      for (const piece of rest) {
        write(piece)
        at += piece.length
      }
      rest = []
    }
    if (hasEnded) finish()
  }
  const passMessages = (): void => {
    while (!isBlocked()) {
      const first = waiting.first()
      if (first === undefined || (first.fault._tag === "wait" && !first.fault.isOver())) return
      waiting.shift()
      if (first.fault._tag === "drop") {
        if (first.canBeLost) continue
        waiting.takeAll()
        isClosed = true
        return close()
      }
      write(first.bytes)
      first.deliver()
    }
  }
  const flush = (): void => {
    if (isClosed) return
    passMessages()
    passRest()
  }
  const gate: Gate = (message, end, deliver) => {
    if (isClosed) return false
    servers = [message.from, message.to]
    const [first = noBytes, ...more] = rest
    const whole = more.length === 0 ? first : Buffer.concat(rest)
    const bytes = whole.subarray(0, end - at)
    rest = whole.length === bytes.length ? [] : [whole.subarray(end - at)]
    at = end
    // Without the handshake, the receiver would take the next message for it.
    const canBeLost = losesMessages && message._tag !== "Handshake"
    waiting.push({ bytes, deliver, fault: faults.decide(message), canBeLost })
    passMessages()
    return false
  }
  return {
    push: (bytes) => {
      if (isClosed) return
      rest.push(bytes)
      if (isReadable) isReadable = read(bytes, gate)
      if (!isClosed) passRest()
    },
    end: () => {
      hasEnded = true
      if (!isClosed) passRest()
    },
    flush,
  }
}
