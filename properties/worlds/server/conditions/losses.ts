/** Lost and damaged files of a minority. */
import type { ConditionDefinition } from "../condition.ts"
import { alone } from "../faults/faults.ts"
import { loseOf, lossFaults, lossName } from "../faults/losses.ts"

export const losses = {
  about: "a minority of the servers lose files, or bytes in them change, also during a repair",
  campaigns: ["server", "service", "soak"],
  share: 0.2,
  voters: "any",
  shape: (_, { randomOf, has }) => ({
    keepsMostVoters: true,
    comparesSteps: true,
    hasLogDir: !has("standalone") && randomOf(9008).chance(0.4),
  }),
  open: ({ simulation, shape, durability, repairs }) => ({
    faults: ({ usual, drawn, isScripted }) => {
      const all = lossFaults({ ...shape, lose: loseOf(simulation, durability, repairs), repairs, others: usual })
      if (isScripted) return all.filter(({ name }) => name === lossName).flatMap((one) => [alone(one), alone(one)])
      // With many other kinds of faults, losses would be rare.
      return drawn.length > 10 ? [...all, ...all, ...all] : all
    },
  }),
} satisfies ConditionDefinition
