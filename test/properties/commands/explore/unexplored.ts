/** The branches of Zab, the peer and the safety extensions that no quick bound runs. */

/** The measured code, by its path below `src/protocol`. */
export const measured = /^(zookeeper\/(zab|peer)|extensions\/(bootstrap|early-commit|holds|identity|late-learners|leases|repair))\//

/** `where` matches "FILE DECLARATION: CODE". `check` runs these branches instead. */
type Exception = { readonly why: string; readonly check: string; readonly where: readonly RegExp[] }

const withClock = "npm run campaign -- invariants"

export const unexplored: readonly Exception[] = [
  {
    why: "Defaults for values that only their types allow to be missing",
    check: "npm run types",
    where: [
      /: \?[?.]/,
      /learner.ts createLearner: (\|\| state.mode|: state.window)/,
      /(rules.ts rules|leader.ts createLeader): \? undefined/,
    ],
  },
  {
    why: "Packets that no correct server sends",
    check: `${withClock}, property RefusesWrongPackets; test/protocol/zookeeper/zab`,
    where: [/violation|wrong/i, /arrival.ts \w+Error:/, /case "(REQUEST|REVALIDATE)"/, /learner.ts awaitsUptodate:/, /: : learner.told/],
  },
  {
    why: "Inputs that were queued before a role ended, and senders that the bounds lack",
    check: `${withClock}, property IgnoresStaleInputs; test/protocol`,
    where: [
      /ignored\(state/,
      /peer.ts take: (return$|[?:] undefined)/,
      /(introduced|noticeReceived|forgetStranger|store|refuse|count|propose): return$/,
      /yieldIfDue: : undefined/,
      /zab.ts createZab: (return \{ state: written|: state$)/,
    ],
  },
  {
    why: "Texts, and answers for the client service, which decide nothing in the protocol",
    check: "npm run campaign -- service",
    where: [
      /texts.ts /,
      /idText:/,
      /holds.ts (recordsMoves|allRecordMoves):/,
      /leases.ts isQuorumWith:/,
      /senderOfClientTraffic:/,
      /obstacleToNotices:/,
    ],
  },
  {
    why: "Histories of more transactions than a bound has, and the last zxid or epoch",
    check: "test/protocol/zookeeper/zab/txn-list.test.ts, long-diff.test.ts; test/protocol/server/server.test.ts",
    where: [
      /txn-list.ts /,
      /state.ts (countUpTo|above|upTo):/,
      /sendsOf:/,
      /createLeader: return (\{ state, outputs: \[\]|\[\{ _tag: "Send")/,
      /NoZxidLeft/,
    ],
  },
  {
    why: "Apache's snapshots that contain later transactions, its early ACKs, and its first decisions",
    check: `${withClock}; test/protocol/zookeeper/zab/arrival.test.ts, test/protocol/server/bootstrap.test.ts`,
    where: [/arrival.ts afterSnapshot:/, /createLeader: (\{ const isProposed|const committed = commit\(serving)/, /holdsDecision:/],
  },
  {
    why: "A truncation between two transactions of one epoch, which needs a gap in the leader's zxids",
    check: "test/protocol/zookeeper/zab/sync-decision.test.ts",
    where: [/walk: return \{ header: "TRUNC"/],
  },
  {
    why: "A leader that reads its log while it has no recent commit in memory, or finds a gap there",
    check: "test/protocol/zookeeper/zab/sync-decision.test.ts",
    where: [/sync-decision.ts withOlder:/],
  },
  {
    why: "An observer that gets INFORM before NEWLEADER, which only Apache's leader sends",
    check: "test/protocol/zookeeper/zab/arrival.test.ts",
    where: [/arrival.ts arrival: const \{ txn \} = packet/],
  },
  {
    why: "A server with a backup beside an empty leader",
    check: "test/protocol/server/identity.test.ts",
    where: [/votes.ts mayChoose: return false/],
  },
  {
    why: "Waits and modes that need a clock",
    check: `${withClock}; test/protocol/server/bootstrap.test.ts`,
    where: [
      /bootstrap.ts (hasSilentVoter|startingEnded|isLeftBehind|awaitsStandalone):/,
      /ReadOnly|"readOnly"/,
      /timers.ts halfTick:/,
      /repair.ts poll:/,
    ],
  },
  {
    why: "Everything after data is given up, where the invariants of the bounds do not hold",
    check: `${withClock}; test/protocol/server/repair.test.ts`,
    where: [/continueRequested:|epochToContinue:/, /lossCleared: stopWaiting/, /shortageOf:/, /reasonToSave: return `the history/],
  },
  {
    why: "A server of another ensemble that gets past the election, or that changes its id",
    check: `${withClock}, property RefusesForeigners; test/protocol/server/identity.test.ts`,
    where: [/identity.ts (acceptsHeartbeat|readmit|store):/, /origins.ts (refusalOf|voterToYieldTo|idToTake):/],
  },
  {
    why: "Membership changes of roles and weights, late followers of a guest, and a log that the disk cannot truncate",
    check: `${withClock}; test/protocol/server/members.test.ts`,
    where: [/OtherRole/, /successorAmong: continue/, /ports.ts (hearConfiguration|hearVote): return$/, /case "TruncationImpossible"/],
  },
]
