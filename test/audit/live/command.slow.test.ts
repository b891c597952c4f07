/** The command `zoocheck audit live`, with an ensemble of real processes. */
import { afterAll, afterEach, beforeAll, describe, expect, it } from "vitest"
import { connect } from "../../../src/client/connect.ts"
import { ensemble, type TestEnsemble } from "../../../src/testing/index.ts"
import { closeProxies, refuse } from "./lacking-proxy.ts"
import { expectNoViolations, runCommand } from "./run-command.ts"

describe("zoocheck audit live", () => {
  let servers: TestEnsemble
  beforeAll(async () => {
    servers = await ensemble(3)
  })
  afterAll(() => servers.stop())
  afterEach(closeProxies)

  const rootNodes = async (): Promise<readonly string[]> => {
    await using client = await connect(servers.connectString)
    await client.sync()
    return (await client.getChildren("/")).children
  }

  it("finds no violation in a healthy ensemble, and removes its nodes", async () => {
    const { code, out, err } = await runCommand({ hosts: servers.connectString })
    expect([err, out]).toEqual(["", expect.stringMatching(/^servers .*\nsessions +\d/)])
    expectNoViolations({ code, out })
    expect(await rootNodes()).toEqual(["zookeeper"])
  })

  it("divides a long audit into rounds", async () => {
    const { code, out } = await runCommand({ hosts: servers.connectString, settings: { seconds: 4 }, roundSeconds: 2, json: true })
    expectNoViolations({ code, out })
    expect(JSON.parse(out)).toMatchObject({ rounds: 2 })
    expect(await rootNodes()).toEqual(["zookeeper"])
  })

  it("divides an audit with many replies into rounds", async () => {
    const { code, out } = await runCommand({ hosts: servers.connectString, settings: { seconds: 2 }, entriesMax: 1, json: true })
    expectNoViolations({ code, out })
    expect(JSON.parse(out)).toMatchObject({ rounds: 2 })
  })

  it("is undecided if none of its faults has begun", async () => {
    const { code, out } = await runCommand({ hosts: servers.connectString, settings: { kill: "true", "fault-pause": 86_400 } })
    expect([code, out]).toEqual([2, expect.stringContaining("undecided: no fault has begun")])
  })

  it("is undecided if its faults stop no server", async () => {
    const settings = { kill: "true", restart: "true", "fault-pause": 1, seconds: 2 }
    const { code, out } = await runCommand({ hosts: servers.connectString, settings })
    expect([code, out]).toEqual([2, expect.stringContaining("undecided: no fault has begun")])
  })

  it("does not claim the same tree if only one server is named", async () => {
    const { out } = await runCommand({ hosts: servers.connectString.replace(/,.*/, ""), json: true })
    const sameTree = expect.objectContaining({ name: "SameTree", verdict: "inapplicable" })
    expect(JSON.parse(out)).toMatchObject({ unnamed: 2, guarantees: expect.arrayContaining([sameTree]) })
  })

  it("does not wait for the next action of slow clients", async () => {
    const settings = { seconds: 1, clients: 100, rate: 1, timeout: 60 }
    const { code, out } = await runCommand({ hosts: servers.connectString, settings })
    expectNoViolations({ code, out })
  })

  it("prints the report even if the history cannot be saved", async () => {
    const { code, out, err } = await runCommand({ hosts: servers.connectString, save: "/dev/full" })
    expect([code, out, err]).toEqual([
      2,
      expect.stringMatching(/no violations/i),
      expect.stringMatching(/^the history could not be saved to \/dev\/full: ENOSPC/),
    ])
  })

  it("removes its nodes after an interruption", async () => {
    const stopping = new AbortController()
    const running = runCommand({ hosts: servers.connectString, settings: { seconds: 60 } }, stopping.signal)
    while ((await rootNodes()).length === 1);
    stopping.abort(new Error("interrupted"))
    expect(await running).toMatchObject({ code: 2, err: expect.stringMatching(/^ +\d+\.\d s {2}interrupted; .*\n/) })
    expect(await rootNodes()).toEqual(["zookeeper"])
  })

  it("names the server that cannot be reached", async () => {
    const refusing = await refuse()
    const { code, out, err } = await runCommand({ hosts: `${servers.connectString},${refusing}`, settings: { timeout: 3 } })
    expect([code, out, err]).toEqual([2, "", expect.stringContaining(`${refusing}: connect ECONNREFUSED`)])
  })
})
