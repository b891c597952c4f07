/** Runs the conformance suite of `audit answers` against real servers. */
import { expect, onTestFinished, type TestContext } from "vitest"
import { compare } from "../../properties/campaigns/processes/answers/main.ts"
import { type Role, type Servers, startServers } from "../../properties/campaigns/processes/answers/servers.ts"
import { allAreas } from "../../src/audit/answers/cases.ts"
import { apacheFor } from "./servers.ts"

export const started = async (...given: Parameters<typeof startServers>): Promise<Servers> => {
  const servers = await startServers(...given)
  onTestFinished(() => servers.stop())
  return servers
}

const conversationsMax = 10
/** The results of these cases depend on real time. */
const areas = allAreas.filter((area) => area !== "expiry")

export const expectNoDifference = async (role: Role, context: TestContext): Promise<void> => {
  apacheFor(context)
  const servers = await started(role)
  const { rows, generated, undecided, unrepeated, left } = await compare(servers, { seed: 20261218, conversationsMax, areas })
  expect(rows.filter(({ verdict }) => verdict !== "supported")).toEqual([])
  expect([generated.conversations, left]).toEqual([conversationsMax, []])
  // A race in Apache's server would fail this test by chance. `campaign answers` reports differences that do not occur again.
  expect(undecided).toEqual(unrepeated.length === 0 ? [] : ["the server has given different answers to the same conversation"])
  expect(rows.length).toBeGreaterThan(100)
  expect(servers.readDisk()).toBeUndefined()
}
