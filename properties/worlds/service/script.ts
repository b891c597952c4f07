/** The language of the bounds: what clients, operators, faults and the clock do. */
import type { Request } from "../../../src/request/request.ts"
import type { Settings } from "../../../src/service/dependencies.ts"
import type { Sizes } from "../../../src/base/sizes.ts"

/** The default session timeout, and the tick, in ms. */
export const [timeoutMs, tickMs] = [6000, 1000]

/** One direction of a link, or a disk. */
export type Part = `${number}>${number}` | `disk ${number}`

/** A prompt part works within the step that gives it work. Each action of a slow one is a step. A stalled one waits. */
export type Pace = "prompt" | "slow" | "stalled"

export type Action =
  | { readonly _tag: "Connect"; readonly connection: string; readonly server: number; readonly timeoutMs: number }
  | { readonly _tag: "Send"; readonly connection: string; readonly request: Request }
  | { readonly _tag: "Disconnect"; readonly connection: string }
  | { readonly _tag: "EndRole" | "Rejoin" | "GetSnapshot" | "Restart" | "Tick" | "Review" | "Turn" | "Ping"; readonly server: number }
  | { readonly _tag: "Elect" | "FailElection"; readonly quorum: readonly [number, number] }
  | { readonly _tag: "SetPace"; readonly parts: readonly Part[]; readonly pace: Pace }
  | { readonly _tag: "PassTime"; readonly ms: number }

/** The alternatives for one step. Each is a list of actions. */
export type Choice = readonly (readonly Action[])[]

/** An ensemble of three voters, of which server 1 leads at first, with scripts that run concurrently. */
export type Scenario = {
  readonly about: string
  readonly setup: readonly Choice[]
  readonly scripts: readonly (readonly Choice[])[]
  /** The actions after all scripts, when all faults are healed. */
  readonly ending?: readonly Choice[]
  /** True if server 4 is an observer. */
  readonly hasObserver?: true
  /** The server that has `keepConnections=false`. */
  readonly plainServer?: number
  readonly settings?: Partial<Settings>
  readonly sizes?: Partial<Sizes["service"]>
  /** The connections that get no error and stay open, those that must be closed before the healing, and those whose sessions must expire. */
  readonly kept?: readonly string[]
  readonly sentAway?: readonly string[]
  readonly expired?: readonly string[]
}

const only = (action: Action): Choice => [[action]]

export const oneOf = (...choices: readonly Choice[]): Choice => choices.flat()

/** Several actions in one step. */
export const atOnce = (...choices: readonly Choice[]): Choice =>
  choices.reduce((before, choice) => before.flatMap((first) => choice.map((next) => [...first, ...next])), [[]])

/** The first letter of a connection names its session, so `a2` resumes that of `a`. The former connection stays open. */
export const connect = (connection: string, server: number, timeout = timeoutMs): Choice =>
  only({ _tag: "Connect", connection, server, timeoutMs: timeout })

/** Sends requests without waiting for replies. The script waits until the connection has its session. */
export const send = (connection: string, ...requests: readonly Request[]): Choice => [
  requests.map((request) => ({ _tag: "Send", connection, request })),
]

export const disconnect = (connection: string): Choice => only({ _tag: "Disconnect", connection })

const atServer =
  (_tag: Extract<Action, { server: number; connection?: never }>["_tag"]) =>
  (server: number): Choice =>
    only({ _tag, server })

export const endRole = atServer("EndRole")
/** Ends the role, if there is one, and synchronizes with the newest leader by DIFF or TRUNC. */
export const rejoin = atServer("Rejoin")
/** The same with SNAP. */
export const getSnapshot = atServer("GetSnapshot")
/** A follower loses its power, and starts without a role. */
export const restart = atServer("Restart")
export const tick = atServer("Tick")
export const review = atServer("Review")

/** The next turn of the event loop, in which a service continues its postponed work. */
export const nextTurn = atServer("Turn")
/** A leader pings its learners, which report their sessions. */
export const ping = atServer("Ping")

/** Two servers end their roles, and establish an epoch. The first one leads, unless the other has the newer history. */
export const elect = (...quorum: [number, number]): Choice => only({ _tag: "Elect", quorum })
/** The same, but the epoch fails after the leader has applied its whole log to send a snapshot. */
export const failElection = (...quorum: [number, number]): Choice => only({ _tag: "FailElection", quorum })

const paced =
  (pace: Pace) =>
  (...parts: readonly Part[]): Choice =>
    only({ _tag: "SetPace", parts, pace })

export const prompt = paced("prompt")
export const slow = paced("slow")
export const stall = paced("stalled")

/** No timer fires meanwhile, as in a pause of all processes. */
export const passTime = (ms: number): Choice => only({ _tag: "PassTime", ms })
