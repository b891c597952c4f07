/** Predicts which servers of zoocheck are under repair after a start of all servers, and whether the others are a quorum. */
import { type Ensemble, isVoter } from "../base/ensemble.ts"
import { compareHistories } from "../base/history.ts"
import * as Zxid from "../base/zxid.ts"
import { areAllRestored, fillersAmong } from "../protocol/extensions/repair/shortage.ts"
import { atStart, isUnderRepair } from "../protocol/extensions/repair/state.ts"
import { fillerHistory, revealsLoss, votedHistory } from "../protocol/extensions/repair/votes.ts"
import type { Vote } from "../protocol/zookeeper/election/notification.ts"
import { mayLead, notificationOf, outranks } from "../protocol/zookeeper/election/vote.ts"
import { identityIn } from "../store/storage/identity-record.ts"
import { lacksLogFolder, type Server } from "./data-folders.ts"
import { historyOf } from "./history-comparison.ts"
import { allMembers, areIdsKnown, areMembersKnown, areQuorum, type Audited, ensemblesOf, storedMembers } from "./members.ts"

/** The state of an ensemble whose intact servers are no quorum. All numbers are ids of servers. */
export type Shortage = {
  readonly intact: readonly number[]
  readonly underRepair: readonly number[]
  /** The participants that were not audited, or that refuse to start. */
  readonly missing: readonly number[]
  /** True if the servers continue without an operator: all of them start, and no loss is certain or all have the same backup. */
  readonly endsByItself: boolean
  /** The servers on which an operator has to end the wait. Empty if that is not necessary, or not enough for a quorum. */
  readonly continueOn: readonly number[]
  /** The vote that wins if the ensemble continues without the missing servers; undefined if too few servers remain. */
  readonly winner: Vote | undefined
  /** The newest transaction after the winner's history that can be read in the audited files. */
  readonly readable: Zxid.Zxid | undefined
  /** The newest transaction after the winner's history of which the audited files have a trace, if only in a name. */
  readonly known: Zxid.Zxid | undefined
}

export type Repairs = {
  /** The positions of the servers under repair. */
  readonly underRepair: readonly number[]
  /** The members, whose roles decide about a quorum. */
  readonly ensemble: Ensemble
  /** The votes that decide the election, with the positions of their servers. */
  readonly votes: readonly (Vote & { readonly position: number })[]
  readonly shortage: Shortage | undefined
}

const newestOf = (zxids: readonly Zxid.Zxid[]): Zxid.Zxid | undefined =>
  zxids
    .filter((zxid) => !Zxid.isMarker(zxid))
    .toSorted(Zxid.compare)
    .at(-1)

const readableIn = (server: Server): readonly Zxid.Zxid[] => [
  historyOf(server).last,
  ...server.facts.logs.logs.flatMap(({ afterDamage }) => afterDamage.map(({ last }) => last)),
]

const namedIn = ({ facts: { logs, snapshots, missingLog } }: Server): readonly Zxid.Zxid[] => [
  // A crash can leave a new log without transactions.
  ...logs.logs.flatMap(({ label, end }) => (end.why._tag === "Damaged" ? [label] : [])),
  ...snapshots.map(({ label }) => label),
  ...(missingLog === undefined ? [] : [missingLog.first]),
]

/** The members with their roles. Without a zoo.cfg, only the tree shows which of the audited servers are observers. */
const membersOf = (facts: Audited): Ensemble => {
  const stored = storedMembers(facts)
  const isAssumed = facts.ensemble.members.every(({ id }) => facts.ids.includes(id) && isVoter(facts.ensemble, id))
  return isAssumed && areIdsKnown(facts) && stored !== undefined && facts.ids.every((id) => stored.positions.has(id))
    ? stored
    : allMembers(facts)
}

/** The servers that start and belong to the ensemble, each with its data and its first vote. */
const startingIn = (facts: Audited) =>
  facts.servers.flatMap(({ facts: { starts, loss, names } }, position) => {
    const start = starts.zoocheck
    const data = loss ?? (start._tag === "Starts" ? start : undefined)
    if (data === undefined || ensemblesOf(facts).others.has(position)) return []
    const own = { position, leader: facts.ids[position] ?? -1, zxid: data.last, peerEpoch: data.epochs.current }
    const repair = atStart(loss?.kind)
    const restored = loss?.mayBeRestored === true && !Zxid.equal(loss.last, Zxid.zero) ? loss.last : undefined
    return [
      {
        own,
        repair,
        loss: loss?.kind,
        restored,
        identity: identityIn(names.data.names, loss),
        first: { ...own, ...votedHistory(repair, own) },
      },
    ]
  })

type Starting = ReturnType<typeof startingIn>[number]

const idsOf = (some: readonly Starting[]): readonly number[] => some.map(({ own }) => own.leader).toSorted((a, b) => a - b)

/** True if an observer can have later writes than these voters. */
const awaitsObserver = (facts: Audited, ensemble: Ensemble, voters: readonly Starting[]): boolean =>
  ensemble.members.some(({ id, role }) => {
    if (role !== "observer") return false
    const observer = startingIn(facts).find(({ own }) => own.leader === id)
    if (observer === undefined) return voters.every(({ restored }) => restored === undefined)
    return voters.every(({ own }) => compareHistories(observer.first, own) > 0)
  })

const shortageOf = (facts: Audited, ensemble: Ensemble, intact: readonly Starting[], lost: readonly Starting[]): Shortage => {
  const present = idsOf([...intact, ...lost])
  const missing = ensemble.members.flatMap(({ id }) => (isVoter(ensemble, id) && !present.includes(id) ? [id] : []))
  // If a directory has no myid, only the number of the members shows that one of them was not audited.
  const areAllAudited = areIdsKnown(facts) || (storedMembers(facts)?.members.length ?? 0) <= facts.servers.length
  const isRestore = areAllRestored([...intact, ...lost].map(({ restored }) => restored))
  const hidesNothing = isRestore || lost.every(({ loss }) => loss !== "certain")
  const endsByItself = missing.length === 0 && areAllAudited && hidesNothing && !awaitsObserver(facts, ensemble, [...intact, ...lost])
  const byData = lost.toSorted((a, b) => Zxid.compare(b.own.zxid, a.own.zxid))
  const suffices = (count: number): boolean => areQuorum(ensemble, idsOf([...intact, ...byData.slice(0, count)]))
  const needed = byData.slice(0, byData.findIndex((_, index) => suffices(index + 1)) + 1)
  const [winner] = (needed.length === 0 ? [] : [...intact, ...needed])
    .map(({ own }) => own)
    .filter(({ leader }) => mayLead(ensemble, leader))
    .toSorted((a, b) => (outranks(a, b) ? -1 : 1))
  const newest = (zxids: readonly Zxid.Zxid[]): Zxid.Zxid | undefined =>
    newestOf(zxids.filter((zxid) => Zxid.compare(zxid, winner?.zxid ?? Zxid.zero) > 0))
  const readable = facts.servers.flatMap(readableIn)
  return {
    intact: idsOf(intact),
    underRepair: idsOf(lost),
    missing,
    endsByItself,
    continueOn: endsByItself ? [] : idsOf(needed),
    winner,
    readable: newest(readable),
    known: newest([...readable, ...facts.servers.flatMap(namedIn)]),
  }
}

/** Predicts the repairs if all servers start at the same time. */
export const predictRepairs = (facts: Audited): Repairs => {
  const starting = startingIn(facts)
  const lost = starting.filter(
    ({ repair }) => isUnderRepair(repair) || starting.some(({ first }) => revealsLoss(repair, notificationOf("LOOKING", first, 1, ""))),
  )
  const intact = starting.filter((one) => !lost.includes(one))
  const ensemble = lost.length === 0 ? facts.ensemble : membersOf(facts)
  const votersIn = (some: readonly Starting[]): readonly Starting[] => some.filter(({ own }) => isVoter(ensemble, own.leader))
  const lacksQuorum = votersIn(lost).length > 0 && !areQuorum(ensemble, idsOf(intact))
  // Members have a version only with reconfigEnabled.
  const versions = facts.servers.flatMap(({ source, facts: { state } }) => [source.configuration?.version, state?.membership?.version])
  const mayFill = lacksQuorum && areIdsKnown(facts) && areMembersKnown(facts) && versions.every((version = 0n) => version === 0n)
  const identities = new Map(votersIn(intact).map(({ own, identity }) => [own.leader, identity]))
  const fillers = mayFill ? fillersAmong(ensemble, identities, idsOf(votersIn(lost))) : []
  const filling = lost.flatMap(({ own }) => (fillers.includes(own.leader) ? { ...own, ...fillerHistory } : []))
  const isShort = lacksQuorum && fillers.length === 0
  // Logs that are merely in another folder must not lead to the advice to give up data.
  const isKnown = facts.servers.every(({ facts: server, source }) => !lacksLogFolder(server, source))
  const shortage = isShort && isKnown ? shortageOf(facts, ensemble, votersIn(intact), votersIn(lost)) : undefined
  return {
    underRepair: lost.map(({ own }) => own.position),
    ensemble,
    votes: shortage?.endsByItself === true ? starting.map(({ own }) => own) : [...intact.map(({ first }) => first), ...filling],
    shortage,
  }
}
