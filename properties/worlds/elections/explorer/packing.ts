/**
 * Encodes states as short rows of numbers. A row has one place for each server, for each link, for the last message of each link if it is
 * recorded, and for the rest of the state.
 */
import type { Notification } from "../../../../src/protocol/zookeeper/election/notification.ts"
import { Store } from "../../../engine/explorer/cached.ts"
import { contentOf, Parts } from "../../../engine/explorer/parts.ts"
import type { Server, Stage, Wire, World } from "../world/world.ts"

const noWire: Wire = []

/** The part of a state that does not belong to a server or a link. */
export type Rest = Pick<World, "cut" | "faults">

/**
 * A server as text. The interval at which it repeats its vote is left out, because no step of an exploration depends on it. The order of the
 * final votes has no meaning.
 */
const serverText = (server: Server): string => {
  const { peer, finals } = server
  const election = peer && { ...peer.election, notificationIntervalMs: 0 }
  return contentOf({ ...server, peer: peer && { ...peer, election }, finals: finals.map(contentOf).sort() })
}

/** The parts of the states of one exploration, by kind. */
export const partsOfElection = () => ({
  servers: new Parts(serverText),
  wires: new Parts<Wire>(contentOf, []),
  notes: new Parts<Notification | undefined>(contentOf, undefined),
  rests: new Parts<Rest>(),
})

/** Assigns the places of a row, and converts states to rows and back. */
export class Packing {
  readonly stage: Stage
  readonly count: number
  readonly rest: number
  readonly store: Store
  readonly #linkCount: number

  constructor(stage: Stage) {
    const { count, remembersLast } = stage
    this.stage = stage
    this.count = count
    this.#linkCount = count * (count - 1)
    this.rest = count + this.#linkCount * (remembersLast ? 2 : 1)
    const { servers, wires, notes, rests } = partsOfElection()
    const ofPlace = (place: number): unknown =>
      place < count ? servers : place < count + this.#linkCount ? wires : place < this.rest ? notes : rests
    this.store = new Store(Array.from({ length: this.rest + 1 }, (_, place) => ofPlace(place) as Parts<unknown>))
  }

  /** The place of the link from one server to another, or -1 if both are the same. */
  wireAt(from: number, to: number): number {
    return from === to ? -1 : this.count + from * (this.count - 1) + (to < from ? to : to - 1)
  }

  /** The place of the last message from one server to another, or -1 if last messages are not recorded, or if both are the same. */
  lastAt(from: number, to: number): number {
    return this.stage.remembersLast && from !== to ? this.wireAt(from, to) + this.#linkCount : -1
  }

  /** For each pair of servers, the part that `partAt` returns for its place; `none` if the pair has no place. */
  ofPairs<T>(kind: "wireAt" | "lastAt", partAt: (place: number) => unknown, none: T): readonly T[] {
    return Array.from({ length: this.count ** 2 }, (_, pair) => {
      const place = this[kind](Math.floor(pair / this.count), pair % this.count)
      return place < 0 ? none : (partAt(place) as T)
    })
  }

  /** Encodes a state. */
  pack({ servers, wires, last, cut, faults }: World): Int32Array {
    const ofLinks = <T>(all: readonly T[]): readonly T[] => all.filter((_, pair) => pair % (this.count + 1) !== 0)
    return this.store.pack([...servers, ...ofLinks(wires), ...(this.stage.remembersLast ? ofLinks(last) : []), { cut, faults }])
  }

  /** Decodes a state. */
  unpack(row: Int32Array, offset: number): World {
    const parts = this.store.unpack(row, offset)
    const partAt = (place: number): unknown => parts[place]
    return {
      stage: this.stage,
      servers: parts.slice(0, this.count) as readonly Server[],
      wires: this.ofPairs<Wire>("wireAt", partAt, noWire),
      last: this.ofPairs<World["last"][number]>("lastAt", partAt, undefined),
      ...(parts[this.rest] as Rest),
    }
  }
}
