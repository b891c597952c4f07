// `zoocheck audit live` with an ensemble whose clients must use TLS.
import { writeFileSync } from "node:fs"
import { join } from "node:path"
import { fileURLToPath } from "node:url"
import { afterAll, beforeAll, describe, expect, it } from "vitest"
import { freePortsInRow } from "../../../properties/campaigns/processes/real/ports.ts"
import { roleOf } from "../../../src/audit/live/roles.ts"
import { runAnswers } from "../../../src/cli/audit/run-answers.ts"
import { noSteps } from "../../../src/cli/audit/terminal.ts"
import { tlsOptionsFrom } from "../../../src/cli/shell/security.ts"
import { connect } from "../../../src/client/index.ts"
import { ensemble, type TestEnsemble } from "../../../src/testing/index.ts"
import { newFolder } from "../../apache/servers.ts"
import { expectNoViolations, runCommand } from "./run-command.ts"

const fixture = (name: string): string => fileURLToPath(new URL(`../../server/client-port/fixtures/${name}`, import.meta.url))

const properties = (given: Readonly<Record<string, string | boolean>>): string => {
  const file = join(newFolder(), "client.cfg")
  writeFileSync(
    file,
    Object.entries(given)
      .map(([key, value]) => `zookeeper.${key}=${value}\n`)
      .join(""),
  )
  return file
}

/** The server's certificate is its own authority. */
const secure = { "client.secure": true, "ssl.keyStore.location": fixture("alice.pem"), "ssl.trustStore.location": fixture("server.pem") }

describe("zoocheck audit live with TLS", () => {
  let servers: TestEnsemble
  let ports: readonly number[] = []
  let hosts = ""
  beforeAll(async () => {
    const port = await freePortsInRow(3)
    ports = [port, port + 1, port + 2]
    hosts = ports.map((one) => `localhost:${one}`).join(",")
    const config = {
      secureClientPort: port,
      secureClientPortAddress: "127.0.0.1",
      "ssl.keyStore.location": fixture("server.pem"),
      "ssl.trustStore.location": fixture("authority.pem"),
    }
    servers = await ensemble(3, { config })
  })
  afterAll(() => servers.stop())

  it("is also the transport of audit answers, whose sessions move between the servers", async () => {
    let text = ""
    const outputs = { out: async (some: string) => void (text += some), err: (line: string) => void (text += line), steps: noSteps }
    const given = { target: hosts, clientConfiguration: properties(secure), case: "sessions/move,watches/missed-data", timeout: 60 }
    expect([await runAnswers(given, outputs), text]).toEqual([0, expect.stringContaining("2 supported, 0 different")])
  })

  it("finds no violation, and removes its nodes", async () => {
    const { code, out, err } = await runCommand({ hosts, clientConfiguration: properties(secure) })
    expectNoViolations({ code, out })
    expect([out, err]).toEqual([expect.stringMatching(/^servers .*localhost/), ""])
    await using client = await connect(servers.connectString)
    await client.sync()
    expect((await client.getChildren("/")).children).toEqual(["zookeeper"])
  })

  it("finds the leader, to cause faults", async () => {
    const access = { tls: await tlsOptionsFrom(properties(secure), {}), digests: [] }
    const roles = await Promise.all(ports.map((port) => roleOf({ host: "localhost", port }, access)))
    expect(roles.indexOf("leader") + 1).toBe(await servers.leader())
  })

  it.each([
    ["without TLS", undefined, "A secureClientPort needs --client-configuration with zookeeper.client.secure=true"],
    ["with properties that do not enable it", { ...secure, "client.secure": false }, "A secureClientPort needs --client-configuration"],
    ["with an unknown authority", { ...secure, "ssl.trustStore.location": fixture("authority.pem") }, "Check the TLS properties"],
    ["without a certificate", { "client.secure": true, "ssl.trustStore.location": fixture("server.pem") }, "Check the TLS properties"],
  ])("names the remedy %s", async (_, given, remedy) => {
    const clientConfiguration = given === undefined ? undefined : properties(given)
    const { code, out, err } = await runCommand({ hosts, clientConfiguration, settings: { timeout: 3 } })
    expect([code, out, err]).toEqual([2, "", expect.stringContaining(remedy)])
    expect(err).toMatch(/^[^\n]+\n$/)
  })
})
