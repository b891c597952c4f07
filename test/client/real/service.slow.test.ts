/**
 * A service with an election, a lock, registrations and caches does every step exactly once, although the leader of its ensemble is killed every few
 * seconds.
 */
import { it } from "vitest"
import { expectEveryStepOnce } from "./ledger-check.ts"

it("a service does every step once while leaders are killed", { timeout: 900_000 }, (context) => expectEveryStepOnce(6, 2000, context))
