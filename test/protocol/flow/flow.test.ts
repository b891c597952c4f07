/** fast-check plays the network and the disk against the flow control. The checks see only the calls of its host. */
import fc from "fast-check"
import { expect, it } from "vitest"
import { acknowledgementsOf } from "../../../src/protocol/flow/acknowledgements.ts"
import { backPressureOf } from "../../../src/protocol/flow/back-pressure.ts"
import { continued, diffBytesMax } from "../../../src/protocol/flow/catching-up.ts"

const parameters = { numRuns: 300 }
const limit = 10
const listOf = <Item>(item: fc.Arbitrary<Item>) => fc.array(item, { maxLength: 40, size: "max" })

/** Server 0 is no learner of an established epoch. */
const linkTo = (server: number) => ({ isLearner: server > 0, sent: 0, passed: 0, hasEnded: false })
type Link = ReturnType<typeof linkTo>

const leaderEvent = fc.record({
  waitingBytes: fc.nat(2 * limit),
  /** The number of packets that are handled before the disk's progress is reviewed. */
  reviewAt: fc.nat(4),
  packets: fc.array(fc.record({ server: fc.nat(2), isAck: fc.boolean() }), { maxLength: 8 }),
  end: fc.option(fc.constantFrom<number | "role">(1, 2, "role"), { freq: 2 }),
})

it("a leader gets the last ACK of each connection, in order, and only while its disk keeps up", () => {
  let waits = 0
  const property = fc.property(listOf(leaderEvent), (events) => {
    let links = [0, 1, 2].map(linkTo)
    let [waitingBytes, steps] = [0, 0]
    const deferred: (() => void)[] = []
    const isCurrent = ({ passed, sent }: Link): boolean => passed === sent
    const acknowledgements = acknowledgementsOf<Link, number>({
      waitingBytes: () => waitingBytes,
      waitingBytesMax: () => limit,
      isOfLearner: ({ isLearner }) => isLearner,
      defer: (run) => deferred.push(run),
      waitsForDisk: () => (waits += 1),
      pass: (link, ack) => {
        if (link.hasEnded) throw new Error("an ACK outlasts its connection")
        if (ack <= link.passed || ack > link.sent) throw new Error("an ACK is repeated, overtaken or invented")
        if (link.isLearner && waitingBytes > limit) throw new Error("the leader commits while its disk is behind")
        link.passed = ack
        steps += 1
        acknowledgements.review()
      },
    })
    for (const { packets, reviewAt, end, ...disk } of events) {
      waitingBytes = disk.waitingBytes
      const isSteady = waitingBytes <= limit && links.every(isCurrent)
      steps = 0
      for (const [index, { server, isAck }] of packets.entries()) {
        const link = links[server]!
        if (index === reviewAt) acknowledgements.review()
        if (isAck) acknowledgements.received(link, (link.sent += 1))
        else acknowledgements.endMerging(link)
        if (!isAck && isSteady && !isCurrent(link)) throw new Error("a packet overtakes an ACK")
      }
      if (reviewAt >= packets.length) acknowledgements.review()
      while (deferred.length > 0) deferred.shift()?.()
      if (!links.every((link) => isCurrent(link) || (link.isLearner && waitingBytes > limit))) throw new Error("an ACK waits needlessly")
      if (isSteady && steps > links.length + packets.filter(({ isAck }) => !isAck).length) throw new Error("ACKs are not merged")
      if (end === "role") acknowledgements.roleEnded()
      else if (end !== null) acknowledgements.connectionEnded(links[end]!)
      for (const [server, link] of links.entries()) link.hasEnded = end === "role" || end === server
      links = links.map((link, server) => (link.hasEnded ? linkTo(server) : link))
    }
  })
  fc.assert(property, parameters)
  expect(waits).toBeGreaterThan(0)
})

it("a learner's backlog exceeds the limit by less than a packet, and its disk never waits for a paused leader", () => {
  const packetBytesMax = 8
  const kind = fc.constantFrom("proposal", "proposal", "proposal", "flush", "flush", "stranger", "reconnect", "election")
  let pauses = 0
  const connect = () => ({
    isPaused: false,
    pause() {
      this.isPaused = true
      pauses += 1
    },
    resume() {
      this.isPaused = false
    },
  })
  const property = fc.property(listOf(fc.tuple(kind, fc.integer({ min: 1, max: packetBytesMax }))), (events) => {
    let [leader, waitingBytes] = [connect(), 0]
    const stranger = connect()
    const backPressure = backPressureOf({ waitingBytes: () => waitingBytes, waitingBytesMax: limit, isOfLeader: (one) => one === leader })
    for (const [event, bytes] of events) {
      const [former, wasPaused] = [leader, leader.isPaused]
      if (event === "flush") {
        waitingBytes = Math.max(waitingBytes - bytes, 0)
        backPressure.review()
      } else if (event === "stranger") {
        backPressure.received(stranger)
        backPressure.connectionEnded(stranger)
      } else if (event !== "proposal") {
        if (event === "election") backPressure.roleEnded()
        else backPressure.connectionEnded(leader)
        leader = connect()
        backPressure.received(stranger)
        // The first packet of a leader has no transaction.
        backPressure.received(leader)
      } else if (!wasPaused) {
        waitingBytes += bytes
        backPressure.received(leader)
      }
      if (waitingBytes >= limit + packetBytesMax) throw new Error("the backlog has no bound")
      if (stranger.isPaused || (leader.isPaused && waitingBytes === 0)) throw new Error("a connection is paused needlessly")
      if (wasPaused && !former.isPaused && waitingBytes >= limit - 1) throw new Error("reading continues for a single packet")
    }
  })
  fc.assert(property, parameters)
  expect(pauses).toBeGreaterThan(0)
})

it("a DIFF fits its memory, and is larger than the snapshot only for a learner that wants transactions", () => {
  const property = fc.property(fc.nat(), fc.integer({ min: 1 }), (treeBytes, bytesMax) => {
    const [usual, wanted] = [diffBytesMax(treeBytes, bytesMax, false), diffBytesMax(treeBytes, bytesMax, true)]
    return usual <= treeBytes && usual <= wanted && wanted > 0 && wanted <= bytesMax
  })
  fc.assert(property, parameters)
})

it("the commits during a read of the log continue it without a gap or a repetition", () => {
  const history = Array.from({ length: 8 }, (_, index) => ({ zxid: { epoch: 1, counter: index + 1 }, payload: index }))
  const property = fc.property(fc.integer({ min: 1, max: history.length }), fc.nat(history.length - 1), (loggedTo, recentFrom) => {
    const txns = continued(history.slice(0, loggedTo), history.slice(recentFrom))
    expect(txns).toEqual(recentFrom < loggedTo ? history : history.slice(0, loggedTo))
  })
  fc.assert(property, parameters)
})
