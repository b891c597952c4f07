/** Schedules that each lead straight to the situation for which one mechanism exists. The seed chooses the servers, the times and the order of steps. */
import { Random } from "../../../src/base/random.ts"
import { pick } from "../../engine/ensembles.ts"
import { losses } from "../machine/loss.ts"
import {
  type Act,
  acts,
  anyOther,
  block,
  both,
  ending,
  everybody,
  load,
  othersThan,
  pairsOf,
  recovery,
  rest,
  run,
  type Scene,
  starts,
  victimOf,
} from "./acts.ts"
import { type Aim } from "./aims.ts"
import type { Event } from "./events.ts"
import { progressMs } from "./checks/failover.ts"
import { canCommunicate, isIntact, membersOf } from "./predicates.ts"
import { backup, copy, foreignBackup, foreignVolume, standalone } from "../machine/replacements.ts"
import { type Position, serverAt, type World } from "./world.ts"

/** An operator gives one server other files, in an ensemble that works. */
export function* mixUp(present: () => World, seed: number): Generator<Event> {
  const scene = { present, random: new Random(seed) }
  yield* ending(present, seed)
  yield* rest(scene)
  const server = pick(scene.random, everybody(scene))
  yield { _tag: "Replace", server, other: pick(scene.random, [foreignVolume, copy, foreignBackup]) }
  yield* starts(scene)
  yield* run(scene, { ms: 3200 })
  // The foreign history would win this election.
  yield* acts.restart(scene, victimOf(scene, "leader"))
  yield* run(scene, { ms: 1000 })
}

/** An operator adds a voter, and then gives it other files while the leader is down. Only the followers can recognize them. */
export function* mixUpAtNewVoter(present: () => World, seed: number): Generator<Event> {
  const scene = { present, random: new Random(seed) }
  yield* rest(scene)
  const { members } = present().stage.ensemble
  const [leader, server] = [victimOf(scene, "leader"), members.length - 1]
  yield { _tag: "Reconfigure", server: leader, other: 0, members, moves: false }
  const isInterrupted = scene.random.chance(0.5)
  yield* run(scene, { ms: 10, ...(isInterrupted && { stepsMax: scene.random.between(1, 16) }) })
  yield { _tag: "Replace", server, other: pick(scene.random, [foreignVolume, copy, copy, foreignBackup]) }
  if (isInterrupted) for (const at of othersThan(scene, server)) yield* acts.restart(scene, at)
  yield* acts.kill(scene, leader)
  yield { _tag: "Start", server, other: 0 }
  yield* run(scene, { ms: 1000 })
}

/** Too few servers are intact, and one is missing. An operator continues without it, and it returns later. */
export function* shortage(present: () => World, seed: number): Generator<Event> {
  const scene = { present, random: new Random(seed) }
  yield* ending(present, seed)
  const missing = victimOf(scene, "leader")
  const lost = anyOther(scene, missing)
  const lagging = othersThan(scene, missing).filter((at) => at !== lost)
  yield* block(lagging.flatMap((at) => both(missing, at)))
  yield* load(scene, 1)
  yield* run(scene, { ms: 10 })
  yield* pick(scene.random, [acts.kill, acts.isolation])(scene, missing)
  yield { _tag: "LoseDisk", server: lost, other: scene.random.between(0, losses.length - 1) }
  yield { _tag: "Start", server: lost, other: 0 }
  yield* run(scene, { ms: 8000, until: "settled" })
  yield* acts.continue(scene)
  yield* run(scene, { ms: progressMs(present().stage) + 100, until: "available" })
  yield* load(scene, 2)
}

/** A new ensemble gets the data of one server: that of a standalone server, or a backup. The others may have run before. */
export function* migration(present: () => World, seed: number): Generator<Event> {
  const scene = { present, random: new Random(seed) }
  const [server, other] = [pick(scene.random, everybody(scene)), pick(scene.random, [backup, backup, standalone])]
  if (other === backup && scene.random.chance(0.7)) {
    yield* recovery(scene)
    yield* run(scene, { ms: 1100 })
    // Here, the transaction that ends the repair of a late server counts as a node, so the ensemble is not new any more.
    if (everybody(scene).some((at) => serverAt(present(), at).tree.length > 0)) return
    for (const at of everybody(scene)) yield { _tag: "Crash", server: at, other: 0 }
  }
  yield { _tag: "Replace", server, other }
  if (other === backup) return
  for (const at of othersThan(scene, server)) yield { _tag: "Start", server: at, other: 0 }
  const ms = pick(scene.random, [500, 4000, 4000, 8000])
  yield* run(scene, { ms })
  if (ms !== 4000) return
  // The new servers have found the standalone one by now. It restarts as a member, and fails in its first election.
  yield { _tag: "Start", server, other: 0 }
  yield* run(scene, { ms: 500, stepsMax: scene.random.between(0, 40) })
  yield* acts.kill(scene, server)
  yield* run(scene, { ms: 2500 })
}

/** One server misses the first writes of its ensemble. When it returns with its empty tree, another one has foreign files. */
export function* emptyMeetsForeign(present: () => World, seed: number): Generator<Event> {
  const scene = { present, random: new Random(seed) }
  yield* rest(scene)
  const empty = anyOther(scene, victimOf(scene, "leader"))
  yield* acts.kill(scene, empty)
  yield* load(scene, 1)
  yield* run(scene, { ms: 10 })
  yield { _tag: "Replace", server: anyOther(scene, empty), other: pick(scene.random, [foreignVolume, copy, foreignBackup]) }
  yield* starts(scene)
  yield* run(scene, { ms: 1000 })
}

/** One or two servers keep their links, and another one has a fault. Those that count on the faulty one may believe that they reach a quorum. */
export function* falseQuorum(present: () => World, seed: number): Generator<Event> {
  const scene = { present, random: new Random(seed) }
  const { random } = scene
  yield* random.chance(0.5) ? ending(present, seed) : starts(scene)
  const faulty = victimOf(scene, pick(random, ["leader", "any"]))
  const centre = anyOther(scene, faulty)
  // Two of six servers can each reach a quorum without hearing each other.
  const rival = everybody(scene).length > 5 ? pick(random, othersThan(scene, faulty)) : centre
  const stays = (pair: readonly Position[]): boolean =>
    rival === centre
      ? pair.includes(centre) || random.chance(0.4)
      : random.chance(pair.includes(centre) === pair.includes(rival) ? 0.1 : 0.8)
  yield* block(pairsOf(scene).flatMap((pair) => (stays(pair) ? [] : both(...pair))))
  yield* acts[pick<Act>(random, ["hung disk", "lost files", "lost files", "kill", "pause"])](scene, faulty)
  yield* load(scene, 1)
  if (canCommunicate(present())) yield* run(scene, { ms: progressMs(present().stage) + 100, until: "available" })
}

/** Lets the present faults last until a leader works, if one can. */
function* failOver(scene: Scene): Generator<Event> {
  const { present } = scene
  yield* run(scene, canCommunicate(present()) ? { ms: progressMs(present().stage) + 100, until: "available" } : { ms: 1500 })
  yield* load(scene, 1)
}

/** A firewall blocks some election ports, so that a server can learn of the next leader only from its followers. */
export function* blockedPorts(present: () => World, seed: number): Generator<Event> {
  const scene = { present, random: new Random(seed) }
  const { random } = scene
  const isRunning = random.chance(0.7)
  if (isRunning) yield* ending(present, seed)
  yield { _tag: "Mute", links: Array.from({ length: random.between(1, everybody(scene).length - 2) }, () => pick(random, pairsOf(scene))) }
  if (isRunning) yield* acts[pick<Act>(random, ["restart", "kill", "stop", "lost files"])](scene, victimOf(scene, "leader"))
  yield* starts(scene)
  yield* failOver(scene)
  if (random.chance(0.5)) yield* interruption(scene)
  yield* run(scene, { ms: 2500 })
}

/** An operator moves the leader: first at rest, and then while a follower is behind, joins or fails. */
export function* handOvers(present: () => World, seed: number): Generator<Event> {
  const scene = { present, random: new Random(seed) }
  const { random } = scene
  yield* rest(scene)
  yield* load(scene, random.between(0, 2))
  yield* acts["handover"](scene, victimOf(scene, "leader"))
  yield* run(scene, { ms: 100 })
  yield* recovery(scene)
  const leader = victimOf(scene, "leader")
  const follower = anyOther(scene, leader)
  const joins = random.chance(0.4)
  if (joins) {
    yield* acts.restart(scene, follower)
    yield* run(scene, { ms: 1000, until: pick<Aim>(random, ["a promise", "NEWLEADER"]) })
  }
  yield* acts[pick<Act>(random, ["hung disk", "hung disk", "muteness", "heal"])](scene, follower)
  yield* load(scene, 2)
  yield* run(scene, { ms: pick(random, [1, 1, 1000]) })
  if (joins && random.chance(0.5)) {
    yield* acts.heal()
    yield* run(scene, { ms: 300 })
  }
  yield* acts[pick<Act>(random, ["handover", "stop"])](scene, leader)
  yield* run(scene, { ms: 100, until: "a handover", skipped: random.between(0, 1) })
  yield* acts[pick<Act>(random, ["stop", "stop", "handover", "reset", "start"])](scene, pick(random, [leader, leader, follower]))
  yield* run(scene, { ms: pick(random, [100, 700, 3200]) })
}

/** The last writes before the leader leaves are committed while a follower synchronizes, so that it never acknowledges them. */
export function* stopAfterReturn(present: () => World, seed: number): Generator<Event> {
  const scene = { present, random: new Random(seed) }
  const { random } = scene
  yield* ending(present, seed)
  const leader = victimOf(scene, "leader")
  const follower = anyOther(scene, leader)
  yield* acts.restart(scene, follower)
  yield* run(scene, { ms: 1000, until: "NEWLEADER" })
  yield* acts[pick<Act>(random, ["hung disk", "muteness"])](scene, follower)
  yield* load(scene, random.between(1, 2))
  yield* run(scene, { ms: 1 })
  yield* acts.heal()
  yield* run(scene, { ms: 300 })
  yield* acts[pick<Act>(random, ["stop", "stop", "handover"])](scene, leader)
  yield* run(scene, { ms: 700 })
}

/** A fault begins while the servers establish an epoch, and lasts. */
function* interruption(scene: Scene): Generator<Event> {
  const { random } = scene
  const until = pick<Aim>(random, ["a new role", "a new role", "a promise", "NEWLEADER"])
  yield* run(scene, { ms: 3000, until, skipped: random.between(0, 2) })
  const act = pick<Act>(random, ["kill", "restart", "stop", "pause", "hung disk", "isolation", "reset", "lost files", "lost files"])
  yield* acts[act](scene, victimOf(scene, pick(random, ["leader", "actor", "any"])))
  yield* failOver(scene)
}

/** A second fault falls into a failover. */
export function* secondFailure(present: () => World, seed: number): Generator<Event> {
  const scene = { present, random: new Random(seed) }
  yield* ending(present, seed)
  yield* load(scene, scene.random.between(0, 2))
  yield* acts[pick<Act>(scene.random, ["restart", "kill", "stop", "handover"])](scene, victimOf(scene, "leader"))
  yield* interruption(scene)
}

/** Exactly half of the voters lose their files. The others have every write, but need fillers for a quorum. */
function* loseHalf(scene: Scene): Generator<Event> {
  const { random } = scene
  const { length } = everybody(scene)
  const first = random.between(0, length - 1)
  for (let at = first; at < first + length / 2; at++)
    yield { _tag: "LoseDisk", server: at % length, other: random.between(0, losses.length - 1) }
  yield* starts(scene)
}

/** The servers establish an epoch with fillers, and any fault can fall into it. */
export function* halfLost(present: () => World, seed: number): Generator<Event> {
  const scene = { present, random: new Random(seed) }
  yield* ending(present, seed)
  yield* loseHalf(scene)
  if (scene.random.chance(0.5)) yield* interruption(scene)
}

/** An intact server falls behind in such an epoch, so that the fillers could overtake it. */
export function* fillersAhead(present: () => World, seed: number): Generator<Event> {
  const scene = { present, random: new Random(seed) }
  const { random } = scene
  yield* ending(present, seed)
  yield* loseHalf(scene)
  const intact = everybody(scene).filter((at) => isIntact(present(), at))
  yield* run(scene, { ms: 3000, until: pick<Aim>(random, ["a promise", "NEWLEADER", "NEWLEADER", "NEWLEADER"]) })
  const followers = othersThan(scene, victimOf(scene, "leader")).filter((at) => intact.includes(at))
  yield* acts[pick<Act>(random, ["hung disk", "deafness", "pause"])](scene, pick(random, followers))
  yield* run(scene, { ms: 50 })
}

/**
 * A server returns to a leader that cannot commit, and clients send requests before and after that. With healthy disks, a leader has no open
 * proposals at such a time, and a repair ends before the next request.
 */
export function* busyReturn(present: () => World, seed: number): Generator<Event> {
  const scene = { present, random: new Random(seed) }
  const { random } = scene
  yield* ending(present, seed)
  const leader = victimOf(scene, "leader")
  const server = anyOther(scene, leader)
  for (const at of othersThan(scene, pick(random, [leader, server]))) yield* acts["hung disk"](scene, at)
  for (let left = random.between(1, 2); left > 0; left--) {
    yield* load(scene, random.between(0, 3))
    yield* run(scene, { ms: 1 })
    yield* acts[pick<Act>(random, ["lost files", "lost files", "lost files", "power loss", "reset"])](scene, server)
    yield* starts(scene)
    yield* run(scene, { ms: 1200, until: "an established epoch" })
    yield { _tag: "Confirm", server: leader, other: 0 }
    yield* load(scene, pick(random, [0, 0, 1]))
    yield* run(scene, { ms: 1 })
  }
}

/** Asks the leader to remove a voter, or to let all servers vote again. It refuses neither while at least three voters remain. */
function* simpleChange(scene: Scene): Generator<Event> {
  const all = scene.present().stage.ensemble.members
  const removed = membersOf(scene.present()).members.length < all.length ? undefined : pick(scene.random, all)
  yield { _tag: "Reconfigure", server: victimOf(scene, "leader"), other: 0, members: all.filter((one) => one !== removed), moves: false }
}

/**
 * A server is cut off during or after a change of the members, and misses further changes and writes. Its process keeps running, so the next
 * synchronization meets all that it has in memory.
 */
export function* absence(present: () => World, seed: number): Generator<Event> {
  const scene = { present, random: new Random(seed) }
  const { random } = scene
  for (let left = 2; left > 0; left--) {
    yield* ending(present, seed)
    const server = victimOf(scene, pick(random, ["leader", "any"]))
    yield* simpleChange(scene)
    if (random.chance(0.6)) yield* run(scene, { ms: 100 })
    yield* acts.reset(scene, server)
    yield* acts.isolation(scene, server)
    yield* failOver(scene)
    yield* simpleChange(scene)
    yield* load(scene, random.between(0, 6))
    yield* run(scene, { ms: 10 })
  }
}

/** Several changes of the members follow each other without a fault. A request can arrive between the steps of the one before. */
export function* changes(present: () => World, seed: number): Generator<Event> {
  const scene = { present, random: new Random(seed) }
  for (let left = 4; left > 0; left--) {
    yield* ending(present, seed)
    yield* acts.reconfig(scene, victimOf(scene, "leader"))
    if (scene.random.chance(0.3)) {
      yield* run(scene, { ms: 10, until: "a change of members", skipped: scene.random.between(0, 6) })
      yield* acts.reconfig(scene, victimOf(scene, "leader"))
    }
    yield* run(scene, { ms: 10 })
  }
}

/** A fault begins while the servers learn of other members. */
export function* interruptedChange(present: () => World, seed: number): Generator<Event> {
  const scene = { present, random: new Random(seed) }
  const { random } = scene
  yield* ending(present, seed)
  const leader = victimOf(scene, "leader")
  // A leader refuses many random changes, but none that only removes one of four or more voters.
  const removed = pick(random, everybody(scene)) + 1
  const members = membersOf(present()).members.filter(({ id }) => id !== removed)
  yield { _tag: "Reconfigure", server: leader, other: 0, members, moves: false }
  yield* run(scene, { ms: 10, until: "a change of members", skipped: random.between(0, 2) })
  yield* acts[pick<Act>(random, ["restart", "power loss", "reset"])](scene, victimOf(scene, pick(random, ["actor", "leader"])))
}

/** A server loses its files while the servers learn of other members, or the members change during its repair. */
export function* lossDuringChange(present: () => World, seed: number): Generator<Event> {
  const scene = { present, random: new Random(seed) }
  const { random } = scene
  yield* ending(present, seed)
  // With at least three voters before and after the change, the lost one is a minority of both.
  const { members: all } = present().stage.ensemble
  const removed = membersOf(present()).members.length === all.length ? pick(random, all) : undefined
  const members = all.filter((one) => one !== removed)
  function* change(): Generator<Event> {
    yield { _tag: "Reconfigure", server: victimOf(scene, "leader"), other: 0, members, moves: false }
    yield* run(scene, { ms: 10, until: "a change of members", skipped: random.between(0, 6) })
  }
  const changesFirst = random.chance(0.5)
  // A new server needs some time to join as a guest.
  if (removed === undefined && (!changesFirst || random.chance(0.8))) yield* rest(scene)
  if (changesFirst) yield* change()
  yield* acts["lost files"](scene, victimOf(scene, pick(random, ["actor", "any"])))
  yield* run(scene, { ms: 1000, until: pick<Aim>(random, ["a repair", "a snapshot", "NEWLEADER"]) })
  if (!changesFirst) yield* change()
  if (random.chance(0.5)) yield* acts.restart(scene, victimOf(scene, "leader"))
}

/** The faults that servers notice at once, each with the steps that it causes. */
const suddenFaults: readonly (readonly [Act, readonly Aim[]])[] = [
  ["lost proposals", ["a truncation"]],
  ["lost proposals", ["a truncation", "a promise", "NEWLEADER"]],
  ["lost files", ["a repair", "a snapshot"]],
  ["lost files", ["a repair", "a proposal", "an established epoch"]],
  ["power loss", ["the end of a role", "a new role", "a promise", "NEWLEADER"]],
]

/** The leader fails, and the ensemble recovers without waiting for a timeout. A second fault can fall into the recovery. */
export function* suddenFailure(present: () => World, seed: number): Generator<Event> {
  const scene = { present, random: new Random(seed) }
  const { random } = scene
  const [act, caused] = pick(random, suddenFaults)
  yield* recovery(scene)
  if (random.chance(0.3)) yield* load(scene, 1)
  yield* acts[act](scene, victimOf(scene, "leader"))
  if (random.chance(0.6)) return
  yield* starts(scene)
  yield* run(scene, { ms: 600, until: pick(random, caused), skipped: random.between(0, 1), isSlow: random.chance(0.3) })
  yield* acts[pick<Act>(random, ["restart", "power loss", "reset", "lost files"])](
    scene,
    victimOf(scene, pick(random, ["actor", "leader"])),
  )
}
