/** The generated runs of the campaign `leases` reach every coverage point. */
import { it } from "vitest"
import { points } from "../../../../properties/campaigns/leases/coverage-points.ts"
import { expectAllowed } from "./runs.ts"

it("allows the runs of the servers, and a scenario repeats its run", () => expectAllowed(150, Object.keys(points)))
