/**
 * Invariants of single servers, as code. Each function is equivalent to the formula of the same name in module SyncProperties, and checks only the changed parts of
 * a state. A test compares both. I1 to I18 are the numbers in spec/properties.md.
 */
import * as Zxid from "../../../../src/base/zxid.ts"
import { follows, lastZxidOf, type State } from "../../../../src/protocol/zookeeper/zab/state.ts"
import type { Packet, Txn } from "../../../../src/protocol/zookeeper/zab/packet.ts"
import {
  channelOf,
  hasForeignFiles,
  isOpen,
  leaderOf,
  type Position,
  proposerOf,
  sameTxn,
  type Server,
  type World,
} from "../world/world.ts"
import { type Change, changed, channelChanged, pairChanged } from "./change.ts"
import { contains, durableOn, endsWith, equal, gapless, historyOn, holdsAt, joined, ordered, prefixOf } from "./histories.ts"
import { arrayOf } from "../../../../src/protocol/zookeeper/zab/txn-list.ts"

/** True if a server is in broadcast. (Spec: Serving.) */
export const isServing = (peer: State | undefined): peer is State => peer?.phase === "BROADCAST"

/** The transactions that a server knows to be committed. (Spec: Known, CommittedHistory.) */
export const knownTo = ({ tree, peer }: Server): readonly Txn[] => (peer === undefined ? tree : joined(tree, arrayOf(peer.commitQueue)))

const everyChanged = (change: Change, holds: (server: Server, before: Server | undefined) => boolean): boolean => {
  const { servers } = change.world
  for (let at = 0; at < servers.length; at++) if (changed(change, at) && !holds(servers[at]!, change.before?.servers[at])) return false
  return true
}

/** True if the leader of its epoch has proposed the transaction, or if it existed at the start of the run. */
const wasProposed = ({ initial, stage }: World, txn: Txn): boolean => {
  for (let at = initial.length - 1; at >= 0; at--) {
    const { epoch, leader } = initial[at]!
    if (epoch === txn.zxid.epoch && leader === proposerOf(txn)) return true
  }
  return stage.initialHistory.some((one) => sameTxn(one, txn))
}

/** True if all transactions were proposed. Skips those that were checked in the state before. */
const allProposed = (world: World, history: readonly Txn[], before: readonly Txn[] | undefined): boolean =>
  history === before || history.every((txn, at) => txn === before?.[at] || wasProposed(world, txn))

/** I3: every transaction on a server was proposed by the leader of its epoch, or existed before the run. */
export const integrity = (change: Change): boolean =>
  everyChanged(change, (server, was) => {
    if (hasForeignFiles(server)) return true
    const { tree, disk } = server
    const before = was !== undefined && hasForeignFiles(was) ? undefined : was
    return (
      allProposed(change.world, tree, before?.tree) &&
      (disk === before?.disk || allProposed(change.world, historyOn(disk), before === undefined ? undefined : historyOn(before.disk)))
    )
  })

/** I4: the committed transactions that a server knows are a prefix of one common history. */
export const prefixAgreement = (change: Change): boolean => {
  const { servers, committed } = change.world
  for (let at = 0; at < servers.length; at++) {
    const server = servers[at]!
    if (!isServing(server.peer) || !(change.committed || changed(change, at))) continue
    const { tree, peer } = server
    if (!prefixOf(tree, committed)) return false
    // The queued transactions follow those of the tree.
    for (let i = 0; i < peer.commitQueue.length; i++) if (!holdsAt(committed, tree.length + i, peer.commitQueue.at(i)!)) return false
  }
  return true
}

/** The transactions that a server has delivered or will deliver, in order. */
const deliveredBy = (server: Server): readonly Txn[] => (isServing(server.peer) ? knownTo(server) : server.tree)

/** True if the preceding transaction of the same leader and epoch is earlier in the history. Usually it is at `at - 1`. */
const standsBehindItsOwn = (history: readonly Txn[], at: number): boolean => {
  const txn = history[at]!
  const { zxid } = txn
  if (zxid.counter <= 1) return true
  for (let other = at - 1; other >= 0; other--) {
    const one = history[other]!
    if (proposerOf(one) === proposerOf(txn) && one.zxid.epoch === zxid.epoch && one.zxid.counter === zxid.counter - 1) return true
  }
  return false
}

/** I5: a server that delivers a transaction has delivered all earlier ones of the same leader and epoch. */
export const localPrimaryOrder = (change: Change): boolean =>
  everyChanged(change, (server) => {
    if (!isServing(server.peer)) return true
    const known = knownTo(server)
    for (let at = 0; at < known.length; at++) if (!standsBehindItsOwn(known, at)) return false
    return true
  })

/** I6, first half: a server delivers transactions in the order of their zxids. */
export const globalPrimaryOrder = (change: Change): boolean => everyChanged(change, (server) => ordered(deliveredBy(server)))

/** I9: a leader in broadcast has all committed transactions of earlier epochs. */
export const leaderIsComplete = (change: Change): boolean => {
  const { servers, committed } = change.world
  for (let at = 0; at < servers.length; at++) {
    const { peer, tree } = servers[at]!
    if (peer?.role !== "LEADING" || peer.phase !== "BROADCAST" || !(change.committed || changed(change, at))) continue
    for (let i = 0; i < committed.length; i++) {
      const txn = committed[i]!
      if (txn.zxid.epoch < peer.epoch && !holdsAt(tree, i, txn)) return false
    }
  }
  return true
}

/**
 * I11: the zxid in a server's vote and in its ACKEPOCH is the end of its durable history. There is one exception: a learner that has
 * refused a TRUNC reports zxid 0 when it reconnects, so that the leader sends a snapshot.
 */
export const advertisedIsDurable = (change: Change): boolean => {
  const { world } = change
  const { servers } = world
  for (let at = 0; at < servers.length; at++) {
    const { disk, peer, tree } = servers[at]!
    if (peer?.role === "LOOKING" && changed(change, at)) {
      const { processed } = peer
      if (!(endsWith(durableOn(disk), processed) && endsWith(historyOn(disk), processed) && endsWith(tree, processed))) return false
    }
    const leader = leaderOf(world, at)
    if (leader === undefined || !pairChanged(change, leader, at) || !isOpen(world, leader, at)) continue
    for (const packet of channelOf(world, at, leader)) {
      if (packet._tag !== "ACKEPOCH" || endsWith(durableOn(disk), packet.lastZxid)) continue
      const asksForSnapshot = packet.epoch === -1 && Zxid.equal(packet.lastZxid, Zxid.zero) && peer?.barred === peer?.epoch
      if (!asksForSnapshot) return false
    }
  }
  return true
}

/** I12: while a server looks for a leader, its tree equals the history on its disk. */
export const recoveryIsPrefixInMemory = (change: Change): boolean =>
  everyChanged(change, ({ disk, peer, tree }) => peer?.role !== "LOOKING" || equal(tree, historyOn(disk)))

const isWhole = (history: readonly Txn[]): boolean => gapless(history) && (history[0] === undefined || follows(Zxid.zero, history[0].zxid))

/** True if the recent commits (`window`) are the end of the history that consists of `tree` and, after it, `queue`. */
const isEndOf = (window: readonly Txn[], tree: readonly Txn[], queue: readonly Txn[]): boolean => {
  const first = tree.length + queue.length - window.length
  return first >= 0 && window.every((txn, at) => holdsAt(first + at < tree.length ? tree : queue, placeIn(tree, first + at), txn))
}

const placeIn = (tree: readonly Txn[], at: number): number => (at < tree.length ? at : at - tree.length)

const none: readonly Txn[] = []

/**
 * I13: no transaction is missing within a history, a tree, or the recent commits. The recent commits are the end of the tree, or, on a
 * leader, the end of the tree and its commit queue.
 */
export const noGaps = (change: Change): boolean =>
  everyChanged(change, ({ disk, tree, peer }, before) => {
    if (disk !== before?.disk && !isWhole(historyOn(disk))) return false
    if (tree !== before?.tree && !gapless(tree)) return false
    if (peer === undefined) return true
    if (peer.window !== before?.peer?.window && !gapless(arrayOf(peer.window))) return false
    return isEndOf(arrayOf(peer.window), tree, peer.role === "LEADING" ? arrayOf(peer.commitQueue) : none)
  })

/**
 * I14: no server refuses to start. The formula also checks all disks that a power loss could leave. This function does not check them,
 * because only a mutant can refuse to start with such a disk.
 */
export const restartable = (change: Change): boolean => everyChanged(change, ({ peer }) => peer !== undefined)

/** A truncation never removes transactions of the snapshot. */
export const truncationIsPossible = (change: Change): boolean =>
  everyChanged(change, ({ disk, todo: [task] }) => task?._tag !== "Truncate" || Zxid.compare(task.zxid, lastZxidOf(disk.snap)) >= 0)

/** The parts of TypeOK that the compiler does not check. */
export const typeOK = (change: Change): boolean =>
  everyChanged(
    change,
    ({ disk, peer }) =>
      disk.accepted >= 0 &&
      disk.current >= 0 &&
      disk.flushed >= 0 &&
      disk.flushed <= disk.log.length &&
      (peer === undefined || peer.window.length <= change.world.stage.windowSize),
  )

/** The last zxid of the history that a learner has received, even if the log thread has not processed all of it yet. (Spec: Heard.) */
const heardBy = ({ peer, todo }: Server): Zxid.Zxid => {
  const last = peer?.pending.at(-1) ?? peer?.commitQueue.at(-1)
  if (last !== undefined) return last.zxid
  const cut = todo.findLast(({ _tag }) => _tag === "Truncate" || _tag === "InstallSnapshot")
  return cut?._tag === "Truncate" || cut?._tag === "InstallSnapshot" ? cut.zxid : (peer?.processed ?? Zxid.zero)
}

const legalToLearner = (server: Server, packet: Packet): boolean => {
  switch (packet._tag) {
    case "COMMIT": {
      const [first] = server.peer?.pending ?? []
      return first !== undefined && Zxid.equal(first.zxid, packet.zxid)
    }
    case "TRUNC":
      return Zxid.equal(packet.zxid, Zxid.zero) || contains(historyOn(server.disk), packet.zxid) || hasForeignFiles(server)
    case "PROPOSAL":
    case "INFORM":
      return follows(heardBy(server), packet.txn.zxid)
    default:
      return true
  }
}

const legalToLeader = (world: World, leader: Position, learner: Position): boolean => {
  const peer = world.servers[leader]?.peer
  const [packet] = channelOf(world, learner, leader)
  if (peer?.role !== "LEADING" || packet?._tag !== "ACK") return true
  const { zxid } = packet
  switch (peer.learners[learner]?.progress) {
    case "SYNCING":
      return zxid.epoch === peer.epoch && Zxid.isMarker(zxid)
    case "SYNCED":
    case "SERVING":
      if (zxid.epoch !== peer.epoch) return false
      return (
        Zxid.isMarker(zxid) ||
        [arrayOf(peer.pending), arrayOf(peer.commitQueue), world.servers[leader]!.tree].some((some) => contains(some, zxid))
      )
    default:
      return true
  }
}

/** I18: the receiver of a packet is in a state that allows this packet. */
export const packetsAreLegal = (change: Change): boolean => {
  const { world } = change
  const { count } = world.stage
  for (let at = 0; at < count; at++) {
    const server = world.servers[at]!
    const leader = leaderOf(world, at)
    if (leader !== undefined && (changed(change, at) || channelChanged(change, leader, at))) {
      const [packet] = channelOf(world, leader, at)
      if (packet !== undefined && !legalToLearner(server, packet)) return false
    }
    if (server.peer?.role !== "LEADING") continue
    for (let learner = 0; learner < count; learner++)
      if ((changed(change, at) || channelChanged(change, learner, at)) && !legalToLeader(world, at, learner)) return false
  }
  return true
}
