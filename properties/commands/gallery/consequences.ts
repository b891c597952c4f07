/** The effects that users of ZooKeeper can notice if a property is violated, with the way that leads there. */

const remainsWithoutLeader = "The ensemble can remain without a leader, so that all requests fail"
const remainsOutside = "A server can remain outside of a working ensemble"
const claimsWrongHistory =
  "Servers elect the leader with the newest history. A server that claims a wrong one can make a server the leader that lacks an acknowledged write. This write is then lost"

const consequences: Readonly<Record<string, string>> = {
  LeaderIsMaximal: "The new leader can lack an acknowledged write. The other servers then delete it, too",
  AdvertisedIsDurable: claimsWrongHistory,
  VotesWithItsDisk: claimsWrongHistory,
  KnowsItsDisk: claimsWrongHistory,
  RecoveryIsPrefixInMemory: "After a restart, a server can have other data than before",
  AckIsSound: "The leader counts a write that a power loss can still remove. An acknowledged write can be lost in this way",
  SynchronizedHoldsInitial:
    "The leader begins although too few servers have its history on their disks. If some of them fail, an acknowledged write can be lost",
  CommittedIsDurable: "So many servers lack an acknowledged write that they can elect a leader without it. The write is then lost",
  EstablishedIsAdopted: "Another leader can begin the same epoch, and replace acknowledged writes by others",
  EpochFilesSane: "A server can follow a leader that has already been replaced. An acknowledged write can be lost in this way",
  OneLeaderPerEpoch: "Two leaders can commit different writes with the same zxid",
  EqualZxidEqualTree: "Servers can answer the same read with different data",
  NoGaps: "A server can lack a write between two others, and then answer reads with wrong data",
  ServesAtRest: remainsWithoutLeader,
  Settles: remainsWithoutLeader,
  ProposalsImprove: remainsWithoutLeader,
  FinalVotesAgree: remainsWithoutLeader,
  OfficesInOwnRound: remainsWithoutLeader,
  MembersAnswerAlike: remainsOutside,
  AnswersWithItsEpoch: remainsOutside,
  JoinsOnlyLeaders: remainsOutside,
  Restartable: remainsOutside,
  PacketsAreLegal: "A server can misunderstand its leader, and then lose or repeat a transaction",
}

/** The effect for users, by the first of these properties that has one. */
export const consequenceOf = (properties: readonly string[]): string | undefined =>
  properties.map((property) => consequences[property]).find((text) => text !== undefined)
