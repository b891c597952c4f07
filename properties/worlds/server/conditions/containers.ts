/** Containers write zoo.cfg anew at each start, so a server begins with the members and the addresses of the time at which it has joined. */
import { setTimeout as sleep } from "node:timers/promises"
import { violation } from "../../../engine/violation.ts"
import { requestChange } from "../../../rounds/members.ts"
import type { Stage } from "../../../rounds/round.ts"
import type { Violation } from "../checks/properties.ts"
import type { ConditionDefinition, Run } from "../condition.ts"
import type { SimulatedEnsemble } from "../ensemble.ts"
import { serveAll } from "../faults/failover.ts"
import { alone } from "../faults/faults.ts"
import { until } from "../faults/growth.ts"
import { type Lose, loseOf, lossFaults } from "../faults/losses.ts"
import { moveFaults } from "../faults/moves.ts"
import { moves } from "./moves.ts"

/** Gives each server the lines of the first members, and of all that join up to itself, as docs/members.md demands. */
const resetAtStart = ({ simulation: { world, tree } }: Run, first: number, { members, lineOf, listeners }: SimulatedEnsemble): void => {
  const fileOf = (host: string): string => `/${host}/zoo.cfg`
  const texts = members.map(({ id, machine }) => {
    const others = tree.text(fileOf(machine.host)).replaceAll(/^server\..*\n/gm, "")
    return [others, ...members.slice(0, Math.max(first, id)).map((one) => `${lineOf(one.id, "participant")}\n`)].join("")
  })
  listeners.add({ started: ({ id, machine }) => tree.replace(fileOf(machine.host), texts[id - 1]!, world.now()) })
}

/** Starts the first members, and adds the others one by one. */
const growFrom =
  (first: number): Stage<SimulatedEnsemble, Violation> =>
  async ({ ensemble }) => {
    const { members, lineOf } = ensemble
    for (const { id, process } of members) {
      process.start()
      if (id < first) continue
      const isUp = await until(() => serveAll(members.slice(0, id)))
      const result = !isUp ? "no role" : id === first ? "done" : await requestChange(ensemble, { add: lineOf(id, "participant") }, true)
      if (result !== "done") return [violation("Converges", `server ${id} cannot join without faults: ${result}`, { servers: [id] })]
    }
    await sleep(1000)
    return []
  }

export const containers = {
  ...moves,
  about: "the ensemble grows by reconfigurations, and each start restores a server's first zoo.cfg; members move, and lose files",
  shape: ({ settings }, { randomOf }) => ({
    ...moves.shape(),
    membersAtFirst: randomOf(9020).between(1, 3),
    settings: [...settings, "standaloneEnabled=false"],
    comparesSteps: true,
  }),
  open: (run) => {
    const { simulation, shape, durability, repairs } = run
    const { membersAtFirst: first = shape.participants } = shape
    // Without its files, a server whose zoo.cfg lists only itself is a new ensemble.
    const lose: Lose = (victim, ...rest) =>
      Math.max(first, victim.id) > 1 ? loseOf(simulation, durability, repairs)(victim, ...rest) : undefined
    // A server without files needs a member at the address in its zoo.cfg, and all have the line of server 1.
    const { scripts, wrong } = moveFaults(run, (id) => id > 1)
    return {
      scripts,
      wrong,
      faults: ({ usual }) => lossFaults({ ...shape, reconfigures: false, lose, repairs, others: usual }).map(alone),
      install: (ensemble) => resetAtStart(run, first, ensemble),
      opening: () => growFrom(first),
    }
  },
} satisfies ConditionDefinition
