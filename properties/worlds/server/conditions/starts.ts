/** Faults while all servers start. They must leave nothing behind that delays a later failover. */
import { setTimeout as sleep } from "node:timers/promises"
import { pick } from "../../../engine/ensembles.ts"
import { noFaults } from "../../../rounds/ensemble.ts"
import type { StageSteps } from "../../../rounds/round.ts"
import type { ConditionDefinition } from "../condition.ts"
import type { SimulatedEnsemble } from "../ensemble.ts"
import { calmMs, failOverFaults, failOverRows, serveAll } from "../faults/failover.ts"
import type { SimulatedFault } from "../faults/faults.ts"
import { until } from "../faults/growth.ts"
import { someOf } from "../shape.ts"
import { failover } from "./failover.ts"

/** The longest time between two starts, and for which links stay broken after the last one, in ms. */
const [startMaxMs, brokenMaxMs] = [3000, 15_000]

/** Starts all servers while some pairs cannot connect, as if their names were not published yet, and while other faults occur. */
const startAmidFaults = async ({ random, ensemble, disturb }: StageSteps<SimulatedEnsemble>, faults: readonly SimulatedFault[]) => {
  const { members, setLink, note } = ensemble
  const broken = { ...noFaults, forward: false, backward: false, refuses: random.chance(0.7) }
  // If one server reaches all others, it can lead them, and no later election makes them connect.
  const [centre, share] = random.chance(0.7) ? [pick(random, members).id, 0.9] : [undefined, 0.4]
  for (const { id: one } of members)
    for (const { id: other } of members.slice(one)) {
      if (one === centre || other === centre || !random.chance(share)) continue
      note(`the servers ${one} and ${other} cannot connect`, { servers: [one, other] })
      setLink(one, other, broken)
      setLink(other, one, broken)
    }
  for (const { process } of someOf(random, members, members.length)) {
    process.start()
    await sleep(random.skewed(0, startMaxMs))
  }
  if (random.chance(0.5)) await disturb(faults)
  await sleep(random.between(0, brokenMaxMs))
  ensemble.endLinkFaults()
  await until(() => serveAll(members))
}

export const starts = {
  about: "links and servers fail during the first start, or a restart of all; later, the leader falls silent",
  campaigns: ["server"],
  share: 0.1,
  // Several other conditions have their own beginning.
  replaces: "all",
  voters: "any",
  tickTimeMs: failover.tickTimeMs,
  shape: failover.shape,
  open: ({ simulation, shape }) => {
    const { freeze, vanish } = failOverRows
    return {
      ...failOverFaults(simulation, shape.participants, shape.tickTimeMs, { freeze, vanish }),
      opening:
        ({ usual }) =>
        async (steps) => {
          await startAmidFaults(steps, usual)
          if (steps.random.chance(0.4)) {
            for (const { process } of steps.ensemble.members) await process.kill()
            await startAmidFaults(steps, usual)
          }
          await sleep(calmMs)
          return []
        },
    }
  },
} satisfies ConditionDefinition
