/** Connections to a server whose name has several addresses: no address blocks the others, and none is given up after 250 ms. */
import dns from "node:dns"
import { once } from "node:events"
import { syncBuiltinESMExports } from "node:module"
import { createServer, type Server, type Socket } from "node:net"
import { afterAll, beforeAll, describe, expect, it } from "vitest"
import { dial } from "../../src/server/election-port/dialing.ts"
import { type ConnectionEvent, newChannelCounters } from "../../src/server/quorum-port/connection.ts"
import { connectToLeader } from "../../src/server/quorum-port/leader-connection.ts"
import { defaultSettings } from "../../src/server/quorum-port/settings.ts"
import { freePorts } from "../../properties/campaigns/processes/real/ports.ts"
import { nodeSystem } from "../../src/server/system/system.ts"
import { member, note, openPort } from "./election-port/harness.ts"
import { silenceAddress } from "./silent-address.ts"

const { lookup } = dns
const addresses: Record<string, readonly string[]> = {
  // Nothing listens at 127.0.0.3.
  "zoo2.test": ["127.0.0.2", "127.0.0.3", "127.0.0.1"],
  "silent.test": ["127.0.0.3", "127.0.0.2"],
  "missing.test": [],
  // TCP repeats its first packet after a second. Then this address answers.
  "slow.test": ["127.0.0.4", "127.0.0.3"],
}

describe("a server whose name has several addresses", () => {
  let port = 0
  let server: Server
  let release = (): Promise<void> => Promise.resolve()
  const sockets = new Set<Socket>()
  beforeAll(async () => {
    const find = (host: string, options: dns.LookupAllOptions, done: (error: Error | null, found: dns.LookupAddress[]) => void): void => {
      const found = addresses[host]?.map((address) => ({ address, family: 4 }))
      if (found === undefined) lookup(host, options, done)
      else setImmediate(done, null, found)
    }
    Object.assign(dns, { lookup: find })
    syncBuiltinESMExports()
    ;[port = 0] = await freePorts(1)
    server = createServer((socket) => void sockets.add(socket)).listen(port, "127.0.0.1")
    await once(server, "listening")
    release = await silenceAddress("127.0.0.2", port)
  })
  afterAll(async () => {
    Object.assign(dns, { lookup })
    syncBuiltinESMExports()
    for (const socket of sockets) socket.destroy()
    server.close()
    await release()
  })

  /** Connects as an election port does. Returns the reached address, or the reason of the failure. */
  const called = (host: string, timeoutMs: number): Promise<string | undefined> =>
    new Promise((resolve) => {
      const connected = (socket: Socket): void => {
        resolve(socket.remoteAddress)
        socket.destroy()
      }
      const options = { keepAlive: false, secure: null, name: undefined, opened: () => undefined }
      dial({ system: nodeSystem, addresses: [{ host, port }], timeoutMs, ...options, connected, failed: resolve })
    })

  it("is reached for an election", async () => {
    expect(await called("zoo2.test", 3000)).toBe("127.0.0.1")
    expect(await called("silent.test", 400)).toBe(`silent.test:${port} at 127.0.0.2: no answer within 400 ms`)
    expect(await called("missing.test", 3000)).toBe(`missing.test:${port}: missing.test has no address`)
  })

  it("is called again by an election port after the time limit of a silent address", async () => {
    const members = [member(1), { id: 2, host: "127.0.0.2", electionPort: port }]
    const own = await openPort({ self: 1, members, settings: { connectTimeoutMs: 20 } })
    own.send(2, note(1))
    await own.untilEvent("DialFailed")
    expect(own.events.entries).toMatchObject([{ peer: 2, why: `127.0.0.2:${port}: no answer within 20 ms` }])
    own.send(2, note(2))
    await own.untilEvent("DialFailed", 2)
    expect(own.counters).toMatchObject({ dialed: 2, dialFailed: 2 })
  })

  /** Connects as a learner does. Returns the first event. */
  const followed = (host: string, initLimitMs: number): Promise<ConnectionEvent> =>
    new Promise((resolve) => {
      const settings = { ...defaultSettings, system: nodeSystem, initLimitMs, syncLimitMs: 1000, idleMs: 1000 }
      const connection = connectToLeader({
        leader: 2,
        address: { host, port },
        settings,
        counters: newChannelCounters(),
        id: 1,
        on: (event) => {
          resolve(event)
          connection.close({ reason: "left", detail: "" })
        },
      })
    })

  it("is reached over a slow link", async () => {
    for (const reach of [called, followed]) {
      const releaseSlow = await silenceAddress("127.0.0.4", port, { forMs: 1000 })
      const reached = await reach("slow.test", 15_000)
      await releaseSlow()
      expect(reached).toEqual(reach === called ? "127.0.0.4" : expect.objectContaining({ _tag: "Connected" }))
    }
  })

  it("is reached by a learner that has first got its former, silent address", async () => {
    addresses["moved.test"] = ["127.0.0.2"]
    const reached = followed("moved.test", 15_000)
    addresses["moved.test"] = ["127.0.0.1"]
    expect(await reached).toMatchObject({ _tag: "Connected" })
  })

  it("is reached by a learner", async () => {
    expect(await followed("zoo2.test", 15_000)).toMatchObject({ _tag: "Connected" })
    expect(await followed("silent.test", 1000)).toMatchObject({ _tag: "Disconnected", ending: { reason: "unreachable" } })
    expect(await followed("missing.test", 15_000)).toMatchObject({
      ending: { detail: `missing.test:${port} cannot be reached in 5 attempts (missing.test has no address)` },
    })
  })
})
