import type { X509Certificate } from "node:crypto"
import { readFileSync } from "node:fs"
import { type AddressInfo, connect as connectPlain, createServer, type Socket } from "node:net"
import { fileURLToPath } from "node:url"
import { connect, type ConnectionOptions } from "node:tls"
import * as Effect from "effect/Effect"
import { describe, expect, it } from "vitest"
import { identitiesOf } from "../../../src/server/client-port/authentication.ts"
import { secureArrivals } from "../../../src/server/client-port/secure-arrivals.ts"
import type { RevocationCheck } from "../../../src/server/tls/revocation.ts"
import { readTls } from "../../../src/server/tls/security.ts"
import { defaultServiceSettings, type TlsSettings } from "../../../src/server/config/service-settings.ts"
import { nodeLayer } from "../../../src/server/system/services.ts"
import { nodeSystem } from "../../../src/server/system/system.ts"
import { journal } from "../election-port/journal.ts"
import { type Caller, callerOver, framed, openPort, type OpenPort, type PortOptions } from "./harness.ts"

const fixture = (name: string): string => fileURLToPath(new URL(`fixtures/${name}`, import.meta.url))
const text = (name: string): string => readFileSync(fixture(name), "utf8")
const file = (name: string) => ({ path: fixture(name), format: "PEM", password: "" }) as const

/** The options of a client with this certificate. */
const owner = (name: string): ConnectionOptions => ({ cert: text(name), key: text(name) })

const alice = "CN=alice,O=Example\\, Inc.,C=DE"
const one = framed(Uint8Array.of(1))

const openSecure = async (
  tls: Partial<TlsSettings> = {},
  { settings = {}, ...others }: PortOptions = {},
  checkRevocation: RevocationCheck | null = null,
): Promise<OpenPort> => {
  const all = { ...defaultServiceSettings(2000).tls, keys: file("server.pem"), trusted: file("authority.pem"), ...tls }
  return openPort({
    answer: (line, frame) => line.send(framed(frame)),
    ...others,
    settings: { plain: null, secure: { host: "127.0.0.1", port: 0 }, ...settings },
    security: {
      tls: await Effect.runPromise(readTls(all).pipe(Effect.provide(nodeLayer))),
      settings: all,
      checkRevocation,
      identify: (certificate) => identitiesOf(certificate, { x509SuperUser: alice }),
    },
  })
}

const callSecure = ({ secure }: OpenPort, options: ConnectionOptions = {}): Caller =>
  callerOver(connect({ ...secure, ca: text("server.pem"), servername: "localhost", ...options }))

const callPlain = ({ secure }: Pick<OpenPort, "secure">): Caller => callerOver(connectPlain({ host: "127.0.0.1", port: secure?.port ?? 0 }))

/** Opens both ports. The one without TLS accepts TLS as well (`client.portUnification`). */
const openBoth = async (tls: Partial<TlsSettings> = {}): Promise<{ readonly port: OpenPort; readonly shared: OpenPort }> => {
  const port = await openSecure(tls, { settings: { plain: { host: "127.0.0.1", port: 0 }, tlsOnPlainPort: true } })
  return { port, shared: { ...port, secure: port.plain } }
}

describe("a client port with TLS", () => {
  it("transmits frames, and identifies the client by its certificate", async () => {
    const port = await openSecure()
    const caller = callSecure(port, owner("alice.pem"))
    const bodies = [new Uint8Array(0), Uint8Array.of(7), new Uint8Array(700_000).fill(9)]
    const sent = Buffer.concat(bodies.map(framed))
    caller.send(sent)
    expect(Buffer.compare(await caller.bytes(sent.length), sent)).toBe(0)
    expect((await port.guest(0)).line.identities).toEqual([
      { scheme: "ip", id: "127.0.0.1" },
      { scheme: "super", id: alice },
      { scheme: "x509", id: alice },
    ])
  })

  it.for(["TLSv1.2", "TLSv1.3"] as const)("serves clients that only use %s", async (version) => {
    const caller = callSecure(await openSecure(), { ...owner("alice.pem"), minVersion: version, maxVersion: version })
    caller.send(one)
    expect(await caller.frame()).toEqual(Uint8Array.of(1))
  })

  it.for(["TLSv1.2", "TLSv1.3"] as const)("gets the whole chain of certificates for each check of revocation, with %s", async (version) => {
    const issuers = journal<string | undefined>()
    const checkRevocation = async (certificate: X509Certificate): Promise<undefined> => {
      issuers.add(certificate.issuerCertificate?.subject)
    }
    const port = await openSecure({ checksLists: true }, {}, checkRevocation)
    const options = { ...owner("alice.pem"), minVersion: version, maxVersion: version }
    const sessions = journal<Buffer>()
    const first = callSecure(port, options)
    first.socket.on("session", sessions.add)
    first.send(one)
    await first.frame()
    await sessions.until((all) => all.length > 0)
    const second = callSecure(port, { ...options, session: sessions.entries.at(-1) })
    second.send(one)
    await second.frame()
    expect(issuers.entries).toEqual(["CN=authority", "CN=authority"])
  })

  it("answers four-letter words", async () => {
    const caller = callSecure(await openSecure({ clientCertificate: "none" }))
    caller.send("ruok")
    expect(Buffer.from(await caller.rest()).toString()).toBe("imok")
  })

  it("rejects a client without a trusted certificate if it requires one", async () => {
    const port = await openSecure()
    for (const options of [{}, owner("server.pem")]) await callSecure(port, options).rest()
    await port.refusals.until((all) => all.length === 2)
    expect(port.refusals.entries.map(({ reason }) => reason)).toEqual(["certificate", "certificate"])
    expect(port.guests.entries).toEqual([])
  })

  it("accepts a client without a certificate if it only requests one, but not with an untrusted one", async () => {
    const port = await openSecure({ clientCertificate: "want" })
    const [nobody, stranger] = [callSecure(port), callSecure(port, owner("server.pem"))]
    nobody.send(one)
    expect(await nobody.frame()).toEqual(Uint8Array.of(1))
    expect((await port.guest(0)).line.identities).toEqual([{ scheme: "ip", id: "127.0.0.1" }])
    await stranger.rest()
    expect(port.refusals.entries).toEqual([{ reason: "certificate", why: "the certificate is not accepted: depth zero self signed cert" }])
  })

  it("closes connections without a TLS handshake, and serves the others", async () => {
    const port = await openSecure({ clientCertificate: "none" }, { settings: { sessionlessTimeoutMs: 1000 } })
    const [garbage, silent, leaving] = [callPlain(port), callPlain(port), callPlain(port)]
    garbage.send(one)
    leaving.socket.resetAndDestroy()
    await Promise.all([garbage.rest(), silent.rest()])
    const caller = callSecure(port)
    caller.send(one)
    expect(await caller.frame()).toEqual(Uint8Array.of(1))
    expect(port.counters.closed.tls_handshake).toBeGreaterThanOrEqual(2)
  })

  it("stays closed for clients without TLS if the port without TLS accepts both", async () => {
    const { port, shared } = await openBoth()
    const [secure, plain, word] = [callSecure(shared, owner("alice.pem")), callPlain(shared), callPlain(shared)]
    for (const caller of [secure, plain]) {
      caller.send(Buffer.concat([one, one]))
      expect([await caller.frame(), await caller.frame()]).toEqual([Uint8Array.of(1), Uint8Array.of(1)])
      caller.send(one)
      expect(await caller.frame()).toEqual(Uint8Array.of(1))
    }
    word.send("ruok")
    expect(Buffer.from(await word.rest()).toString()).toBe("imok")
    expect(port.guests.entries.map(({ line }) => line.identities.length).toSorted((a, b) => a - b)).toEqual([1, 1, 3])
    expect(port.refusals.entries).toEqual([])

    for (const sent of [one, "ruok"]) {
      const refused = callPlain(port)
      refused.send(sent)
      expect((await refused.rest()).length).toBe(0)
    }
    await callSecure(shared).rest()
    await port.refusals.until((all) => all.length === 3)
    const why = "the other side does not use TLS"
    expect(port.refusals.entries).toEqual([
      { reason: "tls_handshake", why },
      { reason: "tls_handshake", why },
      { reason: "certificate", why: "has sent no certificate" },
    ])
    expect(port.guests.entries.length).toBe(3)
  })

  it("limits the time for the first byte, which shows whether a client uses TLS", async () => {
    const { port, shared } = await openBoth({ detectionTimeoutMs: 50 })
    await callPlain(shared).rest()
    expect(port.refusals.entries).toEqual([{ reason: "tls_handshake", why: "received nothing" }])
  })

  it("accepts a client again as soon as its last connection has ended, also at the limit for one address", async () => {
    const port = await openSecure({ clientCertificate: "none" }, { settings: { connectionsPerAddressMax: 1 } })
    const former = callSecure(port)
    former.send(one)
    await former.frame()
    // The client does not close its side yet, so the server's socket stays open.
    former.socket.allowHalfOpen = true
    ;(await port.guest(0)).line.close("session closed")
    await former.rest()
    const next = callSecure(port)
    next.send(one)
    expect(await next.frame()).toEqual(Uint8Array.of(1))
    expect(port.refusals.entries).toEqual([{ reason: "session closed", why: "" }])
  })

  it("begins at most one handshake in a turn of the event loop", async () => {
    const all = { ...defaultServiceSettings(2000).tls, keys: file("server.pem"), clientCertificate: "none" } as const
    const turns = journal<() => void>()
    const secured = journal<Socket>()
    const arrivals = secureArrivals({
      system: nodeSystem,
      tls: await Effect.runPromise(readTls(all).pipe(Effect.provide(nodeLayer))),
      handshakeTimeoutMs: 60_000,
      detectionTimeoutMs: 60_000,
      secured: secured.add,
      plain: null,
      refuse: (socket) => void socket.destroy(),
      nextTurn: turns.add,
    })
    const received = journal<"data">()
    const server = createServer((socket) => {
      arrivals.arrived(socket)
      socket.once("readable", () => received.add("data"))
    })
    await new Promise<void>((resolve) => void server.listen(0, "127.0.0.1", resolve))
    const { port } = server.address() as AddressInfo
    const clients = Array.from({ length: 5 }, () => connect({ host: "127.0.0.1", port, rejectUnauthorized: false }))
    for (const client of clients) client.on("error", () => undefined)
    await received.until((entries) => entries.length === clients.length)
    expect(secured.entries).toEqual([])
    for (let count = 1; count <= clients.length; count += 1) {
      expect(turns.entries).toHaveLength(count)
      turns.entries[count - 1]?.()
      await secured.until((entries) => entries.length === count)
    }
    expect(turns.entries.length).toBe(clients.length)
    for (const client of clients) client.destroy()
    arrivals.close()
    await new Promise((resolve) => void server.close(resolve))
  })

  it("ends all connections when it closes, including those without a complete handshake", async () => {
    const port = await openSecure({ clientCertificate: "none" })
    const [caller, beginning] = [callSecure(port), callPlain(port)]
    caller.send(one)
    await caller.frame()
    const ended = (socket: Socket): Promise<void> => new Promise((resolve) => void socket.once("close", () => resolve()))
    await Promise.all([port.close(), ended(caller.socket), ended(beginning.socket)])
  })
})
