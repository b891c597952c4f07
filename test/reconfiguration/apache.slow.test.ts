/** Adds and removes members of ensembles with Apache's and zoocheck's servers, under leaders of both kinds. */
import { existsSync, rmSync } from "node:fs"
import { afterEach, describe, expect, it } from "vitest"
import { connect } from "../../src/client/index.ts"
import type { Kind } from "../apache/ensemble.ts"
import { endAll } from "../apache/remains.ts"
import { apacheFor } from "../apache/servers.ts"
import { startCommand } from "../cli/zk-server/process.ts"
import { deep, isDeep } from "../deep.ts"
import { growing, type Growing } from "./growing.ts"
import { mixedOf, unlessLost, write } from "./mixed.ts"

const placements: readonly (readonly [leading: Kind, others: Kind])[] = [["Apache", "zoocheck"], ...deep(["zoocheck", "Apache"] as const)]

describe("reconfiguration of an ensemble with servers of zoocheck and Apache ZooKeeper", () => {
  for (const [leading, others] of placements)
    it(`with leader ${leading}: adds and removes servers of both programs, the leader last`, async (context) => {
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
    })

  it.runIf(isDeep)("replaces members of both programs in one request, which an Apache server forwards", async (context) => {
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

const zkCli = "/usr/share/zookeeper/bin/zkCli.sh"

describe("Apache's zkCli.sh with servers of zoocheck", () => {
  let servers: Growing | undefined
  afterEach(() => servers?.stop())

  it("adds a member, removes it, and prints the members", async (context) => {
    apacheFor(context)
    if (!existsSync(zkCli)) context.skip(`there is no ${zkCli}`)
    const { line, start, serves } = (servers = await growing(3))
    await Promise.all([1, 2].map((id) => start(id, [1, 2])))
    await Promise.all([1, 2].map((id) => serves(id, /leader|follower/)))

    const [, hosts = ""] = /;(.*)$/.exec(line(1)) ?? []
    const commands = [`reconfig -add ${line(3, "observer")}`, "config", "reconfig -remove 3", "config", "reconfig -v 7 -remove 2", "quit"]
    const script = 'hosts=$1; shift; printf "%s\\n" "$@" | "$0" -server "$hosts" 2>&1'
    const shell = startCommand(["-c", script, zkCli, hosts, ...commands], "/bin/sh")
    await shell.ended
    const said = shell.out().replaceAll(/^version=1.*/gm, "version=…")
    const members = [line(1), line(2)]
    const committed = "Committed new configuration:"
    const more = [...members, line(3, "observer"), "version=…"]
    const less = [...members, "version=…"]
    const wanted = [committed, ...more, ...more, committed, ...less, ...less, "version No is not valid : "]
    expect(said.split("\n").filter((text) => /^(?:Committed|server|version)/.test(text))).toEqual(wanted)
  })
})
