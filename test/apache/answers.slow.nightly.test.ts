/** Apache's server, zoocheck, and ensembles of both answer like the reference of `audit answers`. */
import { afterEach, expect, it } from "vitest"
import { compare } from "../../properties/campaigns/processes/answers/main.ts"
import { type Role, roles, type Servers, startServers } from "../../properties/campaigns/processes/answers/servers.ts"
import { allAreas } from "../../src/audit/answers/cases.ts"
import { deep, isDeep, isNightly, isRepetition, nightly } from "../deep.ts"
import { apacheFor } from "./servers.ts"

const running: Servers[] = []
afterEach(async () => {
  await Promise.all(running.splice(0).map((servers) => servers.stop()))
})

const started = async (...given: Parameters<typeof startServers>): Promise<Servers> => {
  const servers = await startServers(...given)
  running.push(servers)
  return servers
}

const conversationsMax = isDeep ? 40 : 10
/** The results of these cases depend on real time. */
const areas = allAreas.filter((area) => area !== "expiry")
/** test/audit/answers/command.slow.test.ts has a standalone server of zoocheck. */
const tested: readonly Role[] = isRepetition
  ? ["apache"]
  : [...roles.filter((role) => role !== "alone" && role !== "apache"), ...nightly("apache"), ...deep<Role>("alone")]

it.for(tested)("the suite finds no difference in the role: %s", { timeout: 600_000 }, async (role, context) => {
  apacheFor(context)
  const servers = await started(role)
  const { rows, generated, undecided, left } = await compare(servers, { seed: 20261218, conversationsMax, areas })
  expect(rows.filter(({ verdict }) => verdict !== "supported")).toEqual([])
  expect([generated.conversations, undecided, left]).toEqual([conversationsMax, [], []])
  expect(rows.length).toBeGreaterThan(100)
  expect(servers.readDisk()).toBeUndefined()
})

it.runIf(isNightly)("the suite reveals a server that ignores permissions", { timeout: 600_000 }, async (context) => {
  apacheFor(context)
  const { rows } = await compare(await started("alone", ["-Dzookeeper.skipACL=yes"]), { seed: 1, caseIds: ["permissions/write"] })
  expect(rows).toMatchObject([{ verdict: "different", finding: { difference: { here: "ok", expected: "NoAuth" } } }])
})
