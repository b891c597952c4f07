/** Adds and removes members of ensembles with Apache's and zoocheck's servers, under leaders of both kinds. */
import { existsSync } from "node:fs"
import { afterEach, describe, expect, it } from "vitest"
import { apacheFor } from "../apache/servers.ts"
import { startCommand } from "../cli/zk-server/process.ts"
import { growing, type Growing } from "./growing.ts"
import { expectChanges, type Placement } from "./mixed-changes.ts"
import { skipWithout } from "../needs.ts"

describe("reconfiguration of an ensemble with servers of zoocheck and Apache ZooKeeper", () => {
  it.for<Placement>([["Apache", "zoocheck"]])("with leader %s: adds and removes servers of both programs, the leader last", expectChanges)
})

const zkCli = "/usr/share/zookeeper/bin/zkCli.sh"

describe("Apache's zkCli.sh with servers of zoocheck", () => {
  let servers: Growing | undefined
  afterEach(() => servers?.stop())

  it("adds a member, removes it, and prints the members", async (context) => {
    apacheFor(context)
    if (!existsSync(zkCli)) skipWithout(context, "apache", `there is no ${zkCli}`)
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
