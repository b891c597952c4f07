/** The identity of a server, its inputs and its outputs. */
import type { Ensemble, ServerId } from "../../../base/ensemble.ts"
import type { PeerView, SafetyStep, ViewOf } from "../border.ts"
import { noId, type Origin } from "../messages.ts"

/** The facts about its ensemble that a server keeps on its disk. */
export type StoredIdentity = {
  /** The id of the ensemble, or `noId`. */
  readonly id: number
  /**
   * The voters of this server's last leader; empty if they are unknown. They differ from its own
   * after a change of the members by restarts.
   */
  readonly voters: readonly ServerId[]
  /** The voters of the other list in such a change, while they may still elect a leader; see former-voters.ts. */
  readonly former?: readonly ServerId[] | undefined
  /** The voters before a change of several ones, until an epoch with `voters` is established; see last-voters.ts. */
  readonly joint?: readonly ServerId[] | undefined
  /** The weights and groups of `voters`, if they have any; see `weightsOf`. */
  readonly weights?: string | undefined
  /** The same for `joint`. */
  readonly jointWeights?: string | undefined
}

/** The voters of a configuration, with their weights and groups. */
export type List = Pick<StoredIdentity, "voters" | "weights">

/** The identity at a start. */
export type FoundIdentity = StoredIdentity & {
  /** A random number other than `noId`, in case this server draws the id. */
  readonly newId: number
  /** True if the files are not damaged, and a restored backup explains their defects. */
  readonly mayBeRestored: boolean
  /** With such a backup: the latest epoch that the ensemble can have used after it. */
  readonly undoneEpoch?: number | undefined
}

declare module "../../zookeeper/zab/state.ts" {
  interface Settings {
    /**
     * The lists whose quorums a leader must meet until its epoch is established, and an epoch that may
     * have been used. Its history shows neither.
     */
    readonly past?: { readonly lastLists: readonly Ensemble[]; readonly usedEpoch: number } | undefined
  }
}

/**
 * The reason for which a server ignores another one: it has another id, or it leads an empty tree
 * while this server has a backup.
 */
export type Refusal = { readonly _tag: "OtherEnsemble"; readonly id: number } | { readonly _tag: "EmptyLeader" }

export type Identity = FoundIdentity & {
  /** False while the disk writes `id`. */
  readonly isStored: boolean
  /**
   * True while the server has the complete files of its start, which had no records: after an
   * upgrade, or after a copy.
   */
  readonly isUnrecorded: boolean
  /**
   * True while files without records are repaired as a copy. They have valid epochs, so only the lack
   * of records lets the next start find the loss again. The records therefore wait for the end of the repair.
   */
  readonly defersRecords?: boolean
  /** True if the tree had never had a node of a client when the last notification or heartbeat arrived. */
  readonly isEmpty: boolean
  /** The origin in the last notification of each accepted server that sends one. */
  readonly origins: Readonly<Record<ServerId, Origin | undefined>>
  /** The configuration in the same notification. */
  readonly configurations: Readonly<Record<ServerId, string | undefined>>
  readonly refused: Readonly<Record<ServerId, Refusal | undefined>>
  /**
   * The ids that the learners of this leader have, or were sent. Apache's servers and earlier
   * versions have no entry.
   */
  readonly learners: Readonly<Record<ServerId, number | undefined>>
  readonly startsAnew: boolean
  /**
   * The latest epoch that the missing last voters can have used. Present from an operator's consent to
   * lead without them until the next established epoch.
   */
  readonly givenUpEpoch?: number | undefined
}

/** The state at the start. */
export const identityAtStart = (found: FoundIdentity, isIntact: boolean): Identity => ({
  ...found,
  isUnrecorded: isIntact && found.id === noId && found.voters.length === 0,
  isStored: true,
  isEmpty: false,
  origins: {},
  configurations: {},
  refused: {},
  learners: {},
  startsAnew: false,
})

/** The highest id. */
export const idMax = 0xffff_ffff

/** An id as operators see it, in the log and in the name of its file. */
export const idText = (id: number): string => id.toString(16).padStart(8, "0")

export type Own = {
  /**
   * The id of the ensemble, and the origins of other servers. Missing if the server has started
   * without an identity.
   */
  readonly identity?: Identity | undefined
}

/** A task for the disk, in order with those of Zab. */
export type Task = { readonly _tag: "StoreIdentity" } & StoredIdentity

/** The completion of `StoreIdentity`. */
export type Input = { readonly _tag: "IdentityStored"; readonly id: number }

export type Output =
  | { readonly _tag: "Repair"; readonly task: Task }
  /**
   * The process must stop this server, remove its files unless they have a node of a client, and
   * start it again. `why` is for the log.
   */
  | { readonly _tag: "StartAnew"; readonly why: string }

export type State = PeerView & Own
export type View = ViewOf<Own, "files" | "history" | "hasCertainLoss" | "reportOf">

export type Step = View &
  SafetyStep<Own, Output> & {
    /** Forgets the reported history of another server, or all its messages. */
    forget(server: ServerId, part: "history" | "messages"): void
  }
