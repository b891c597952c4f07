/**
 * The interface of the part `log`: a replicated log with its own messages and files.
 * docs/replicated-logs.md describes it.
 */
import type { Ensemble, ServerId } from "../base/ensemble.ts"

/** The settings of one start of a server. */
export type LogSettings = {
  readonly ensemble: Ensemble
  readonly self: ServerId
  /** The seed for all random numbers of the server. Each server and each start has its own. */
  readonly seed: number
  /** A random number that all servers of a run share, to choose among the options of a library. */
  readonly variant: number
}

/** The contents of a server's files, by their names. All of it is durable. */
export type LogRecovered = {
  readonly files: Readonly<Record<string, string>>
  /** True if there are no files because the disk was lost. Only for parts with `toleratesLostDisk`. */
  readonly hasLostDisk?: boolean
}

/**
 * The inputs of a replicated log. `nowMs` is the time since the start of the server. With
 * `isDiskFailing`, syncs fail; only parts with `toleratesFailedSync` get it.
 */
export type LogInput = { readonly nowMs: number; readonly isDiskFailing?: boolean } & (
  | { readonly _tag: "Propose"; readonly value: number }
  | { readonly _tag: "Received"; readonly from: ServerId; readonly message: string }
  | { readonly _tag: "TimerEnded"; readonly timer: string }
  /** The oldest unfinished `Flush` is done. */
  | { readonly _tag: "Flushed" }
  /** The server may take a snapshot, and cut its log. */
  | { readonly _tag: "Compact" }
  /** Messages from and to this server may be lost. Only for parts with `needsOrderedLinks`. */
  | { readonly _tag: "Disconnected"; readonly from: ServerId }
)

/** The inputs that a replicated log gets only if it declares them. */
export type LogRequest = Pick<LogInput, "nowMs" | "isDiskFailing"> &
  /** A client asks for a linearizable read of all values. */
  (
    | { readonly _tag: "Read"; readonly id: number }
    /** An operator asks for a leadership transfer. */
    | { readonly _tag: "Command"; readonly leader: ServerId }
    /** An operator asks for a membership change, or for its first step. */
    | { readonly _tag: "Command"; readonly voters: readonly ServerId[] }
  )

/** The outputs of a replicated log, which take effect in their order. */
export type LogOutput =
  /** `text` describes the message in reports, and begins with its kind. */
  | { readonly _tag: "Send"; readonly to: ServerId; readonly message: string; readonly text?: string }
  | { readonly _tag: "SetTimer"; readonly timer: string; readonly afterMs: number }
  | { readonly _tag: "StopTimer"; readonly timer: string }
  /** Replaces or extends a file, or creates it. */
  | { readonly _tag: "Write" | "Append"; readonly file: string; readonly data: string }
  | { readonly _tag: "Delete"; readonly file: string }
  /**
   * Makes the earlier changes of one file durable, or those of all files. `Sync` blocks the server
   * with its further outputs. After `Flush`, the server continues, and later gets `Flushed`.
   */
  | { readonly _tag: "Sync" | "Flush"; readonly file?: string }
  /** The server has become the leader of this epoch, term, view or ballot. */
  | { readonly _tag: "Lead"; readonly epoch: number | string }
  /** The application gets the next committed value. */
  | { readonly _tag: "Deliver"; readonly value: number }
  /** The application replaces all its values by those of a snapshot. */
  | { readonly _tag: "Restore"; readonly values: readonly number[] }
  /** The server cannot continue without an operator. */
  | { readonly _tag: "Fail"; readonly why: string }

/** The same, with the outputs for clients and operators. */
export type FullLogOutput =
  | LogOutput
  /** Replies to a read or a proposal with all values. The `id` of a proposal is its value. */
  | { readonly _tag: "Reply"; readonly id: number; readonly values: readonly number[] }
  /** The server now counts quorums among these voters. A joint configuration also has `outgoing`. `learners` get the log without voting. */
  | {
      readonly _tag: "Voters"
      readonly voters: readonly ServerId[]
      readonly outgoing?: readonly ServerId[]
      readonly learners?: readonly ServerId[]
    }

/** A line of the library's own log. Any response may have this output. Reports show it beside its step, and it has no other effect. */
export type LogLineOutput = { readonly _tag: "Log"; readonly text: string }
