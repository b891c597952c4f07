/** Standalone servers of Apache ZooKeeper and of zoocheck answer like the reference of `audit answers`. */
import { expect, it } from "vitest"
import { compare } from "../../properties/campaigns/processes/answers/main.ts"
import { apacheFor } from "./servers.ts"
import { expectNoDifference, started } from "./answer-comparison.ts"

it.for(["apache", "alone"] as const)("the suite finds no difference in the role: %s", { timeout: 600_000 }, expectNoDifference)

it("the suite reveals a server that ignores permissions", { timeout: 600_000 }, async (context) => {
  apacheFor(context)
  const { rows } = await compare(await started("alone", ["-Dzookeeper.skipACL=yes"]), { seed: 1, caseIds: ["permissions/write"] })
  expect(rows).toMatchObject([{ verdict: "different", finding: { difference: { here: "ok", expected: "NoAuth" } } }])
})
