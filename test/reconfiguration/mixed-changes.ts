/** Adds and removes members of an ensemble with Apache's and zoocheck's servers. */
import { rmSync } from "node:fs"
import { expect, type TestContext } from "vitest"
import { connect } from "../../src/client/index.ts"
import type { Kind } from "../apache/ensemble.ts"
import { endAll } from "../apache/remains.ts"
import { mixedOf, unlessLost, write } from "./mixed.ts"

export type Placement = readonly [leading: Kind, others: Kind]

export const expectChanges = async ([leading, others]: Placement, context: TestContext): Promise<void> => {
  const ensemble = await mixedOf(context, { 1: others, 2: others, 3: leading, 4: others, 5: leading })
  const { join, line, untilServing } = ensemble
  // Only server 1 runs at the same time, so 3 becomes the leader.
  join([1, 3], [1, 2, 3])
  expect(await untilServing("two of three serve")).toBe(3)
  join([2, 4, 5], [1, 2, 3])
  expect(await untilServing("those who are to be members serve")).toBe(3)

  const client = await connect(`127.0.0.1:${ensemble.place(2).clientPort}`, { connectTimeoutMs: 60_000 })
  const change = async (what: { readonly add?: string; readonly remove?: string }, members: readonly string[]): Promise<void> => {
    const { add = null, remove = null } = what
    const request = { _tag: "reconfig", joiningServers: add, leavingServers: remove, newMembers: null, curConfigId: -1n } as const
    await unlessLost(client.ask(request))
    await ensemble.untilMembers(`add ${add}, remove ${remove}`, members)
    await write(client)
  }
  await change({ add: line(4, "observer") }, [line(1), line(2), line(3), line(4, "observer")])
  await ensemble.until("4 observes", async () => (await ensemble.status(4))?.role === "observes")
  await change({ add: line(4) }, [line(1), line(2), line(3), line(4)])
  await change({ add: line(5) }, [line(1), line(2), line(3), line(4), line(5)])
  await change({ remove: "1" }, [line(2), line(3), line(4), line(5)])
  await change({ remove: "3" }, [line(2), line(4), line(5)])

  // The removed server follows without a vote. The other three are the members, and two of them are a quorum.
  const last = await untilServing("all serve without 3 as a member")
  expect([2, 4, 5]).toContain(last)
  await ensemble.kill(1, 3, last)
  await untilServing(`two of three serve without ${last}`)
  // Traces are supported only for ensembles whose members do not change.
  rmSync(ensemble.traceOf(last), { force: true })
  ensemble.start(last)
  await untilServing(`${last} is back`)
  await write(client)
  await client.close({ timeoutMs: 0 })
  await endAll(ensemble)
}
