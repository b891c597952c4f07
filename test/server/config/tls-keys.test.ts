/** The keys for TLS with clients and between servers. */
import { describe, expect, it } from "vitest"
import type { TlsSettings } from "../../../src/server/config/service-settings.ts"
import { problemLine } from "../../../src/server/config/settings-reader.ts"
import { parseZooCfg } from "../../../src/server/config/zoo-cfg.ts"

const ensemble = ["tickTime=2000", "initLimit=10", "syncLimit=5", "dataDir=/d", "server.1=a:1:2", "server.2=b:1:2"]
const keys = ["secureClientPort=2281", "sslQuorum=true", "ssl.keyStore.location=/k.pem", "ssl.quorum.keyStore.location=/k.pem"]

/** The settings of TLS with clients and between servers, with these further lines. */
const tlsWith = (...lines: readonly string[]): { readonly clients: TlsSettings; readonly servers: TlsSettings } => {
  const { config, problems } = parseZooCfg("zoo.cfg", [...ensemble, ...keys, ...lines].join("\n"))
  expect(problems.map(problemLine)).toEqual([])
  return config?.peerTls ? { clients: config.service.tls, servers: config.peerTls.tls } : expect.fail("no settings")
}

describe("the allowed versions of TLS", () => {
  for (const [given, expected] of [
    ["TLS", ["TLSv1.2", "TLSv1.3"]],
    ["SSLv2Hello, TLSv1.1,TLSv1.2", ["TLSv1.1", "TLSv1.2"]],
    ["TLSv1.3", ["TLSv1.3"]],
    ["", ["TLSv1.2", "TLSv1.3"]],
  ] as const)
    it(`are ${expected.join(" and ")} for ${JSON.stringify(given)}`, () => {
      expect(tlsWith(`ssl.protocol=${given}`).clients.protocols).toEqual(expected)
    })

  it("include 1.2 for ssl.quorum.protocol=TLSv1.3, so that the servers can change one after the other", () => {
    const versions = (...lines: readonly string[]): readonly string[] => tlsWith(...lines).servers.protocols
    expect(versions("ssl.quorum.protocol=TLSv1.3")).toEqual(["TLSv1.2", "TLSv1.3"])
    expect(versions("ssl.quorum.protocol=TLSv1.2")).toEqual(["TLSv1.2"])
    expect(versions("ssl.quorum.protocol=TLSv1.3", "ssl.quorum.enabledProtocols=TLSv1.3")).toEqual(["TLSv1.3"])
  })
})

it("host names are looked up only if a key allows it", () => {
  const { clients, servers } = tlsWith("ssl.clientHostnameVerification=true")
  expect([clients.clientNames, servers.clientNames, servers.serverNames]).toEqual(["address", "address", "address"])
  expect(tlsWith("ssl.clientHostnameVerification=true", "ssl.allowReverseDnsLookup=true").clients.clientNames).toBe("host")
  expect(tlsWith("ssl.quorum.allowReverseDnsLookup=true").servers).toMatchObject({ clientNames: "host", serverNames: "host" })
})
