/**
 * Properties that connect election, Zab and disk in one server, and a property of an ensemble at rest. spec/properties.md explains them.
 */
import { isVoter, meetsEveryQuorum } from "../../../src/base/ensemble.ts"
import * as Zxid from "../../../src/base/zxid.ts"
import { isUnderRepair } from "../../../src/protocol/extensions/repair/state.ts"
import { lastZxidOf } from "../../../src/protocol/zookeeper/zab/state.ts"
import { Cached, type Reader, whole } from "../../engine/explorer/cached.ts"
import type { RowChecks } from "../../engine/explorer/state-space.ts"
import { durableOf } from "../zab/world/world.ts"
import { isDefault, type Server as DefaultServer } from "./default/world.ts"
import { anyRound, clockOf, connectedTo, hasRounds, isBeyondBound, isOpen, mustLeave, positionsOf } from "./events.ts"
import { isLost } from "./loss.ts"
import type { Packing } from "./packing.ts"
import { foreignId } from "./replacements.ts"
import { reachesFairly, readerOf } from "./running.ts"
import type { Position, Server, Stage, World } from "./world.ts"

/**
 * An intact server that looks for a leader votes with exactly the history and the epoch that remain on its disk after a power loss. (I11)
 */
const votesWithItsDisk = ({ peer, disk, loss }: Server): boolean => {
  if (loss !== undefined || isUnderRepair(peer?.repair)) return true
  if (peer?.election.state !== "LOOKING" || !isVoter(peer.election.settings.ensemble, peer.election.settings.self)) return true
  const { zxid, peerEpoch } = peer.election.own
  return Zxid.equal(zxid, lastZxidOf(durableOf(disk))) && peerEpoch === disk.current
}

/** Zab has the role and the leader that the election has decided. A server without a role holds back no snapshot of a leader. */
const hasElectedRole = ({ peer }: Server): boolean => {
  if (peer === undefined) return true
  const { election, zab, held } = peer
  if (zab.role === "LOOKING" && held !== undefined) return false
  if (election.state === "LOOKING" || election.state === "LEADING") return zab.role === election.state
  return zab.role === "FOLLOWING" && zab.leader === election.vote.leader
}

/**
 * The server knows the epochs and the last transaction on its disk, and the number of unfinished tasks, for which it waits before its role
 * ends.
 */
const knowsItsDisk = ({ peer, disk, todo }: Server): boolean =>
  peer === undefined ||
  (peer.zab.acceptedEpoch === disk.accepted &&
    peer.zab.currentEpoch === disk.current &&
    Zxid.equal(peer.zab.lastLogged, lastZxidOf(durableOf(disk))) &&
    peer.unfinishedTasks === todo.length + disk.log.length - disk.flushed)

/** A member of an established epoch answers a newcomer with its leader and this epoch. So the newcomer finds a quorum of equal votes. (L2) */
const answersWithItsEpoch = ({ peer }: Server): boolean => {
  if (peer?.zab.phase !== "BROADCAST") return true
  const { vote, settings } = peer.election
  return vote.peerEpoch === peer.zab.epoch && vote.leader === (peer.zab.role === "LEADING" ? settings.self : peer.zab.leader)
}

/** Properties of single servers, by name. */
export const ofServers = {
  VotesWithItsDisk: votesWithItsDisk,
  HasElectedRole: hasElectedRole,
  KnowsItsDisk: knowsItsDisk,
  AnswersWithItsEpoch: answersWithItsEpoch,
  AssertionsHold: ({ failed }: Server): boolean => failed === undefined,
} as const

const leads = ({ peer }: Server): boolean => peer?.zab.role === "LEADING"
/** An observer under repair serves clients, and returns with a later transaction. */
const isServing = ({ peer, todo, loss, serving }: Server): boolean =>
  peer?.zab.phase === "BROADCAST" &&
  peer.zab.pending.length === 0 &&
  todo.length === 0 &&
  (loss === undefined ? serving !== undefined : serving === "observer")
const acceptedEpochOf = ({ disk }: Server): number => disk.accepted

/**
 * If nothing can happen without a new fault, one server leads an established epoch, and all others follow it. The property does not apply
 * if only the bound prevents another round or epoch. `isExpected` is false for servers that need not follow.
 */
export const servesAtRest = (reader: Reader, stage: Stage, isExpected = (_at: Position): boolean => true): boolean => {
  const { layout, count, maxEpoch } = stage
  const all = Array.from({ length: count }, (_, at) => at)
  const leader = all.find((at) => reader.read(layout.server(at), leads)) ?? -1
  const serves = (at: Position): boolean =>
    reader.read(layout.server(at), isServing) &&
    (at === leader || (reader.read(layout.server(at), connectedTo) === leader && isOpen(reader, stage, leader, at)))
  if (leader >= 0 && all.filter(isExpected).every(serves)) return true
  if (isBeyondBound(reader, stage)) return true
  return all.some(
    (at) =>
      (!hasRounds(stage, reader.read(layout.server(at), clockOf)) && mustLeave(reader, stage, at)) ||
      reader.read(layout.server(at), acceptedEpochOf) >= maxEpoch,
  )
}

const isForeign = ({ identity }: Server): boolean => identity?.id === foreignId

const restoredEpochOf = ({ loss, disk, peer }: Server): number =>
  loss === undefined && peer?.repair === undefined ? 0 : lastZxidOf(disk.log).epoch
const epochWithNodesOf = ({ tree, disk }: Server): number => (tree.length > 0 ? disk.accepted : Number.POSITIVE_INFINITY)

/** True for a backup or a copy from a later epoch than that of the others' nodes. It belongs to another ensemble, so no leader resigns for it. */
const isAhead = (reader: Reader, stage: Stage, at: Position): boolean => {
  const epoch = reader.read(stage.layout.server(at), restoredEpochOf)
  return epoch > 0 && positionsOf(stage).every((other) => other === at || reader.read(stage.layout.server(other), epochWithNodesOf) < epoch)
}

/**
 * A default server need not serve with another ensemble's volume or backup, behind a cut, or while too few servers are intact. After a membership change or a command,
 * progress needs timers that only runs with a clock have.
 */
const servesAsItShould = (reader: Reader, stage: Stage): boolean => {
  if (!isDefault(stage)) return servesAtRest(reader, stage)
  const { layout, ensemble, constants } = stage
  const isOwn = (at: Position): boolean => !reader.read(layout.server(at), isForeign) && !isAhead(reader, stage, at)
  const mayWait = !meetsEveryQuorum(ensemble, (id) => !reader.read(layout.server(id - 1), isLost))
  const needsClock = constants.changes !== undefined || constants.allowance?.Command !== undefined
  return mayWait || needsClock || constants.staysCut === true || servesAtRest(reader, stage, isOwn)
}

const objectionsOf = ({ objection }: DefaultServer): readonly string[] => (objection === undefined ? [] : [objection.property])

/** The names of all properties in this file. */
export const serverProperties: readonly string[] = [...Object.keys(ofServers), "ServesAtRest"]

const none: readonly string[] = []

/** Creates the checks of encoded states for the properties in this file, or for some of them. */
export const serverChecks = ({ stage, store }: Packing, only?: readonly string[]): RowChecks => {
  const { layout, count } = stage
  const positions = Array.from({ length: count }, (_, at) => at)
  const chosen = Object.entries(ofServers).filter(([name]) => only?.includes(name) ?? true)
  const each = positions.map(
    (at) =>
      new Cached(store, (reader) => [
        ...chosen.flatMap(([name, holds]) => (reader.read(layout.server(at), holds) ? [] : [name])),
        ...reader.read(layout.server(at), objectionsOf).filter((name) => only?.includes(name) ?? true),
      ]),
  )
  // A state can be at rest only because the bound forbids the next round or epoch. A livelock would look the same, so the run goes on.
  // ZooKeeper's own peer has one, with a server that has promised a later epoch, so other implementations may have it, too.
  // The fixed order of prompt servers is not fair.
  const fair = isDefault(stage) && { constants: { ...stage.constants, prompt: undefined } }
  const unlimited: Stage = stage.isPlain || stage.hasShortCuts ? stage : { ...stage, ...fair, maxRound: anyRound, maxEpoch: anyRound }
  const rest = new Cached(store, (reader) => {
    if (servesAsItShould(reader, unlimited)) return none
    const parts = Array.from({ length: layout.width }, (_, place) => reader.read(place, whole))
    const serves = (world: World): boolean => servesAsItShould(readerOf(world.parts), unlimited)
    return servesAsItShould(reader, stage) && reachesFairly({ stage: unlimited, parts }, serves) ? none : ["ServesAtRest"]
  })
  /** The properties that servers violate. `changed` has the places of the servers that are checked, as bits. */
  const violated = (changed: number, rows: Int32Array, offset: number): readonly string[] => {
    let names = none
    for (let at = 0; at < count; at++) {
      if ((changed & (1 << layout.server(at))) === 0) continue
      const found = (each[at] as Cached<readonly string[]>).of(rows, offset)
      if (found.length > 0) names = [...new Set([...names, ...found])]
    }
    return names
  }
  return {
    violated: (rows, offset) => violated(-1, rows, offset),
    violatedAfter: violated,
    violatedAtRest: (rows, offset) => ((only?.includes("ServesAtRest") ?? true) ? rest.of(rows, offset) : none),
  }
}
