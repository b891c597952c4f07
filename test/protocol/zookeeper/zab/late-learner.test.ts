/**
 * Apache's followers can acknowledge NEWLEADER before they have applied the transactions of a DIFF. A leader protects these transactions until
 * its epoch is established.
 */
import { expect, it } from "vitest"
import { diagnose } from "../../../../properties/traces/diagnosis.ts"
import { checkEmbedded } from "../../../../properties/traces/embedded.ts"
import { openServerTrace } from "../../../../properties/traces/zab/server-trace.ts"
import { majority, type ServerId } from "../../../../src/base/ensemble.ts"
import { format, zero, type Zxid } from "../../../../src/base/zxid.ts"
import { zabEvent, zabHeader, zabStart } from "../../../../src/protocol/trace/zab-steps.ts"
import { type LearnerPacket, learnerVersion, protocolVersion } from "../../../../src/protocol/zookeeper/zab/packet.ts"
import { initial, type Input, type Output } from "../../../../src/protocol/zookeeper/zab/state.ts"
import { rules } from "../../../../src/protocol/zookeeper/zab/rules.ts"
import { createZab } from "../../../../src/protocol/server/server.ts"

const zab = createZab(rules)

const ensemble = majority([1, 2, 3], [4])
const zxid = (epoch: number, counter: number): Zxid => ({ epoch, counter })
const last = zxid(1, 3)
const txns = [1, 2, 3].map((counter) => ({ zxid: zxid(1, counter), payload: counter }))

const shown = (output: Output): readonly [ServerId, string][] => {
  if (output._tag === "SendSnapshot") return [[output.to, `SNAP ${format(output.zxid)}`]]
  if (output._tag !== "Send") return []
  const { packet } = output
  const about = "txn" in packet ? packet.txn.zxid : "zxid" in packet ? packet.zxid : undefined
  return [[output.to, about === undefined ? packet._tag : `${packet._tag} ${format(about)}`]]
}

/** Server 3 begins to lead, with a history of three transactions. Returns the packets that each input causes, and the server's trace. */
const leader = () => {
  const recovered = { acceptedEpoch: 1, currentEpoch: 1, lastZxid: last, base: zero, window: txns }
  const settings = { ensemble, self: 3, configuration: "", windowSize: 5, lastCounter: 0xffff_ffff, lastEpoch: 0x7fff_ffff }
  const trace: object[] = [zabHeader(3), zabStart(3, ensemble, recovered)]
  let state = initial(settings, recovered)
  const after = (input: Input): Readonly<Record<string, readonly string[]>> => {
    const result = zab(state, input)
    const event = zabEvent(state, input, result)
    if (event !== undefined) trace.push(event)
    state = result.state
    const packets: Record<string, string[]> = {}
    for (const [to, text] of result.outputs.flatMap(shown)) (packets[to] ??= []).push(text)
    return packets
  }
  const hears = (from: ServerId, packet: LearnerPacket) => after({ _tag: "Received", from, packet })
  const introduces = (id: ServerId, version: number): void => {
    after({ _tag: "LearnerConnected", learner: id })
    const type = id === 4 ? "OBSERVERINFO" : "FOLLOWERINFO"
    hears(id, { _tag: type, acceptedEpoch: 1, serverId: id, protocolVersion: version, configVersion: zero })
  }
  const promises = (id: ServerId) => hears(id, { _tag: "ACKEPOCH", epoch: 1, lastZxid: zxid(1, 1) })
  const adopts = (id: ServerId) => hears(id, { _tag: "ACK", zxid: zxid(2, 0) })
  after({ _tag: "Lead" })
  return { trace, after, introduces, promises, adopts }
}

const traceOf = (lines: readonly string[]) => openServerTrace("server.ndjson", new TextEncoder().encode(`${lines.join("\n")}\n`))

const missing = ["PROPOSAL 0x100000002", "COMMIT 0x100000002", "PROPOSAL 0x100000003", "COMMIT 0x100000003"]
const diff = ["DIFF 0x100000003", ...missing, "NEWLEADER"]

it("a leader sends its tree to a late learner, then the missing transactions for its log, and commits them with the epoch", async () => {
  const { trace, after, introduces, promises, adopts } = leader()
  introduces(1, protocolVersion)
  introduces(2, learnerVersion)
  introduces(4, protocolVersion)
  after({ _tag: "AcceptedEpochWritten", epoch: 2 })
  promises(1)
  promises(2)
  promises(4)
  expect(after({ _tag: "CurrentEpochWritten", epoch: 2 })).toEqual({
    1: ["SNAP 0x100000003", "PROPOSAL 0x100000002", "PROPOSAL 0x100000003", "NEWLEADER"],
    2: diff,
    4: diff,
  })
  expect(adopts(1)).toEqual({ 1: ["UPTODATE", "COMMIT 0x100000002", "COMMIT 0x100000003"] })
  const lines = trace.map((event) => JSON.stringify(event))
  expect(await checkEmbedded(traceOf(lines))).toMatchObject({ _tag: "Allowed" })
  const changed = traceOf([...lines.slice(0, -1), (lines.at(-1) ?? "").replace('"0x100000002"', '"0x100000003"')])
  const outcome = await checkEmbedded(changed)
  if (outcome._tag !== "Rejected") expect.fail("a wrong COMMIT is allowed")
  const diagnosis = await diagnose(changed, outcome.event, outcome.states)
  expect(diagnosis?.allowed[0]).toMatchObject({ action: "HearNewLeaderAck", differences: [{ field: "sent.1" }] })
})

it("a late learner gets a DIFF once the epoch is established, because a quorum then has the transactions in this epoch", () => {
  const { after, introduces, promises, adopts } = leader()
  introduces(2, learnerVersion)
  after({ _tag: "AcceptedEpochWritten", epoch: 2 })
  promises(2)
  after({ _tag: "CurrentEpochWritten", epoch: 2 })
  expect(adopts(2)).toEqual({ 2: ["UPTODATE"] })
  introduces(1, protocolVersion)
  expect(promises(1)).toEqual({ 1: diff })
})

it("a late learner that is slower than the quorum gets the commits of the repeated transactions as well", () => {
  const { after, introduces, promises, adopts } = leader()
  introduces(1, protocolVersion)
  introduces(2, learnerVersion)
  after({ _tag: "AcceptedEpochWritten", epoch: 2 })
  promises(1)
  promises(2)
  after({ _tag: "CurrentEpochWritten", epoch: 2 })
  expect(adopts(2)).toEqual({ 1: ["COMMIT 0x100000002", "COMMIT 0x100000003"], 2: ["UPTODATE"] })
  expect(adopts(1)).toEqual({ 1: ["UPTODATE"] })
})
