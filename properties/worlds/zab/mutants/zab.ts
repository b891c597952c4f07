/**
 * The mutants of discovery, synchronization and broadcast. Each one replaces decisions of a server or of its simulated disk, or whole steps
 * of the server. Module SyncMutants in `spec/` has a fault of the same name.
 */
import * as Zxid from "../../../../src/base/zxid.ts"
import { upTo } from "../../../../src/protocol/zookeeper/zab/state.ts"
import { type Decide, type Decision, diff, lastCommitted, snap } from "../../../../src/protocol/zookeeper/zab/sync-decision.ts"
import type { BoundName } from "../explorer/bounds.ts"
import type { Machine } from "../world/machine.ts"
import type { Rules } from "../world/world.ts"
import { type RuleMutant, ruleMutant, type Violation } from "../../../engine/mutants/rules.ts"
import * as steps from "./zab-steps.ts"

type ZabMutant = RuleMutant<Rules, BoundName>

const mutant = ruleMutant<Rules, BoundName>

/** Creates a mutant that changes decisions of a server. `change` gets the correct ones. */
const server = (
  description: string,
  violation: Violation<BoundName>,
  change: (correct: Rules["zab"]) => Partial<Rules["zab"]>,
): ZabMutant => mutant(description, violation, ({ zab }) => ({ zab: { ...zab, ...change(zab) } }))

/** Creates a mutant that changes steps of a server. `changed` replaces decisions as well. */
const step = (
  description: string,
  violation: Violation<BoundName>,
  change: (correct: Machine) => Machine,
  changed: Partial<Rules["zab"]> = {},
): ZabMutant =>
  mutant(description, violation, ({ around, zab }) => ({ around: (machine) => change(around(machine)), zab: { ...zab, ...changed } }))

/** Creates a mutant that changes the handling of a server's files, or its start. */
const disk = (description: string, violation: Violation<BoundName>, changed: Partial<Rules["disk"]>): ZabMutant =>
  mutant(description, violation, (rules) => ({ disk: { ...rules.disk, ...changed } }))

/** Changes the synchronization that a leader selects for a learner. */
const deciding =
  (change: (correct: Decision, ...given: Parameters<Decide>) => Decision) =>
  ({ decide }: Rules["zab"]): Partial<Rules["zab"]> => ({ decide: (...given) => change(decide(...given), ...given) })

/** All mutants, by their names in `spec/manifest.json`. */
const mutants = {
  EpochFromLog: server(
    "a leader derives the new epoch from its last zxid, and ignores promises of later epochs",
    ["OneLeaderPerEpoch", "write-leave", 335],
    // Learners that had already promised the proposed epoch count for its quorum.
    ({ epochAcked }) => ({
      proposedEpoch: (processed) => processed.epoch + 1,
      epochAcked: (place) => place === "REJOINED" || epochAcked(place),
    }),
  ),
  LeaderEpochLate: step(
    "LEADERINFO is sent before the leader's own promise is on disk",
    ["EpochFilesSane", "sync", 1291],
    steps.leaderInfoAtOnce,
  ),
  EpochAtUptodate: step("currentEpoch is written at UPTODATE", ["AckIsSound", "sync", 1282], steps.epochAtUptodate),
  // A quorum needs more servers than half the number of voters.
  CountObservers: server(
    "observers count for the quorums of discovery and synchronization",
    ["EstablishedIsAdopted", "observer-writes", 2959],
    () => ({ counts: ({ members, voters }, has) => 2 * members.filter((_, position) => has(position)).length > voters.length }),
  ),
  RejoinersCount: server("a promise that was made to another leader counts", ["OneLeaderPerEpoch", "leave-twice"], ({ epochAcked }) => ({
    epochAcked: (place) => place === "REJOINED" || epochAcked(place),
  })),
  NeverRefuses: server("a leader accepts learners that are ahead of it", ["CommittedIsDurable", "sync-any-leader"], () => ({
    refuses: () => false,
  })),
  FollowsEarlierEpoch: server(
    "a learner follows a leader whose epoch is earlier than the epoch that the learner has promised",
    ["EpochFilesSane", "ahead-any-leader"],
    () => ({ mayFollowIn: () => true }),
  ),
  OnlyNewestProposal: step(
    "a learner that joins gets only the newest outstanding proposal",
    ["PacketsAreLegal", "writes"],
    steps.onlyNewestProposal,
  ),
  CommitByHeads: server("a majority of the voters commits, whatever their weights are", ["CommittedIsDurable", "sync-heavy"], () => ({
    canCommit: ({ voters }, has) => 2 * voters.filter((position) => has(position)).length > voters.length,
  })),
  ProposeToAckedOnly: server(
    "a learner does not receive new proposals during its synchronization",
    ["LearnersAreSynchronized", "sync"],
    ({ forwarded }) => ({ forwarded: (place) => place !== "SYNCING" && forwarded(place) }),
  ),
  RangeMeansMember: server(
    "a learner gets DIFF if its zxid is between the first and the last recent commit, although the leader does not have that zxid",
    ["EqualZxidEqualTree", "ahead", 1154],
    deciding((correct, leaders, peer) => {
      const first = leaders.window.at(0)?.zxid
      const isBetween = first !== undefined && Zxid.compare(first, peer) <= 0 && Zxid.compare(peer, lastCommitted(leaders)) < 0
      return isBetween ? diff(leaders, peer) : correct
    }),
  ),
  EmptyWindowFromZero: server(
    "a leader without recent commits sends an empty DIFF",
    ["LearnersAreSynchronized", "snap"],
    deciding((correct, leaders) => {
      const isWrong = correct.header === "SNAP" && leaders.window.length === 0
      return isWrong ? { header: "DIFF", zxid: lastCommitted(leaders), txns: [] } : correct
    }),
  ),
  SnapLabelAhead: server(
    "a snapshot has the zxid of the last commit, which is not applied yet",
    ["EqualZxidEqualTree", "snap-threads"],
    deciding((correct, leaders) => (correct.header === "SNAP" ? { ...correct, zxid: lastCommitted(leaders), txns: [] } : correct)),
  ),
  SnapSkipsQueue: server(
    "a snapshot is sent without the transactions that are committed, but not applied",
    ["PacketsAreLegal", "snap-threads-writes"],
    deciding((correct) => (correct.header === "SNAP" ? { ...correct, txns: [] } : correct)),
  ),
  HeaderAdvances: step(
    "a learner takes over the zxid in the header of a DIFF before it has the transactions",
    ["EqualZxidEqualTree", "lagging-leave", 2355],
    steps.headerAdvances,
    { appliedAtEnd: () => [] },
  ),
  SoftRestartKeepsTree: server(
    "a server that stops leading or following keeps a tree that is behind its log",
    ["AdvertisedIsDurable", "write-leave", 2845],
    () => ({ appliedAtEnd: () => [] }),
  ),
  // The old log stays beside an installed snapshot, and later transactions are appended to it.
  DiffFromHoleyLog: disk("the recent commits are read from a log with a gap", ["NoGaps", "snap-crash", 2846, 2418], {
    logBesideSnapshot: upTo,
    windowOf: (_label, log) => log,
  }),
  SnapKeepsLogTail: disk(
    "after a snapshot is installed, later transactions stay in the old log",
    ["EqualZxidEqualTree", "sync-ahead", 2832],
    { logBesideSnapshot: (log) => log },
  ),
  KeepPartialSnap: step(
    "a received snapshot stays in memory although the synchronization ended before NEWLEADER",
    ["AdvertisedIsDurable", "snap-leave", 3642],
    steps.snapshotInMemory,
  ),
  AckBeforeLog: step(
    "NEWLEADER is acknowledged before the received history is logged",
    ["SynchronizedHoldsInitial", "sync-lagging", 3911],
    steps.logAtUptodate,
  ),
  AckBeforeFlush: step(
    "NEWLEADER is acknowledged before the log thread has written its queue",
    ["AckIsSound", "sync", 4646],
    steps.ackAtOnce,
  ),
  EpochBeforeHistory: step(
    "currentEpoch is written before the history",
    ["CommittedIsDurable", "lagging-crash", 4643, 4785],
    steps.epochFirst,
  ),
  AckBeforeApply: step(
    "a learner applies the leader's history only at UPTODATE, and votes without it if it loses the leader before",
    ["SynchronizedHoldsInitial", "sync-lagging", 3023],
    steps.applyAfterAck,
  ),
  ApplyOnCommitInSync: step(
    "a commit after NEWLEADER is applied before it is logged",
    ["EqualZxidEqualTree", "sync-lagging", 1264],
    steps.applyInSync,
  ),
  ClearAllOnNewLeader: step(
    "at NEWLEADER, a learner discards the proposals that wait for their commits",
    ["LearnersAreSynchronized", "sync", 4394],
    steps.pendingDiscarded,
  ),
  LoggerAcksInSync: step(
    "a learner acknowledges proposals before it acknowledges NEWLEADER",
    ["PacketsAreLegal", "sync", 4685],
    steps.acksInSync,
  ),
  LoggerOutlivesRole: disk(
    "a server looks for a new leader before its log thread has written its queue",
    ["AdvertisedIsDurable", "write-leave", 4712],
    { drains: false },
  ),
  WindowSkipsSync: step(
    "a learner does not add the transactions of its synchronization to its recent commits",
    ["NoGaps", "sync-lagging", 4925],
    steps.windowWithoutSync,
  ),
  StrictEpochCheck: disk(
    "a server refuses to start if its log has a later epoch than currentEpoch",
    ["Restartable", "sync-crash", 1653, 2354],
    { startsAheadOfEpoch: false },
  ),
  UnsyncedSnapAck: disk("a learner acknowledges a snapshot that is not durable yet", ["EqualZxidEqualTree", "snap-power"], {
    snapshotsAreSynced: false,
  }),
  PackedIncrement: server("the counter overflows into the epoch", ["Integrity", "counter", 1277], () => ({
    next: ({ epoch, counter }, last) => (counter >= last ? { epoch: epoch + 1, counter: 0 } : { epoch, counter: counter + 1 }),
  })),
  StaleAcksCount: step(
    "control in the code, but not in the specification: when a learner reconnects, the leader keeps the learner's earlier acknowledgements until FOLLOWERINFO arrives",
    [undefined, "sync-crash"],
    steps.acksKept,
  ),
  SnapWhenEqual: server(
    "control: a learner that is up to date gets SNAP",
    [undefined, "snap"],
    deciding((correct, leaders, peer) => {
      if (!Zxid.equal(peer, lastCommitted(leaders))) return correct
      const first = leaders.window.at(0)?.zxid
      return first !== undefined && Zxid.compare(first, peer) <= 0 ? diff(leaders, peer) : snap(leaders)
    }),
  ),
} as const satisfies Readonly<Record<string, ZabMutant>>

export type ZabMutantName = keyof typeof mutants

/** The names of all mutants. The controls are the last ones. */
export const zabMutantNames = Object.keys(mutants) as readonly ZabMutantName[]

export const zabMutantNamed = (name: ZabMutantName): ZabMutant => mutants[name]

export const isZabMutantName = (name: string): name is ZabMutantName => Object.hasOwn(mutants, name)
