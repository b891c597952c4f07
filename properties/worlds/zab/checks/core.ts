/**
 * Compares the steps of an ensemble with module ZabCore, whose safety is proved for every ensemble. A step of a server can be several steps there, or
 * none. ZabCore remembers all promises, acknowledgements and commits. Here, the sets of histories are lengths, because each of them contains the
 * beginnings of one log. The steps are also those of module RepairCore, which adds the loss of a disk and the return, and of module
 * ReconfigurationCore. test/properties/worlds/zab/checks/twin.ts compares this copy of their rules with the modules.
 */
import * as Zxid from "../../../../src/base/zxid.ts"
import type { Txn } from "../../../../src/protocol/zookeeper/zab/packet.ts"
import { lastZxidOf } from "../../../../src/protocol/zookeeper/zab/state.ts"
import { type RepairRule, repairRules } from "../../../traces/zab/changes.ts"
import { durableOf, isQuorumAfter, type Position, sameTxn, type Server as Simulated, type Stage, type World } from "../world/world.ts"
import { once } from "../../../engine/plain.ts"
import { areNear } from "./near.ts"

/** Cached, because most steps leave a disk unchanged. */
const durableOn = once(durableOf)

/** The rules of ZabCore: each one is a condition of an action. spec/properties.md explains them. */
export const coreRules = [
  "PromisesLaterEpoch",
  "AdoptsWithPromises",
  "AdoptsWithHistory",
  "WritesForItsLeader",
  "KeepsWhatCounts",
  "ProposesInItsEpoch",
  "CommitsWithQuorum",
  "ShowsCommitted",
] as const

export type CoreRule = (typeof coreRules)[number]

/** The facts about one epoch. (Spec: the variables of module ZabCore with these names.) */
type Epoch = {
  /** The servers that promised the epoch to a candidate, as bits. */
  readonly promised: Map<Position, number>
  leader: Position | undefined
  initial: number
  readonly log: Txn[]
  /** The number of acknowledged transactions of each server, or -1 if it has not even acknowledged the empty history. */
  readonly acked: number[]
  /** The number of announced transactions for each follower, or -1 without a notice. */
  readonly noticed: number[]
  /** The number of transactions that the leader has committed, and that any server has. */
  known: number
  committed: number
  /** The length of the log at the last loss of each server. */
  readonly beforeLoss: number[]
  /** True if a server has returned in this epoch after a fresh commit. */
  isRepaired: boolean
}

type Server = {
  accepted: number
  current: number
  history: readonly Txn[]
  shown: readonly Txn[]
  isLost: boolean
  /** The servers whose promises this candidate counts, as bits; 0 if the server is no candidate. */
  supporters: number
  /** The fillers among them, as bits. */
  fillers: number
  /** For a filler: its candidate, and the epoch that this candidate has adopted, or 0. */
  fills: Position | undefined
  admitted: number
  /** The epoch and the leader of the last role, also while the server finishes the disk tasks of a role that has ended. */
  role: { readonly epoch: number; readonly leader: Position | undefined }
}

type Peer = Simulated["peer"]

const noRole = { epoch: 0, leader: undefined } as const

/** The length of the longest common beginning of two histories. */
const shared = (one: readonly Txn[], other: readonly Txn[]): number => {
  const length = Math.min(one.length, other.length)
  let at = 0
  while (at < length && (one[at] === other[at] || sameTxn(one[at]!, other[at]))) at++
  return at
}

/** Lets the leader of an epoch commit this number of transactions. */
const commit = (epoch: Epoch, length: number): void => {
  epoch.known = length
  epoch.committed = Math.max(epoch.committed, length)
}

/** The number of transactions that a follower has both logged and got a notice for. */
const onBothDisks = ({ acked, noticed }: Epoch, at: Position): number => Math.min(noticed[at]!, acked[at]!)

/** Follows one run. Each state must follow the one before. */
export class CoreRun {
  readonly epochs = new Map<number, Epoch>()
  servers: readonly Server[]
  /** Called after each step of ZabCore, with the name of its action. */
  readonly #took: (action: string) => void
  readonly #stage: Stage
  #last: World

  constructor(first: World, took: (action: string) => void = () => undefined) {
    this.#stage = first.stage
    this.#last = first
    this.#took = took
    this.servers = first.servers.map(({ disk }) => ({
      accepted: disk.accepted,
      current: disk.current,
      history: durableOn(disk),
      shown: [],
      isLost: false,
      supporters: 0,
      fillers: 0,
      fills: undefined,
      admitted: 0,
      role: noRole,
    }))
    for (const [at, { peer }] of first.servers.entries()) this.#takeRole(at, peer)
    this.#remember()
  }

  /** All facts as text. Setting them continues the run from which they come. */
  get facts(): string {
    const epochs = [...this.epochs].map(([number, epoch]) => [number, { ...epoch, promised: [...epoch.promised] }])
    // The payload of a transaction implies its members.
    return JSON.stringify([this.servers, epochs], (key, value: unknown) => (key === "members" ? undefined : value))
  }

  set facts(text: string) {
    const [servers, epochs] = JSON.parse(text) as [Server[], [number, Omit<Epoch, "promised"> & { promised: [Position, number][] }][]]
    this.servers = servers
    this.epochs.clear()
    for (const [number, epoch] of epochs) this.epochs.set(number, { ...epoch, leader: epoch.leader, promised: new Map(epoch.promised) })
  }

  /** The facts that the disks at the start prove. They had one leader in their last epoch. (Spec: FactsInit in module ZabCoreRefinement.) */
  #remember(): void {
    const last = Math.max(...this.servers.map(({ current }) => current))
    if (last === 0) return
    const epoch = this.#epoch(last)
    const members = this.servers.flatMap(({ current }, at) => (current === last ? [at] : []))
    for (const at of members) epoch.acked[at] = this.servers[at]!.history.length
    const longest = members.reduce((best, at) => (epoch.acked[at]! > epoch.acked[best]! ? at : best))
    epoch.log.push(...this.servers[longest]!.history)
    epoch.initial = epoch.log.filter(({ zxid }) => zxid.epoch < last).length
    const proposer = epoch.log.length === epoch.initial ? undefined : epoch.log.at(-1)?.payload
    const running = this.servers.find(({ role }) => role.epoch === last)?.role.leader
    epoch.leader = running ?? this.#stage.ensemble.positions.get(proposer as number) ?? longest
    const promised = this.servers.reduce((bits, { accepted }, at) => (accepted >= last ? bits | (1 << at) : bits), 0)
    epoch.promised.set(epoch.leader, promised)
    this.#commitAll(epoch)
  }

  #epoch(number: number): Epoch {
    let epoch = this.epochs.get(number)
    if (epoch === undefined) {
      const acked = this.servers.map(() => -1)
      epoch = {
        promised: new Map(),
        leader: undefined,
        initial: 0,
        log: [],
        acked,
        noticed: acked.map(() => -1),
        known: -1,
        committed: -1,
        beforeLoss: acked.map(() => 0),
        isRepaired: false,
      }
      this.epochs.set(number, epoch)
    }
    return epoch
  }

  #hasQuorum({ acked, log }: Epoch, length: number): boolean {
    return isQuorumAfter(this.#stage, log, (at) => acked[at]! >= length)
  }

  /** Lets the leader commit all that a quorum has acknowledged. */
  #commitAll(epoch: Epoch): void {
    while (epoch.known < epoch.log.length && this.#hasQuorum(epoch, epoch.known + 1)) commit(epoch, epoch.known + 1)
  }

  /** True if the members do not change after this number of transactions. (Spec: NoChangeAfter in module ReconfigurationCore.) */
  #isSettledAfter(length: number, log: readonly Txn[]): boolean {
    const { membersAfter } = this.#stage
    return membersAfter === undefined || log.every((_, end) => end < length || membersAfter(log.slice(0, end)) === membersAfter(log))
  }

  /**
   * True if a quorum without this server has acknowledged all commits, in an epoch without notices, returns and membership changes.
   * (Spec: ResendCommits, DoResendCommits.)
   */
  #isHeldWithout(at: Position, { acked, initial, isRepaired, known, log, noticed }: Epoch): boolean {
    if (isRepaired || noticed.some((length) => length >= 0) || !this.#isSettledAfter(initial, log)) return false
    return isQuorumAfter(this.#stage, log, (one) => one !== at && acked[one]! >= known)
  }

  /** The first rule that the step to this state breaks. */
  broken(world: World): CoreRule | RepairRule | undefined {
    const { servers, initial } = world
    const { servers: before, initial: known } = this.#last
    this.#last = world
    for (let at = 0; at < servers.length; at++) {
      const rule = servers[at] === before[at] ? undefined : this.brokenBy(at, before[at]!, servers[at]!)
      if (rule !== undefined) return rule
    }
    // The state of a leader does not show an epoch that has ended in its first step.
    const newest = initial[known.length]
    return newest && this.#establish(this.#stage.ensemble.positions.get(newest.leader)!, this.#epoch(newest.epoch))
  }

  /** The first rule that one server breaks by changing from `was` to `is`. */
  brokenBy(at: Position, was: Simulated, is: Simulated): CoreRule | RepairRule | undefined {
    const { peer } = is
    // The last disk task of a role can end in the step in which the next role begins.
    const changesRole =
      peer !== undefined && was.peer !== undefined && was.peer.role !== "LOOKING" && ![0, peer.epoch].includes(was.peer.epoch)
    if (!changesRole) this.#takeRole(at, peer)
    this.#ofLearners(was.peer, peer)
    const ofDisk = is.isLost === true || this.servers[at]!.isLost ? this.#ofLost(at, was, is) : this.#ofDisk(at, is)
    if (changesRole) this.#takeRole(at, peer)
    return ofDisk ?? this.#ofLeader(at, was.peer, peer) ?? this.#ofNotices(at, is) ?? this.#ofTree(at, is)
  }

  #takeRole(at: Position, peer: Peer): void {
    if (peer === undefined) this.servers[at]!.role = noRole
    else if (peer.role !== "LOOKING")
      this.servers[at]!.role = { epoch: peer.epoch, leader: peer.role === "LEADING" ? at : this.#stage.ensemble.positions.get(peer.leader) }
  }

  /** The writes of a repair are no steps. (Spec: LoseDisk, Return.) */
  #ofLost(at: Position, was: Simulated, { disk, isLost }: Simulated): RepairRule | undefined {
    const server = this.servers[at]!
    if (isLost !== true) return this.#return(at, disk)
    if (server.isLost) return server.role.leader === at && disk.accepted > was.disk.accepted ? "LostCountsForNothing" : undefined
    Object.assign(server, { isLost, accepted: 0, current: 0, history: [], supporters: 0 })
    this.#outdateProposals(at)
    this.#took("LoseDisk")
    return undefined
  }

  /** The acknowledgements that the server has withheld follow its return. (Spec: Return, ReturnAsFiller, Log.) */
  #return(at: Position, disk: Simulated["disk"]): RepairRule | undefined {
    const { accepted, current } = disk
    const history = durableOn(disk)
    const epoch = this.#epoch(current)
    const hasFresh = Math.min(epoch.known, history.length) > Math.max(epoch.initial, epoch.beforeLoss[at]!)
    const isTaken = !isQuorumAfter(this.#stage, epoch.log, (one) => epoch.acked[one]! < epoch.initial)
    const hasFilled = this.servers[at]!.admitted === current && isTaken && history.length >= epoch.initial
    if (accepted !== current || !(hasFresh || hasFilled) || shared(history, epoch.log) < history.length) return "ReturnsAfterFreshCommit"
    Object.assign(this.servers[at]!, { isLost: false, accepted, current, history, fills: undefined, admitted: 0 })
    epoch.isRepaired ||= hasFresh
    this.#took(hasFresh ? "Return" : "ReturnAsFiller")
    epoch.acked[at] = Math.max(epoch.acked[at]!, history.length)
    this.#took("Log")
    return undefined
  }

  #ofDisk(at: Position, { disk, peer }: Simulated): CoreRule | undefined {
    const server = this.servers[at]!
    if (disk.accepted !== server.accepted) {
      if (disk.accepted < server.accepted) return "PromisesLaterEpoch"
      this.#promise(at, disk.accepted, peer)
    }
    const history = durableOn(disk)
    if (history !== server.history) {
      const rule = this.#write(at, history)
      if (rule !== undefined) return rule
    }
    return disk.current === server.current ? undefined : this.#adopt(at, disk.current)
  }

  /** A promise counts for the leader that the server follows, unless the server has a newer history. (Spec: ChooseEpoch, AcceptEpoch, BeRefused.) */
  #promise(at: Position, number: number, peer: Peer): void {
    const { promised } = this.#epoch(number)
    const { leader: candidate } = this.servers[at]!.role
    const known = candidate === undefined ? 0 : (promised.get(candidate) ?? 0)
    const isProposed = candidate !== undefined && this.servers[candidate]!.role.epoch === number
    const isCounted = isProposed && (candidate === at || (this.#isCandidate(candidate, number) && !this.#isNewer(at, candidate)))
    this.servers[at]!.supporters = 0
    if (isCounted) {
      const bits = (1 << at) | (candidate === at ? this.#takeFillers(at, peer) : 0)
      promised.set(candidate, known | bits)
      this.servers[candidate]!.supporters |= bits
    }
    this.servers[at]!.accepted = number
    this.#took(!isCounted ? "BeRefused" : candidate === at ? "ChooseEpoch" : "AcceptEpoch")
  }

  /**
   * Returns the lost servers that are connected to a candidate as fillers, as bits. A server without any promise counts as lost, because LoseDisk
   * would take nothing from it, and the simulation reports its repair only at its first write. (Spec: DoChooseEpoch.)
   */
  #takeFillers(candidate: Position, peer: Peer): number {
    let fillers = 0
    for (const [at, server] of this.servers.entries()) {
      if (peer?.learners[at]?.fills === true && server.role.leader === candidate && (server.isLost || server.accepted === 0)) {
        fillers |= 1 << at
        Object.assign(server, { fills: candidate, admitted: 0 })
        this.#outdateProposals(at)
      } else if (server.fills === candidate) server.fills = undefined
    }
    return (this.servers[candidate]!.fillers = fillers)
  }

  /** Lets a server return only with a later proposal than the present ones. */
  #outdateProposals(at: Position): void {
    for (const { beforeLoss, log } of this.epochs.values()) beforeLoss[at] = log.length
  }

  #isCandidate(at: Position, number: number): boolean {
    const { supporters, accepted } = this.servers[at]!
    return supporters !== 0 && accepted === number
  }

  /** True if the history of the first server is newer. (Spec: MoreRecent.) */
  #isNewer(at: Position, candidate: Position): boolean {
    const [own, other] = [this.servers[at]!, this.servers[candidate]!]
    if (own.current !== other.current) return own.current > other.current
    return Zxid.compare(lastZxidOf(own.history), lastZxidOf(other.history)) > 0
  }

  /** (Spec: AdoptEpoch, TakeEpoch.) */
  #adopt(at: Position, number: number): CoreRule | undefined {
    const server = this.servers[at]!
    const { accepted, history, role, supporters, fillers } = server
    const epoch = this.#epoch(number)
    const adopts = role.leader === at && role.epoch === number
    const isElected =
      isQuorumAfter(this.#stage, history, (one) => (supporters & (1 << one)) !== 0) &&
      !isQuorumAfter(this.#stage, history, (one) => (supporters & ~fillers & (1 << one)) === 0)
    const isPromised = adopts ? isElected : epoch.leader !== undefined
    if (accepted !== number || !isPromised) return "AdoptsWithPromises"
    if (adopts) {
      epoch.leader = at
      epoch.initial = history.length
      epoch.log.splice(0, epoch.log.length, ...history)
      for (const filler of this.servers) if (filler.fills === at) filler.admitted = number
    } else if (history.length < epoch.initial || shared(history, epoch.log) < history.length) return "AdoptsWithHistory"
    epoch.acked[at] = Math.max(epoch.acked[at]!, history.length)
    server.current = number
    server.supporters = 0
    this.#took(adopts ? "AdoptEpoch" : "TakeEpoch")
    return undefined
  }

  /** (Spec: Log, ResendCommits, TakeHistory.) */
  #write(at: Position, history: readonly Txn[]): CoreRule | undefined {
    const server = this.servers[at]!
    const old = server.history
    const kept = shared(old, history)
    server.history = history
    if (kept === old.length && kept === history.length) return undefined
    const epoch = this.#epoch(server.accepted)
    const isOfLog = shared(history, epoch.log) === history.length
    if (epoch.leader === undefined || (!isOfLog && kept < history.length)) return "WritesForItsLeader"
    if (server.current === server.accepted && isOfLog && kept === old.length) {
      epoch.acked[at] = Math.max(epoch.acked[at]!, history.length)
      this.#took("Log")
      return undefined
    }
    const common = shared(old, epoch.log)
    if (Math.min(common, epoch.acked[at]!) > kept && this.#isHeldWithout(at, epoch)) {
      epoch.acked[at] = Math.min(epoch.acked[at]!, epoch.initial)
      server.history = old
      this.#took("ResendCommits")
      server.history = history
    }
    if (Math.min(common, Math.max(epoch.initial, epoch.acked[at]!)) > kept) return "KeepsWhatCounts"
    server.supporters = 0
    this.#took("TakeHistory")
    return undefined
  }

  /**
   * Only the acknowledgements of the initial history and of the leader's commits still count while a leader synchronizes a learner again. They all
   * stay if the learner is lost, or has an announced transaction that the leader has not committed. (Spec: CommitNoticed, Rejoin, DoRejoin.)
   */
  #rejoin(at: Position, epoch: Epoch, { pending }: NonNullable<Peer>): void {
    const { acked, initial, log, noticed } = epoch
    const length = log.length - pending.length
    if (length > epoch.known && length <= onBothDisks(epoch, at)) {
      commit(epoch, length)
      this.#took("CommitNoticed")
    }
    const { history, isLost } = this.servers[at]!
    const kept = Math.max(epoch.known, initial)
    if (acked[at]! <= kept || isLost || Math.min(noticed[at]!, shared(history, log)) > epoch.known) return
    acked[at] = kept
    this.#took("Rejoin")
  }

  /** True if a server has taken this epoch, and has promised no later one. Its history is then a part of the epoch's log. */
  #isIn(at: Position, number: number): boolean {
    const { accepted, current } = this.servers[at]!
    return accepted === number && current === number
  }

  /** The other acknowledgements of a learner count again after it has acknowledged NEWLEADER. (Spec: Log.) */
  #ofLearners(was: Peer, peer: Peer): void {
    if (peer?.role !== "LEADING" || peer.learners === was?.learners) return
    const epoch = this.#epoch(peer.epoch)
    const { acked } = epoch
    for (const [learner, one] of peer.learners.entries()) {
      const progress = was?.role === "LEADING" ? was.learners[learner]?.progress : undefined
      if (one === undefined || one.progress === progress) continue
      if (one.progress === "SYNCING") this.#rejoin(learner, epoch, peer)
      else if (progress === "SYNCING" && this.#isIn(learner, peer.epoch)) {
        const { length } = this.servers[learner]!.history
        if (length <= acked[learner]!) continue
        acked[learner] = length
        this.#took("Log")
      }
    }
  }

  /** A leader can commit transactions and stop leading in the same step, and nothing in its state then shows these commits. (Spec: Commit.) */
  #ofFormerLeader(at: Position, was: Peer, peer: Peer): void {
    if (was?.role !== "LEADING" || was.phase !== "BROADCAST" || (peer?.role === "LEADING" && peer.epoch === was.epoch)) return
    const epoch = this.#epoch(was.epoch)
    const { known } = epoch
    if (this.#isIn(at, was.epoch)) this.#commitAll(epoch)
    if (epoch.known > known) this.#took("Commit")
  }

  /** (Spec: Establish.) */
  #establish(at: Position, epoch: Epoch): CoreRule | undefined {
    if (epoch.leader !== at) return "AdoptsWithPromises"
    if (epoch.known >= epoch.initial) return undefined
    if (!this.#hasQuorum(epoch, epoch.initial)) return "CommitsWithQuorum"
    commit(epoch, epoch.initial)
    this.servers[at]!.shown = epoch.log.slice(0, epoch.initial)
    this.#took("Establish")
    return undefined
  }

  /** True unless a proposal changes the members too early, or too much. (Spec: Reconfigure in module ReconfigurationCore.) */
  #mayFollow({ known, log }: Epoch, txn: Txn): boolean {
    const { membersAfter } = this.#stage
    if (membersAfter === undefined) return true
    const [before, after] = [membersAfter(log), membersAfter([...log, txn])]
    return before === after || (this.#isSettledAfter(known, log) && areNear(before, after))
  }

  /** (Spec: Propose, Commit, CommitNoticed.) */
  #ofLeader(at: Position, was: Peer, peer: Peer): CoreRule | undefined {
    this.#ofFormerLeader(at, was, peer)
    if (peer?.role !== "LEADING" || peer.phase !== "BROADCAST") return undefined
    const epoch = this.#epoch(peer.epoch)
    const broken = this.#establish(at, epoch)
    if (broken !== undefined) return broken
    const last = peer.pending.at(-1)
    if (last !== undefined && Zxid.compare(last.zxid, lastZxidOf(epoch.log)) > 0)
      for (const txn of peer.pending) {
        if (Zxid.compare(txn.zxid, lastZxidOf(epoch.log)) <= 0) continue
        if (txn.zxid.epoch !== peer.epoch || !this.#mayFollow(epoch, txn)) return "ProposesInItsEpoch"
        epoch.log.push(txn)
        this.#took("Propose")
      }
    const committed = epoch.log.length - peer.pending.length
    if (committed <= epoch.known) return undefined
    const hasQuorum = this.#isIn(at, peer.epoch) && this.#hasQuorum(epoch, committed)
    if (!hasQuorum && !this.servers.some((_, one) => onBothDisks(epoch, one) >= committed)) return "CommitsWithQuorum"
    commit(epoch, committed)
    this.#took(hasQuorum ? "Commit" : "CommitNoticed")
    return undefined
  }

  /** (Spec: Announce, DoAnnounce.) */
  #ofNotices(at: Position, { peer, announced }: Simulated): CoreRule | undefined {
    if (peer?.role !== "LEADING" || announced === undefined) return undefined
    const { acked, initial, known, leader, log, noticed } = this.#epoch(peer.epoch)
    for (const [id, zxid] of Object.entries(announced)) {
      const follower = this.#stage.ensemble.positions.get(Number(id))!
      const length = log.findLastIndex((txn) => Zxid.compare(txn.zxid, zxid) <= 0) + 1
      if (length <= noticed[follower]!) continue
      const isPair = isQuorumAfter(this.#stage, log, (one) => one === at || one === follower)
      if (leader !== at || !isPair || known < initial || acked[at]! < length || !this.#isSettledAfter(known, log))
        return "CommitsWithQuorum"
      noticed[follower] = length
      this.#took("Announce")
    }
    return undefined
  }

  /** (Spec: Deliver, CommitEarly.) */
  #ofTree(at: Position, { peer, shown, tree: applied }: Simulated): CoreRule | undefined {
    const tree = shown ?? applied
    const server = this.servers[at]!
    if (peer?.phase !== "BROADCAST" || tree === server.shown) return undefined
    const epoch = this.#epoch(peer.epoch)
    const isEarly = tree.length > epoch.known
    if ((isEarly && tree.length > onBothDisks(epoch, at)) || shared(tree, epoch.log) < tree.length) return "ShowsCommitted"
    epoch.committed = Math.max(epoch.committed, tree.length)
    server.shown = tree
    this.#took(isEarly ? "CommitEarly" : "Deliver")
    return undefined
  }
}

/** The parts of a server that the comparison reads. */
export const comparedIn = ({ announced, disk, isLost, peer, shown, tree }: Simulated): unknown => [
  [announced, shown, isLost],
  [disk.accepted, disk.current, durableOn(disk)],
  peer && [peer.role, peer.epoch, peer.leader, peer.phase === "BROADCAST" && tree],
  peer?.role === "LEADING" && [[...peer.pending], peer.learners.map((learner) => [learner?.progress, learner?.fills])],
]

/** True for the name of a rule. */
export const isRule = (name: string): name is CoreRule | RepairRule => [...coreRules, ...repairRules].some((rule) => rule === name)

/** The comparison for a run, or undefined if `only` is another property. */
export const coreRunFor = (first: World, only: string | undefined): CoreRun | undefined =>
  only === undefined || isRule(only) ? new CoreRun(first) : undefined
