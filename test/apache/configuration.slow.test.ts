/**
 * Compares zoocheck's parser with ZooKeeper's for thousands of generated configurations. Everything that ZooKeeper accepts must be accepted, with
 * the same settings. No server runs, and no host name is resolved.
 */
import { execFile } from "node:child_process"
import { mkdirSync, writeFileSync } from "node:fs"
import { join } from "node:path"
import { fileURLToPath } from "node:url"
import { promisify } from "node:util"
import * as Effect from "effect/Effect"
import fc from "fast-check"
import { expect, it } from "vitest"
import { type ConfigurationRefused, loadServerConfig, type ServerConfig, type StandaloneConfig } from "../../src/server/config/load.ts"
import { configurationText } from "../../src/server/config/membership.ts"
import type { Address } from "../../src/server/config/server-line.ts"
import { nodeLayer } from "../../src/server/system/services.ts"
import { apacheFor, newFolder } from "./servers.ts"

const count = 3000

/** The seed of test/setup.ts, unless `npm run test:deep` asks for a new one. */
const seed = fc.readConfigureGlobal().seed ?? Date.now() % 2 ** 31

const numbers = ["", "-1", "0", "1", "2", "3000", "+5", "007", "0x10", "5s", "1.5", "10 # ten", "2147483647", "2147483648", "-2147483648"]
const flags = ["", "true", "false", "TRUE", "False", "yes", "no", "1", "on"]
const ofNumbers = [
  ["tickTime", "initLimit", "syncLimit", "minSessionTimeout", "maxSessionTimeout", "maxClientCnxns", "clientPort"],
  ["autopurge.snapRetainCount", "autopurge.purgeInterval", "clientPortListenBacklog", "electionAlg", "observerMasterPort"],
  ["snapCount", "preAllocSize", "maxCnxns", "nio.sessionlessCnxnTimeout", "admin.serverPort", "globalOutstandingLimit"],
  [
    "fastleader.minNotificationInterval",
    "fastleader.maxNotificationInterval",
    "jute.maxbuffer",
    "admin.idleTimeout",
    "quorumCnxnTimeoutMs",
  ],
].flat()
const ofFlags = [
  ["standaloneEnabled", "reconfigEnabled", "quorumListenOnAllIPs", "localSessionsEnabled", "localSessionsUpgradingEnabled"],
  ["tcpKeepAlive", "clientTcpKeepAlive", "enforceQuota", "extendedTypesEnabled", "skipACL", "leaderServes", "admin.enableServer"],
  ["client.portUnification", "allowSaslFailedClients", "syncEnabled", "portUnification", "multiAddress.enabled"],
].flat()
const others = [
  [
    "clientPortAddress=127.0.0.1",
    "clientPortAddress=",
    "clientPortAddress=0.0.0.0",
    "secureClientPort=2281",
    "peerType=observer",
    "peerType=Leader",
  ],
  ["dataLogDir=./log", "dataLogDir=/tmp/a b", "dynamicConfigFile=./absent", "=5", "these are our servers", "\\", "a=\\u00e9", "a=\\u12"],
  ["metricsProvider.httpPort=x", "ssl.keyStore.location=", "authProvider.1=org.example.Provider", "superUser=", "4lw.commands.whitelist="],
  ["ssl.protocol=TLS", "ssl.clientAuth=", "DigestAuthenticationProvider.superDigest=secret", "zookeeper.snapCount=5", "forceSync=no"],
  ["group.1=1:2:3", "group.1=1:2", "group.2=3", "weight.1=2", "weight.2=0", "weight.9=1", "group.3=", "version=5", "dataDir=./none"],
].flat()
const roles = ["", ":participant", ":observer", ":Observer", ":", ":leader"]
const clients = ["", "", ";2181", ";127.0.0.1:2181", ";0.0.0.0:2182", ";[::1]:2181", ";", ";;2181", ";x"]

const server = fc
  .record({
    // No server.01, because ZooKeeper chooses between it and server.1 by the order of a hash table.
    id: fc.constantFrom("0", "1", "1", "2", "2", "3", "3", "4", "x"),
    host: fc.constantFrom("127.0.0.1", "127.0.0.1", "127.0.0.2", "[::1]", "10.0.0.300"),
    port: fc.constantFrom(2888, 2889, 2890, 3888),
    role: fc.constantFrom(...roles),
    client: fc.constantFrom(...clients),
  })
  .map(({ id, host, port, role, client }) => `server.${id}=${host}:${port}:3888${role}${client}`)

const lines = fc.oneof(
  fc.tuple(fc.constantFrom(...ofNumbers), fc.constantFrom(...numbers)).map((pair) => pair.join("=")),
  fc.tuple(fc.constantFrom(...ofFlags), fc.constantFrom(...flags)).map((pair) => pair.join("=")),
  fc.constantFrom(...others),
  server,
)
const servers = [1, 2, 3].map((id) => `server.${id}=127.0.0.1:${2888 + id}:${3888 + id}`)

/** The same entry in another notation. */
const written = (line: string, form: number): string => {
  const forms = [
    () => line,
    () => `  ${line}  `,
    () => line.replace("=", " = "),
    () => line.replace("=", ":"),
    () => line.replace("=", "=\\\n   "),
    () => `# caf\u00e9 \\\n${line}`,
    () => `${line}\r`,
    () => line.replace(/^[a-z]/, (first) => `\\u00${first.charCodeAt(0).toString(16)}`),
  ]
  return (forms[form] ?? (() => line))()
}

const configuration = fc
  .record({
    base: fc.constantFrom([], servers, servers, [...servers, "server.4=127.0.0.1:2895:3895:observer"]),
    dataDir: fc.constantFrom("./none", "./one", "./one", "./three"),
    client: fc.constantFrom(["clientPort=2181"], ["clientPort=2181"], []),
    more: fc.array(lines, { maxLength: 3 }),
    forms: fc.array(fc.nat(20), { minLength: 12, maxLength: 12 }),
    last: fc.constantFrom("", "\n", "\\"),
  })
  .map(({ base, dataDir, client, more, forms, last }) => {
    const entries = ["tickTime=2000", "initLimit=10", "syncLimit=5", `dataDir=${dataDir}`, ...client, ...base, ...more]
    return entries.map((line, at) => written(line, forms[at] ?? 0)).join("\n") + last
  })

/** An address in Java's notation. */
const addressText = ({ host, port }: Address): string => `${host === "::1" ? "0:0:0:0:0:0:0:1" : host}:${port}`

/** The settings by the names that Configurations.java prints. */
const settingsOf = ({
  settings,
  own,
}: ServerConfig | StandaloneConfig): Readonly<Record<string, string | number | boolean | undefined>> => {
  const { clientPort, sessions, requests, purge, administration, authentication } = settings.service
  const alone = {
    distributed: own !== null,
    tickTime: settings.tickTimeMs,
    minSessionTimeout: sessions.minTimeoutMs,
    maxSessionTimeout: sessions.maxTimeoutMs,
    dataDir: settings.dataDir,
    dataLogDir: settings.dataLogDir,
    clientPort: clientPort.plain === null ? "none" : addressText(clientPort.plain),
    maxClientCnxns: clientPort.connectionsPerAddressMax,
    snapRetainCount: purge.retained,
    purgeInterval: purge.intervalMs / 3_600_000,
    localSessionsEnabled: sessions.localEnabled,
    snapCount: settings.snapCount,
    maxCnxns: clientPort.connectionsMax,
    "nio.sessionlessCnxnTimeout": clientPort.sessionlessTimeoutMs,
    "admin.serverPort": administration.http?.port,
    globalOutstandingLimit: requests.outstandingMax,
    clientTcpKeepAlive: clientPort.keepAlive,
    enforceQuota: requests.quotaEnforced,
    extendedTypesEnabled: requests.ttlEnabled,
    allowSaslFailedClients: authentication.failedSaslAllowed,
    skipACL: requests.aclSkipped,
    leaderServes: sessions.leaderServes,
  }
  if (own === null) return alone
  const { settings: all } = { settings, own } as ServerConfig
  return {
    ...alone,
    serverId: own.id,
    initLimit: all.initLimitTicks,
    syncLimit: all.syncLimitTicks,
    quorumListenOnAllIPs: all.quorumListenOnAllIPs,
    tcpKeepAlive: all.tcpKeepAlive,
    "fastleader.minNotificationInterval": all.minNotificationIntervalMs,
    members: configurationText(all).split("\n").toSorted().join(" "),
  }
}

/** Minimum values. In ZooKeeper, smaller ones have the same effect. */
const minima: Readonly<Record<string, number>> = {
  purgeInterval: 0,
  maxClientCnxns: 0,
  maxCnxns: 0,
  minSessionTimeout: 0,
  snapCount: 2,
  globalOutstandingLimit: 1,
  "admin.serverPort": 0,
}

/** Times for which zoocheck uses the default if they are not positive. ZooKeeper's server does not work with such values. */
const times = ["nio.sessionlessCnxnTimeout", "fastleader.minNotificationInterval"]

/** True for settings that ZooKeeper's parser accepts but its server cannot use: no client port, invalid times, or no line for the server itself. */
const isUseless = (fields: ReadonlyMap<string, string>): boolean => {
  const number = (key: string): number => Number(fields.get(key) ?? 1)
  const timeouts = [number("tickTime"), number("initLimit") * number("tickTime"), number("syncLimit") * number("tickTime")]
  if (timeouts.some((ms) => ms < 1 || ms > 2 ** 31 - 1) || number("admin.serverPort") > 65_535) return true
  if (fields.get("distributed") === "false") return fields.get("clientPort") === "none"
  return !` ${fields.get("members")}`.includes(` server.${fields.get("serverId")}=`)
}

/** The refusals of protections without effect, with which ZooKeeper starts. */
const droppedProtection =
  /: (?:(?:secureClientPort|(?:client\.)?portUnification): needs ssl\.|client\.portUnification: .* is neither|ssl\.protocol: has no effect|(?:clientPortAddress|server\.\d+): is overridden|authProvider\.1: )/

const load = (file: string): Promise<ServerConfig | StandaloneConfig | readonly string[]> =>
  Effect.runPromise(
    loadServerConfig(file).pipe(
      Effect.provide(nodeLayer),
      Effect.catch((error: ConfigurationRefused) => Effect.succeed(error.lines)),
    ),
  )

it(`${count} configurations lead to the same settings as in ZooKeeper`, async (context) => {
  const { java, classPath } = apacheFor(context)
  const folder = newFolder()
  for (const [name, id] of [
    ["one", "1"],
    ["three", "3"],
  ] as const) {
    mkdirSync(join(folder, name))
    writeFileSync(join(folder, name, "myid"), `${id}\n`)
  }
  writeFileSync(join(folder, "hosts"), "")
  const texts = fc.sample(configuration, { seed, numRuns: count })
  for (const [at, text] of texts.entries()) writeFileSync(join(folder, `${at}.cfg`), text)
  const program = fileURLToPath(new URL("configuration/Configurations.java", import.meta.url))
  const options = ["-Djdk.net.hosts.file=hosts", "-cp", classPath, program, String(count)]
  const { stdout } = await promisify(execFile)(java, options, { cwd: folder, maxBuffer: 2 ** 28 })
  const apacheLines = stdout.trim().split("\n")
  expect(apacheLines).toHaveLength(count)

  const before = process.cwd()
  const differences: string[] = []
  let accepted = 0
  process.chdir(folder)
  try {
    for (const [at, text] of texts.entries()) {
      const fields = new Map((apacheLines[at] ?? "").split("\t").map((field) => [field.replace(/=.*/, ""), field.replace(/^[^=]*=/, "")]))
      if (fields.has("refused") || isUseless(fields)) continue
      accepted += 1
      const ours = await load(`${at}.cfg`)
      if (!("settings" in ours)) {
        if (!ours.every((line) => droppedProtection.test(line))) differences.push(`${text}\n=> refused: ${ours.join("\n")}`)
        continue
      }
      const settings = settingsOf(ours)
      for (const [key, value] of fields) {
        if (times.includes(key) && Number(value) < 1) continue
        const expected = key in minima ? String(Math.max(Number(value), minima[key] ?? 0)) : value
        if (settings[key] !== undefined && String(settings[key]) !== expected)
          differences.push(`${text}\n=> ${key} is ${String(settings[key])}, and ZooKeeper's is ${value}`)
      }
    }
  } finally {
    process.chdir(before)
  }
  expect(accepted).toBeGreaterThan(count / 4)
  expect(differences.slice(0, 5).join("\n\n"), `seed ${seed}`).toBe("")
})
