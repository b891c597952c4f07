/** The mutants of the proved rules for changes of the voters. Each one removes a rule of module ReconfigurationCore. */
import { truncatesEarlyCommit } from "./core.ts"
import { adopts, commits, commitsEarly, establishes, type History, type MutantWithRun, type Run, type Servers } from "./core-runs.ts"
import { mutant } from "../../../../../properties/worlds/server/mutants/edit.ts"

/** A run with the voters at its start. */
export type ChangingRun = Run & { readonly voters: Servers }

/** The history in which one epoch has these voters, one after the other. */
export const changes = (epoch: number, ...all: readonly Servers[]): { readonly history: History } => ({
  history: all.map((voters) => [epoch, voters]),
})

export const changingMutants: Readonly<Record<string, MutantWithRun<ChangingRun>>> = {
  AnyConfiguration: {
    ...mutant("a candidate counts a quorum of any configuration")`
../spec/proofs/ReconfigurationCore.tla
-    /\\ Elects(q, history[l])
+    /\\ \\E h \\in History : Elects(q, h)`,
    breaks: ["DoAdoptEpoch", "Elected"],
    violates: "OneLeaderPerEpoch",
    run: {
      servers: 2,
      voters: [1],
      steps: [
        ...establishes(1, [1]),
        ["DoBeRefused", 2, 1],
        ["DoTakeEpoch", 2, 1],
        ["Reconfigure", 1, changes(1, [1, 2])],
        ...commits(1, [1, 2]),
        ["Reconfigure", 1, changes(1, [1, 2], [2])],
        ["DoLog", 2, 1],
        ...adopts(2, [2]),
        ...adopts(2, [1]),
      ],
    },
  },
  AnyChange: {
    ...mutant("quorums before and after a change share no server")`
../spec/proofs/ReconfigurationCore.tla
-    /\\ Near(ConfigOf(log[e]), ConfigOf(h))
+    /\\ TRUE`,
    breaks: ["Reconfigure", "ChangesNear"],
    violates: "LeaderComplete",
    run: {
      servers: 3,
      voters: [1, 2, 3],
      steps: [...establishes(1, [1, 2]), ["Reconfigure", 1, changes(1, [1])], ...commits(1, [1]), ...adopts(2, [2, 3])],
    },
  },
  ChangesOverlap: {
    ...mutant("a leader proposes a change before the previous one is committed")`
../spec/proofs/ReconfigurationCore.tla
-    /\\ NoChangeAfter(k, e)
+    /\\ TRUE`,
    breaks: ["Reconfigure", "ChangesNear"],
    violates: "LeaderComplete",
    run: {
      servers: 3,
      voters: [1, 2, 3],
      steps: [
        ...establishes(1, [1, 2]),
        ["Reconfigure", 1, changes(1, [1, 2])],
        ["Reconfigure", 1, changes(1, [1, 2], [1])],
        ...commits(1, [1]),
        ...adopts(2, [2, 3]),
      ],
    },
  },
  BeforeEstablished: {
    ...mutant("a leader changes the voters before its epoch is established, and establishes it with the new ones")`
../spec/proofs/ReconfigurationCore.tla
-    /\\ k \\in known[e] /\\ Prefix(initial[e], k)
+    /\\ k \\in known[e] \\/ k = initial[e]
../spec/proofs/ReconfigurationCore.tla
-    /\\ Elects(q, initial[e])
+    /\\ Elects(q, log[e])
../spec/proofs/ZabCore.tla
-Propose(e, h) ==
-    /\\ initial[e] \\in known[e]
+Propose(e, h) ==
+    /\\ Adopted(e)`,
    breaks: ["Reconfigure", "EpochsOK"],
    violates: "LeaderComplete",
    run: {
      servers: 4,
      voters: [1, 2, 3, 4],
      steps: [
        ...adopts(1, [1, 2, 3]),
        ["Reconfigure", 1, changes(1, [1, 3, 4])],
        ["DoLog", 1, 1],
        ...adopts(2, [2, 3, 4]),
        ["Reconfigure", 2, changes(2, [2, 3, 4])],
        ["DoTakeEpoch", 3, 2],
        ["DoEstablish", 2, 2, { quorum: [2, 3] }],
        ...commits(2, [2, 3]),
        ...adopts(3, [1, 4]),
      ],
    },
  },
  FormerVotersCommit: {
    ...mutant("a leader commits with a quorum of the voters with which its epoch began")`
../spec/proofs/ReconfigurationCore.tla
-    /\\ Elects(q, log[e])
-    /\\ Commit(l, e, q)
+    /\\ Elects(q, initial[e])
+    /\\ Commit(l, e, q)`,
    breaks: ["DoCommit", "CommitsKnown"],
    violates: "LeaderComplete",
    run: {
      servers: 3,
      voters: [1, 2, 3],
      steps: [
        ...establishes(1, [1, 2]),
        ["DoBeRefused", 3, 1],
        ["DoTakeEpoch", 3, 1],
        ["Reconfigure", 1, changes(1, [1, 3])],
        ...commits(1, [1, 2]),
        ["Reconfigure", 1, changes(1, [1, 3], [3])],
        ["DoLog", 3, 1],
        ["DoPropose", 1, changes(1, [1, 3], [3], [3])],
        ...commits(1, [1, 2]),
        ...adopts(2, [3]),
      ],
    },
  },
  FollowerAdopts: {
    ...mutant("a candidate stays one while it follows a rival in the same epoch")`
../spec/proofs/ReconfigurationCore.tla
-    /\\ currentEpoch[l] < e /\\ EpochOf(history[l]) < e
+    /\\ TRUE`,
    breaks: ["DoAdoptEpoch", "OneLeaderPerEpoch"],
    violates: "OneLeaderPerEpoch",
    run: {
      servers: 2,
      voters: [1],
      steps: [
        ["DoChooseEpoch", 2, 1],
        ...establishes(1, [1]),
        ["DoTakeEpoch", 2, 1],
        ["Reconfigure", 1, changes(1, [1, 2])],
        ...commits(1, [1, 2]),
        ["Reconfigure", 1, changes(1, [1, 2], [2])],
        ["DoLog", 2, 1],
        ["DoAdoptEpoch", 2, 1, { quorum: [2] }],
      ],
    },
  },
  TruncatesEarlyCommit: {
    ...truncatesEarlyCommit,
    breaks: ["DoRejoin", "UnknownAreNoticed"],
    violates: "LeaderComplete",
    run: {
      servers: 3,
      voters: [1, 2, 3],
      steps: [
        ...establishes(1, [1, 2]),
        ["DoPropose", 1, changes(1, [1, 2, 3])],
        ...commitsEarly(1, [1, 2], changes(1, [1, 2, 3])),
        ["DoRejoin", 2, 1],
        ["DoTakeHistory", 2, 1],
        ...adopts(2, [2, 3]),
      ],
    },
  },
}
