// `zoocheck audit answers` with a server process: its options, reports and files.
import { readFileSync, writeFileSync } from "node:fs"
import { join } from "node:path"
import { afterAll, beforeAll, expect, it } from "vitest"
import { writeAccepted } from "../../../src/audit/accepted.ts"
import { connect } from "../../../src/client/connect.ts"
import { errorCode } from "../../../src/request/error-code.ts"
import { opCode } from "../../../src/request/request.ts"
import { standalone, type TestEnsemble } from "../../../src/testing/index.ts"
import { newFolder } from "../../apache/servers.ts"
import { closeProxies, lacking, refuse } from "../live/lacking-proxy.ts"
import { differingIn, runCommand } from "./run-command.ts"

let server: TestEnsemble
let target = ""
beforeAll(async () => {
  server = await standalone({ config: { extendedTypesEnabled: false } })
  target = server.connectString
})
afterAll(async () => {
  closeProxies()
  await server.stop()
})

it("finds only that TTL nodes are disabled, and leaves no nodes", async () => {
  const area = "stats,operations,nodes,errors,multi,permissions,watches,sessions,quotas"
  const { code, text } = await runCommand({ target, area, conversations: 20, json: true })
  expect([code, differingIn(text)]).toMatchObject([
    1,
    [{ id: "nodes/ttl", area: "kinds of nodes", name: "with a TTL", verdict: "missing" }],
  ])
  await using client = await connect(target)
  expect((await client.getChildren("/")).children).toEqual(["zookeeper"])
  expect((await client.getChildren("/zookeeper/quota")).children).toEqual([])
})

it("permits that with a profile, unless the case is selected", async () => {
  const [given, text] = [{ target, profile: "3.9" } as const, expect.stringContaining("skipped: nodes/ttl: createTTL is disabled")]
  expect(await runCommand({ ...given, area: "nodes", conversations: 0 })).toEqual({ code: 0, text })
  expect(await runCommand({ ...given, case: "nodes/ttl,nodes/sequential" })).toEqual({ code: 2, text })
})

it.each([errorCode.unimplemented, errorCode.badArguments, "close"] as const)("reports a request as missing after %s", async (error) => {
  const proxy = await lacking(target, [opCode.multiRead], error)
  const { code, text } = await runCommand({ target: proxy, case: "operations/multiRead,multi/read-errors" })
  expect([code, text]).toEqual([1, expect.stringContaining("0 supported, 0 different, 1 missing, 1 skipped.")])
  expect(text).toContain(
    '  1. client 0 sends create /a data="1"  → ok, path = /a\n  2. client 0 sends multiRead: getData /a; getChildren /\n',
  )
  expect(text).toContain(`repeat: npx zoocheck audit answers ${proxy} --case operations/multiRead\n`)
})

it("is undecided if the time ends before the requested conversations", async () => {
  const given = { target, area: "quotas", seconds: 0 }
  expect(await runCommand({ ...given, conversations: 5000 })).toEqual({
    code: 2,
    text: expect.stringContaining("0 of 5,000 conversations"),
  })
  expect((await runCommand(given)).code).toBe(0)
})

it("writes accepted differences, JUnit XML and a page", async () => {
  const [accepted, junit] = ["accepted.json", "junit.xml"].map((name) => join(newFolder(), name)) as [string, string]
  const given = { target, case: "nodes/ttl,nodes/sequential", junit }
  expect(await runCommand({ ...given, html: true })).toEqual({ code: 1, text: expect.stringMatching(/^<!doctype html>[^]*nodes\/ttl/) })
  expect(readFileSync(junit, "utf8")).toMatch(/tests="2" failures="1"[^]*name="nodes\/ttl"><failure message="missing: Unimplemented/)
  expect((await runCommand({ ...given, accepted, updateAccepted: true })).code).toBe(0)
  writeFileSync(accepted, `\ufeff${readFileSync(accepted, "utf8").replaceAll("\n", "\r\n")}`)
  expect(await runCommand({ ...given, accepted })).toEqual({ code: 0, text: expect.stringContaining("0 missing, 1 accepted.") })
  expect(readFileSync(junit, "utf8")).toContain('failures="0" errors="0" skipped="1"')
})

it("works below a root that needs a login", async () => {
  await using client = await connect(target)
  await client.addAuth("digest", "ann:secret")
  await client.create("/own", "", { acl: [{ perms: 31, scheme: "auth", id: "" }] })
  const given = { target, root: "/own", area: "permissions,quotas", conversations: 0 }
  expect(await runCommand(given)).toEqual({ code: 2, text: expect.stringContaining("NoAuth. Use --auth") })
  expect(await runCommand({ ...given, auth: ["ann:secret"] })).toEqual({
    code: 2,
    text: expect.stringMatching(/skipped: permissions\/auth, [^]*all cases of the selected area quotas were skipped/),
  })
  expect(await runCommand({ ...given, area: "permissions", auth: ["ann:secret"] })).toMatchObject({ code: 0 })
  await client.delete("/own")
})

it.each([
  [{ target: "nowhere:port" }, "nowhere"],
  [{ area: "watch" }, '"watch" is unknown; there are watches'],
  [{ case: "expiry/none" }, "there are expiry/silent, expiry/pings, expiry/reads"],
  [{ replay: "0=AAAA" }, "step 1 of the conversation cannot be read"],
  [{ seconds: -1 }, "must not be negative"],
  [{ accepted: "none.json" }, "--update-accepted writes it"],
  [{ accepted: "package.json" }, "the format is not that of --update-accepted"],
  [{ accepted: "none/accepted.json", updateAccepted: true }, "its folder does not exist"],
  [{ updateAccepted: true }, "needs --accepted"],
])("refuses %o", async (given, message) => {
  expect(await runCommand({ target, ...given })).toEqual({ code: 2, text: expect.stringContaining(message) })
})

it("refuses an accepted conversation that cannot be read", async () => {
  const accepted = join(newFolder(), "accepted.json")
  writeAccepted(accepted, [], [{ id: "generated/x", conversation: "cut" }], [])
  expect(await runCommand({ target, accepted })).toEqual({ code: 2, text: expect.stringContaining("the conversation of generated/x") })
})

it("names the remedy for a closed port", async () => {
  expect(await runCommand({ target: await refuse() })).toEqual({ code: 2, text: expect.stringContaining("Check that the server runs") })
})
