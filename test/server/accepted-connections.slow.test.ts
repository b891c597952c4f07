/** Each port of a running server accepts exactly the connections that docs/security.md lists. */
import { readFileSync } from "node:fs"
import { connect } from "node:tls"
import { afterEach, expect, it, vi } from "vitest"
import { freePorts } from "../../properties/campaigns/processes/real/ports.ts"
import { testServers } from "../apache/ensemble-files.ts"
import { startZoocheck } from "../apache/server-process.ts"
import { kept, newFolder } from "../apache/servers.ts"
import { newAuthority } from "./client-port/authority.ts"
import { combinationsByServer, endOf, isAnswered, newCallers, untilServing } from "./accepted-connections.ts"
import { ensemble } from "./running.ts"

afterEach(() => {
  vi.unstubAllEnvs()
})

it("a server accepts the connections in docs/security.md, and no others", async (context) => {
  const { lines, connections } = newCallers(context)
  for (const combinations of combinationsByServer()) {
    const [secureClientPort = 0, adminPort = 0] = await freePorts(2)
    const own = [
      `secureClientPort=${secureClientPort}`,
      "secureClientPortAddress=127.0.0.1",
      "admin.enableServer=true",
      `admin.serverPort=${adminPort}`,
      "admin.serverAddress=127.0.0.1",
    ]
    const keys = combinations.flatMap((one) => one.keys)
    const alone = await ensemble({ participants: [1], hasClientPorts: true, lines: [...lines, ...own, ...new Set(keys)] })
    const server = await alone.start(1)
    const { settings, own: line } = alone.configs.get(1) ?? expect.fail("no configuration")
    const numbers = {
      clientPort: settings.service.clientPort.plain?.port ?? 0,
      secureClientPort,
      "quorum port": line.quorumPort,
      "election port": line.electionPort,
      "admin.serverPort": adminPort,
    }
    await untilServing(numbers.clientPort)
    for (const { port, expected, keys: tested } of combinations)
      expect(await connections(port, numbers), `${port} with ${tested.join()}`).toEqual(expected)
    await server.stop()
  }
})

it("a server without a trust store accepts no certificates of clients, not even those of public authorities", async (context) => {
  const authority = newAuthority(context)
  const [server, caller] = [authority.issue("server"), authority.issue("caller")]
  // Node.js adds these certificates to those of the public authorities.
  vi.stubEnv("NODE_EXTRA_CA_CERTS", `${authority.folder}/ca.pem`)
  const [port = 0] = await freePorts(1)
  const more = [`secureClientPort=${port}`, "secureClientPortAddress=127.0.0.1", `ssl.keyStore.location=${server}`]
  const place = (await testServers(newFolder(), [1], { more })).get(1) ?? expect.fail("no files")
  const running = kept(place, startZoocheck(place, `${place.folder}/trace`)).process
  await untilServing(place.clientPort, endOf(running))
  const keys = { cert: readFileSync(caller), key: readFileSync(caller) }
  const socket = connect({ host: "127.0.0.1", port, rejectUnauthorized: false, ...keys })
  expect(await isAnswered("secureClientPort", socket)).toBe(false)
  expect(running.output()).toMatch(/secureClientPort: no client certificate is accepted, because ssl\.trustStore\.location is not set/)
})
