/** Real servers with all their ports, and the views of them that the campaign needs. */
import { execFileSync } from "node:child_process"
import { randomInt } from "node:crypto"
import { closeSync, openSync, readFileSync, rmSync, writeFileSync } from "node:fs"
import { join } from "node:path"
import { ask } from "../../../../src/audit/live/clients/status.ts"
import { ensemble } from "../../../../src/testing/index.ts"
import { loopback } from "../../../../src/testing/ports.ts"
import { realm, section, startKdc } from "../tools/kdc.ts"
import { peakMibOf, processFile } from "./container.ts"

/** The differences from the usual ensemble of three servers. */
export type Setup = { readonly size?: number; readonly config?: Readonly<Record<string, number>>; readonly hasKerberos?: boolean }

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
  /** 0 if the process has ended. */
  readonly peakMib: () => number
  /** These return the function that ends the fault. */
  readonly pause: () => () => void
  readonly slowDisk: (flushMs: number) => () => void
  readonly hangTicketChecks: () => () => void
}

const slowDisk = new URL("slow-disk.ts", import.meta.url).href
const nodeOptions = `${process.env["NODE_OPTIONS"] ?? ""} --import=${slowDisk}`

/** Replaces a file by a pipe, so that its readers wait until the returned function is called. */
const hangReaders = (file: string): (() => void) => {
  rmSync(file)
  execFileSync("mkfifo", [file])
  return () => {
    const pipe = openSync(file, "r+")
    rmSync(file)
    closeSync(pipe)
  }
}

/** Starts the servers with their files in `dataDir`. */
export const startServers = async (
  dataDir: string,
  { size = 3, config, hasKerberos = false }: Setup,
): Promise<{ servers: readonly Server[]; stop: () => Promise<void> }> => {
  Object.assign(process.env, { NODE_OPTIONS: nodeOptions, ZOOCHECK_SLOW_DISKS: dataDir })
  const logins = join(dataDir, "jaas.conf")
  const kdc = hasKerberos ? await startKdc() : undefined
  const keytab = kdc?.add("zookeeper/localhost") ?? ""
  if (hasKerberos) writeFileSync(logins, section("Server", `zookeeper/localhost@${realm}`, keytab))
  else writeFileSync(logins, 'Server { org.apache.zookeeper.server.auth.DigestLoginModule required user_test="test"; };\n')
  // The ensemble chooses its other ports above these.
  const httpPort = randomInt(10_000, 10_200)
  const running = await ensemble(size, {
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
      "metricsProvider.httpPort": httpPort + size + 1,
      ...(kdc && { "java.security.krb5.conf": kdc.config }),
      ...config,
    },
  })
  const leader = await running.leader()
  const servers = running.servers.map(async ({ id, connectString }): Promise<Server> => {
    const client = Number(connectString.split(":").at(-1))
    const conf = await ask(client, "conf", 10_000)
    const portOf = (name: string): number => Number(new RegExp(`^${name}Port=(\\d+)`, "m").exec(conf)?.[1])
    const pid = readFileSync(join(dataDir, `server-${id}`, "version-2", "zoocheck.pid"), "utf8").split("\n")[0] ?? ""
    const metrics = new Map<string, number>()
    return {
      id,
      isLeader: id === leader,
      ports: { client, quorum: portOf("quorum"), election: portOf("election"), admin: httpPort + id, metrics: httpPort + size + id },
      metric: (name) => metrics.get(name) ?? 0,
      readMetrics: async () => {
        const answer = await ask(client, "mntr", 10_000)
        for (const [, name = "", value] of answer.matchAll(/^zk_(\w+)\t(\d+)$/gm)) metrics.set(name, Number(value))
        return answer.startsWith("zk_")
      },
      log: () => processFile(Number(pid), "fd/1"),
      peakMib: () => peakMibOf(Number(pid)),
      pause: () => {
        void running.pause(id)
        return () => running.resume(id)
      },
      hangTicketChecks: () => hangReaders(keytab),
      slowDisk: (flushMs) => {
        writeFileSync(join(dataDir, pid), String(flushMs))
        return () => rmSync(join(dataDir, pid))
      },
    }
  })
  return { servers: await Promise.all(servers), stop: () => running.stop().finally(kdc?.stop) }
}
