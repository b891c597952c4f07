/** Both traces of server 2 of three, which loses its files. Server 1 leads epoch 3. */
import { describe, expect, it } from "vitest"
import { majority } from "../../src/base/ensemble.ts"
import { checkEmbedded } from "../../properties/traces/embedded.ts"
import { Recording, tracedProcess } from "../../properties/worlds/machine/recorder.ts"
import { wrongStepIn } from "../../properties/worlds/zab/checks/recorded-core.ts"
import { openServerTrace } from "../../properties/traces/zab/server-trace.ts"
import { uninitialized, zero, type Zxid } from "../../src/base/zxid.ts"
import { type RepairRules, repairRules } from "../../src/protocol/extensions/repair/state.ts"
import { rules } from "../../src/protocol/server/rules.ts"
import { createServer, createZab } from "../../src/protocol/server/server.ts"
import type { Input, Recovered } from "../../src/protocol/server/state.ts"
import type { Notification } from "../../src/protocol/zookeeper/election/notification.ts"
import { linesIn, type Traces } from "../properties/worlds/machine/recorded.ts"
import { says, settingsOf } from "../protocol/zookeeper/election/conversation.ts"
import { at, logged, received } from "../protocol/server/leading.ts"
import { lost, roleSettings } from "../protocol/server/role-settings.ts"
import { check, type Loose, textOf } from "./traces.ts"

const empty: Recovered = { currentEpoch: 0, acceptedEpoch: 0, lastZxid: zero, base: zero, window: [] }
const complete: Recovered = { ...empty, currentEpoch: 3, acceptedEpoch: 3, lastZxid: at(3, 4) }
const returned: Recovered = { ...complete, lastZxid: at(3, 5), base: at(3, 4) }
const possible: Recovered = { ...empty, loss: "possible" }
const certain: Recovered = { ...empty, loss: "certain" }

/** A process: its files at the start, and its inputs. */
type Life = readonly [Recovered, ...Input[]]

const tracesOf = (lives: readonly Life[], repair: Partial<RepairRules> = {}): Traces => {
  const traces = { election: new Recording(), zab: new Recording() }
  const own = { ...rules, repair: { ...repairRules, ...repair } }
  const ensemble = majority([1, 2, 3])
  const zab = { ensemble, configuration: "", self: 2, windowSize: 5, lastCounter: 99, lastEpoch: 2000 }
  const settings = { election: settingsOf(2, ensemble), zab, role: roleSettings }
  for (const [files, ...inputs] of lives) {
    const server = tracedProcess(traces, settings, files, (around) => createServer(own, around(createZab(own.zab))))
    let { state } = server.start(settings, files)
    for (const input of inputs) ({ state } = server.step(state, input))
  }
  return linesIn(traces)
}

/** The objections to the traces: the rejected actions, and the broken rule of the proved modules. */
const objectionsTo = async ({ election, zab }: Traces): Promise<readonly string[]> => {
  const trace = openServerTrace("zab.ndjson", new TextEncoder().encode(textOf(zab)))
  const outcomes = { election: await check(textOf(election)), zab: await checkEmbedded(trace) }
  const wrong = wrongStepIn(trace.events())
  return [
    ...Object.entries(outcomes).flatMap(([name, one]) => (one._tag === "Allowed" ? [] : `${name} ${one.event.record["action"] as string}`)),
    ...(wrong === undefined ? [] : [`${zab[wrong.line - 1]?.["action"] as string} ${wrong.rule}`]),
  ]
}

const hears = (from: number, notification: Notification): Input => ({
  _tag: "Notified",
  notification: { _tag: "Received", from, notification },
})
const looks = (from: number, peerEpoch: number, zxid: Zxid, round = 9): readonly Input[] => [
  { _tag: "PeerConnected", peer: from },
  hears(from, says("LOOKING", { leader: from, peerEpoch, zxid }, round)),
]
const follows = [1, 3].map((from) => hears(from, says(from === 1 ? "LEADING" : "FOLLOWING", { leader: 1, peerEpoch: 3, zxid: zero }, 1)))
const promises = (epoch: number): readonly Input[] => [
  received(1, { _tag: "LEADERINFO", epoch, protocolVersion: 0x1_0000 }),
  { _tag: "AcceptedEpochWritten", epoch },
]
const synchronizes: readonly Input[] = [
  ...follows,
  ...promises(3),
  received(1, { _tag: "SNAP", zxid: at(3, 4), content: [] }),
  received(1, { _tag: "NEWLEADER", epoch: 3, config: "" }),
  { _tag: "SnapshotInstalled", zxid: at(3, 4) },
  { _tag: "CurrentEpochWritten", epoch: 3 },
  received(1, { _tag: "UPTODATE" }),
]
const logsFresh = [received(1, { _tag: "PROPOSAL", txn: { zxid: at(3, 5), payload: 0 } }), logged(at(3, 5))]
const commitsFresh = [...synchronizes, ...logsFresh, received(1, { _tag: "COMMIT", zxid: at(3, 5) })]
const cleared: Input = { _tag: "LossCleared" }
const poll: Input = { _tag: "TimePassed", timer: "repair" }
const repaired: readonly Life[] = [[complete], [possible, ...commitsFresh, cleared]]
const nobodyMissing = Array.from({ length: 3 }, () => [...looks(1, 3, at(3, 4)), ...looks(3, 0, uninitialized), poll]).flat()
const continues: readonly Input[] = [...looks(1, 3, at(3, 4)), { _tag: "ContinueRequested" }, { _tag: "AcceptedEpochWritten", epoch: 1003 }]

describe("the traces of a server are allowed if it", () => {
  it.each<readonly [string, readonly Life[], string]>([
    ["founds an ensemble", [[possible, ...looks(1, 0, at(0, 5)), { _tag: "TimerEnded" }, ...promises(1), cleared]], "Return"],
    [
      "follows by old votes, and then hears of the history",
      [[possible, ...looks(1, 0, at(0, 5)), { _tag: "TimerEnded" }, ...commitsFresh, cleared]],
      "BeginRepair",
    ],
    ["loses its disk, and returns", repaired, "Return"],
    [
      "has damaged files, and loses its leader while it returns",
      [[complete], [certain, poll, ...commitsFresh, lost(1), cleared]],
      "Return",
    ],
    ["forgets the epochs of its repair in a crash", [[possible, ...synchronizes], [{ ...possible, lastZxid: at(3, 4) }]], "BeginRepair"],
    ["stops after its disk has cleared the loss", [[possible, ...commitsFresh], [returned]], "BeginRepair"],
    ["gets its files back", [[complete], [certain, ...follows, ...promises(3)], [complete]], "LoseDisk"],
    ["answers a server under repair", [[complete, ...looks(1, -1, uninitialized, 0), ...looks(3, 0, uninitialized)]], "HearOldProposal"],
    ["votes because nobody is missing", [[complete], [possible, ...nobodyMissing, ...looks(1, 3, at(3, 4))]], "StopWaiting"],
    ["votes by the operator's command", [[complete], [certain, ...continues, cleared, ...looks(1, 3, at(3, 4))]], "StopWaiting"],
  ])("%s", async (_, lives, action) => {
    const traces = tracesOf(lives)
    expect(traces.election.map((event) => event["action"])).toContain(action)
    expect(await objectionsTo(traces)).toEqual([])
  })
})

describe("the traces of a server are rejected if it", () => {
  it("has less than before, and reports no loss", async () => {
    expect(await objectionsTo(tracesOf([[complete], [empty]]))).toEqual(["election Serve", "Start PromisesLaterEpoch"])
  })

  it("is intact after a crash during its repair", async () => {
    const lives: readonly Life[] = [[returned], [possible, ...synchronizes], [complete]]
    expect(await objectionsTo(tracesOf(lives))).toEqual(["Start ReturnsAfterFreshCommit"])
  })

  it("votes, promises and leads in spite of its loss", async () => {
    const ignoring = { lossOf: () => undefined }
    const leads: Life = [certain, hears(1, says("LOOKING", { leader: 2, peerEpoch: 0, zxid: zero }, 1)), { _tag: "TimerEnded" }]
    expect(await objectionsTo(tracesOf([leads], ignoring))).toEqual(["election Start", "Lead LostCountsForNothing"])
    const promised = tracesOf([[certain, ...follows, ...promises(4)]], ignoring)
    expect(await objectionsTo(promised)).toEqual(["election Start", "Follow LostCountsForNothing"])
    // A server of 0.3.0 does not claim intact files, so its promise is its first wrong step.
    const zab = JSON.parse(JSON.stringify(promised.zab, (key, value) => (key === "intact" ? undefined : value)))
    expect(await objectionsTo({ ...promised, zab })).toEqual(["election Start", "HearLeaderInfo LostCountsForNothing"])
    expect(await objectionsTo(tracesOf([[possible, ...looks(1, 3, at(3, 4))]], ignoring))).toEqual(["election HearProposal"])
  })

  it("returns before the commit of a fresh transaction", async () => {
    const traces = tracesOf([[possible, ...synchronizes, ...logsFresh, cleared]], { mayReturn: ({ phase }) => phase === "BROADCAST" })
    expect(await objectionsTo(traces)).toEqual(["Return ReturnsAfterFreshCommit"])
  })

  const sent = { 1: [{ type: "ACK", zxid: "0x300000005" }] }
  it.each<readonly [string, readonly Life[], string, Loose, readonly string[]]>([
    ["acknowledges a proposal before its return", repaired, "Flush", { sent }, ["zab Flush", "Flush LostCountsForNothing"]],
    ["promises an epoch that is not established", repaired, "HearLeaderInfo", { established: 2 }, ["HearLeaderInfo LostCountsForNothing"]],
    [
      "gives up damaged files by itself",
      [[possible, ...nobodyMissing]],
      "Start",
      { loss: "certain" },
      ["StopWaiting LostCountsForNothing"],
    ],
  ])("%s", async (_, lives, action, changed, objections) => {
    const { election, zab } = tracesOf(lives)
    const altered = zab.map((event) => (event["action"] === action ? { ...event, ...changed } : event))
    expect(await objectionsTo({ election, zab: altered })).toEqual(objections)
  })
})
