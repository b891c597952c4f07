/** Events of a server that the steps of its state machine do not show. They accompany lines of the log, so that no program depends on the wording. */
import type { ServerId } from "../../base/ensemble.ts"

export type LoggedEvent =
  | { readonly _tag: "StartedStandalone" | "ClientPortOpened" | "SecurePortOpened" | "Stopped" | "SnapshotWritten" | "WrongDigest" }
  /** The server cannot use its snapshots and logs, and keeps them. */
  | { readonly _tag: "FilesRefused" }
  /** The regular check of the files has found a defect. */
  | { readonly _tag: "DamageFound"; readonly path: string; readonly what: string }
  /** A connection between a leader and a learner has begun or ended. */
  | { readonly _tag: "Connected"; readonly peer: ServerId }
  | { readonly _tag: "Disconnected"; readonly peer: ServerId; readonly reason: string; readonly detail: string; readonly silentMs?: number }
  | { readonly _tag: "MembersCommitted"; readonly voters: readonly ServerId[]; readonly version: bigint }
