/** The state of a stop or a handover, its inputs and its outputs. */
import type { ServerId } from "../../../base/ensemble.ts"
import { acceptsWrites } from "../../zookeeper/peer/roles.ts"
import type { SetTimer } from "../../zookeeper/peer/state.ts"
import type { PeerView, RequestTransaction, TimingStep, ViewOf } from "../border.ts"

/**
 * The phases of a shutdown.
 *
 * - `requested`: a leader synchronizes a participant, or looks for a successor. This can take long,
 *   so it still accepts writes.
 * - `closing`: the server reads no more requests, and a leader hands over.
 * - `ready`: the process can end.
 */
export type Stop = "none" | "requested" | "closing" | "ready"

/** The followers try to connect to the candidates in `asked`. `isLate` is true once any of them will do. */
export type Choice = {
  readonly trials: readonly {
    readonly successor: ServerId
    readonly server: ServerId
    readonly hasPassed: boolean | undefined
  }[]
  readonly asked: readonly ServerId[]
  readonly isLate: boolean
}

/**
 * The phases of a leader before it names its successor. The timer `handOver` limits each of them.
 *
 *   an operator's request:  Trial ──────────────────────► Draining ──► HandingOver of the peer
 *   a stop:                 Synchronizing ──► Marking ──► Draining ──► HandingOver of the peer
 *
 * `wanted` is the successor that has passed its trial. The leader names no other one.
 */
export type HandOver =
  /** The leader and its learners try to connect to the successor. */
  | {
      readonly _tag: "Trial"
      readonly successor: ServerId
      readonly asked: readonly ServerId[]
      readonly passed: readonly ServerId[]
    }
  /** The leader finishes the synchronization of a participant, and then makes its `choice` of a successor. */
  | { readonly _tag: "Synchronizing"; readonly choice?: Choice }
  /** The leader waits for any proposal, so that the followers in `unasked` acknowledge its log. */
  | { readonly _tag: "Marking"; readonly wanted?: ServerId | undefined }
  /** The leader proposes nothing more, and waits for `wanted`, or during a stop for all followers. */
  | { readonly _tag: "Draining"; readonly wanted?: ServerId | undefined }

export type Own = {
  readonly stop: Stop
  readonly handOver: HandOver | undefined
  /** The learners that this leader has synchronized after its last proposal. */
  readonly synchronizedLast: readonly ServerId[]
  /**
   * The learners that have got UPTODATE after the commit of its last proposal. They
   * acknowledge nothing until the next one.
   */
  readonly unasked: readonly ServerId[]
}

export type Input =
  /** The process must stop. It can end when the server answers with `ReadyToStop`. */
  | { readonly _tag: "StopRequested" }
  /** An operator asks this leader to hand over, to the server `to` or to any. */
  | { readonly _tag: "HandOverRequested"; readonly to: ServerId | undefined }
  /** The answer to `TrySuccessor`. `why` is the reason for a failure. */
  | { readonly _tag: "SuccessorTried"; readonly successor: ServerId; readonly why: string | undefined }

export type Output =
  /**
   * The process is about to end, so the service must read no more requests, and answer those that
   * it has.
   */
  | { readonly _tag: "StopReading" }
  /**
   * Connects and logs in to the quorum port of another server, and closes the connection.
   * `SuccessorTried` follows, unless the role ends.
   */
  | { readonly _tag: "TrySuccessor"; readonly successor: ServerId }
  /** The answer to `HandOverRequested`, unless the handover begins. `why` is for the operator. */
  | { readonly _tag: "HandOverRefused"; readonly why: string }
  /** The process can end. This is the answer to `StopRequested`. */
  | { readonly _tag: "ReadyToStop" }
  | RequestTransaction
  | SetTimer<"handOver">

export type State = PeerView & Own
export type View = ViewOf<Own, "beats" | "sendsHeartbeats" | "isBroken" | "reportsIntact" | "stalledMs">
export type Step = View & TimingStep<Own, Output>

/** The choice of a successor that a stopped leader is making. */
export const choiceOf = ({ handOver }: Own): Choice | undefined =>
  handOver?._tag === "Synchronizing" ? handOver.choice : undefined

/** True while a leader waits for its followers, and proposes nothing. */
export const drains = (state: State): boolean => state.handOver?._tag === "Draining" && acceptsWrites(state)

/** True while a leader passes its role on. */
export const handsOver = (state: State): boolean => drains(state) || state.rolePhase._tag === "HandingOver"

/** True if a server stops or hands over. */
export const isRetiring = (state: State): boolean => state.stop !== "none" || handsOver(state)
