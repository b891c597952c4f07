/** The parser of zoo.cfg: settings, errors and warnings. */
import { readFileSync } from "node:fs"
import { describe, expect, it } from "vitest"
import { isQuorum } from "../../../src/base/ensemble.ts"
import { propertiesOf } from "../../../src/server/config/java-properties.ts"
import { isOwnKey, knownKeys } from "../../../src/server/config/keys.ts"
import { configurationText } from "../../../src/server/config/membership.ts"
import { defaultServiceSettings } from "../../../src/server/config/service-settings.ts"
import { problemLine } from "../../../src/server/config/settings-reader.ts"
import { doubtful, refusals } from "./refusals.ts"
import { parseZooCfg, type ZooCfg } from "../../../src/server/config/zoo-cfg.ts"

const three = ["server.1=zoo1:2888:3888", "server.2=zoo2:2888:3888", "server.3=zoo3:2888:3888"]
const timing = ["tickTime=2000", "initLimit=10", "syncLimit=5", "dataDir=/var/lib/zookeeper"]

const settings = (...lines: readonly string[]): ZooCfg => {
  const { config, problems } = parseZooCfg("zoo.cfg", lines.join("\n"))
  expect(problems.map(problemLine)).toEqual([])
  return config ?? expect.fail("no settings")
}

const problemsOf = (...lines: readonly string[]): readonly string[] => {
  const { config, problems } = parseZooCfg("zoo.cfg", lines.join("\n"))
  expect(config === undefined).toBe(problems.length > 0)
  return problems.map(problemLine)
}

/** The error messages for lines after a valid configuration. These lines begin at line 8. */
const wrongWith = (...lines: readonly string[]): readonly string[] => problemsOf(...timing, ...three, ...lines)

describe("zoocheck's own keys", () => {
  it.each([
    ["512", 512],
    ["+512", 512],
    ["0512", 512],
    ["512m", 512],
    ["512 MB", 512],
    ["512Mi", 512],
    ["524288k", 512],
    ["2G", 2048],
    ["1.5GiB", 1536],
    ["0.3g", 307],
    ["1t", 2 ** 20],
  ])("memoryLimitMb=%s is %i MiB", (text, mebibytes) => {
    expect(settings(...timing, `memoryLimitMb=${text}`).memoryLimitBytes).toBe(mebibytes * 2 ** 20)
  })

  it.each(["200", "0", "-1", "128m", "512k", "512b", "536870912", "1,5g", "1.024", "512 # shared", '"512"', "50%"])(
    "memoryLimitMb=%s is refused with the right form",
    (text) => {
      expect(wrongWith(`memoryLimitMb=${text}`)).toEqual([
        expect.stringMatching(/^zoo\.cfg:8: memoryLimitMb: .*; write .*228.* 512m or 2g$/),
      ])
    },
  )

  const documented = [...readFileSync("docs/configuration.md", "utf8").matchAll(/^\| `(\S+)` .*Only in zoocheck \|$/gm)].map(
    ([, key = ""]) => key,
  )

  it("are those that the manual marks", () => {
    expect(documented.toSorted()).toEqual(knownKeys.filter(isOwnKey).toSorted())
  })

  it.each(documented)("a wrong value of %s stops the start, also as a Java property; an empty one means the default", (key) => {
    expect(wrongWith(`${key}=off`)).toEqual([expect.stringMatching(`^zoo.cfg:8: ${key}: "off" .*; write `)])
    const { given: properties } = propertiesOf({ JVMFLAGS: `-Dzookeeper.${key}=off` })
    expect(parseZooCfg("zoo.cfg", timing.join("\n"), { properties }).problems.map(problemLine)).toEqual([
      expect.stringMatching(`^JVMFLAGS: -Dzookeeper.${key}: "off" .*; write `),
    ])
    expect(settings(...timing, `${key}=`)).toEqual(settings(...timing))
  })
})

describe("parseZooCfg", () => {
  it("uses ZooKeeper's defaults for three servers", () => {
    const { ensemble, servers, service, ...rest } = settings(...timing, ...three)
    expect(service).toEqual(defaultServiceSettings(2000))
    expect(rest).toEqual({
      file: "zoo.cfg",
      version: 0n,
      hierarchical: false,
      standalone: false,
      keepsTlsOnly: false,
      createsFolders: true,
      createsDatabase: true,
      memoryLimitBytes: null,
      trustsEmpty: false,
      scrubIntervalMs: 86_400_000,
      autoRepair: true,
      log: { console: "INFO", file: "OFF", folder: null, name: null, bytesMax: 256 * 1024 * 1024, keptFiles: 20, audit: null },
      tickTimeMs: 2000,
      initLimitTicks: 10,
      syncLimitTicks: 5,
      dataDir: "/var/lib/zookeeper",
      dataLogDir: "/var/lib/zookeeper",
      peerType: null,
      electionPortBindRetryCount: 3,
      quorumListenOnAllIPs: false,
      cnxTimeoutMs: 5000,
      handshakeTimeoutMs: 10_000,
      tcpKeepAlive: false,
      minNotificationIntervalMs: 200,
      maxNotificationIntervalMs: 60_000,
      observerElectionDelayMs: 200,
      peerTls: null,
      peerLogin: null,
      snapCount: 100_000,
      snapSizeLimitBytes: 4 * 2 ** 30,
      logSizeLimitBytes: 0,
      preallocBytes: 64 * 1024 * 1024,
      reconfigEnabled: false,
      standaloneEnabled: true,
    })
    expect(servers[1]).toEqual({
      id: 2,
      host: "zoo2",
      quorumPort: 2888,
      electionPort: 3888,
      role: "participant",
      client: null,
      line: 6,
    })
    expect([...ensemble.voters]).toEqual([0, 1, 2])
  })

  it("reads every key", () => {
    const config = settings(
      ...three,
      "server.12=[::1]:2888:3888:Observer;[::]:2181",
      "dataDir=/d",
      "dataLogDir=/l",
      "initLimit=1",
      "syncLimit=2",
      "clientPort=2181",
      "clientPortAddress=[::1]",
      "peerType=OBSERVER",
      "electionAlg=3",
      "electionPortBindRetry=0",
      "quorumListenOnAllIPs=TRUE",
      "cnxTimeout=1",
      "quorumCnxnTimeoutMs=70",
      "tcpKeepAlive=true",
      "fastleader.minNotificationInterval=10",
      "fastleader.maxNotificationInterval=20",
      "observer.election.DelayMs=0",
      "snapCount=2",
      "preAllocSize=1",
      "standaloneEnabled=false",
      "reconfigEnabled=False",
    )
    expect(config).toMatchObject({
      tickTimeMs: 3000,
      dataDir: "/d",
      dataLogDir: "/l",
      service: { clientPort: { plain: { host: "::1", port: 2181 } } },
      peerType: "observer",
      electionPortBindRetryCount: 0,
      quorumListenOnAllIPs: true,
      cnxTimeoutMs: 1,
      handshakeTimeoutMs: 70,
      tcpKeepAlive: true,
      minNotificationIntervalMs: 10,
      maxNotificationIntervalMs: 20,
      observerElectionDelayMs: 0,
      snapCount: 2,
      preallocBytes: 1024,
    })
    expect(config.servers[3]).toMatchObject({ id: 12, host: "::1", role: "observer", client: { host: "::", port: 2181 } })
  })

  it("accepts servers in any order and with large ids", () => {
    const config = settings(...timing, "server.9007199254740991=a:1:2", "server.3=b:1:2;2181", "server.20=c:1:2:participant")
    expect(config.servers.map(({ id }) => id)).toEqual([3, 20, 9007199254740991])
    expect(config.servers[0]?.client).toEqual({ host: "0.0.0.0", port: 2181 })
  })

  it("reads groups and weights", () => {
    const weighed = ["group.1=1:2", "group.2=3:4", "weight.2=0", "weight.1=2"]
    const { ensemble, hierarchical } = settings(...timing, ...three, "server.4=d:1:2", "server.5=e:1:2:observer", ...weighed)
    expect(hierarchical).toBe(true)
    expect(ensemble.members.map(({ weight, group }) => [weight, group])).toEqual([
      [2, 1],
      [0, 1],
      [1, 2],
      [1, 2],
      [0, 0],
    ])
    expect(isQuorum(ensemble, (position) => [0, 2, 3].includes(position))).toBe(true)
    expect(isQuorum(ensemble, (position) => [1, 2, 3].includes(position))).toBe(false)
  })

  it("leads to the same configuration text as in ZooKeeper", () => {
    expect(configurationText(settings(...timing, ...three))).toBe(
      "server.1=zoo1:2888:3888:participant\nserver.2=zoo2:2888:3888:participant\nserver.3=zoo3:2888:3888:participant\nversion=0",
    )
    const groups = ["server.4=[::1]:2888:3888:observer;2181", "group.1=1:2", "group.2=3", "weight.3=4"]
    expect(configurationText(settings(...timing, ...three, ...groups))).toBe(
      `server.1=zoo1:2888:3888:participant
server.2=zoo2:2888:3888:participant
server.3=zoo3:2888:3888:participant
server.4=[0:0:0:0:0:0:0:1]:2888:3888:observer;0.0.0.0:2181
group.1=1:2
group.2=3
weight.1=1
weight.2=1
weight.3=4
version=0`,
    )
  })
})

describe("an IPv6 address in the configuration text", () => {
  const hosts: readonly (readonly [string, string])[] = [
    ["::", "[0:0:0:0:0:0:0:0]"],
    ["2001:DB8::a:0", "[2001:db8:0:0:0:0:a:0]"],
    ["fe80::", "[fe80:0:0:0:0:0:0:0]"],
    ["1:2:3:4:5:6:7:08", "[1:2:3:4:5:6:7:8]"],
    ["64:ff9b::10.1.2.255", "[64:ff9b:0:0:0:0:a01:2ff]"],
    ["::ffff:10.1.2.255", "10.1.2.255"],
  ]
  for (const [host, text] of hosts)
    it(`is ${text} for ${host}`, () => {
      const config = settings(...timing, `server.1=[${host}]:1:2`, "server.2=b:1:2")
      expect(configurationText(config).split("\n")[0]).toBe(`server.1=${text}:1:2:participant`)
    })
})

describe("TLS between servers", () => {
  it("has other defaults than TLS for clients", () => {
    const { peerTls } = settings(...timing, ...three, "sslQuorum=true", "ssl.quorum.keyStore.location=/k.pem", "ssl.clientAuth=none")
    expect(peerTls).toMatchObject({
      isCalling: true,
      acceptsPlain: false,
      tls: {
        keys: { path: "/k.pem", format: "PEM" },
        trusted: null,
        clientCertificate: "need",
        clientNames: "address",
        serverNames: "address",
      },
    })
  })
})

describe("SASL between servers", () => {
  const module = "org.apache.zookeeper.server.auth.DigestLoginModule required"
  const files = new Map([
    ["/jaas", `QuorumServer { ${module} user_zoo="secret"; }; QuorumLearner { ${module} username="zoo" password="secret"; };`],
    ["/clients", `Server { ${module} user_bob="secret"; };`],
  ])
  const parse = (file: string, ...keys: readonly string[]) =>
    parseZooCfg(
      "zoo.cfg",
      [...timing, ...three, `java.security.auth.login.config=${file}`, ...keys.map((key) => `quorum.auth.${key}=true`)].join("\n"),
      { readFile: (path) => files.get(path) ?? { wrong: "there is no such file" } },
    )

  it("reads the users and the server's own login", () => {
    const accepted = { users: new Map([["zoo", "secret"]]), isRequired: false }
    expect(parse("/jaas", "enableSasl").config?.peerLogin).toEqual({ accepted, own: null, kerberos: null })
    expect(parse("/jaas", "enableSasl", "learnerRequireSasl", "serverRequireSasl").config?.peerLogin).toEqual({
      accepted: { ...accepted, isRequired: true },
      own: { username: "zoo", password: "secret" },
      kerberos: null,
    })
  })

  it("does not start with incomplete logins", () => {
    const wrong = (...keys: readonly string[]) => parse("/clients", ...keys).problems.map(({ key, wrong: what }) => `${key}: ${what}`)
    expect(wrong("enableSasl")).toEqual(["quorum.auth.enableSasl: /clients: has no section QuorumServer"])
    expect(wrong("learnerRequireSasl")).toEqual(["quorum.auth.learnerRequireSasl: needs quorum.auth.enableSasl=true"])
    expect(wrong("enableSasl", "serverRequireSasl")).toEqual(["quorum.auth.serverRequireSasl: needs quorum.auth.learnerRequireSasl=true"])
  })
})

describe("the warnings", () => {
  const warningsOf = (...lines: readonly string[]): readonly string[] => parseZooCfg("zoo.cfg", lines.join("\n")).warnings

  it("name keys without effect, and the reasons", () => {
    const idle = ["forceSync=no", "digest.enabled=false", "ssl.quorum.sslProvider=JDK"]
    expect(warningsOf(...timing, ...three, ...idle)).toEqual([
      "zoo.cfg:8: forceSync: has no effect; writes are flushed in batches, always before they are acknowledged",
      "zoo.cfg:9: digest.enabled: has no effect; this is always enabled",
      "zoo.cfg:10: ssl.quorum.sslProvider: has no effect; Node.js uses OpenSSL",
    ])
  })

  it("name unknown keys, and suggest similar ones", () => {
    const unknown = [
      "tickTme=1",
      "quorumlistenonallips=true",
      "zookeeper.cnxTimeout=1",
      "colour=blue",
      "these are our servers",
      "a\\u0007b=1",
    ]
    const reason = "is not a key of ZooKeeper and has no effect"
    expect(warningsOf(...timing, ...three, ...unknown)).toEqual([
      `zoo.cfg:8: tickTme: ${reason}; did you mean tickTime?`,
      `zoo.cfg:9: quorumlistenonallips: ${reason}; did you mean quorumListenOnAllIPs?`,
      `zoo.cfg:10: zookeeper.cnxTimeout: ${reason}; did you mean cnxTimeout?`,
      `zoo.cfg:11: colour: ${reason}`,
      `zoo.cfg:12: these: ${reason}`,
      `zoo.cfg:13: "a\\u0007b": ${reason}`,
    ])
  })

  it("report a relative folder, and an even number of participants", () => {
    const relative = timing.map((line) => line.replace("/var/lib", "var"))
    expect(warningsOf(...relative, ...three.slice(0, 2))).toEqual([
      "zoo.cfg:4: dataDir: var/zookeeper is relative to the working folder; write ./var/zookeeper if that is meant",
      "zoo.cfg: 2 participants tolerate no failed server; use at least 3 to tolerate one",
    ])
    expect(warningsOf(...timing, ...three, "server.4=d:1:2")).toEqual([
      "zoo.cfg: 4 participants tolerate no more failures than 3; an odd number is better",
    ])
    expect(warningsOf(...timing, ...three, "server.4=d:1:2:observer")).toEqual([])
    expect(warningsOf(...timing, "server.1=a:1:2", "standaloneEnabled=false")).toEqual([
      "zoo.cfg: 1 participant tolerates no failed server; use at least 3 to tolerate one",
    ])
  })
})

describe("a server starts like ZooKeeper, with a warning, for", () => {
  for (const [name, lines, expected] of doubtful)
    it(name, () => {
      const { problems, warnings } = parseZooCfg("zoo.cfg", [...timing, ...three, ...lines].join("\n"))
      expect(problems.map(problemLine)).toEqual([])
      const others = /participants tolerate/
      expect(warnings.filter((line) => !others.test(line)).map((line) => line.replace(/^zoo\.cfg:\d+: /, ""))).toEqual([expected])
    })

  it("a repeated key with another value, of which the last one takes effect", () => {
    const { config, warnings } = parseZooCfg("zoo.cfg", [...timing, ...three, "initLimit=20", "syncLimit=5", "server.2=d:1:2"].join("\n"))
    expect(config).toMatchObject({ initLimitTicks: 20, syncLimitTicks: 5 })
    expect(config?.servers[1]).toMatchObject({ id: 2, host: "d" })
    expect(warnings).toEqual([
      "zoo.cfg:2: initLimit: is set again in line 8, which takes effect",
      "zoo.cfg:6: server.2: is set again in line 10, which takes effect",
    ])
  })

  it("many unknown keys, of which 50 are listed", () => {
    const { warnings } = parseZooCfg("zoo.cfg", [...timing, ...three, ...Array.from({ length: 60 }, (_, at) => `colour-${at}`)].join("\n"))
    expect(warnings).toHaveLength(51)
    expect(warnings.at(-1)).toBe("10 more keys are not keys of ZooKeeper and have no effect")
  })
})

describe("a configuration can have", () => {
  it("an empty value, which means the default", () => {
    const empty = [
      "snapCount",
      "preAllocSize",
      "globalOutstandingLimit",
      "maxCnxns",
      "jute.maxbuffer",
      "cnxTimeout",
      "ssl.keyStore.location",
    ]
    const { config, problems, warnings } = parseZooCfg("zoo.cfg", [...timing, ...three, ...empty.map((key) => `${key}=`)].join("\n"))
    expect([problems, warnings]).toEqual([[], []])
    expect(config).toEqual(settings(...timing, ...three))
  })

  it("-1 for unlimited or disabled", () => {
    const { service } = settings(...timing, ...three, "maxClientCnxns=-1", "autopurge.purgeInterval=-1", "maxCnxns=-1")
    expect(service.clientPort).toMatchObject({ connectionsPerAddressMax: 0, connectionsMax: 0 })
    expect(service.purge.intervalMs).toBe(0)
  })

  it("server 0, an IPv6 zone, hexadecimal and octal numbers, and a version", () => {
    const config = settings(...timing, ...three, "server.0=[fe80::1%eth0]:1:2", "cnxTimeout=0x10", "snapCount=010", "version=100000003")
    expect(config.servers[0]).toMatchObject({ id: 0, host: "fe80::1%eth0" })
    expect(config).toMatchObject({ cnxTimeoutMs: 16, snapCount: 8, version: 0x100000003n })
    expect(configurationText(config).split("\n")[0]).toBe("server.0=[fe80:0:0:0:0:0:0:1%eth0]:1:2:participant")
  })
})

describe("the error message for", () => {
  for (const [name, lines, expected] of refusals)
    it(name, () => {
      const found = wrongWith(...lines)
      expect(found).toHaveLength(1)
      expect(found[0]?.replace(/^zoo\.cfg:(?:8|9|10|11): /, "")).toBe(expected)
    })

  it("a participant without a group", () => {
    expect(problemsOf(...timing, ...three, "weight.1=2", "group.1=1")).toEqual([
      "zoo.cfg:6: server.2: is in no group, but groups or weights are set; add the id 2 to the value of a key like group.1",
      "zoo.cfg:7: server.3: is in no group, but groups or weights are set; add the id 3 to the value of a key like group.1",
    ])
  })

  it("missing keys", () => {
    expect(problemsOf(...three)).toEqual([
      "zoo.cfg: dataDir: is not set; add a line like dataDir=/var/lib/zookeeper",
      "zoo.cfg: initLimit: is not set; add a line like initLimit=10",
      "zoo.cfg: syncLimit: is not set; add a line like syncLimit=5",
    ])
    const misspelled = ["dataDirr=/var/lib/zookeeper", "initlimit=10", "syncLimit=5"]
    expect(problemsOf(...three, ...misspelled)).toEqual([
      "zoo.cfg: dataDir: is not set; write dataDir instead of dataDirr in line 4",
      "zoo.cfg: initLimit: is not set; write initLimit instead of initlimit in line 5",
    ])
    expect(problemsOf(...timing, "standaloneEnabled=false")).toEqual([
      "zoo.cfg: server.N: is not set, and standaloneEnabled is false; add a line like server.1=zoo1.example.org:2888:3888 for each server, or remove standaloneEnabled",
    ])
  })

  it("too few participants", () => {
    expect(problemsOf(...timing, "server.1=a:1:2", "server.2=b:1:2:observer")).toEqual([
      "zoo.cfg:5: server.1: an ensemble with observers needs at least two participants; add participants, or write standaloneEnabled=false",
    ])
    expect(problemsOf(...timing, "server.2=b:1:2:observer", "standaloneEnabled=false")).toEqual([
      "zoo.cfg:5: server.2: every server is an observer; make at least one server a participant",
    ])
  })

  it("more members than fit into a notification", () => {
    // All ids have four digits, so that all lines have the same length.
    const line = (id: number): string => `server.${id}=host-${id}.${"example-".repeat(7)}:12345:54321`.replace("-:", ":")
    const lineBytes = `${line(1001)}:participant\n`.length
    const bytes = (count: number): number => count * lineBytes + "version=0".length
    const bytesMax = 524_288 - 44
    const fitting = Math.floor((bytesMax - "version=0".length) / lineBytes)
    const ids = Array.from({ length: fitting + 1 }, (_, index) => index + 1001)
    const warned = (count: number): readonly string[] => problemsOf(...timing, ...ids.slice(0, count).map(line))
    expect(warned(fitting)).toEqual([])
    expect(warned(fitting + 1)).toEqual([
      `zoo.cfg: server.N: the list of members has ${bytes(fitting + 1)} bytes, but a notification can carry only ${bytesMax}; list fewer servers`,
    ])
  })

  it("time limits that exceed the maximum of a timer", () => {
    expect(problemsOf("tickTime=1000000", "initLimit=3000", "syncLimit=2", "dataDir=/d", ...three)).toEqual([
      "zoo.cfg:2: initLimit: 3000 ticks of 1000000 ms are longer than 2147483647 ms; write fewer ticks",
    ])
  })

  it("each wrong line, in the order of the file", () => {
    const lines = ["syncLimit=-5", "dataDir", "tickTime=fast", "initLimit=10", ...three, "server.4=d:1:2:3"]
    expect(problemsOf(...lines).map((line) => line.split(": ").slice(0, 2).join(" "))).toEqual([
      "zoo.cfg:1 syncLimit",
      "zoo.cfg:2 dataDir",
      "zoo.cfg:3 tickTime",
      "zoo.cfg:8 server.4",
    ])
  })
})
