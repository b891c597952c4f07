import { describe, expect, it } from "vitest"
import { freePort } from "./raw-peer.ts"
import { member, note, openPort, type OpenPort } from "./harness.ts"

/** Opens the election ports of an ensemble. */
const ensemble = async (count: number): Promise<readonly OpenPort[]> => {
  const ports: number[] = []
  for (let id = 1; id <= count; id += 1) ports.push(await freePort())
  const members = ports.map((port, index) => member(index + 1, port))
  return Promise.all(members.map(({ id }) => openPort({ self: id, members })))
}

const pair = async (): Promise<readonly [OpenPort, OpenPort]> => {
  const [one, two] = await ensemble(2)
  if (one === undefined || two === undefined) throw new Error("two ports were opened")
  return [one, two]
}

const receives = (port: OpenPort, from: number, round: number): Promise<void> =>
  port.events.until(() => port.receivedFrom(from).some(({ electionEpoch }) => electionEpoch === round))

describe("two election ports", () => {
  it("use the connection that the larger id opens, if that one sends first", async () => {
    const [one, two] = await pair()
    two.send(1, note(20))
    await receives(one, 2, 20)
    one.send(2, note(10))
    await receives(two, 1, 10)
    expect(one.receivedFrom(2)).toEqual([note(20)])
    expect(two.receivedFrom(1)).toEqual([note(10)])
    expect(one.events.entries[0]).toEqual({ _tag: "Connected", peer: 2, openedBy: "peer" })
    expect(two.events.entries[0]).toEqual({ _tag: "Connected", peer: 1, openedBy: "us" })
    expect([one.connected(), two.connected()]).toEqual([[2], [1]])
    expect(two.counters.connectedBack).toBe(0)
  })

  it("use the connection that the larger id opens, if the smaller one sends first", async () => {
    const [one, two] = await pair()
    one.send(2, note(10))
    await receives(two, 1, 10)
    two.send(1, note(20))
    await receives(one, 2, 20)
    expect(one.events.entries[0]).toEqual({ _tag: "Connected", peer: 2, openedBy: "peer" })
    expect(two.events.entries.slice(0, 2)).toEqual([
      { _tag: "ConnectedBack", peer: 1 },
      { _tag: "Connected", peer: 1, openedBy: "us" },
    ])
    expect(two.counters).toMatchObject({ accepted: 1, dialed: 1, connected: 1 })
  })

  it("keep one connection if both connect at the same time, and do not lose the last message", async () => {
    for (let round = 1; round <= 20; round += 1) {
      const [one, two] = await pair()
      one.send(2, note(10))
      two.send(1, note(20))
      await Promise.all([receives(two, 1, 10), receives(one, 2, 20)])
      one.send(2, note(11))
      two.send(1, note(21))
      await Promise.all([receives(two, 1, 11), receives(one, 2, 21)])
      expect([one.connected(), two.connected()]).toEqual([[2], [1]])
      await Promise.all([one.close(), two.close()])
    }
  })

  it("deliver a message that was sent before the other server listened", async () => {
    const [first, second] = [await freePort(), await freePort()]
    const members = [member(1, first), member(2, second)]
    const one = await openPort({ self: 1, members })
    one.send(2, note(10))
    await one.untilEvent("DialFailed")
    expect(one.events.entries).toEqual([{ _tag: "DialFailed", peer: 2, why: `127.0.0.1:${second}: ECONNREFUSED` }])
    const two = await openPort({ self: 2, members })
    two.send(1, note(20))
    await Promise.all([receives(two, 1, 10), receives(one, 2, 20)])
    expect(one.counters).toMatchObject({ dialed: 1, dialFailed: 1, sent: 1, repeated: 0 })
  })

  it("reconnect for the next message after one of them has restarted", async () => {
    const [first, second] = [await freePort(), await freePort()]
    const members = [member(1, first), member(2, second)]
    const one = await openPort({ self: 1, members })
    const two = await openPort({ self: 2, members })
    two.send(1, note(20))
    await receives(one, 2, 20)
    await two.close()
    await one.untilEvent("Disconnected")
    const again = await openPort({ self: 2, members })
    one.send(2, note(10))
    await receives(again, 1, 10)
    again.send(1, note(21))
    await receives(one, 2, 21)
    expect(again.receivedFrom(1)).toEqual([note(10)])
  })
})

describe("seven election ports", () => {
  it("receive the messages of all others over one connection each, if all send at the same time", async () => {
    const ports = await ensemble(7)
    const ids = ports.map((_, index) => index + 1)
    ports.forEach((port, index) => {
      for (const id of ids) if (id !== index + 1) port.send(id, note(index + 1))
    })
    await Promise.all(ports.flatMap((port, index) => ids.filter((id) => id !== index + 1).map((id) => receives(port, id, id))))
    ports.forEach((port, index) => {
      expect([...port.connected()].sort((a, b) => a - b)).toEqual(ids.filter((id) => id !== index + 1))
      expect(Object.values(port.counters.rejected).filter((count) => count > 0)).toEqual([])
    })
  })
})

it.each([
  [1, 2],
  [2, 1],
])("server %i reaches server %i at a reported address, although neither has a line for the other", async (self, id) => {
  const other = await openPort({ self: id, members: [member(id)] })
  const caller = await openPort({ self, members: [member(self)], reportedAddress: () => other.address })
  caller.call(id)
  await caller.untilEvent("Connected")
  caller.send(id, note(10))
  await receives(other, self, 10)
  expect([caller.connected(), other.connected()]).toEqual([[id], [self]])
})
