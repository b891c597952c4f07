/**
 * Faults that only a simulation can cause: errors of single system calls, a kill in the middle of a callback, clocks that jump, and connections
 * that lose or delay data. Kills, pauses and partitions are in properties/rounds/faults.ts. docs/contributing.md lists the steps to add a fault.
 */
import type { Random } from "../../../../src/base/random.ts"
import { pick } from "../../../engine/ensembles.ts"
import { type EndFault, type Fault, type FaultsOptions, frequent, noEnd, restart, threatened, type Traits } from "../../../rounds/faults.ts"
import type { SimulatedEnsemble, SimulatedMember, Simulation } from "../ensemble.ts"
import { becomes } from "../events.ts"
import { someOf } from "../shape.ts"
import type { Machine } from "../system/world.ts"
import { reach } from "../points.ts"

export type SimulatedFault = Fault<SimulatedEnsemble>
type Options = FaultsOptions<SimulatedEnsemble>

/**
 * Patterns for the paths of files. Each disk error affects the files of one pattern. Rarely written files have patterns of their own,
 * because they would hardly ever have an error otherwise.
 */
const files = [/\/log\./, /\/log\./, /\/log\./, /\/snapshot|\.dynamic/, /Epoch/, /version-2/] as const

/**
 * Patterns for the names of system calls. Each disk error affects the calls of one pattern. Most errors concern syncs, because a failed
 * sync is the most dangerous error, and syncs are rare.
 */
const calls = [/./, /sync/, /sync/, /sync/] as const

const hourMs = 3_600_000

/**
 * Sets these clocks to the most advanced setting that one of them has had. As in ZooKeeper, the leader's clock determines the age of a node. So a
 * leader whose clock is behind would keep the unused containers of an earlier leader beyond the end of a run.
 */
export const advanceClocks = (machines: readonly Machine[]): void => {
  const offsetMs = Math.max(...machines.map(({ wallOffsetMaxMs }) => wallOffsetMaxMs))
  if (machines.some(({ wallOffsetMs }) => wallOffsetMs < offsetMs)) reach("clocks advanced for the removal of containers")
  for (const machine of machines) machine.wallOffsetMs = offsetMs
}

/** Draws the faults of a run. Frequent ones can be drawn several times. */
export const drawFaults = (random: Random, all: readonly SimulatedFault[], count: number): readonly SimulatedFault[] =>
  someOf(
    random,
    all.flatMap((fault) => Array.from({ length: fault.weight ?? 2 }, () => fault)),
    count,
  )

/** True for a fault of a single server, whatever its role is. */
export const isOfOneServer = ({ hits }: SimulatedFault): boolean => hits === "server"

/** Restricts faults of single servers to some victims. */
export const faultsAmong = (
  faults: readonly SimulatedFault[],
  victimsIn: (options: Options) => Promise<readonly SimulatedMember[]>,
): readonly SimulatedFault[] =>
  faults.map(({ name, start }) => ({
    name,
    start: async (options) =>
      start({ ...options, ensemble: { ...options.ensemble, members: await victimsIn(options) }, leader: async () => undefined }),
  }))

/** Lets a fault end before the next one begins. */
export const alone = ({ name, start }: SimulatedFault): SimulatedFault => ({
  name,
  start: async (options) => {
    const end = await start(options)
    await end?.()
    return end && noEnd
  },
})

/** The longest delay of a call on a slow disk. */
const slowWriteTicks = 2.5

/** A random running server; undefined if there is none. */
const victimIn = ({ random, ensemble: { members } }: Options): SimulatedMember | undefined =>
  pick(
    random,
    members.filter(({ process }) => process.isRunning()),
  )

/** A fault of a running server. */
export const ofServer = (name: string, traits: Traits, start: (victim: SimulatedMember, options: Options) => EndFault): SimulatedFault => ({
  ...traits,
  name,
  start: (options) => {
    const victim = victimIn(options)
    return victim && start(victim, options)
  },
})

const killWithinCall = (name: string, losesPower: boolean): SimulatedFault =>
  ofServer(name, { hits: "server", ...(losesPower && { weight: frequent }) }, (victim, options) => {
    const process = victim.process.running()
    if (process === undefined) return noEnd
    const { random, count } = options
    const { atLastCall } = process
    const endThreat = victim.process.expectEnd()
    threatened.add(victim)
    process.callsLeft = random.skewed(1, 3000)
    process.atLastCall = () => {
      atLastCall()
      if (losesPower) count("bytes that a power loss could take", victim.losePower(random))
    }
    return async () => {
      await restart(victim, options)
      threatened.delete(victim)
      endThreat()
    }
  })

/** Creates the faults that need no condition. */
export const simulatedFaults = ({ world, tree }: Simulation, tickTimeMs: number): readonly SimulatedFault[] => [
  ofServer("disk error", { hits: "server" }, (victim, options) => {
    const { random } = options
    const disk = tree.diskOf(victim.machine.host)
    const endThreat = victim.process.expectEnd()
    options.ensemble.troubles.set([victim.id], "disk error", true)
    disk.fault = {
      code: random.chance(0.7) ? "EIO" : "ENOSPC",
      concerns: pick(random, files),
      calls: pick(random, calls),
      callsLeft: random.skewed(0, 10),
      isLasting: random.chance(0.5),
    }
    return async () => {
      disk.fault = undefined
      await restart(victim, options, "faulty")
      options.ensemble.troubles.set([victim.id], "disk error", false)
      endThreat()
    }
  }),
  killWithinCall("kill within a call", false),
  killWithinCall("power loss within a call", true),
  ofServer("slow disk", { hits: "server", effect: "delay" }, ({ id, machine }, { random, ensemble: { troubles } }) => {
    const disk = tree.diskOf(machine.host)
    troubles.set([id], "slow disk", true)
    disk.delayMs = random.skewed(5, slowWriteTicks * tickTimeMs)
    return () => {
      disk.delayMs = 0
      // The last slow call can still be under way.
      troubles.add([id], slowWriteTicks * tickTimeMs)
      troubles.set([id], "slow disk", false)
    }
  }),
  {
    name: "stalled connection",
    start: (options) => {
      const [one, other] = [victimIn(options), victimIn(options)]
      if (one === undefined || other === undefined || one === other) return undefined
      // The servers must notice this themselves: a real system closes such a connection only after a quarter of an hour.
      options.ensemble.stall(one.id, other.id)
      return noEnd
    },
  },
  ofServer("clock jump", { hits: "server", effect: "harmless" }, ({ machine }, { random }) => {
    machine.wallOffsetMs += random.between(-hourMs, hourMs)
    machine.wallOffsetMaxMs = Math.max(machine.wallOffsetMaxMs, machine.wallOffsetMs)
    return noEnd
  }),
  ofServer("busy process", { hits: "server", effect: "delay" }, (victim, { random, ensemble }) => {
    const process = victim.process.running()
    if (process === undefined) return noEnd
    const busyMs = random.skewed(1, 3.75 * tickTimeMs)
    ensemble.troubles.add([victim.id], busyMs)
    process.busyUntil = Math.max(process.busyUntil, world.now() + busyMs)
    process.wokeAtMs = process.busyUntil
    return noEnd
  }),
]

/** The interval at which the simulation looks for a new leader, in ms. It is shorter than the time in which a leader finds a quorum. */
const lookMs = 1

/** Cuts off one server, and connects all others. */
const isolate = ({ members, endLinkFaults, setLink, cut }: SimulatedEnsemble, id: number): void => {
  endLinkFaults()
  for (const other of members) {
    if (other.id === id) continue
    setLink(id, other.id, { forward: false, backward: false, refuses: true, delayMs: 0 })
    setLink(other.id, id, { forward: false, backward: false, refuses: true, delayMs: 0 })
    cut(id, other.id)
  }
}

/** Faults that need several elections to show their effect. Only the long runs of the campaign `soak` have them. */
export const longFaults: readonly SimulatedFault[] = [
  {
    name: "silent firewall",
    start: ({ random, ensemble }) => {
      const [one, other] = someOf(random, ensemble.members, 2)
      return one && other && ensemble.swallow(one.id, other.id)
    },
  },
  {
    name: "isolate each new leader",
    weight: frequent,
    start: async ({ leader, ensemble }) => {
      const first = await leader()
      if (first === undefined) return undefined
      const state = { isOver: false }
      let read = ensemble.events.length
      isolate(ensemble, first)
      const watch = async (): Promise<void> => {
        while (!state.isOver) {
          const next = ensemble.events.slice(read).find((event) => becomes(event, "LEADING"))
          read = ensemble.events.length
          if (next !== undefined) isolate(ensemble, next.server)
          await new Promise((resolve) => void setTimeout(resolve, lookMs))
        }
      }
      void watch()
      return () => {
        state.isOver = true
        ensemble.endLinkFaults()
      }
    },
  },
]
