/**
 * The faults of the condition `bulk`: transfers of a tree or a history that take seconds of CPU time. `TurnsAreShort`: a server divides such
 * work, so that its heartbeats are never late. The simulation charges for bytes and clock readings, so the servers do not report their own costs.
 */
import { setTimeout as sleep } from "node:timers/promises"
import { silenceMinMs } from "../../../../src/protocol/extensions/heartbeats/times.ts"
import { pick } from "../../../engine/ensembles.ts"
import type { Simulation } from "../ensemble.ts"
import type { Handle } from "../service/clients/handle.ts"
import { seconds } from "../troubles.ts"
import { send } from "./administration.ts"
import { serveAll } from "./failover.ts"
import { until } from "./growth.ts"
import { ephemeral, openWithNode, type Scene, sceneFaults } from "./scenes.ts"
import { violation } from "../../../engine/violation.ts"

const timeoutMs = 20_000
const turnMsMax = silenceMinMs / 2
const valueBytes = 1000

type Filler = { readonly handle: Handle; readonly paths: readonly string[] }

const write = async ({ handle, paths }: Filler, count: number, bytes: number): Promise<void> => {
  for (let at = 0; at < count; at += 1)
    await handle.ask({ _tag: "setData", path: paths[at % paths.length]!, data: new Uint8Array(bytes), version: -1 })
}

/** Plays a scene with a large tree, whose nodes end with their session. */
const withLargeTree =
  (play: (scene: Scene, filler: Filler) => Promise<unknown>) =>
  async (scene: Scene): Promise<void> => {
    const handle = await openWithNode(scene, scene.leader, timeoutMs, scene.newPath(), "Java")
    if (handle === undefined) return
    const filler = { handle, paths: Array.from({ length: scene.random.between(80, 120) }, scene.newPath) }
    for (const path of filler.paths) await handle.ask(ephemeral(path))
    await write(filler, filler.paths.length, valueBytes)
    await play(scene, filler)
    await handle.ask({ _tag: "closeSession" })
    for (const { id, machine } of scene.ensemble.members) {
      const { ms, atMs } = machine.longestTurn
      if (ms > turnMsMax)
        scene.found(
          violation("TurnsAreShort", `server ${id} computes for ${Math.round(ms)} ms in one turn of its event loop, at ${seconds(atMs)}`, {
            servers: [id],
          }),
        )
    }
  }

/** Lets a learner miss these writes. */
const miss = async ({ random, learners }: Scene, writes: () => Promise<void>): Promise<void> => {
  const learner = pick(random, learners)
  await learner.process.kill()
  await writes()
  learner.process.start()
  await until(() => serveAll([learner]))
  // The others notice a long turn only after their timeouts.
  await sleep(2 * silenceMinMs)
}

/** Creates the faults of one run. */
export const bulkFaults = (simulation: Simulation, tickMs: number) =>
  sceneFaults(
    simulation,
    "bulk",
    {
      snapshot: withLargeTree((scene, filler) => miss(scene, () => write(filler, filler.paths.length, valueBytes))),
      // The transactions are smaller than a third of the tree, so they come from the log.
      diff: withLargeTree((scene, filler) =>
        miss(scene, () => write({ ...filler, paths: filler.paths.slice(0, 1) }, 4 * filler.paths.length, 0)),
      ),
      backup: withLargeTree(({ random, ensemble }) => send(pick(random, ensemble.members), "/commands/snapshot")),
    },
    { tickMs, quietMs: 1000, expiryMs: 0 },
  )
