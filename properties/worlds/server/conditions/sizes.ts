/** The conditions that select the number of voters. Without them, each run draws this number. */
import type { ConditionDefinition } from "../condition.ts"

const size = (word: string, voters: number): ConditionDefinition => ({
  about: `${word} servers vote`,
  campaigns: ["server", "service", "soak"],
  share: 0,
  voters,
})

export const [three, four, five] = [size("three", 3), size("four", 4), size("five", 5)]
