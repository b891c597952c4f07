/** Conversations with server 2 of three, which may have lost its files. Server 1 leads epoch 3, or looks for a leader. */
import { describe, expect, it } from "vitest"
import { type Ensemble, ensembleOf, majority } from "../../../src/base/ensemble.ts"
import { uninitialized, zero, type Zxid } from "../../../src/base/zxid.ts"
import { answerWithinMs } from "../../../src/protocol/extensions/quick-election/quick-election.ts"
import type { Loss } from "../../../src/protocol/extensions/repair/state.ts"
import { shortageText } from "../../../src/protocol/extensions/repair/texts.ts"
import { viewOf } from "../../../src/protocol/server/facts.ts"
import { server } from "../../../src/protocol/server/server.ts"
import type { Input, Recovered, State } from "../../../src/protocol/server/state.ts"
import type { Notification } from "../../../src/protocol/zookeeper/election/notification.ts"
import { says, settingsOf, three } from "../zookeeper/election/conversation.ts"
import { at, logged, received, run, type Run, tags } from "./leading.ts"
import { lost, roleSettings } from "./role-settings.ts"

const empty: Recovered = { currentEpoch: 0, acceptedEpoch: 0, lastZxid: zero, base: zero, window: [] }

const started = (loss: Loss | undefined, files = empty, ensemble: Ensemble = three): State => {
  const zab = { ensemble, configuration: "", self: 2, windowSize: 5, lastCounter: 0xffff_ffff, lastEpoch: 0x7fff_ffff }
  const role = { ...roleSettings, readOnlyAfterMs: 1 }
  return server.start({ election: settingsOf(2, ensemble), zab, role }, { ...files, loss }).state
}

const hears = (from: number, notification: Notification): Input => ({
  _tag: "Notified",
  notification: { _tag: "Received", from, notification },
})
const looks = (from: number, peerEpoch: number, zxid: Zxid, round = 9): readonly Input[] => [
  { _tag: "PeerConnected", peer: from },
  hears(from, says("LOOKING", { leader: from, peerEpoch, zxid }, round)),
]
const follow = (leader: number, peerEpoch: number): readonly Input[] =>
  [1, 3].map((from) => hears(from, says(from === leader ? "LEADING" : "FOLLOWING", { leader, peerEpoch, zxid: at(2, 7) }, 1)))

const timerEnded: Input = { _tag: "TimerEnded" }
const poll: Input = { _tag: "TimePassed", timer: "repair" }
const cleared: Input = { _tag: "LossCleared" }
const leaderInfo = (epoch: number): Input => received(1, { _tag: "LEADERINFO", epoch, protocolVersion: 0x1_0000 })
const proposal = (counter: number): Input => received(1, { _tag: "PROPOSAL", txn: { zxid: at(3, counter), payload: counter } })
const commit = (counter: number): Input => received(1, { _tag: "COMMIT", zxid: at(3, counter) })
const ping = (counter: number): Input => received(1, { _tag: "PING", zxid: at(3, counter) })
const promises = (epoch: number): readonly Input[] => [leaderInfo(epoch), { _tag: "AcceptedEpochWritten", epoch }]

/** The synchronization with transaction 4 in the snapshot. */
const synchronization = (...outstanding: readonly Input[]): readonly Input[] => [
  ...follow(1, 3),
  ...promises(3),
  received(1, { _tag: "SNAP", zxid: at(3, 4), content: [] }),
  ...outstanding,
  received(1, { _tag: "NEWLEADER", epoch: 3, config: "" }),
  { _tag: "SnapshotInstalled", zxid: at(3, 4) },
  ...(outstanding.length === 0 ? [] : [logged(at(3, 5))]),
  { _tag: "CurrentEpochWritten", epoch: 3 },
  received(1, { _tag: "UPTODATE" }),
]

const votesIn = ({ outputs }: Run) =>
  outputs.flatMap((output) => (output._tag === "Election" && output.output._tag === "Send" ? [output.output.notification] : []))
const acksIn = ({ outputs }: Run): readonly number[] =>
  outputs.flatMap((one) => {
    const packet = one._tag === "Zab" && one.output._tag === "Send" ? one.output.packet : undefined
    return packet?._tag === "ACK" && packet.zxid.counter > 0 ? [packet.zxid.counter] : []
  })
const repeated = (count: number, ...inputs: readonly Input[]): readonly Input[] => Array.from({ length: count }, () => inputs).flat()

describe("a server that may be new", () => {
  it("elects a leader with another one of its kind, and is intact before its first promise", () => {
    const elected = run(started("possible"), ...looks(1, 0, at(0, 5)), timerEnded)
    expect(elected.state.election).toMatchObject({ state: "FOLLOWING", vote: { leader: 1 } })
    const promised = run(elected.state, leaderInfo(1))
    expect(tags(promised)).toEqual(["Repair", "Do"])
    expect(promised.state.repair).toBeUndefined()
  })

  it("votes with epoch 0 for restored data, so that other restored servers do not take it for an intact one", () => {
    const restored = started("possible", { ...empty, currentEpoch: 5, acceptedEpoch: 5, lastZxid: at(5, 2) })
    expect(restored.election.vote).toEqual({ leader: 2, peerEpoch: 0, zxid: at(5, 2) })
  })

  it.each([
    ["has a history", 1, at(1, 3)],
    ["has damaged files", -1, uninitialized],
  ])("supports nobody once a member %s", (_, peerEpoch, zxid) => {
    const heard = run(started("possible"), ...looks(3, peerEpoch, zxid), timerEnded, poll)
    expect(heard.state.election.state).toBe("LOOKING")
    expect(new Set(votesIn(heard).map((vote) => vote.zxid))).toEqual(new Set([uninitialized]))
  })

  it("begins its repair also in a role that old votes have given it", () => {
    const elected = (leader: number): State => {
      const founded = [1, 3].map((from) => hears(from, says("LOOKING", { leader, peerEpoch: 0, zxid: zero }, 1)))
      return run(started("possible"), ...founded, timerEnded).state
    }
    const following = run(elected(3), ...follow(3, 1), received(3, { _tag: "LEADERINFO", epoch: 1, protocolVersion: 0x1_0000 }))
    expect([following.state.zab.epoch, following.state.repair?._tag]).toEqual([1, "UnderRepair"])
    expect(elected(2).zab.role).toBe("LEADING")
    const resigned = run(elected(2), ...looks(3, 1, at(1, 3)))
    expect([resigned.state.zab.role, resigned.state.repair?._tag]).toEqual(["LOOKING", "UnderRepair"])
  })

  it("ignores the history of a stranger", () => {
    expect(run(started("possible"), ...looks(9, 1, at(1, 3))).state.repair?._tag).toBe("Unproven")
  })
})

describe("an intact server that looks for a leader", () => {
  const polls = (round: number): readonly Input[] => looks(3, 0, uninitialized, round)
  const intact = started(undefined, { ...empty, currentEpoch: 1, acceptedEpoch: 1, lastZxid: at(1, 3) })
  const timersIn = ({ outputs }: Run): readonly number[] =>
    outputs.flatMap((one) => (one._tag === "Election" && one.output._tag === "SetTimer" ? [one.output.afterMs] : []))

  it.each([
    ["sends its vote again", looks(1, 1, at(1, 2), 9)],
    ["ends the election", looks(1, 1, at(1, 4), 9)],
  ])("%s in time, however often a server under repair polls", (_, heard) => {
    expect(timersIn(run(run(intact, ...heard).state, ...polls(1)))).toEqual([])
  })

  it("answers a poll in its own round soon", () => {
    expect(timersIn(run(intact, ...polls(1)))).toEqual([answerWithinMs])
  })
})

describe("a server under repair", () => {
  it("does not lead, although the others still follow its former process", () => {
    expect(run(started("certain"), ...follow(2, 3), timerEnded).state.zab.role).toBe("LOOKING")
  })

  it("does not lead, although its own weight is a quorum", () => {
    const heavy = ensembleOf([1, 2, 3].map((id) => ({ id, role: "participant", weight: id === 2 ? 5 : 1, group: 0 })))
    const waited = run(started("certain", empty, heavy), timerEnded, poll, timerEnded)
    expect(waited.state.zab.role).toBe("LOOKING")
    expect(votesIn(waited)).toHaveLength(2)
  })

  it("serves no read-only clients", () => {
    const readOnly: Input = { _tag: "TimePassed", timer: "readOnly" }
    expect(tags(run(started("certain"), readOnly))).toEqual([])
    expect(tags(run(started("possible"), readOnly, ...looks(3, 1, at(1, 3)))).slice(0, 2)).toEqual(["Serve", "StopServing"])
  })

  it("promises nothing to a leader whose epoch is not established", () => {
    const refused = run(run(started("certain"), ...follow(1, 2)).state, leaderInfo(3))
    expect(tags(refused)).not.toContain("Do")
    expect(refused.state.zab.role).toBe("LOOKING")
  })

  it("asks for a transaction, and again at each PING until one is proposed", () => {
    const synchronized = run(started("possible"), ...synchronization())
    expect(tags(synchronized).at(-1)).toBe("RequestTransaction")
    expect(tags(run(synchronized.state, ping(4)))).toContain("RequestTransaction")
    expect(tags(run(synchronized.state, proposal(5), ping(5)))).not.toContain("RequestTransaction")
  })

  it("acknowledges and serves only after a transaction is committed that was proposed after it had connected", () => {
    const old = run(started("possible"), ...synchronization(proposal(5)), commit(5), proposal(6), logged(at(3, 6)))
    expect(acksIn(old)).toEqual([])
    expect(tags(old).filter((tag) => tag === "Serve" || tag === "Repair")).toEqual([])
    const fresh = run(old.state, commit(6))
    expect(tags(fresh)).toEqual(["Deliver", "Repair"])
    const returned = run(fresh.state, cleared)
    expect([acksIn(returned), tags(returned).at(-1)]).toEqual([[5, 6], "Serve"])
    expect(returned.lines).toEqual(["has the leader's data, and counts for quorums"])
  })

  it("begins again with the next leader if it loses this one too early", () => {
    const left = run(started("possible"), ...synchronization(), proposal(5), logged(at(3, 5)), lost(1))
    expect(left.state.repair).toMatchObject({ _tag: "UnderRepair", freshAfter: undefined, withheld: [] })
    expect(left.state.election.vote.zxid).toEqual(uninitialized)
  })

  it("votes with its new history if it loses the leader while the disk clears the loss", () => {
    const left = run(started("possible"), ...synchronization(), proposal(5), logged(at(3, 5)), commit(5), lost(1), cleared)
    expect(left.state.election.vote).toEqual({ leader: 2, peerEpoch: 3, zxid: at(3, 5) })
    expect(tags(left)).not.toContain("Serve")
  })

  it("serves at once as an observer, and takes only a transaction after the leader's PING as fresh", () => {
    const inform = (counter: number): Input => received(1, { _tag: "INFORM", txn: { zxid: at(3, counter), payload: counter } })
    const observing = run(started("possible", empty, majority([1, 3], [2])), ...synchronization(), inform(5), ping(6), inform(6))
    expect(tags(observing).filter((tag) => /Serve|Repair|Request/.test(tag))).toEqual(["Serve"])
    expect(tags(run(observing.state, inform(7)))).toContain("Repair")
  })
})

describe("too few intact servers", () => {
  const voters = majority([1, 2, 3])
  const waiting = run(started("possible", empty, voters), ...looks(3, 1, at(1, 3)), ...repeated(9, poll))

  it("are explained by the server under repair, and by the intact one", () => {
    expect(tags(waiting)).toContain("AwaitIntact")
    expect(shortageText(viewOf(waiting.state))).toBe(
      "too few intact servers exist for a quorum: server 2 is under repair, and server 1 is missing; without it, the writes after " +
        "0x100000003, the last one of server 3, may be lost; start server 1, or accept this with `zkServer.sh continue` on server 2",
    )
    const intact = run(started(undefined, { ...empty, currentEpoch: 1, lastZxid: at(1, 3) }, voters), ...looks(3, 0, uninitialized))
    expect(shortageText(viewOf(intact.state))).toMatch(/server 3 is under repair, and server 1 is missing/)
    expect(shortageText(viewOf(run(waiting.state, ...looks(1, 1, at(1, 9))).state))).toBeUndefined()
  })

  it("continue on request, in an epoch that the missing server cannot have used", () => {
    const asked = run(waiting.state, { _tag: "ContinueRequested" })
    expect(asked.outputs).toMatchObject([{ output: { task: { _tag: "WriteAcceptedEpoch", epoch: 1001 } } }, { _tag: "Repair" }])
    const voting = run(asked.state, { _tag: "AcceptedEpochWritten", epoch: 1001 }, cleared, ...looks(3, 1, at(1, 3)), timerEnded)
    expect(voting.state.zab).toMatchObject({ role: "FOLLOWING", leader: 3, acceptedEpoch: 1001 })
  })

  it("do not continue on a request that comes after the missing server", () => {
    expect(run(run(waiting.state, ...looks(1, 1, at(1, 9))).state, { _tag: "ContinueRequested" }).outputs).toEqual([])
  })

  describe("with nobody missing", () => {
    const polls = (peerEpoch: number) => repeated(3, ...looks(1, peerEpoch, uninitialized), poll)

    it("continue by themselves, but only with the best history", () => {
      const voting = run(waiting.state, ...polls(0)).state
      expect(run(voting, ...looks(3, 1, at(1, 3)), timerEnded).state.zab).toMatchObject({ role: "FOLLOWING", leader: 3 })
      const emptyOnes = run(voting, hears(1, says("LOOKING", voting.election.vote, voting.election.clock)), timerEnded)
      expect(emptyOnes.state).toMatchObject({ zab: { role: "LOOKING" }, repair: { _tag: "UnderRepair" } })
    })

    it("ask no operator meanwhile", () => {
      expect(tags(run(waiting.state, ...polls(0)))).not.toContain("AwaitIntact")
    })

    it("wait for the operator if files are damaged", () => {
      expect(shortageText(viewOf(run(waiting.state, ...polls(-1)).state))).toMatch(/servers 1, 2 are under repair; without the lost files/)
    })

    it("do not trust a single notification, which can be older than its sender's return", () => {
      expect(run(waiting.state, ...looks(1, 0, uninitialized), ...repeated(9, poll)).state.repair?._tag).toBe("UnderRepair")
    })

    it("do not trust one that has arrived before their own repair began, either", () => {
      const { state } = run(started("possible"), ...looks(1, 0, uninitialized), ...looks(3, 1, at(1, 3)), ...repeated(3, poll))
      expect(state.repair?._tag).toBe("UnderRepair")
    })
  })
})

describe("an intact server", () => {
  const files = { ...empty, currentEpoch: 2, acceptedEpoch: 2, lastZxid: at(2, 9) }
  const savesBefore = (state: State, epoch: number, zxid: Zxid): boolean => {
    const following = run(state, ...follow(1, epoch), ...promises(epoch))
    return tags(run(following.state, received(1, { _tag: "TRUNC", zxid }))).join() === "Repair,Do"
  }

  it("saves its tree for a leader that has skipped epochs", () => {
    expect([3, 1003].map((epoch) => savesBefore(started(undefined, files), epoch, at(2, 7)))).toEqual([false, true])
  })

  it("saves its tree before it removes a transaction that it has seen committed", () => {
    const { state } = run(started(undefined, files), ...synchronization(), proposal(5), proposal(6), commit(5))
    const left = run(state, logged(at(3, 5), at(3, 6)), lost(1)).state
    expect([4, 5].map((counter) => savesBefore(left, 4, at(3, counter)))).toEqual([true, false])
  })
})
