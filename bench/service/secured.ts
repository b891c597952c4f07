/** Servers that use TLS for all connections, with clients and among themselves. */
import { readFileSync } from "node:fs"
import { fileURLToPath } from "node:url"
import { type Cluster, startMixed } from "../../properties/campaigns/processes/tools/cluster.ts"
import { openSessions, useTls } from "../../properties/campaigns/processes/tools/connection.ts"
import type { Product } from "../../properties/campaigns/processes/tools/product.ts"
import type { Settings } from "../../src/testing/ensemble-files.ts"
import type { ServerPorts } from "../../src/testing/ports.ts"

/** A key with a certificate for 127.0.0.1, signed by itself. All servers and clients use and trust it. */
const pem = fileURLToPath(new URL("../../test/server/client-port/fixtures/server.pem", import.meta.url))

const keysFor = (prefix: string) => ({ [`${prefix}keyStore.location`]: pem, [`${prefix}trustStore.location`]: pem })

/** Starts an ensemble. Its client ports only accept TLS, and only clients with a certificate. */
export const startSecured = (product: Product, count: number): Promise<Cluster> => {
  const own = readFileSync(pem)
  const settings = ({ clientPort }: ServerPorts): Settings => {
    useTls(clientPort, { ca: own, cert: own, key: own, servername: "localhost" })
    return {
      clientPort: undefined,
      secureClientPort: clientPort,
      sslQuorum: true,
      serverCnxnFactory: "org.apache.zookeeper.server.NettyServerCnxnFactory",
      ...keysFor("ssl."),
      ...keysFor("ssl.quorum."),
    }
  }
  return startMixed(
    Array.from({ length: count }, () => product),
    { settings },
  )
}

/** New sessions per second, each with a complete handshake, and the processor time of the servers for one of them, in µs. */
export const handshakes = async (
  cluster: Cluster,
  count: number,
): Promise<{ readonly perSecond: number; readonly cpuMicroseconds: number }> => {
  const cpu = cluster.cpuSeconds()
  const began = performance.now()
  const sessions = await openSessions(cluster.ports[0] as number, count)
  const seconds = (performance.now() - began) / 1000
  const cpuSeconds = cluster.cpuSeconds() - cpu
  for (const session of sessions) session.close()
  return { perSecond: count / seconds, cpuMicroseconds: (cpuSeconds / count) * 1e6 }
}
