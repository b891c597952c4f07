/** The service of service.slow.test.ts does every step exactly once for ten minutes. */
import { it } from "vitest"
import { expectEveryStepOnce } from "./ledger-check.ts"

it("a service does every step once while leaders are killed", { timeout: 900_000 }, (context) => expectEveryStepOnce(600, 5000, context))
