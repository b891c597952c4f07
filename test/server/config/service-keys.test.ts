/** The keys for clients, operators and TLS: their settings, errors and warnings. */
import type { ReadFile } from "../../../src/platform/small-files.ts"
import { noThrottle } from "../../../src/service/throttle.ts"
import { describe, expect, it } from "vitest"
import { readLogins } from "../../../src/server/config/login-config.ts"
import { problemLine } from "../../../src/server/config/settings-reader.ts"
import { defaultServiceSettings, type ServiceSettings } from "../../../src/server/config/service-settings.ts"
import { parseZooCfg, type ZooCfgResult } from "../../../src/server/config/zoo-cfg.ts"

const files: Readonly<Record<string, string>> = {
  "/jaas.conf": `// Both sides keep their logins here.
Client { org.apache.zookeeper.server.auth.DigestLoginModule required username="bob" password="x"; };
/* The server's users. */
Server {
  org.apache.zookeeper.server.auth.DigestLoginModule required
    user_super="admin \\"secret\\""
    user_bob=caf\u00e9;
};`,
  "/kerberos.conf": "Server { com.sun.security.auth.module.Krb5LoginModule required useKeyTab=true; };",
  "/krb5.conf": "[libdefaults]\n # default_keytab_name = /old\n default_keytab_name = FILE:/etc/zk.keytab\n",
  "/password": "secret\n",
}
const readFile: ReadFile = (path) => files[path] ?? { wrong: "there is no such file" }

const parse = (...lines: readonly string[]): ZooCfgResult =>
  parseZooCfg("zoo.cfg", ["tickTime=2000", "dataDir=/d", ...lines].join("\n"), { readFile })

const service = (...lines: readonly string[]): ServiceSettings => {
  const { config, problems } = parse(...lines)
  expect(problems.map(problemLine)).toEqual([])
  return config?.service ?? expect.fail("no settings")
}

/** The only error message, without file and line number. */
const wrongWith = (...lines: readonly string[]): string => {
  const said = parse(...lines).problems.map(problemLine)
  expect(said).toHaveLength(1)
  return said[0]?.replace(/^zoo\.cfg(?::\d+)?: /, "") ?? ""
}

describe("the settings of the service", () => {
  it("are ZooKeeper's defaults if no key is set", () => {
    expect(service()).toEqual(defaultServiceSettings(2000))
  })

  it("include ports, limits and session timeouts", () => {
    const { clientPort, sessions, requests, containers, purge } = service(
      "clientPort=2181",
      "secureClientPort=2281",
      "secureClientPortAddress=[::1]",
      "ssl.keyStore.location=/k.pem",
      "client.portUnification=true",
      "clientPortListenBacklog=7",
      "maxClientCnxns=0",
      "maxCnxns=8",
      "clientTcpKeepAlive=true",
      "nio.sessionlessCnxnTimeout=9",
      "jute.maxbuffer=4194304",
      "minSessionTimeout=-1",
      "maxSessionTimeout=5000",
      "localSessionsEnabled=true",
      "localSessionsUpgradingEnabled=true",
      "readonlymode.enabled=true",
      "leaderServes=no",
      "keepConnections=false",
      "earlyCommit=false",
      "globalOutstandingLimit=10",
      "multiRead.maxOps=-1",
      "multiRead.maxResponseBytes=4294967296",
      "skipACL=yes",
      "enforceQuota=true",
      "closeSessionTxn.enabled=false",
      "extendedTypesEnabled=true",
      "emulate353TTLNodes=true",
      "znode.container.checkIntervalMs=1",
      "znode.container.maxPerMinute=2",
      "znode.container.maxNeverUsedIntervalMs=3",
      "autopurge.snapRetainCount=5",
      "autopurge.purgeInterval=24",
    )
    expect(clientPort).toEqual({
      plain: { host: "0.0.0.0", port: 2181 },
      secure: { host: "::1", port: 2281 },
      tlsOnPlainPort: true,
      listenBacklog: 7,
      keepAlive: true,
      connectionsPerAddressMax: 0,
      connectionsMax: 8,
      sessionlessTimeoutMs: 9,
      frameBytesMax: 4_194_304,
    })
    expect(sessions).toEqual({
      throttle: noThrottle,
      minTimeoutMs: 4000,
      maxTimeoutMs: 5000,
      localEnabled: true,
      localUpgrading: true,
      readOnlyEnabled: true,
      leaderServes: false,
      keepConnections: false,
      earlyCommit: false,
      secretPasswords: true,
    })
    expect(requests).toEqual({
      outstandingMax: 10,
      multiRead: { operationsMax: 0, bytesMax: 2 ** 32 },
      aclSkipped: true,
      quotaEnforced: true,
      closeSessionTxnEnabled: false,
      ttlEnabled: true,
      ttlOf353Enabled: true,
    })
    expect(containers).toEqual({ checkIntervalMs: 1, perMinuteMax: 2, neverUsedMs: 3 })
    expect(purge).toEqual({ retained: 5, intervalMs: 24 * 3_600_000 })
  })

  it("include the AdminServer, metrics and four-letter words", () => {
    const prometheus = "metricsProvider.className=org.apache.zookeeper.metrics.prometheus.PrometheusMetricsProvider"
    expect(
      service("4lw.commands.whitelist=mntr, ruok", "admin.enableServer=false", prometheus, "metricsProvider.httpPort=7001").administration,
    ).toEqual({
      fourLetterWords: new Set(["mntr", "ruok", "srvr"]),
      http: null,
      prometheus: { host: "0.0.0.0", port: 7001, secure: null, processInfo: true },
    })
    expect(service("4lw.commands.whitelist=*", "admin.serverPort=9", "admin.commandURL=/c").administration).toMatchObject({
      fourLetterWords: "all",
      http: { port: 9, path: "/c" },
      prometheus: null,
    })
  })

  it("include authentication", () => {
    const { authentication } = service(
      "authProvider.1=org.apache.zookeeper.server.auth.SASLAuthenticationProvider",
      "authProvider.2=org.apache.zookeeper.server.auth.EnsembleAuthenticationProvider",
      "java.security.auth.login.config=/jaas.conf",
      "superUser=super",
      "superUser.1=root",
      "letAnySaslUserDoX=any",
      "allowSaslFailedClients=true",
      "sessionRequireClientSASLAuth=true",
      "enforce.auth.enabled=true",
      "enforce.auth.schemes=x509,sasl",
      "ensembleAuthName=one,two",
      "DigestAuthenticationProvider.digestAlg=SHA-256",
      "DigestAuthenticationProvider.superDigest=super:lK75jTNcA+U9vtVEw5vB51mj/w4=",
      "X509AuthenticationProvider.superUser=CN=admin",
    )
    expect(authentication).toEqual({
      digest: { enabled: true, algorithm: "SHA256", superDigest: "super:lK75jTNcA+U9vtVEw5vB51mj/w4=" },
      x509SuperUser: "CN=admin",
      saslUsers: new Map([
        ["super", 'admin "secret"'],
        ["bob", "caf\u00e9"],
      ]),
      kerberos: null,
      saslSuperUsers: ["super", "root"],
      anySaslUser: "any",
      keyEnabled: false,
      failedSaslAllowed: true,
      requiredSchemes: ["sasl"],
      ensembleNames: ["one", "two"],
    })
  })

  it("include TLS", () => {
    const { tls } = service(
      "secureClientPort=2281",
      "ssl.keyStore.location=/k.p12",
      "ssl.keyStore.password=old",
      "ssl.keyStore.passwordPath=/password",
      "ssl.trustStore.location=/t",
      "ssl.trustStore.type=pem",
      "ssl.protocol=TLSv1.2",
      "ssl.enabledProtocols=TLSv1.2,TLSv1.3",
      "ssl.ciphersuites=A,B",
      "ssl.clientAuth=want",
      "ssl.handshakeDetectionTimeoutMillis=6",
      "ssl.clientHostnameVerification=true",
      "ssl.allowReverseDnsLookup=true",
    )
    expect(tls).toEqual({
      keys: { path: "/k.p12", format: "PKCS12", password: "secret" },
      trusted: { path: "/t", format: "PEM", password: "" },
      protocols: ["TLSv1.2", "TLSv1.3"],
      cipherSuites: ["A", "B"],
      clientCertificate: "want",
      clientNames: "host",
      renews: false,
      asksStatus: false,
      checksLists: false,
      serverNames: "host",
      detectionTimeoutMs: 6,
    })
  })
})

describe("the error message for", () => {
  const secure = ["secureClientPort=2281"]
  const cases: readonly (readonly [string, readonly string[], string])[] = [
    [
      "a minimum session timeout above the maximum",
      ["minSessionTimeout=50000"],
      "minSessionTimeout: the minimum timeout, 50000 ms, is above the maximum, 40000 ms; raise maxSessionTimeout (default: 20 ticks) or lower minSessionTimeout (default: 2 ticks)",
    ],
    [
      "a secure address without a port",
      ["secureClientPortAddress=a"],
      "secureClientPortAddress: is set without secureClientPort; add secureClientPort, or remove the line",
    ],
    [
      "a key store of unknown type",
      [...secure, "ssl.keyStore.location=/keys"],
      'ssl.keyStore.location: the type of "/keys" is unknown; add ssl.keyStore.type with PEM, PKCS12 or JKS',
    ],
    [
      "an unreadable password file",
      [...secure, "ssl.keyStore.location=/k.pem", "ssl.keyStore.passwordPath=/absent"],
      "ssl.keyStore.passwordPath: /absent: there is no such file; name a password file that this user can read",
    ],
    [
      "an unsupported version of TLS",
      [...secure, "ssl.keyStore.location=/k.pem", "ssl.protocol=SSLv3"],
      'ssl.protocol: "SSLv3" is not a supported TLS version; write some of TLSv1, TLSv1.1, TLSv1.2, TLSv1.3',
    ],
    [
      "required authentication without a scheme",
      ["enforce.auth.enabled=true"],
      "enforce.auth.enabled: requires authentication, but enforce.auth.schemes names no scheme; add a line like enforce.auth.schemes=sasl,x509",
    ],
    [
      "an unknown hash",
      ["DigestAuthenticationProvider.digestAlg=rot13"],
      'DigestAuthenticationProvider.digestAlg: "rot13" is not a known hash; write a hash algorithm such as SHA1 or SHA-256',
    ],
    [
      "a module for Kerberos without a keytab",
      ["java.security.auth.login.config=/kerberos.conf"],
      'java.security.auth.login.config: /kerberos.conf: the module for Kerberos in line 1 has no keytab with a principal; write useKeyTab=true keyTab="/path/of/keytab" principal="name/host@REALM"',
    ],
  ]
  for (const [name, lines, expected] of cases) it(name, () => expect(wrongWith(...lines)).toBe(expected))
})

describe("the warnings", () => {
  const cases: readonly (readonly [string, readonly string[], readonly string[]])[] = [
    [
      "name too few retained snapshots",
      ["autopurge.snapRetainCount=1"],
      ["zoo.cfg:3: autopurge.snapRetainCount: 1 is below the minimum; keeping 3 snapshots"],
    ],
    [
      "name a required scheme that is disabled",
      ["enforce.auth.enabled=true", "enforce.auth.schemes=key,x509"],
      ["zoo.cfg:4: enforce.auth.schemes: no client can authenticate with key, because its provider is not enabled"],
    ],
    [
      "report required SASL without users",
      ["sessionRequireClientSASLAuth=true"],
      [
        "zoo.cfg:3: sessionRequireClientSASLAuth: no client can authenticate with sasl, because java.security.auth.login.config names no users",
      ],
    ],
    [
      "name a negative number of retained snapshots",
      ["autopurge.snapRetainCount=-5"],
      ["zoo.cfg:3: autopurge.snapRetainCount: -5 is below the minimum; keeping 3 snapshots"],
    ],
    [
      "name the value that is used instead of an invalid one",
      ["skipACL=true"],
      ['zoo.cfg:3: skipACL: "true" is neither yes nor no; using no, as ZooKeeper does'],
    ],
    [
      "name a provider of metrics that cannot be loaded",
      ["metricsProvider.className=org.example.Metrics"],
      [
        'zoo.cfg:3: metricsProvider.className: "org.example.Metrics" is a Java class, which cannot be loaded here; write org.apache.zookeeper.metrics.prometheus.PrometheusMetricsProvider, or remove the line',
      ],
    ],
    [
      "report a path that is completed",
      ["admin.commandURL=commands"],
      ['zoo.cfg:3: admin.commandURL: "commands" is not an absolute path; using /commands'],
    ],
    [
      "say that no certificate of a client is accepted without trusted authorities",
      ["clientPort=2181", "client.portUnification=true", "ssl.keyStore.location=/k.pem"],
      [
        "zoo.cfg:4: client.portUnification: no client certificate is accepted, because ssl.trustStore.location is not set; name the file with the trusted authorities",
      ],
    ],
    [
      "report an invalid digest of the super user",
      ["DigestAuthenticationProvider.superDigest=secret"],
      [
        "zoo.cfg:3: DigestAuthenticationProvider.superDigest: is not a digest of a user, so there is no super user; write super:DIGEST, where DIGEST is the digest of super:PASSWORD",
      ],
    ],
  ]
  for (const [name, lines, expected] of cases)
    it(name, () => {
      const { problems, warnings } = parse(...lines)
      expect(problems.map(problemLine)).toEqual([])
      expect(warnings).toEqual(expected)
    })
})

describe("a JAAS login configuration", () => {
  const digest = "org.apache.zookeeper.server.auth.DigestLoginModule"
  const krb5 = 'com.sun.security.auth.module.Krb5LoginModule required useKeyTab=true principal="zookeeper/zk1@EXAMPLE.ORG";'
  const users = (text: string, properties?: (name: string) => string | undefined): unknown => {
    const read = readLogins(text, "Server", properties)
    return read._tag === "Value" ? Object.fromEntries(read.value?.users ?? []) : read.wrong
  }

  it("can have several modules in a section, and other sections", () => {
    const other = "Client { x.y.Module sufficient; };"
    expect(users(`${other}\nServer { ${digest} required user_a="1"; ${digest} OPTIONAL user_b="2" debug=true; };\n${other}`)).toEqual({
      a: "1",
      b: "2",
    })
  })

  it("can have Kerberos in addition to passwords, with a warning", () => {
    const read = (module: string) => readLogins(`Server { ${module} ${digest} required user_a="1"; };`, "Server")
    expect(read(krb5.replace(";", ' keyTab="file:///zk.keytab";'))).toEqual({
      _tag: "Value",
      value: { users: new Map([["a", "1"]]), keys: { principal: "zookeeper/zk1@EXAMPLE.ORG", keytab: "/zk.keytab" } },
      warning: "its section Server accepts passwords as well as Kerberos",
    })
  })

  it("can have escapes and properties in its values", () => {
    const text = `Server { ${digest} required user_a="\\"\\101\\t\\\\" user_b="\${secret}-\${{kept}}" user_c="a\${/}b"; };`
    expect(users(text, (name) => (name === "secret" ? "s3" : undefined))).toEqual({ a: '"A\t\\', b: "s3-${{kept}}", c: "a/b" })
    expect(users(text)).toBe('line 1 has "${secret}", but this Java property is not set')
    expect(JSON.stringify(readLogins(text, "Server"))).toContain("add -Dsecret=VALUE to JVMFLAGS")
  })

  it("can have no section for the server, and is rejected with the line of a syntax error", () => {
    expect(readLogins("Client { x required; };", "Server")).toEqual({ _tag: "Value", value: null })
    expect(users('Server { "')).toBe("line 1 has a quote that is not closed")
    expect(users(`Server {\n${digest} required user_a="b"`)).toBe('line 2 has "the end of the file" instead of an option or a semicolon')
    expect(users(`Server { ${digest} required user_a b; };`)).toBe("line 1 has a word instead of =")
    expect(users("Server {")).toBe('line 1 has "the end of the file" instead of a module')
  })

  it.each([
    ["a comment directly after a word", `Server// ours\n{ ${digest} required/* ; */ user_a=b// or c\n; };`],
    ["a comment with one slash", `/ users; "all"\nServer { ${digest} required / too\n user_a=b; };`],
    ["a comment that is not closed", `Server { ${digest} required user_a=b; }; /* "`],
    ["a quote that its line closes", `Server { ${digest} required user_a="b\n; };`],
    ["control characters", `\0Server { ${digest} required user_a=b; };\x1a`],
  ])("can have %s, as in Java", (_, text) => expect(users(text)).toEqual({ a: "b" }))

  it("can have slashes in a value without quotes", () => {
    expect(users(`Server { ${digest} required user_a=/b/c user_b=file:///d user_c=e/f; };`)).toEqual({
      a: "/b/c",
      b: "file:///d",
      c: "e/f",
    })
  })

  it.each<[string, string, Readonly<Record<string, string>>, object]>([
    ["a prefix of MIT", krb5.replace(";", ' keyTab="ANY:FILE:/k";'), {}, { keytab: "/k" }],
    ["no keytab", krb5, { "user.home": "/home/zk" }, { keytab: "/home/zk/krb5.keytab" }],
    ["the keytab of krb5.conf", krb5, { "user.home": "/home/zk", "java.security.krb5.conf": "/krb5.conf" }, { keytab: "/etc/zk.keytab" }],
    ["the principal of a property", krb5, { "user.home": "/", "sun.security.krb5.principal": "a/b" }, { principal: "a/b" }],
    ["an earlier module", `x.Krb5LoginModule sufficient useTicketCache=true; ${krb5.replace(";", ' keyTab="/k";')}`, {}, { keytab: "/k" }],
  ])("gives the keys of Kerberos with %s, as in Java", (_, modules, properties, keys) => {
    expect(readLogins(`Server { ${modules} };`, "Server", (name) => properties[name], readFile)).toMatchObject({ value: { keys } })
  })

  it("can be named by a URL, and the super password can come from another key", () => {
    const { authentication } = service("java.security.auth.login.config==file:///jaas.conf", "SASLAuthenticationProvider.superPassword=top")
    expect(authentication.saslUsers?.get("super")).toBe("top")
  })
})
