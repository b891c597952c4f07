/** The conditions for events between two elections: connected followers, the establishment of an epoch, joining, and the end of roles. (Spec: module Terms.) */
import * as Zxid from "../../../../src/base/zxid.ts"
import type { Disk } from "./quorum-peer.ts"
import { isQuorum } from "../../../../src/base/ensemble.ts"
import { connected, type Position, type World } from "./world.ts"

/** A set of servers, with one bit for each position. */
export type Bits = number

export const has = (bits: Bits, position: Position): boolean => (bits & (1 << position)) !== 0

const atLeast = (a: Disk, b: Disk): boolean =>
  a.currentEpoch > b.currentEpoch || (a.currentEpoch === b.currentEpoch && Zxid.compare(a.lastZxid, b.lastZxid) >= 0)

/** True if there is a quorum in which no server has a newer durable history than this one. (Spec: MaximalInSomeQuorum.) */
export const maximalInSomeQuorum = ({ stage: { ensemble }, servers }: World, server: Position): boolean => {
  const { role, weight } = ensemble.members[server]!
  return role === "participant" && weight > 0 && isQuorum(ensemble, (other) => atLeast(servers[server]!.disk, servers[other]!.disk))
}

/** The position of the leader that a running server has voted for. */
export const leaderOf = ({ stage, servers }: World, server: Position): Position | undefined => {
  const peer = servers[server]?.peer
  return peer === undefined ? undefined : stage.ensemble.positions.get(peer.election.vote.leader)
}

export const leads = ({ servers }: World, server: Position): boolean => servers[server]?.peer?.election.state === "LEADING"

const syncedOf = ({ servers }: World, server: Position): number => servers[server]?.peer?.synced ?? 0

const follows = ({ servers }: World, server: Position): boolean => {
  const state = servers[server]?.peer?.election.state
  return state === "FOLLOWING" || state === "OBSERVING"
}

/** True if `follower` follows `leader`, is connected to it, and has not joined an earlier epoch of this leader. (Spec: InTouch.) */
const inTouch = (world: World, leader: Position, follower: Position): boolean => {
  if (!follows(world, follower) || leaderOf(world, follower) !== leader || !connected(world, follower, leader)) return false
  const synced = syncedOf(world, follower)
  return synced === 0 || synced === syncedOf(world, leader)
}

/** The connected followers that the leader accepts. At first, it refuses histories ahead of its own. (Spec: Acceptable.) */
export const acceptable = (world: World, leader: Position): Bits => {
  let bits = 0
  const { stage, servers } = world
  for (let follower = 0; follower < stage.count; follower++)
    if (inTouch(world, leader, follower) && (syncedOf(world, leader) !== 0 || atLeast(servers[leader]!.disk, servers[follower]!.disk)))
      bits |= 1 << follower
  return bits
}

const suffices = ({ stage }: World, bits: Bits): boolean => stage.rules.election.suffices(stage.ensemble, (position) => has(bits, position))

/** The epoch that these members establish: one more than the greatest accepted epoch. */
export const nextEpoch = ({ servers }: World, members: Bits): number =>
  1 + servers.reduce((top, { disk }, position) => (has(members, position) ? Math.max(top, disk.acceptedEpoch) : top), 0)

/** True if a leader and these followers can establish an epoch. (Spec: Establish.) */
export const mayEstablish = (world: World, leader: Position, followers: Bits): boolean => {
  const members = followers | (1 << leader)
  return (
    leads(world, leader) &&
    syncedOf(world, leader) === 0 &&
    (followers & ~acceptable(world, leader)) === 0 &&
    suffices(world, members) &&
    nextEpoch(world, members) <= world.stage.maxEpoch
  )
}

/** True if a server can join the epoch that its leader has established. (Spec: Join.) */
export const mayJoin = (world: World, follower: Position): boolean => {
  const leader = leaderOf(world, follower)
  return (
    leader !== undefined &&
    inTouch(world, leader, follower) &&
    leads(world, leader) &&
    syncedOf(world, leader) !== 0 &&
    syncedOf(world, follower) === 0 &&
    (world.servers[follower]?.disk.acceptedEpoch ?? 0) <= syncedOf(world, leader)
  )
}

/** True if a follower has a reason to leave its leader. (Spec: LostLeader.) */
export const lostLeader = (world: World, follower: Position): boolean => {
  if (!follows(world, follower)) return false
  const leader = leaderOf(world, follower)
  if (leader === undefined || !leads(world, leader) || !has(acceptable(world, leader), follower)) return true
  const synced = syncedOf(world, leader)
  return synced !== 0 && (world.servers[follower]?.disk.acceptedEpoch ?? 0) > synced
}

/** True if a leader has too few followers. (Spec: LostQuorum.) */
export const lostQuorum = (world: World, leader: Position): boolean =>
  leads(world, leader) && !suffices(world, acceptable(world, leader) | (1 << leader))
