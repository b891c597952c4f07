/** Clients with recipes. Sessions with a short timeout expire during some faults, and containers disappear soon after their last use. */
import { pick } from "../../../engine/ensembles.ts"
import type { ConditionDefinition, Run } from "../condition.ts"
import { type ClientProcesses, recipePopulation } from "../recipes/population.ts"
import type { Shape } from "../shape.ts"
import { phases } from "../system/event-queue.ts"

const processesOf = ({ simulation: { world } }: Run): ClientProcesses => ({
  start: (run) => {
    const started = world.spawn(world.machineAt("clients"), run)
    return () => world.end(started)
  },
  pause: (ms, readsFirst) => {
    const paused = world.current()
    if (paused === undefined) return
    world.pause(paused)
    world.schedule(undefined, ms, phases.timer, () => world.resume(paused, readsFirst))
  },
})

export const recipes = {
  about: "clients use recipes, lose connections, and are paused, while some servers are behind their leader",
  campaigns: ["server", "soak"],
  share: 0.15,
  shape: ({ tickTimeMs, settings, hasRecipes }, { randomOf }): Partial<Shape> => {
    if (hasRecipes === true) return {}
    const random = randomOf(9)
    return {
      settings: [...settings, `znode.container.checkIntervalMs=${tickTimeMs}`],
      hasRecipes: true,
      slowLinks: true,
      clients: random.between(3, 8),
      pauseMs: pick(random, [20, 100, 400]),
      timeoutsMs: random.chance(0.5) ? [2.5 * tickTimeMs, 5 * tickTimeMs] : [10 * tickTimeMs, 20 * tickTimeMs],
    }
  },
  open: (run) => ({
    startClients: (options) => recipePopulation({ ...options, processes: processesOf(run), has: run.has, isMixed: run.isMixed }),
  }),
} satisfies ConditionDefinition
