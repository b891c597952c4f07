/** The events of runs with a clock. A schedule has faults, requests and `Run`. The steps of servers and of the clock are parts of a `Run`. */
import type { Member } from "../../../src/base/ensemble.ts"
import type { Aim } from "./aims.ts"
import type { Position } from "./world.ts"

/** An event of the server `server`. Some concern another server or have a kind, in `other`. */
type Of<Tag extends string> = Tag extends unknown ? { readonly _tag: Tag; readonly server: Position; readonly other: number } : never

/** A step that is due. ../machine/events.ts describes those in the first line. */
export type Due =
  | Of<"Deliver" | "Notify" | "Connect" | "LoseLearner" | "LeaderLost" | "Disk" | "Flush" | "Request">
  /** A timer ends. `other` is its position in `alarms`. */
  | Of<"Alarm">
  /** `server` reads the oldest heartbeat of `other`. */
  | Of<"Heartbeat">
  /** The attempt to reach the election port of `other` succeeds or fails. */
  | Of<"Dial">
  /** `server` notices that its connection to the election port of `other` has ended. */
  | Of<"HangUp">
  /** A process ends that is ready to stop. If it must start anew, `Restart` follows. */
  | Of<"Exit" | "Restart">

/** The clock advances. `isLate` is true although steps are due, so that these are delayed. */
export type Tick = { readonly _tag: "Tick"; readonly toMs: number; readonly isLate: boolean }

/** A state in which no step is due: a leader works; all members serve, or wait for an operator; their election ports are connected, too. */
export type Goal = "available" | "settled" | "complete"

/** The servers take their steps in a random order for `ms`, or until the first step that `until` names. */
export type Run = {
  readonly _tag: "Run"
  readonly ms: number
  readonly seed: number
  /** If true, some disks and links are slow. Otherwise, they take no time. */
  readonly isSlow?: boolean
  readonly until?: Aim | Goal
  /** The number of steps of the kind `until` that do not end the event. */
  readonly skipped?: number
  /** Limit of the steps. It lets a counterexample end with its violation. */
  readonly stepsMax?: number
}

/** A fault, its end, or a request of a client or an operator. */
export type Disturbance =
  /** `other` is the kind of the loss, or the number of unflushed transactions that survive. */
  | Of<"Start" | "Crash" | "PowerLoss" | "LoseDisk">
  /** The process is asked to stop; it is frozen; its disk hangs; it gets the command `continue`. */
  | Of<"Stop" | "Pause" | "Hang" | "Continue">
  /** The connections between `server` and `other` end, and the network stays intact. */
  | Of<"Reset">
  /** An observer that looks for a leader is told to follow `other`, as that of the audit is. */
  | Of<"Appoint">
  /** `server` is asked to hand over to `other`, or to any server if that is -1. The servers `untrusted`, as bits, cannot log in there. */
  | (Of<"HandOver"> & { readonly untrusted: number })
  /** `server` ends, and gets other files. `other` is a position in `replacements`. */
  | Of<"Replace">
  /** Packets get lost from the first server of each pair to the second one. */
  | { readonly _tag: "Block"; readonly links: readonly (readonly [from: Position, to: Position])[] }
  /** Only the election ports of each pair are blocked, in both directions. */
  | { readonly _tag: "Mute"; readonly links: readonly (readonly [Position, Position])[] }
  /** All links, processes and disks work again. */
  | { readonly _tag: "Heal" }
  /** A client asks `server` for other members. If `moves` is true, this leader also gets new addresses. */
  | (Of<"Reconfigure"> & { readonly members: readonly Member[]; readonly moves: boolean })

/** A client writes at the leader `server`, or needs its confirmation for a lease. */
export type Request = Of<"Write" | "Confirm">

export type Event = Due | Tick | Run | Disturbance | Request

const disturbances: ReadonlySet<Event["_tag"]> = new Set<Disturbance["_tag"]>([
  "Start",
  "Crash",
  "PowerLoss",
  "LoseDisk",
  "Stop",
  "Pause",
  "Hang",
  "Continue",
  "Reset",
  "Appoint",
  "HandOver",
  "Replace",
  "Block",
  "Mute",
  "Heal",
  "Reconfigure",
])

export const isDisturbance = (event: Event): event is Disturbance => disturbances.has(event._tag)
