/**
 * The mutants of the election. The specification has a fault of the same name in `spec/election/mutants`.
 */
import { isVoter, weightOf } from "../../../../src/base/ensemble.ts"
import * as Zxid from "../../../../src/base/zxid.ts"
import type { Vote } from "../../../../src/protocol/zookeeper/election/notification.ts"
import type { Rules as ElectionRules } from "../../../../src/protocol/zookeeper/election/rules.ts"
import { equal, mayLead } from "../../../../src/protocol/zookeeper/election/vote.ts"
import type { BoundName } from "../bounds/bounds.ts"
import type { Rules } from "../world/quorum-peer.ts"
import { type RuleMutant, ruleMutant } from "../../../engine/mutants/rules.ts"

const mutant = ruleMutant<Rules, BoundName>

/** Replaces some rules of the election. */
const election =
  (replaced: (correct: ElectionRules) => Partial<ElectionRules>) =>
  (rules: Rules): Partial<Rules> => ({ election: { ...rules.election, ...replaced(rules.election) } })

/** Replaces the order of votes. Servers that may not lead still cannot win. */
const ordered = (beats: (challenger: Vote, current: Vote) => boolean) =>
  election(() => ({ better: (ensemble, challenger, current) => mayLead(ensemble, challenger.leader) && beats(challenger, current) }))

/** All mutants, by their names in `spec/manifest.json`. */
export const mutants = {
  // Each of two votes can be better than the other.
  VoteOrderNotTotal: mutant(
    "the id decides between equal zxids although the epochs differ",
    ["ProposalsImprove", "mutant-vote-order-not-total-election", 1419],
    ordered((challenger, current) => {
      if (challenger.peerEpoch > current.peerEpoch) return true
      const order = Zxid.compare(challenger.zxid, current.zxid)
      if (order === 0) return challenger.leader > current.leader
      return challenger.peerEpoch === current.peerEpoch && order > 0
    }),
  ),
  NoTieBreak: mutant(
    "the id does not decide between equal histories",
    ["Settles", "live"],
    ordered(({ peerEpoch, zxid }, current) =>
      peerEpoch === current.peerEpoch ? Zxid.compare(zxid, current.zxid) > 0 : peerEpoch > current.peerEpoch,
    ),
  ),
  ZxidBeforeEpoch: mutant(
    "a greater zxid beats a later epoch",
    ["LeaderIsMaximal", "mutant-zxid-before-epoch"],
    ordered((challenger, current) => {
      const order = Zxid.compare(challenger.zxid, current.zxid)
      if (order !== 0) return order > 0
      return challenger.peerEpoch === current.peerEpoch ? challenger.leader > current.leader : challenger.peerEpoch > current.peerEpoch
    }),
  ),
  IgnoreRound: mutant(
    "a server becomes leader by votes of another round",
    ["OfficesInOwnRound", "mutant-ignore-round", 1514],
    election(({ checkLeader }) => ({
      checkLeader: (ensemble, self, round, table, arrived) => arrived.leader === self || checkLeader(ensemble, self, round, table, arrived),
    })),
  ),
  StaleVoteEpoch: mutant(
    "servers keep the old epoch in their votes after a new epoch is established",
    ["MembersAnswerAlike", "mutant-stale-vote-epoch", 1732, 1818],
    () => ({ raisedEpoch: (voted) => voted }),
  ),
  SameRoundAgain: mutant(
    "a server that stops leading or following starts its next election in the same round",
    ["FinalVotesAgree", "mutant-same-round-again"],
    election(() => ({ nextRound: (round) => round })),
  ),
  // A candidate wins if the number of servers that vote for it is greater than half the number of voters.
  CountObservers: mutant(
    "the votes of observers count",
    ["LeaderIsMaximal", "mutant-count-observers", 2959],
    election(() => ({
      hears: (ensemble, sender, { state, leader }) => isVoter(ensemble, sender) || (state !== "OBSERVING" && isVoter(ensemble, leader)),
      suffices: ({ members, voters }, has) => 2 * members.filter((_, position) => has(position)).length > voters.length,
    })),
  ),
  MarkerEarly: mutant(
    "a new leader reports the first zxid of its epoch before that epoch is established",
    ["AdvertisedIsDurable", "mutant-marker-early", 790],
    () => ({ processedWhenElected: (_processed, disk) => ({ epoch: disk.currentEpoch + 1, counter: 0 }) }),
  ),
  WeightlessLeads: mutant(
    "a server with weight 0 may lead",
    ["LeaderIsMaximal", "mutant-weightless-leads"],
    election(({ better }) => ({
      better: (ensemble, challenger, current) => {
        if (!isVoter(ensemble, challenger.leader) || weightOf(ensemble, challenger.leader) > 0) return better(ensemble, challenger, current)
        if (challenger.peerEpoch !== current.peerEpoch) return challenger.peerEpoch > current.peerEpoch
        const order = Zxid.compare(challenger.zxid, current.zxid)
        return order === 0 ? challenger.leader > current.leader : order > 0
      },
    })),
  ),
  NoLeaderCheck: mutant(
    "a server joins a leader that followers name, although that leader has not confirmed that it leads",
    ["JoinsOnlyLeaders", "mutant-no-leader-check"],
    election(({ checkLeader }) => ({
      checkLeader: (ensemble, self, round, table, arrived) => arrived.leader !== self || checkLeader(ensemble, self, round, table, arrived),
    })),
  ),
  // This can cost another round.
  NoFinalizeWait: mutant(
    "control: a server ignores messages while it waits for a better vote",
    [undefined, "mutant-no-finalize-wait"],
    () => ({ polls: false }),
  ),
  // This costs messages.
  AdoptEqualVote: mutant(
    "control: an equal vote counts as better",
    [undefined, "mutant-adopt-equal-vote"],
    election(({ better }) => ({
      better: (ensemble, challenger, current) =>
        better(ensemble, challenger, current) || (mayLead(ensemble, challenger.leader) && equal(challenger, current)),
    })),
  ),
} as const satisfies Readonly<Record<string, RuleMutant<Rules, BoundName>>>

export type MutantName = keyof typeof mutants

/** The names of all mutants. The controls are the last ones. */
export const mutantNames = Object.keys(mutants) as readonly MutantName[]

export const mutantNamed = (name: MutantName): RuleMutant<Rules, BoundName> => mutants[name]

export const isMutantName = (name: string): name is MutantName => Object.hasOwn(mutants, name)
