/** Servers for tests of the client: zoocheck, and Apache ZooKeeper if it is installed. */
import { mkdtempSync, rmSync, writeFileSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { connect } from "../../../src/client/index.ts"
import { standalone } from "../../../src/testing/index.ts"
import { findApache } from "../../../properties/campaigns/processes/tools/installation.ts"
import { freePorts } from "../../../properties/campaigns/processes/real/ports.ts"
import { startApache } from "../../apache/server-process.ts"

/** A running server. */
export type RealServer = { readonly connectString: string; readonly stop: () => Promise<void> }

/** A kind of server. `start` returns the reason if it is not installed. */
export type Kind = { readonly name: string; readonly start: () => Promise<RealServer> | string }

const startWithinMs = 60_000

const apache = (): Promise<RealServer> | string => {
  const installation = findApache()
  if (typeof installation === "string") return installation
  return (async () => {
    const folder = mkdtempSync(join(tmpdir(), "zoocheck-client-"))
    const [port = 0] = await freePorts(1)
    const config = join(folder, "zoo.cfg")
    const settings = {
      tickTime: 500,
      dataDir: join(folder, "data"),
      clientPort: port,
      clientPortAddress: "127.0.0.1",
      maxSessionTimeout: 60_000,
      extendedTypesEnabled: true,
      forceSync: "no",
      "admin.enableServer": false,
    }
    writeFileSync(
      config,
      Object.entries(settings)
        .map(([key, value]) => `${key}=${value}\n`)
        .join(""),
    )
    const server = startApache(installation, { id: 1, config })
    const connectString = `127.0.0.1:${port}`
    const first = await connect(connectString, { connectTimeoutMs: startWithinMs })
    await first.close()
    return {
      connectString,
      stop: async () => {
        await server.end("SIGKILL")
        rmSync(folder, { recursive: true, force: true })
      },
    }
  })()
}

/** All kinds of servers. */
export const kinds: readonly Kind[] = [
  { name: "zoocheck", start: () => standalone() },
  { name: "Apache ZooKeeper", start: apache },
]
