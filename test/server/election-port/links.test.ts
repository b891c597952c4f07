import { afterEach, describe, expect, it, vi } from "vitest"
import { InvariantViolation } from "../../../src/base/assert.ts"
import { type Origin, originVersion } from "../../../src/protocol/extensions/messages.ts"
import { defaultSettings } from "../../../src/server/election-port/election-port.ts"
import { logRejections } from "../../../src/server/log/log.ts"
import { encodeHandshake } from "../../../src/wire/handshake.ts"
import { encodeNotification, frame } from "../../../src/wire/notification.ts"
import { withOrigin } from "../../../src/wire/origin.ts"
import { heartbeatPair, member, note, openPort, openRawServer } from "./harness.ts"
import { freePort, introducedCaller, rawCaller } from "./raw-peer.ts"
import { skipWithout } from "../../needs.ts"

describe("the connection to a larger id", () => {
  it("is opened by the larger id, after the smaller one has connected and introduced itself", async () => {
    const two = await openRawServer()
    const port = await openPort({ self: 1, members: [member(1), member(2, two.port)] })
    port.send(2, note(1))
    const call = await two.accepted()
    expect(await call.handshake()).toEqual({ layout: "V1", sid: 1, addresses: [port.address] })
    call.socket.end()
    const peer = await introducedCaller(port.address.port, 2)
    expect(await peer.notification()).toEqual(note(1))
    peer.notify(note(2))
    await port.untilEvent("Received")
    expect(port.receivedFrom(2)).toEqual([note(2)])
    expect(port.counters).toMatchObject({ dialed: 1, accepted: 1, received: 1 })
  })

  it("is the request for a call, if the larger id has a former address of the smaller one", async () => {
    const [ownPort, former] = [await freePort(), await freePort()]
    const two = await openPort({ self: 2, members: [member(1, former), member(2)] })
    // A wildcard in the handshake makes server 2 call the address that it has.
    const one = await openPort({ self: 1, members: [{ ...member(1, ownPort), host: "0.0.0.0" }, member(2, two.address.port)] })
    one.send(2, note(1))
    await two.untilEvent("DialFailed")
    expect([one.obstacle(2), two.obstacle(1)]).toEqual([
      `127.0.0.1:${two.address.port} accepts connections, but does not answer; it may be unable to call this server at 0.0.0.0:${ownPort}`,
      `127.0.0.1:${former}: ECONNREFUSED`,
    ])
    await two.untilEvent("Received")
    two.send(1, note(2))
    await one.untilEvent("Received")
    expect([two.receivedFrom(1), one.receivedFrom(2), one.obstacle(2), two.obstacle(1)]).toEqual([
      [note(1)],
      [note(2)],
      undefined,
      undefined,
    ])
  })

  it("is not requested again while the first request is unanswered", async () => {
    const two = await openRawServer()
    const port = await openPort({ self: 1, members: [member(1), member(2, two.port)] })
    port.send(2, note(1))
    const call = await two.accepted()
    await call.handshake()
    for (let round = 2; round < 100; round += 1) port.send(2, note(round))
    const peer = await introducedCaller(port.address.port, 2)
    expect(await peer.notification()).toEqual(note(99))
    expect(port.counters).toMatchObject({ dialed: 1, overwritten: 98 })
  })

  it("is requested again if the first request is not answered in time", async () => {
    const two = await openRawServer()
    const port = await openPort({ self: 1, members: [member(1), member(2, two.port)], settings: { connectTimeoutMs: 300 } })
    port.send(2, note(1))
    const first = await two.accepted()
    await first.handshake()
    // The raw server keeps its side open, so only the time limit ends the request.
    while (port.counters.dialed < 2) {
      port.send(2, note(2))
      await new Promise(setImmediate)
    }
    expect(await (await two.accepted()).handshake()).toMatchObject({ sid: 1 })
  })

  it("fails with a mistake if the host name is unknown", async () => {
    const members = [member(1), { id: 2, host: "zoo2.invalid", electionPort: 3888 }]
    // A name server that does not answer takes longer than the default limit.
    const port = await openPort({ self: 1, members, settings: { connectTimeoutMs: 600_000 } })
    port.send(2, note(1))
    await port.untilEvent("DialFailed")
    expect(port.events.entries).toMatchObject([
      { peer: 2, isMistake: true, why: expect.stringMatching(/^zoo2\.invalid:3888: getaddrinfo E/) },
    ])
  })

  it("is replaced by a newer one of the same id that sends a message", async () => {
    const port = await openPort({ self: 1, members: [member(1), member(2, 1)] })
    const old = await introducedCaller(port.address.port, 2)
    await port.untilEvent("Connected")
    const peer = await introducedCaller(port.address.port, 2)
    peer.notify(note(2))
    await old.closed
    await port.untilEvent("Received")
    expect(port.connected()).toEqual([2])
    expect(port.counters).toMatchObject({ connected: 2, replaced: 1, received: 1 })
    expect(port.events.entries.map(({ _tag }) => _tag)).toEqual(["Connected", "Connected", "Received"])
  })

  it("stays while other connections only introduce themselves with the same id, of which one may wait", async () => {
    const port = await openPort({ self: 1, members: [member(1), member(2, 1)] })
    const peer = await introducedCaller(port.address.port, 2)
    await port.untilEvent("Connected")
    const claimants = [await introducedCaller(port.address.port, 2), await introducedCaller(port.address.port, 2)]
    await claimants[0]?.closed
    const rejected = port.events.entries.find((entry) => entry._tag === "Rejected")
    expect(rejected).toMatchObject({ reason: "ended" })
    port.send(2, note(1))
    expect(await peer.notification()).toEqual(note(1))
    peer.notify(note(2))
    await port.untilEvent("Received")
    expect(port.counters).toMatchObject({ connected: 1, replaced: 0 })
    // The waiting connection replaces the old one when that ends, and gets the last message again.
    peer.socket.destroy()
    expect(await claimants[1]?.notification()).toEqual(note(1))
    expect(port.events.entries.some(({ _tag }) => _tag === "Disconnected")).toBe(false)
  })

  it.for([
    ["127.0.0.1", /^INFO .*: ended: /],
    ["127.0.0.2", /^WARN .* 127\.0\.0\.2:\d+: duplicate-id: .* 127\.0\.0\.1:\d+$/],
  ] as const)("logs a silent second one from %s as %s, if it is replaced or its caller stops", async ([host, line], context) => {
    if (host !== "127.0.0.1" && process.platform === "darwin") skipWithout(context, "loopbackAddresses")
    const port = await openPort({ self: 1, members: [member(1), member(2, 1)] })
    await introducedCaller(port.address.port, 2)
    await port.untilEvent("Connected")
    const claimants = [await introducedCaller(port.address.port, 2, 1, host), await introducedCaller(port.address.port, 2, 1, host)]
    await port.untilEvent("Rejected")
    for (const { socket } of claimants) socket.destroy()
    await port.untilEvent("Rejected", 2)
    const lines: string[] = []
    const log = (level: string, text: string): void => void lines.push(`${level} ${text}`)
    for (const event of port.events.entries)
      if (event._tag === "Rejected") logRejections(log, "election port")(event.reason, event.detail, event.remote)
    expect(lines).toEqual([expect.stringMatching(line), expect.stringMatching(line)])
  })

  it("stays if the server with the same id in another ensemble calls, which gets the last notification", async () => {
    const own: Origin = { id: 1, files: "intact", isEmpty: false, restored: undefined, voters: [] }
    const origins = { own: () => own, isForeign: (origin: Origin | undefined) => origin?.id === 2 }
    const port = await openPort({ self: 1, members: [member(1), member(2, 1)], origins })
    const peer = await introducedCaller(port.address.port, 2)
    await port.untilEvent("Connected")
    port.send(2, note(1))
    const announcing = { ...note(1), version: originVersion }
    expect(await peer.notification()).toEqual(announcing)
    const foreign = await introducedCaller(port.address.port, 2)
    foreign.write(frame(withOrigin(encodeNotification(announcing), { ...own, id: 2 })))
    expect(await foreign.notification()).toEqual(announcing)
    await foreign.closed
    expect([port.counters.rejected["other-ensemble"], port.counters.replaced, port.receivedFrom(2)]).toEqual([1, 0, []])
  })

  it("accepts an old server, which sends only its id", async () => {
    const port = await openPort({ self: 1, members: [member(1), member(2, 1)] })
    const peer = await rawCaller(port.address.port)
    peer.write(encodeHandshake({ layout: "id", sid: 2, addresses: [] }))
    peer.notify({ ...note(3), version: 0, configuration: "" })
    await port.untilEvent("Received")
    expect(port.receivedFrom(2)).toEqual([{ ...note(3), version: 0, configuration: "" }])
  })
})

describe("the connection to a smaller id", () => {
  it("is opened to the address in its handshake, not to the configured one", async () => {
    const [configured, announced] = [await openRawServer(), await openRawServer()]
    const port = await openPort({ self: 5, members: [member(5), member(2, configured.port)] })
    const caller = await introducedCaller(port.address.port, 2, announced.port)
    await caller.closed
    const called = await announced.accepted()
    expect(await called.handshake()).toEqual({ layout: "V1", sid: 5, addresses: [port.address] })
    port.send(2, note(1))
    expect(await called.notification()).toEqual(note(1))
    expect(configured.count()).toBe(0)
    expect(port.counters).toMatchObject({ connectedBack: 1, connected: 1 })
  })

  it("is opened to the configured address if the handshake contains a wildcard address", async () => {
    const configured = await openRawServer()
    const port = await openPort({ self: 5, members: [member(5), member(2, configured.port)] })
    const caller = await rawCaller(port.address.port)
    const everywhere = ["0.0.0.0", "::"].map((host) => ({ host, port: 1 }))
    caller.write(encodeHandshake({ layout: "V2", sid: 2, addresses: everywhere }))
    const called = await configured.accepted()
    expect((await called.handshake()).sid).toBe(5)
  })

  it("is opened to the first reachable address in its handshake", async () => {
    const announced = await openRawServer()
    const port = await openPort({ self: 5, members: [member(5), member(2, 1)] })
    const caller = await rawCaller(port.address.port)
    const addresses = [await freePort(), announced.port].map((number) => ({ host: "127.0.0.1", port: number }))
    caller.write(encodeHandshake({ layout: "V2", sid: 2, addresses }))
    expect((await (await announced.accepted()).handshake()).sid).toBe(5)
    expect(port.counters.dialFailed).toBe(0)
  })

  it("stays if a connection from another address has the same id but sends no message", async () => {
    const [two, elsewhere] = [await openRawServer(), await openRawServer()]
    const port = await openPort({ self: 5, members: [member(5), member(2, two.port)] })
    port.send(2, note(1))
    const first = await two.accepted()
    await first.handshake()
    expect(await first.notification()).toEqual(note(1))
    await introducedCaller(port.address.port, 2, elsewhere.port)
    await (await elsewhere.accepted()).handshake()
    port.send(2, note(2))
    expect(await first.notification()).toEqual(note(2))
    first.notify(note(3))
    await port.untilEvent("Received")
    expect(port.counters).toMatchObject({ connectedBack: 1, connected: 1, replaced: 0 })
  })

  it("is opened to the host of a non-member whose handshake has a wildcard", async () => {
    const two = await openRawServer()
    const port = await openPort({ self: 5, members: [member(5)] })
    const caller = await rawCaller(port.address.port)
    caller.write(encodeHandshake({ layout: "V1", sid: 2, addresses: [{ host: "0.0.0.0", port: two.port }] }))
    await two.accepted()
    await port.untilEvent("Connected")
    expect([port.connected(), port.hostOf(2)]).toEqual([[2], "127.0.0.1"])
  })

  it("stays if the server is not a member, and another caller has the same id but no address", async () => {
    const two = await openRawServer()
    const port = await openPort({ self: 5, members: [member(5)] })
    await introducedCaller(port.address.port, 2, two.port)
    const peer = await two.accepted()
    await port.untilEvent("Connected")
    const other = await rawCaller(port.address.port)
    other.write(encodeHandshake({ layout: "id", sid: 2, addresses: [] }))
    await other.closed
    expect(port.counters.rejected["no-address"]).toBe(1)
    port.send(2, note(1))
    await peer.handshake()
    expect([port.connected(), port.counters.undeliverable]).toEqual([[2], 0])
    expect(await peer.notification()).toEqual(note(1))
  })

  it("is replaced if the server connects again and sends a message, because it has lost the old connection", async () => {
    const two = await openRawServer()
    const port = await openPort({ self: 5, members: [member(5), member(2, two.port)] })
    port.send(2, note(1))
    const first = await two.accepted()
    await first.handshake()
    expect(await first.notification()).toEqual(note(1))
    await introducedCaller(port.address.port, 2, two.port)
    const second = await two.accepted()
    await second.handshake()
    second.notify(note(2))
    await expect(first.bytes(1)).rejects.toThrow("the connection ended")
    expect(await second.notification()).toEqual(note(1))
    expect(port.counters).toMatchObject({ connectedBack: 1, sent: 2, repeated: 1 })
  })
})

describe("a connection whose messages are not answered", () => {
  afterEach(() => void vi.restoreAllMocks())

  it("is replaced, because a firewall may have dropped it", async () => {
    let nowMs = 0
    vi.spyOn(performance, "now").mockImplementation(() => nowMs)
    const two = await openRawServer()
    const port = await openPort({ self: 5, members: [member(5), member(2, two.port)] })
    port.send(2, note(1))
    const first = await two.accepted()
    await first.handshake()
    await first.notification()
    nowMs += defaultSettings.connectTimeoutMs
    port.send(2, note(1))
    const second = await two.accepted()
    expect(await second.handshake()).toMatchObject({ sid: 5 })
    expect(await second.notification()).toEqual(note(1))
  })

  it("is replaced even if each message belongs to a new round", async () => {
    let nowMs = 0
    vi.spyOn(performance, "now").mockImplementation(() => nowMs)
    const two = await openRawServer()
    const port = await openPort({ self: 5, members: [member(5), member(2, two.port)] })
    port.send(2, note(1))
    const first = await two.accepted()
    await first.handshake()
    await first.notification()
    for (let round = 2; round <= 5; round += 1) {
      nowMs += defaultSettings.connectTimeoutMs / 4
      port.send(2, note(round))
    }
    const second = await two.accepted()
    await second.handshake()
    expect(await second.notification()).toEqual(note(5))
  })

  it("stays at the beginning of another election, because the last message of the earlier one needed no answer", async () => {
    let nowMs = 0
    vi.spyOn(performance, "now").mockImplementation(() => nowMs)
    const two = await openRawServer()
    const port = await openPort({ self: 5, members: [member(5), member(2, two.port)] })
    port.send(2, note(1))
    const peer = await two.accepted()
    await peer.handshake()
    await peer.notification()
    nowMs += defaultSettings.connectTimeoutMs
    port.lookingAgain()
    port.send(2, note(2))
    expect(await peer.notification()).toEqual(note(2))
    expect(port.counters.dialed).toBe(1)
  })

  it.each([
    ["LEADING", 4, 2],
    ["LEADING", 3, 1],
    ["FOLLOWING", 4, 1],
  ])("is replaced only for a leader that was cut off: %s, %i heartbeats", async (state, count, dialed) => {
    const two = await openRawServer()
    const port = await openPort({ self: 5, members: [member(5), member(2, two.port)] })
    port.send(2, note(1))
    await (await two.accepted()).handshake()
    for (let sent = 0; sent < count; sent += 1) port.sendHeartbeat(2, { state } as Parameters<typeof port.sendHeartbeat>[1])
    port.lookingAgain()
    port.send(2, note(2))
    expect(port.counters.dialed).toBe(dialed)
  })

  it("stays if the last message was answered", async () => {
    let nowMs = 0
    vi.spyOn(performance, "now").mockImplementation(() => nowMs)
    const two = await openRawServer()
    const port = await openPort({ self: 5, members: [member(5), member(2, two.port)] })
    port.send(2, note(1))
    const peer = await two.accepted()
    await peer.handshake()
    for (let round = 2; round <= 5; round += 1) {
      await peer.notification()
      peer.notify(note(round))
      await port.untilEvent("Received", round - 1)
      nowMs += defaultSettings.connectTimeoutMs
      port.send(2, note(round))
    }
    expect(port.counters).toMatchObject({ dialed: 1, connected: 1, sent: 5 })
  })
})

describe("a repeated heartbeat", () => {
  it("is written at once, several times in one turn, and asks for no answer", async () => {
    const { two, heard, sent } = await heartbeatPair()
    two.sendHeartbeat(1, sent)
    // Waiting heartbeats replace each other, so all arrive only if none has waited.
    for (let count = 0; count < 5; count += 1) two.repeatHeartbeats()
    await heard.until((entries) => entries.length === 6)
    expect(heard.entries).toEqual([sent, ...Array.from({ length: 5 }, () => ({ ...sent, asks: false }))])
  })
})

describe("a message at the election port", () => {
  it("replaces an older one that is not sent yet", async () => {
    const port = await openPort({ self: 1, members: [member(1), member(2, await freePort())] })
    for (let round = 1; round <= 5; round += 1) port.send(2, note(round))
    const peer = await introducedCaller(port.address.port, 2)
    expect(await peer.notification()).toEqual(note(5))
    port.send(2, note(6))
    expect(await peer.notification()).toEqual(note(6))
    expect(port.counters).toMatchObject({ sent: 2, overwritten: 4, repeated: 0 })
  })

  it("is repeated on a new connection if it was the last one", async () => {
    const port = await openPort({ self: 1, members: [member(1), member(2, 1)] })
    const first = await introducedCaller(port.address.port, 2)
    await port.untilEvent("Connected")
    port.send(2, note(1))
    port.send(2, note(2))
    expect(await first.notification()).toEqual(note(1))
    expect(await first.notification()).toEqual(note(2))
    first.socket.destroy()
    await port.untilEvent("Disconnected")
    const second = await introducedCaller(port.address.port, 2)
    expect(await second.notification()).toEqual(note(2))
    await port.untilEvent("Repeated")
    expect(port.events.entries.at(-1)).toEqual({ _tag: "Repeated", peer: 2, notification: note(2) })
    expect(port.counters).toMatchObject({ sent: 3, repeated: 1 })
  })

  it("is not repeated on a new connection if it has founded the ensemble", async () => {
    const two = await openRawServer()
    const port = await openPort({ self: 1, members: [member(1), member(2, two.port)] })
    const first = await introducedCaller(port.address.port, 2)
    await port.untilEvent("Connected")
    port.send(2, { ...note(1), peerEpoch: 0 })
    await first.notification()
    port.established(note(2))
    first.socket.destroy()
    await port.untilEvent("Disconnected")
    const second = await introducedCaller(port.address.port, 2)
    await expect.poll(port.connected, { timeout: 60_000 }).toEqual([2])
    port.send(2, note(2))
    expect(await second.notification()).toEqual(note(2))
  })

  it("is not repeated on a new connection if a newer one is waiting", async () => {
    const two = await openRawServer()
    const port = await openPort({ self: 1, members: [member(1), member(2, two.port)] })
    const first = await introducedCaller(port.address.port, 2)
    await port.untilEvent("Connected")
    port.send(2, note(1))
    expect(await first.notification()).toEqual(note(1))
    first.socket.destroy()
    await port.untilEvent("Disconnected")
    port.send(2, note(2))
    const second = await introducedCaller(port.address.port, 2)
    expect(await second.notification()).toEqual(note(2))
    expect(port.counters).toMatchObject({ sent: 2, repeated: 0 })
  })

  it("is the only one that waits for a peer that does not read, so that memory is limited", async () => {
    // The connection must not end because the peer answers nothing.
    const port = await openPort({ self: 1, members: [member(1), member(2, 1)], settings: { connectTimeoutMs: 600_000 } })
    const peer = await introducedCaller(port.address.port, 2)
    await port.untilEvent("Connected")
    peer.socket.pause()
    const long = "x".repeat(500_000)
    let round = 0
    // The buffers of the system accept some messages before the first one must wait.
    while (port.counters.overwritten < 50) {
      round += 1
      port.send(2, note(round, long))
      await new Promise(setImmediate)
    }
    expect(port.counters.sent + port.counters.overwritten).toBe(round - 1)
    peer.socket.resume()
    let latest = 0
    let count = 0
    while (latest < round) {
      latest = (await peer.notification()).electionEpoch
      count += 1
    }
    expect(count).toBe(round - 50)
  })

  it("to an unknown server is dropped and counted", async () => {
    const port = await openPort({ self: 1, members: [member(1)] })
    port.send(9, note(1))
    expect(port.counters).toMatchObject({ undeliverable: 1, dialed: 0 })
  })

  it("to the server itself violates an invariant", async () => {
    const port = await openPort({ self: 1, members: [member(1)] })
    expect(() => port.send(1, note(1))).toThrow(InvariantViolation)
  })
})

describe("a server that is not a member", () => {
  it("can exchange messages while it is connected, and is unknown afterwards", async () => {
    const port = await openPort({ self: 1, members: [member(1)] })
    const stranger = await introducedCaller(port.address.port, 77)
    stranger.notify(note(4))
    await port.untilEvent("Received")
    expect(port.receivedFrom(77)).toEqual([note(4)])
    port.send(77, note(5))
    expect(await stranger.notification()).toEqual(note(5))
    stranger.socket.destroy()
    await port.untilEvent("Disconnected")
    port.send(77, note(6))
    expect(port.counters).toMatchObject({ undeliverable: 1, dialed: 0, sent: 1 })
  })

  it("gets a negative id if it is anonymous, and its address is used for a connection", async () => {
    const observer = await openRawServer()
    const port = await openPort({ self: 1, members: [member(1)] })
    const hello = encodeHandshake({ layout: "V1", sid: "anonymous", addresses: [{ host: "127.0.0.1", port: observer.port }] })
    for (const id of [-1, -2]) {
      const caller = await rawCaller(port.address.port)
      caller.write(hello)
      const called = await observer.accepted()
      expect((await called.handshake()).sid).toBe(1)
      called.notify(note(7))
      await port.events.until(() => port.receivedFrom(id).length === 1)
      port.send(id, note(8))
      expect(await called.notification()).toEqual(note(8))
    }
    expect(port.counters).toMatchObject({ connectedBack: 2 })
  })
})
