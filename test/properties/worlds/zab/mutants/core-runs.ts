/** Runs of the modules that extend ZabCore, with real sequences of transactions, and majorities as quorums. */
import type { SourceMutant } from "../../../../../properties/worlds/server/mutants/edit.ts"

export type Servers = readonly number[]

/** Each transaction has its epoch. If the voters can change, it also has those that count from then on. */
export type History = readonly (readonly [epoch: number, ...voters: Servers[]])[]

/** An action with its first parameters. */
export type Step = readonly [action: string, ...parameters: (number | { readonly quorum: Servers } | { readonly history: History })[]]

export type Run = { readonly servers: number; readonly steps: readonly Step[] }

export type MutantWithRun<R extends Run = Run> = SourceMutant & {
  /** The changed step, and a conjunct of the invariant that it no longer preserves. */
  readonly breaks: readonly [step: string, conjunct: string]
  /** The property that is false after the run. */
  readonly violates: "LeaderComplete" | "OneLeaderPerEpoch"
  readonly run: R
  /** The step of the run that the unchanged module refuses, if it is not the changed one. */
  readonly refused?: string
}

/** The leader gets the promises of the quorum, and adopts the epoch. Here and below, the first server of a quorum is its leader. */
export const adopts = (epoch: number, quorum: Servers): readonly Step[] => [
  ["DoChooseEpoch", quorum[0]!, epoch],
  ...quorum.slice(1).map((server): Step => ["DoAcceptEpoch", server, quorum[0]!, epoch]),
  ["DoAdoptEpoch", quorum[0]!, epoch, { quorum }],
]

/** The same, and the quorum establishes the epoch. It has the leader's history already. */
export const establishes = (epoch: number, quorum: Servers): readonly Step[] => [
  ...adopts(epoch, quorum),
  ...quorum.slice(1).map((server): Step => ["DoTakeEpoch", server, epoch]),
  ["DoEstablish", quorum[0]!, epoch, { quorum }],
]

/** The quorum logs proposals, and the leader commits. */
export const commits = (epoch: number, quorum: Servers): readonly Step[] => [
  ...quorum.slice(1).map((server): Step => ["DoLog", server, epoch]),
  ["DoCommit", quorum[0]!, epoch, { quorum }],
]

/** The leader and the follower log the history. The leader announces it, and the follower commits it. */
export const commitsEarly = (
  epoch: number,
  [leader, follower]: readonly [number, number],
  history: { readonly history: History },
): readonly Step[] => [
  ["DoLog", leader, epoch],
  ["DoLog", follower, epoch],
  ["DoAnnounce", leader, follower, epoch, history],
  ["DoCommitEarly", follower, epoch, history],
]
