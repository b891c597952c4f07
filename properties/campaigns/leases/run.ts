/** Plays a scenario with full servers in a simulation thread. It judges nothing: the result is a recording for judge.ts. */
import { readdirSync, readFileSync, writeFileSync } from "node:fs"
import { dirname, join } from "node:path"
import { setTimeout as sleep } from "node:timers/promises"
import * as Zxid from "../../../src/base/zxid.ts"
import { initialize } from "../../../src/server/config/data-folders.ts"
import { identityIn } from "../../../src/store/storage/identity-record.ts"
import { scanLog } from "../../../src/store/storage/log-scan.ts"
import { decodeTxn } from "../../../src/store/tree/txn-codec.ts"
import type { TxnRecord } from "../../../src/store/tree/txn.ts"
import { isMalformed } from "../../../src/wire/jute.ts"
import { keepFailOverTraces } from "../../worlds/server/checks/core-steps.ts"
import { isBetweenServers, isQuorumPort, routeIn } from "../../worlds/server/addresses.ts"
import { type Listener, openSimulated, type SimulatedEnsemble } from "../../worlds/server/ensemble.ts"
import { wireChecks } from "../../worlds/server/checks/wire-checks.ts"
import { detailsOf } from "../../worlds/server/details.ts"
import type { Outcome } from "../../worlds/server/outcome.ts"
import { packetLog } from "../../worlds/server/packet-log.ts"
import { beginRun } from "../../worlds/server/running.ts"
import type { LogEntry } from "../../worlds/server/log-entries.ts"
import { serverSizesOf } from "../../worlds/server/system/constants.ts"
import { fileTree } from "../../worlds/server/system/file-tree.ts"
import type { EnterWorld } from "../../worlds/server/system/install.ts"
import { type Endpoint, networkOf } from "../../worlds/server/system/network.ts"
import { beganMs } from "../../worlds/server/system/scene.ts"
import { simulatedSystem } from "../../worlds/server/system/services.ts"
import { phases } from "../../worlds/server/system/event-queue.ts"
import { type Conversation, startClient } from "./client.ts"
import { becomes } from "../../worlds/server/events.ts"
import { faultText, inject, isIntact, type Surroundings } from "./faults.ts"
import { type Act, type Change, samplingMs, type Scenario, tickMs } from "./scenarios.ts"
import { takePoints } from "../../worlds/server/points.ts"

/** A transaction, with the simulated time of its proposal. */
export type Logged = TxnRecord & { readonly at: number }

/** The servers that have started so far, and the id of the ensemble on the disk of each server, or 0. */
type StoredIds = { readonly started: readonly number[]; readonly stored: readonly number[] }

export type Recording = {
  readonly conversations: readonly Conversation[]
  /** The log at the end; undefined if a snapshot has replaced it on all servers. */
  readonly history: readonly Logged[] | undefined
  /** The times at which faults have begun or ended, and epochs were established. */
  readonly changes: readonly number[]
  /** The servers that have established an epoch, with the times. */
  readonly leaders: readonly { readonly server: number; readonly at: number }[]
  /** The times at which a server under repair has followed a leader. */
  readonly repairs: readonly number[]
  readonly ids: readonly StoredIds[]
  /** True if all servers have served after the last fault, and all clients had their replies. */
  readonly hasSettled: boolean
  /** The trace of leases and holds of each process. */
  readonly traces: readonly string[]
  /** In a recorded run, the simulated time of each line in `traces`. The clock of a server begins at another time. */
  readonly tracedAtMs?: readonly number[]
  /** The coverage points of the servers and the faults. */
  readonly points: Readonly<Record<string, number>>
  readonly unexpectedEnds: readonly string[]
  readonly log: readonly LogEntry[]
} & Pick<Outcome, "packets" | "details" | "troubles">

/** The run increases the counter in `signs` while its simulated time advances. `isRecorded` adds what only a report needs. */
type Run = { readonly scenario: Scenario; readonly signs: Int32Array; readonly isRecorded?: boolean }

export type Runs = { readonly play: (run: Run) => Promise<Recording> }

/** The longest wait for servers or replies without a fault. A connection that is lost unnoticed can last for `initLimit`. */
const settlingMs = 60 * tickMs

/** The number of times that a client sends its routine within a timeout. */
const routinesPerTimeout = 6

const until = async (holds: () => boolean): Promise<boolean> => {
  for (let leftMs = settlingMs; leftMs > 0 && !holds(); leftMs -= samplingMs) await sleep(samplingMs)
  return holds()
}

/** The longest wait for a change. Many faults cause none. */
const changeMs = 3 * tickMs

/** Resolves with the server of the next such change; with undefined if there is none in time. */
const nextChange = ({ world, ensemble: { listeners } }: Surroundings, change: Change): Promise<number | undefined> =>
  new Promise((resolve) => {
    const own = world.current()
    const end = (id?: number): void => {
      // The change occurs in the process of a server, which the next fault can kill.
      if (listeners.delete(listener)) world.schedule(own, 0, phases.immediate, () => resolve(id))
    }
    const listener: Listener = { happened: ({ id }, event) => (event._tag === change ? end(id) : undefined) }
    listeners.add(listener)
    setTimeout(() => end(), changeMs)
  })

const logIn = (folder: string): readonly Logged[] => {
  const logged: Logged[] = []
  for (const name of readdirSync(folder).filter((one) => /^log\.[\da-f]+$/.test(one)))
    scanLog(readFileSync(`${folder}/${name}`), (_high, _low, from, to, bytes) => {
      const record = decodeTxn(Uint8Array.from(bytes.subarray(from, to)))
      if (!isMalformed(record)) logged.push({ ...record, at: Number(record.header.time) - beganMs })
      return true
    })
  return logged
}

/** Joins the logs of synchronized servers. A server that has got a snapshot lacks the beginning, and any server can lack the end. */
const historyOf = (members: SimulatedEnsemble["members"]): Recording["history"] => {
  if (!members.some(({ folder }) => readdirSync(folder).includes("snapshot.0"))) return undefined
  const byZxid = new Map(members.flatMap(({ folder }) => logIn(folder)).map((one) => [Zxid.format(one.header.zxid), one]))
  return [...byZxid.values()].toSorted((one, other) => Zxid.compare(one.header.zxid, other.header.zxid))
}

const follow = async (surroundings: Surroundings, scenario: Scenario): Promise<Omit<Recording, "traces" | "points">> => {
  const { world, ensemble, voters } = surroundings
  const { members } = ensemble
  const { timeoutMs } = scenario
  const conversations: Conversation[] = []
  const changes: number[] = []
  const leaders: Recording["leaders"][number][] = []
  /** The epoch in which each server serves, as its log tells an operator. */
  const epochs = new Map<number, number>()
  let [leader, newest] = [1, 0]
  ensemble.listeners.add({
    started: ({ id }) => void epochs.delete(id),
    happened: ({ id }, event) => {
      if (becomes(event, "LOOKING")) epochs.delete(id)
      const epoch = event._tag === "Established" ? event.epoch : 0
      if (epoch > 0) epochs.set(id, epoch)
      if (epoch <= newest) return
      ;[leader, newest] = [id, epoch]
      changes.push(world.now())
      leaders.push({ server: id, at: world.now() })
    },
  })
  const serving = (): SimulatedEnsemble["members"] => members.filter(({ id }) => epochs.get(id) === newest)
  const serveAll = (): boolean => serving().length === members.length
  const ids: StoredIds[] = []
  const noteIds = (started: SimulatedEnsemble["members"]): void => {
    const stored = members.map((one) => (started.includes(one) ? identityIn(readdirSync(one.folder)).id : 0))
    ids.push({ started: started.map(({ id }) => id), stored })
  }
  if (scenario.hasLateVoter) {
    const early = members.slice(1)
    for (const { process, folder } of early) {
      writeFileSync(join(dirname(folder), initialize), "")
      process.start()
    }
    await until(() => serving().length === early.length)
    await sleep(tickMs)
    noteIds(early)
  }
  for (const { process } of members) process.start()
  await until(serveAll)

  const ports = members.map(({ clientPort }) => clientPort)
  let isEnding = false
  const clients = scenario.clients.map(({ server, routine }, number) => {
    const client = startClient(surroundings, { number, ports, first: server, timeoutMs, conversations })
    const repeat = (): void => client.send(routine.length > 0 && client.isIdle() && !isEnding ? routine : ["ping"])
    // The intervals differ, so that the clients meet each other and the probes in all orders.
    setInterval(repeat, timeoutMs / routinesPerTimeout - 17 * (number + 1))
    return client
  })
  const areIdle = (): boolean => clients.every(({ isIdle }) => isIdle())
  await until(areIdle)

  let changed: number | undefined
  const perform = async (act: Act): Promise<void> => {
    if (act._tag === "Fault") {
      const { target } = act
      const server = typeof target === "number" ? clients[target % clients.length]!.server() : ({ leader, changed }[target] ?? leader)
      const [what, servers] = [faultText(act, server, leader, voters), [server]]
      const note = (fault: "begins" | "ends"): void => {
        ensemble.note(fault === "begins" ? `fault "${act.kind}" for ${act.ms} ms: ${what}` : `end of "${act.kind}"`, { fault, servers })
        changes.push(world.now())
      }
      note("begins")
      await inject(surroundings, act, server, leader)
      return note("ends")
    }
    const client = clients[act.client % clients.length]!
    if (act._tag === "Send") return client.send(act.operations)
    if (act._tag === "Move") return client.move(act.by, act.closes)
    if (act._tag === "Crash") return client.crash()
    client.keepSilent(act.ms)
    return sleep(act.ms + timeoutMs / routinesPerTimeout)
  }
  const repairs: number[] = []
  setInterval(() => {
    if (members.some((one) => epochs.has(one.id) && one.process.running() !== undefined && !isIntact(one))) repairs.push(world.now())
  }, samplingMs)
  const running: Promise<void>[] = []
  for (const { awaits, afterMs, act } of scenario.steps) {
    if (awaits === "recovery") await Promise.all(running).then(() => until(serveAll))
    else if (awaits !== undefined) changed = await nextChange(surroundings, awaits)
    // Even the shortest timer can outlast a step of a synchronization.
    if (awaits === undefined || afterMs > 0) await sleep(afterMs)
    running.push(perform(act))
  }
  await Promise.all(running)
  await sleep(tickMs)
  isEnding = true
  const hasSettled = await until(() => serveAll() && areIdle())
  const history = historyOf(serving())
  noteIds(members)
  return {
    conversations,
    history,
    changes,
    leaders,
    repairs,
    ids,
    hasSettled,
    unexpectedEnds: ensemble.unexpectedEnds,
    log: ensemble.entries,
  }
}

const play = async (enterWorld: EnterWorld, { scenario, signs, isRecorded = false }: Run): Promise<Recording> => {
  const { seed, voters, observers, latencyMs } = scenario
  let ensemble: SimulatedEnsemble | undefined
  let recording: Omit<Recording, "traces" | "points"> | undefined
  const { world, runUntil } = beginRun(seed, signs, () => ensemble?.members ?? [])
  const traces = keepFailOverTraces(world)
  const quorumEndpoints = new Set<Endpoint>()
  const tree = fileTree()
  const recorded = isRecorded
    ? {
        packets: packetLog(world.now, () => 0),
        details: detailsOf({ world, tree }),
        wire: wireChecks({
          participants: voters,
          skipsFlushes: false,
          acknowledgesEarly: false,
          firstCounter: undefined,
          isUnderRepair: () => false,
          isVoter: (id) => id <= voters,
        }),
      }
    : undefined
  const network = networkOf(world, routeIn(world.machineAt), {
    sent: (endpoint, bytes) => {
      if (!isQuorumPort(endpoint)) return bytes
      quorumEndpoints.add(endpoint)
      recorded?.wire.sent(endpoint, bytes, (packet, end) => recorded.packets.sent(endpoint, packet, end))
      return bytes
    },
    arrived: (from, bytes) => (isQuorumPort(from) ? recorded?.packets.arrived(from, bytes) : undefined),
    closed: recorded?.details.closed,
    latencyMsOf: (link) => (isBetweenServers(link) ? latencyMs : 0),
  })
  const simulation = { world, tree, network }
  const system = simulatedSystem(enterWorld(world, simulation.tree, network), serverSizesOf())
  const settings = [`tickTime=${tickMs}`, "preAllocSize=16"]
  world.spawn(world.machineAt("clients"), () => {
    const options = { system, participants: voters, observers, skipsFlushes: false, clientGroups: 0, settings }
    ensemble = openSimulated(simulation, { ...options, stepped: recorded?.details.stepped })
    recorded?.details.install(ensemble)
    void follow({ ...simulation, ensemble, voters, quorumEndpoints }, scenario).then((result) => (recording = result))
  })
  await runUntil(() => recording !== undefined)
  const more = recorded && {
    packets: recorded.packets.events,
    details: recorded.details.all,
    troubles: ensemble!.troubles.all,
    tracedAtMs: traces.times(),
  }
  return { ...recording!, ...more, traces: traces.texts(), points: takePoints() }
}

/** Creates the functions of a thread. */
export const functionsOf = (enterWorld: EnterWorld): Runs => ({ play: (run) => play(enterWorld, run) })
