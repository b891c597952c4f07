/** The effects of events in runs with a clock. */
import { isVoter } from "../../../src/base/ensemble.ts"
import { Random } from "../../../src/base/random.ts"
import { noId } from "../../../src/protocol/extensions/messages.ts"
import type { Step as MachineStep } from "../../../src/protocol/server/state.ts"
import { awaitsDisk } from "../../../src/protocol/zookeeper/peer/roles.ts"
import { pick } from "../../engine/ensembles.ts"
import { weighted } from "../../engine/walk/scenarios.ts"
import { isExempt } from "../../engine/exemptions.ts"
import { connectedTo } from "../machine/events.ts"
import { type Files, lossOf, withoutEpochs } from "../machine/loss.ts"
import { RunDraft } from "../machine/running.ts"
import { applyEvent, takeTurn } from "../machine/step.ts"
import { down, silent } from "../machine/world.ts"
import { historyOf } from "../zab/world/world.ts"
import { aims } from "./aims.ts"
import { Agenda, isConnected } from "./due.ts"
import type { Due, Event, Goal, Request, Run } from "./events.ts"
import { withHistory } from "./history.ts"
import { backup, diskWith, replacements, standalone } from "../machine/replacements.ts"
import { awaitsOperator, isAvailable, isComplete, isSettled } from "./predicates.ts"
import { TimedTurn } from "./turn.ts"
import {
  alarms,
  arrives,
  has,
  isLinked,
  isMuted,
  type Moment,
  noProcess,
  type Position,
  positionsOf,
  type Process,
  processAt,
  processPlace,
  serverAt,
  type Surroundings,
  surroundingsOf,
  surroundingsPlace,
  type World,
} from "./world.ts"

/** The next state while it is computed. */
class Change {
  readonly #world: World
  readonly draft: RunDraft
  readonly taken: MachineStep[] = []
  action: string | undefined

  constructor(world: World) {
    this.#world = world
    this.draft = new RunDraft(world.parts)
  }

  turn(at: Position, act: (turn: TimedTurn) => void): void {
    const turn = new TimedTurn(this.#world.stage, this.draft, at, this.taken)
    act(turn)
    turn.end()
    this.action ??= turn.action
  }

  surround(changed: Partial<Surroundings>): void {
    this.draft.write(surroundingsPlace(this.#world.stage), { ...surroundingsOf(this.#world), ...changed })
  }

  process(at: Position, changed: (process: Process) => Partial<Process>): void {
    const place = processPlace(this.#world.stage, at)
    const process = this.draft.parts[place] as Process
    this.draft.write(place, { ...process, ...changed(process) })
  }

  /** Ends the connection of the election port at one end. */
  reset(at: Position, other: Position): void {
    this.process(at, ({ links }) =>
      links[other]!.state === "open" ? { links: links.with(other, { ...links[other]!, state: "reset" }) } : {},
    )
  }

  /** Ends a process. `files` replace its own. */
  stop(
    event: { readonly _tag: "Crash" | "PowerLoss" | "LoseDisk"; readonly server: Position; readonly other: number },
    files?: Files,
  ): void {
    const { stage } = this.#world
    const { server: at } = event
    applyEvent(stage, event, this.draft)
    if (files !== undefined) this.draft.write(stage.layout.server(at), down(files))
    this.draft.write(processPlace(stage, at), noProcess(stage, processAt(this.#world, at).inFiles))
    for (const other of positionsOf(stage)) {
      this.reset(other, at)
      // After the end of a process, its system still repeats the packets that were lost.
      const isLost = event._tag === "PowerLoss" && other !== at && !arrives(surroundingsOf(this.#world), at, other)
      if (isLost) this.draft.write(stage.layout.channel(at, other), silent)
    }
    const { paused, hung } = surroundingsOf(this.#world)
    this.surround({ paused: paused & ~(1 << at), hung: hung & ~(1 << at) })
  }
}

const takeDue = (change: Change, world: World, event: Due): void => {
  const { server: at, other } = event
  switch (event._tag) {
    case "Alarm":
      return change.turn(at, (turn) => turn.ring(alarms[other]!))
    case "Notify":
      return change.turn(at, (turn) => turn.readNotification(other))
    case "Heartbeat":
      return change.turn(at, (turn) => turn.readHeartbeat(other))
    case "HangUp":
      return change.turn(at, (turn) => turn.feed(turn.hangUp(other)))
    case "Dial": {
      const surroundings = surroundingsOf(world)
      const isOpen = isLinked(surroundings, at, other) && !isMuted(surroundings, at, other)
      if (serverAt(world, other).peer === undefined || !isOpen || has(surroundings.paused, other))
        return change.turn(at, (turn) => turn.dialFailed(other))
      change.turn(at, (turn) => turn.linked(other))
      return change.turn(other, (turn) => turn.linked(at))
    }
    case "Exit": {
      const startsAnew = processAt(world, at).end === "anew"
      const isCleared = startsAnew && historyOf(serverAt(world, at).disk).length === 0
      change.stop(
        { _tag: "Crash", server: at, other: 0 },
        isCleared ? { disk: diskWith([]), loss: withoutEpochs, ...lossOf(serverAt(world, at)) } : undefined,
      )
      return startsAnew ? change.process(at, () => ({ restarts: true })) : undefined
    }
    case "Restart":
      return change.turn(at, (turn) => turn.start())
    default:
  }
  const { _tag } = event
  if (_tag === "Connect") change.process(other, ({ heardMs }) => ({ heardMs: heardMs.with(at, surroundingsOf(world).nowMs) }))
  change.turn(at, (turn) => {
    if (_tag === "Deliver" || _tag === "Connect") turn.heard(other)
    if (_tag === "LeaderLost") turn.change({ hasClosed: true })
    takeTurn(turn, { _tag, server: at, other })
  })
}

/**
 * False if only removed servers would know the id of the ensemble. The others then draw a second one, and refuse these servers: a limit that
 * docs/limits.md lists.
 */
const keepsId = (world: World, { members, server }: Extract<Event, { _tag: "Reconfigure" }>): boolean => {
  const hasStored = (at: Position): boolean => (serverAt(world, at).identity?.id ?? noId) !== noId
  const knows = (at: Position): boolean => hasStored(at) || (serverAt(world, at).peer?.identity?.id ?? noId) !== noId
  const mayDraw = (at: Position): boolean =>
    at !== server && serverAt(world, at).serving === "leader" && !members.some(({ id }) => id === at + 1)
  return !positionsOf(world.stage).some((at) => knows(at) || mayDraw(at)) || members.some(({ id }) => hasStored(id - 1))
}

/** True if a change of members has added a voter, other than `except`, that has never followed a leader. */
const hasEarlyVoter = (world: World, except: Position): boolean => {
  const all = positionsOf(world.stage)
  const first = world.stage.configurations.membersAfter([])
  const isAdded = (at: Position): boolean =>
    !isVoter(first, at + 1) && all.some((one) => one !== at && isVoter(serverAt(world, one).peer?.members?.last.ensemble ?? first, at + 1))
  return all.some((at) => at !== except && serverAt(world, at).identity === undefined && isAdded(at))
}

const withLinks = (senders: readonly number[], links: readonly (readonly Position[])[]): readonly number[] =>
  senders.map((bits, at) => links.reduce((all, [from, to]) => (to === at ? all | (1 << from!) : all), bits))

/** Takes one step. Returns false if the event is impossible. */
const take = (change: Change, world: World, event: Exclude<Event, Run>): boolean | void => {
  const surroundings = surroundingsOf(world)
  switch (event._tag) {
    case "Tick":
      return change.surround({ nowMs: event.toMs })
    case "Block":
      return change.surround({ unheard: withLinks(surroundings.unheard, event.links) })
    case "Mute":
      return change.surround({ muted: withLinks(surroundings.muted, [...event.links, ...event.links.map((link) => link.toReversed())]) })
    case "Heal": {
      const nobody = surroundings.unheard.map(() => 0)
      for (const at of positionsOf(world.stage)) if (has(surroundings.paused, at)) change.turn(at, (turn) => turn.forgetSilence())
      return change.surround({ unheard: nobody, muted: nobody, paused: 0, hung: 0, untrusted: 0 })
    }
    default:
  }
  const { server: at, other } = event
  const server = serverAt(world, at)
  const { peer, disk } = server
  switch (event._tag) {
    case "Start":
      return peer === undefined && change.turn(at, (turn) => turn.start())
    case "LoseDisk":
      return !(hasEarlyVoter(world, at) && isExempt("VoterAddedEarly")) && change.stop(event)
    case "Replace":
      // Servers recognize foreign files only by the id of their ensemble.
      if (other < backup && positionsOf(world.stage).some((one) => (serverAt(world, one).identity?.id ?? noId) === noId)) return false
      change.stop({ ...event, _tag: "Crash" }, { ...replacements[other]!.of(server), ...(other < backup && lossOf(server)) })
      return change.process(at, () => ({ isStandalone: other === standalone }))
    case "Restart":
      return takeDue(change, world, event)
    default:
  }
  if (peer === undefined) return false
  switch (event._tag) {
    case "Crash":
      return change.stop(event)
    case "PowerLoss":
      return change.stop({ _tag: "PowerLoss", server: at, other: Math.min(other, disk.log.length - disk.flushed) })
    case "Pause":
      return change.surround({ paused: surroundings.paused | (1 << at) })
    case "Hang":
      return change.surround({ hung: surroundings.hung | (1 << at) })
    default:
  }
  if (has(surroundings.paused, at)) return false
  switch (event._tag) {
    case "Write":
      return change.turn(at, (turn) => turn.write())
    case "Confirm":
      return server.serving === "leader" && change.turn(at, (turn) => turn.feed({ _tag: "ConfirmationRequested" }))
    case "Reconfigure":
      return (keepsId(world, event) || !isExempt("RemovedWithId")) && change.turn(at, (turn) => turn.reconfigure(event))
    case "Continue":
      return change.turn(at, (turn) => {
        turn.change({ awaitsOperator: false })
        turn.feed({ _tag: "ContinueRequested" })
      })
    case "Stop":
      if (processAt(world, at).end !== undefined) return false
      return change.turn(at, (turn) => {
        turn.change({ end: "requested" })
        turn.feed({ _tag: "StopRequested" })
      })
    case "HandOver":
      change.surround({ untrusted: event.untrusted })
      return change.turn(at, (turn) => turn.feed({ _tag: "HandOverRequested", to: other < 0 ? undefined : other + 1 }))
    case "Appoint":
      if (peer.zab.role !== "LOOKING" || isVoter(peer.zab.settings.ensemble, at + 1)) return false
      return change.turn(at, (turn) => turn.feed({ _tag: "Appointed", leader: other + 1 }))
    case "Reset":
      change.reset(at, other)
      change.reset(other, at)
      if (connectedTo(server) === other && isConnected(world, other, at) && !awaitsDisk(peer))
        takeDue(change, world, { ...event, _tag: "LeaderLost", other: 0 })
      return true
    default:
      return takeDue(change, world, event)
  }
}

const momentOf = (before: World, event: Exclude<Event, Run>): Moment | undefined => {
  const change = new Change(before)
  if (take(change, before, event) === false) return undefined
  return withHistory({
    before,
    event,
    action: change.action ?? event._tag,
    after: { stage: before.stage, parts: change.draft.parts },
    taken: change.taken,
  })
}

/** Limit of the steps at one time. Servers that exceed it answer each other without end. */
export const stepsAtOnceMax = 3000

/** The relative frequencies of the steps in a slow run, and of the clock. Each disk and each link has its own. */
const slowWeights = (random: Random, count: number) => {
  const factors = Array.from({ length: 2 * count * count }, () => pick(random, [1, 1, 1, 1, 0.2, 0.02]))
  const ofStep = ({ _tag, server, other }: Due): number => {
    if (_tag === "Disk" || _tag === "Flush") return factors[server * count + server]!
    if (_tag === "Notify" || _tag === "Heartbeat") return factors[server * count + other]!
    return _tag === "Deliver" || _tag === "Connect" ? factors[(count + server) * count + other]! : 1
  }
  return { ofStep, ofClock: pick(random, [0.01, 0.05, 0.3]) }
}

const goals: Readonly<Record<Goal, (world: World) => boolean>> = {
  available: isAvailable,
  settled: (world) => isSettled(world) || awaitsOperator(world),
  complete: isComplete,
}

export const isGoal = (until: string): until is Goal => until in goals

/** A leader notices hung disks only by a write. So a client writes once in each `syncLimit` while an idle leader lacks a healthy quorum. */
const writeAfter = ({ event, before, after: world }: Moment): Request | undefined => {
  if (event._tag !== "Tick" || surroundingsOf(world).hung === 0) return undefined
  const { nowMs, paused } = surroundingsOf(before)
  const { syncLimitMs } = world.stage.role
  if (Math.floor(nowMs / syncLimitMs) === Math.floor(event.toMs / syncLimitMs) || isAvailable(world)) return undefined
  const server = positionsOf(world.stage).find((at) => {
    const { serving, peer } = serverAt(world, at)
    return serving === "leader" && peer!.zab.pending.length === 0 && !has(paused, at)
  })
  return server === undefined ? undefined : { _tag: "Write", server, other: 0 }
}

const run = (first: World, { ms, seed, isSlow, until, skipped = 0, stepsMax }: Run): readonly Moment[] => {
  const random = new Random(seed)
  const weights = isSlow === true ? slowWeights(random, first.stage.count) : undefined
  const endMs = surroundingsOf(first).nowMs + ms
  const [isOver, isAimedAt] = until === undefined ? [] : isGoal(until) ? [goals[until]] : [undefined, aims[until]]
  const moments: Moment[] = []
  let [world, atOnce, left] = [first, 0, skipped]
  let write: Request | undefined
  while (atOnce <= stepsAtOnceMax && moments.length !== stepsMax) {
    const { steps, hasTimer, nextMs } = new Agenda(world)
    const isAtEnd = surroundingsOf(world).nowMs === endMs
    if (steps.length === 0 ? isAtEnd || isOver?.(world) === true : isAtEnd && weights !== undefined) break
    const tick = { _tag: "Tick", toMs: Math.min(nextMs, endMs), isLate: steps.length > 0 } as const
    const event =
      weights === undefined
        ? (steps[Math.floor(random.fraction() * steps.length)] ?? tick)
        : weighted<Due | typeof tick>(random.fraction(), hasTimer ? steps : [...steps, tick], (one) =>
            one._tag === "Tick" ? weights.ofClock : weights.ofStep(one),
          )!
    const moment = momentOf(world, write ?? event)!
    write = writeAfter(moment)
    moments.push(moment)
    world = moment.after
    atOnce = moment.event._tag === "Tick" ? 0 : atOnce + 1
    if (isAimedAt !== undefined && moment.taken.some(isAimedAt) && left-- === 0) break
  }
  return moments
}

/** Applies an event. An impossible one returns the same state. */
export const after = (world: World, event: Event): { readonly world: World; readonly action: string } => {
  const first = { stage: world.stage, parts: world.parts }
  const through = event._tag === "Run" ? run(first, event) : [momentOf(first, event) ?? []].flat()
  const last = through.at(-1)
  return { world: last === undefined ? world : { ...last.after, through }, action: event._tag }
}
