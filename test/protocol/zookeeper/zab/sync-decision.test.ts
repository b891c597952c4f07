/** The leader's decision between DIFF, TRUNC and SNAP, compared with the specification for every leader and learner of a small model. */
import { beforeAll, describe, expect, it } from "vitest"
import type { Oracle } from "../../../../packages/tla/src/index.ts"
import * as Zxid from "../../../../src/base/zxid.ts"
import type { Txn } from "../../../../src/protocol/zookeeper/zab/packet.ts"
import { decide, isBeforeWindow, type LeaderHistory, withOlder } from "../../../../src/protocol/zookeeper/zab/sync-decision.ts"
import { above, lastZxidOf } from "../../../../src/protocol/zookeeper/zab/state.ts"
import { abstraction, plainPacket } from "../../../../properties/worlds/zab/world/abstraction.ts"
import { protocol, type Server, type World } from "../../../../properties/worlds/zab/world/world.ts"
import { boundNamed, firstWorld } from "../../../../properties/worlds/zab/explorer/bounds.ts"
import { specificationOf } from "../../../../properties/worlds/zab/checks/specification.ts"

const zxid = (epoch: number, counter: number): Zxid.Zxid => ({ epoch, counter })
const txn = (epoch: number, counter: number): Txn => ({ zxid: zxid(epoch, counter), payload: 1 })

/** A leader with these commits. The last `queued` ones are not applied yet, and the first `forgotten` ones are not among its recent commits. */
const leaderWith = (history: readonly Txn[], forgotten = 0, queued = 0): LeaderHistory => ({
  window: history.slice(forgotten),
  commitQueue: queued === 0 ? [] : history.slice(-queued),
  processed: lastZxidOf(queued === 0 ? history : history.slice(0, -queued)),
})

const [a1, a2, a3, b1, b2] = [txn(1, 1), txn(1, 2), txn(1, 3), txn(2, 1), txn(2, 2)]
const history = [a1, a2, a3, b1, b2]
const whole = leaderWith(history)
/** A leader without the first two of its commits. */
const recent = leaderWith(history, 2)
const empty = leaderWith(history, history.length)

describe("the synchronization of a learner", () => {
  it.each<[string, LeaderHistory, Zxid.Zxid, string]>([
    ["equal to the last", whole, zxid(2, 2), "DIFF 2.2"],
    ["equal to the last, without recent commits", empty, zxid(2, 2), "DIFF 2.2"],
    ["zero, like the leader's", leaderWith([]), Zxid.zero, "DIFF 0.0"],
    ["one above the last", whole, zxid(2, 3), "TRUNC 2.2"],
    ["of a later epoch than the last", whole, zxid(3, 1), "TRUNC 2.2"],
    ["above the last, without recent commits", empty, zxid(2, 3), "TRUNC 2.2"],
    ["above that of an empty leader", leaderWith([]), zxid(1, 1), "TRUNC 0.0"],
    ["a marker above the last", whole, zxid(3, 0), "SNAP 2.2"],
    ["one below the last", whole, zxid(2, 1), "DIFF 2.2 2.2"],
    ["the first of the recent commits", whole, zxid(1, 1), "DIFF 2.2 1.2 1.3 2.1 2.2"],
    ["the first of the recent commits, after older ones", recent, zxid(1, 3), "DIFF 2.2 2.1 2.2"],
    ["one below the recent commits", recent, zxid(1, 2), "SNAP 2.2"],
    ["zero, below the recent commits", whole, Zxid.zero, "SNAP 2.2"],
    ["below the last, without recent commits", empty, zxid(1, 3), "SNAP 2.2"],
    ["the marker of an epoch among the recent commits", whole, zxid(2, 0), "DIFF 2.2 2.1 2.2"],
    ["between two commits of one epoch", leaderWith([a1, a3]), zxid(1, 2), "TRUNC 1.1 1.3"],
    ["between two epochs", whole, zxid(1, 4), "SNAP 2.2"],
    ["between two epochs, in the later one", leaderWith([a1, b2]), zxid(2, 1), "TRUNC 1.1 2.2"],
    ["of an epoch between those of the leader", leaderWith([a1, txn(3, 1)]), zxid(2, 1), "SNAP 3.1"],
    ["below a commit that is not applied", leaderWith(history, 0, 1), zxid(2, 1), "DIFF 2.2 2.2"],
    ["equal to a commit that is not applied", leaderWith(history, 0, 1), zxid(2, 2), "DIFF 2.2"],
    ["between the last applied and the last commit, without recent commits", leaderWith(history, 5, 1), zxid(1, 1), "SNAP 2.1 2.2"],
  ])("is correct if the learner's last zxid is %s", (_, leaders, peer, expected) => {
    const { header, zxid: label, txns } = decide(leaders, peer)
    const text = [`${header} ${label.epoch}.${label.counter}`, ...txns.map((one) => `${one.zxid.epoch}.${one.zxid.counter}`)].join(" ")
    expect(text).toBe(expected)
  })

  it("is that of a longer window if older transactions were read from the log", () => {
    expect([zxid(1, 2), zxid(2, 1), zxid(2, 2), Zxid.zero].map((peer) => isBeforeWindow(recent, peer))).toEqual([true, false, false, false])
    expect(withOlder(recent, history)).toEqual(history)
    expect(withOlder(recent, [a2])).toEqual([a2, a3, b1, b2])
    expect(withOlder(empty, [a3, b1, b2, txn(2, 3)])).toEqual([a3, b1, b2])
    // One transaction is missing in between.
    expect(withOlder(recent, [a1])).toEqual(recent.window)
    expect(withOlder(empty, [a3, b1])).toEqual([])
  })

  it("always leads to the leader's history", () => {
    const zxids = [1, 2, 3].flatMap((epoch) => [0, 1, 2, 3].map((counter) => zxid(epoch, counter)))
    for (const leaders of [whole, recent, empty])
      for (const peer of [Zxid.zero, ...zxids]) {
        const { header, zxid: label, txns } = decide(leaders, peer)
        // The learner has the leader's history up to its zxid, and a transaction with that zxid if the leader does not have it.
        const shared = history.filter((one) => Zxid.compare(one.zxid, peer) <= 0)
        const base = header === "DIFF" ? shared : header === "TRUNC" ? history.filter((one) => Zxid.compare(one.zxid, label) <= 0) : history
        const after = [...base, ...above(txns, lastZxidOf(base))]
        expect(after, `${header} to ${Zxid.format(peer)}`).toEqual(history)
      }
  })
})

describe("the decision of the specification", () => {
  let oracle: Oracle
  const first = firstWorld({ ...boundNamed("sync"), servers: 3, commitThread: true }, protocol)
  beforeAll(async () => {
    ;({ oracle } = await specificationOf(first, []))
  })

  /** A state in which the first server leads with this history, and has received this zxid from the second one. */
  const worldWith = (leaders: LeaderHistory, tree: readonly Txn[], peer: Zxid.Zxid): World => {
    const [server, learner, third] = first.servers
    if (server?.peer === undefined || learner?.peer === undefined || third === undefined) throw new Error("there are three servers")
    const log = [...tree, ...leaders.commitQueue]
    const leading: Server = {
      disk: { accepted: 3, current: 3, snap: [], log, flushed: log.length },
      tree,
      todo: [],
      peer: {
        ...server.peer,
        ...leaders,
        role: "LEADING",
        phase: "BROADCAST",
        epoch: 3,
        acceptedEpoch: 3,
        currentEpoch: 3,
        lastLogged: lastZxidOf(log),
        learners: [undefined, { progress: "INFO", told: zxid(1, 0) }, undefined],
      },
    }
    const following: Server = {
      ...learner,
      disk: { ...learner.disk, accepted: 3 },
      peer: { ...learner.peer, role: "FOLLOWING", phase: "DISCOVERY", leader: 1, epoch: 3, acceptedEpoch: 3 },
    }
    const channels = first.channels.with(first.stage.count, [{ _tag: "ACKEPOCH", epoch: 1, lastZxid: peer }])
    return { ...first, servers: [leading, following, third], channels }
  }

  it("is equal for every leader and learner", () => {
    const zxids = [Zxid.zero, ...[1, 2, 3].flatMap((epoch) => [0, 1, 2, 3].map((counter) => zxid(epoch, counter)))]
    const histories = [[], [a1], [a1, a2, b1], [a1, b1, b2], [b1], history, [a1, a3, b2]]
    let compared = 0
    for (const known of histories)
      for (let forgotten = 0; forgotten <= known.length; forgotten++)
        for (let queued = 0; queued <= Math.min(known.length, 2); queued++)
          for (const peer of zxids) {
            const leaders = leaderWith(known, forgotten, queued)
            const tree = known.slice(0, known.length - queued)
            const world = worldWith(leaders, tree, peer)
            const next = oracle.successors(oracle.state(abstraction(world))).find(({ action }) => action === "HearAckEpoch")
            if (next === undefined) throw new Error("the spec takes ACKEPOCH")
            const channel = oracle.plain(next.state)["channel"] as readonly (readonly unknown[][])[]
            const { header, zxid: label, txns } = decide(leaders, peer)
            const opening =
              header === "SNAP" ? ({ _tag: "SNAP", zxid: label, content: tree } as const) : ({ _tag: header, zxid: label } as const)
            const expected = [
              plainPacket(opening),
              ...txns.flatMap((one) => [plainPacket({ _tag: "PROPOSAL", txn: one }), plainPacket({ _tag: "COMMIT", zxid: one.zxid })]),
              plainPacket({ _tag: "NEWLEADER", epoch: 3, config: "" }),
            ]
            expect(channel[0]?.[1], `${JSON.stringify(leaders)} ${Zxid.format(peer)}`).toEqual(expected)
            compared += 1
          }
    expect(compared).toBeGreaterThan(700)
  })
})
