/** Apache's server, zoocheck, and ensembles of both answer like the reference of `audit answers`. */
import { it } from "vitest"
import { roles } from "../../properties/campaigns/processes/answers/servers.ts"
import { expectNoDifference } from "./answer-comparison.ts"

it.for(roles.filter((role) => role !== "alone" && role !== "apache"))(
  "the suite finds no difference in the role: %s",
  { timeout: 600_000 },
  expectNoDifference,
)
