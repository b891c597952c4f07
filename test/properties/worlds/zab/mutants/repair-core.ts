/** The mutants of the proved rules for lost disks. Each one removes a rule of module RepairCore. */
import { truncatesEarlyCommit } from "./core.ts"
import { adopts, commits, commitsEarly, establishes, type History, type MutantWithRun, type Step } from "./core-runs.ts"
import { mutant } from "../../../../../properties/worlds/server/mutants/edit.ts"

/** The history with one transaction for each of these epochs. */
export const transactions = (...epochs: readonly number[]): { readonly history: History } => ({ history: epochs.map((epoch) => [epoch]) })

/** The server promises epoch 2 to the candidate, and then loses its disk. */
const forgets = (server: number, candidate: number): readonly Step[] => [
  ["DoChooseEpoch", candidate, 2],
  ["DoAcceptEpoch", server, candidate, 2],
  ["LoseDisk", server],
]

/** Server 4 returns in epoch 1, while server 5 holds its promise for epoch 2. */
export const returnsInEarlierEpoch: readonly Step[] = [
  ...establishes(1, [1, 2, 3, 5]),
  ...forgets(4, 5),
  ["DoPropose", 1, transactions(1)],
  ...commits(1, [1, 2, 3]),
  ["Return", 4, 1, transactions(1)],
]

/** Server 2 loses a transaction that only it and the leader have. */
const losesCommit: readonly Step[] = [...establishes(1, [1, 2]), ["DoPropose", 1, transactions(1)], ...commits(1, [1, 2]), ["LoseDisk", 2]]

/** Of four servers, server 4 loses a transaction that servers 1 and 3 have. Servers 1 and 2 then continue without server 3. */
export const fillsQuorum: readonly Step[] = [
  ...establishes(1, [3, 1, 4]),
  ["DoPropose", 1, transactions(1)],
  ...commits(1, [3, 1, 4]),
  ["LoseDisk", 4],
  ["DoChooseEpoch", 1, 2, { quorum: [4] }],
  ["DoAcceptEpoch", 2, 1, 2],
  ["DoAdoptEpoch", 1, 2, { quorum: [1, 2, 4] }],
  ["DoTakeHistory", 2, 2],
  ["DoTakeEpoch", 2, 2],
  ["ReturnAsFiller", 4, 2],
  ["DoTakeEpoch", 4, 2],
  ["DoEstablish", 1, 2, { quorum: [1, 2, 4] }],
]

export const repairMutants: Readonly<Record<string, MutantWithRun>> = {
  LostVotes: {
    ...mutant("a server that has lost its disk votes at once")`
../spec/extensions/repair/RepairCore.tla
-    /\\ f \\notin lost
-    /\\ IsCandidate(l)
+    /\\ IsCandidate(l)`,
    breaks: ["DoAcceptEpoch", "CandidatesComplete"],
    violates: "LeaderComplete",
    run: { servers: 3, steps: [...losesCommit, ...adopts(2, [3, 2])] },
  },
  ReturnsEarly: {
    ...mutant("it returns as soon as it follows an established leader, before it has the data")`
../spec/extensions/repair/RepairCore.tla
-    /\\ EpochOf(h) = e /\\ h \\notin beforeLoss[s]
-    /\\ \\E g \\in Past(log[e]) :
-          /\\ Prefix(h, g)
+    /\\ \\E g \\in Past(log[e]) :`,
    breaks: ["Return", "AcksComplete"],
    violates: "LeaderComplete",
    run: { servers: 3, steps: [...losesCommit, ["Return", 2, 1], ...adopts(2, [2, 3])] },
  },
  ForgetsPromise: {
    ...mutant("it returns as soon as it has the whole log of an established leader, without a new transaction")`
../spec/extensions/repair/RepairCore.tla
-    /\\ EpochOf(h) = e /\\ h \\notin beforeLoss[s]
+    /\\ h = log[e]`,
    breaks: ["Return", "PromisesRemembered"],
    violates: "LeaderComplete",
    run: {
      servers: 3,
      steps: [
        ...establishes(1, [1, 2, 3]),
        ...forgets(2, 3),
        ["Return", 2, 1],
        ["DoPropose", 1, transactions(1)],
        ...commits(1, [1, 2]),
        ["DoAdoptEpoch", 3, 2, { quorum: [2, 3] }],
      ],
    },
  },
  ReturnsBeforeCommit: {
    ...mutant("it returns with a new transaction that is not committed yet")`
../spec/extensions/repair/RepairCore.tla
-    /\\ h \\in known[e]
+    /\\ Prefix(h, log[e])`,
    breaks: ["Return", "ForgottenAreRefused"],
    violates: "LeaderComplete",
    run: {
      servers: 3,
      steps: [
        ...establishes(1, [1, 2, 3]),
        ...forgets(2, 3),
        ["DoPropose", 1, transactions(1)],
        ["Return", 2, 1, transactions(1)],
        ...commits(1, [1, 2]),
        ["DoAdoptEpoch", 3, 2, { quorum: [2, 3] }],
      ],
    },
  },
  FollowerStaysCandidate: {
    ...mutant("a candidate keeps its promises while it takes over the history of a rival")`
../spec/extensions/repair/RepairCore.tla
-TakeHistory(f, e) /\\ EndsCandidacy(f)
+TakeHistory(f, e) /\\ UNCHANGED supporters`,
    breaks: ["DoTakeHistory", "ForgottenAreRefused"],
    violates: "OneLeaderPerEpoch",
    refused: "DoAcceptEpoch",
    run: {
      servers: 5,
      steps: [
        ...returnsInEarlierEpoch,
        ...adopts(2, [1, 2, 4]),
        ["DoTakeHistory", 5, 2],
        ["DoAcceptEpoch", 3, 5, 2],
        ["DoAdoptEpoch", 5, 2, { quorum: [3, 4, 5] }],
      ],
    },
  },
  FillsAnyQuorum: {
    ...mutant("a lost server fills a quorum whose other members do not meet every quorum")`
../spec/extensions/repair/RepairCore.tla
-    /\\ IntactMeetAll(l)
+    /\\ TRUE`,
    breaks: ["DoAdoptEpoch", "LeadersAreElected"],
    violates: "LeaderComplete",
    run: { servers: 3, steps: [...losesCommit, ["DoChooseEpoch", 3, 2, { quorum: [2] }], ["DoAdoptEpoch", 3, 2, { quorum: [2, 3] }]] },
  },
  ResendsAfterReturn: {
    ...mutant("a leader removes a commit from a learner in order to resend it, after a server has returned with it")`
../spec/extensions/repair/RepairCore.tla
-    /\\ e \\notin repaired
+    /\\ TRUE`,
    breaks: ["DoResendCommits", "ForgottenAreRefused"],
    violates: "LeaderComplete",
    run: {
      servers: 5,
      steps: [
        ...returnsInEarlierEpoch,
        ["DoLog", 4, 1],
        ["DoResendCommits", 3, 1, { quorum: [1, 2, 4] }],
        ["DoTakeHistory", 3, 1],
        ["DoAcceptEpoch", 3, 5, 2],
        ["DoAdoptEpoch", 5, 2, { quorum: [3, 4, 5] }],
      ],
    },
  },
  TruncatesEarlyCommit: {
    ...truncatesEarlyCommit,
    breaks: ["DoRejoin", "UnknownAreNoticed"],
    violates: "LeaderComplete",
    run: {
      servers: 3,
      steps: [
        ...establishes(1, [1, 2]),
        ["DoPropose", 1, transactions(1)],
        ...commitsEarly(1, [1, 2], transactions(1)),
        ["DoRejoin", 2, 1],
        ["DoTakeHistory", 2, 1],
        ...adopts(2, [2, 3]),
      ],
    },
  },
}
