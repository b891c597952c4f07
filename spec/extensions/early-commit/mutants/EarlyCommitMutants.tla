------------------------- MODULE EarlyCommitMutants -------------------------
(***************************************************************************)
(* Wrong decisions. A model replaces an operator of module EarlyCommit by  *)
(* one of them.                                                            *)
(***************************************************************************)
EXTENDS EarlyCommit

\* For IsOnBothDisks: a follower assumes that the leader has logged each of its proposals.
CommitsWithoutNotice(s, zxid) == zxid <= LogsTo(s)

\* For IsOnBothDisks: a follower takes a notice for a commit.
CommitsBeforeFlush(s, zxid) == zxid <= notice[s]

\* For GetsNotices: a leader also notifies followers with which it is no quorum.
NoticeWithoutQuorum(l, s) == at[l][s] = "SERVING"

\* For MustWait: a leader synchronizes a returning follower at once, as in ZooKeeper.
TruncatesEarlyCommit(l, s) == FALSE
=============================================================================
