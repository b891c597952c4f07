/** The possible events in a state of server state machines. */
import { type Ensemble, isQuorum, isQuorumOf } from "../../../src/base/ensemble.ts"
import { isUnderRepair } from "../../../src/protocol/extensions/repair/state.ts"
import { ignores } from "../../../src/protocol/extensions/repair/votes.ts"
import { awaitsDisk, isWithdrawn } from "../../../src/protocol/zookeeper/peer/roles.ts"
import { isSynchronized } from "../../../src/protocol/zookeeper/zab/state.ts"
import { type Reader, whole } from "../../engine/explorer/cached.ts"
import { pairBit } from "../zab/world/world.ts"
import { hasIntactQuorum, limitOfRepair, losses } from "./loss.ts"
import { atOnceBit, otherTimers, type Position, type Rest, type Server, type Stage, timerBits } from "./world.ts"

/** The kinds of events. In the comments, `server` and `other` are the fields of the event. */
export const tags = [
  /** `server` reads the oldest packet of `other` on the quorum port. */
  "Deliver",
  /** `server` receives the notification of `other`. */
  "Notify",
  /**
   * The timer of the election ends, or that of the role: the pause of a learner that has lost its leader is over, or its role is stable. If
   * `other` is above 0, one of `otherTimers` ends.
   */
  "TimerEnds",
  /** The leader `server` accepts the connection of the learner `other`. */
  "Connect",
  /** The leader `server` notices that the connection of the learner `other` has ended. */
  "LoseLearner",
  /**
   * The connection of the learner `server` ends: it has lost the leader, or, if `other` is 1, its timeout was too short. If `other` is 2, the
   * learner is told the successor of its leader (`removesLeaders`).
   */
  "LeaderLost",
  /**
   * The leader `server` resigns: it has no quorum within initLimit, or, if `other` is 1, its timeouts were too short. If `other` is 2, the
   * leader is told that a reconfiguration has removed it (`removesLeaders`).
   */
  "QuorumLost",
  /** The log thread executes its next task. */
  "Disk",
  "Flush",
  "Propose",
  "Start",
  "Crash",
  /** `other` is the number of unflushed entries of the log that survive. */
  "PowerLoss",
  "Cut",
  "Heal",
  /** Half a tick passes: the leader `server` checks its quorum, or a server that waits for its disk withdraws. */
  "HalfTick",
  /** `server` notices that its connection to the election port of `other` has ended, and cannot open it again. */
  "LosePeer",
  /** `server` stops, and loses files. `other` is the kind of the loss; see loss.ts. Its packets and notifications can still arrive. */
  "LoseDisk",
  /** The learner `server`, which is under repair, gets a PING of its leader `other`. No other server needs a PING here. */
  "Ping",
  /** The leader `server` proposes the transaction that the learner `other` has requested for its return. */
  "Request",
] as const

/** The further events in explorations of the default server; see default/events.ts. */
export const furtherTags = [
  /** `server` stops, and gets other files. `other` is their position in `fileFaults`. */
  "Replace",
  /** The process of `server` removes its files, because it starts anew. */
  "StartAnew",
  /** A timing extension of `server` gives the command at the position `other` in `commands`. */
  "Command",
  /** The service asks the leader `server` to confirm that it leads. */
  "Confirm",
  /** The leader `server` proposes the membership change with the number `other`. */
  "Reconfigure",
  /** `server` opens or accepts a connection between its election port and that of `other`. */
  "Dial",
  /** `server` receives the status of `other`. */
  "Heartbeat",
  "Beat",
] as const

const allTags = [...tags, ...furtherTags]

export type Tag = (typeof allTags)[number]

/** One event. */
export type Event = { readonly _tag: Tag; readonly server: Position; readonly other: number }

/** True for events that the environment causes: faults, clients, and timeouts that are too short. */
export const isFault = ({ _tag, other }: Event): boolean =>
  _tag === "Crash" ||
  _tag === "PowerLoss" ||
  _tag === "LoseDisk" ||
  _tag === "Cut" ||
  _tag === "Propose" ||
  _tag === "Replace" ||
  _tag === "Command" ||
  _tag === "Confirm" ||
  _tag === "Reconfigure" ||
  _tag === "Beat" ||
  ((_tag === "LeaderLost" || _tag === "QuorumLost") && other === 1) ||
  (_tag === "QuorumLost" && other === 2)

/** Encodes an event: five bits for the tag, three for `server`, and the rest for `other`. */
export const codeOf = ({ _tag, server, other }: Event): number => allTags.indexOf(_tag) | (server << 5) | (other << 8)

/** Decodes an event. @throws RangeError for an invalid number */
export const eventOf = (code: number): Event => {
  const tag = allTags[code & 31]
  if (tag === undefined) throw new RangeError(`no event has the number ${code}`)
  return { _tag: tag, server: (code >> 5) & 7, other: code >> 8 }
}

/** The position of a server; -1 for the id 0, which names none. The members that a server knows can have other positions. */
const positionOf = (id = 0): Position => id - 1

/** The learners that a leader serves, as bits. */
const servedBy = ({ peer }: Server): number => {
  if (peer?.zab.role !== "LEADING" || isWithdrawn(peer)) return 0
  const { learners, settings } = peer.zab
  return settings.ensemble.members.reduce((bits, { id }, at) => (learners[at] === undefined ? bits : bits | (1 << positionOf(id))), 0)
}

/** The leader to which a learner is connected, or -1. */
export const connectedTo = (server: Server): Position =>
  server.peer?.zab.role === "FOLLOWING" && server.unsent === undefined && !isWithdrawn(server.peer)
    ? positionOf(server.peer.zab.leader)
    : -1

/** The leader to which a learner wants to connect, or -1. */
export const connectingTo = (server: Server): Position => (server.unsent === undefined ? -1 : positionOf(server.peer?.zab.leader))

export const isUp = ({ peer }: Server): boolean => peer !== undefined
export const isLooking = ({ peer }: Server): boolean => peer?.zab.role === "LOOKING"
const roleOf = ({ peer }: Server): string => peer?.zab.role ?? ""
const isHandingOver = ({ peer }: Server): boolean => peer?.rolePhase._tag === "HandingOver"
const isLeaving = ({ peer }: Server): boolean => peer?.rolePhase._tag === "AwaitingDisk"
export const accepts = ({ peer }: Server): boolean => peer?.zab.role === "LEADING" && !awaitsDisk(peer)
const isEmpty = (queue: readonly unknown[]): boolean => queue.length === 0
const isSet = (value: unknown): boolean => value !== undefined
const cutOf = ({ cut }: Rest): number => cut

const repairs = ({ peer }: Server): boolean => isUnderRepair(peer?.repair)
const isRequesting = (server: Server): boolean => server.isRequesting === true

/** True if the end of the timer decides the election. A server under repair never elects itself, even if its own weight is a quorum. */
const waits = ({ peer }: Server): boolean =>
  peer?.nominee?.isChecked === false ||
  (peer?.election.waiting === true && !(isUnderRepair(peer.repair) && ignores(peer.repair, peer.election, { _tag: "TimerEnded" })))

/** The leader that a LOOKING server is about to elect, or -1. */
const electing = (server: Server): Position =>
  waits(server) ? positionOf((server.peer?.nominee ?? server.peer?.election)?.vote.leader) : -1

/** The learners that get the PINGs of a leader, as bits. */
const pingedBy = ({ peer }: Server): number =>
  peer?.zab.learners.reduce((bits, learner, at) => (isSynchronized(learner?.progress) ? bits | (1 << at) : bits), 0) ?? 0

export const isCut = (reader: Reader, { layout }: Stage, a: Position, b: Position): boolean =>
  (reader.read(layout.rest, cutOf) & pairBit(a, b)) !== 0

/** True if a connection is open on both sides. */
export const isOpen = (reader: Reader, stage: Stage, leader: Position, learner: Position): boolean =>
  (reader.read(stage.layout.server(leader), servedBy) & (1 << learner)) !== 0 &&
  reader.read(stage.layout.server(learner), connectedTo) === leader &&
  !isCut(reader, stage, leader, learner)

/** The values of a server on which its own events depend. */
const situationOf = ({ peer, disk, todo, timers }: Server) => {
  const unflushed = disk.log.length - disk.flushed
  return {
    isUp: peer !== undefined,
    hasTask: todo.length > 0 && (todo[0]?._tag === "Append" || unflushed === 0),
    unflushed,
    role: peer?.zab.role,
    waits: peer?.election.waiting,
    phase: peer?.zab.phase,
    isLeaving: peer?.rolePhase._tag === "AwaitingDisk",
    isWithdrawn: peer && isWithdrawn(peer),
    otherTimers: timers & (timerBits.readOnly | timerBits.repair),
    hasTimer: (timers & timerBits.role) !== 0,
    isPausing: peer?.rolePhase._tag === "Pausing",
    hasPause: (peer?.end.pauseMs ?? 0) > 0,
    isHandingOver: peer?.rolePhase._tag === "HandingOver",
    clock: peer?.election.clock,
  }
}

/** True if another round does not exceed the bound. */
export const hasRounds = ({ maxRound }: Stage, clock: number | undefined): boolean => (clock ?? 0) < maxRound

const none: readonly Event[] = []

const positions = Array.from({ length: 9 }, (_, count) => Array.from({ length: count }, (__, position) => position))

export const positionsOf = ({ count }: Stage): readonly Position[] => positions[count] as readonly Position[]

const othersOf = (stage: Stage, server: Position): readonly Position[] => positionsOf(stage).filter((other) => other !== server)

/** True if no notification is on its way to this server. */
const hasHeardAll = (reader: Reader, stage: Stage, to: Position): boolean =>
  positionsOf(stage).every((from) => from === to || !reader.read(stage.layout.wire(from, to), isSet) || isCut(reader, stage, from, to))

const endsAtOnce = ({ timers }: Server): boolean => (timers & atOnceBit) !== 0

/** True if a timer of the election can end. Timers are longer than all delays of notifications, except those of 0 ms. */
const timerMayEnd = (reader: Reader, stage: Stage, at: Position): boolean =>
  reader.read(stage.layout.server(at), waits)
    ? reader.read(stage.layout.server(at), endsAtOnce) || hasHeardAll(reader, stage, at)
    : positionsOf(stage).every(
        (other) =>
          !reader.read(stage.layout.server(other), waits) &&
          (!reader.read(stage.layout.server(other), isUp) || hasHeardAll(reader, stage, other)),
      )

/** True if the leader of this learner is gone, or will not accept it. */
const hasLostLeader = (reader: Reader, stage: Stage, at: Position): boolean => {
  const { layout } = stage
  const leader = reader.read(layout.server(at), connectedTo)
  if (leader >= 0) return !isOpen(reader, stage, leader, at)
  const next = reader.read(layout.server(at), connectingTo)
  return (
    next < 0 ||
    isCut(reader, stage, next, at) ||
    !(reader.read(layout.server(next), accepts) || reader.read(layout.server(next), electing) === next)
  )
}

/** The learners, as bits, that do not help to establish the epoch, because they had already promised it on an earlier connection. */
const rejoinedTo = ({ peer }: Server): number =>
  peer?.zab.phase === "DISCOVERY"
    ? peer.zab.learners.reduce(
        (bits, learner, at) => (learner?.progress === "REJOINED" && learner.fills !== true ? bits | (1 << at) : bits),
        0,
      )
    : 0

/** The learners, as bits, that fill the quorum of a leader that has not adopted its epoch. */
const fillersOf = ({ peer }: Server): number =>
  peer?.zab.phase === "DISCOVERY"
    ? peer.zab.learners.reduce((bits, learner, at) => (learner?.fills === true ? bits | (1 << at) : bits), 0)
    : 0

const membersOf = ({ peer }: Server): Ensemble => peer!.zab.settings.ensemble

/**
 * True if too few servers follow this leader, or are about to follow it, to establish its epoch. Fillers help only if the others meet every
 * quorum.
 */
const lacksQuorum = (reader: Reader, stage: Stage, leader: Position): boolean => {
  const { layout, ensemble } = stage
  const rejoined = reader.read(layout.server(leader), rejoinedTo)
  const fillers = reader.read(layout.server(leader), fillersOf)
  const helps = (at: Position): boolean => {
    if (at === leader) return true
    if ((rejoined & (1 << at)) !== 0 || isCut(reader, stage, leader, at)) return false
    const server = layout.server(at)
    return isOpen(reader, stage, leader, at) || reader.read(server, connectingTo) === leader || reader.read(server, electing) === leader
  }
  if (stage.zab.membersAfter !== undefined) return !isQuorumOf(reader.read(layout.server(leader), membersOf), (id) => helps(positionOf(id)))
  return !isQuorum(ensemble, helps) || (fillers !== 0 && isQuorum(ensemble, (at) => (fillers & (1 << at)) !== 0 || !helps(at)))
}

/** True if the role of this server cannot go on: a learner has lost its leader, or a leader its quorum. */
export const mustLeave = (reader: Reader, stage: Stage, at: Position): boolean => {
  const role = reader.read(stage.layout.server(at), roleOf)
  return role === "LEADING" ? lacksQuorum(reader, stage, at) : role === "FOLLOWING" && hasLostLeader(reader, stage, at)
}

const awaitsTimer = (server: Server): boolean => isLooking(server) && (server.timers & timerBits.election) !== 0

/** The end of the election's timer. It is listed separately, because it depends on all notifications, which change often. */
const timerEvents = (reader: Reader, stage: Stage, server: Position): readonly Event[] =>
  reader.read(stage.layout.server(server), awaitsTimer) && timerMayEnd(reader, stage, server)
    ? [{ _tag: "TimerEnds", server, other: 0 }]
    : none

/** The other events of a single server. */
const ownEvents = (reader: Reader, stage: Stage, server: Position): readonly Event[] => {
  const { layout, budget } = stage
  const own = reader.read(layout.server(server), situationOf)
  const { faults } = reader.read(layout.rest, whole)
  const events: Event[] = []
  const add = (_tag: Tag, other = 0): void => void events.push({ _tag, server, other })
  if (!own.isUp) add("Start")
  if (own.hasTask) add("Disk")
  if (own.isUp && own.unflushed > 0) add("Flush")
  const hasRoleTimer = stage.pauses && own.role === "FOLLOWING" && own.hasTimer && own.hasPause && !own.isLeaving
  if (hasRoleTimer && (!own.isPausing || hasRounds(stage, own.clock))) add("TimerEnds")
  for (const [other, timer] of otherTimers.entries()) if (timer && (own.otherTimers & timerBits[timer]) !== 0) add("TimerEnds", other)
  if (stage.hangs && own.isLeaving && own.isWithdrawn !== true) add("HalfTick")
  if (stage.removesLeaders && hasRounds(stage, own.clock) && !own.isLeaving) {
    const leader = reader.read(layout.server(server), connectedTo)
    if (own.isHandingOver) {
      if (own.hasTimer) add("TimerEnds")
    } else if (own.role === "LEADING" && own.phase === "BROADCAST" && faults.leave < budget.leave) add("QuorumLost", 2)
    if (leader >= 0 && own.phase === "BROADCAST" && reader.read(layout.server(leader), isHandingOver)) add("LeaderLost", 2)
  }
  if (own.role === "LEADING" && own.phase === "BROADCAST" && !own.isLeaving && !own.isHandingOver && faults.txns < budget.txns)
    add("Propose")
  if (!own.isLeaving && !own.isPausing && hasRounds(stage, own.clock)) {
    const tag = own.role === "FOLLOWING" ? "LeaderLost" : own.role === "LEADING" ? "QuorumLost" : undefined
    // QuorumLost is never due for an established leader, because it resigns in the same step in which it loses a learner that it needs for
    // its quorum.
    const isDue = (own.role === "FOLLOWING" || own.phase !== "BROADCAST") && mustLeave(reader, stage, server)
    // A new leader notices that it has no quorum only by its timer.
    const notices = !isDue || own.role === "FOLLOWING" || own.hasTimer
    if (tag !== undefined && notices && (isDue || faults.leave < budget.leave)) add(tag, isDue ? 0 : 1)
    // A tick is long enough for a learner to return.
    if (isDue && own.phase === "SYNCHRONIZATION" && own.role === "LEADING") add("HalfTick")
  }
  if (own.isUp && faults.crash < budget.crash) add("Crash")
  if ((own.isUp || own.unflushed > 0) && faults.power < budget.power)
    for (let survive = 0; survive <= own.unflushed; survive++) add("PowerLoss", survive)
  if (stage.losses === "any" || (stage.losses === "minority" && hasIntactQuorum(reader, stage, server)))
    for (const kind of losses.keys()) add("LoseDisk", kind)
  return events
}

/** The notification of `other` that can arrive at `server`. */
const notifications = (reader: Reader, stage: Stage, server: Position, other: Position): readonly Event[] =>
  reader.read(stage.layout.wire(other, server), isSet) &&
  reader.read(stage.layout.server(server), isUp) &&
  !isCut(reader, stage, server, other)
    ? [{ _tag: "Notify", server, other }]
    : none

/** The servers to whose election ports a server is connected, as bits. */
const openPeers = (server: Server): number =>
  Object.entries(server.peer?.peers ?? {}).reduce(
    (bits, [id, { connection }]) => (connection === "open" ? bits | (1 << positionOf(Number(id))) : bits),
    0,
  )

/** True if `server` cannot reach `other`, and has read all that `other` has sent. */
const isGone = (reader: Reader, stage: Stage, server: Position, other: Position): boolean =>
  isCut(reader, stage, server, other) ||
  !(reader.read(stage.layout.server(other), isUp) || reader.read(stage.layout.wire(other, server), isSet))

/** The events between a learner under repair and its leader. A PING passes no other packet, so it needs an empty connection. */
const repairEvents = (reader: Reader, stage: Stage, learner: Position, leader: Position): readonly Event[] => {
  const { layout } = stage
  const [own, its] = [layout.server(learner), layout.server(leader)]
  if (!reader.read(own, repairs) || !isOpen(reader, stage, leader, learner) || !reader.read(its, accepts)) return none
  if (reader.read(own, isRequesting)) return [{ _tag: "Request", server: leader, other: learner }]
  const isPinged = (reader.read(its, pingedBy) & (1 << learner)) !== 0 && reader.read(layout.channel(leader, learner), isEmpty)
  return isPinged && !reader.read(own, isLeaving) ? [{ _tag: "Ping", server: learner, other: leader }] : none
}

/** The events of `server` that concern `other`, except notifications, and Cut and Heal of the connection between the two. */
const sharedEvents = (reader: Reader, stage: Stage, server: Position, other: Position): readonly Event[] => {
  const { layout, budget } = stage
  const events: Event[] = []
  const add = (_tag: Tag): void => void events.push({ _tag, server, other })
  const [own, its] = [layout.server(server), layout.server(other)]
  const serves = (reader.read(own, servedBy) & (1 << other)) !== 0
  if (
    (serves || reader.read(own, connectedTo) === other) &&
    !reader.read(own, isLeaving) &&
    !reader.read(layout.channel(other, server), isEmpty)
  )
    add("Deliver")
  if (reader.read(its, connectingTo) === server && !isCut(reader, stage, server, other) && reader.read(own, accepts)) add("Connect")
  if (serves && !reader.read(own, isLeaving) && !isOpen(reader, stage, server, other)) add("LoseLearner")
  if (stage.endsEarly && (reader.read(own, openPeers) & (1 << other)) !== 0 && isGone(reader, stage, server, other)) add("LosePeer")
  if (stage.losses !== undefined) events.push(...repairEvents(reader, stage, server, other))
  if (server > other) return events
  if (!isCut(reader, stage, server, other)) {
    if (budget.cut > 0 && reader.read(layout.rest, whole).faults.cut < budget.cut) add("Cut")
  } else if (reader.read(own, connectedTo) !== other && reader.read(its, connectedTo) !== server) add("Heal")
  return events
}

/** A function that lists some of the possible events. */
export type Listing = (reader: Reader) => readonly Event[]

export const clockOf = ({ peer }: Server): number => peer?.election.clock ?? 0

/** True if a server has begun a round beyond the bound, or a step beyond the proof. Such a state is checked, and has no events. */
export const isBeyondBound = (reader: Reader, stage: Stage): boolean =>
  (stage.maxRound < anyRound && positionsOf(stage).some((at) => reader.read(stage.layout.server(at), clockOf) > stage.maxRound)) ||
  (stage.losses !== undefined && limitOfRepair(reader, stage) !== undefined)

/** The `maxRound` of runs without a bound. */
export const anyRound = 2 ** 20

export const withinBound = (stage: Stage, lists: readonly Listing[]): readonly Listing[] =>
  stage.maxRound >= anyRound && stage.losses === undefined
    ? lists
    : lists.map((list) => (reader) => {
        const events = list(reader)
        return events.length > 0 && isBeyondBound(reader, stage) ? none : events
      })

/** For each ordered pair of servers, the function that lists the notification between them. */
export const notificationListings = (stage: Stage): readonly Listing[] =>
  withinBound(
    stage,
    positionsOf(stage).flatMap((server) =>
      othersOf(stage, server).map((other) => (reader: Reader) => notifications(reader, stage, server, other)),
    ),
  )

/** Functions that together list all other possible events. Each one reads only a few parts of the state. */
export const listings = (stage: Stage): readonly Listing[] =>
  withinBound(
    stage,
    positionsOf(stage).flatMap((server) => [
      (reader: Reader) => timerEvents(reader, stage, server),
      (reader: Reader) => ownEvents(reader, stage, server),
      ...othersOf(stage, server).map((other) => (reader: Reader) => sharedEvents(reader, stage, server, other)),
    ]),
  )
