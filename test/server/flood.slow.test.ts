/** Servers elect leaders while thousands of other connections send random bytes to their ports. */
import { connect } from "node:net"
import { getHeapSpaceStatistics, setFlagsFromString } from "node:v8"
import { runInNewContext } from "node:vm"
import fc from "fast-check"
import { describe, expect, it } from "vitest"
import { encodeHandshake } from "../../src/wire/handshake.ts"
import { arbitraryMutation, joined } from "../wire/arbitrary-messages.ts"
import { type Ensemble, ensemble } from "./running.ts"

/** A connection that sends these bytes, and then ends with FIN if it is polite, or with RST. */
type Stranger = { readonly says: Uint8Array; readonly polite: boolean }

/** The ids do not belong to members, because a connection with a member's id would replace that member's. */
const hello = fc
  .integer({ min: 1000, max: 1009 })
  .map((sid) => encodeHandshake({ layout: "V1", sid, addresses: [{ host: "127.0.0.1", port: 1 }] }))

const stranger: fc.Arbitrary<Stranger> = fc.record({
  says: fc.oneof(
    fc.uint8Array({ maxLength: 64 }),
    fc.uint8Array({ maxLength: 60 }).map((rest) => joined([Uint8Array.of(255, 255, 255, 255, 255, 255, 0, 0), rest])),
    fc.tuple(hello, fc.oneof(arbitraryMutation, fc.uint8Array({ maxLength: 40 }))).map(joined),
    // The beginning of a learner's first packet.
    fc.uint8Array({ maxLength: 60 }).map((rest) => joined([Uint8Array.of(0, 0, 0, 11), rest])),
  ),
  polite: fc.boolean(),
})

const play = (port: number, { says, polite }: Stranger): Promise<void> =>
  new Promise((resolve) => {
    const socket = connect({ host: "127.0.0.1", port, noDelay: true })
    socket.on("error", () => undefined)
    socket.on("close", () => resolve())
    socket.resume()
    socket.on("connect", () => {
      if (says.length > 0) socket.write(says)
      if (polite) socket.end()
      else socket.resetAndDestroy()
    })
  })

setFlagsFromString("--expose-gc")
const collectGarbage = runInNewContext("gc") as () => void

/** The size of all reachable objects. */
/** Leaves out compiled code, whose size depends on the number of elections during the test. */
const heapBytes = (): number => {
  collectGarbage()
  return getHeapSpaceStatistics().reduce((sum, space) => sum + (/code|trusted/.test(space.space_name) ? 0 : space.space_used_size), 0)
}

const sockets = (): number => process.getActiveResourcesInfo().filter((name) => name === "TCPSocketWrap").length

/** Restarts the leader repeatedly until the flood is over. Returns the number of elections. */
const elections = async (servers: Ensemble, isOver: () => boolean): Promise<number> => {
  let elected = 0
  // Server 3 starts first. Otherwise the other two could elect one of them before it runs.
  for (const id of [3, 1, 2]) await servers.start(id)
  await servers.untilFollowing(3)
  while (!isOver()) {
    // The flooded server 1 keeps running. The other two lead alternately, unless the flood delays a trial of the successor.
    const leader = servers.running.get(3)?.state().election.state === "LEADING" ? 3 : 2
    await servers.running.get(leader)?.stop()
    await servers.untilAgreed()
    await servers.start(leader)
    await servers.untilAgreed()
    elected += 1
  }
  return elected
}

const total = (rejected: Readonly<Record<string, number>>): number => Object.values(rejected).reduce((sum, count) => sum + count, 0)

describe("10,000 random connections to the ports of a server", () => {
  it("do not prevent elections, are counted by reason, and leave no memory allocated", async () => {
    const servers = await ensemble({ participants: [1, 2, 3] })
    const own = servers.configs.get(1)?.own ?? expect.fail("server 1 is configured")
    let over = false
    const electing = elections(servers, () => over)
    await servers.until(() => servers.lines(1).some((line) => line.includes("listening")))
    let played = 0
    let warm = 0
    try {
      await fc.assert(
        fc.asyncProperty(fc.array(stranger, { minLength: 100, maxLength: 100 }), async (strangers) => {
          played += strangers.length
          if (played === 2000) warm = heapBytes()
          await Promise.all(strangers.map((one, index) => play(index % 5 === 0 ? own.quorumPort : own.electionPort, one)))
        }),
        { numRuns: 100, endOnFailure: true },
      )
    } finally {
      over = true
    }
    expect(played).toBe(10_000)
    expect(await electing).toBeGreaterThan(0)
    const first = servers.running.get(1) ?? expect.fail("server 1 runs")
    const { electionPort, connections } = first
    const { rejected } = electionPort.counters
    for (const reason of ["protocol-version", "server-id", "handshake-truncated", "frame-length"] as const)
      expect([reason, rejected[reason]]).toEqual([reason, expect.toSatisfy((count: number) => count > 0)])
    expect(total(rejected)).toBeGreaterThan(5000)
    expect(connections.counters.ended["not-leading"]).toBeGreaterThan(0)
    expect(total(connections.counters.ended)).toBeGreaterThan(1000)
    expect(new Set(electionPort.connected())).toEqual(new Set([2, 3]))
    // Each reason is logged at most five times for up to 10,000 connections, and so are the first 20 details at each of the two ports.
    const loggedReasons = new Set(servers.lines(1).map((line) => / closed a connection from \S+: ([a-z-]+):/.exec(line)?.[1]))
    expect(servers.lines(1).filter((line) => line.includes("closed a connection")).length).toBeLessThanOrEqual(
      5 * (loggedReasons.size + 2 * 20),
    )
    // Less than 250 bytes per connection, so no connection remains in memory.
    expect(heapBytes() - warm).toBeLessThan(2_000_000)
    for (const server of servers.running.values()) await server.stop()
    // Destroyed sockets are released at the end of a turn of the event loop.
    for (let round = 0; round < 3; round += 1) await new Promise<void>((resolve) => void setImmediate(resolve))
    expect(sockets()).toBe(0)
    expect(servers.lines(1).at(-1)).toBe("INFO stopped")
    expect(servers.lines(1).filter((line) => /port: closed connections: .*\d/.test(line))).toHaveLength(2)
  })
})
