/** Audits a healthy simulated ensemble whose clients hear one lie. Runs in threads in which functions of Node.js are simulated. */
import { Random } from "../../../../src/base/random.ts"
import { usualServerSizes } from "../../../../src/server/system/sizes.ts"
import { threadCpuMs } from "../../../engine/processor-time.ts"
import { hostOf, routeIn } from "../../../worlds/server/addresses.ts"
import { openSimulated, type SimulatedEnsemble } from "../../../worlds/server/ensemble.ts"
import { fileTree } from "../../../worlds/server/system/file-tree.ts"
import type { EnterWorld } from "../../../worlds/server/system/install.ts"
import { networkOf } from "../../../worlds/server/system/network.ts"
import { simulatedSystem } from "../../../worlds/server/system/services.ts"
import { worldOf } from "../../../worlds/server/system/world.ts"
import type { Sides } from "./conversation.ts"
import { interrupted } from "./interrupted.ts"
import { type LieName, lies } from "./lies.ts"
import { openLyingProxies } from "./proxy.ts"
import { playProxied } from "./round.ts"

export type LieRun = {
  /** Without a name, the proxies tell the truth. */
  readonly lie?: LieName | undefined
  readonly seed: number
  /** True if the connections of the clients are interrupted. */
  readonly isInterrupted?: true
}

const ids = [1, 2, 3] as const
const firstServerPort = 2181
const firstProxyPort = 20_001
const firstReaderPort = 20_101
const clientsHost = "clients"
/** Short logs, because reading the default of 64 MB takes most of the time. */
const settings = ["preAllocSize=16", "tickTime=400", "extendedTypesEnabled=true"]
/** `syncLimit` and one more tick of the simulated servers. */
export const silenceMs = 6 * 400
/** The simulated duration of the workload. */
const defaultSeconds = 8
/** The latency between server 1 and the others, if it is delayed. */
const delayMs = 400
const root = "/audit"
/** The simulated time after which a run is given up. */
const endlessMs = 300_000

/** Audits the ensemble. The sessions that read the final tree hear only lies about that tree. */
const audit = async ({ members }: Pick<SimulatedEnsemble, "members">, { lie, seed, isInterrupted }: LieRun) => {
  const servers = ids.map((_, index) => ({ host: "127.0.0.1", port: firstServerPort + index }))
  const told = lie && lies[lie]
  const isForReaders = told !== undefined && "isForReaders" in told
  const random = new Random(seed)
  const open = (first: number, isLying: boolean, disturb?: (sides: Sides) => Sides) =>
    openLyingProxies(
      servers,
      isLying ? told?.lie : undefined,
      ids.map((_, index) => first + index),
      disturb,
    )
  const proxies = await open(firstProxyPort, !isForReaders, isInterrupted && ((sides) => interrupted(sides, random)))
  const readers = await open(firstReaderPort, isForReaders)
  for (const { process } of members) process.start()
  const { violations, undecided, histories, last, totals } = await playProxied({
    host: clientsHost,
    clientPorts: proxies.ports,
    readerPorts: readers.ports,
    root,
    seed,
    seconds: told !== undefined && "seconds" in told ? told.seconds : defaultSeconds,
    rate: 60,
    sessionTimeoutsMs: [1000, 7000],
    silenceMs,
    features: ["multis", "syncs", "containers", "ttls", "observed"],
  })
  return { violations, undecided, histories, last, totals, hasLied: proxies.hasLied() || readers.hasLied() }
}

const play = async (enterWorld: EnterWorld, run: LieRun) => {
  const begunMs = threadCpuMs()
  let error: unknown
  let heard: Awaited<ReturnType<typeof audit>> | undefined
  const world = worldOf({ seed: run.seed, failed: (_, thrown) => (error ??= thrown) })
  const tree = fileTree()
  const isDelayed = run.lie !== undefined && "isFollowerDelayed" in lies[run.lie]
  const network = networkOf(world, routeIn(world.machineAt), {
    latencyMsOf: (link) => (isDelayed && link.startsWith(`${hostOf(1)}-`) ? delayMs : 0),
  })
  const system = simulatedSystem(enterWorld(world, tree, network), usualServerSizes)
  world.spawn(world.machineAt(clientsHost), () => {
    const shape = { participants: ids.length, observers: 0, skipsFlushes: false, clientGroups: 0 }
    audit(openSimulated({ world, tree, network }, { ...shape, system, settings }), run).then(
      (result) => (heard = result),
      (thrown: unknown) => (error ??= thrown),
    )
  })
  await world.run(() => heard !== undefined || error !== undefined || world.now() > endlessMs)
  if (heard === undefined) throw error ?? new Error(`the run is not over after ${endlessMs / 1000} s`)
  return { ...heard, processorMs: threadCpuMs() - begunMs }
}

export type Heard = Awaited<ReturnType<typeof play>>

export const functionsOf = (enterWorld: EnterWorld) => ({ play: (run: LieRun) => play(enterWorld, run) })

export type Lying = ReturnType<typeof functionsOf>
