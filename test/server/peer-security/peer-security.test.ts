/** Connections between servers with TLS: the certificates of both sides, and callers that speak no TLS or do not speak at all. */
import { fileURLToPath } from "node:url"
import { connect, createServer, type Server, type Socket } from "node:net"
import { readFileSync } from "node:fs"
import { connect as connectSecurely } from "node:tls"
import { once } from "node:events"
import * as Effect from "effect/Effect"
import { afterEach, describe, expect, it } from "@effect/vitest"
import type { PeerTlsSettings } from "../../../src/server/config/tls-keys.ts"
import { defaultServiceSettings, type KeyFile, type TlsSettings } from "../../../src/server/config/service-settings.ts"
import { openPeerSecurity } from "../../../src/server/peer-security/peer-security.ts"
import { nodeLayer } from "../../../src/server/system/services.ts"

const file = (name: string): KeyFile => ({
  path: fileURLToPath(new URL(`../client-port/fixtures/${name}`, import.meta.url)),
  format: "PEM",
  password: "",
})

/** The certificate in server.pem is for localhost and 127.0.0.1, and signed by itself. */
const own = file("server.pem")
/** The certificate of alice is signed by an authority that the servers do not trust, and names no host. */
const foreign = file("alice.pem")

const tls: TlsSettings = { ...defaultServiceSettings(2000).tls, clientNames: "address", serverNames: "address", keys: own, trusted: own }

const settingsOf = (change: Partial<PeerTlsSettings> = {}, keys: Partial<TlsSettings> = {}): PeerTlsSettings => ({
  isCalling: true,
  acceptsPlain: false,
  tls: { ...tls, ...keys },
  ...change,
})

const noLog = (): void => undefined

const securityOf = async (settings: PeerTlsSettings, members: readonly string[] = []) => {
  const security = await Effect.runPromise(
    Effect.scoped(openPeerSecurity(settings, null, () => members, noLog).pipe(Effect.provide(nodeLayer))),
  )
  if (security === null) throw new Error("there is no TLS")
  return security
}

const open: (() => void)[] = []
afterEach(() => {
  for (const close of open.splice(0)) close()
})

type Listening = {
  readonly port: number
  readonly events: string[]
  readonly event: () => Promise<string>
  /** The addresses of the refused callers. */
  readonly refused: readonly string[]
}

/** A port that answers each byte with the next one. */
const listening = async (
  settings: PeerTlsSettings,
  limits: { handshakeTimeoutMs?: number; pendingMax?: number } = {},
  members: readonly string[] = [],
): Promise<Listening> => {
  const events: string[] = []
  const addresses: string[] = []
  const waiting: ((event: string) => void)[] = []
  const happened = (event: string): void => {
    const next = waiting.shift()
    if (next === undefined) events.push(event)
    else next(event)
  }
  const { arrived, close } = (await securityOf(settings, members)).accept({
    handshakeTimeoutMs: 10_000,
    pendingMax: 10,
    beginsWithLogin: true,
    ...limits,
    accepted: (socket) => {
      happened("accepted")
      socket.on("error", () => undefined)
      socket.on("data", (bytes) => socket.write(Buffer.from(bytes.map((byte) => byte + 1))))
      socket.resume()
    },
    refused: (remote, why) => {
      addresses.push(remote)
      happened(why)
    },
  })
  const server: Server = createServer({ pauseOnConnect: true }, arrived)
  server.listen(0, "127.0.0.1")
  await once(server, "listening")
  open.push(() => server.close(), close)
  const address = server.address()
  const event = (): Promise<string> => {
    const first = events.shift()
    return first === undefined ? new Promise((resolve) => waiting.push(resolve)) : Promise.resolve(first)
  }
  return { port: typeof address === "object" ? (address?.port ?? 0) : 0, events, event, refused: addresses }
}

const connected = async (port: number): Promise<Socket> => {
  const socket = connect({ port, host: "127.0.0.1" })
  open.push(() => socket.destroy())
  socket.on("error", () => undefined)
  await once(socket, "connect")
  return socket
}

/** Connects as a server does. Returns the answer to the byte 1, or the reason why the handshake has failed. */
const called = async (port: number, settings: PeerTlsSettings, host = "127.0.0.1"): Promise<number | string> => {
  const raw = await connected(port)
  const { dial } = await securityOf(settings)
  return new Promise((resolve) => {
    if (dial === null) return resolve("without TLS")
    dial(raw, host, (result) => {
      if (typeof result === "string") return resolve(result)
      result.on("data", (bytes: Uint8Array) => resolve(bytes[0] ?? "empty"))
      result.once("close", () => resolve("closed"))
      result.write(Buffer.of(1))
    })
  })
}

describe("TLS between servers", () => {
  it("connects servers whose certificates name their hosts", async () => {
    const { port, event } = await listening(settingsOf())
    expect(await called(port, settingsOf())).toBe(2)
    expect(await event()).toBe("accepted")
    expect(await called(port, settingsOf(), "localhost")).toBe(2)
    expect(await called(port, settingsOf({}, { serverNames: "host" }), "localhost.")).toBe(2)
  })

  it("uses the stores for one direction only in that direction", async () => {
    const unnamed = { clientNames: undefined }
    const authority = file("authority.pem")
    const separate = settingsOf({ outgoing: { keys: foreign, trusted: own } }, { ...unnamed, trusted: authority })
    const { port } = await listening(separate)
    expect(await called(port, separate)).toBe(2)
    expect(await called(port, settingsOf({}, unnamed))).not.toBe(2)
  })

  it("names the store for one direction if it cannot be read", async () => {
    const outgoing = { keys: { ...file("absent.pem"), side: "client." }, trusted: own } as const
    await expect(securityOf(settingsOf({ outgoing }))).rejects.toThrow("ssl.quorum.client.keyStore.location: ")
  })

  it("refuses a renegotiation", async () => {
    const former = settingsOf({}, { protocols: ["TLSv1.2"] })
    const { port, event } = await listening(former)
    const pem = readFileSync(own.path)
    const socket = connectSecurely({ socket: await connected(port), key: pem, cert: pem, ca: pem })
    await Promise.all([once(socket, "secureConnect"), event()])
    const outcome = new Promise((resolve) => socket.on("error", resolve).renegotiate({}, resolve))
    expect(await outcome).toMatchObject({ code: "ERR_SSL_NO_RENEGOTIATION" })
  })

  it("connects servers with different versions of TLS in both directions", async () => {
    const former = settingsOf({}, { protocols: ["TLSv1.2"] })
    expect(await called((await listening(former)).port, settingsOf())).toBe(2)
    expect(await called((await listening(settingsOf())).port, former)).toBe(2)
  })

  it("refuses a server that is called by another name", async () => {
    const { port } = await listening(settingsOf())
    const wrong = await called(port, settingsOf({}, { serverNames: "host" }), "zoo2.test")
    // The certificate is valid for the address, which counts as well.
    expect(wrong).toBe(2)
    const strict = await listening(settingsOf({}, { keys: foreign, trusted: own, clientNames: undefined }))
    expect(await called(strict.port, settingsOf({}, { trusted: file("authority.pem") }))).toMatch(
      /^the certificate is for .*alice.*, not for 127\.0\.0\.1/,
    )
    expect(await called(strict.port, settingsOf({}, { trusted: file("authority.pem"), serverNames: undefined }))).toBe(2)
  })

  it("refuses a caller with a certificate that is not trusted", async () => {
    const { port, event } = await listening(settingsOf())
    expect(await called(port, settingsOf({}, { keys: foreign }))).toMatch(/disconnected|closed/)
    expect(await event()).toBe("the certificate is not accepted: self signed cert in chain")
  })

  it("refuses a caller whose certificate is for another host, but not if this host is a member", async () => {
    const { port, event } = await listening(settingsOf({}, { trusted: file("authority.pem") }))
    expect(await called(port, settingsOf({}, { keys: foreign }))).toMatch(/disconnected|closed/)
    expect(await event()).toMatch(/^the certificate is for .*alice.*, not for 127\.0\.0\.1/)
    const withAlice = await listening(settingsOf({}, { trusted: file("authority.pem") }), {}, ["bob", "alice"])
    expect(await called(withAlice.port, settingsOf({}, { keys: foreign }))).toBe(2)
  })

  it("refuses a caller without TLS, unless the port accepts both", async () => {
    const strict = await listening(settingsOf())
    const refused = await connected(strict.port)
    refused.write(Buffer.of(7))
    expect(await strict.event()).toBe("TLS handshake: the other side does not use TLS")

    const both = await listening(settingsOf({ isCalling: false, acceptsPlain: true }))
    const plain = await connected(both.port)
    plain.write(Buffer.of(7, 8))
    const [answer] = (await once(plain, "data")) as [Uint8Array]
    expect([...answer]).toEqual([8, 9])
    expect(await called(both.port, settingsOf())).toBe(2)
    expect(await called(both.port, settingsOf({ isCalling: false, acceptsPlain: true }))).toBe("without TLS")
  })

  it("closes silent callers, and the oldest ones if there are too many", async () => {
    const silent = await listening(settingsOf(), { handshakeTimeoutMs: 50 })
    await connected(silent.port)
    expect(await silent.event()).toBe("TLS handshake: received nothing")

    const flooded = await listening(settingsOf(), { pendingMax: 2 })
    const callers = [await connected(flooded.port), await connected(flooded.port), await connected(flooded.port)]
    expect(await flooded.event()).toBe("2 newer connections have not completed their handshake either")
    expect(await called(flooded.port, settingsOf())).toBe(2)
    expect(callers).toHaveLength(3)
  })

  it("reports each refused caller once, with its address and a short reason", async () => {
    const { port, event, refused } = await listening(settingsOf(), { pendingMax: 1 })
    const addresses: string[] = []
    const begin = async (...bytes: readonly number[]): Promise<Socket> => {
      const caller = await connected(port)
      addresses.push(`127.0.0.1:${caller.localPort}`)
      caller.write(Buffer.of(...bytes))
      return caller
    }
    await begin(0x16, 3, 1)
    const second = await begin(0x16, 3, 1)
    expect(await event()).toMatch(/^1 newer connections/)
    second.end()
    expect(await event()).toBe("the caller has closed the connection during the TLS handshake or the SASL login")
    await begin(0x16, 9, 9, 9, 9, 9)
    expect(await event()).toBe("TLS handshake: wrong version number")
    expect(refused).toEqual(addresses)
  })

  it.live("names the key if a file cannot be read", () =>
    Effect.gen(function* () {
      const error = yield* Effect.flip(
        Effect.scoped(
          openPeerSecurity(settingsOf({}, { keys: { ...own, path: "/missing.pem" } }), null, () => [], noLog).pipe(
            Effect.provide(nodeLayer),
          ),
        ),
      )
      expect(error.message).toMatch(/^ssl\.quorum\.keyStore\.location: \/missing\.pem: /)
    }),
  )
})
