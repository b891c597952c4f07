// Clients of a healthy simulated ensemble hear one lie that no correct server tells. The audit must name the violated guarantee.
import { afterAll, describe, it } from "vitest"
import { lieNames } from "../../../properties/campaigns/audit/lies/lies.ts"
import { expectLieFound, expectNothingFound, expectNothingFoundIfInterrupted, threads } from "./lie-checks.ts"

describe("the live audit of a simulated ensemble", () => {
  afterAll(threads.close)

  it.each([1])("finds nothing if the proxies tell the truth, with seed %i", expectNothingFound)

  it.each([891454255])(
    "finds nothing if connections end between the events of one transaction, with seed %i",
    expectNothingFoundIfInterrupted,
  )

  it.each(lieNames.filter((_, at) => at % 18 === 0))("finds the lie %s, and shows it in at most 20 lines", expectLieFound)
})
