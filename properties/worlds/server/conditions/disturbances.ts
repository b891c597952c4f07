/** Short faults of distant servers. In half of the runs, voters are in other regions. An observer can be on another continent. */
import { pick } from "../../../engine/ensembles.ts"
import type { ConditionDefinition } from "../condition.ts"
import { disturbanceFaults } from "../faults/disturbances.ts"
import { defaultTickMs, ordinary, type Shape } from "../shape.ts"

export const disturbances = {
  about: "distant servers have short disturbances, long cuts or no fault, while clients ping like the real libraries",
  campaigns: ["service"],
  share: 0.06,
  mixedIn: ["server"],
  tolerates: [],
  unlessMixed: ["ReadsDoNotWait", "DisturbancesCostOnlyTime", "ClientsMoveInTime", "EverybodyIsServed"],
  tickTimeMs: defaultTickMs,
  shape: (shape, drawing): Partial<Shape> => {
    if (drawing.isMixed) return {}
    const random = drawing.randomOf(9460)
    const { participants = pick(random, [3, 3, 4, 5, 5]) } = drawing.sizeIn(random)
    const voterMaxMs = pick(random, [0, 40])
    const ofVoters = Array.from({ length: participants }, () => random.skewed(0, voterMaxMs))
    const ofObservers = pick(random, [[], [], [0], [150]])
    return {
      ...ordinary(shape, drawing),
      participants,
      observers: ofObservers.length,
      distancesMs: [...ofVoters, ...ofObservers],
      clients: 1,
      pauseMs: defaultTickMs,
    }
  },
  open: ({ simulation, shape }) => disturbanceFaults(simulation, { distancesMs: [], ...shape }),
} satisfies ConditionDefinition
