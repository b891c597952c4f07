/** The past of a run, as far as the properties in time need it: its disturbances, and the open requests. */
import type { Zxid } from "../../../src/base/zxid.ts"
import type { Input } from "../../../src/protocol/server/state.ts"
import type { Txn } from "../../../src/protocol/zookeeper/zab/packet.ts"
import { lastKnown } from "../../../src/protocol/zookeeper/zab/state.ts"
import { historyOf } from "../zab/world/world.ts"
import type { Contract } from "./contract.ts"
import { Agenda } from "./due.ts"
import { type Disturbance, isDisturbance } from "./events.ts"
import { isComplete, isHealthy, isSettled, workingLeader } from "./predicates.ts"
import { backup, standalone } from "../machine/replacements.ts"
import {
  alarms,
  bitsOf,
  ghostsOf,
  type Moment,
  type Position,
  positionsOf,
  processAt,
  serverAt,
  surroundingsOf,
  type World,
} from "./world.ts"

/** The time after which a settled ensemble is at rest: its roles count as stable, and all heartbeats are up to date. */
export const restMs = 1100

/** The only disturbance since the ensemble was at rest, with the state before it. */
export type Failure = { readonly event: Disturbance; readonly before: World; readonly leader: Position; readonly atMs: number }

/** The outputs of a server so far, as a process sees them. */
export type Conduct = { role: "none" | "active" | "ended"; isEstablished: boolean; serves: boolean; wasEstablished: boolean; stop: number }

/** The inputs of a server since its start: the last notification of each other one, and its questions to standalone servers. */
export type Learned = {
  readonly notifications: Map<number, Extract<Input, { _tag: "Notified" }>>
  /** The servers in the open question, those in the finished ones, and the answers. */
  asking: readonly number[]
  readonly asked: number[]
  readonly found: Zxid[]
}

/** The servers that a disturbance concerns. A bad link counts for the end that does not lead. */
const concerned = (event: Disturbance, leader: Position): number => {
  const ofLink = ([one, other]: readonly [Position, Position]): readonly Position[] =>
    one === leader ? [other] : other === leader ? [one] : []
  switch (event._tag) {
    case "Heal":
      return 0
    case "Block":
    case "Mute":
      return bitsOf(event.links.flatMap(ofLink))
    case "Reset":
      return bitsOf(ofLink([event.server, event.other]))
    case "Reconfigure":
      return -1
    default:
      return bitsOf([event.server])
  }
}

/** True for a write that finds no zxid left in its epoch. */
const endsEpoch = ({ event, before }: Moment): boolean => {
  const zab = event._tag === "Write" || event._tag === "Reconfigure" ? serverAt(before, event.server).peer?.zab : undefined
  return zab !== undefined && lastKnown(zab).epoch === zab.epoch && lastKnown(zab).counter >= zab.settings.lastCounter - 1
}

/** True for a working leader with a healthy disk that has nothing to do, and enough zxids for the steps of any reconfiguration. */
const isIdleLeader = (world: World, at: Position): boolean => {
  const zab = serverAt(world, at).peer?.zab
  const hasZxids = zab !== undefined && zab.settings.lastCounter - zab.processed.counter > 100
  return hasZxids && workingLeader(world) === at && isHealthy(world, at) && new Agenda(world).steps.every(({ _tag }) => _tag === "Alarm")
}

/** True while a server still tries to reach a successor, also after its leader has refused the handover. */
const hasTrial = (world: World): boolean =>
  positionsOf(world.stage).some((at) => Number.isFinite(processAt(world, at).deadlines[alarms.indexOf("trial")]))

export class Course {
  readonly contract: Contract
  /** The time of the last disturbance or delay. */
  calmSinceMs = 0
  /** The leader when the ensemble was last at rest, and the servers that disturbances have concerned since, as bits. */
  leader: Position | undefined
  troubled = -1
  /** True while nothing has disturbed the ensemble since. */
  rests = false
  failure: Failure | undefined
  /** The most time that earlier delays, and the backoff after silent leaders, can add to the limit of silence. */
  addedMs = 0
  /** The transactions that the ensemble must serve. */
  required: readonly Txn[] = []
  /** For each leader with an open confirmation, the latest established epoch at the time of the request. */
  readonly confirmations = new Map<Position, number>()
  /** The servers that owe an answer to `StopRequested` or `HandOverRequested`. */
  readonly stops = new Set<Position>()
  readonly handOvers = new Set<Position>()
  /** The time of the last write, and the time at which each server has begun to look for a leader. */
  writtenMs = 0
  readonly lookingSinceMs: number[] = []
  /** The kind of the last files that an operator has given to a server. */
  replacement: number | undefined
  /** True if there was only one failure since the ensemble was at rest, apart from its end. */
  hasOneFailure = false
  /** The time of the last request of a client, or of a server under repair. */
  requestedMs = -1
  /** The last time at which a server has joined an established epoch. */
  joinedMs = 0
  /** The request for other members that a working leader without open proposals has got, if nothing has disturbed it since. */
  change: { readonly event: Extract<Disturbance, { _tag: "Reconfigure" }>; readonly before: World; readonly leader: Position } | undefined
  /** The last time at which a change of members has excused an ensemble that does not work. */
  changingMs = 0
  hasContinued = false
  /** A fact about a violation that the steps of the run do not show. */
  remark: string | undefined
  /** The notes of single properties: the first id, the servers that save their trees, the outputs so far, and the states that were probed. */
  ensembleId: number | undefined
  readonly savers = new Set<Position>()
  readonly conducts = new Map<number, Conduct>()
  readonly probed = new Map<string, readonly string[]>()
  /** For each id, the notifications and new statuses since the last beat, and the beats in a row at which these had reached their limit. */
  readonly bursts: { statuses: number; readonly sent: number[]; readonly fullBeats: number }[] = []
  readonly learned: Learned[] = []
  /** The ids of the leaders for which servers have taken roles before the first epoch. */
  readonly chosen = new Set<number>()
  #delayMs = 0
  /** The terms that heartbeats have ended for a follower, by their leader and the round of its election. */
  readonly #silentTerms = new Set<string>()
  #settledSinceMs: number | undefined
  #delayedSinceMs: number | undefined

  constructor(contract: Contract) {
    this.contract = contract
  }

  #disturb(world: World, troubled: number): void {
    this.calmSinceMs = surroundingsOf(world).nowMs
    this.#settledSinceMs = undefined
    this.troubled |= troubled
    this.failure = undefined
    this.change = undefined
    this.rests = false
  }

  #learn({ taken }: Moment): void {
    for (const { state, input } of taken) {
      const at = state.zab.settings.self - 1
      if (input === undefined) this.learned[at] = { notifications: new Map(), asking: [], asked: [], found: [] }
      else if (input._tag === "Notified") this.learned[at]!.notifications.set(input.notification.from, input)
      else if (input._tag === "StandaloneFound") {
        const { asking, asked, found } = this.learned[at]!
        asked.push(...asking)
        found.push(...Object.values(input.zxids))
      }
    }
  }

  /** Notes the cause of a step, before it is judged. */
  begin(moment: Moment): void {
    const { event, before, after } = moment
    const { nowMs } = surroundingsOf(before)
    this.#learn(moment)
    const isLate = event._tag === "Tick" && event.isLate
    if (isLate || event._tag === "Block" || event._tag === "Mute" || event._tag === "Pause") this.#delayedSinceMs ??= nowMs
    if (isLate || endsEpoch(moment) || event._tag === "Restart") {
      this.#disturb(after, -1)
      this.hasOneFailure = false
    } else if (isDisturbance(event)) {
      const { leader } = this
      const isFirst = leader !== undefined && this.rests
      this.#disturb(after, leader === undefined ? -1 : concerned(event, leader))
      if (isFirst) this.failure = { event, before, leader, atMs: nowMs }
      if (event._tag !== "Heal" && event._tag !== "Start") this.hasOneFailure = isFirst
      if (event._tag === "Reconfigure" && isIdleLeader(before, event.server)) this.change = { event, before, leader: event.server }
    }
    if (event._tag === "Write" || event._tag === "Confirm" || event._tag === "Request") this.requestedMs = nowMs
    if (event._tag === "Continue" && moment.taken.some(({ outputs }) => outputs.length > 0)) this.hasContinued = true
    if (event._tag === "Confirm") this.confirmations.set(event.server, Math.max(0, ...ghostsOf(before).initial.map(({ epoch }) => epoch)))
    if (event._tag === "Stop") this.stops.add(event.server)
    if (event._tag === "HandOver") this.handOvers.add(event.server)
    if (event._tag === "Replace") {
      this.replacement = event.other
      if (event.other === backup || event.other === standalone) this.required = historyOf(serverAt(after, event.server).disk)
    }
    const { givenUp } = surroundingsOf(after)
    // A filler has no id until its leader is established, so two losses in a row can take the last copy.
    const hasId = (at: Position): boolean => serverAt(after, at).identity?.id === this.ensembleId
    if (givenUp !== undefined || (event._tag === "LoseDisk" && !positionsOf(after.stage).some(hasId))) this.ensembleId = undefined
    if (givenUp !== undefined && givenUp !== "BackupRestored") this.required = []
  }

  /** Notes the results of a step, after it was judged. */
  end({ event, before, after, taken }: Moment): void {
    const { nowMs } = surroundingsOf(before)
    for (const { before: was, state, outputs } of taken) {
      const at = state.zab.settings.self - 1
      if (was?.zab.role !== "LOOKING" || was.repair !== undefined) this.lookingSinceMs[at] = nowMs
      for (const output of outputs) {
        const { _tag } = output
        if (_tag === "Zab" && output.output._tag === "Proposed") this.writtenMs = nowMs
        if (_tag === "LeadConfirmed" || _tag === "RoleEnds") this.confirmations.delete(at)
        if (_tag === "HandOverRefused" || _tag === "RoleEnds") this.handOvers.delete(at)
        if (_tag === "RoleEnds" && output.reason === "Leaderless" && was?.zab.role === "FOLLOWING")
          this.#silentTerms.add(`${was.zab.leader} ${was.election.clock}`)
        if (_tag === "Disconnect") this.lookingSinceMs[at] = nowMs
        if (_tag === "Established") this.joinedMs = nowMs
        if (_tag === "AskStandalone") this.learned[at]!.asking = output.servers
        if (_tag === "ReadyToStop") this.stops.delete(at)
      }
    }
    if (event._tag !== "Tick") {
      for (const at of positionsOf(after.stage))
        if (serverAt(after, at).peer === undefined) for (const open of [this.confirmations, this.stops, this.handOvers]) open.delete(at)
      return
    }
    if (event.isLate) return
    const isCalm = isSettled(before)
    this.#settledSinceMs =
      isCalm && isComplete(before) && !hasTrial(before) && this.handOvers.size === 0 ? (this.#settledSinceMs ?? nowMs) : undefined
    if (!isCalm) return
    if (this.#delayedSinceMs !== undefined) this.#delayMs = Math.max(this.#delayMs, 3 * (nowMs - this.#delayedSinceMs + 600))
    this.addedMs = this.#delayMs + (this.#silentTerms.size >= 2 ? before.stage.role.syncLimitMs : 0)
    this.#delayedSinceMs = undefined
    const leader = workingLeader(before)!
    this.required = serverAt(before, leader).tree
    if (surroundingsOf(after).nowMs - (this.#settledSinceMs ?? Number.POSITIVE_INFINITY) < restMs) return
    this.leader = leader
    this.troubled = 0
    this.rests = true
    this.failure = undefined
  }
}
