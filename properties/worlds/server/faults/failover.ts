/**
 * The faults of the condition `failover`, and the property `FailOverIsBrief`. Each fault happens alone, while a client writes or syncs on each server. The
 * clients of the healthy servers must stay connected, and wait no longer than the limit for this failure.
 */
import { writeFileSync } from "node:fs"
import { setTimeout as sleep } from "node:timers/promises"
import { statusOf } from "../../../../src/audit/live/clients/status.ts"
import { zero } from "../../../../src/base/zxid.ts"
import { handOverFile } from "../../../../src/server/config/data-folders.ts"
import { pick } from "../../../engine/ensembles.ts"
import { type EndFault, type FaultsOptions, frequent, noEnd, stop } from "../../../rounds/faults.ts"
import { hasLogged, type Sentence, sentences } from "../checks/log.ts"
import type { Violation } from "../checks/properties.ts"
import type { Listener, SimulatedEnsemble, SimulatedMember, Simulation } from "../ensemble.ts"
import { epochsIn } from "../events.ts"
import { connectFrame, openConnection, requestFrame } from "../service/clients/connection.ts"
import { seconds } from "../troubles.ts"
import type { SimulatedFault } from "./faults.ts"
import { until } from "./growth.ts"
import { setDirections } from "./hangs.ts"
import { violation } from "../../../engine/violation.ts"

type Options = FaultsOptions<SimulatedEnsemble>

/** Asks a leader to hand over, as `zkServer.sh hand-over` does. The leader finds the request within a second. */
export const askToHandOver = ({ id, machine }: SimulatedMember, { ensemble }: Options, to?: number): void => {
  // The request waits if the server loses its role first, or if its disk is slow.
  const listener: Listener = {
    happened: (member, { _tag }) => {
      if (member.id !== id || _tag !== "HandOverRequested") return
      ensemble.troubles.add([id])
      ensemble.listeners.delete(listener)
    },
  }
  ensemble.listeners.add(listener)
  writeFileSync(`/${machine.host}/data/${handOverFile}`, `${to ?? ""}\n`)
}

/** The pause between two writes of a client, and the time for which it is watched after the fault has begun, in ms. */
const writeEveryMs = 50
const watchedMs = 7000

/** The longest time for which an observer lets the voters go first, by default, in ms. */
const observerDelayMs = 200

/** The time without faults before each fault, in ms. Servers that have just started announce longer steps. */
const quietMs = 5000

/** The time after which servers have forgotten the failures of leaders, with a margin, in ms. */
export const calmMs = 65_000

/**
 * The requests of the clients. Each needs a quorum, and leaves the tree as it is. The deletion fails, but takes a zxid. After a sync, the servers
 * have equal histories, so that their ids decide the election.
 */
const requests = [
  { _tag: "delete", path: "/missing", version: -1 },
  { _tag: "sync", path: "/" },
] as const

/** Starts a client that sends a request to a server again and again. */
const writerAt = ({ clientPort }: SimulatedMember, request: (typeof requests)[number], now: () => number, timeoutMs: number) => {
  const seen = { answeredAt: now(), longestMs: 0, endedAt: undefined as number | undefined }
  let xid = 0
  let isOver = false
  const write = (): void => {
    xid += 1
    connection.send(requestFrame(xid, isOver ? { _tag: "closeSession" } : request))
  }
  const connection = openConnection(clientPort, {
    opened: () => connection.send(connectFrame(zero, timeoutMs, undefined)),
    frame: () => {
      seen.longestMs = Math.max(seen.longestMs, now() - seen.answeredAt - writeEveryMs)
      seen.answeredAt = now()
      setTimeout(write, writeEveryMs)
    },
    ended: () => {
      seen.endedAt ??= now()
    },
  })
  return (): { readonly pauseMs: number; readonly endedAt: number | undefined } => {
    isOver = true
    setTimeout(connection.close, 1000)
    return { pauseMs: Math.max(seen.longestMs, now() - seen.answeredAt - writeEveryMs), endedAt: seen.endedAt }
  }
}

/** A failure and its targets. */
export type Row = {
  readonly victim: "leader" | "follower"
  /** The longest pause of the clients of the other servers, in ms. */
  readonly pauseMs: number
  readonly elections: 0 | 1
  /** The victim's client stays connected, or is disconnected within two thirds of its timeout. Undefined for no demand. */
  readonly own?: "stays" | "leaves"
  /** True if the victim is the only healthy server. The others may let their clients go. */
  readonly isStar?: true
  /** The line that the victim must log. */
  readonly line?: Sentence
  /** Runs before the clients connect. Its result is called after the fault has ended. */
  readonly prepare?: (leader: SimulatedMember, options: Options) => Promise<EndFault>
  readonly start: (victim: SimulatedMember, leader: SimulatedMember, options: Options) => EndFault | Promise<EndFault>
}

export type Rows = Readonly<Record<string, Row>>

/** True if all these servers report a role. */
export const serveAll = async (members: readonly SimulatedMember[]): Promise<boolean> =>
  (await Promise.all(members.map(({ clientPort }) => statusOf(clientPort)))).every((one) => one?.mode !== undefined)

const losing = (isLost: (from: number, to: number, victim: number, leader: number) => boolean): Row["start"] => {
  return (victim, leader, { ensemble }) => setDirections(ensemble, (from, to) => !isLost(from, to, victim.id, leader.id))
}

const silent = { victim: "leader", pauseMs: 1200, elections: 1 } as const
const planned = { victim: "leader", pauseMs: 200, elections: 1, line: "handsOver" } as const
const cutOff = { victim: "follower", pauseMs: 200, elections: 0, own: "leaves" } as const

export const failOverRows = {
  kill: { ...silent, pauseMs: 300, start: ({ process }) => process.kill().then(() => process.start) },
  restart: { ...planned, start: (victim) => stop(victim).then(() => victim.process.start) },
  handover: {
    ...planned,
    own: "stays",
    start: (victim, _, options) => {
      askToHandOver(victim, options)
      return noEnd
    },
  },
  freeze: {
    ...silent,
    start: ({ process }) => {
      process.pause()
      return process.resume
    },
  },
  vanish: { ...silent, own: "leaves", start: losing((from, to, victim) => from === victim || to === victim) },
  mute: { ...silent, own: "leaves", start: losing((from, _, victim) => from === victim) },
  deaf: { ...silent, own: "leaves", start: losing((_, to, victim) => to === victim) },
  star: {
    victim: "follower",
    pauseMs: 3000,
    elections: 1,
    isStar: true,
    start: losing((from, to, victim) => from !== victim && to !== victim),
  },
  "one link": { ...cutOff, start: losing((from, to, victim, leader) => [from, to].includes(victim) && [from, to].includes(leader)) },
  "isolated follower": { ...cutOff, start: losing((from, to, victim) => from === victim || to === victim) },
} satisfies Rows

export const handOverName = "handover of the leader"

/** A request to hand over among other faults, to any server or to none. */
export const handOverFault: SimulatedFault = {
  name: handOverName,
  weight: frequent,
  start: async (options) => {
    const { random, ensemble, leader } = options
    const leading = await leader()
    const victim = ensemble.members.find(({ id, process }) => id === leading && process.isRunning())
    if (victim === undefined) return undefined
    askToHandOver(victim, options, random.chance(0.5) ? pick(random, ensemble.members).id : undefined)
    return noEnd
  },
}

/** Creates the faults of an ensemble whose participants have the ids from 1 to `participants`. */
export const failOverFaults = ({ world }: Simulation, participants: number, tickMs: number, rows: Rows = failOverRows) => {
  const wrong: Violation[] = []
  const timeoutMs = 2 * tickMs
  let silentLeaders = 0

  const play = async (name: string, row: Row, options: Options): Promise<EndFault | undefined> => {
    const { random, ensemble } = options
    const { members, events } = ensemble
    await until(() => serveAll(members))
    // After two silent leaders in a row, the third gets more time, unless a calm period has ended the backoff.
    const isSilence = row.elections === 1 && row.pauseMs >= silent.pauseMs
    await sleep(isSilence && silentLeaders === 2 ? calmMs : quietMs)
    if (isSilence) silentLeaders = (silentLeaders % 2) + 1
    const leader = members[((await options.leader()) ?? 0) - 1]
    if (leader === undefined) return undefined
    const followers = members.slice(0, participants).filter((one) => one !== leader)
    const victim = row.victim === "leader" ? leader : pick(random, followers)
    const request = pick(random, requests)
    const endPreparation = await row.prepare?.(leader, options)
    const writers = members.map((member) => ({ member, end: writerAt(member, request, world.now, timeoutMs) }))
    await sleep(random.between(1000, 2000))
    const [beganAt, known] = [world.now(), epochsIn(events).size]
    const endFault = await row.start(victim, leader, options)
    await sleep(watchedMs)

    const problems = writers.flatMap(({ member, end }): readonly string[] => {
      const { pauseMs, endedAt } = end()
      const client = `the client of server ${member.id}`
      if (member === victim && row.own === "leaves")
        return (endedAt ?? world.now()) - beganAt > (2 * timeoutMs) / 3 ? [`${client} stays connected for two thirds of its timeout`] : []
      if (member === victim ? row.own === undefined && row.isStar !== true : row.isStar === true && endedAt !== undefined) return []
      if (endedAt !== undefined) return [`${client} is disconnected at ${seconds(endedAt)}`]
      const mostMs = row.pauseMs + (member.id > participants ? observerDelayMs : 0)
      return pauseMs > mostMs ? [`${client} waits for ${Math.round(pauseMs)} ms, instead of at most ${mostMs}`] : []
    })
    const epochs = epochsIn(events).size - known
    if (epochs !== row.elections) problems.push(`${epochs} epochs begin, instead of ${row.elections}`)
    if (row.line !== undefined && !hasLogged(ensemble, victim, row.line, { sinceMs: beganAt }))
      problems.push(`server ${victim.id} logs no line with "${sentences[row.line][0]}"`)
    for (const problem of problems.slice(0, wrong.length === 0 ? 1 : 0)) {
      wrong.push(
        violation("FailOverIsBrief", `after "${name}" of server ${victim.id} at ${seconds(beganAt)}, ${problem}`, { servers: [victim.id] }),
      )
      ensemble.note(wrong[0]!)
    }
    await endFault()
    await endPreparation?.()
    return noEnd
  }

  return {
    scripts: Object.entries(rows).flatMap(([name, row]): readonly SimulatedFault[] =>
      // Of three servers, the leader and the centre of a star are a quorum.
      row.isStar === true && participants < 4 ? [] : [{ name: `failover: ${name}`, start: (options) => play(name, row, options) }],
    ),
    wrong: (): readonly Violation[] => wrong,
  }
}
