/** Predicts the next election: the leader, and the transactions that the servers would lose or commit because of it. */
import { type Ensemble, isQuorum, isQuorumOf } from "../base/ensemble.ts"
import * as Zxid from "../base/zxid.ts"
import { outranks, mayLead } from "../protocol/zookeeper/election/vote.ts"
import type { Shared } from "./common-state.ts"
import type { Server } from "./data-folders.ts"
import type { Facts } from "./facts.ts"
import { historyOf } from "./history-comparison.ts"
import { allMembers } from "./members.ts"
import type { Repairs } from "./repair.ts"
import { type Release, releases } from "./server-facts.ts"
import { startWithBuffer } from "./start.ts"

/** The transactions of a server after `after`, up to and including `last`. */
type Range = { readonly server: number; readonly after: Zxid.Zxid; readonly last: Zxid.Zxid }

/**
 * The outcome if all servers start at the same time and run the same program: zoocheck, or one release of Apache ZooKeeper. Servers have the
 * jute.maxbuffer that their files need. They are identified by their positions in `Facts.servers`.
 */
export type Outcome = {
  /** The servers that start and vote. */
  readonly starting: readonly number[]
  /** Undefined if fewer than a quorum vote. */
  readonly leader: number | undefined
  /** The leader if all servers have the default of jute.maxbuffer. */
  readonly defaultLeader: number | undefined
  /** Transactions that a quorum has, but not the leader. Clients may have been told that these transactions succeeded. */
  readonly lost: Range | undefined
  /** Transactions that would be lost if the server `leader` led, because the servers with better votes did not start. */
  readonly endangered: (Range & { readonly leader: number }) | undefined
  /** Transactions that the leader removes from other servers, because only a minority has them. */
  readonly removed: readonly Range[]
  /**
   * Transactions that the leader commits, although only a minority has them. Their clients may have received a connection loss instead of a
   * result.
   */
  readonly revived: Range | undefined
}

/** The servers that take part in the election, and the comparison of their histories. */
type ElectionFacts = {
  readonly servers: readonly Server[]
  /** The ids of the servers. */
  readonly ids: readonly number[]
  readonly ensemble: Ensemble
  /**
   * The last transaction that two servers have in common, even if one of them lacks earlier ones. If both are the same server, the last
   * transaction of that server.
   */
  readonly shared: Shared
  readonly repairs: Repairs
}

/**
 * True if a server may have acknowledged a transaction. A server that rejoins a leader first logs the leader's transactions, then writes
 * the leader's epoch into currentEpoch, and only then acknowledges these transactions. So it has not acknowledged a transaction whose epoch
 * is higher than currentEpoch.
 */
const mayAcknowledge = ({ facts: { epochs } }: Server, zxid: Zxid.Zxid): boolean =>
  epochs.current?._tag !== "Number" || epochs.current.value >= zxid.epoch

/**
 * The last transaction of the first server that the second server has after damage in a log. `shared` ignores such transactions. Equal
 * zxids are the same transaction, because a leader assigns each zxid only once.
 */
const inDamagedLog = (server: Server, { facts: { logs } }: Server): Zxid.Zxid => {
  const blocks = historyOf(server).segment?.blocks ?? []
  const found = logs.logs.flatMap(({ afterDamage }) =>
    afterDamage.flatMap(({ last: { epoch, counter } }) => {
      const block = blocks.findLast((one) => one.epoch === epoch)
      return block === undefined ? [] : [{ epoch, counter: Math.min(counter, block.last) }]
    }),
  )
  return found.toSorted(Zxid.compare).at(-1) ?? Zxid.zero
}

/** The last transaction in a server's history that a quorum may have acknowledged. */
const acknowledgedIn = ({ servers, ids, ensemble, shared }: ElectionFacts, server: number): Zxid.Zxid => {
  const common = servers.map((holder, other) => {
    const found = [shared(server, other), servers[server] === undefined ? Zxid.zero : inDamagedLog(servers[server], holder)]
    return found.toSorted(Zxid.compare).at(-1) ?? Zxid.zero
  })
  const isOnQuorum = (zxid: Zxid.Zxid): boolean =>
    isQuorum(ensemble, (position) => {
      const other = ids.indexOf(ensemble.members[position]?.id ?? -1)
      const holder = servers[other]
      return holder !== undefined && Zxid.compare(common[other] ?? Zxid.zero, zxid) >= 0 && mayAcknowledge(holder, zxid)
    })
  return common.toSorted((a, b) => Zxid.compare(b, a)).find(isOnQuorum) ?? Zxid.zero
}

/** The transactions that a leader removes from another server, beginning after the last one that both have. */
type Removal = Range & { readonly isAcknowledged: boolean }

/** The transactions that the other servers have, and this leader lacks. */
const removalsBy = (facts: ElectionFacts, leader: number): readonly Removal[] =>
  facts.servers.flatMap((_, server): readonly Removal[] => {
    const after = facts.shared(server, leader)
    const isReal = (zxid: Zxid.Zxid): boolean => Zxid.compare(zxid, after) > 0 && !Zxid.isMarker(zxid)
    const acknowledged = acknowledgedIn(facts, server)
    if (isReal(acknowledged)) return [{ server, after, last: acknowledged, isAcknowledged: true }]
    const last = facts.shared(server, server)
    return isReal(last) ? [{ server, after, last, isAcknowledged: false }] : []
  })

/**
 * The removal of acknowledged transactions with the highest `last`. It covers the other removals, because a quorum with this last
 * transaction also has all earlier ones.
 */
const lostIn = (removals: readonly Removal[]): Removal | undefined =>
  removals.filter(({ isAcknowledged }) => isAcknowledged).toSorted((a, b) => Zxid.compare(b.last, a.last))[0]

/** The votes of the servers. `isDefault` is true if a server starts with the default of jute.maxbuffer. */
const votesWith = ({ servers, ids, repairs }: ElectionFacts, release: Release) => {
  if (release === "zoocheck") return repairs.votes.map((vote) => ({ ...vote, isDefault: true }))
  return servers.flatMap(({ facts: { starts } }, position) => {
    const start = startWithBuffer(starts[release])
    if (start._tag === "Refuses") return []
    const isDefault = starts[release]._tag === "Starts"
    return [{ position, leader: ids[position] ?? -1, zxid: start.last, peerEpoch: start.epochs.current, isDefault }]
  })
}

/** Predicts the election between servers that all run this release. */
const outcomeOf = (given: ElectionFacts, release: Release): Outcome => {
  const facts = release === "zoocheck" ? { ...given, ensemble: given.repairs.ensemble } : given
  const { ensemble, shared, repairs } = facts
  const votes = votesWith(facts, release)
  const starting = votes.map(({ position }) => position)
  const suffice = (voters: typeof votes): boolean => isQuorumOf(ensemble, (id) => voters.some(({ leader }) => leader === id))
  const candidates = votes.filter(({ leader }) => mayLead(ensemble, leader)).toSorted((a, b) => (outranks(a, b) ? -1 : 1))
  const [best, ...others] = candidates
  const byDefault = votes.filter(({ isDefault }) => isDefault)
  const defaultLeader = suffice(byDefault) ? candidates.find(({ isDefault }) => isDefault)?.position : undefined
  if (!suffice(votes) || best === undefined)
    return { starting, leader: undefined, defaultLeader, lost: undefined, endangered: undefined, removed: [], revived: undefined }
  const removals = removalsBy(facts, best.position)
  // Another server leads if the servers with better votes do not start, and the remaining servers are a quorum.
  // Servers under repair wait for all others before they vote.
  const needsAll = release === "zoocheck" && repairs.shortage !== undefined
  const possible = others.filter((other) => !needsAll && suffice(votes.filter((vote) => !outranks(vote, other))))
  const [own, known] = [shared(best.position, best.position), acknowledgedIn(facts, best.position)]
  return {
    starting,
    leader: best.position,
    defaultLeader,
    lost: lostIn(removals),
    endangered: possible.flatMap(({ position: leader }) => {
      const lost = lostIn(removalsBy(facts, leader))
      return lost === undefined ? [] : [{ ...lost, leader }]
    })[0],
    removed: removals.filter(({ isAcknowledged }) => !isAcknowledged),
    revived: Zxid.compare(own, known) > 0 && !Zxid.isMarker(own) ? { server: best.position, after: known, last: own } : undefined,
  }
}

/** Predicts the election for every release. */
export const predict = (facts: ElectionFacts): Readonly<Record<Release, Outcome>> =>
  Object.fromEntries(releases.map((release) => [release, outcomeOf(facts, release)])) as Record<Release, Outcome>

/**
 * The ids of the intact servers that have every transaction that a quorum may have. Only such transactions can have been acknowledged to a
 * client. `damaged` has the positions of the other servers. They count as if they had every transaction, because the damaged or missing part
 * of their files may have contained them. The same holds for members whose files were not audited.
 */
export const withAllAcknowledged = (facts: Facts, damaged: ReadonlySet<number | undefined>): readonly number[] => {
  const { servers, ids } = facts
  const ensemble = allMembers(facts)
  const lasts = servers.map((server) => historyOf(server).last)
  const mayHave = (position: number, zxid: Zxid.Zxid): boolean =>
    position < 0 || damaged.has(position) || Zxid.compare(lasts[position] ?? Zxid.zero, zxid) >= 0
  const isOnQuorum = (zxid: Zxid.Zxid): boolean => isQuorumOf(ensemble, (id) => mayHave(ids.indexOf(id), zxid))
  const acknowledged = lasts.toSorted((a, b) => Zxid.compare(b, a)).find(isOnQuorum) ?? Zxid.zero
  return ids.filter((_, position) => !damaged.has(position) && mayHave(position, acknowledged))
}

/** True if the other members can elect a leader while these servers do not run. */
export const canElectWithout = (facts: Facts, ids: readonly number[]): boolean => {
  const ensemble = allMembers(facts)
  return isQuorumOf(ensemble, (id) => !ids.includes(id))
}

/** The positions of the servers that would start with an empty tree, although others have transactions. */
export const emptyServers = ({ servers }: Facts): ReadonlySet<number> =>
  new Set(servers.flatMap(({ facts: { state } }, position) => (state !== undefined && Zxid.equal(state.last, Zxid.zero) ? [position] : [])))
