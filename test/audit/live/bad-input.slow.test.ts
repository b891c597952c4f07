/** Servers that `zoocheck audit live` cannot audit, and wrong settings. */
import { existsSync, writeFileSync } from "node:fs"
import { join } from "node:path"
import { afterAll, afterEach, beforeAll, describe, expect, it } from "vitest"
import type { Lie } from "../../../properties/campaigns/audit/lies/lie.ts"
import { lies } from "../../../properties/campaigns/audit/lies/lies.ts"
import { openLyingProxies } from "../../../properties/campaigns/audit/lies/proxy.ts"
import { connect } from "../../../src/client/connect.ts"
import { permission, readOnlyAcl } from "../../../src/client/index.ts"
import { errorCode } from "../../../src/request/error-code.ts"
import { opCode } from "../../../src/request/request.ts"
import { standalone, type TestEnsemble } from "../../../src/testing/index.ts"
import { newFolder } from "../../apache/servers.ts"
import { closeProxies, lacking, listen, refuse } from "./lacking-proxy.ts"
import { expectNoViolations, runCommand } from "./run-command.ts"

describe("zoocheck audit live", () => {
  let server: TestEnsemble
  beforeAll(async () => {
    server = await standalone()
  })
  afterAll(() => server.stop())
  afterEach(closeProxies)

  it("names a port that does not belong to ZooKeeper", async () => {
    const hosts = await listen((socket) => void socket.end("HTTP/1.1 400 Bad Request\r\n\r\n"))
    const { code, out, err } = await runCommand({ hosts, settings: { timeout: 1 } })
    expect([code, out, err]).toEqual([2, "", expect.stringContaining(hosts)])
  })

  it("leaves no empty history behind", async () => {
    const save = join(newFolder(), "history.ndjson")
    const { code } = await runCommand({ hosts: await refuse(), save, settings: { timeout: 1 } })
    expect([code, existsSync(save)]).toEqual([2, false])
  })

  it("names a server without a quorum", async () => {
    const hosts = await listen((socket) =>
      socket.once("data", (data) =>
        socket.end(data.toString() === "srvr" ? "This ZooKeeper instance is not currently serving requests\n" : ""),
      ),
    )
    const { code, err } = await runCommand({ hosts, settings: { timeout: 1 } })
    expect([code, err]).toEqual([2, expect.stringMatching(new RegExp(`^${hosts} runs, but has no leader: .*\n$`))])
  })

  it.each(["setData", "getData"] as const)("names the required request %s that the server does not support", async (name) => {
    const hosts = await lacking(server.connectString, [opCode[name]], errorCode.unimplemented)
    const { code, err } = await runCommand({ hosts })
    expect([code, err]).toEqual([2, `${hosts} does not support ${name}, which the audit needs: Unimplemented\n`])
  })

  it("shows the bytes of a reply that cannot be read", async () => {
    const [host = "", port] = server.connectString.split(":")
    // The proxy does not learn of the lie, so the liar changes every reply to getData, and not only the first one.
    const cutAlways: Lie = (memory) => lies.cutAnswer.lie(memory, (...messages) => messages)
    const proxies = await openLyingProxies([{ host, port: Number(port) }], cutAlways)
    const hosts = `127.0.0.1:${proxies.ports[0]}`
    const { code, err } = await runCommand({ hosts }).finally(proxies.close)
    expect([code, err]).toEqual([2, expect.stringMatching(/: the reply to getData cannot be read.*czxid.*\n +received: .*▸\n +expected: /)])
  })

  it("names missing ephemeral sequential nodes", async () => {
    const isMeant = (frame: Buffer): boolean => frame.readInt32BE(frame.length - 4) === 3
    const hosts = await lacking(server.connectString, [opCode.create2], errorCode.unimplemented, isMeant)
    const { code, err } = await runCommand({ hosts })
    expect([code, err]).toEqual([2, `${hosts} does not support ephemeral sequential nodes, which the audit needs: Unimplemented\n`])
  })

  it("is undecided if no client can begin its work, and creates few sessions", async () => {
    const hosts = await lacking(server.connectString, [opCode.create2], errorCode.quotaExceeded, (frame) => frame.includes("/members/m-"))
    // The refusals of the proxy lack a zxid, which is a violation.
    const { undecided, totals } = JSON.parse((await runCommand({ hosts, json: true })).out)
    expect(undecided).toEqual([expect.stringMatching(/^no client could begin its work: .*QuotaExceeded/)])
    // Each of the 5 clients can be replaced once in the second of the workload.
    expect(totals.sessions).toBeLessThanOrEqual(10)
  })

  it.each([
    ["create", opCode.create2, "create: no reply within 3 s"],
    ["multi", opCode.multi, "multis: no reply within 3 s"],
  ])("ends if a server does not reply to %s", async (_, operation, problem) => {
    const hosts = await lacking(server.connectString, [operation])
    const { code, err } = await runCommand({ hosts, settings: { timeout: 3 } })
    expect([code, err]).toEqual([2, expect.stringContaining(problem)])
    expect(err).toContain(hosts)
  })

  it("ends if a server replies only to some creations", async () => {
    const hosts = await lacking(server.connectString, [opCode.create2], undefined, (frame) => frame.includes("/probe-"))
    const { code, err } = await runCommand({ hosts, settings: { timeout: 3 } })
    expect([code, err]).toEqual([2, expect.stringMatching(/create \S+\/probe-0: no reply within 3 s/)])
  })

  it.each([
    ["a server lacks", [], errorCode.unimplemented, "Unimplemented"],
    ["a server before 3.5 lacks", [opCode.create2], errorCode.unimplemented, "Unimplemented"],
    ["end the connection", [], "close", "ConnectionLoss"],
  ] as const)("leaves out optional features that %s", async (_, more, error, reason) => {
    const operations = [opCode.createContainer, opCode.createTTL, opCode.addWatch, ...more]
    const hosts = await lacking(server.connectString, operations, error)
    const { code, out } = await runCommand({ hosts })
    const lines = ["containers", "nodes with a TTL", "persistent watches"].map(
      (name) => `unchecked   ${name}: refused by ${hosts} (${reason})`,
    )
    expect(out).toContain(`\n${lines.join("\n")}\n`)
    expectNoViolations({ code, out })
  })

  it("accepts changes whose result the server does not know", async () => {
    const hosts = await lacking(server.connectString, [opCode.create2], errorCode.operationTimeout, (frame) => frame.includes("/queue/n-"))
    const { code, out } = await runCommand({ hosts })
    expectNoViolations({ code, out })
  })

  it("names a missing permission, and uses credentials", async () => {
    await using client = await connect(server.connectString)
    await client.addAuth("digest", "ann:secret")
    const all = Object.values(permission).map((perms) => ({ perms, scheme: "auth", id: "" }))
    await client.create("/closed", "", { acl: [...readOnlyAcl, ...all] })
    const refused = await runCommand({ hosts: server.connectString, root: "/closed" })
    expect([refused.code, refused.err]).toEqual([
      2,
      expect.stringMatching(
        /^\/closed\/zoocheck-audit-\w+: this client may not create and delete nodes here \(NoAuth\)\. Use --auth, or .*\n$/,
      ),
    ])
    const accepted = await runCommand({ hosts: server.connectString, root: "/closed", settings: { auth: ["ann:secret"] } })
    expectNoViolations(accepted)
    expect(accepted.err).toBe("")
    expect((await client.getChildren("/closed")).children).toEqual([])
  })

  it("causes faults even if it may not read the root", async () => {
    const hosts = await lacking(server.connectString, [opCode.exists], errorCode.noAuth, (frame) => frame.readInt32BE(12) === 1)
    // The proxy does not reply to `srvr`, with which the audit looks for the leader for two seconds.
    const { code, out } = await runCommand({
      hosts,
      settings: { seconds: 4, delay: "true", undelay: "true", "fault-pause": 0 },
      json: true,
    })
    expectNoViolations({ code, out })
    expect(JSON.parse(out)).toMatchObject({ faults: { delay: expect.any(Number) } })
  })

  it("creates no node that it could not delete", async () => {
    await using client = await connect(server.connectString)
    const perms = permission.create | permission.read
    await client.create("/kept", "", { acl: [{ perms, scheme: "world", id: "anyone" }] })
    const { code, err } = await runCommand({ hosts: server.connectString, root: "/kept" })
    expect([code, err]).toEqual([2, expect.stringContaining("may not create and delete nodes here")])
    expect((await client.getChildren("/kept")).children).toEqual([])
  })

  it("names a parent that does not exist, and servers of different ensembles", async () => {
    const missing = await runCommand({ hosts: server.connectString, root: "/none" })
    expect([missing.code, missing.err]).toEqual([
      2,
      expect.stringMatching(/^\/none\/zoocheck-audit-\w+: the parent .*does not exist.* --root\n$/),
    ])
    await using other = await standalone()
    const { code, err } = await runCommand({ hosts: `${server.connectString},${other.connectString}` })
    expect([code, err]).toEqual([2, expect.stringContaining("they are not members of the same ensemble")])
    await using client = await connect(server.connectString)
    await using second = await connect(other.connectString)
    for (const one of [client, second]) expect((await one.getChildren("/")).children.join()).not.toContain("zoocheck-audit")
  })

  it.each([
    ["a:1,b:2,a:1", "a:1,b:2,a:1 names a:1 twice: name each server of the ensemble once"],
    ["127.0.0.1:1,localhost:1", "127.0.0.1:1 and localhost:1 are both 127.0.0.1:1: name each server of the ensemble once"],
    ["a:1;b:2", "a:1;b:2: separate the servers with commas"],
    ["a:0", '"a:0" is not a server address: write host:port, with a port from 1 to 65535'],
  ])("refuses the servers %s", async (hosts, problem) => {
    expect(await runCommand({ hosts })).toEqual({ code: 2, out: "", err: `${problem}\n` })
  })

  it.each([
    ["{", /plan\.json: .*JSON/],
    ["[]", /plan\.json: must contain an object, such as/],
    ['{"clinets": 3}', /plan\.json: clinets: unknown setting; known are seconds, clients, /],
    ['{"clients": "3"}', /plan\.json: clients "3": must be a whole number from 1 to 1000\n/],
    ['{"faults": "docker"}', /plan\.json: faults "docker": must be one of zoocheck-ensemble, /],
    ['{"faults": "kubernetes"}', /^the faults kubernetes need the namespace in each host, such as .*, but 127\.0\.0\.1 has none/],
    ['{"pause": "x"}', /^pause needs the command resume, which ends this fault\n/],
  ])("refuses the plan %s", async (plan, problem) => {
    const file = join(newFolder(), "plan.json")
    writeFileSync(file, plan)
    const { code, out, err } = await runCommand({ hosts: await refuse(), plan: file })
    expect([code, out, err]).toEqual([2, "", expect.stringMatching(problem)])
  })
})
