/**
 * The faults of the condition `aimed`. A failover takes about 0.1 s, so a fault at a random time seldom falls into one. Here, a first fault
 * leads to an event of the protocol, and a second fault begins at this event.
 */
import { setTimeout as sleep } from "node:timers/promises"
import { zero } from "../../../../src/base/zxid.ts"
import { txnType } from "../../../../src/store/tree/txn.ts"
import type { WirePacket } from "../../../../src/wire/quorum-packet-contents.ts"
import { pick } from "../../../engine/ensembles.ts"
import { type EndFault, type FaultKind, type FaultsOptions, noEnd } from "../../../rounds/faults.ts"
import { typeAt } from "../checks/quorum-traffic.ts"
import type { Listener, SimulatedEnsemble } from "../ensemble.ts"
import type { ServerEvent } from "../events.ts"
import { connectFrame, exchange, requestFrame } from "../service/clients/connection.ts"
import { someOf } from "../shape.ts"
import { phases } from "../system/event-queue.ts"
import { type Endpoint, idOf } from "../system/network.ts"
import type { World } from "../system/world.ts"
import { handOverName } from "./failover.ts"
import { faultsAmong, isOfOneServer, type SimulatedFault } from "./faults.ts"
import { lossName } from "./losses.ts"

type Options = FaultsOptions<SimulatedEnsemble>

type Cause = FaultKind | typeof handOverName | typeof lossName

/** An event: a packet between a leader and a learner, or an event of a server. */
type Aim = {
  readonly packet?: (packet: WirePacket) => boolean
  readonly event?: (event: ServerEvent) => boolean
  /** The names of the faults that usually lead to the event. */
  readonly causes: readonly Cause[]
  /** True if only the events of a server under repair count. */
  readonly isOfRepair?: true
}

const leaderChanges = ["kill the leader", "pause the leader", "isolate the leader", handOverName] as const

const among = (faults: readonly SimulatedFault[], names: readonly Cause[]): readonly SimulatedFault[] =>
  faults.filter(({ name }) => names.some((one) => one === name))

/** The events, by their names in the report. */
export const aims = {
  "a promise": { packet: ({ _tag }) => _tag === "ACKEPOCH", causes: leaderChanges },
  NEWLEADER: { packet: ({ _tag }) => _tag === "NEWLEADER", causes: leaderChanges },
  "a truncation": { packet: ({ _tag }) => _tag === "TRUNC", causes: ["isolate the leader"] },
  "a snapshot": { packet: ({ _tag }) => _tag === "SNAP", causes: ["kill another", "isolate the leader", lossName] },
  "a hold": {
    event: (event) => event._tag === "NewRole" && event.hasLeft,
    causes: ["kill the leader", "pause the leader", handOverName, "break a connection"],
  },
  "a handover": { event: ({ _tag }) => _tag === "HandsOver", causes: [handOverName] },
  "a repair": { event: ({ _tag }) => _tag === "Synchronizes", causes: [lossName], isOfRepair: true },
  "a change of members": {
    packet: (packet) => packet._tag === "PROPOSAL" && packet.txn.payload[typeAt] === txnType.reconfig,
    causes: ["change a member"],
  },
} as const satisfies Readonly<Record<string, Aim>>

/** The share of events without a second fault. A second fault can hide a server that is stuck after a rare event. */
const undisturbedShare = 0.2

/** The longest time between the event and the second fault, in ms. Half of these faults begin at once. */
const delayMaxMs = 50

/** The shortest duration of the first fault, in ms. In this time, the others usually replace a silent leader. */
const electionMs = 1500

/** The longest further duration of each fault, and the time for which the event is awaited after the first one, in ticks. */
const durationMaxTicks = 8
const awaitedTicks = 2

export type AimOptions = { readonly tickTimeMs: number; readonly isUnderRepair: (id: number) => boolean }

/** Creates the aimed faults of one run. */
export const aimsOf = (world: World, { tickTimeMs, isUnderRepair }: AimOptions) => {
  const packetListeners = new Set<(packet: WirePacket, servers: readonly number[]) => void>()

  /** Waits for the next event, and resolves with its servers. After `giveUp`, it resolves with none. */
  const nextEvent = (aim: Aim, { listeners }: SimulatedEnsemble) => {
    const own = world.current()
    let resolve: (servers: readonly number[]) => void
    const servers = new Promise<readonly number[]>((given) => (resolve = given))
    const end = (ids: readonly number[]): void => {
      packetListeners.delete(sent)
      listeners.delete(listener)
      // The event occurs in the process of a server, which the fault can kill.
      world.schedule(own, 0, phases.immediate, () => resolve(ids))
    }
    const sent = (packet: WirePacket, ids: readonly number[]): void => (aim.packet?.(packet) === true ? end(ids) : undefined)
    const listener: Listener = {
      happened: ({ id }, event) => (aim.event?.(event) === true && (aim.isOfRepair !== true || isUnderRepair(id)) ? end([id]) : undefined),
    }
    packetListeners.add(sent)
    listeners.add(listener)
    return { servers, giveUp: () => end([]) }
  }

  /** Begins a fault, usually one of this server or of the leader. Returns its end, or undefined if no drawn fault can begin. */
  const hit = async (id: number, usual: readonly SimulatedFault[], options: Options): Promise<EndFault | undefined> => {
    const { random, ensemble } = options
    const victims = async () => ensemble.members.filter((member) => member.id === id)
    const kinds = [
      faultsAmong(usual.filter(isOfOneServer), victims),
      faultsAmong(among(usual, ["kill another", "power loss of one"]), victims),
      among(usual, ["isolate the leader"]).map(({ start }): SimulatedFault => ({
        name: "isolate one",
        start: () => start({ ...options, leader: async () => id }),
      })),
      among(usual, leaderChanges),
      usual,
    ]
    for (const kind of someOf(random, kinds, kinds.length)) {
      const { name, start } = pick(random, kind)
      ensemble.note(`meanwhile: ${name}`)
      const end = await start(options)
      if (end !== undefined) return end
    }
    return undefined
  }

  const play = async (event: string, aim: Aim, cause: SimulatedFault, usual: readonly SimulatedFault[], options: Options) => {
    const { random, ensemble, count } = options
    const { servers, giveUp } = nextEvent(aim, ensemble)
    const second = servers.then(async (ids) => {
      if (ids.length === 0 || random.chance(undisturbedShare)) return
      const id = pick(random, ids)
      ensemble.note(`server ${id} takes part in ${event}`, { servers: [id] })
      if (random.chance(0.5)) await sleep(random.skewed(1, delayMaxMs))
      const end = await hit(id, usual, options)
      if (end === undefined) return
      count(`faults aimed at ${event}`)
      await sleep(random.skewed(1, durationMaxTicks * tickTimeMs))
      await end()
    })
    ensemble.note(`waiting for ${event} after: ${cause.name}`)
    const leader = ensemble.members[((await options.leader()) ?? 0) - 1]
    const endCause = await cause.start(options)
    // A new session is a transaction. If the leader is cut off, it must truncate its log later.
    if (leader !== undefined)
      void exchange(leader.clientPort, [connectFrame(zero, 2 * tickTimeMs, undefined), requestFrame(1, { _tag: "closeSession" })])
    await sleep(electionMs + random.skewed(0, durationMaxTicks * tickTimeMs))
    await endCause?.()
    await Promise.race([servers, sleep(awaitedTicks * tickTimeMs)])
    giveUp()
    await second
    return noEnd
  }

  return {
    /** Must be called for all packets between leaders and learners. */
    sent: ({ local, remote }: Endpoint, packet: WirePacket): void => {
      for (const listener of packetListeners) listener(packet, [idOf(local.address), idOf(remote.address)])
    },
    /** Returns a fault that aims at a random event. The second fault is one of the `usual` ones, and the first can also be one that a condition has added. */
    fault: (usual: readonly SimulatedFault[], added: readonly SimulatedFault[]): SimulatedFault => {
      const possible = Object.entries<Aim>(aims)
        .map(([event, aim]) => ({ event, aim, causes: among([...usual, ...added], aim.causes) }))
        .filter(({ causes }) => causes.length > 0)
      return {
        name: "two faults in a row",
        start: (options) => {
          const { event, aim, causes } = pick(options.random, possible)
          return play(event, aim, pick(options.random, causes), usual, options)
        },
      }
    },
  }
}
