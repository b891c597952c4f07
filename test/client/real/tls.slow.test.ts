/** TLS connections: of the client with the options of Node.js, and of the shell with the properties of ZooKeeper's clients. */
import { once } from "node:events"
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs"
import type { AddressInfo, LookupFunction } from "node:net"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { type ConnectionOptions, createServer } from "node:tls"
import { fileURLToPath } from "node:url"
import { afterEach, beforeEach, describe, expect, it, vi } from "vitest"
import { tlsOptionsFrom } from "../../../src/cli/shell/security.ts"
import { clientAt } from "../../../src/client/connect.ts"
import { connect } from "../../../src/client/index.ts"
import { nodeTransport } from "../../../src/client/transport.ts"
import { standalone } from "../../../src/testing/index.ts"
import { freePorts } from "../../../properties/campaigns/processes/real/ports.ts"

const fixture = (name: string): string => fileURLToPath(new URL(`../../server/client-port/fixtures/${name}`, import.meta.url))

it("client and server check each other's certificates", async () => {
  const [port = 0] = await freePorts(1)
  await using server = await standalone({
    config: {
      secureClientPort: port,
      secureClientPortAddress: "127.0.0.1",
      "ssl.keyStore.location": fixture("server.pem"),
      "ssl.trustStore.location": fixture("authority.pem"),
      "ssl.clientAuth": "want",
    },
  })
  const secure = `localhost:${port}`
  const ca = readFileSync(fixture("server.pem"))
  {
    await using client = await connect(secure, { tls: { ca } })
    expect((await client.ask({ _tag: "whoAmI" })).clientInfo).toEqual([{ authScheme: "ip", user: "127.0.0.1" }])
  }
  // The client does not know the authority of the server's certificate.
  await expect(connect(secure, { connectTimeoutMs: 5000, tls: {} })).rejects.toThrow(/certificate/)

  const folder = mkdtempSync(join(tmpdir(), "zoocheck-tls-"))
  try {
    const file = join(folder, "client.properties")
    const properties = {
      "zookeeper.client.secure": true,
      "zookeeper.ssl.trustStore.location": fixture("trust.p12"),
      "zookeeper.ssl.trustStore.password": "changeit",
      "zookeeper.ssl.keyStore.location": fixture("alice.pem"),
      "zookeeper.ssl.hostnameVerification": false,
    }
    writeFileSync(
      file,
      Object.entries(properties)
        .map(([key, value]) => `${key}=${value}\n`)
        .join(""),
    )
    const options = await tlsOptionsFrom(file, {})
    await using client = await connect(secure, { tls: { ...options, ca } })
    expect((await client.ask({ _tag: "whoAmI" })).clientInfo).toContainEqual({
      authScheme: "x509",
      user: "CN=alice,O=Example\\, Inc.,C=DE",
    })
    expect(await tlsOptionsFrom(undefined, { CLIENT_JVMFLAGS: "-Dzookeeper.client.secure=false" })).toBeUndefined()
    await expect(
      tlsOptionsFrom(undefined, { CLIENT_JVMFLAGS: "-Dzookeeper.client.secure=true -Dzookeeper.ssl.keyStore.location=/no.pem" }),
    ).rejects.toThrow(/no\.pem: there is no such file/)
  } finally {
    rmSync(folder, { recursive: true, force: true })
  }
  await using plain = await connect(server.connectString)
  expect(plain.state).toBe("connected")
})

describe("the server name of a TLS connection", () => {
  const ca = readFileSync(fixture("server.pem"))
  /** The names that the server of this test has received. A late connection of an earlier test goes to an earlier server. */
  let names: unknown[] = []
  let port = 0
  let close = (): void => undefined
  beforeEach(async () => {
    const received: unknown[] = []
    const server = createServer({ key: ca, cert: ca }, (socket) => {
      received.push(socket.servername)
      socket.destroy()
    })
    server.listen(0, "127.0.0.1")
    await once(server, "listening")
    names = received
    ;({ port } = server.address() as AddressInfo)
    close = () => void server.close()
  })
  afterEach(() => close())

  /** The error of the client's first connection. The server closes each connection after the handshake. */
  const failure = async (host: string, tls: ConnectionOptions = {}): Promise<string> => {
    const client = clientAt(nodeTransport({ ca, ...tls }), `${host}:${port}`)
    try {
      return await vi.waitUntil(() => [...client.session.failures.values()][0], { timeout: 60_000 })
    } finally {
      await client.close({ timeoutMs: 0 })
    }
  }

  it.each(["localhost", "localhost."])("is sent without a final dot if it is the host name %s", async (host) => {
    const lookup: LookupFunction = (_host, _options, found) => found(null, [{ address: "127.0.0.1", family: 4 }])
    expect(await failure(host, { lookup })).toContain("the server closed the connection")
    expect(new Set(names)).toEqual(new Set(["localhost"]))
  })

  it.each([
    ["the address of the server", {}],
    ["an address in `servername`", { servername: "127.0.0.1" }],
    [
      "an IPv6 address with its interface",
      { servername: "::1%lo", checkServerIdentity: (name: string) => (name === "::1" ? undefined : Error(name)) },
    ],
  ])("is not sent if it is %s", async (_, tls) => {
    expect(await failure("127.0.0.1", tls)).toContain("the server closed the connection")
    expect(new Set(names)).toEqual(new Set([false]))
  })

  it.each(["127.0.0.2", "::1"])("must be in the certificate if it is the address %s", async (servername) => {
    expect(await failure("127.0.0.1", { servername })).toContain(`IP: ${servername} is not in the cert's list: 127.0.0.1`)
  })

  it("connect() reports options that Node.js refuses", async () => {
    await expect(connect(`localhost:${port}`, { tls: { cert: "no certificate" } })).rejects.toThrow(/PEM/)
    expect(await failure("localhost", { ALPNProtocols: 7 as never })).toContain("Must give a Buffer")
    expect(names).toEqual([])
  })
})
