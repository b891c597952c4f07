/** Clients of a name with several addresses, such as a headless service: the client reaches the server that serves, whatever the others do. */
import { once } from "node:events"
import { readFileSync } from "node:fs"
import { createServer, type LookupFunction, type Server, type Socket } from "node:net"
import { fileURLToPath } from "node:url"
import { afterAll, beforeAll, describe, expect, it, vi } from "vitest"
import { clientAt } from "../../../src/client/connect.ts"
import { connect } from "../../../src/client/index.ts"
import { nodeTransport } from "../../../src/client/transport.ts"
import { standalone, type TestEnsemble } from "../../../src/testing/index.ts"
import { silenceAddress } from "../../server/silent-address.ts"
import { freePorts } from "../../../properties/campaigns/processes/real/ports.ts"

const certificates = fileURLToPath(new URL("../../server/client-port/fixtures/", import.meta.url))
/** A lookup function with these results, one after the other; the last one is repeated. A text is an error. */
const lookupOf = (...results: readonly (readonly string[] | string)[]): LookupFunction => {
  const left = [...results]
  return (_host, _options, done) => {
    const result = (left.length > 1 ? left.shift() : left[0]) ?? ""
    const addresses = typeof result === "string" ? [] : result.map((address) => ({ address, family: address.includes(":") ? 6 : 4 }))
    setImmediate(() => done(typeof result === "string" ? new Error(result) : null, addresses))
  }
}

describe("a name with several addresses", () => {
  let ensemble: TestEnsemble
  const [ports, others]: [number[], Server[]] = [[], []]
  const open = new Set<Socket>()
  /** Listens at an address, and passes the connections to a function. */
  const listen = async (host: string, port: number, accepted: (socket: Socket) => void): Promise<void> => {
    const server = createServer((socket) => {
      open.add(socket.on("error", () => undefined))
      accepted(socket)
    })
    server.listen(port, host)
    await once(server, "listening")
    others.push(server)
  }
  beforeAll(async () => {
    ports.push(...(await freePorts(2)))
    const [port = 0, securePort = 0] = ports
    const secure = { secureClientPort: securePort, secureClientPortAddress: "127.0.0.1", "ssl.clientAuth": "none" }
    ensemble = await standalone({ config: { clientPort: port, ...secure, "ssl.keyStore.location": `${certificates}server.pem` } })
    for (const one of ports) {
      // A hanging server, and one without a quorum.
      await listen("127.0.0.2", one, (socket) => socket.resume())
      await listen("127.0.0.3", one, (socket) => socket.destroy())
    }
  })
  afterAll(async () => {
    for (const socket of open) socket.destroy()
    for (const server of others) server.close()
    await ensemble.stop()
  })

  /** Connects clients, whose random numbers differ. Returns the addresses that they have reached. */
  const reached = (count: number, lookup: LookupFunction, sessionTimeoutMs = 2000): Promise<readonly (string | undefined)[]> =>
    Promise.all(
      Array.from({ length: count }, async () => {
        const client = clientAt(nodeTransport(undefined, { lookup }), `zk.test:${ports[0]}`, { sessionTimeoutMs })
        await client.exists("/")
        const { ip } = client.session.server ?? {}
        await client.close()
        return ip
      }),
    )

  it("reaches the server that serves, within the session timeout", async () => {
    // Nothing listens at ::1 and 127.0.0.4.
    const addresses = ["127.0.0.2", "::1", "127.0.0.3", "127.0.0.1", "127.0.0.4"]
    expect(await reached(8, lookupOf(addresses), 6000)).toEqual(Array.from({ length: 8 }, () => "127.0.0.1"))
  })

  it("is reached over a slow link, and although other addresses are silent", async () => {
    const [port = 0] = ports
    const release = [await silenceAddress("127.0.0.5", port), await silenceAddress("127.0.0.6", port, { forMs: 1000, relays: true })]
    const found = await reached(2, lookupOf(["127.0.0.5", "127.0.0.6"]), 6000)
    await Promise.all(release.map((one) => one()))
    expect(found).toEqual(["127.0.0.6", "127.0.0.6"])
  })

  it("is reached in a test with fake timers", async () => {
    const replaced = vi.spyOn(process, "nextTick").mockImplementation(() => undefined)
    const found = await reached(1, lookupOf(["127.0.0.1"])).finally(() => replaced.mockRestore())
    expect(found).toEqual(["127.0.0.1"])
  })

  it("is looked up for each attempt, and its last addresses serve while the lookup fails", async () => {
    expect(await reached(1, lookupOf(["127.0.0.3"], ["127.0.0.1"]))).toEqual(["127.0.0.1"])
    expect(await reached(1, lookupOf(["127.0.0.3", "127.0.0.1"], "no name server"))).toEqual(["127.0.0.1"])
  })

  it("gets the error of each address into the message", async () => {
    const lookup = lookupOf(["127.0.0.2", "127.0.0.3", "127.0.0.4"])
    const client = clientAt(nodeTransport(undefined, { lookup }), `zk.test:${ports[0]}`, { sessionTimeoutMs: 2000 })
    const error: unknown = await client.exists("/").catch((caught: unknown) => caught)
    await client.close()
    for (const text of ["(127.0.0.2): no reply", "(127.0.0.3): the server closed the connection", "(127.0.0.4): connect ECONNREFUSED"])
      expect(String(error)).toContain(`zk.test:${ports[0]} ${text}`)
  })

  it("must be in the certificate, and not the address", async () => {
    const ca = readFileSync(`${certificates}server.pem`)
    const lookup = lookupOf(["127.0.0.2", "127.0.0.1"])
    const client = await connect(`localhost:${ports[1]}`, { sessionTimeoutMs: 2000, connectTimeoutMs: 60_000, tls: { ca, lookup } })
    expect(client.session.server).toEqual({ host: "localhost", port: ports[1], ip: "127.0.0.1" })
    await client.close()
    await expect(connect(`zk.test:${ports[1]}`, { sessionTimeoutMs: 2000, connectTimeoutMs: 5000, tls: { ca, lookup } })).rejects.toThrow(
      /zk\.test.* is not in the cert/,
    )
  })
})
