/** A leader of zoocheck changes the members of an ensemble with Apache's servers. */
import { describe, expect, it } from "vitest"
import { connect } from "../../src/client/index.ts"
import { endAll } from "../apache/remains.ts"
import { mixedOf, unlessLost, write } from "./mixed.ts"
import { expectChanges, type Placement } from "./mixed-changes.ts"

describe("reconfiguration of an ensemble with servers of zoocheck and Apache ZooKeeper", () => {
  it.for<Placement>([["zoocheck", "Apache"]])("with leader %s: adds and removes servers of both programs, the leader last", expectChanges)

  it("replaces members of both programs in one request, which an Apache server forwards", async (context) => {
    const ensemble = await mixedOf(context, { 1: "Apache", 2: "Apache", 3: "zoocheck", 4: "Apache", 5: "zoocheck", 6: "Apache" })
    const { join, line, untilServing } = ensemble
    join([1, 3], [1, 2, 3])
    expect(await untilServing("two of three serve")).toBe(3)
    expect(ensemble.process(3).output()).not.toMatch("did not become leader")
    join([2, 4, 5, 6], [1, 2, 3])
    expect(await untilServing("those who are to be members serve")).toBe(3)

    const client = await connect(`127.0.0.1:${ensemble.place(2).clientPort}`, { connectTimeoutMs: 60_000 })
    const ask = (joiningServers: string, leavingServers: string) =>
      client.ask({ _tag: "reconfig", joiningServers, leavingServers, newMembers: null, curConfigId: -1n })
    const { data } = await ask([line(4), line(5)].join(","), "1")
    const members = [line(2), line(3), line(4), line(5)]
    expect(Buffer.from(data ?? []).toString()).toMatch(members.join("\n"))
    await ensemble.untilMembers("1 has left", members)
    // Removes the leader, too.
    await unlessLost(ask(line(6), "3,5"))
    await ensemble.untilMembers("3 and 5 have left", [line(2), line(4), line(6)])
    expect([2, 4, 6]).toContain(await untilServing("all serve without the first leader"))
    await write(client)
    await client.close({ timeoutMs: 0 })
    await endAll(ensemble)
  })
})
