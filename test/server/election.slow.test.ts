/** Elections between servers in this process, with real ports. */
import { connect } from "node:net"
import { describe, expect, it, vi } from "vitest"
import type { ServerId } from "../../src/base/ensemble.ts"
import type { Zxid } from "../../src/base/zxid.ts"
import { askWord } from "../../src/server/administration/word-client.ts"
import { nodeSystem } from "../../src/server/system/system.ts"
import { contentOf } from "../../src/store/tree/content.ts"
import { declareNew } from "../apache/ensemble-files.ts"
import { ensemble } from "./running.ts"

const roleLines = (lines: readonly string[]): readonly string[] =>
  lines.filter((line) => /^INFO (LOOKING|FOLLOWING|LEADING|OBSERVING) /.test(line)).map((line) => line.replace(/: lost .*/, ""))

/** A learner logs the history of its leader, which may have written the new epoch by then, or have established it. */
const joinsFirstEpoch = (role: string): RegExp =>
  new RegExp(`^INFO ${role} leader=3 round=[12] peerEpoch=(0 zxid=0x0|1 zxid=0x0|1 zxid=0x100000000)$`)

/** True if a process listens on this port of the loopback interface. */
const listens = (port: number): Promise<boolean> =>
  new Promise((resolve) => {
    const socket = connect(port, "127.0.0.1")
    socket.once("connect", () => {
      socket.destroy()
      resolve(true)
    })
    socket.once("error", () => resolve(false))
  })

/** Server 3 starts first. Otherwise the other two could elect one of them before it runs. */
const leaderFirst: readonly ServerId[] = [3, 1, 2]

describe("three servers", () => {
  it("elect the one with the highest id if their histories are equal, and log each role in one line", async () => {
    const three = await ensemble({ participants: [1, 2, 3] })
    for (const id of leaderFirst) await three.start(id)
    await three.untilFollowing(3)
    for (const id of [1, 2, 3]) {
      const [looking, role, ...others] = roleLines(three.lines(id))
      expect(looking).toBe(`INFO LOOKING leader=${id} round=1 peerEpoch=0 zxid=0x0`)
      expect(role).toMatch(id === 3 ? /^INFO LEADING leader=3 round=1 peerEpoch=0 zxid=0x0$/ : joinsFirstEpoch("FOLLOWING"))
      expect(others).toEqual([])
      expect(three.lines(id).filter((line) => line.startsWith("WARN"))).toEqual([])
    }
  })

  it("elect another leader when the leader stops, which the old one follows after its restart", async () => {
    const three = await ensemble({ participants: [1, 2, 3] })
    for (const id of leaderFirst) await three.start(id)
    await three.untilFollowing(3)
    await three.running.get(3)?.stop()
    await three.untilFollowing(2)
    expect(three.lines(1).find((line) => line.includes("lost its leader"))).toMatch(
      /^INFO LOOKING leader=1 round=[23] peerEpoch=1 zxid=0x0: lost its leader: (the leader hands over to server 2|the other side closed the connection|connection failed: ECONNRESET)$/,
    )
    await three.start(3)
    await three.untilFollowing(2)
    expect(roleLines(three.lines(3)).at(-1)).toBe("INFO FOLLOWING leader=2 round=1 peerEpoch=2 zxid=0x200000000")
  })

  it("notice immediately that their leader stops, even if a client keeps its connection to the leader open", async () => {
    const three = await ensemble({ participants: [1, 2, 3], hasClientPorts: true })
    for (const id of leaderFirst) await three.start(id)
    await three.untilFollowing(3)
    const { host, port } = three.configs.get(3)?.settings.service.clientPort.plain ?? expect.fail("server 3 has a client port")
    const client = connect({ host, port, allowHalfOpen: true })
    // The leader has accepted the client when it answers a later connection.
    expect(await askWord("ruok", { host, port }, 10_000, nodeSystem)).toBe("imok")
    const lossOf = (id: ServerId): string | undefined => three.lines(id).find((line) => line.includes("lost its leader"))
    // With fake timers, the time limit for closing the client's connection is never reached.
    vi.useFakeTimers({ toFake: ["setTimeout"] })
    const leader = three.running.get(3) ?? expect.fail("server 3 runs")
    const stopped = leader.stop()
    // Only the trial of the successor gets its time.
    while (["none", "requested"].includes(leader.state().stop)) await vi.advanceTimersByTimeAsync(1)
    await three.until(() => [1, 2].every((id) => lossOf(id) !== undefined))
    vi.useRealTimers()
    for (const id of [1, 2])
      expect(lossOf(id)).toMatch(
        /lost its leader: (the leader hands over to server 2|the other side closed the connection|connection failed: ECONNRESET)$/,
      )
    client.destroy()
    await stopped
  })

  it("send a follower the transactions that it lacks from the log, if it lacks more than are in memory", async () => {
    const upTo = (last: number): readonly Zxid[] => Array.from({ length: last }, (_, index) => ({ epoch: 1, counter: index + 1 }))
    const past = (last: number) => ({ currentEpoch: 1, acceptedEpoch: 1, zxids: upTo(last) })
    const pasts = new Map([
      [1, past(1500)],
      [2, past(1500)],
      [3, past(900)],
    ])
    const three = await ensemble({ participants: [1, 2, 3], pasts })
    for (const id of [1, 2, 3]) await three.start(id)
    await three.untilFollowing(2)
    expect(three.lines(3)).toContain("INFO the leader synchronizes this server by DIFF")
    const digests = [2, 3].map((id) => contentOf((three.running.get(id) ?? expect.fail(`server ${id} runs`)).database.state().tree).digest)
    expect(digests[0]).toBe(digests[1])
  })

  it("elect the one with the newest history, to which the others synchronize", async () => {
    const upTo = (epoch: number, last: number): readonly Zxid[] =>
      Array.from({ length: last }, (_, index) => ({ epoch, counter: index + 1 }))
    const pasts = new Map([
      [1, { currentEpoch: 2, acceptedEpoch: 2, zxids: [...upTo(1, 2), ...upTo(2, 7)] }],
      [2, { currentEpoch: 2, acceptedEpoch: 3, zxids: [...upTo(1, 2), ...upTo(2, 6)] }],
      [3, { currentEpoch: 1, acceptedEpoch: 3, zxids: upTo(1, 9) }],
    ])
    const three = await ensemble({ participants: [1, 2, 3], pasts })
    // Server 1 starts first, for the same reason as in `leaderFirst`.
    for (const id of [1, 2, 3]) await three.start(id)
    await three.untilFollowing(1)
    expect(roleLines(three.lines(1)).at(-1)).toMatch(/^INFO LEADING leader=1 round=\d peerEpoch=2 zxid=0x200000007$/)
    // Server 2 lacks a transaction. Server 3 has uncommitted transactions of an older epoch.
    expect(three.lines(2)).toContain("INFO the leader synchronizes this server by DIFF")
    expect(three.lines(3)).toContain("INFO the leader synchronizes this server by SNAP")
    const contents = [1, 2, 3].map((id) => {
      const { state, database } = three.running.get(id) ?? expect.fail(`server ${id} runs`)
      expect(state().zab.currentEpoch).toBe(4)
      const { zxid, digest, nodes } = contentOf(database.state().tree)
      return { zxid, digest, nodes: nodes.length }
    })
    for (const content of contents) expect(content).toEqual({ zxid: { epoch: 2, counter: 7 }, digest: contents[0]?.digest, nodes: 4 + 9 })
  })

  it("look for a leader when the quorum is lost, and continue when one server returns", async () => {
    const three = await ensemble({ participants: [1, 2, 3] })
    for (const id of leaderFirst) await three.start(id)
    await three.untilFollowing(3)
    await three.running.get(1)?.stop()
    await three.until(() => three.lines(3).some((line) => line.startsWith("INFO the connection with server 1 has ended")))
    expect(three.running.get(3)?.state().election.state).toBe("LEADING")
    await three.running.get(2)?.stop()
    await three.until(() => three.running.get(3)?.state().election.state === "LOOKING")
    expect(three.lines(3).at(-1)).toBe(
      "INFO LOOKING leader=3 round=2 peerEpoch=1 zxid=0x0: lost its quorum: too few followers are connected",
    )
    await three.start(1)
    await three.untilFollowing(3)
    expect(three.running.get(1)?.state().zab.epoch).toBe(2)
  })

  it("free their ports when they stop", async () => {
    const three = await ensemble({ participants: [1, 2, 3] })
    for (const id of leaderFirst) await three.start(id)
    await three.untilFollowing(3)
    const ports = [...three.configs.values()].flatMap(({ own }) => [own.quorumPort, own.electionPort])
    expect(await Promise.all(ports.map(listens))).toEqual(ports.map(() => true))
    await Promise.all([...three.running.values()].map(({ stop }) => stop()))
    expect(await Promise.all(ports.map(listens))).toEqual(ports.map(() => false))
    for (const id of [1, 2, 3]) expect(three.lines(id).at(-1)).toBe("INFO stopped")
  })
})

describe("an ensemble", () => {
  it("of one server elects that server", async () => {
    const one = await ensemble({ participants: [7] })
    await one.start(7)
    await one.untilFollowing(7)
    expect(roleLines(one.lines(7))).toEqual([
      "INFO LOOKING leader=7 round=1 peerEpoch=0 zxid=0x0",
      "INFO LEADING leader=7 round=1 peerEpoch=0 zxid=0x0",
    ])
  })

  it("of five servers survives the loss of two leaders", async () => {
    const five = await ensemble({ participants: [1, 2, 3, 4, 5] })
    for (const id of [5, 4, 3, 2, 1]) await five.start(id)
    await five.untilFollowing(5)
    await five.running.get(5)?.stop()
    await five.untilFollowing(4)
    await five.running.get(4)?.stop()
    await five.untilFollowing(3)
    for (const id of [4, 5]) await five.start(id)
    await five.untilFollowing(3)
    expect(new Set(five.running.keys())).toEqual(new Set([1, 2, 3, 4, 5]))
  })

  it("with an observer does not count it for a quorum", async () => {
    const lines = ["observer.election.DelayMs=1"]
    const mixed = await ensemble({ participants: [1, 2, 3], observers: [4], lines })
    for (const id of [3, 4, 1, 2]) await mixed.start(id)
    await mixed.untilFollowing(3)
    expect(roleLines(mixed.lines(4))).toEqual([
      "INFO LOOKING leader=none round=1 peerEpoch=none zxid=none",
      expect.stringMatching(joinsFirstEpoch("OBSERVING")),
    ])
    await mixed.running.get(3)?.stop()
    await mixed.untilFollowing(2)
    await mixed.running.get(1)?.stop()
    await mixed.until(() => mixed.lines(2).some((line) => line.includes("lost its quorum: too few followers are connected")))
    expect(mixed.running.get(2)?.state().election.state).toBe("LOOKING")
  })

  it("with weights can be led by a single voter that outweighs the others", async () => {
    const lines = ["group.1=1:2:3", "weight.1=3", "weight.2=1", "weight.3=0"]
    const weighted = await ensemble({ participants: [1, 2, 3], lines })
    const followers: readonly ServerId[] = [2, 3]
    declareNew([weighted.configs.get(1)!.settings])
    await weighted.start(1)
    await weighted.untilFollowing(1)
    for (const id of followers) await weighted.start(id)
    await weighted.untilFollowing(1)
    for (const id of followers) await weighted.running.get(id)?.stop()
    await weighted.until(
      () =>
        weighted.running
          .get(1)
          ?.state()
          .zab.learners.every((learner) => learner === undefined) ?? false,
    )
    expect(weighted.running.get(1)?.state().election.state).toBe("LEADING")
  })
})
