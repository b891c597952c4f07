/**
 * Calculates the steps from encoded states, called rows. The functions of properties/worlds/elections/world are called only once for each combination of the
 * parts on which a step depends.
 */
import { assert } from "../../../../src/base/assert.ts"
import { applyEvent, type Event } from "../world/step.ts"
import { deliveries, variantsOf, otherEvents } from "../world/enabled.ts"
import type { Server, Wire, World } from "../world/world.ts"
import { Cached, type Lens, type Reader, whole } from "../../../engine/explorer/cached.ts"
import { codeOf } from "./event-code.ts"
import type { Packing, Rest } from "./packing.ts"
import { compareRows, copyRow, type Counter, Counters, type StepOfRows } from "../../../engine/explorer/state-space.ts"
import { doubledArray, Tuples } from "../../../engine/explorer/tuples.ts"

const others = ({ count }: Packing, position: number): readonly number[] =>
  Array.from({ length: count }, (_, other) => other).filter((other) => other !== position)

const outgoing = (packing: Packing, from: number): readonly number[] =>
  others(packing, from).flatMap((to) => [packing.wireAt(from, to), packing.lastAt(from, to)])

const incoming = (packing: Packing, to: number): readonly number[] =>
  others(packing, to).flatMap((from) => [packing.wireAt(from, to), packing.lastAt(from, to)])

const everybody = ({ count }: Packing): readonly number[] => Array.from({ length: count }, (_, position) => position)

const reads = (packing: Packing, event: Event): readonly number[] => {
  switch (event._tag) {
    case "Deliver":
      return [event.to, packing.wireAt(event.from, event.to), ...outgoing(packing, event.to)]
    case "TimerEnds":
      return [event.server, ...outgoing(packing, event.server)]
    // The start of an election calculates `Server.entitled`, which only properties need, from the disks of all servers. A server that
    // joins an epoch reads the disk of its leader, which can be any server.
    case "LeaveLeader":
    case "LeaveOffice":
      return [...everybody(packing), ...outgoing(packing, event.server)]
    case "Establish":
    case "Join":
      return everybody(packing)
    case "Start":
      return [...everybody(packing), ...outgoing(packing, event.server), ...incoming(packing, event.server)]
    case "Crash":
      return [event.server, ...outgoing(packing, event.server), ...incoming(packing, event.server)]
    case "Cut":
    case "Heal":
      return [
        packing.wireAt(event.a, event.b),
        packing.wireAt(event.b, event.a),
        packing.lastAt(event.a, event.b),
        packing.lastAt(event.b, event.a),
      ]
    case "Lose":
      return [packing.wireAt(event.from, event.to)]
  }
}

/**
 * The places that an event reads or writes, without duplicates. The place of the disconnected pairs and the numbers of faults is always
 * included. If two states are equal in these places, and the same servers run in both, the event changes both states in the same way.
 */
const footprint = (packing: Packing, event: Event): Int32Array =>
  Int32Array.from(new Set([...reads(packing, event), packing.rest].filter((place) => place >= 0)))

/**
 * One event, with its effects that are calculated so far. The effect depends only on the case: the combination of the running servers and
 * the parts that the event reads.
 */
export class Transition {
  readonly event: Event
  readonly code: number
  readonly #packing: Packing
  readonly #width: number
  /** The places that the event reads, and may write. */
  readonly #places: Int32Array
  readonly #cases: Tuples
  readonly #key: Int32Array
  /** For each case: the new parts at the places, and the three numbers of `StepOfRows`. */
  #effects = new Int32Array(64)
  /** For each case: the counter of its action. */
  readonly #actions: Counter[] = []
  readonly #counters: Counters

  constructor(packing: Packing, event: Event, counters: Counters) {
    this.event = event
    this.code = codeOf(event)
    this.#packing = packing
    this.#width = packing.store.width
    this.#places = footprint(packing, event)
    this.#cases = new Tuples(this.#places.length + 1)
    this.#key = new Int32Array(this.#places.length + 1)
    this.#counters = counters
  }

  /**
   * Applies the event to a row in which the servers in `up` are running, and returns the counter of its action. If nothing changes, sets
   * `step.changed` to 0, and does not write `next`.
   */
  take(rows: Int32Array, offset: number, up: number, next: Int32Array, base: number, step: StepOfRows): Counter {
    const key = this.#key
    const places = this.#places
    const { length } = places
    for (let i = 0; i < length; i++) key[i] = rows[offset + places[i]!]!
    key[length] = up
    const found = this.#cases.intern(key, 0)
    if (found === this.#actions.length) this.#learn(rows, offset)
    const effects = this.#effects
    const first = found * (length + 3)
    step.low = effects[first + length]!
    step.high = effects[first + length + 1]!
    step.changed = effects[first + length + 2]!
    if (step.changed !== 0) {
      copyRow(this.#width, rows, offset, next, base)
      for (let i = 0; i < length; i++) next[base + places[i]!] = effects[first + i]!
    }
    return this.#actions[found]!
  }

  #learn(rows: Int32Array, offset: number): void {
    const places = this.#places
    const { world, action } = applyEvent(this.#packing.unpack(rows, offset), this.event)
    const after = this.#packing.pack(world)
    for (const [place, part] of after.entries())
      assert(
        part === rows[offset + place] || places.includes(place),
        `${this.event._tag} must not change place ${place}, which is outside its footprint`,
      )
    const step = { low: 0, high: 0, changed: 0 }
    compareRows(this.#packing.store, rows, offset, after, 0, step)
    const first = this.#actions.length * (places.length + 3)
    while (first + places.length + 3 > this.#effects.length) this.#effects = doubledArray(this.#effects)
    this.#effects.set([...places.map((place) => after[place]!), step.low, step.high, step.changed], first)
    this.#actions.push(this.#counters.of(action))
  }
}

/** A link with an undelivered message. The possible events do not depend on its content. */
const used = [undefined] as unknown as Wire
const usedOrEmpty = (wire: Wire): Wire => (wire.length === 0 ? wire : used)

/** The part of a server on which the deliveries depend. */
const receiver = ({ peer }: Server): Server => ({ peer: peer && { election: { waiting: peer.election.waiting } } }) as unknown as Server

/** Lists the possible transitions of a row. */
export class Transitions {
  readonly #packing: Packing
  readonly #known = new Map<number, Transition>()
  /** The number of steps by action of the specification. */
  readonly counters = new Counters()
  readonly #lists: readonly Cached<readonly Transition[]>[]
  /** The running servers of the last row, as bits. */
  up = 0

  constructor(packing: Packing) {
    if (packing.count > 6) throw new RangeError(`an exploration has at most 6 servers, not ${packing.count}`)
    this.#packing = packing
    const { store } = packing
    const listOf = (events: (world: World) => readonly Event[], part: Lens<Server, Server>): Cached<readonly Transition[]> =>
      new Cached(store, (reader) => {
        const world = this.#worldOf(reader, part)
        return events(world).flatMap((event) => variantsOf(world, event).map((variant) => this.#of(variant)))
      })
    this.#lists = [listOf(deliveries, receiver), listOf(otherEvents, whole)]
  }

  /** The possible transitions of a row: first the deliveries, then all others. */
  of(row: Int32Array, offset: number): readonly (readonly Transition[])[] {
    const { store, count } = this.#packing
    this.up = 0
    for (let at = 0; at < count; at++) if ((store.parts[at]!.all[row[offset + at]!] as Server).peer !== undefined) this.up |= 1 << at
    return this.#lists.map((list) => list.of(row, offset))
  }

  /** The state that `reader` reads. A link is read only if the possible events depend on it. */
  #worldOf(reader: Reader, part: Lens<Server, Server>): World {
    const { stage, count, rest } = this.#packing
    const wireOf = (pair: number): Wire => {
      const place = this.#packing.wireAt(Math.floor(pair / count), pair % count)
      return place < 0 ? [] : reader.read(place, usedOrEmpty)
    }
    return {
      stage,
      servers: stage.settings.map((_, at) => reader.read(at, part)),
      wires: new Proxy<readonly Wire[]>([], { get: (_, pair) => wireOf(Number(pair)) }),
      last: [],
      ...reader.read<Rest, Rest>(rest, whole),
    }
  }

  #of(event: Event): Transition {
    const code = codeOf(event)
    const known = this.#known.get(code)
    if (known !== undefined) return known
    const made = new Transition(this.#packing, event, this.counters)
    this.#known.set(code, made)
    return made
  }
}
