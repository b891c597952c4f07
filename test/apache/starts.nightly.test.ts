/** The audit predicts the starts of Apache's server for the further classes of damage. */
import { describe, it } from "vitest"
import { cases, expectPredicted } from "./start-predictions.ts"

describe("the next start of Apache's server", () => {
  it("is predicted for damaged directories", { timeout: 900_000 }, (context) =>
    expectPredicted(
      cases.filter((_, at) => at % 3 !== 0),
      context,
    ),
  )
})
