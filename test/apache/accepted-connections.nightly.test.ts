/** Apache's server accepts exactly the connections that docs/security.md lists. */
import { expect, it } from "vitest"
import { freePorts } from "../../properties/campaigns/processes/real/ports.ts"
import { combinationsByServer, endOf, newCallers, untilServing } from "../server/accepted-connections.ts"
import { testServers } from "./ensemble-files.ts"
import { startApache } from "./server-process.ts"
import { apacheFor, kept, newFolder } from "./servers.ts"

/** The jars of Debian's packages with which the AdminServer and the ports for TLS work. Other installations can lack them. */
const jars = [
  ...["server", "servlet", "http", "io", "security", "util"].map((name) => `jetty9-${name}`),
  "servlet-api",
  "jackson-core",
  "jackson-databind",
  "jackson-annotations",
  "netty-resolver",
].map((name) => `/usr/share/java/${name}.jar`)

/** The keys that version 3.8 ignores. */
const later = /^(?:ssl\.(?:quorum\.)?clientHostnameVerification|admin\.needClientAuth)=/

it("Apache's server accepts the connections in docs/security.md, and no others", { timeout: 1_200_000 }, async (context) => {
  const { java, classPath } = apacheFor(context)
  const { lines, connections } = newCallers(context)
  for (const combinations of combinationsByServer()) {
    const [secureClientPort = 0, adminPort = 0] = await freePorts(2)
    const more = [
      ...lines,
      "standaloneEnabled=false",
      "serverCnxnFactory=org.apache.zookeeper.server.NettyServerCnxnFactory",
      `secureClientPort=${secureClientPort}`,
      "secureClientPortAddress=127.0.0.1",
      "admin.enableServer=true",
      `admin.serverPort=${adminPort}`,
      "admin.serverAddress=127.0.0.1",
      // In this mode, ZooKeeper 3.9 does not check the host names of other servers.
      "fips-mode=false",
      ...new Set(combinations.flatMap(({ keys }) => keys)),
    ]
    const place = (await testServers(newFolder(), [1], { more })).get(1) ?? expect.fail("no files")
    const server = kept(place, startApache({ java, classPath: [classPath, ...jars].join(":") }, place))
    const numbers = {
      clientPort: place.clientPort,
      secureClientPort,
      "quorum port": place.quorumPort,
      "election port": place.electionPort,
      "admin.serverPort": adminPort,
    }
    const answer = await untilServing(place.clientPort, endOf(server.process))
    for (const { port, expected, keys } of combinations) {
      if (keys.some((key) => later.test(key)) && answer.includes("version: 3.8")) continue
      expect(await connections(port, numbers), `${port} with ${keys.join()}`).toEqual(expected)
    }
    await server.process.end("SIGKILL")
  }
})
