/** Starts the servers that the campaign compares with the reference. */
import { join } from "node:path"
import { startMixed } from "../tools/cluster.ts"
import { apache, type Product, zoocheck } from "../tools/product.ts"
import type { Exclusion } from "../../../../src/audit/answers/features.ts"
import { type Profile, type ProfileName, profiles } from "../../../../src/audit/answers/profiles.ts"
import { ask } from "../../../../src/audit/live/clients/status.ts"
import { treeOf } from "../../../rounds/disks.ts"

/** Properties of all servers. There is no power loss, so Apache's servers need not flush their logs. Small logs are read faster at the end. */
const common = ["-Dzookeeper.forceSync=no", "-Dzookeeper.preAllocSize=64"]

/** Options for a fast start. With the default of 100 ms between its attempts, a follower can give up before a slow leader listens. */
const fastStart = ["-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", "-Dzookeeper.leaderConnectDelayDuringRetryMs=1000"]

/** The members for each role. The clients connect to the first one. */
const ensembles = {
  apache: ["Apache"],
  alone: ["zoocheck"],
  follower: ["zoocheck", "Apache", "Apache"],
  leader: ["Apache", "zoocheck", "zoocheck"],
} as const

/** The role of zoocheck: it is absent, serves the clients alone or as a follower, or leads the Apache server that serves them. */
export type Role = keyof typeof ensembles

export const roles = Object.keys(ensembles) as readonly Role[]

/** The profile for the release of Apache's server at this port. */
const profileAt = async (port: number): Promise<ProfileName> => {
  const minor = Number(/^Zookeeper version: 3\.(\d+)/m.exec(await ask(port, "srvr"))?.[1] ?? 9)
  return minor < 6 ? "3.4" : minor < 8 ? "3.6" : minor < 9 ? "3.8" : "3.9"
}

/** docs/apache.md explains this difference. */
const ofApacheFollower: Exclusion = { features: ["create2 in multi"], reason: "Apache's follower of a zoocheck leader returns no stat" }

const faultOf = (dataDir: string): string | undefined => {
  const found = treeOf(join(dataDir, "version-2"))
  return "refused" in found ? found.refused : undefined
}

export type Servers = Awaited<ReturnType<typeof startServers>>

/** Starts the servers. `properties` are Java properties for zoocheck. @throws Error if Apache ZooKeeper is not installed, or if a server does not start */
export const startServers = async (role: Role, properties: readonly string[] = []) => {
  const found = apache()
  if (typeof found === "string") throw new Error(found)
  // The profile of zoocheck has no optional features.
  const features = role === "alone" ? ["-Dzookeeper.extendedTypesEnabled=true"] : []
  const products: Readonly<Record<"Apache" | "zoocheck", Product>> = {
    Apache: { ...found, arguments: [...fastStart, ...common, ...found.arguments] },
    zoocheck: {
      ...zoocheck,
      command: "env",
      arguments: [`SERVER_JVMFLAGS=${[...common, ...features, ...properties].join(" ")}`, zoocheck.command, ...zoocheck.arguments],
    },
  }
  const kinds: readonly (keyof typeof products)[] = ensembles[role]
  const { ports, dataDirs, kill, stop } = await startMixed(kinds.map((kind) => products[kind]))
  const apachePort = ports[kinds.indexOf("Apache")]
  const profileName = apachePort === undefined ? "zoocheck" : await profileAt(apachePort)
  const named: Profile = profiles[profileName]
  return {
    address: { host: "127.0.0.1", port: ports[0] ?? 0 },
    profileName,
    profile: role === "leader" ? { ...named, exclusions: [...named.exclusions, ofApacheFollower] } : named,
    stop,
    /** Kills all servers. Returns the reason if zoocheck would refuse to start on one of their disks, or if a digest is wrong. */
    readDisk: (): string | undefined => {
      for (const port of ports) kill(port)
      return dataDirs.map(faultOf).find((fault) => fault !== undefined)
    },
  }
}
