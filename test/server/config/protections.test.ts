/** A server does not start without a protection that its configuration asks for, and starts whenever it has them all. */
import { describe, expect, it } from "vitest"
import { propertiesOf } from "../../../src/server/config/java-properties.ts"
import { problemLine } from "../../../src/server/config/settings-reader.ts"
import { parseZooCfg, type ZooCfg, type ZooCfgResult } from "../../../src/server/config/zoo-cfg.ts"

const digest = "org.apache.zookeeper.server.auth.DigestLoginModule required"
const kerberos = "com.sun.security.auth.module.Krb5LoginModule required useKeyTab=true"
const files: Readonly<Record<string, string>> = {
  "/users": `Server { ${digest} user_bob="secret"; };`,
  "/peers": `QuorumServer { ${digest} user_zoo="secret"; }; QuorumLearner { ${digest} username="zoo" password="secret"; };`,
  "/kerberos": `Server { ${kerberos} keyTab="/k" principal="zookeeper/a"; };`,
  "/no-keytab": `Server { ${kerberos}; ${digest} user_bob="secret"; };`,
  "/dns": "networkaddress.cache.ttl=5",
  "/ocsp": "ocsp.enable=true",
  "/algorithms": "networkaddress.cache.ttl=5\njdk.tls.disabledAlgorithms=TLSv1.2",
}

const ensemble = "initLimit=10 syncLimit=5 server.1=a:1:2 server.2=b:1:2 server.3=c:1:2"
const clientTls = "secureClientPort=2281 ssl.keyStore.location=/k.pem ssl.trustStore.location=/t.pem"
const peerStores = "ssl.quorum.keyStore.location=/k.pem ssl.quorum.trustStore.location=/t.pem"
const peerTls = `${ensemble} sslQuorum=true ${peerStores}`
const metrics = "metricsProvider.className=org.apache.zookeeper.metrics.prometheus.PrometheusMetricsProvider"
const metricsKeys = `${metrics} metricsProvider.httpsPort=7443 metricsProvider.ssl.keyStore.location=/k.pem`
const metricsTls = `${metricsKeys} metricsProvider.ssl.trustStore.location=/t.pem`
const users = "java.security.auth.login.config=/users"

/** Parses settings that are separated by blanks. Those with `-D` are in JVMFLAGS, and the others are the lines of zoo.cfg. */
const parse = (settings: string): ZooCfgResult => {
  const all = settings.split(" ").filter((one) => one !== "")
  const {
    given: properties,
    others: otherProperties,
    overridden: overriddenProperties,
  } = propertiesOf({ JVMFLAGS: all.filter((one) => one.startsWith("-D")).join(" ") })
  const text = [...all.filter((one) => !one.startsWith("-D")), "dataDir=/d", "clientPort=2181"].join("\n")
  return parseZooCfg("zoo.cfg", text, {
    properties,
    otherProperties,
    overriddenProperties,
    readFile: (path) => files[path] ?? { wrong: "there is no such file" },
  })
}

const configOf = (settings: string): ZooCfg => {
  const { config, problems } = parse(settings)
  return config ?? expect.fail(problems.map(problemLine).join("\n"))
}

describe("a server refuses", () => {
  /** The setting that the only message must name, the other settings, and a part of the message. */
  const refused: readonly (readonly [string, string, string])[] = [
    ["sslQuorom=true", "", "write sslQuorum instead"],
    ["sessionrequireclientsaslauth=true", users, "write sessionRequireClientSASLAuth instead"],
    ["zookeeper.ssl.crl=true", clientTls, "write ssl.crl instead"],
    ["clientPortAdress=127.0.0.1", "", "write clientPortAddress instead"],
    ["metricsProvider.httpsport=7443", metrics, "write metricsProvider.httpsPort instead"],
    ["ssl.quorum.pinnedKeys=a", peerTls, "is unknown"],
    ["metricsProvider.ssl.crl=true", metricsTls, "is unknown"],
    ["admin.allowedHosts=a", "", "is unknown"],
    ["requireStrictACL=true", Array.from({ length: 60 }, (_, at) => `plugin${at}=1`).join(" "), "is unknown"],
    ["-Dzookeeper.enforce.auth.strict=true", "", "is unknown"],
    ["-Dzookeeper.sslQuorum=true", ensemble, "set sslQuorum in the configuration file"],
    ["-DsessionRequireClientSASLAuth=true", users, "set sessionRequireClientSASLAuth in the configuration file"],
    ["-Djdk.tls.server.protocols=TLSv1.3", clientTls, "ssl.enabledProtocols"],
    ["-Djava.security.properties=/absent", clientTls, "there is no such file"],
    [
      "-Djavax.net.ssl.trustStore=/t.jks",
      `${ensemble} sslQuorum=true ssl.quorum.keyStore.location=/k.pem`,
      "ssl.quorum.trustStore.location",
    ],
    ["-Djava.security.krb5.realm=A", "java.security.auth.login.config=/kerberos", "krb5.conf"],
    ...[
      "sessionRequireClientSASLAuth",
      "enforce.auth.enabled",
      "audit.enable",
      "admin.forceHttps",
      "admin.needClientAuth",
      "client.portUnification",
      "client.certReload",
      "ssl.crl",
      "ssl.ocsp",
      "ssl.hostnameVerification",
      "ssl.clientHostnameVerification",
      "ssl.quorum.hostnameVerification",
      "metricsProvider.ssl.need.client.auth",
      "-Dcom.sun.net.ssl.checkRevocation",
    ].map((key) => [`${key}=yes`, `${clientTls} ${peerTls} ${metricsTls}`, "write true or false"] as const),
    ["ssl.quorum.crl=yes", `admin.forceHttps=true sslQuorum=false ${peerStores}`, "write true or false"],
    ["secureClientPort=2281", "", "needs ssl.keyStore.location"],
    ["client.portUnification=true", "", "needs ssl.keyStore.location"],
    ["portUnification=true", ensemble, "needs ssl.quorum.keyStore.location"],
    ["ssl.keyStore.location=/k.pem", "ssl.trustStore.location=/t.pem", "secureClientPort"],
    ["ssl.clientAuth=need", "", "secureClientPort"],
    ["ssl.quorum.keyStore.location=/k.pem", ensemble, "sslQuorum=true"],
    ["ssl.server.trustStore.password=a", clientTls, "needs ssl.server.trustStore.location"],
    ["ssl.clientHostnameVerification=true", `${clientTls} ssl.hostnameVerification=false`, "ssl.hostnameVerification"],
    ["ssl.clientHostnameVerification=true", `${clientTls} ssl.clientAuth=none`, "ssl.clientAuth"],
    ["ssl.crl=true", `${clientTls} ssl.clientAuth=none`, "ssl.clientAuth"],
    ["ssl.quorum.context.supplier.class=A", `${ensemble} portUnification=true ${peerStores}`, "Java classes"],
    ["admin.needClientAuth=true", "", "admin.forceHttps=true"],
    ["admin.needClientAuth=true", `admin.portUnification=true ${peerStores}`, "admin.forceHttps=true"],
    ["sessionRequireClientSASLAuth=true", `sessionRequireClientSASLAuth=false ${users}`, "overridden by zoo.cfg:2"],
    ["ssl.clientAuth=need", `ssl.clientAuth=want ${clientTls}`, "overridden by zoo.cfg:2"],
    ["clientPortAddress=127.0.0.1", "clientPortAddress=0.0.0.0", "overridden by zoo.cfg:2"],
    ["admin.serverAddress=localhost", "admin.serverAddress=0.0.0.0", "overridden by zoo.cfg:2"],
    ["admin.serverAddress=[::1]", "admin.serverAddress=192.0.2.1", "overridden by zoo.cfg:2"],
    ["clientPortAddress=192.0.2.1", "clientPortAddress=0.0.0.0", "overridden by zoo.cfg:2"],
    ["enforce.auth.schemes=x509", "enforce.auth.schemes=digest enforce.auth.enabled=true", "overridden by zoo.cfg:2"],
    ["requireClientAuthScheme=x509", "requireClientAuthScheme=x509,ip", "overridden by zoo.cfg:2"],
    ["server.4=d:1:2;127.0.0.1:2181", `server.4=d:1:2;2181 ${ensemble}`, "overridden by zoo.cfg:2"],
    ["server.4=d:1:2;127.0.0.1:2181", `server.4=d:1:2 ${ensemble}`, "overridden by zoo.cfg:2"],
    ["server.4=d:1:2;127.0.0.1:2181", `server.04=d:1:2;2181 ${ensemble}`, "overridden by zoo.cfg:2"],
    ["server.4=127.0.0.1:1:2", `server.4=0.0.0.0:1:2 ${ensemble}`, "overridden by zoo.cfg:2"],
    ["server.4=127.0.0.1:1:2", `server.4=192.0.2.1:1:2 ${ensemble}`, "overridden by zoo.cfg:2"],
    ["metricsProvider.host=127.0.0.1", "", "is unknown"],
    ["-Dzookeeper.audit.enable=true", "audit.enable=false", "overridden by zoo.cfg:1"],
    ["-Dzookeeper.audit.enable=true", "-Dzookeeper.audit.enable=false", "overridden by JVMFLAGS"],
    ["-Dzookeeper.admin.enableServer=false", "admin.enableServer=true", "overridden by zoo.cfg:1"],
    ["-Dzookeeper.admin.serverAddress=127.0.0.1", "admin.serverAddress=0.0.0.0", "overridden by zoo.cfg:1"],
    ["zookeeper.admin.enableServer=false", "", "write admin.enableServer instead"],
    ["zookeeper.skipACL=no", "skipACL=yes", "write skipACL instead"],
    ["admin.forceHttps=true", "", "needs ssl.quorum.keyStore.location"],
    ["admin.portUnification=true", "", "needs ssl.quorum.keyStore.location"],
    ["admin.needClientAuth=true", "admin.forceHttps=true ssl.quorum.keyStore.location=/k.pem", "needs ssl.quorum.trustStore.location"],
    ["metricsProvider.httpsPort=7443", metrics, "needs metricsProvider.ssl.keyStore.location"],
    ["metricsProvider.ssl.need.client.auth=true", metricsKeys, "needs metricsProvider.ssl.trustStore.location"],
    ["metricsProvider.ssl.keyStore.location=/k.pem", metrics, "metricsProvider.httpsPort"],
    ["enforce.auth.schemes=sasl", users, "enforce.auth.enabled=true"],
    ["enforce.auth.schemes=sals,x509", "enforce.auth.enabled=true", '"sals"'],
    ["enforce.auth.schemes=x509", `enforce.auth.enabled=true sessionRequireClientSASLAuth=true ${users}`, "sessionRequireClientSASLAuth"],
    ["authProvider.1=org.example.Provider", "", "cannot be loaded"],
    ["quorum.auth.enableSasl=true", ensemble, "java.security.auth.login.config is not set"],
    ["quorum.auth.kerberos.servicePrincipal=zk/_HOST", ensemble, "quorum.auth.enableSasl=true"],
    ["java.security.auth.login.config=/no-keytab", "", "has no keytab"],
    ["sasl.serverconfig=Other", users, "has no section Other"],
    ["sasl.serverconfig=Other", "", "without a JAAS file"],
    ["fips-mode=true", users, "DIGEST-MD5"],
    ["fips-mode=true", `${ensemble} quorum.auth.enableSasl=true java.security.auth.login.config=/peers`, "DIGEST-MD5"],
    ["IPAuthenticationProvider.usexforwardedfor=true", "", "not supported"],
  ]
  for (const [setting, others, part] of refused)
    it(`${setting}: ${part}`, () => {
      const place = `${setting.startsWith("-D") ? "JVMFLAGS" : "zoo.cfg:1"}: ${setting.replace(/=.*/, "")}: `
      // The key after many unknown ones must not be lost among them.
      const isLast = others.startsWith("plugin")
      const lines = parse(isLast ? `${others} ${setting}` : `${setting} ${others}`).problems.map(problemLine)
      expect(lines).toEqual([expect.stringContaining(isLast ? place.replace(":1", ":61") : place)])
      expect(lines[0]).toContain(part)
    })

  it("a restriction of TLS in Java's security properties", () => {
    expect(parse(`${clientTls} -Djava.security.properties==/algorithms`).problems).toMatchObject([
      { file: "/algorithms", line: 2, key: "jdk.tls.disabledAlgorithms" },
    ])
  })
})

describe("a server starts with", () => {
  it.each([
    "ssl.handshakeDetectionTimeoutMillis=soon ssl.quorum.handshakeTimeoutMs=1 kerberos.shutdownTimeoutMs=1 admin.serverPrt=1",
    `${metrics} metricsProvider.numWorkerThreads=2 metricsProvider.other=1`,
    "oracle=1 sessionlessLimit=1 author=me zookeeper.sasl.client=false jaasLoginRenew=3600000",
    "skipACL=true allowSaslFailedClients=yes sessionRequireClientSASLAuth=no ssl.crl=false ssl.keyStore.location=",
    `${ensemble} sslQuorum=false ${peerStores} enforce.auth.enabled=false enforce.auth.schemes=sasl`,
    `${ensemble} admin.forceHttps=true ${peerStores}`,
    `${peerTls} -Dzookeeper.sslQuorum=true -Djavax.net.ssl.trustStore=/t.jks ssl.quorum.sslProvider=JDK`,
    `${clientTls} ssl.crl=true zookeeper.ssl.crl=true`,
    `${clientTls} -Djava.security.properties=/dns -Djdk.tls.ephemeralDHKeySize=2048 -Djavax.net.debug=ssl -Djava.security.egd=file:/dev/urandom`,
    `${clientTls} -Dcom.sun.management.jmxremote.ssl=true -Djdk.tls.rejectClientInitiatedRenegotiation=true`,
    `${clientTls} ssl.clientAuth=none -Dcom.sun.net.ssl.checkRevocation=true`,
    "-Djdk.tls.client.protocols=TLSv1.2 -Dcom.sun.net.ssl.checkRevocation=true -Djava.security.krb5.realm=A",
    "-Dzookeeper.client.secure=true -Dzookeeper.ssl.trustStore.location=/t.pem",
    `sslQuorum=true quorum.auth.enableSasl=true admin.enableServer=false admin.needClientAuth=true`,
    `admin.portUnification=true admin.forceHttps=true admin.needClientAuth=true ${peerStores}`,
    "zookeeper.allowSaslFailedClients=false zookeeper.set.acl=true zookeeper.ssl.client.enable=true zookeeper.ssl.crl=false",
    `server.4=localhost:2888:3888;2181 server.4=zoo4:2888:3888;2181 ${ensemble}`,
    "enforce.auth.enabled=true enforce.auth.schemes=digest enforce.auth.schemes=digest,",
    "admin.serverAddress=127.0.0.1 admin.serverAddress=[::1] clientPortAddress=0.0.0.0 clientPortAddress=127.0.0.1",
    "admin.enableServer=true admin.enableServer=false skipACL=yes skipACL=no audit.enable=true audit.enable=false audit.enable=TRUE",
    "admin.enableServer=false admin.enableServer=true 4lw.commands.whitelist=srvr 4lw.commands.whitelist=*",
    `-Dzookeeper.audit.enable=false audit.enable=true -Dzookeeper.ssl.keyStore.location=/client.pem ${clientTls}`,
    `${users} sessionRequireClientSASLAuth=true enforce.auth.schemes=sasl,x509 fips-mode=false`,
    "java.security.auth.login.config=/kerberos fips-mode=true",
  ])("%s", (settings) => expect(parse(settings).problems.map(problemLine)).toEqual([]))
})

describe("a protection takes effect:", () => {
  it.each(["requireClientAuthScheme=sasl", "-DrequireClientAuthScheme=sasl", "-Dzookeeper.requireClientAuthScheme=sasl"])(
    "%s",
    (setting) => {
      expect(configOf(`${users} ${setting}`).service.authentication.requiredSchemes).toEqual(["sasl"])
    },
  )

  it("the stores for one direction", () => {
    const own =
      "ssl.server.trustStore.location=/c.pem ssl.quorum.server.trustStore.location=/in.pem ssl.quorum.client.keyStore.location=/out.pem"
    const config = configOf(`${clientTls} ${peerTls} ${own} admin.forceHttps=true`)
    expect(config.service.tls).toMatchObject({ keys: { path: "/k.pem" }, trusted: { path: "/c.pem" } })
    expect(config.service.administration.http?.secure?.tls.trusted?.path).toBe("/in.pem")
    expect(config.peerTls).toMatchObject({
      tls: { keys: { path: "/k.pem" }, trusted: { path: "/in.pem" } },
      outgoing: { keys: { path: "/out.pem" }, trusted: { path: "/t.pem" } },
    })
  })

  it.each([
    ["-Dcom.sun.net.ssl.checkRevocation=true", true, false],
    ["-Dcom.sun.net.ssl.checkRevocation=true -Djava.security.properties=/ocsp", true, true],
    ["-Docsp.enable=true", false, true],
  ])("%s, on all ports unless their own key is false", (flags, checksLists, asksStatus) => {
    const { service, peerTls: peers } = configOf(`${clientTls} ${peerTls} ${metricsTls} ${flags}`)
    for (const tls of [service.tls, peers?.tls, service.administration.prometheus?.secure?.tls])
      expect(tls).toMatchObject({ checksLists, asksStatus })
    expect(configOf(`${clientTls} ssl.crl=false ${flags}`).service.tls).toMatchObject({ checksLists: false, asksStatus: false })
  })

  it.each([
    [metrics, { port: 7000, secure: null }],
    [metricsTls, { port: null, secure: { port: 7443, tls: { clientCertificate: "need", renews: true } } }],
    [`${metricsTls} metricsProvider.httpPort=7001`, { port: 7001, secure: { port: 7443 } }],
    [`${metricsTls} metricsProvider.ssl.need.client.auth=false`, { secure: { tls: { clientCertificate: "want" } } }],
    [`${metricsKeys} metricsProvider.ssl.need.client.auth=false`, { secure: { tls: { clientCertificate: "none" } } }],
    [
      `${metricsTls} metricsProvider.ssl.enabledProtocols=TLSv1.3 metricsProvider.ssl.ciphersuites=A,B`,
      { secure: { tls: { protocols: ["TLSv1.3"], cipherSuites: ["A", "B"] } } },
    ],
  ])("the ports for metrics, %#", (settings, expected) => {
    expect(configOf(settings).service.administration.prometheus).toMatchObject(expected)
  })
})
