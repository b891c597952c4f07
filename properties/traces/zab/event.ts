/** The actions of module Synchronization in traces of Zab. spec/traces/README.md describes the format, and trace-file.ts reads it. */

/** The actions in which a learner reads a packet of its leader, and in which a leader reads a packet of a learner. */
export const learnerReceipts = [
  "HearLeaderInfo",
  "HearDiff",
  "HearTrunc",
  "RefuseTrunc",
  "HearSnap",
  "HearProposal",
  "HearCommit",
  "HearInform",
  "HearNewLeader",
  "HearUptodate",
] as const
export const leaderReceipts = ["HearFollowerInfo", "HearAckEpoch", "RefuseLearner", "HearNewLeaderAck", "HearAck"] as const

/** The actions in which a server reads no packet, but can send packets. */
export const ownSteps = [
  "Lead",
  "WriteAcceptedEpoch",
  "WriteCurrentEpoch",
  "AppendTxn",
  "Flush",
  "Truncate",
  "InstallSnapshot",
  "Apply",
  "Propose",
] as const

/** All other actions, with the fields that describe the step. */
export const otherSteps = {
  Follow: ["server", "leader"],
  LeaveLeader: ["server"],
  LeaveOffice: ["server"],
  LoseLearner: ["server", "learner"],
  Crash: ["server"],
  PowerLoss: ["server", "survive"],
  Cut: ["a", "b"],
  Heal: ["a", "b"],
} as const satisfies Readonly<Record<string, readonly string[]>>
