/**
 * The extension *holds*. It concerns safety.
 *
 * Purpose: the clients of a server stay connected while it has no leader, and each of their writes
 * takes effect once, in its order.
 *
 * Apache instead: a server closes all connections, and its clients do not learn the results of
 * their unanswered writes.
 *
 * Module: Holding.
 *
 *     role ends ──► hold: read nothing, ──► next role: send what was withheld,
 *                   send nothing            repeat the unanswered requests
 *                     └──► the tree is replaced ──► close all connections
 *
 * A hold can outlast several elections. Meanwhile, ../trouble.ts sends each client away when its
 * session is at risk.
 *
 * Before its next role, the server applies the transactions that it has missed. Their answers and
 * events wait behind the gate. In a new epoch, a write that has no transaction by then can
 * never be committed, so it is safe to repeat. The same leader can still commit it, so there the
 * hold lasts until the leader has answered a sync.
 */
import type * as Zxid from "../../../base/zxid.ts"
import type { Connection, Pending } from "../../connection.ts"
import type { Parts } from "../../parts.ts"

/** The functions of the surrounding server. */
export type HoldDependencies = {
  /** False if this server serves no clients while it leads. */
  readonly leaderServes: boolean
  /** Between two roles: true if the others go on with the former leader, which this server does not reach. */
  readonly isLeftOut: () => boolean
  /** True if every voter is known to record the moves of sessions as a leader. */
  readonly allRecordMoves: () => boolean
}

/** The control over the output to clients. */
type Gate = {
  readonly shut: () => void
  readonly open: () => void
  /** True until a quorum has confirmed the leader that has accepted a resumed session. */
  readonly isResuming: (connection: Connection) => boolean
}

type Hold = {
  /** The time since which this server has waited for a leader's answer. */
  readonly sinceMs: number
  /** The time at which the role has ended. */
  readonly beganAtMs: number
  /**
   * Ends the connections whose last answer, such as that to closeSession, waits for the next role.
   * The argument is true to send it first.
   */
  readonly closing: ((isAnswered: boolean) => void)[]
}

/** The state of one role as leader. */
export type Moves = {
  /** The answers that wait until a transaction is applied, in the order of their zxids. */
  readonly answers: { readonly after: Zxid.Zxid; readonly done: () => void }[]
  /** The refusals that wait for the commit of a session's end. */
  readonly refusals: Map<bigint, (() => void)[]>
}

/** The state at the beginning of a role. */
export const noMoves = (): Moves => ({ answers: [], refusals: new Map() })

/** The state of the extension. */
export type Holds = {
  readonly parts: Pick<
    Parts,
    "sizes" | "dependencies" | "guard" | "role" | "connections" | "registry" | "ordering" | "requests" | "sessions"
  >
  readonly server: HoldDependencies
  readonly gate: Gate
  /** Undefined unless the server keeps its connections between two roles. */
  hold: Hold | undefined
  /** True if the leader of this role is known to record the moves of sessions. */
  recordsMoves: boolean
  moves: Moves
  /** The number of further roles in which a request was sent to a leader. */
  readonly repetitions: WeakMap<Pending, number>
}

/** The state of a new process. */
export const holdsOf = (parts: Holds["parts"], server: HoldDependencies, gate: Gate): Holds => ({
  parts,
  server,
  gate,
  hold: undefined,
  recordsMoves: false,
  moves: noMoves(),
  repetitions: new WeakMap(),
})
