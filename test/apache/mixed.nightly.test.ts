/** Mixed ensembles keep a common history with all further placements of zoocheck's servers. */
import { describe, it } from "vitest"
import { expectNoLostWrite } from "./mixed-leaders.ts"

describe("an ensemble with servers of both implementations", () => {
  it.for<{ ours: readonly number[] }>([[1], [3], [1, 2], [1, 3], [2, 3]].map((ours) => ({ ours })))(
    "loses no write when leaders of both are killed (zoocheck has the ids $ours)",
    { timeout: 1_200_000 },
    expectNoLostWrite,
  )
})
