/** Fingerprints of the specification's variables: a sum with a number for each server or link, so that a step changes only a few of them. */
import type { Notification, ServerState, Vote } from "../../../../src/protocol/zookeeper/election/notification.ts"
import { spread } from "../../../engine/explorer/tuples.ts"
import type { FinalVote, Server, World } from "../world/world.ts"

const range = 2 ** 52
const half = 2 ** 32

const highOf = (value: number): number => Math.floor(value / half) | 0

/** Combines two numbers to one of 52 bits, which also depends on their order. */
export const combined = (one: number, other: number): number => {
  const low = spread(Math.imul(one | 0, 0x9e3779b1) + (other | 0))
  const high = spread(Math.imul(highOf(one), 0x85ebca77) + highOf(other) + low)
  return (high & 0xf_ffff) * half + ((low ^ spread(high)) >>> 0)
}

const listed = (numbers: readonly number[]): number => numbers.reduce(combined, 1)

/** Brings a sum or a difference of two fingerprints back into the range of fingerprints. */
const wrapped = (sum: number): number => (sum < 0 ? sum + range : sum < range ? sum : sum - range)

const once = <Value extends object>(calculate: (value: Value) => number): ((value: Value) => number) => {
  const known = new WeakMap<Value, number>()
  return (value) => {
    let number = known.get(value)
    if (number === undefined) known.set(value, (number = calculate(value)))
    return number
  }
}

const stateCode: Readonly<Record<ServerState, number>> = { LOOKING: 1, FOLLOWING: 2, LEADING: 3, OBSERVING: 4 }

const ofZxid = ({ epoch, counter }: Vote["zxid"]): number => epoch * half + counter

const ofVote = once(({ leader, zxid, peerEpoch }: Vote) => listed([leader, ofZxid(zxid), peerEpoch]))

/** The fingerprint of a notification, without version and configuration, which the specification does not model. */
export const ofNotification = once((note: Notification) =>
  listed([stateCode[note.state], note.leader, ofZxid(note.zxid), note.peerEpoch, note.electionEpoch]),
)

const ofNote = (note: Notification | undefined): number => (note === undefined ? 0 : ofNotification(note))

const ofNotes = once((notes: readonly (Notification | undefined)[]) => (notes.length === 0 ? 0 : listed(notes.map(ofNote))))

/** The order of final votes has no meaning. */
const ofFinals = once((votes: readonly FinalVote[]) => votes.reduce((sum, { leader, round }) => wrapped(sum + combined(leader, round)), 0))

/** The entries of a variable, for example one for each server, and the number of an entry. Equal entries have the same number. */
type Variable = { readonly entriesOf: (world: World) => readonly unknown[]; readonly numberOf: (entry: never) => number }

const variable = <Entry>(entriesOf: (world: World) => readonly Entry[], numberOf: (entry: Entry) => number): Variable => ({
  entriesOf,
  numberOf,
})

const ofServers = (numberOf: (server: Server) => number): Variable => variable(({ servers }) => servers, numberOf)

const variables: Readonly<Record<string, Variable>> = {
  epoch: ofServers(({ disk }) => disk.currentEpoch),
  zxid: ofServers(({ disk }) => ofZxid(disk.lastZxid)),
  processed: ofServers(({ disk, peer }) => ofZxid(peer?.processed ?? disk.lastZxid)),
  state: ofServers(({ peer }) => (peer === undefined ? 0 : stateCode[peer.election.state])),
  clock: ofServers(({ peer }) => peer?.election.clock ?? 0),
  vote: ofServers(({ peer }) => (peer === undefined ? 0 : ofVote(peer.election.vote))),
  received: ofServers(({ peer }) => (peer === undefined ? 0 : ofNotes(peer.election.received))),
  outside: ofServers(({ peer }) => (peer === undefined ? 0 : ofNotes(peer.election.outside))),
  waiting: ofServers(({ peer }) => Number(peer?.election.waiting === true)),
  synced: ofServers(({ peer }) => peer?.synced ?? 0),
  entitled: ofServers(({ entitled }) => Number(entitled)),
  finals: ofServers(({ finals }) => ofFinals(finals)),
  wire: variable(({ wires }) => wires, ofNotes),
  last: variable(({ last }) => last, ofNote),
  cut: variable(
    ({ cut }) => [cut],
    (cut) => cut,
  ),
  faults: variable(
    ({ faults }) => [faults],
    ({ crash, cut, loss }) => listed([crash, cut, loss]),
  ),
}

export class Fingerprints {
  readonly #variables: readonly Variable[]
  readonly #entries: (readonly unknown[])[]
  readonly #numbers: readonly number[][]
  /** The fingerprints of the variables in `names`. */
  readonly all: Float64Array

  constructor(names: readonly string[]) {
    this.#variables = names.map((name) => {
      const found = variables[name]
      if (found === undefined) throw new RangeError(`the abstraction does not know the variable ${name} of the specification`)
      return found
    })
    this.#entries = names.map(() => [])
    this.#numbers = names.map(() => [])
    this.all = new Float64Array(names.length)
  }

  /** Switches to another state of the ensemble. Returns the changed variables, as bits. */
  turnTo(world: World): number {
    let changed = 0
    for (let index = 0; index < this.#variables.length; index++) {
      const { entriesOf, numberOf } = this.#variables[index]!
      const [before, after] = [this.#entries[index]!, entriesOf(world)]
      if (before === after) continue
      this.#entries[index] = after
      const numbers = this.#numbers[index]!
      for (let at = 0; at < after.length; at++) {
        // States are never changed in place, so the same object has the same value.
        if (after[at] === before[at]) continue
        const number = numberOf(after[at] as never)
        const [old = 0, now] = [numbers[at], number === 0 ? 0 : combined(at, number)]
        if (old === now) continue
        numbers[at] = now
        this.all[index] = wrapped(this.all[index]! - old + now)
        changed |= 1 << index
      }
    }
    return changed
  }
}
