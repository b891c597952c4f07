/**
 * Encodes states of Zab as rows of numbers: one for each server and channel, one for `rest`, and one for `ghosts`. A step reads only the parts
 * that matter, so that the search can reuse its result.
 */
import type { Packet } from "../../../../src/protocol/zookeeper/zab/packet.ts"
import { type Place, Store, whole } from "../../../engine/explorer/cached.ts"
import { contentOf, Parts } from "../../../engine/explorer/parts.ts"
import { noFaults, type Position, type Server, type Stage, type World } from "../world/world.ts"
import type { State } from "../../../../src/protocol/zookeeper/zab/state.ts"
import type { Step } from "../../../engine/explorer/drafts.ts"
import { placesOf } from "../report/words.ts"
import { type Event, applyEvent } from "../world/step.ts"

/** Counts the steps in which a learner applies a transaction. Without one, the invariants about trees say nothing about learners. */
export const learnerApplies = "ApplyAsLearner"

/** Counts the steps in which this server completes its synchronization. */
export const joins = (id: number): string => `JoinAsServer${id}`

/** The unread packets from one server to another, the oldest first. */
type Channel = readonly Packet[]

type Rest = Pick<World, "cut" | "faults">

/** Values that no step reads, but properties need. */
type Ghosts = Pick<World, "initial" | "committed">

/** The parts of the states of one exploration, by kind. */
export const partsOfZab = () => ({
  // The search expects that the empty channel has the number 0.
  channels: new Parts<Channel>(contentOf, []),
  servers: new Parts<Server>(),
  rests: new Parts<Rest>(),
  ghosts: new Parts<Ghosts>(),
})

export class Packing {
  readonly stage: Stage
  readonly count: number
  readonly rest: Place<Rest>
  readonly ghosts: Place<Ghosts>
  readonly store: Store

  constructor(stage: Stage, { servers, channels, rests, ghosts } = partsOfZab()) {
    const { count } = stage
    this.stage = stage
    this.count = count
    this.rest = count * count
    this.ghosts = this.rest + 1
    if (count > 5) throw new RangeError(`an exploration of Zab has at most 5 servers, not ${count}`)
    const ofPlace = (place: number): unknown =>
      place < count ? servers : place < this.rest ? channels : place === this.rest ? rests : ghosts
    this.store = new Store(Array.from({ length: this.rest + 2 }, (_, place) => ofPlace(place) as Parts<unknown>))
  }

  server(position: Position): Place<Server> {
    return position
  }

  channelAt(from: Position, to: Position): Place<Channel> {
    return this.count + from * (this.count - 1) + (to < from ? to : to - 1)
  }

  /** The state that consists of the parts that these functions return. */
  worldOf(server: (at: Position) => Server, channel: (from: Position, to: Position) => Channel, rest: Rest, ghosts: Ghosts): World {
    const positions = this.stage.settings.map((_, position) => position)
    return {
      stage: this.stage,
      servers: positions.map(server),
      channels: positions.flatMap((from) => positions.map((to) => (from === to ? [] : channel(from, to)))),
      ...rest,
      ...ghosts,
    }
  }

  pack({ servers, channels, cut, faults, initial, committed }: World): Int32Array {
    const others = channels.filter((_, pair) => pair % (this.count + 1) !== 0)
    const parts = [...servers, ...others, { cut, faults }, { initial, committed }]
    return this.store.pack(parts)
  }

  unpack(row: Int32Array, offset: number): World {
    const part = <P>(place: Place<P>): P => this.store.parts[place]!.part(row[offset + place]!) as P
    return this.worldOf(part, (from, to) => part(this.channelAt(from, to)), part(this.rest), part(this.ghosts))
  }
}

const noGhosts: Ghosts = { initial: [], committed: [] }

const headOf = (channel: Channel): Channel => channel.slice(0, 1)

const withoutFaults = ({ cut }: Rest): Rest => ({ cut, faults: noFaults })

/** The events that change the disconnected pairs or the numbers of faults. */
const changesRest: ReadonlySet<Event["_tag"]> = new Set(["Propose", "LeaveLeader", "LeaveOffice", "Crash", "PowerLoss", "Cut", "Heal"])

/** Of servers that do not take the step, only their connection with the server that takes it matters. */
const unconnected = { peer: undefined } as Server

const connectionWith =
  (id: number, own: Position) =>
  ({ peer }: Server): Server => {
    const isLearner = peer?.role === "FOLLOWING" && peer.leader === id
    if (peer === undefined || !(isLearner || peer.learners[own] !== undefined)) return unconnected
    const learners = peer.learners.map((learner, at) => at === own && learner !== undefined)
    return {
      peer: { role: peer.role, leader: isLearner ? id : 0, learners: learners.map((is) => is || undefined) as unknown } as State,
    } as Server
  }

/** Returns a function that creates the step of an event. */
export const stepOf = (packing: Packing): ((event: Event) => Step) => {
  const { ensemble, count } = packing.stage
  const connections = ensemble.members.map(({ id }, own) => connectionWith(id, own))
  return (event) => {
    /** The server that takes the step; -1 for events of the network. */
    const own = "a" in event ? -1 : placesOf(event)[0]!
    const isWhole = (at: Position): boolean => at === own || (event._tag === "Follow" && at === event.leader)
    return (draft) => {
      const serverOf = (at: Position): Server =>
        own < 0 ? unconnected : draft.read(packing.server(at), isWhole(at) ? whole : connections[own]!)
      const peer = own < 0 ? undefined : serverOf(own).peer
      const sender =
        event._tag === "Deliver" ? event.from : event._tag === "LeaveLeader" ? ensemble.positions.get(peer?.leader ?? 0) : undefined
      const before = packing.worldOf(
        serverOf,
        (from, to) => (to === own && from === sender ? draft.read(packing.channelAt(from, to), headOf) : []),
        draft.read(packing.rest, changesRest.has(event._tag) ? whole : withoutFaults),
        // Only leaders establish epochs and commit transactions.
        peer?.role === "LEADING" ? draft.read(packing.ghosts, whole) : noGhosts,
      )
      const { world, action, outputs } = applyEvent(before, event)
      if (action === "Ignore") return undefined
      for (const [at, server] of world.servers.entries()) if (server !== before.servers[at]) draft.write(packing.server(at), server)
      const { cut, faults, initial, committed } = world
      if (changesRest.has(event._tag)) draft.write(packing.rest, { cut, faults })
      if (initial !== before.initial || committed !== before.committed) draft.write(packing.ghosts, { initial, committed })
      const isTaken = event._tag === "Deliver" && !outputs.some(({ _tag }) => _tag === "Close")
      for (const [pair, packets] of world.channels.entries()) {
        const [from, to] = [Math.floor(pair / count), pair % count]
        if (from === to || packets === before.channels[pair]) continue
        const place = packing.channelAt(from, to)
        if (isTaken && from === sender && to === own) draft.removeFirst(place)
        else if (packets.length === 0 || event._tag === "Follow") draft.write(place, packets)
        else draft.append(place, packets)
      }
      const isApplied = world.servers[own]?.peer?.role === "FOLLOWING" && outputs.some(({ _tag }) => _tag === "Deliver")
      const { id } = ensemble.members[own]!
      const marks = [...(isApplied ? [learnerApplies] : []), ...(action === "HearUptodate" ? [joins(id)] : [])]
      return [action, ...marks].join("+")
    }
  }
}
