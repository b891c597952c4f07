/** Three real servers with all their ports, and the views of them that the campaign needs. */
import { randomInt } from "node:crypto"
import { existsSync, readFileSync, rmSync, writeFileSync } from "node:fs"
import { join } from "node:path"
import { ask } from "../../../src/audit/live/clients/status.ts"
import { ensemble } from "../../../src/testing/index.ts"
import { loopback } from "../../../src/testing/local-layout.ts"

export type Server = {
  readonly id: number
  /** True for the first leader. */
  readonly isLeader: boolean
  readonly ports: Readonly<Record<"client" | "quorum" | "election" | "admin" | "metrics", number>>
  /** A value from the last answer to `mntr`, or 0. */
  readonly metric: (name: string) => number
  /** Returns false if the server does not answer or does not serve. */
  readonly readMetrics: () => Promise<boolean>
  readonly log: () => string
  /** The highest resident memory, without the files that the system can read again; 0 if the process has ended. */
  readonly peakMib: () => number
  /** These two return the function that ends the fault. */
  readonly pause: () => () => void
  readonly slowDisk: () => () => void
}

const slowDisk = new URL("slow-disk.ts", import.meta.url).href
const nodeOptions = `${process.env["NODE_OPTIONS"] ?? ""} --import=${slowDisk}`

/** Starts the servers with their files in `dataDir`. */
export const startServers = async (dataDir: string): Promise<{ servers: readonly Server[]; stop: () => Promise<void> }> => {
  Object.assign(process.env, { NODE_OPTIONS: nodeOptions, ZOOCHECK_SLOW_DISKS: dataDir })
  const logins = join(dataDir, "jaas.conf")
  writeFileSync(logins, 'Server { org.apache.zookeeper.server.auth.DigestLoginModule required user_test="test"; };\n')
  // The ensemble chooses its other ports above these.
  const httpPort = randomInt(10_000, 10_200)
  const running = await ensemble(3, {
    config: {
      dataDir,
      tickTime: 2000,
      initLimit: 10,
      syncLimit: 5,
      forceSync: "yes",
      "java.security.auth.login.config": logins,
      "admin.enableServer": true,
      "admin.serverAddress": loopback,
      "admin.serverPort": httpPort + 1,
      "metricsProvider.className": "org.apache.zookeeper.metrics.prometheus.PrometheusMetricsProvider",
      "metricsProvider.httpHost": loopback,
      "metricsProvider.httpPort": httpPort + 4,
    },
  })
  const leader = await running.leader()
  const servers = running.servers.map(async ({ id, connectString }): Promise<Server> => {
    const client = Number(connectString.split(":").at(-1))
    const conf = await ask(client, "conf", 10_000)
    const portOf = (name: string): number => Number(new RegExp(`^${name}Port=(\\d+)`, "m").exec(conf)?.[1])
    const pid = readFileSync(join(dataDir, `server-${id}`, "version-2", "zoocheck.pid"), "utf8").split("\n")[0] ?? ""
    const ofProcess = (file: string): string => (existsSync(`/proc/${pid}/${file}`) ? readFileSync(`/proc/${pid}/${file}`, "latin1") : "")
    const kibOf = (name: string): number => Number(new RegExp(`${name}:\\s+(\\d+)`).exec(ofProcess("status"))?.[1] ?? 0)
    const metrics = new Map<string, number>()
    return {
      id,
      isLeader: id === leader,
      ports: { client, quorum: portOf("quorum"), election: portOf("election"), admin: httpPort + id, metrics: httpPort + 3 + id },
      metric: (name) => metrics.get(name) ?? 0,
      readMetrics: async () => {
        const answer = await ask(client, "mntr", 10_000)
        for (const [, name = "", value] of answer.matchAll(/^zk_(\w+)\t(\d+)$/gm)) metrics.set(name, Number(value))
        return answer.startsWith("zk_")
      },
      log: () => ofProcess("fd/1"),
      peakMib: () => Math.ceil((kibOf("VmHWM") - kibOf("RssFile")) / 1024),
      pause: () => {
        void running.pause(id)
        return () => running.resume(id)
      },
      slowDisk: () => {
        writeFileSync(join(dataDir, pid), "")
        return () => rmSync(join(dataDir, pid))
      },
    }
  })
  return { servers: await Promise.all(servers), stop: running.stop }
}
