/** Transaction counters near their limits. */
import type { Random } from "../../../../src/base/random.ts"
import type { ConditionDefinition } from "../condition.ts"

/**
 * A counter shortly before it exceeds a signed or an unsigned 32-bit number. In the second case, the leader soon has to end its epoch. Each
 * epoch must have enough transactions for the ensemble to make progress.
 */
const highCounterIn = (random: Random): number => (random.chance(0.5) ? 2 ** 31 - random.skewed(1, 200) : 2 ** 32 - random.between(30, 300))

export const counters = {
  about: "each epoch begins shortly before the transaction counter reaches 2^31 or 2^32",
  campaigns: ["server", "service", "soak", "members"],
  share: 0.2,
  shape: (_, { randomOf }) => ({ firstCounter: highCounterIn(randomOf(4)), refusesSessions: true }),
} satisfies ConditionDefinition
