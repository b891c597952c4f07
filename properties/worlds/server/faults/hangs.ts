/** Faults in which nothing fails, but something waits: a disk hangs, a follower is frozen, or only some directions of some links work. */
import { setTimeout as sleep } from "node:timers/promises"
import { pick } from "../../../engine/ensembles.ts"
import { noFaults } from "../../../rounds/ensemble.ts"
import { type EndFault, type FaultsOptions, faultsOf, stop } from "../../../rounds/faults.ts"
import type { SimulatedEnsemble, SimulatedMember, Simulation } from "../ensemble.ts"
import type { SimulatedFault } from "./faults.ts"

type Options = FaultsOptions<SimulatedEnsemble>

/** The system calls that hang: all, as on a lost network volume, or only those that a page cache cannot serve. */
const calls = [/./, /./, /sync/, /sync/, /write/, /open|read|scandir|stat/] as const

/** The files whose calls hang. Logs, snapshots and the server's own log can be on different volumes. */
const files = [/./, /./, /./, /\/log\./, /\/snapshot|Epoch/, /\/logs\//] as const

/** The longest fault, in ticks: four minutes with the default tickTime. Most are much shorter. */
const longestTicks = 120

/** The faults that make a server with a hanging disk lose its role, or that need this server. */
const companions = ["isolate the leader", "isolate another", "kill the leader", "kill another", "stop one", "one-way link"] as const

/** Lets calls hang for some time. This ends by itself, because other faults wait for a server that waits for its disk. */
export const hang = (
  { world, tree }: Simulation,
  { id, machine }: SimulatedMember,
  { ensemble }: Pick<Options, "ensemble">,
  ms: number,
  which: RegExp,
  concerns: RegExp,
): Promise<void> => {
  const disk = tree.diskOf(machine.host)
  disk.hangs = [...disk.hangs.filter(({ untilMs }) => untilMs > world.now()), { calls: which, concerns, untilMs: world.now() + ms }]
  ensemble.troubles.add([id], ms, "frozen")
  ensemble.note(`the calls ${which} of the files ${concerns} hang on server ${id} for ${ms} ms`, { servers: [id] })
  return sleep(ms)
}

/** Creates the faults. `others` can happen meanwhile. */
export const hangFaults = (
  simulation: Simulation,
  { tickTimeMs, areLong, others }: { readonly tickTimeMs: number; readonly areLong: boolean; readonly others: readonly SimulatedFault[] },
): readonly SimulatedFault[] => {
  const durationMs = ({ random }: Options): number =>
    (areLong || random.chance(0.05) ? random.between(longestTicks / 2, longestTicks) : random.between(2, 25)) * tickTimeMs

  /** The running leader, or another running server. */
  const victimIn = async ({ random, ensemble, leader }: Options, leads: boolean): Promise<SimulatedMember | undefined> => {
    const leading = await leader()
    return pick(
      random,
      ensemble.members.filter(({ id, process }) => process.isRunning() && (id === leading) === leads),
    )
  }

  const hangingDisk = (name: string, leads: boolean, isAlone = false): SimulatedFault => ({
    name,
    start: async (options) => {
      const { random } = options
      const victim = await victimIn(options, leads)
      if (victim === undefined) return undefined
      const over = hang(simulation, victim, options, durationMs(options), pick(random, calls), pick(random, files))
      await sleep(random.skewed(1, 3 * tickTimeMs))
      const kind = isAlone ? undefined : random.between(0, 3)
      const other = kind === 0 ? pick(random, others) : kind === 1 ? pick(random, faultsOf(companions)) : undefined
      if (other !== undefined) options.ensemble.note(`meanwhile: ${other.name}`)
      const { id: peer } = pick(random, options.ensemble.members)
      const isCut = (one: number, two: number): boolean => one === victim.id && (kind === 2 || two === peer)
      const end =
        (kind ?? 0) >= 2 ? setDirections(options.ensemble, (from, to) => !isCut(from, to) && !isCut(to, from)) : await other?.start(options)
      return async () => {
        if (random.chance(0.7)) await over
        await end?.()
        await over
      }
    },
  })

  /** A fault of links that lasts long enough for several elections. */
  const ofLinks = (name: string, start: (options: Options) => Promise<EndFault | undefined> | EndFault): SimulatedFault => ({
    name,
    start: async (options) => {
      const end = await start(options)
      if (end !== undefined) await sleep(durationMs(options))
      return end
    },
  })

  return [
    { ...hangingDisk("hanging disk", false, true), hits: "server" },
    hangingDisk("hang of the leader", true, true),
    hangingDisk("hang of the leader, and a second fault", true),
    hangingDisk("hang of another, and a second fault", false),
    {
      // A lost machine in a cloud often looks like this. Its clients must not keep their locks while the others expire their sessions.
      name: "hang of a server that is then cut off",
      start: async (options) => {
        const { random, ensemble } = options
        const victim = await victimIn(options, random.chance(0.7))
        if (victim === undefined) return undefined
        const over = hang(simulation, victim, options, 15 * tickTimeMs + durationMs(options), random.chance(0.7) ? /sync/ : /./, /./)
        await sleep(random.between(0, 3 * tickTimeMs))
        const end = setDirections(ensemble, (from, to) => from !== victim.id && to !== victim.id)
        await over
        return end
      },
    },
    {
      name: "stop the leader beside a frozen follower",
      start: async (options) => {
        const { random } = options
        const [leader, follower] = [await victimIn(options, true), await victimIn(options, false)]
        if (leader === undefined || follower === undefined || !leader.process.isLoaded()) return undefined
        const isPaused = random.chance(0.5)
        if (isPaused) follower.process.pause()
        const over = isPaused ? undefined : hang(simulation, follower, options, durationMs(options), /./, /./)
        await sleep(random.skewed(1, 3 * tickTimeMs))
        await stop(leader)
        return async () => {
          await over
          if (isPaused) follower.process.resume()
          leader.process.start()
        }
      },
    },
    ofLinks("deaf or mute server", async (options) => {
      const victim = await victimIn(options, options.random.chance(0.5))
      const isDeaf = options.random.chance(0.5)
      return victim && setDirections(options.ensemble, (from, to) => (isDeaf ? to : from) !== victim.id)
    }),
    ofLinks("leader with one link", async (options) => {
      const [leader, other] = [await victimIn(options, true), await victimIn(options, false)]
      const passes = (...ends: readonly number[]): boolean => !ends.includes(leader?.id ?? 0) || ends.includes(other?.id ?? 0)
      return leader && setDirections(options.ensemble, passes)
    }),
    ofLinks("partial partition", ({ random, ensemble }) => {
      const isSymmetric = random.chance(0.5)
      const draws = new Map<string, boolean>()
      return setDirections(ensemble, (from, to) => {
        const key = isSymmetric && from > to ? `${to}-${from}` : `${from}-${to}`
        if (!draws.has(key)) draws.set(key, random.chance(isSymmetric ? 0.6 : 0.8))
        return draws.get(key) === true
      })
    }),
  ]
}

/** Drops the packets from one server to another unless `passes` returns true, whichever of them has opened the connection. */
export const setDirections = (ensemble: SimulatedEnsemble, passes: (from: number, to: number) => boolean): EndFault => {
  const changed = ensemble.members.flatMap(({ id: from }) =>
    ensemble.members.flatMap(({ id: to }) => (from === to || (passes(from, to) && passes(to, from)) ? [] : [[from, to] as const])),
  )
  for (const [from, to] of changed) ensemble.setLink(from, to, { ...noFaults, forward: passes(from, to), backward: passes(to, from) })
  ensemble.note(`packets are lost: ${changed.flatMap(([from, to]) => (passes(from, to) ? [] : `${from} to ${to}`)).join(", ")}`)
  return () => {
    for (const [from, to] of changed) ensemble.setLink(from, to, noFaults)
  }
}
