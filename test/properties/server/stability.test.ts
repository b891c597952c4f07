/** The properties LeaderStays and LinksStay, on logs that were written by hand. */
import { describe, expect, it } from "vitest"
import { type LogEntry, silenceProblems } from "../../../properties/server/checks/judging.ts"
import { stabilityProblems, synchronizationProblems } from "../../../properties/server/checks/stability.ts"
import type { Trouble } from "../../../properties/server/troubles.ts"

const line = (atMs: number, server: number, text: string): LogEntry => ({ atMs, server, text: `INFO [main] - ${text}` })
const looks = (atMs: number, server: number, rest = "zxid=0x100000005: lost"): LogEntry =>
  line(atMs, server, `LOOKING leader=${server} round=2 ${rest}`)

/** Server 3 leads epoch 1. */
const start = [1, 2, 3].flatMap((server) => [
  line(0, server, `${server === 3 ? "LEADING" : "FOLLOWING"} leader=3 round=1`),
  line(1, server, "epoch 1 is established"),
])

const at = (fromMs: number, ...servers: readonly number[]): Trouble => ({ servers, fromMs, untilMs: fromMs })

const problems = (log: readonly LogEntry[], ...troubles: readonly Trouble[]): readonly string[] =>
  stabilityProblems([...start, ...log], troubles, { servers: [1, 2, 3], participants: 3, effectMs: 1000 })

describe("a leader", () => {
  const resigns = (rest?: string): readonly LogEntry[] => [looks(5000, 3, rest), looks(5001, 1), looks(5001, 2)]
  const needless = [expect.stringMatching(/^LeaderStays: server 3 stops leading epoch 1 at 5.000 s/)]

  it("may resign after its own trouble, or after troubles of too many followers or their links", () => {
    expect(problems(resigns(), at(4500, 3))).toEqual([])
    expect(problems(resigns(), at(4500, 1), at(4200, 2, 3))).toEqual([])
  })

  it("must stay if a quorum is healthy, or has been healthy for long enough", () => {
    expect(problems(resigns())).toEqual(needless)
    expect(problems(resigns(), at(4500, 1), at(4500, 1, 2))).toEqual(needless)
    expect(problems(resigns(), at(3000, 3))).toEqual(needless)
  })

  it("is not excused by followers that leave it without a reason", () => {
    expect(problems([looks(4990, 1), looks(4990, 2), looks(5000, 3)])).toEqual(needless)
  })

  it("does not count on a follower that has not returned since its trouble", () => {
    expect(problems([looks(2000, 1), looks(5000, 3), looks(5001, 2)], at(1900, 1), at(4900, 2))).toEqual([])
  })

  it("may resign after its last zxid, and for a later epoch only", () => {
    expect(problems(resigns("zxid=0x1ffffffff: no zxid left"))).toEqual([])
    expect(problems(resigns("zxid=0x100000005: server 1 has promised epoch 2"))).toEqual([])
    expect(problems(resigns("zxid=0x100000005: server 1 has promised epoch 1"))).toEqual(needless)
  })
})

describe("a learner", () => {
  it("leaves a leader that stays only after a trouble of one of them, or of their link", () => {
    for (const trouble of [at(4500, 1), at(4500, 3), at(4500, 3, 1)]) expect(problems([looks(5000, 1)], trouble)).toEqual([])
    expect(problems([looks(5000, 1)], at(4500, 2), at(4500, 1, 2))).toEqual([expect.stringMatching(/server 1 leaves server 3 in epoch 1/)])
  })

  it("does not begin one election after the other while all servers are healthy", () => {
    const elections = [2000, 4000, 5000, 6000, 7000].map((atMs) => looks(atMs, 1))
    expect(problems(elections.slice(0, -1), at(1900, 1))).toEqual([])
    expect(problems(elections, at(1900, 1), at(5500, 2))).toEqual([])
    expect(problems(elections, at(1900, 1))).toEqual([expect.stringMatching(/server 1 begins 4 elections from 4.000 s on/)])
  })
})

describe("an observer that receives nothing", () => {
  const waitsFor = (peer: number): readonly string[] =>
    silenceProblems([
      ...start,
      line(1000, 4, `OBSERVING leader=${peer} round=1`),
      line(5000, 4, `the connection with server ${peer} has ended: received nothing for 4000 ms`),
    ])

  it("is reported if it waits for the leader", () => expect(waitsFor(3)).toEqual([expect.stringContaining("nothing from server 3")]))
  it("is not reported if it has taken a follower for the leader", () => expect(waitsFor(2)).toEqual([]))
})

it("a synchronization may end by a timeout only after a trouble that has lasted into it", () => {
  const log = [
    ...start,
    line(5000, 1, "FOLLOWING leader=3 round=2"),
    line(5010, 1, "the leader synchronizes this server by TRUNC"),
    line(9010, 3, "the connection with server 1 has ended: received nothing for 4000 ms"),
  ]
  expect(synchronizationProblems(log, [at(6000, 1, 3)])).toEqual([])
  expect(synchronizationProblems(log, [at(4999, 1), at(6000, 2)])).toEqual([expect.stringMatching(/^LinksStay: server 1 follows server 3/)])
})
