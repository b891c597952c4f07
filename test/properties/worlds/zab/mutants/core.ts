/** The mutants of the proved protocol. Each one removes a rule of module ZabCore. */
import { mutant, type SourceMutant } from "../../../../../properties/worlds/server/mutants/edit.ts"

/** A run that loses a committed transaction, or has two leaders in one epoch. */
export type CoreRun = {
  /** The violated property of module ZabCoreProof. */
  readonly violates: string
  readonly steps: readonly string[]
  /** The numbers of epochs and histories. There are always three servers, and their pairs are the quorums. */
  readonly epochs: number
  readonly histories: number
}

export type CoreMutant = SourceMutant & {
  /** The changed step, and a conjunct of the invariant that it no longer preserves. Null for a control: safety does not need its rule. */
  readonly breaks: readonly [step: string, conjunct: string] | null
  readonly run: CoreRun | null
}

const adopt = ["ChooseEpoch", "AcceptEpoch", "AdoptEpoch"]
const propose = [...adopt, "TakeEpoch", "Establish", "Propose"]
const write = [...propose, "Log", "Commit"]

/** A run that loses a committed transaction. */
const loses = (steps: readonly string[], epochs = 3, histories = 2): CoreRun => ({ violates: "LeaderComplete", steps, epochs, histories })
/** A run with two leaders in one epoch. */
const divides = (steps: readonly string[]): CoreRun => ({ violates: "OneLeaderPerEpoch", steps, epochs: 2, histories: 2 })

/** The removal of the rule that protects a returning follower. All three proofs need this rule. */
export const truncatesEarlyCommit = mutant("a leader truncates announced proposals of a returning follower")`
../spec/proofs/ZabCore.tla
-    /\\ \\A h \\in noticed[f][e] : Prefix(h, history[f]) => h \\in known[e]
+    /\\ TRUE`

export const coreMutants: Readonly<Record<string, CoreMutant>> = {
  NeverRefuses: {
    ...mutant("a candidate counts the promises of servers with a newer history")`
../spec/proofs/ZabCore.tla
-    /\\ ~MoreRecent(f, l)
+    /\\ TRUE`,
    breaks: ["AcceptEpoch", "CandidatesComplete"],
    run: loses([...write, ...adopt]),
  },
  EpochBeforeHistory: {
    ...mutant("a learner writes currentEpoch before it has the history", { issues: [4643] })`
../spec/proofs/ZabCore.tla
-    /\\ Prefix(initial[e], history[f])
-    /\\ Prefix(history[f], log[e])
-    /\\ currentEpoch' = [currentEpoch EXCEPT ![f] = e]
-    /\\ acked' = [acked EXCEPT ![f][e] = @ \\cup Past(history[f])]
+    /\\ currentEpoch' = [currentEpoch EXCEPT ![f] = e]
+    /\\ acked' = IF Prefix(initial[e], history[f]) /\\ Prefix(history[f], log[e])
+                THEN [acked EXCEPT ![f][e] = @ \\cup Past(history[f])] ELSE acked`,
    breaks: ["TakeEpoch", "DisksComplete"],
    run: loses([...write, ...adopt, "AcceptEpoch", "TakeEpoch", ...adopt], 4),
  },
  AckBeforeHistory: {
    ...mutant("a learner acknowledges NEWLEADER before it has the history", { issues: [3911] })`
../spec/proofs/ZabCore.tla
-    /\\ Prefix(initial[e], history[f])
-    /\\ Prefix(history[f], log[e])
-    /\\ currentEpoch' = [currentEpoch EXCEPT ![f] = e]
-    /\\ acked' = [acked EXCEPT ![f][e] = @ \\cup Past(history[f])]
+    /\\ currentEpoch' = [currentEpoch EXCEPT ![f] = e]
+    /\\ acked' = [acked EXCEPT ![f][e] = @ \\cup Past(initial[e])]`,
    breaks: ["TakeEpoch", "AcksComplete"],
    run: loses([...write, ...adopt, "TakeEpoch", ...adopt], 4),
  },
  AckBeforeFlush: {
    ...mutant("a server acknowledges a proposal that is not on its disk", { issues: [4646] })`
../spec/proofs/ZabCore.tla
-          /\\ Prefix(history[s], h)
-          /\\ history' = [history EXCEPT ![s] = h]
+          /\\ history' = history`,
    breaks: ["Log", "AcksComplete"],
    run: loses([...write, ...adopt]),
  },
  OldEpochAccepted: {
    ...mutant("a learner promises an epoch again, or a lower one")`
../spec/proofs/ZabCore.tla
-    /\\ e > acceptedEpoch[f]
-    /\\ ~MoreRecent(f, l)
+    /\\ ~MoreRecent(f, l)`,
    breaks: ["AcceptEpoch", "OnePromise"],
    run: divides(["ChooseEpoch", "ChooseEpoch", "AcceptEpoch", "AdoptEpoch", "AcceptEpoch", "AdoptEpoch"]),
  },
  OldLeaderFollowed: {
    ...mutant("a server logs for an epoch after it has promised a later one")`
../spec/proofs/ZabCore.tla
-Log(s, e) ==
-    /\\ acceptedEpoch[s] = e
+Log(s, e) ==`,
    breaks: ["Log", "InitialComplete"],
    run: loses([
      "ChooseEpoch",
      "AcceptEpoch",
      "AcceptEpoch",
      "AdoptEpoch",
      "TakeEpoch",
      "TakeEpoch",
      "Establish",
      "Propose",
      ...adopt,
      "Log",
      "Commit",
    ]),
  },
  LeaderEpochLate: {
    ...mutant("a candidate writes its own promise only when it adopts the epoch", { issues: [1291] })`
../spec/proofs/ZabCore.tla
-    /\\ acceptedEpoch' = [acceptedEpoch EXCEPT ![l] = e]
-    /\\ promised' = [promised EXCEPT ![e][l] = @ \\cup {l}]
-    /\\ UNCHANGED <<currentEpoch
+    /\\ promised' = [promised EXCEPT ![e][l] = @ \\cup {l}]
+    /\\ UNCHANGED <<acceptedEpoch, currentEpoch
../spec/proofs/ZabCore.tla
-    /\\ acceptedEpoch[l] = e
-    /\\ e > acceptedEpoch[f]
+    /\\ e > acceptedEpoch[f]
../spec/proofs/ZabCore.tla
-    /\\ acceptedEpoch[l] = e
-    /\\ l \\notin leaders[e]
+    /\\ l \\notin leaders[e]
+    /\\ acceptedEpoch' = [acceptedEpoch EXCEPT ![l] = e]
../spec/proofs/ZabCore.tla
-    /\\ UNCHANGED <<acceptedEpoch, history, promised, committed, shown, known, noticed>>
+    /\\ UNCHANGED <<history, promised, committed, shown, known, noticed>>`,
    breaks: ["ChooseEpoch", "PromisesKept"],
    run: divides(["ChooseEpoch", "ChooseEpoch", "AcceptEpoch", "AcceptEpoch", "AdoptEpoch", "AdoptEpoch"]),
  },
  AdoptWithoutQuorum: {
    ...mutant("a candidate adopts its epoch without the promises of a quorum")`
../spec/proofs/ZabCore.tla
-    /\\ \\A s \\in q : s \\in promised[e][l]
+    /\\ l \\in promised[e][l]`,
    breaks: ["AdoptEpoch", "LeadersArePromised"],
    run: divides(["ChooseEpoch", "ChooseEpoch", "AdoptEpoch", "AdoptEpoch"]),
  },
  CommitWithoutQuorum: {
    ...mutant("a leader commits what one server has acknowledged")`
../spec/proofs/ZabCore.tla
-                /\\ \\A s \\in q : h \\in acked
+                /\\ \\E s \\in q : h \\in acked`,
    breaks: ["Commit", "CommitsAcknowledged"],
    run: loses([...propose, "Commit", ...adopt]),
  },
  CommitsWithoutNotice: {
    ...mutant("a follower commits early what only it has logged")`
../spec/proofs/ZabCore.tla
-h \\in noticed[f][e] /\\ h \\in acked[f][e]
+h \\in acked[f][e]`,
    breaks: ["CommitEarly", "CommitsAcknowledged"],
    run: loses([...propose, "Log", "CommitEarly", ...adopt]),
  },
  NoticeBeforeFlush: {
    ...mutant("a leader announces a proposal that is not on its disk")`
../spec/proofs/ZabCore.tla
-    /\\ h \\in acked[l][e]
+    /\\ Prefix(h, log[e])`,
    breaks: ["Announce", "NoticesSound"],
    run: loses([...propose, "Announce", "Log", "CommitEarly", ...adopt]),
  },
  CommitsUnreported: {
    ...mutant("a leader commits an announced proposal that the returning follower lacks")`
../spec/proofs/ZabCore.tla
-    /\\ h \\in noticed[f][e]
-    /\\ h \\in acked[f][e]
+    /\\ h \\in noticed[f][e]`,
    breaks: ["CommitNoticed", "CommitsAcknowledged"],
    run: loses([...propose, "Log", "Announce", "CommitNoticed", ...adopt]),
  },
  TruncatesEarlyCommit: {
    ...truncatesEarlyCommit,
    breaks: ["Rejoin", "UnknownAreNoticed"],
    run: loses([...propose, "Log", "Log", "Announce", "CommitEarly", "Rejoin", "TakeHistory", ...adopt]),
  },
  StaleAcksCount: {
    ...mutant("a learner removes transactions although its acknowledgements still count")`
../spec/proofs/ZabCore.tla
-(Prefix(g, initial[e]) \\/ g \\in acked[f][e]) => Prefix(g, h)
+(Prefix(g, initial[e]) \\/ g \\in committed[e]) => Prefix(g, h)`,
    breaks: ["TakeHistory", "AcksComplete"],
    run: loses([...propose, "Log", "TakeHistory", "Commit", ...adopt]),
  },
  TruncatesInitial: {
    ...mutant("a learner empties its log before it copies that of the leader")`
../spec/proofs/ZabCore.tla
-(Prefix(g, initial[e]) \\/ g \\in acked[f][e]) => Prefix(g, h)
+g \\in acked[f][e] => Prefix(g, h)`,
    breaks: ["TakeHistory", "DisksComplete"],
    run: loses([...write, ...adopt, "TakeHistory", ...adopt], 4),
  },
  ProposeEarly: {
    ...mutant("control: a leader proposes before its epoch is established")`
../spec/proofs/ZabCore.tla
-Propose(e, h) ==
-    /\\ initial[e] \\in known[e]
+Propose(e, h) ==
+    /\\ Adopted(e)`,
    breaks: null,
    run: null,
  },
}
