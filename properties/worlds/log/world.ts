/** The world of the campaign `log`: servers whose messages and files are opaque. Servers have the ids from 1. */
import type { ServerId } from "../../../src/base/ensemble.ts"
import type { FullLogOutput, LogSettings } from "../../../src/protocol/log-part.ts"
import type { Declared } from "../../../src/protocol/subject.ts"
import type { CheckedPart } from "../../engine/subject/checked-part.ts"
import type { Change, Disk, Flush } from "./disk.ts"

/** `progressMs` is the limit of simulated time for the guarantee `Progress`. */
export type Constants = { readonly servers: number; readonly variant: number; readonly progressMs: number }

/** A message under way. Without `message`, it is the end of a connection. */
export type Packet = { readonly from: ServerId; readonly to: ServerId; readonly message?: string; readonly text: string }

/** A read or a proposal. `earlier` has the values of the longest reply before its arrival. */
export type Request = { readonly id: number; readonly isRead: boolean; readonly earlier: readonly number[] }

export type Reply = Request & { readonly values: readonly number[] }

/** The part of a server that a power loss erases. */
export type Process = {
  readonly settings: LogSettings
  readonly state: unknown
  readonly nowMs: number
  /** The earliest timer is the first one. */
  readonly timers: readonly { readonly timer: string; readonly atMs: number }[]
  /** The outputs behind an unfinished `Sync`; undefined if the server is not blocked. */
  readonly blocked: readonly FullLogOutput[] | undefined
  /** The number of finished flushes that the server has not heard of, because it was blocked. */
  readonly flushed: number
  /** True until the first input. */
  readonly isStarting: boolean
  /** The last epoch that this process has led. */
  readonly epoch: string | undefined
  readonly delivered: readonly number[]
  /** True after a failed sync, which allows `Fail`. */
  readonly hasFailedSync?: true
  /** The requests without a reply. */
  readonly waiting: readonly Request[]
}

export type Server = {
  readonly id: ServerId
  readonly disk: Disk
  readonly starts: number
  readonly process: Process | undefined
  readonly recovered: { readonly values: readonly number[]; readonly why: string }
  /** The reason of `Fail`. Such a server never starts again. */
  readonly failure: string | undefined
  /** The last report of `Voters`, sorted. */
  readonly voters: readonly ServerId[]
  readonly outgoing: readonly ServerId[]
  readonly learners: readonly ServerId[]
}

/** Something that has happened at a server, for reports and counters. */
export type Effect = { readonly server: ServerId } & (
  | { readonly output: FullLogOutput }
  | { readonly lost: Change }
  | { readonly packet: Packet }
  | { readonly reply: Reply }
  | { readonly failed: Flush }
)

export type World = {
  readonly constants: Constants
  /** The name of the subject, for messages. */
  readonly name: string
  readonly part: CheckedPart
  readonly servers: readonly Server[]
  readonly packets: readonly Packet[]
  /** The two servers between which no message arrives. */
  readonly badLink: readonly [ServerId, ServerId] | undefined
  /** The server whose syncs fail, and the one that has lost its files in this run. */
  readonly badDisk: ServerId | undefined
  readonly lostDisk: ServerId | undefined
  /** The time that has passed for all servers together. */
  readonly elapsedMs: number
  /** The number of the last request. Reads and proposals share the numbers from 1, and the number of a proposal is its value. */
  readonly requested: number
  readonly reads: ReadonlySet<number>
  /** The values of the longest reply, and the highest number of a read with a reply. */
  readonly replied: readonly number[]
  readonly lastRead: number
  /** The commands that have occurred. `Progress` demands that they work. */
  readonly used: Readonly<Partial<Record<"Transfer" | "Reconfigure", true>>>
  /** The voters of the last membership command. */
  readonly wanted: readonly ServerId[]
  /**
   * The servers that have adopted these voters since that command, and those that have heard from a present or former leader since then.
   * Undefined if an earlier change may have been pending at the command.
   */
  readonly change: { readonly adopted: readonly ServerId[]; readonly reached: readonly ServerId[] } | undefined
  readonly leaders: readonly { readonly epoch: string; readonly leader: ServerId }[]
  readonly committed: readonly number[]
  /** The kinds of message that each link has carried since the last new leader. */
  readonly heard: ReadonlySet<string>
  /** The server that has started, begun to lead, restored a snapshot, changed its voters, or received a new kind of message in the last event. Faults aim at it. */
  readonly changed: ServerId | undefined
  /** The effects of the last event, without timers. */
  readonly effects: readonly Effect[]
  /** The servers' own log lines during the last event. Only reports read them. */
  readonly logged: readonly { readonly server: ServerId; readonly text: string }[]
}

/**
 * Names a packet by its text, and by the number of newer ones with this text. A position in the link would mean another packet as soon as the
 * shrinker omits an earlier event.
 */
export type PacketName = { readonly server: ServerId; readonly from: ServerId; readonly text: string; readonly newer: number }

/** The flushes of a server finish within its event, which keeps runs short. With `hasSlowDisk`, they wait for a later event. */
export type Event = { readonly hasSlowDisk?: boolean } & (
  | ({ readonly _tag: "Receive" | "Duplicate" | "Lose" } & PacketName)
  /** Loses all messages between two servers. */
  | { readonly _tag: "Break"; readonly server: ServerId; readonly from: ServerId }
  /** `Cut` holds back all messages between two servers, also after the other faults have ended, until `Heal`. */
  | { readonly _tag: "Cut" | "Heal"; readonly server: ServerId; readonly from: ServerId }
  /** `Timeout` advances the clock of one server until a timer has an effect. */
  | { readonly _tag: "Propose" | "Read" | "Compact" | "Flush" | "Timeout" | "Start"; readonly server: ServerId }
  | { readonly _tag: "Transfer"; readonly server: ServerId; readonly leader: ServerId }
  | { readonly _tag: "Reconfigure"; readonly server: ServerId; readonly voters: readonly ServerId[] }
  /** `FailDisk` lets syncs fail until `RepairDisk` or a restart. `LoseDisk` stops a server, and deletes its files. */
  | { readonly _tag: "FailDisk" | "RepairDisk" | "LoseDisk"; readonly server: ServerId }
  /** `Reboot` is a power loss and a start. `seed` selects the changes that survive. */
  | { readonly _tag: "PowerLoss" | "Reboot"; readonly server: ServerId; readonly seed: number }
  /** Has no effect. Marks that the situation of this combination is built, and that `server` is the leader that fails next. */
  | { readonly _tag: "Failover"; readonly server: ServerId; readonly combination: string }
  /** Advances all clocks until a timer has an effect, but at most by `ms`. */
  | { readonly _tag: "Elapse"; readonly ms: number }
)

export const serverIn = ({ servers }: Pick<World, "servers">, id: ServerId): Server => servers[id - 1]!

export const runningIn = ({ servers }: World): readonly Server[] => servers.filter(({ process }) => process !== undefined)

/** The events that need a declaration. */
export const declarations: Readonly<Partial<Record<Event["_tag"], keyof Declared>>> = {
  Read: "supportsReads",
  Transfer: "supportsTransfers",
  Reconfigure: "supportsMembershipChanges",
  FailDisk: "toleratesFailedSync",
  RepairDisk: "toleratesFailedSync",
  LoseDisk: "toleratesLostDisk",
}

export const isDeclared = ({ part }: World, tag: Event["_tag"]): boolean => {
  const name = declarations[tag]
  return name === undefined || part.declared[name] === true
}

export const hasLed = ({ leaders }: World, id: ServerId): boolean => leaders.some(({ leader }) => leader === id)

/** True if the server counts its quorums only among these sorted voters. */
export const reports = ({ voters, outgoing }: Server, ids: readonly ServerId[]): boolean =>
  outgoing.length === 0 && voters.join() === ids.join()

export const takesInputs = ({ process }: Server): boolean => process !== undefined && process.blocked === undefined

export const isHeldBack = ({ badLink }: World, { from, to }: Packet): boolean =>
  badLink !== undefined && from !== to && badLink.includes(from) && badLink.includes(to)

export const linkOf = ({ packets }: World, from: ServerId, to: ServerId): readonly Packet[] =>
  packets.filter((packet) => packet.from === from && packet.to === to)

export const nameOf = (world: World, packet: Packet): PacketName => {
  const { from, to, text } = packet
  const alike = linkOf(world, from, to).filter((one) => one.text === text)
  return { server: to, from, text, newer: alike.length - 1 - alike.indexOf(packet) }
}

/** The first word of a message's text. */
export const kindOf = (text: string): string => /\w+/.exec(text)?.[0] ?? ""

/** The name of an event, with the kind of its message. */
export const kindOfEvent = (event: Event): string => ("text" in event ? `${event._tag} ${kindOf(event.text)}` : event._tag)

/** Finds a packet. A shortened run has other numbers in its messages, so the newest packet of the same kind replaces a missing one. */
export const packetNamed = (world: World, { server, from, text, newer }: PacketName): Packet | undefined => {
  const link = linkOf(world, from, server)
  if (world.part.declared.needsOrderedLinks || from === server) return link[0]
  return link.filter((one) => one.text === text).at(-1 - newer) ?? link.findLast((one) => kindOf(one.text) === kindOf(text))
}
