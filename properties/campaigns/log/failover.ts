/** Builds the situation of a combination, and lets its leader fail. Logs and terms are opaque, so the script only selects messages and timeouts. */
import type { ServerId } from "../../../src/base/ensemble.ts"
import { Random } from "../../../src/base/random.ts"
import type { Script } from "../../engine/walk/scenarios.ts"
import { nextWork } from "../../worlds/log/progress.ts"
import { type Event, isDeclared, kindOf, nameOf, type Packet, reports, serverIn, type World } from "../../worlds/log/world.ts"
import { type Combination, combinationText, type Follower, votesAfter, votesBefore } from "./combinations.ts"
import { calm, type Conditions, drawIn, leaderIn, writerIn } from "./draws.ts"

type Present = () => World

/** The limit of steps in an exchange of messages, and in an election, for each link. */
const stepsMax = 12

/** The limit of timeouts in `until`, for each server, and their number between two requests. */
const rounds = { most: 15, perRequest: 5 }

/** Delivers the messages of the open links, until they are quiet or the goal is reached. */
function* exchange(present: Present, isOpen: (packet: Packet) => boolean, isDone = () => false): Generator<Event> {
  for (let left = stepsMax * present().servers.length ** 2; left > 0 && !isDone(); left--) {
    const event = nextWork({ ...present(), packets: present().packets.filter(isOpen) })
    if (event === undefined) return
    yield event
  }
}

/** Repeats a request without faults. Returns false if it does not reach its goal. */
function* until(present: Present, request: (leader: ServerId) => Event, isDone: () => boolean): Generator<Event, boolean> {
  let asked: ServerId | undefined
  for (let round = 1; round <= rounds.most * present().servers.length; round++) {
    const leader = leaderIn(present())
    // Some protocols elect a leader only for a proposal.
    if (leader !== asked || round % rounds.perRequest === 0) yield request(leader ?? 1)
    asked = leader
    yield* exchange(present, () => true)
    if (isDone()) return true
    yield { _tag: "Elapse", ms: 10_000 }
  }
  return false
}

const breaks = (servers: readonly ServerId[], others: readonly ServerId[]): readonly Event[] =>
  servers.flatMap((server) => others.flatMap((from): readonly Event[] => (from === server ? [] : [{ _tag: "Break", server, from }])))

const sorted = (ids: readonly ServerId[]): readonly ServerId[] => ids.toSorted((one, other) => one - other)

/** Lets a follower begin an election that the leader does not hear of. A write shows that its term has risen. */
function* outdate(present: Present, server: ServerId, leader: ServerId, followers: readonly ServerId[]): Generator<Event> {
  const hasWritten = (): boolean => writerIn(present()) === server
  yield* breaks([server], [leader])
  yield { _tag: "Timeout", server }
  if (hasWritten()) return
  // A pre-vote needs followers that have lost the leader, too.
  for (const other of followers) if (other !== server) yield { _tag: "Timeout", server: other }
  yield* breaks(followers, followers)
  yield { _tag: "Timeout", server }
  yield* exchange(present, ({ from, to }) => (from === server || to === server) && from !== leader && to !== leader, hasWritten)
}

type Deposal = { readonly leader: ServerId; readonly followers: readonly ServerId[]; readonly isUnnoticed: boolean }

/**
 * The others elect a new leader while the present one is cut off with these followers, and its clock stands still. They continue for a moment.
 * Then it hears any kind of their messages first, and the next event aims at it. If it has not noticed, its side gets reads after a new commit,
 * and the messages that the partition has delayed come last.
 */
export function* depose(present: Present, given: Conditions, { leader: server, followers, isUnnoticed }: Deposal): Generator<Event> {
  const first = present()
  const side = [server, ...followers]
  const random = new Random(given.side + 1)
  const frequencies = { ...calm, Elapse: 0, Timeout: 1, Propose: !isUnnoticed && random.chance(0.5) ? 0 : 0.2 }
  const draw = drawIn({ ...given, partition: "sides", side: side.reduce((set, id) => set | (1 << id), 0), aim: 0, frequencies })(first)
  const links = first.servers.length ** 2
  const reads = isUnnoticed && isDeclared(first, "Read")
  for (let [left, more] = [stepsMax * links, random.between(Number(isUnnoticed), 3 * links)]; left > 0 && more > 0; left--) {
    const { leaders } = present()
    const event = draw(random.fraction(), present())
    if (event !== undefined && !(event._tag === "Timeout" && side.includes(event.server))) yield event
    const leader = leaderIn(present())!
    if (reads && present().leaders !== leaders) yield { _tag: "Read", server: leader }
    if (leader !== server && (!isUnnoticed || present().committed.some((value) => value > first.requested))) more--
  }
  if (reads) {
    for (const id of side) yield { _tag: "Read", server: id }
    yield* exchange(present, ({ from, to }) => side.includes(from) && side.includes(to))
  }
  const kinds = new Map(present().packets.flatMap((packet) => (packet.to === server ? [[kindOf(packet.text), packet]] : [])))
  const news = [...kinds.values()][random.between(0, Math.max(0, kinds.size - 1))]
  if (news !== undefined && !isUnnoticed) yield { _tag: "Receive", ...nameOf(present(), news) }
  const event = drawIn({ ...given, partition: "none", aim: 1 })(present())(random.fraction(), { ...present(), changed: server })
  if (event !== undefined) yield event
  for (const packet of isUnnoticed ? present().packets : [])
    if (packet.to === server) yield { _tag: "Receive", ...nameOf(present(), packet) }
  if (random.chance(0.5)) for (const { id: from } of first.servers) yield { _tag: "Break", server, from }
}

/** The leader, and the followers of a combination that meet a condition. */
type Cast = { readonly leader: ServerId; readonly idsOf: (holds: (one: Follower) => boolean) => readonly ServerId[] }

/** Elects a leader, commits a value everywhere, and makes the learners. Returns undefined if the library does not get that far. */
function* establish(present: Present, { followers }: Combination, random: Random): Generator<Event, Cast | undefined> {
  const hasValues = (): boolean => present().servers.every(({ process }) => (process?.delivered.length ?? 0) > 0)
  if (!(yield* until(present, (server) => ({ _tag: "Propose", server }), hasValues))) return undefined
  const leader = leaderIn(present())
  if (leader === undefined) return undefined
  const others = present().servers.flatMap(({ id }) => (id === leader ? [] : id))
  // Some protocols break ties by the ID.
  const offset = random.between(0, others.length - 1)
  const idsOf: Cast["idsOf"] = (holds) => others.filter((_, at) => holds(followers[(at + offset) % others.length]!))
  for (const learner of idsOf((one) => !votesBefore(one))) {
    const voters = present().wanted.filter((id) => id !== learner)
    const isAdopted = (): boolean => voters.every((id) => reports(serverIn(present(), id), voters))
    if (!(yield* until(present, (server) => ({ _tag: "Reconfigure", server, voters }), isAdopted))) return undefined
  }
  return leaderIn(present()) === leader ? { leader, idsOf } : undefined
}

/** Gives the leader its last requests, which only the current followers get. Returns false if it ignores them, or does not get far enough. */
function* lastRequests(present: Present, combination: Combination, { leader, idsOf }: Cast, random: Random): Generator<Event, boolean> {
  const { removesLeader, requests } = combination
  const current = [leader, ...idsOf(({ log }) => log === "current")]
  const voters = sorted([...(removesLeader ? [] : [leader]), ...idsOf(votesAfter)])
  const events: Event[] = [{ _tag: "Propose", server: leader }]
  // A leaving leader may refuse proposals.
  if (voters.join() !== present().wanted.join())
    events.splice(removesLeader ? 1 : random.between(0, 1), 0, { _tag: "Reconfigure", server: leader, voters })
  let isTaken = true
  for (const event of events) {
    yield event
    if (event._tag === "Reconfigure") isTaken = present().effects.length > 0
  }
  const value = present().requested
  const haveValue = (ids: readonly ServerId[]): boolean => ids.every((id) => serverIn(present(), id).process?.delivered.includes(value))
  const isOpen = ({ from, to }: Packet): boolean =>
    current.includes(from) && current.includes(to) && (requests !== "sent" || from === leader)
  const told = requests === "announced" ? idsOf(({ log, role }) => log === "current" && role === "voter") : []
  const hasArrived = (): boolean => requests === "sent" || haveValue([leader, ...told])
  // Some libraries send entries and commits only with a heartbeat.
  if (!present().packets.some(({ from }) => from === leader)) yield { _tag: "Timeout", server: leader }
  for (let left = rounds.perRequest; left > 0; left--) {
    yield* exchange(present, isOpen, () => requests === "committed" && hasArrived())
    if (hasArrived()) return isTaken || reports(serverIn(present(), leader), voters)
    yield { _tag: "Timeout", server: leader }
  }
  return false
}

/** A failover in an ensemble that has just started. */
export const failover = (combination: Combination, given: Conditions): Script<World, Event> =>
  function* (present) {
    const random = new Random(given.side)
    const cast = yield* establish(present, combination, random)
    if (cast === undefined) return
    const { leader, idsOf } = cast
    const [followers, affected] = [idsOf(() => true), idsOf(({ isAffected }) => isAffected)]
    const outdated = idsOf(({ log }) => log === "outdated")
    for (const server of outdated) yield* outdate(present, server, leader, idsOf(votesBefore))
    const isLeading = leaderIn(present()) === leader
    const isBuilt = (yield* lastRequests(present, combination, cast, random)) && isLeading
    // Then a lagging follower needs a snapshot.
    if (random.chance(0.3)) for (const server of [leader, ...idsOf(({ log }) => log === "current")]) yield { _tag: "Compact", server }
    yield* breaks(
      idsOf(({ log }) => log !== "current"),
      [leader, ...followers],
    )
    if (isBuilt) yield { _tag: "Failover", server: leader, combination: combinationText(combination) }
    switch (combination.failure) {
      case "crash":
        yield* breaks([leader], followers)
        for (const server of [leader, ...affected]) yield { _tag: "PowerLoss", server, seed: random.bits() }
        if (random.chance(0.3)) for (const server of followers) yield { _tag: "Timeout", server }
        return
      case "bad link":
        return yield { _tag: "Cut", server: leader, from: affected[0]! }
      default:
        return yield* depose(present, given, { leader, followers: affected, isUnnoticed: combination.failure === "unnoticed partition" })
    }
  }
