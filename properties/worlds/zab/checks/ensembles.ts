/**
 * Invariants of several servers, as code. Each function is equivalent to the formula of the same name in module SyncProperties, and checks only the changed parts
 * of a state. A test compares both. I1 to I18 are the numbers in spec/properties.md. The module has no lost disks. Here, a lost server is in no quorum that
 * lacks something, and its earlier promises remain facts.
 */
import { isVoter } from "../../../../src/base/ensemble.ts"
import * as Zxid from "../../../../src/base/zxid.ts"
import type { Txn } from "../../../../src/protocol/zookeeper/zab/packet.ts"
import { above, lastZxidOf, type LearnerState, type State } from "../../../../src/protocol/zookeeper/zab/state.ts"
import {
  channelOf,
  type Established,
  hasForeignFiles,
  idOf,
  isOpen,
  isQuorumAfter,
  type Position,
  type Server,
  type World,
} from "../world/world.ts"
import { type Change, changed, pairChanged } from "./change.ts"
import { comparable, contains, durableOn, endsWith, equal, historyOn, holdsAt, joined, prefixOf } from "./histories.ts"
import { isServing, knownTo } from "./servers.ts"
import { arrayOf } from "../../../../src/protocol/zookeeper/zab/txn-list.ts"

/** True if the epochs that were established in the last step agree with all others. */
const newestAgree = ({ before, world: { initial } }: Change, agree: (one: Established, other: Established) => boolean): boolean => {
  for (let at = before?.initial.length ?? 0; at < initial.length; at++)
    for (let other = 0; other < at; other++) if (!agree(initial[other]!, initial[at]!)) return false
  return true
}

/** I1: no epoch is established twice. */
export const oneLeaderPerEpoch = (change: Change): boolean =>
  !change.initial || newestAgree(change, (one, other) => one.epoch !== other.epoch)

/** I7: the initial history of an epoch is a prefix of the initial histories of all later epochs. */
export const initialHistoriesAgree = (change: Change): boolean =>
  !change.initial ||
  newestAgree(
    change,
    (one, other) =>
      (one.epoch >= other.epoch || prefixOf(one.history, other.history)) &&
      (other.epoch >= one.epoch || prefixOf(other.history, one.history)),
  )

/** I6, second half: the initial history of an epoch contains all committed transactions of earlier epochs. */
export const primaryIntegrity = (change: Change): boolean => {
  if (!change.initial && !change.committed) return true
  const { before, world } = change
  const { initial, committed } = world
  for (let i = 0; i < initial.length; i++) {
    const { epoch, history } = initial[i]!
    const isKnown = i < (before?.initial.length ?? 0)
    for (let k = 0; k < committed.length; k++) {
      const txn = committed[k]!
      if (isKnown && txn === before?.committed[k]) continue
      if (txn.zxid.epoch < epoch && !holdsAt(history, k, txn)) return false
    }
  }
  return true
}

const hasSynced = (learner: LearnerState | undefined): boolean => learner?.progress === "SYNCED" || learner?.progress === "SERVING"

const hasPromised = (learner: LearnerState | undefined): boolean =>
  hasSynced(learner) || learner?.progress === "ACKEPOCH" || learner?.progress === "REJOINED" || learner?.progress === "SYNCING"

/** The highest epoch that a server has ever written as its promise. */
const promisedBy = ({ disk, forgotten = 0 }: Server): number => Math.max(disk.accepted, forgotten)

/** True if the sender of each unread LEADERINFO or ACKEPOCH packet has already written the promised epoch to its disk. */
const promisesUnderWay = (world: World, from: Position, to: Position): boolean => {
  const promised = promisedBy(world.servers[from]!)
  for (const packet of channelOf(world, from, to)) {
    if (packet._tag === "LEADERINFO" && promised < packet.epoch) return false
    if (packet._tag === "ACKEPOCH" && packet.epoch !== -1 && isOpen(world, to, from) && promised < (world.servers[to]?.peer?.epoch ?? 0))
      return false
  }
  return true
}

/** True if a server takes part in an earlier epoch than it has promised. */
const belowPromise = (peer: State | undefined, accepted: number): boolean => peer !== undefined && peer.epoch !== 0 && peer.epoch < accepted

/**
 * I2: acceptedEpoch is never below currentEpoch, no server takes part in an epoch below its acceptedEpoch, and a promise is on the disk
 * before it is sent or counted.
 */
export const epochFilesSane = (change: Change): boolean => {
  const { world } = change
  const { servers } = world
  for (let at = 0; at < servers.length; at++) {
    const { disk, peer } = servers[at]!
    if (changed(change, at) && (disk.accepted < disk.current || belowPromise(peer, disk.accepted))) return false
    for (let to = 0; to < servers.length; to++) {
      if (!pairChanged(change, at, to)) continue
      if (peer?.role === "LEADING" && hasPromised(peer.learners[to]) && promisedBy(servers[to]!) < peer.epoch) return false
      if (!promisesUnderWay(world, at, to)) return false
    }
  }
  return true
}

/**
 * I2, for established epochs: a quorum has reached the epoch in both epoch files. An epoch that was checked before is checked again only if
 * an epoch on a disk has decreased or a server has returned, because an increase cannot violate this invariant.
 */
export const establishedIsAdopted = (change: Change): boolean => {
  const { before, world } = change
  const regressed = world.servers.some(({ disk, isLost }, at) => {
    const was = before?.servers[at]
    return was === undefined || disk.accepted < was.disk.accepted || disk.current < was.disk.current || isLost !== was.isLost
  })
  for (let i = regressed ? 0 : (before?.initial.length ?? 0); i < world.initial.length; i++) {
    const { epoch, history } = world.initial[i]!
    for (const file of ["accepted", "current"] as const)
      if (!isQuorumAfter(world.stage, history, (at) => world.servers[at]!.isLost === true || world.servers[at]!.disk[file] >= epoch))
        return false
  }
  return true
}

/** I2, as a property of steps: accepted and current epochs never decrease. */
export const epochsNeverRegress = ({ before, world }: Change): boolean =>
  before === undefined ||
  world.servers.every(({ disk, isLost }, at) => {
    const was = before.servers[at]?.disk
    return was === undefined || was === disk || isLost === true || (disk.accepted >= was.accepted && disk.current >= was.current)
  })

/** I8: each committed transaction is on the disk of at least one server in every quorum. */
export const committedIsDurable = (change: Change): boolean => {
  const { world } = change
  const { ensemble, membersAfter } = world.stage
  const voters = membersAfter === undefined ? ensemble.voters : [...world.servers.keys()]
  const hasOtherFiles = (at: Position): boolean => {
    const [is, was] = [world.servers[at]!, change.before?.servers[at]]
    return is.disk !== was?.disk || is.isLost !== was.isLost
  }
  if (!change.committed && !voters.some((at) => changed(change, at) && hasOtherFiles(at))) return true
  const durable = voters.map((at) => (world.servers[at]!.isLost === true ? world.committed : durableOn(world.servers[at]!.disk)))
  let judged = -1
  for (let i = 0; i < world.committed.length; i++) {
    const txn = world.committed[i]!
    let lacking = 0
    for (let voter = 0; voter < voters.length; voter++) if (!holdsAt(durable[voter]!, i, txn)) lacking |= 1 << voters[voter]!
    if (lacking === judged || lacking === 0) continue
    if (isQuorumAfter(world.stage, world.committed, (at) => (lacking & (1 << at)) !== 0)) return false
    judged = lacking
  }
  return true
}

/** The initial history of a leader's epoch; empty before the synchronization begins. */
const beginningOf = (world: World, leader: Position): readonly Txn[] => {
  const { peer, tree } = world.servers[leader]!
  if (peer?.phase === "SYNCHRONIZATION") return tree
  if (peer?.phase !== "BROADCAST") return []
  const id = idOf(world, leader)
  return world.initial.findLast((established) => established.epoch === peer.epoch && established.leader === id)?.history ?? []
}

/** True if a learner has acknowledged NEWLEADER. The leader may not have read the packet yet. */
const acknowledges = (world: World, leader: Position, learner: Position): boolean => {
  const peer = world.servers[leader]?.peer
  const at = peer?.learners[learner]
  if (peer === undefined || at === undefined || !isOpen(world, leader, learner)) return false
  if (hasSynced(at)) return true
  return (
    at.progress === "SYNCING" &&
    channelOf(world, learner, leader).some((packet) => packet._tag === "ACK" && isMarkerOf(packet.zxid, peer.epoch))
  )
}

const isMarkerOf = (zxid: Zxid.Zxid, epoch: number): boolean => zxid.counter === 0 && zxid.epoch === epoch

const holdsBeginning = (world: World, leader: Position, learner: Position): boolean => {
  const office = world.servers[leader]!
  const { disk, tree } = world.servers[learner]!
  const durable = durableOn(disk)
  const beginning = beginningOf(world, leader)
  if (!prefixOf(beginning, durable) || !prefixOf(beginning, tree)) return false
  const own = durableOn(office.disk)
  const known = joined(knownTo(office), arrayOf(office.peer?.pending ?? []))
  return comparable(durable, joined(own, above(known, lastZxidOf(own))))
}

/**
 * I10, for each learner: if it has acknowledged NEWLEADER, it has the initial history of the epoch on its disk and in its tree. The
 * learner's history and the leader's history also agree: one is a prefix of the other.
 */
export const synchronizedHoldsInitial = (change: Change): boolean => {
  const { world } = change
  const { servers } = world
  for (let leader = 0; leader < servers.length; leader++) {
    if (servers[leader]!.peer?.role !== "LEADING") continue
    for (let learner = 0; learner < servers.length; learner++)
      if ((change.initial || pairChanged(change, leader, learner)) && acknowledges(world, leader, learner))
        if (!holdsBeginning(world, leader, learner)) return false
  }
  return true
}

/** I10, for all servers that serve in the same epoch: of each two histories, one is a prefix of the other. */
export const historiesAgree = (change: Change): boolean => {
  const { servers } = change.world
  for (let one = 0; one < servers.length; one++) {
    const { peer, disk } = servers[one]!
    const was = change.before?.servers[one]
    if (!isServing(peer) || (was?.disk === disk && isServing(was.peer) && was.peer.epoch === peer.epoch)) continue
    for (let other = 0; other < servers.length; other++) {
      const also = servers[other]!
      if (other === one || !isServing(also.peer) || also.peer.epoch !== peer.epoch) continue
      if (!comparable(historyOn(disk), historyOn(also.disk))) return false
    }
  }
  return true
}

/** I15: servers with the same last zxid have the same tree and the same history. Skips trees that were compared before. */
export const equalZxidEqualTree = (change: Change): boolean => {
  const { servers } = change.world
  for (let one = 0; one < servers.length; one++) {
    if (!changed(change, one)) continue
    const server = servers[one]!
    const was = change.before?.servers[one]
    const processed = processedBy(server)
    const isTreeNew = was === undefined || was.tree !== server.tree || !Zxid.equal(processedBy(was), processed)
    const isDiskNew = was?.disk !== server.disk
    if ((!isTreeNew && !isDiskNew) || hasForeignFiles(server)) continue
    const history = historyOn(server.disk)
    for (let other = 0; other < servers.length; other++) {
      const also = servers[other]!
      if (other === one || hasForeignFiles(also)) continue
      if (isTreeNew && Zxid.equal(processed, processedBy(also)) && !equal(server.tree, also.tree)) return false
      if (isDiskNew && endsWith(historyOn(also.disk), lastZxidOf(history)) && !equal(history, historyOn(also.disk))) return false
    }
  }
  return true
}

/** The last zxid in a server's tree; zero for a server that refuses to start. */
const processedBy = ({ peer }: Server): Zxid.Zxid => peer?.processed ?? Zxid.zero

const ackIsSoundIn = (world: World, leader: Position, learner: Position): boolean => {
  const peer = world.servers[leader]?.peer
  const { disk } = world.servers[learner]!
  const place = peer?.learners[learner]
  if (peer === undefined || place === undefined) return true
  if (disk.current < peer.epoch && acknowledges(world, leader, learner)) return false
  if (hasSynced(place) && !Zxid.equal(place.told, Zxid.zero) && !contains(durableOn(disk), place.told)) return false
  // While members change, a learner keeps the role in which it has connected.
  const { ensemble } = world.stage.membersAfter === undefined ? world.stage : peer.settings
  const votes = isVoter(ensemble, idOf(world, learner))
  return channelOf(world, learner, leader).every(
    (packet) => packet._tag !== "ACK" || Zxid.isMarker(packet.zxid) || (votes && contains(durableOn(disk), packet.zxid)),
  )
}

/** I17: a server acknowledges only data that is on its disk, and only voters acknowledge proposals. */
export const ackIsSound = (change: Change): boolean => {
  const { world } = change
  const { servers } = world
  for (let leader = 0; leader < servers.length; leader++) {
    if (servers[leader]!.peer?.role !== "LEADING") continue
    for (let learner = 0; learner < servers.length; learner++)
      if (isOpen(world, leader, learner) && pairChanged(change, leader, learner) && !ackIsSoundIn(world, leader, learner)) return false
  }
  return true
}
