/** Loading the configuration and myid from real files. */
import { mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import * as Effect from "effect/Effect"
import { afterEach, beforeEach, describe, expect, it } from "@effect/vitest"
import { nodeMachine } from "../../../src/platform/machine.ts"
import { nodeNetwork } from "../../../src/platform/network.ts"
import { type ConfigurationRefused, loadServerConfig } from "../../../src/server/config/load.ts"
import { configurationText } from "../../../src/server/config/membership.ts"
import { Machine, Network, nodeLayer } from "../../../src/server/system/services.ts"

let folder = ""
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), "zoocheck-config-"))
})
afterEach(() => rmSync(folder, { recursive: true, force: true }))

/** Writes files below the test's folder, and creates their folders. */
const write = (files: Readonly<Record<string, string>>): void => {
  for (const [path, content] of Object.entries(files)) {
    mkdirSync(join(folder, path, ".."), { recursive: true })
    writeFileSync(join(folder, path), content)
  }
}

const configuration = (...more: readonly string[]): string =>
  [
    "tickTime=2000",
    "initLimit=10",
    "syncLimit=5",
    `dataDir=${folder}/data`,
    "server.1=a:1:2",
    "server.2=b:1:2",
    "server.3=c:1:2",
    ...more,
  ].join("\n")

const load = (environment = {}) =>
  loadServerConfig(join(folder, "zoo.cfg"), environment).pipe(
    Effect.provide(nodeLayer),
    Effect.catch((error: ConfigurationRefused) => Effect.succeed(error.lines)),
  )

const loaded = () =>
  Effect.gen(function* () {
    const result = yield* load()
    if (!("own" in result)) return expect.fail(result.join("\n"))
    return result.own === null ? expect.fail("it runs alone") : result
  })

const alone = (environment = {}) =>
  Effect.gen(function* () {
    const result = yield* load(environment)
    if (!("own" in result)) return expect.fail(result.join("\n"))
    return result.own === null ? result : expect.fail("the server is not standalone")
  })

/** The error messages of a configuration that must be rejected, without the path of the test's folder. */
const errors = () =>
  Effect.gen(function* () {
    const result = yield* load()
    return "own" in result ? expect.fail("the configuration was accepted") : result.map((line) => line.replaceAll(`${folder}/`, ""))
  })

describe("the configuration of an ensemble", () => {
  it.live("identifies the server by its myid", () =>
    Effect.gen(function* () {
      write({ "zoo.cfg": configuration("forceSync=no", "peerType=observer"), "data/myid": "2\r\nanything" })
      const { own, warnings, file } = yield* loaded()
      expect(own).toMatchObject({ id: 2, host: "b", role: "participant" })
      expect(file).toBe(join(folder, "zoo.cfg"))
      expect(warnings.map((line) => line.replace(`${folder}/`, ""))).toEqual([
        "zoo.cfg:8: forceSync: has no effect; writes are flushed in batches, always before they are acknowledged",
        "zoo.cfg:6: server.2: is a participant, but peerType is observer; using this line; to change the role, change the line on all servers",
      ])
    }),
  )

  it.live("must exist", () =>
    Effect.gen(function* () {
      expect(yield* errors()).toEqual([
        "zoo.cfg: there is no such file; give the path of a server's configuration, like zoo.cfg; conf/zoo_sample.cfg is a template",
      ])
      mkdirSync(join(folder, "zoo.cfg"))
      expect(yield* errors()).toEqual(["zoo.cfg: is a folder; name a file like zoo.cfg that this user can read"])
    }),
  )

  it.live("is rejected with all its errors at once", () =>
    Effect.gen(function* () {
      write({ "zoo.cfg": configuration("quorumListenOnAllIPs=1", "maxClientCnxns=many") })
      expect(yield* errors()).toEqual([
        'zoo.cfg:8: quorumListenOnAllIPs: "1" is neither true nor false; write true or false',
        'zoo.cfg:9: maxClientCnxns: "many" is not a whole number; write the number of connections, or 0 for no limit, as a whole number from -2147483648 to 2147483647',
      ])
    }),
  )

  const myids: readonly (readonly [string, string | null, string])[] = [
    [
      "is missing",
      null,
      "data/myid: there is no such file, so this server has no id; write one of the ids 1, 2, 3 into the first line of myid",
    ],
    ["is empty", "", "data/myid:1: the first line is empty; write one of the ids 1, 2, 3 into the first line of myid"],
    ["begins with an empty line", "\n1", "data/myid:1: the first line is empty; write one of the ids 1, 2, 3 into the first line of myid"],
    ["is not a number", "one\n", 'data/myid:1: "one" is not a whole number; write one of the ids 1, 2, 3 into the first line of myid'],
    ["is negative", "-1\n", "data/myid:1: -1 is out of range; write one of the ids 1, 2, 3 into the first line of myid"],
    [
      "is not the id of a member",
      "4\n",
      "data/myid:1: server 4 is not in zoo.cfg; write one of the ids 1, 2, 3 into the first line of myid, or add server.4 to zoo.cfg",
    ],
  ]
  for (const [name, text, expected] of myids)
    it.live(`is rejected if myid ${name}`, () =>
      Effect.gen(function* () {
        write({ "zoo.cfg": configuration(), ...(text === null ? {} : { "data/myid": text }) })
        expect(yield* errors()).toEqual([expected])
      }),
    )

  it.live("is rejected if the server's line and clientPort have different addresses for clients", () =>
    Effect.gen(function* () {
      const two = configuration("clientPort=2181").replace("server.1=a:1:2", "server.1=a:1:2;2182")
      write({ "zoo.cfg": two, "data/myid": "1" })
      expect(yield* errors()).toEqual([
        "zoo.cfg:5: server.1: serves clients at 0.0.0.0:2182, but clientPort is 0.0.0.0:2181; use the same address in both, or remove clientPort",
      ])
      write({ "zoo.cfg": `${two.replace("2182", "2181")}\nclientPortAddress=127.0.0.1` })
      expect((yield* errors()).join()).toContain("serves clients at 0.0.0.0:2181, but clientPort is 127.0.0.1:2181; use the same address")
      write({ "zoo.cfg": `${two.replace("2182", "192.0.2.1:2181")}\nclientPortAddress=127.0.0.1` })
      expect((yield* errors()).join()).toContain("serves clients at 192.0.2.1:2181, but clientPort is 127.0.0.1:2181; use the same")
      write({ "zoo.cfg": two.replace("2182", "2181") })
      expect((yield* loaded()).settings.service.clientPort.plain?.port).toBe(2181)
    }),
  )

  it.live.each([
    ["127.0.0.1", "local", true],
    ["local", "127.0.0.1", true],
    ["127.0.0.1", "remote", false],
    ["127.0.0.1", "both", true],
    ["192.0.2.1", "both", false],
    ["both", "192.0.2.1", false],
    ["127.0.0.1", "unknown", false],
    ["local", "remote", false],
    ["192.0.2.1", "remote", true],
    ["192.0.2.2", "remote", false],
    ["remote", "192.0.2.2", false],
    ["::ffff:127.0.0.1", "remote", false],
  ] as const)("with clientPortAddress=%s and clients at %s in the server's line is accepted: %s", ([host, listed, isAccepted]) =>
    Effect.gen(function* () {
      const names: Record<string, string[]> = { local: ["127.0.1.1", "::1"], remote: ["192.0.2.1"], both: ["127.0.0.1", "192.0.2.1"] }
      const addressesOf = async (name: string) => names[name] ?? Promise.reject(new Error("ENOTFOUND"))
      const text = configuration("clientPort=2181", `clientPortAddress=${host}`).replace("a:1:2", `a:1:2;${listed}:2181`)
      write({ "zoo.cfg": text, "data/myid": "1" })
      const loading = loadServerConfig(join(folder, "zoo.cfg")).pipe(Effect.provideService(Network, { ...nodeNetwork, addressesOf }))
      expect(yield* Effect.isSuccess(Effect.provide(loading, nodeLayer))).toBe(isAccepted)
    }),
  )
})

it.live.each([
  ["", "ipv4first"],
  ["-Djava.net.preferIPv6Addresses=true", "ipv6first"],
] as const)("with JVMFLAGS=%s, names resolve in the order %s", ([JVMFLAGS, expected]) =>
  Effect.gen(function* () {
    const orders: string[] = []
    write({ "zoo.cfg": configuration("clientPort=2181"), "data/myid": "1" })
    const network = { ...nodeNetwork, prefer: (order: string) => void orders.push(order) }
    yield* loadServerConfig(join(folder, "zoo.cfg"), { JVMFLAGS }).pipe(Effect.provideService(Network, network), Effect.provide(nodeLayer))
    expect(orders).toEqual([expected])
  }),
)

describe("the configuration of a standalone server", () => {
  it.live("names no other server, and needs no myid", () =>
    Effect.gen(function* () {
      write({ "zoo.cfg": `dataDir=${folder}/data\nclientPort=2181` })
      const { own, settings, warnings } = yield* alone()
      expect([own, warnings, settings.tickTimeMs]).toEqual([null, [], 3000])
      expect(settings.service.clientPort.plain).toEqual({ host: "0.0.0.0", port: 2181 })
    }),
  )

  it.live("can have one line server.N, which may contain the address for clients", () =>
    Effect.gen(function* () {
      const one = `dataDir=${folder}/data\nserver.1=a:1:2;127.0.0.1:2182`
      write({ "zoo.cfg": one })
      expect((yield* alone()).settings.service.clientPort.plain).toEqual({ host: "127.0.0.1", port: 2182 })
      write({ "zoo.cfg": `${one}\nclientPort=2181` })
      const { settings, warnings } = yield* alone()
      expect(settings.service.clientPort.plain).toEqual({ host: "0.0.0.0", port: 2181 })
      expect(warnings).toEqual([
        `${folder}/zoo.cfg:2: server.1: serves clients at 127.0.0.1:2182, but clientPort is 0.0.0.0:2181; using clientPort, because there is no myid`,
      ])
      mkdirSync(join(folder, "data/myid"), { recursive: true })
      expect((yield* alone()).warnings).toEqual([expect.stringMatching(/using clientPort, because myid is a folder$/)])
      rmSync(join(folder, "data/myid"), { recursive: true })
      write({ "data/myid": "2" })
      expect((yield* alone()).warnings).toEqual([expect.stringMatching(/using clientPort, because myid does not contain the id 1$/)])
      write({ "data/myid": "1" })
      expect(yield* errors()).toEqual([
        "zoo.cfg:2: server.1: serves clients at 127.0.0.1:2182, but clientPort is 0.0.0.0:2181; use the same address in both, or remove clientPort",
      ])
      write({ "zoo.cfg": `${one}\nstandaloneEnabled=false\ninitLimit=1\nsyncLimit=1`, "data/myid": "1" })
      expect((yield* loaded()).own.id).toBe(1)
    }),
  )

  it.live("is rejected without a port for clients", () =>
    Effect.gen(function* () {
      write({ "zoo.cfg": `dataDir=${folder}/data` })
      expect(yield* errors()).toEqual([
        "zoo.cfg: clientPort: is not set, and the configuration lists no other server; add a line like clientPort=2181, or one like server.1=zoo1.example.org:2888:3888 for each server of an ensemble",
      ])
    }),
  )

  it.live("is rejected without dataDir, which cannot be a Java property", () =>
    Effect.gen(function* () {
      write({ "zoo.cfg": "clientPort=2181" })
      expect(yield* load({ JVMFLAGS: "-Dzookeeper.datadirr=/x" })).toEqual([
        `${folder}/zoo.cfg: dataDir: is not set; add a line like dataDir=/var/lib/zookeeper`,
      ])
    }),
  )

  it.live("includes the variables that Java reads itself, in its order and with its quotes", () =>
    Effect.gen(function* () {
      write({ "zoo.cfg": `dataDir=${folder}/data\nclientPort=2181` })
      const { settings } = yield* alone({
        JAVA_TOOL_OPTIONS: `"-Dzookeeper.log.file=a b" -Dzookeeper.snapCount='10' -Dzookeeper.preAllocSize=1`,
        JDK_JAVA_OPTIONS: "-Dzookeeper.preAllocSize=2 -Dzookeeper.db.autocreate=false",
        JVMFLAGS: "-Dzookeeper.db.autocreate=true -Dzookeeper.autoRepair=true",
        _JAVA_OPTIONS: "-Dzookeeper.autoRepair=false",
      })
      expect(settings).toMatchObject({ snapCount: 10, preallocBytes: 2048, createsDatabase: true, autoRepair: false })
    }),
  )

  for (const flag of ["@flags", "-XX:VMOptionsFile=flags"])
    it.live(`is refused with ${flag}`, () =>
      Effect.gen(function* () {
        write({ "zoo.cfg": `dataDir=${folder}/data\nclientPort=2181` })
        expect(yield* load({ JVMFLAGS: `-Da=b@c ${flag}` })).toEqual([expect.stringContaining(`JVMFLAGS: ${flag}: names a file`)])
      }),
    )

  it.live("includes Java properties from the environment, which zoo.cfg overrides", () =>
    Effect.gen(function* () {
      write({ "zoo.cfg": `dataDir=${folder}/data\nclientPort=2181\nsnapCount=30` })
      const { settings, warnings } = yield* alone({
        SERVER_JVMFLAGS: "-Xmx1g -Dzookeeper.snapCount=10 -Dzookeeper.preAllocSize=1  -Djute.maxbuffer=0x400000",
        JVMFLAGS: "-Dzookeeper.preAllocSize=2 -Dreadonlymode.enabled=true -Dzookeeper.tickTime=1 -Dzookeeper.colour -Dother=1",
      })
      expect(settings).toMatchObject({
        snapCount: 30,
        preallocBytes: 2048,
        service: { clientPort: { frameBytesMax: 4_194_304 }, sessions: { readOnlyEnabled: true } },
      })
      expect(warnings).toEqual([
        "SERVER_JVMFLAGS: -Xmx1g: has no effect; the key memoryLimitMb limits the memory of the whole process",
        "JVMFLAGS: -Dzookeeper.tickTime: has no effect; set tickTime in the configuration file",
        "JVMFLAGS: -Dzookeeper.colour: is not a key of ZooKeeper and has no effect",
      ])
    }),
  )

  it.live("warns if the process cannot return freed memory", () =>
    Effect.gen(function* () {
      write({ "zoo.cfg": `dataDir=${folder}/data\nclientPort=2181` })
      const { warnings } = yield* loadServerConfig(join(folder, "zoo.cfg")).pipe(
        Effect.provideService(Machine, { ...nodeMachine, keepsFreedMemory: () => true }),
        Effect.provide(nodeLayer),
      )
      expect(warnings).toEqual([expect.stringMatching(/koffi is missing, .* npm install --include=optional$/)])
    }),
  )

  it.live("has a limit for the memory in place of Java's heap", () =>
    Effect.gen(function* () {
      write({ "zoo.cfg": `dataDir=${folder}/data\nclientPort=2181` })
      const limited = (value: string) => load({ ZK_SERVER_HEAP: "500", JVMFLAGS: `-Dzookeeper.memoryLimitMb=${value}` })
      expect((yield* alone({ ZK_SERVER_HEAP: "500" })).warnings).toEqual([expect.stringMatching(/^ZK_SERVER_HEAP: .* memoryLimitMb /)])
      expect(yield* limited("256")).toMatchObject({ settings: { memoryLimitBytes: 2 ** 28 }, warnings: [] })
      expect(yield* limited("16000000")).toMatchObject({ warnings: [expect.stringContaining("memoryLimitMb: exceeds the memory")] })
      for (const value of ["1x", "4", "0"])
        expect(yield* limited(value)).toEqual([expect.stringContaining("write MiB as a whole number from 228")])
    }),
  )

  it.live("is rejected if a folder is missing and must not be created", () =>
    Effect.gen(function* () {
      write({ "zoo.cfg": `dataDir=${folder}/data\ndataLogDir=${folder}/log\nclientPort=2181`, "data/version-2/currentEpoch": "1" })
      expect(yield* load({ ZOO_DATADIR_AUTOCREATE_DISABLE: "1" })).toEqual([
        `${folder}/zoo.cfg: datadir.autocreate: is false, and there is no folder ${folder}/log/version-2; create it, or mount its disk`,
      ])
    }),
  )

  it.live("is rejected with the name of the variable that has a wrong property", () =>
    Effect.gen(function* () {
      write({ "zoo.cfg": `dataDir=${folder}/data\nclientPort=2181` })
      expect(yield* load({ JVMFLAGS: "-Dzookeeper.snapCount=many" })).toEqual([
        'JVMFLAGS: -Dzookeeper.snapCount: "many" is not a whole number; write the number of transactions as a whole number from 2 to 2147483647',
      ])
    }),
  )
})

describe("the file zoo.cfg", () => {
  const text = "dataDir=/d\nclientPort=2181\n# caf\u00e9\n"
  for (const [name, bytes] of [
    ["UTF-8 with a byte order mark", Buffer.from(`\ufeff${text}`)],
    ["UTF-16LE", Buffer.from(`\ufeff${text}`, "utf16le")],
    ["UTF-16BE", Buffer.from(`\ufeff${text}`, "utf16le").swap16()],
    ["ISO-8859-1", Buffer.from(text, "latin1")],
  ] as const)
    it.live(`can be encoded in ${name}`, () =>
      Effect.gen(function* () {
        writeFileSync(join(folder, "zoo.cfg"), bytes)
        const { settings, warnings } = yield* alone()
        expect([settings.dataDir, warnings]).toEqual(["/d", []])
      }),
    )

  it.live("is rejected if it never ends", () =>
    Effect.gen(function* () {
      symlinkSync("/dev/zero", join(folder, "zoo.cfg"))
      expect(yield* errors()).toEqual(["zoo.cfg: is longer than 1048576 bytes; name a file like zoo.cfg that this user can read"])
    }),
  )
})

describe("the data directory", () => {
  it.live("can have a name with non-ASCII letters, or the name that ZooKeeper reads instead if that has the data", () =>
    Effect.gen(function* () {
      const [intended, asBytes] = [`${folder}/donn\u00e9es`, Buffer.from(`${folder}/donn\u00e9es`).toString("latin1")]
      write({ "zoo.cfg": `dataDir=${intended}\nclientPort=2181` })
      expect((yield* alone()).settings).toMatchObject({ dataDir: intended, dataLogDir: intended })
      mkdirSync(join(asBytes, "version-2"), { recursive: true })
      const { settings, warnings } = yield* alone()
      expect(settings).toMatchObject({ dataDir: asBytes, dataLogDir: asBytes })
      expect(warnings).toEqual([
        `dataDir: using ${asBytes}, because ZooKeeper decodes the configured name as ISO-8859-1 and has stored the data there; rename this folder to ${intended}`,
      ])
      mkdirSync(join(intended, "version-2"), { recursive: true })
      expect((yield* alone()).settings.dataDir).toBe(intended)
    }),
  )

  it.live("must contain a database with db.autocreate=false, except for a new server with the file initialize", () =>
    Effect.gen(function* () {
      write({ "zoo.cfg": `dataDir=${folder}/data\nclientPort=2181\ndb.autocreate=false`, "data/version-2/currentEpoch": "1" })
      expect(yield* errors()).toEqual([
        "zoo.cfg: db.autocreate: is false, and there is no database in data/version-2; mount the disk with the database, or create an empty file data/initialize for a new server",
      ])
      write({ "data/initialize": "" })
      expect((yield* alone()).settings.createsDatabase).toBe(false)
      rmSync(join(folder, "data/initialize"))
      write({ "data/version-2/snapshot.0": "" })
      expect((yield* alone()).settings.createsDatabase).toBe(false)
    }),
  )
})

describe("the members in dynamicConfigFile", () => {
  const withFile = (name: string, ...more: readonly string[]): string =>
    ["initLimit=10", "syncLimit=5", `dataDir=${folder}/data`, `dynamicConfigFile=${folder}/${name}`, ...more].join("\n")

  it.live("have the version at the end of the file name", () =>
    Effect.gen(function* () {
      const members = "server.1=a:1:2:participant;2181\nserver.2=b:1:2:participant;2181\nserver.3=c:1:2:observer;2181"
      write({ "zoo.cfg": withFile("zoo.cfg.dynamic.10000000a"), "zoo.cfg.dynamic.10000000a": members, "data/myid": "2" })
      const { own, settings, warnings } = yield* loaded()
      expect(own).toMatchObject({ id: 2, line: 2 })
      expect(settings.file).toBe(join(folder, "zoo.cfg.dynamic.10000000a"))
      expect(settings.service.clientPort.plain).toEqual({ host: "0.0.0.0", port: 2181 })
      expect(configurationText(settings).split("\n").at(-1)).toBe("version=10000000a")
      expect(warnings.map((line) => line.replace(`${folder}/`, ""))).toEqual([
        "zoo.cfg.dynamic.10000000a: 2 participants tolerate no failed server; use at least 3 to tolerate one",
      ])
    }),
  )

  it.live("must all be in this file, which must have no other keys", () =>
    Effect.gen(function* () {
      write({
        "zoo.cfg": withFile("zoo.cfg.dynamic", "server.3=c:1:2"),
        "zoo.cfg.dynamic": "server.1=a:1:2\nversion=100000000\nserver.2=b:1\ntickTime=2000",
      })
      expect(yield* errors()).toEqual([
        "zoo.cfg.dynamic:2: version: does not belong here: the version is the number at the end of this file's name; remove the line",
        'zoo.cfg.dynamic:3: server.2: "b:1" lacks a port; write host:quorumPort:electionPort[:participant|:observer][;[host:]clientPort]',
        "zoo.cfg.dynamic:4: tickTime: does not belong here; move the line into the file that contains the key dynamicConfigFile; only server.N, group.N and weight.N are allowed here",
        "zoo.cfg:5: server.3: conflicts with dynamicConfigFile, whose file lists the members; move the line into zoo.cfg.dynamic",
      ])
    }),
  )

  it.live("cause an error if the file is missing", () =>
    Effect.gen(function* () {
      write({ "zoo.cfg": withFile("absent") })
      expect(yield* errors()).toEqual([
        "absent: there is no such file, but dynamicConfigFile names it; correct dynamicConfigFile, or replace it with the server.N lines",
      ])
    }),
  )
})
