/** Runs an ensemble of three background servers with `bin/zkServer.sh`, for tests with other ZooKeeper clients. */
import { mkdtempSync, readdirSync, readFileSync, rmSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { setTimeout as pause } from "node:timers/promises"
import { fileURLToPath } from "node:url"
import { isServer, pidIn } from "../../src/cli/zk-server/running-process.ts"
import { createLauncher } from "../../src/testing/launcher.ts"
import { assignPorts } from "../../src/testing/ports.ts"
import { formatAddress } from "../../src/wire/address.ts"
import { settingsIn } from "../apache/ensemble-files.ts"
import { freePorts } from "../../properties/campaigns/processes/real/ports.ts"
import { startCommand } from "../cli/zk-server/process.ts"

const script = fileURLToPath(new URL("../../bin/zkServer.sh", import.meta.url))

/** An ensemble of three servers with the ids 1 to 3. */
export type Ensemble = {
  /** The folder of all servers. Tests can add their own files. */
  readonly folder: string
  /** The connection string of clients: three times `host:port`, separated by commas. */
  readonly hosts: string
  /**
   * Starts servers at the same time, and waits until they serve clients. Together with the running servers, they must be a quorum.
   * @throws an error with the output of the script if the script fails
   */
  readonly start: (...ids: readonly number[]) => Promise<void>
  readonly stop: (id: number) => Promise<void>
  /** The logs of all servers. */
  readonly logs: () => string
  /** Kills the servers that still run, and removes the files. */
  readonly remove: () => void
}

const ids = [1, 2, 3]
const pollMs = 50

/** Writes the files of an ensemble, with additional lines in the configuration files. It starts no server. */
export const writeEnsemble = async (...more: readonly string[]): Promise<Ensemble> => {
  const root = mkdtempSync(join(tmpdir(), "zoocheck-clients-"))
  const { servers, server } = createLauncher({
    folder: root,
    ports: await assignPorts(ids, freePorts),
    settings: () => ({ tickTime: 2000, initLimit: 10, syncLimit: 5, "admin.enableServer": false, ...settingsIn(more) }),
  })
  const logsOf = (id: number): string => join(server(id).folder, "logs")
  const runScript = async (subcommand: "start" | "stop", id: number): Promise<void> => {
    const command = startCommand([subcommand, server(id).config], script, { ...process.env, ZOO_LOG_DIR: logsOf(id) })
    const code = await command.ended
    if (code !== 0) throw new Error(`zkServer.sh ${subcommand} of server ${id} ended with ${code}:\n${command.out()}${command.err()}`)
  }
  /** The script only waits until the server listens. A server accepts clients later, when it has a leader. */
  const untilServing = async (id: number): Promise<void> => {
    while ((await server(id).status()) === undefined) await pause(pollMs)
  }
  return {
    folder: root,
    hosts: servers.map(({ address }) => formatAddress(address)).join(","),
    start: async (...started) => {
      await Promise.all(started.map((id) => runScript("start", id)))
      await Promise.all(started.map(untilServing))
    },
    stop: (id) => runScript("stop", id),
    logs: () => ids.flatMap((id) => readdirSync(logsOf(id)).map((name) => readFileSync(join(logsOf(id), name), "utf8"))).join(""),
    remove: () => {
      for (const id of ids) {
        const pid = pidIn(join(server(id).dataDir, "zookeeper_server.pid"))
        if (pid !== undefined && isServer(pid)) process.kill(pid, "SIGKILL")
      }
      rmSync(root, { recursive: true, force: true })
    },
  }
}
