/** Compares the steps of leaders with the rules for changes of the voters. */
import fc from "fast-check"
import { expect, it } from "vitest"
import { areNear } from "../../../properties/worlds/zab/checks/near.ts"
import { Configurations } from "../../../properties/traces/zab/changes.ts"
import { coreOfServer } from "../../../properties/worlds/zab/checks/recorded-core.ts"
import { type Ensemble, ensembleOf, isQuorum, majority, quorumsMeet } from "../../../src/base/ensemble.ts"
import type { ZabEvent } from "../../../src/protocol/trace/event.ts"

type Step = { readonly action: string; readonly after?: object; readonly [field: string]: unknown }

const configure = (...ids: number[]): Step => ({ action: "Configure", members: majority(ids).members })
const change = (zxid: string, ...ids: number[]): Step => ({ action: "Propose", change: { zxid, members: majority(ids).members } })
const flush = (logged: string, after: object = {}): Step => ({ action: "Flush", after: { logged, ...after } })
const ack = (from: number, zxid: string, after: object): Step => ({ action: "HearAck", from, packet: { type: "ACK", zxid }, after })

/** Server 1 gets the promise of server 2 for epoch 2, and adopts it. */
const adoption: readonly Step[] = [
  { action: "Lead" },
  { action: "WriteAcceptedEpoch", after: { acceptedEpoch: 2 } },
  { action: "HearAckEpoch", from: 2, packet: { type: "ACKEPOCH", epoch: 1, zxid: "0x100000001" } },
  { action: "WriteCurrentEpoch", after: { currentEpoch: 2, phase: "SYNCHRONIZATION" } },
]
const established = [...adoption, ack(2, "0x200000000", { phase: "BROADCAST" })]

/** The first wrong step of server 1, which starts with the members 1, 2 and 3. */
const wrongIn = (steps: readonly Step[], configurations?: Configurations) => {
  const disk = { acceptedEpoch: 1, currentEpoch: 1, logged: "0x100000001", base: "0x0" }
  const brokenBy = coreOfServer(configurations)
  brokenBy({ action: "Start", server: 1, members: majority([1, 2, 3]).members, disk })
  let after = { ...disk, role: "LEADING", phase: "DISCOVERY", processed: disk.logged }
  for (const step of steps) {
    after = { ...after, ...step.after }
    const rule = brokenBy({ ...step, server: 1, after } as unknown as ZabEvent)
    if (rule !== undefined) return [step.action, rule]
  }
  return undefined
}

const [first, second] = ["0x200000001", "0x200000002"] as const
const removal = [...established, change(first, 1, 2), configure(1, 2), flush(first)]

it.each([
  [
    "makes one change after the other",
    [...removal, ack(2, first, { processed: first }), change(second, 1), configure(1), flush(second, { processed: second })],
    undefined,
  ],
  ["proposes a change before the previous one is committed", [...removal, change(second, 1)], ["Propose", "ChangesAfterCommit"]],
  ["proposes a change before its epoch is established", [...adoption, change(first, 1, 2)], ["Propose", "ChangesAfterCommit"]],
  ["removes two of three voters at once", [...established, change(first, 1)], ["Propose", "ChangesKeepQuorums"]],
  [
    "commits a change with a quorum of the former voters",
    [...established, change(first, 1, 3), flush(first), ack(2, first, { processed: first })],
    ["HearAck", "CountsLastConfiguration"],
  ],
  ["commits a change without any quorum", [...removal, flush(first, { processed: first })], ["Flush", "CommitsWithQuorum"]],
  ["has a trace in which proposals do not show changes", [...established, configure(1), flush(first, { processed: first })], undefined],
])("judges a leader that %s", (_, steps, wrong) => {
  expect(wrongIn(steps)).toEqual(wrong)
})

it.each([
  ["has not logged", "0x100000002", undefined],
  ["has logged", "0x100000001", ["WriteCurrentEpoch", "CountsLastConfiguration"]],
])("judges a candidate that ignores a change that it %s", (_, zxid, wrong) => {
  const configurations = new Configurations(majority([1, 2, 3]))
  configurations.add(1n << 32n, majority([1, 2, 3]))
  configurations.add(BigInt(zxid), majority([1, 2, 3, 4]))
  expect(wrongIn(adoption, configurations)).toEqual(wrong)
})

const ids = [1, 2, 3, 4, 5]
const vote = fc.record({ weight: fc.constantFrom(0, 1, 1, 1, 2, 3), group: fc.constantFrom(0, 0, 0, 1, 2) })
const votes = fc.array(vote, { minLength: ids.length, maxLength: ids.length }).filter((all) => all.some(({ weight }) => weight > 0))
const ensembleWith = (all: readonly { weight: number; group: number }[]): Ensemble =>
  ensembleOf(all.flatMap((one, at) => (one.weight === 0 ? [] : [{ ...one, id: ids[at]!, role: "participant" as const }])))

it("calls configurations with weights and groups near if all their quorums meet, and at least if the leader does", () => {
  const quorums = (ensemble: Ensemble): readonly number[] =>
    Array.from({ length: 2 ** ids.length }, (_, bits) => bits).filter((bits) =>
      isQuorum(ensemble, (at) => (bits & (1 << (ensemble.members[at]!.id - 1))) !== 0),
    )
  const seen = new Set<string>()
  fc.assert(
    fc.property(votes, votes, fc.subarray(ids), (before, others, changing) => {
      const after = before.map((one, at) => (changing.includes(ids[at]!) ? others[at]! : one))
      fc.pre(after.some(({ weight }) => weight > 0))
      const [one, other] = [ensembleWith(before), ensembleWith(after)]
      const meet = quorums(one).every((some) => quorums(other).every((more) => (some & more) !== 0))
      expect([areNear(one, other), areNear(other, one), areNear(one, one)]).toEqual([meet, meet, true])
      seen.add(`${meet} ${quorumsMeet(one, other)}`)
    }),
    { numRuns: 500, seed: 1 },
  )
  expect(seen).toEqual(new Set(["true true", "true false", "false false"]))
})
