/** The steps that servers can take now, and the next time at which one becomes possible. */
import { awaitsDisk, isWithdrawn } from "../../../src/protocol/zookeeper/peer/roles.ts"
import type { LearnerState, State as Zab } from "../../../src/protocol/zookeeper/zab/state.ts"
import { accepts, connectedTo, connectingTo } from "../machine/events.ts"
import { partOf, type Server } from "../machine/world.ts"
import type { Due } from "./events.ts"
import {
  arrives,
  connectMs,
  has,
  heartbeatsPlace,
  isApache,
  isLinked,
  isMuted,
  type Link,
  type Position,
  type Process,
  processAt,
  serverAt,
  type Surroundings,
  surroundingsOf,
  type World,
} from "./world.ts"

/** The time for which a learner repeats refused connections, and for which a server that does not lead yet lets it wait. */
const refusedMs = 2000
const callerWaitMs = 1000

const learnerIn = ({ learners, settings }: Zab, at: Position): LearnerState | undefined => {
  const position = settings.ensemble.positions.get(at + 1)
  return position === undefined ? undefined : learners[position]
}

const serves = ({ peer }: Server, learner: Position): boolean =>
  peer?.zab.role === "LEADING" && !isWithdrawn(peer) && learnerIn(peer.zab, learner) !== undefined

/** True if both ends of a connection of the quorum port are open. */
export const isConnected = (world: World, leader: Position, learner: Position): boolean =>
  serves(serverAt(world, leader), learner) && connectedTo(serverAt(world, learner)) === leader && !processAt(world, learner).hasClosed

/** True if a leader has sent UPTODATE to a learner, or the learner has read it. From then on, `syncLimit` limits their silence. */
const isUpToDate = ({ peer }: Server, other: Position): boolean =>
  peer?.zab.role === "LEADING" ? learnerIn(peer.zab, other)?.progress === "SERVING" : peer?.zab.phase === "BROADCAST"

/** The time for which a learner waits for a server that does not accept it. */
const acceptanceMs = (world: World, learner: Position, leader: Position): number => {
  const surroundings = surroundingsOf(world)
  const { peer } = serverAt(world, leader)
  if (!isLinked(surroundings, learner, leader) || has(surroundings.paused, leader)) return world.stage.role.initLimitMs
  if (peer === undefined) return refusedMs
  const hasChosenAnother = isApache(world.stage, leader) || processAt(world, leader).roleSinceMs >= processAt(world, learner).roleSinceMs
  return peer.zab.role === "FOLLOWING" && hasChosenAnother ? 0 : callerWaitMs
}

/** The steps that are due in a state. */
export class Agenda {
  readonly steps: Due[] = []
  /** True if a timer is among the steps. The clock then cannot advance. */
  hasTimer = false
  /** The time at which the next timer ends. */
  nextMs = Number.POSITIVE_INFINITY
  readonly #world: World
  readonly #surroundings: Surroundings

  constructor(world: World) {
    this.#world = world
    this.#surroundings = surroundingsOf(world)
    for (let at = 0; at < world.stage.count; at++) this.#ofServer(at, serverAt(world, at), processAt(world, at))
  }

  #add(_tag: Due["_tag"], server: Position, other = 0): void {
    this.steps.push({ _tag, server, other })
  }

  #addAt(atMs: number, _tag: Due["_tag"], server: Position, other: number): void {
    if (atMs > this.#surroundings.nowMs) return void (this.nextMs = Math.min(this.nextMs, atMs))
    this.hasTimer = true
    this.#add(_tag, server, other)
  }

  #ofServer(at: Position, server: Server, process: Process): void {
    const { peer, disk, todo } = server
    const { deadlines, end, links } = process
    if (process.restarts) this.#add("Restart", at)
    if (peer === undefined || has(this.#surroundings.paused, at)) return
    if (end === "ready" || end === "anew") return this.#add("Exit", at)
    for (let alarm = 0; alarm < deadlines.length; alarm++) this.#addAt(deadlines[alarm]!, "Alarm", at, alarm)
    if (!has(this.#surroundings.hung, at)) {
      const isFlushed = disk.flushed === disk.log.length
      if (todo.length > 0 && (isFlushed || todo[0]!._tag === "Append")) this.#add("Disk", at)
      if (!isFlushed) this.#add("Flush", at)
    }
    for (let other = 0; other < links.length; other++) this.#ofElectionPort(at, other, links[other]!)
    if (awaitsDisk(peer)) return
    for (let other = 0; other < links.length; other++) if (serves(server, other)) this.#ofConnection(at, other, true)
    if (peer.zab.role === "FOLLOWING" && !process.hasClosed) this.#ofLearner(at, server)
  }

  #reaches(at: Position, other: Position): boolean {
    return isLinked(this.#surroundings, at, other) && !has(this.#surroundings.paused, other)
  }

  #ofElectionPort(at: Position, other: Position, { state, dialedMs }: Link): void {
    const world = this.#world
    const isOpen = !isMuted(this.#surroundings, at, other)
    if (state === "dialing") {
      if (isOpen && this.#reaches(at, other)) this.#add("Dial", at, other)
      else this.#addAt(dialedMs + connectMs, "Dial", at, other)
    } else if (state !== "closed" && isOpen && arrives(this.#surroundings, other, at)) {
      if (partOf(world, world.stage.layout.wire(other, at)) !== undefined) this.#add("Notify", at, other)
      else if (partOf(world, heartbeatsPlace(world.stage, other, at)).length > 0) this.#add("Heartbeat", at, other)
      else if (state === "reset") this.#add("HangUp", at, other)
    }
  }

  #ofConnection(at: Position, other: Position, leads: boolean): void {
    const world = this.#world
    const { layout, role } = world.stage
    const [end, which] = leads ? (["LoseLearner", other] as const) : (["LeaderLost", 0] as const)
    if (arrives(this.#surroundings, other, at)) {
      if (partOf(world, layout.channel(other, at)).length > 0) return this.#add("Deliver", at, other)
      if (!(leads ? isConnected(world, at, other) : isConnected(world, other, at))) return this.#add(end, at, which)
      if (leads && serverAt(world, other).isRequesting === true) return this.#add("Request", at, other)
    }
    const limitMs = isUpToDate(serverAt(world, at), other) ? role.syncLimitMs : role.initLimitMs
    this.#addAt(processAt(world, at).heardMs[other]! + limitMs, end, at, which)
  }

  #ofLearner(at: Position, server: Server): void {
    const world = this.#world
    const [connected, wanted] = [connectedTo(server), connectingTo(server)]
    if (connected >= 0) this.#ofConnection(at, connected, false)
    else if (wanted < 0) return
    else if (accepts(serverAt(world, wanted)) && this.#reaches(at, wanted)) this.#add("Connect", wanted, at)
    else this.#addAt(processAt(world, at).roleSinceMs + acceptanceMs(world, at, wanted), "LeaderLost", at, 0)
  }
}
