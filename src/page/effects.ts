/**
 * The effects of the specification's actions, which pages show beside a step. Elections and Zab have some actions with the same names.
 * Their texts are true for both.
 */

export const effects: Readonly<Record<string, string>> = {
  Start: "The server starts, and sends its proposal to all other voters",
  HearProposal:
    "A server receives a proposal: the vote of another server that looks for a leader, or a transaction from its leader. If a vote changes its own round or proposal, it sends its new proposal to all other voters",
  HearOldProposal: "The received proposal belongs to an earlier round. The server answers the sender with its own proposal",
  HearDecision: "The sender already follows or leads. If a quorum reports the same leader, the server joins it without an election",
  Discard:
    "While the server waits for a better vote, it ignores votes that are not better. It always ignores votes for a server that cannot vote. It still answers proposals of an earlier round",
  Reconsider: "A better vote arrives during the wait. The wait ends, and the server handles this vote next",
  Notify: "A vote for a server with the same history arrives. It waits, because the proposed leader may already lead",
  AnswerAsDecided:
    "A server that already follows or leads receives a notification. If the sender looks for a leader, the server replies with its own final vote",
  AnswerObserver:
    "A server answers another one that cannot vote, such as an observer. While it looks for a leader itself, it only answers if the other server is not in a later round",
  Finalize: "No better vote arrived during the wait. The server begins to lead or to follow",
  Resend: "No message has arrived for some time. The server sends its proposal to all other voters again",
  Establish: "A leader and a quorum establish an epoch. This one step stands for all packets from FOLLOWERINFO to the ACK of NEWLEADER",
  Join: "Another server joins the established epoch. This step stands for the same packets as Establish",
  LeaveLeader: "A server loses its leader, and closes the connection",
  LeaveOffice: "A leader loses its quorum. It closes all connections, and stops leading",
  Crash: "A server ends. Messages to it are lost",
  PowerLoss: "Like Crash, but unflushed transactions at the end of the log can also be lost",
  Cut: "Two servers can no longer reach each other. Messages between them are lost",
  Heal: "Two servers can reach each other again",
  Lose: "The oldest message between two servers is lost",

  Lead: "A server begins to lead. The election has chosen it, because no other server of a quorum has a later history",
  Follow: "A server connects to its leader, and sends FOLLOWERINFO or OBSERVERINFO",
  Connect: "A leader accepts the connection of a learner",
  HearFollowerInfo:
    "The leader receives FOLLOWERINFO or OBSERVERINFO. When a quorum has reported its accepted epochs, the leader chooses the new epoch. Later learners get LEADERINFO at once",
  HearAckEpoch:
    "The leader receives ACKEPOCH. If the leader has already written currentEpoch, it sends DIFF, TRUNC or SNAP, then missing proposals and commits, and NEWLEADER",
  RefuseLearner: "The leader receives ACKEPOCH from a learner with a newer history, and closes the connection",
  HearNewLeaderAck:
    "The leader receives the ACK of NEWLEADER. When a quorum has acknowledged NEWLEADER, the epoch is established, and the leader sends UPTODATE to all learners that have acknowledged. Later learners get UPTODATE at once",
  HearAck: "The leader receives ACK. If a quorum has logged the proposal, it sends COMMIT to voters and INFORM to observers",
  HearLeaderInfo:
    "The learner receives LEADERINFO, and promises the epoch. If it had promised this epoch before, it sends ACKEPOCH at once, with −1 instead of its currentEpoch",
  HearDiff: "The learner receives DIFF",
  HearTrunc: "The learner receives TRUNC, and truncates its log",
  RefuseTrunc: "The learner receives a TRUNC to a transaction before its only snapshot. It refuses, and later requests a SNAP",
  HearSnap: "The learner receives SNAP with the tree",
  HearCommit: "The learner receives COMMIT",
  HearInform: "The observer receives INFORM",
  HearNewLeader: "The learner receives NEWLEADER",
  HearUptodate: "The learner receives UPTODATE. It sends ACK for the epoch, and for each logged proposal that is not committed yet",
  WriteAcceptedEpoch: "The file acceptedEpoch is written. A leader then sends LEADERINFO, and a learner ACKEPOCH",
  WriteCurrentEpoch:
    "The file currentEpoch is written. A leader then synchronizes all waiting learners, with the packets of HearAckEpoch. A learner sends ACK of NEWLEADER",
  AppendTxn: "A transaction is written to the log. In some models, this step also flushes the log",
  Flush:
    "The log is flushed. A follower in phase BROADCAST then sends ACK. A leader sends COMMIT and INFORM if a quorum has logged the proposal",
  Truncate: "The log is truncated",
  InstallSnapshot: "A received snapshot has replaced the files",
  WrongTask: "A disk task that only mutants have",
  Apply: "A committed transaction is applied to the tree",
  Propose: "The leader sends PROPOSAL to every voter that is synchronized, or is being synchronized",
  LoseLearner: "The leader loses the connection to a learner",

  Proceed: "Executes the next disk operation, for example a write or a rename",
  Diff: "The learner only lacks transactions",
  Trunc: "Removes the transactions that the leader does not have",
  Snap: "Replaces all data by the tree of the leader",
  Receive: "Gives a proposal to the log thread",
  Write: "A proposed transaction is appended to the log",
  SyncFile: "Syncs the log file",
  FlushAndAck: "Acknowledges proposals that are durable",
  TakeSnapshot: "Starts a new log file, and begins a snapshot of the tree",
  CopySessions: "Writes the sessions into the snapshot",
  CopyNode: "Writes one node into the snapshot. Transactions can change the tree between two nodes",
  NameSnapshot: "Gives the complete snapshot its final name",
  SyncSnapshotName: "Makes the final name of the snapshot durable",
  Purge: "Removes old snapshots and logs",
  SoftRestart: "The role ends, and the process continues. The rest of the log is applied to the tree",
  Kill: "The process crashes; what it has written remains",
  LoseFile: "A file is missing or unreadable",

  Stand: "A candidate chooses a new epoch",
  Promise: "A server promises the epoch of a candidate",
  Begin: "A quorum has promised the epoch. The history of the candidate becomes the first history of the epoch",
  Reconfigure: "The leader proposes other members",
}
