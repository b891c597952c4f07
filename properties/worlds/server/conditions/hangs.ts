/** Faults in which something waits, with a client that demands progress meanwhile. */
import { writeProbe } from "../checks/progress.ts"
import type { ConditionDefinition, Part, Run } from "../condition.ts"
import { hangFaults } from "../faults/hangs.ts"

/** With `areLong`, all these faults last longer than the ensemble may need to acknowledge writes again. */
export const openHangs = ({ simulation, shape, timeLimits, voters, hasFaults, hasLeases }: Run, areLong: boolean): Part => {
  const { world } = simulation
  const probe = writeProbe(world, timeLimits, voters, hasFaults, hasLeases)
  return {
    drawnFaults: (drawn, others) => [...drawn, ...hangFaults(simulation, { tickTimeMs: shape.tickTimeMs, areLong, others })],
    install: (ensemble) => void world.spawn(world.machineAt("probe"), () => void probe.run(ensemble)),
    wrong: probe.wrong,
  }
}

export const hangs = {
  about: "disks also hang, and links also fail in one direction or between random pairs",
  campaigns: ["server", "service", "soak", "members"],
  share: 0.35,
  open: (run) => openHangs(run, false),
} satisfies ConditionDefinition
