/** Logins at the election port, and callers that do not log in to a port that accepts logins but does not require them. */
import { EventEmitter, once } from "node:events"
import { readFileSync } from "node:fs"
import { type AddressInfo, createServer as createPlainServer } from "node:net"
import { connect, createServer } from "node:tls"
import { setImmediate } from "node:timers/promises"
import { describe, expect, it, onTestFinished } from "vitest"
import type { AcceptorStep } from "../../../src/platform/kerberos/exchange.ts"
import { encodeLoginPacket } from "../../../src/server/peer-security/login.ts"
import { peerSecurityOf } from "../../../src/server/peer-security/peer-security.ts"
import type { PortTls } from "../../../src/server/tls/port-tls.ts"
import { nodeSystem } from "../../../src/server/system/system.ts"
import { encodeNotification, frame } from "../../../src/wire/notification.ts"
import { encodeHandshake } from "../../../src/wire/handshake.ts"
import { heartbeatPair, member, note, openPort } from "./harness.ts"
import { freePort, introducedCaller, rawCaller } from "./raw-peer.ts"

const openWithLogins = () => {
  const security = peerSecurityOf({ tls: null, logins: { users: new Map([["peer", "secret"]]), isRequired: false }, own: null }, nodeSystem)
  return openPort({ self: 1, members: [member(1), member(2, 1)], settings: { security } })
}

describe("a caller without a login", () => {
  it("is heard at once if its first notification arrives together with its handshake", async () => {
    const port = await openWithLogins()
    const peer = await rawCaller(port.address.port)
    const handshake = encodeHandshake({ layout: "V1", sid: 2, addresses: [{ host: "127.0.0.1", port: 1 }] })
    peer.write(Buffer.concat([handshake, frame(encodeNotification(note(7)))]))
    await port.untilEvent("Received")
    expect(port.receivedFrom(2)).toEqual([note(7)])
  })

  it("does not count as connected after it has closed the connection", async () => {
    const port = await openWithLogins()
    const peer = await introducedCaller(port.address.port, 2)
    peer.socket.end()
    await port.untilEvent("Disconnected")
    expect(port.connected()).toEqual([])
  })
})

describe("a caller whose ticket is still being checked", () => {
  const ticket = encodeLoginPacket({ status: 0, token: Uint8Array.of(0x60) })

  it.each([
    ["sends a notification", frame(encodeNotification(note(7))), 60_000],
    ["waits until the time limit", new Uint8Array(0), 500],
  ])("is not admitted if it %s, although no login is required", async (_, behind, handshakeTimeoutMs) => {
    const answers: ((step: AcceptorStep) => void)[] = []
    const kerberos = () => () => new Promise<AcceptorStep>((resolve) => void answers.push(resolve))
    const security = peerSecurityOf({ tls: null, logins: { users: new Map(), kerberos, isRequired: false }, own: null }, nodeSystem)
    const port = await openPort({ self: 1, members: [member(1), member(2, 1)], settings: { security, handshakeTimeoutMs } })
    const peer = await rawCaller(port.address.port)
    peer.write(Buffer.concat([encodeHandshake({ layout: "V1", sid: 2, addresses: [{ host: "127.0.0.1", port: 1 }] }), ticket, behind]))
    await port.untilEvent("Rejected")
    for (const answer of answers) answer({ _tag: "Accepted", id: "late" })
    await peer.closed
    expect([port.counters.connected, port.receivedFrom(2)]).toEqual([0, []])
  })
})

const pem = readFileSync(new URL("../client-port/fixtures/server.pem", import.meta.url))
const unwatched = (tls: PortTls["tls"]): PortTls => ({ tls, renewals: undefined, checkRevocation: null })

describe("a server with TLS 1.3 that refuses the caller after the handshake", () => {
  it("is reported with its reason", async () => {
    const server = createServer({ key: pem, cert: pem, ca: pem, requestCert: true, minVersion: "TLSv1.3" })
    onTestFinished(() => void server.close())
    await new Promise<void>((resolve) => void server.listen(0, "127.0.0.1", resolve))
    const names = { ofServers: undefined, ofCallers: undefined }
    // The caller has no certificate.
    const tls = {
      server: unwatched({ key: pem, cert: pem }),
      client: unwatched({ ca: pem }),
      acceptsPlain: false,
      names,
      detectionTimeoutMs: 5000,
    }
    const security = peerSecurityOf({ tls, logins: null, own: null }, nodeSystem)
    const port = await openPort({
      self: 2,
      members: [member(1, (server.address() as AddressInfo).port), member(2)],
      settings: { security },
    })
    port.send(1, note(1))
    await port.untilEvent("DialFailed")
    expect(port.events.entries.filter(({ _tag }) => _tag === "DialFailed")).toMatchObject([
      { isMistake: true, why: expect.stringMatching(/^127\.0\.0\.1:\d+: TLS handshake: .*certificate required/) },
    ])
  })
})

describe("two ports with TLS and logins", () => {
  const keys = { key: pem, cert: pem, ca: pem }
  const security = peerSecurityOf(
    {
      tls: {
        server: unwatched({ ...keys, requestCert: true }),
        client: unwatched(keys),
        acceptsPlain: false,
        names: { ofServers: "address", ofCallers: "address" },
        detectionTimeoutMs: 5000,
      },
      logins: { users: new Map([["peer", "secret"]]), isRequired: true },
      own: { username: "peer", password: "secret" },
    },
    nodeSystem,
  )

  it("deliver a notification that waits for the end of the login", async () => {
    const members = [member(1, await freePort()), member(2, await freePort())]
    const one = await openPort({ self: 1, members, settings: { security } })
    const two = await openPort({ self: 2, members, settings: { security } })
    // Server 2 has the larger id, so it closes this connection and opens another one.
    one.send(2, note(1))
    await two.untilEvent("Received")
    two.send(1, note(2))
    await one.untilEvent("Received")
    expect(two.counters).toMatchObject({ accepted: 1, dialed: 1, connected: 1 })
  })

  it("announce a long step in the only heartbeat that leaves during its turn", async () => {
    const { two, heard, sent } = await heartbeatPair({ security })
    // Earlier writes complete in this phase of the event loop.
    await setImmediate()
    two.sendHeartbeat(1, sent)
    two.repeatHeartbeats()
    await heard.until((entries) => entries.length > 0)
    expect(heard.entries[0]).toEqual({ ...sent, busyMs: 5000 })
  })

  it("report no failed login if their calls cross", async () => {
    const crossed = new EventEmitter()
    const hasCrossed = once(crossed, "now")
    const late: typeof security = { ...security, dial: (...given) => void hasCrossed.then(() => security.dial!(...given)) }
    const members = [member(1, await freePort()), member(2, await freePort())]
    const one = await openPort({ self: 1, members, settings: { security: late } })
    const two = await openPort({ self: 2, members, settings: { security } })
    one.send(2, note(1))
    two.send(1, note(2))
    await two.untilEvent("Received")
    crossed.emit("now")
    await two.untilEvent("Rejected")
    expect(two.events.entries.filter(({ _tag }) => _tag === "Rejected")).toMatchObject([{ reason: "handshake-missing" }])
    expect(two.counters).toMatchObject({ dialed: 1, connected: 1 })
    two.send(1, note(3))
    await expect.poll(() => one.receivedFrom(2).at(-1), { timeout: 60_000 }).toEqual(note(3))
  })
})

it("a caller that leaves during a slow check of its certificate is not reported", async () => {
  const check = new EventEmitter()
  const checkRevocation = () => new Promise<undefined>(() => void check.emit("begun"))
  const keys = { key: pem, cert: pem, ca: pem }
  const names = { ofServers: undefined, ofCallers: undefined }
  const tls = {
    server: { ...unwatched({ ...keys, requestCert: true }), checkRevocation },
    client: null,
    acceptsPlain: false,
    names,
    detectionTimeoutMs: 60_000,
  }
  const reasons: string[] = []
  const { arrived, close } = peerSecurityOf({ tls, logins: null, own: null }, nodeSystem).accept({
    handshakeTimeoutMs: 60_000,
    pendingMax: 10,
    beginsWithLogin: false,
    accepted: () => reasons.push("accepted"),
    refused: (_, why) => reasons.push(why),
  })
  const server = createPlainServer(arrived).listen(0, "127.0.0.1")
  onTestFinished(() => void server.close(close))
  await once(server, "listening")
  const caller = connect({ ...keys, host: "127.0.0.1", port: (server.address() as AddressInfo).port })
  const [[socket]] = await Promise.all([once(server, "connection"), once(check, "begun")])
  caller.destroy()
  await new Promise((resolve) => void socket.once("close", resolve))
  expect(reasons).toEqual([])
})
