/** Trees and histories that take seconds to encode. Mixed runs have only the small slices, because other faults keep no time limit on such slow servers. */
import type { ConditionDefinition } from "../condition.ts"
import { administrationLines, adminPort } from "../faults/administration.ts"
import { bulkFaults } from "../faults/bulk.ts"
import { defaultTickMs, ordinary } from "../shape.ts"
import { bulkConstants, turnConstants } from "../system/constants.ts"
import { bulkSpeed, bulkTxnMs } from "../system/speeds.ts"

export const bulk = {
  about: "each byte costs so much CPU time that snapshots, DIFFs and backups take seconds, and must not block a server",
  campaigns: ["server"],
  share: 0.03,
  tolerates: [],
  unlessMixed: ["TurnsAreShort"],
  tickTimeMs: defaultTickMs,
  shape: (shape, drawing) => {
    if (drawing.isMixed) return { constants: { ...turnConstants, ...shape.constants } }
    const { settings = [], ...plain } = ordinary(shape, drawing)
    return {
      ...plain,
      settings: [...settings, ...administrationLines, "snapCount=400", "scrub.intervalMs=20000"],
      constants: bulkConstants,
      clients: 1,
      pauseMs: defaultTickMs,
    }
  },
  open: ({ simulation, shape, isMixed }) =>
    isMixed
      ? {}
      : {
          ...bulkFaults(simulation, shape.tickTimeMs),
          sent: ({ local }, bytes) => simulation.world.workOn(local.port === adminPort ? bytes.length : 0),
          // A server reads the wall clock once for each transaction that it applies.
          system: (system) => ({
            ...system,
            clock: {
              ...system.clock,
              wallMs: () => {
                simulation.world.work(bulkTxnMs)
                return system.clock.wallMs()
              },
            },
          }),
          install: ({ members }) => {
            for (const { machine } of members) machine.speed = bulkSpeed
          },
        },
} satisfies ConditionDefinition
