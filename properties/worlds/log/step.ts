/** Applies events to the world of a replicated log, and calls the subject. */
import { majority, type ServerId } from "../../../src/base/ensemble.ts"
import { Random } from "../../../src/base/random.ts"
import type { LogInput, FullLogOutput, LogLineOutput, LogRequest } from "../../../src/protocol/log-part.ts"
import { type CheckedPart, isLogLine } from "../../engine/subject/checked-part.ts"
import { SubjectError } from "../../engine/subject/subject-error.ts"
import { afterFlush, emptyDisk, nextFlush } from "./disk.ts"
import { carryOut, type Draft, endConnection, losePower, processIn, setProcess, setServer } from "./outputs.ts"
import {
  type Constants,
  type Event,
  hasLed,
  isDeclared,
  isHeldBack,
  kindOf,
  type Packet,
  packetNamed,
  reports,
  runningIn,
  type Server,
  serverIn,
  takesInputs,
  type World,
} from "./world.ts"

type Untimed<Input> = Input extends unknown ? Omit<Input, "nowMs"> : never

/** The limit of timers, and of flushes, that one event ends. */
const repetitionsMax = 200

type Output = FullLogOutput | LogLineOutput

/** Log lines are no effects: they neither end a `Timeout` nor wait for a `Sync`, so a run is the same without them. Returns the other outputs. */
const noteLogLines = (draft: Draft, server: ServerId, outputs: readonly Output[]): readonly FullLogOutput[] => {
  if (!outputs.some(isLogLine)) return outputs as readonly FullLogOutput[]
  draft.logged = [...draft.logged, ...outputs.filter(isLogLine).map(({ text }) => ({ server, text }))]
  return outputs.filter((output) => output._tag !== "Log")
}

const feed = (draft: Draft, id: ServerId, input: Untimed<LogInput | LogRequest>): void => {
  const { settings, state: before, nowMs } = processIn(draft, id)
  const fault = draft.badDisk === id && { isDiskFailing: true }
  const { state, outputs } = draft.part.step<unknown, Output>(settings, before, { ...input, nowMs, ...fault })
  setProcess(draft, id, { state, isStarting: false })
  carryOut(draft, id, noteLogLines(draft, id, outputs))
}

const start = (draft: Draft, id: ServerId): void => {
  const { starts, disk } = serverIn(draft, id)
  const { variant } = draft.constants
  const ids = draft.servers.map((server) => server.id)
  const settings = { ensemble: majority(ids), self: id, seed: new Random(variant + starts * ids.length + id).bits() >>> 1, variant }
  const loss = draft.lostDisk === id && disk.files.size === 0 && { hasLostDisk: true }
  const { state, outputs } = draft.part.start<unknown, Output>(settings, { files: Object.fromEntries(disk.files), ...loss })
  const process = {
    settings,
    state,
    nowMs: 0,
    timers: [],
    blocked: noteLogLines(draft, id, outputs),
    flushed: 0,
    isStarting: true,
    epoch: undefined,
    delivered: [],
    waiting: [],
  }
  setServer(draft, id, { process, starts: starts + 1, recovered: { values: [], why: "" } })
  // The others may have sent messages while this server was down.
  if (starts > 0) for (const other of ids) endConnection(draft, id, other)
}

const unblock = (draft: Draft, id: ServerId): void => {
  const { blocked = [] } = processIn(draft, id)
  setProcess(draft, id, { blocked: undefined })
  carryOut(draft, id, blocked)
}

/** Finishes the oldest flush of a server. Returns false if there is none. */
const finishFlush = (draft: Draft, id: ServerId): boolean => {
  const { disk, process } = serverIn(draft, id)
  const flush = nextFlush(disk)
  if (process === undefined || flush === undefined) return false
  const fails = draft.badDisk === id
  setServer(draft, id, { disk: afterFlush(disk, fails) })
  if (fails) {
    draft.effects.push({ server: id, failed: flush })
    setProcess(draft, id, { hasFailedSync: true })
  }
  if (flush._tag === "Sync") unblock(draft, id)
  else setProcess(draft, id, { flushed: process.flushed + 1 })
  while (takesInputs(serverIn(draft, id)) && processIn(draft, id).flushed > 0) {
    setProcess(draft, id, { flushed: processIn(draft, id).flushed - 1 })
    feed(draft, id, { _tag: "Flushed" })
  }
  return true
}

const finishFlushes = (draft: Draft, id: ServerId): void => {
  for (let left = repetitionsMax; left > 0; left--) if (!finishFlush(draft, id)) return
}

const msUntilTimer = (server: Server): number => {
  const { timers = [], nowMs = 0 } = server.process ?? {}
  return takesInputs(server) && timers[0] !== undefined ? Math.max(0, timers[0].atMs - nowMs) : Number.POSITIVE_INFINITY
}

/**
 * Advances the clocks of these running servers until a timer has an effect, so that idle ticks are no steps. Returns the time that has passed.
 * With bounded drift, the other clocks advance too, and their timers end late.
 */
const advance = (draft: Draft, ids: readonly ServerId[], mostMs: number): number => {
  const clocks = draft.part.declared.needsBoundedDrift ? runningIn(draft).map(({ id }) => id) : ids
  let passedMs = 0
  for (let left = repetitionsMax; left > 0 && draft.effects.length === 0; left--) {
    const waits = ids.map((id) => msUntilTimer(serverIn(draft, id)))
    const ms = Math.min(mostMs - passedMs, ...waits)
    if (!Number.isFinite(ms)) break
    passedMs += ms
    if (ms > 0) for (const id of clocks) setProcess(draft, id, { nowMs: processIn(draft, id).nowMs + ms })
    const due = ids[waits.indexOf(ms)]
    if (due === undefined) break
    const [first, ...timers] = processIn(draft, due).timers
    if (left === 1 && passedMs === 0)
      throw new SubjectError(
        draft.name,
        `server ${due}: the timer ${first!.timer} ends again and again while no time passes; raise its afterMs`,
      )
    setProcess(draft, due, { timers })
    feed(draft, due, { _tag: "TimerEnded", timer: first!.timer })
  }
  return passedMs
}

const hear = (draft: Draft, { from, to, text, message }: Packet): void => {
  const { change } = draft
  if (change?.reached.includes(to) === false && message !== undefined && hasLed(draft, from))
    draft.change = { ...change, reached: [...change.reached, to] }
  const kind = `${from} ${to} ${kindOf(text)}`
  if (draft.heard.has(kind)) return
  draft.heard = new Set(draft.heard).add(kind)
  draft.changed = to
}

const request = (draft: Draft, server: ServerId, isRead: boolean): void => {
  const id = ++draft.requested
  setProcess(draft, server, { waiting: [...processIn(draft, server).waiting, { id, isRead, earlier: draft.replied }] })
  if (isRead) draft.reads = new Set(draft.reads).add(id)
  feed(draft, server, isRead ? { _tag: "Read", id } : { _tag: "Propose", value: id })
}

const mayAskFor = ({ lostDisk, part, wanted }: World, voters: readonly ServerId[]): boolean =>
  lostDisk === undefined && (!part.declared.stopsRemovedServers || voters.every((id) => wanted.includes(id)))

const want = (draft: Draft, voters: readonly ServerId[]): void => {
  const { wanted } = draft
  draft.change = wanted.every((id) => reports(serverIn(draft, id), wanted)) ? { adopted: [], reached: [] } : undefined
  draft.wanted = voters
}

/** Returns false if the event is impossible. */
const apply = (draft: Draft, event: Event): boolean => {
  if (event._tag === "Elapse") {
    const running = runningIn(draft).map(({ id }) => id)
    draft.elapsedMs += advance(draft, running, event.ms)
    return true
  }
  const server = draft.servers[event.server - 1]
  if (server === undefined || !isDeclared(draft, event._tag)) return false
  const { id } = server
  switch (event._tag) {
    case "Receive":
    case "Duplicate":
    case "Lose": {
      const packet = packetNamed(draft, event)
      if (packet === undefined || !takesInputs(server) || isHeldBack(draft, packet)) return false
      if (event._tag !== "Receive" && (draft.part.declared.needsOrderedLinks || packet.from === id)) return false
      const { from, message } = packet
      draft.effects.push({ server: id, packet })
      if (event._tag !== "Duplicate") draft.packets = draft.packets.filter((one) => one !== packet)
      if (event._tag === "Lose") return true
      hear(draft, packet)
      feed(draft, id, message === undefined ? { _tag: "Disconnected", from } : { _tag: "Received", from, message })
      return true
    }
    case "Break":
      if (event.from === id) return false
      draft.packets = draft.packets.filter(({ from, to }) => !(from === id && to === event.from) && !(from === event.from && to === id))
      endConnection(draft, id, event.from)
      endConnection(draft, event.from, id)
      return true
    case "Cut":
      // With one bad link, a majority of three or more servers is still fully connected.
      if (event.from === id || draft.badLink !== undefined || draft.servers.length < 3) return false
      draft.badLink = [id, event.from]
      return true
    case "Heal":
      draft.badLink = undefined
      return true
    case "Propose":
    case "Read":
    case "Compact":
      if (!takesInputs(server)) return false
      if (event._tag === "Compact") feed(draft, id, { _tag: "Compact" })
      else request(draft, id, event._tag === "Read")
      return true
    case "Transfer":
    case "Reconfigure":
      if (!takesInputs(server) || ("voters" in event && !mayAskFor(draft, event.voters))) return false
      if ("voters" in event) want(draft, event.voters)
      draft.used = { ...draft.used, [event._tag]: true }
      feed(draft, id, "leader" in event ? { _tag: "Command", leader: event.leader } : { _tag: "Command", voters: event.voters })
      return true
    case "FailDisk":
    case "RepairDisk":
      // A blocked server has already been told whether its sync fails.
      if (!takesInputs(server) || draft.badDisk !== (event._tag === "FailDisk" ? undefined : id)) return false
      draft.badDisk = event._tag === "FailDisk" ? id : undefined
      return true
    case "LoseDisk":
      // Fewer than three voters have no quorum without this one.
      if (draft.lostDisk !== undefined || draft.used.Reconfigure === true || draft.servers.length < 3) return false
      draft.lostDisk = id
      setServer(draft, id, { disk: emptyDisk })
      losePower(draft, id, 0)
      return true
    case "Failover":
      return true
    case "Flush":
      return finishFlush(draft, id)
    case "Timeout":
      if (!Number.isFinite(msUntilTimer(server))) return false
      advance(draft, [id], Number.POSITIVE_INFINITY)
      return true
    case "Start":
      if (server.process !== undefined || server.failure !== undefined) return false
      start(draft, id)
      unblock(draft, id)
      draft.changed = id
      return true
    case "PowerLoss":
    case "Reboot":
      if (server.process === undefined) return false
      losePower(draft, id, event.seed)
      return event._tag === "PowerLoss" || apply(draft, { _tag: "Start", server: id })
  }
}

const withoutInput: ReadonlySet<Event["_tag"]> = new Set(["Lose", "Break", "Cut", "Heal", "FailDisk", "RepairDisk", "Failover"])

/** The world after an event; undefined if the event is impossible. */
export const take = (world: World, event: Event): World | undefined => {
  const draft: Draft = { ...world, changed: undefined, effects: [], logged: [] }
  if (!apply(draft, event)) return undefined
  const id = event._tag === "Elapse" ? draft.effects[0]?.server : event.server
  if (id !== undefined && event.hasSlowDisk !== true && !withoutInput.has(event._tag)) finishFlushes(draft, id)
  return draft
}

/** Starts all servers with empty disks. @throws SubjectError if one fails */
export const firstWorld = (name: string, part: CheckedPart, constants: Constants): World => {
  const down = { disk: emptyDisk, starts: 0, process: undefined, recovered: { values: [], why: "" }, failure: undefined }
  const voters = Array.from({ length: constants.servers }, (_, at) => at + 1)
  const servers = voters.map((id) => ({ ...down, id, voters, outgoing: [], learners: [] }))
  const draft: Draft = {
    constants,
    name,
    part,
    servers,
    packets: [],
    badLink: undefined,
    badDisk: undefined,
    lostDisk: undefined,
    elapsedMs: 0,
    requested: 0,
    reads: new Set(),
    replied: [],
    lastRead: 0,
    used: {},
    wanted: voters,
    change: undefined,
    leaders: [],
    committed: [],
    heard: new Set(),
    changed: undefined,
    effects: [],
    logged: [],
  }
  for (const { id } of servers) start(draft, id)
  for (const { id } of servers) {
    unblock(draft, id)
    finishFlushes(draft, id)
    const { failure } = serverIn(draft, id)
    if (failure !== undefined) throw new SubjectError(name, `server ${id} fails at its first start, without files: ${failure}`)
  }
  return draft
}
