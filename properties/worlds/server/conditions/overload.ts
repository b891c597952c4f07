/** Slow servers in small containers. An operator is raising `jute.maxbuffer`, and has not restarted all servers yet. */
import { pick } from "../../../engine/ensembles.ts"
import type { ConditionDefinition } from "../condition.ts"
import { containerBytesOf, overloadFaults } from "../faults/overload.ts"
import { overloadConstants } from "../system/constants.ts"
import { drawDisk } from "../system/disk-sizes.ts"
import { speedOf } from "../system/speeds.ts"
import { disturbances } from "./disturbances.ts"

export const overload = {
  ...disturbances,
  about: "clients send more than slow links and processors can take, to servers with different limits",
  campaigns: ["service"],
  share: 0.02,
  mixedIn: ["server", "members"],
  unlessMixed: ["LoadOnlySlows"],
  shape: (shape, drawing) => {
    // With other leaders, different limits would keep servers out of the ensemble.
    if (drawing.isMixed) return { constants: overloadConstants }
    const random = drawing.randomOf(9470)
    const { participants = pick(random, [3, 3, 5]) } = drawing.sizeIn(random)
    const observers = random.between(0, 1)
    return {
      ...disturbances.shape(shape, drawing),
      participants,
      observers,
      distancesMs: Array.from({ length: participants + observers }, () => 1),
      constants: overloadConstants,
      requestLimits: Array.from({ length: participants + observers }, () => pick(random, [2 ** 20, 2 ** 22])),
    }
  },
  open: ({ simulation, shape, seed, isMixed }) => ({
    ...overloadFaults(simulation, shape.tickTimeMs, shape.requestLimits ?? []),
    install: ({ members, troubles }) => {
      // Beside other settings and faults, such slow machines keep no time limit.
      troubles.set([], "overload", isMixed)
      for (const { id, machine } of members) {
        machine.speed = speedOf(seed, id, id > shape.participants ? "scarce observer" : "scarce voter")
        machine.memoryBytes = containerBytesOf(seed, id)
        drawDisk(simulation.tree.diskOf(machine.host), seed, id, true)
      }
    },
  }),
} satisfies ConditionDefinition
