/** Trust stores and cipher suites have the same effect on every port of a running server. */
import { execFileSync } from "node:child_process"
import { readFileSync } from "node:fs"
import { get } from "node:https"
import { connect, type ConnectionOptions } from "node:tls"
import { expect, it } from "vitest"
import { freePorts } from "../../properties/campaigns/processes/real/ports.ts"
import { newAuthority } from "./client-port/authority.ts"
import { isAnswered, untilServing } from "./accepted-connections.ts"
import { ensemble } from "./running.ts"

/** Starts a server with these keys for all ports. Returns a function that tells if the ports answer a caller: all of them, or none. */
const serverWith = async (keys: readonly string[]) => {
  const [secureClientPort = 0, adminPort = 0] = await freePorts(2)
  const lines = [
    ...keys.flatMap((key) => [`ssl.${key}`, `ssl.quorum.${key}`]),
    `secureClientPort=${secureClientPort}`,
    "secureClientPortAddress=127.0.0.1",
    "client.portUnification=true",
    "sslQuorum=true",
    "admin.enableServer=true",
    `admin.serverPort=${adminPort}`,
    "admin.serverAddress=127.0.0.1",
    "admin.forceHttps=true",
    "admin.needClientAuth=true",
  ]
  const alone = await ensemble({ participants: [1], hasClientPorts: true, lines })
  await alone.start(1)
  const { settings, own } = alone.configs.get(1) ?? expect.fail("no configuration")
  const clientPort = settings.service.clientPort.plain?.port ?? 0
  await untilServing(clientPort)
  const ports = [
    ["clientPort", clientPort],
    ["secureClientPort", secureClientPort],
    ["quorum port", own.quorumPort],
    ["election port", own.electionPort],
    ["admin.serverPort", adminPort],
  ] as const
  return async (chain: readonly string[], options: ConnectionOptions = {}): Promise<boolean | undefined> => {
    const pems = chain.map((file) => readFileSync(file, "utf8"))
    const caller = { host: "127.0.0.1", rejectUnauthorized: false, key: pems[0], cert: pems.join(""), ...options }
    const answers = await Promise.all(ports.map(([name, port]) => isAnswered(name, connect({ ...caller, port }))))
    expect(answers).toEqual(ports.map(() => answers[0]))
    return answers[0]
  }
}

it("a trust store can contain only an issuing authority, or only the certificate of a caller", async (context) => {
  const root = newAuthority(context, "ec")
  const issuing = root.issue("issuing", ["basicConstraints=critical,CA:TRUE"])
  const below = (name: string, issuer: string): string => root.issueFor(name, "IP:127.0.0.1", "-cert", issuer, "-keyfile", issuer)
  const [alice, bob, stranger] = [below("alice", issuing), below("bob", issuing), root.issue("stranger")]
  const forged = below("forged", alice)
  const callers = { alice: [alice], "with chain": [alice, issuing], bob: [bob, issuing], stranger: [stranger], forged: [forged, alice] }
  const acceptedWith = async (trusted: string): Promise<readonly string[]> => {
    const answers = await serverWith([`keyStore.location=${bob}`, `trustStore.location=${trusted}`])
    const accepted: string[] = []
    for (const [name, chain] of Object.entries(callers)) if (await answers(chain)) accepted.push(name)
    return accepted
  }
  expect(await acceptedWith(issuing)).toEqual(["alice", "with chain", "bob"])
  expect(await acceptedWith(alice)).toEqual(["alice", "with chain"])
})

it.for([false, true])("the key store of the AdminServer can be its trust store, with needClientAuth=%s", async (isNeeded, context) => {
  const authority = newAuthority(context, "ec")
  const [own, stranger] = [authority.issue("server"), authority.issue("stranger")]
  execFileSync("openssl", [
    "pkcs12",
    "-export",
    "-in",
    own,
    "-certfile",
    authority.trust(),
    "-passout",
    "pass:secret",
    "-out",
    `${own}.p12`,
  ])
  const [port = 0] = await freePorts(1)
  const lines = [
    ...["keyStore", "trustStore"].flatMap((store) => [`ssl.quorum.${store}.location=${own}.p12`, `ssl.quorum.${store}.password=secret`]),
    ...["enableServer=true", `serverPort=${port}`, "serverAddress=127.0.0.1", "forceHttps=true", `needClientAuth=${isNeeded}`].map(
      (key) => `admin.${key}`,
    ),
  ]
  await (await ensemble({ participants: [1], hasClientPorts: true, lines })).start(1)
  const answers = (file: string): Promise<boolean> =>
    isAnswered(
      "admin.serverPort",
      connect({ host: "127.0.0.1", port, rejectUnauthorized: false, key: readFileSync(file), cert: readFileSync(file) }),
    )
  expect([await answers(own), await answers(stranger)]).toEqual([true, !isNeeded])
})

it("a certificate is an identity at the AdminServer only if the client port accepts it", async (context) => {
  const root = newAuthority(context, "ec")
  const issuing = root.issue("issuing", ["basicConstraints=critical,CA:TRUE"])
  const below = (name: string, names: string, issuer = issuing): string => root.issueFor(name, names, "-cert", issuer, "-keyfile", issuer)
  const lower = root.issue("lower", ["basicConstraints=critical,CA:TRUE"])
  const [own, here] = [root.issue("server"), "IP:127.0.0.1"]
  const statusesWith = async (trusted: string, more: readonly string[], chains: readonly (readonly string[])[]) => {
    const [port = 0] = await freePorts(1)
    const lines = [
      ...["ssl.", "ssl.quorum."].map((prefix) => `${prefix}keyStore.location=${own}`),
      `ssl.trustStore.location=${trusted}`,
      `ssl.quorum.trustStore.location=${root.trust()}`,
      "client.portUnification=true",
      ...["enableServer=true", `serverPort=${port}`, "serverAddress=127.0.0.1", "forceHttps=true", "needClientAuth=true"].map(
        (key) => `admin.${key}`,
      ),
      ...more,
    ]
    const alone = await ensemble({ participants: [1], hasClientPorts: true, lines })
    await alone.start(1)
    await untilServing(alone.configs.get(1)?.settings.service.clientPort.plain?.port ?? 0)
    const statusOf = (chain: readonly string[]) =>
      new Promise((resolve, reject) => {
        const pems = chain.map((file) => readFileSync(file, "utf8"))
        const options = { agent: false, rejectUnauthorized: false, key: pems[0], cert: pems.join(""), headers: { Authorization: "x509" } }
        // A caller with an identity learns that the command needs a POST request.
        get(`https://127.0.0.1:${port}/commands/restore`, options, (answer) => resolve(answer.resume().statusCode)).on("error", reject)
      })
    return Promise.all(chains.map(statusOf))
  }
  const alice = [below("alice", here), issuing]
  const others = [
    [below("elsewhere", "IP:192.0.2.1"), issuing],
    [below("stranger", here, lower), lower],
  ]
  expect(await statusesWith(issuing, ["ssl.clientHostnameVerification=true"], [alice, ...others])).toEqual([405, 401, 401])
  expect(await statusesWith(root.trust(), [], [alice])).toEqual([405])
  // Without a revocation list, the client port refuses every certificate.
  expect(await statusesWith(issuing, ["ssl.crl=true"], [alice])).toEqual([401])
})

it.for([
  ["TLS_ECDHE_ECDSA_WITH_AES_256_GCM_SHA384", "ECDHE-ECDSA-AES256-GCM-SHA384"],
  ["TLS_AES_256_GCM_SHA384", "TLS_AES_256_GCM_SHA384"],
] as const)("the cipher suite %s excludes all others, in both versions of TLS", async ([suite, expected], context) => {
  const authority = newAuthority(context, "ec")
  const own = authority.issue("server")
  const answers = await serverWith([`keyStore.location=${own}`, `trustStore.location=${authority.trust()}`, `ciphersuites=${suite}`])
  const accepted: string[] = []
  for (const ciphers of [
    "ECDHE-ECDSA-AES256-GCM-SHA384",
    "ECDHE-ECDSA-AES128-GCM-SHA256",
    "TLS_AES_256_GCM_SHA384",
    "TLS_AES_128_GCM_SHA256",
  ]) {
    const version = ciphers.startsWith("TLS_") ? "TLSv1.3" : "TLSv1.2"
    if (await answers([own], { ciphers, minVersion: version, maxVersion: version })) accepted.push(ciphers)
  }
  expect(accepted).toEqual([expected])
})
