/** The settings that change how servers remove nodes without a request, and crashes soon after the end of sessions. */
import { setTimeout as sleep } from "node:timers/promises"
import { pick } from "../../../engine/ensembles.ts"
import { faultsOf } from "../../../rounds/faults.ts"
import type { ConditionDefinition, Run } from "../condition.ts"
import { faultsAmong, type SimulatedFault } from "../faults/faults.ts"
import { ephemeral } from "../faults/scenes.ts"
import { openHandle } from "../service/clients/handle.ts"
import { ttlMaxMs } from "../service/clients/workload.ts"
import { removalTicks } from "../shape.ts"

/** The longest delay of each call of the disk, and the approximate time of a snapshot with this delay, in ms. */
const diskDelayMs = 20
const snapshotMs = 150

/** The sessions of one fault, and their time to create a node, in ms. */
const sessionCount = 5
const creationMs = 500

/**
 * Lets a server start from a snapshot during which sessions have ended. Their nodes are children of the root, because a snapshot
 * begins with the root, and other clients seldom correct its pzxid by a later change.
 */
const crashAfterClosings = ({ simulation: { tree }, shape }: Run): SimulatedFault => ({
  name: "crash after the end of sessions",
  start: async (options) => {
    const { random, ensemble } = options
    const victim = pick(random, ensemble.members)
    const opening = Array.from({ length: sessionCount }, () => openHandle(victim.clientPort, 4 * shape.tickTimeMs))
    const handles = (await Promise.all(opening)).filter((handle) => typeof handle === "object")
    // Another fault can withhold the answers until this one has begun.
    for (const [at, { ask }] of handles.entries()) void ask(ephemeral(`/closing-${at}`))
    await sleep(creationMs)
    const disk = tree.diskOf(victim.machine.host)
    if (disk.delayMs === 0) disk.delayMs = diskDelayMs
    for (const { ask } of handles) {
      await sleep(random.between(1, snapshotMs / sessionCount))
      void ask({ _tag: "closeSession" })
    }
    await sleep(random.between(snapshotMs / 2, 2 * snapshotMs))
    if (disk.delayMs === diskDelayMs) disk.delayMs = 0
    for (const { close } of handles) close()
    const crashes = faultsAmong(faultsOf(["kill another", "power loss of one"]), async () => [victim])
    return pick(random, crashes).start(options)
  },
})

export const removals = {
  about: "closeSessionTxn.enabled is false, and znode.container.checkIntervalMs is shorter than a tick",
  campaigns: ["server", "service", "soak"],
  share: 0.1,
  shape: ({ tickTimeMs, settings, constants, serviceClients, limits, removalMs = 0 }, { randomOf }) => ({
    settings: [
      ...settings,
      "closeSessionTxn.enabled=false",
      `znode.container.checkIntervalMs=${randomOf(9009).skewed(tickTimeMs / 20, tickTimeMs - 1)}`,
      "extendedTypesEnabled=true",
      // The clients of the campaign `service` write so much that more snapshots would make the runs slow.
      `snapCount=${serviceClients ? 50 : pick(randomOf(9010), [2, 6, 20])}`,
    ],
    // The tree changes only between the parts of a snapshot.
    constants: { "storage/snapshotPartBytes": 100, ...constants },
    ...(limits && { limits: { ...limits, allowsTtl: true } }),
    ...(serviceClients && {
      serviceClients: { ...serviceClients, hasRemovableNodes: true },
      removalMs: Math.max(removalMs, ttlMaxMs + removalTicks * tickTimeMs),
    }),
  }),
  open: (run) => {
    const crash = crashAfterClosings(run)
    return { faults: () => [crash, crash] }
  },
} satisfies ConditionDefinition
