/** Each rule finds the packet that breaks it, and accepts correct packets. */
import { describe, expect, it } from "vitest"
import { wireChecker } from "../../../src/audit/wire/checker.ts"
import { transactionsSeen } from "../../../src/audit/wire/transactions.ts"
import { type WireRule, wireRules, type WireViolation } from "../../../src/audit/wire/violation.ts"
import { majority } from "../../../src/base/ensemble.ts"
import { uninitialized } from "../../../src/base/zxid.ts"
import { fillerVersion } from "../../../src/protocol/extensions/messages.ts"
import { encodePacket } from "../../../src/wire/quorum-packet-contents.ts"
import { between, joining, joiningLate, type Line, txn, violationsIn, type Vote } from "./conversation.ts"

const empty = { epoch: 0, counter: 0 }
const first = between(3, 1)
const second = between(3, 2)
const other = between(2, 1)

/** Server 3 leads epoch 1, and commits a transaction. */
const start: readonly Line[] = [...joining(3, 1, 1, empty), ...joining(3, 2, 1, empty)]
const proposed: readonly Line[] = [...start, first.proposal(1, 1), second.proposal(1, 1)]
const committed: readonly Line[] = [...proposed, first.ack(1, 1), first.commit(1, 1), second.commit(1, 1), second.ack(1, 1)]

/** Server 2 leads epoch 2, with this last transaction. */
const successor = (counter: number): readonly Line[] => joining(2, 1, 2, { epoch: 1, counter })

const session = { sessionId: 5n, timeoutMs: 1000 }
const sync = { sessionId: 5n, cxid: 1, opcode: 9, request: new Uint8Array(0), authinfo: null }

/** Server 1 returns as an observer. */
const observing: readonly Line[] = joining(3, 1, 1, empty).map((line) =>
  line.packet._tag === "FOLLOWERINFO"
    ? { ...line, packet: { ...line.packet, _tag: "OBSERVERINFO", acceptedEpoch: 1 } }
    : line.packet._tag === "ACKEPOCH"
      ? first.promise(-1, empty)
      : line,
)

const withoutVote: Vote = { voter: 1, zxid: uninitialized }

/** Server 1 has lost its disk, gets the data again, and then a new proposal. */
const repairing = [
  ...committed,
  withoutVote,
  ...joining(3, 1, 1, empty).slice(0, 4),
  first.proposal(1, 1),
  first.commit(1, 1),
  ...joining(3, 1, 1, empty).slice(4),
  first.proposal(1, 2),
  second.proposal(1, 2),
]

/** Server 1 has lost its disk, and promises epoch 2 to server 2. */
const lostPromises = [other.info(0), other.epoch(2), other.promise(0, empty)]

/** The leader of epoch 2 begins to synchronize server 1, which has the first transaction. */
const nextLeader = (leader: number): readonly Line[] => joining(leader, 1, 2, { epoch: 1, counter: 1 }).slice(0, 3)

/** Both followers have logged a transaction, which nobody has committed. */
const logged: readonly Line[] = [...proposed, first.ack(1, 1), second.ack(1, 1)]
const truncated = ({ leads }: typeof first): Line => leads({ _tag: "TRUNC", zxid: empty })

/** Server 1 returns to its leader with the first transaction. */
const returning: readonly Line[] = [first.info(1), first.epoch(1), first.promise(-1, { epoch: 1, counter: 1 })]

const correct: Readonly<Record<string, readonly (Line | Vote)[]>> = {
  "a transaction that the leader has only logged in its earlier epoch": [
    ...committed,
    ...nextLeader(3),
    first.diff(1, 2),
    first.proposal(1, 2),
  ],
  "a transaction from before the recording": [...nextLeader(2), other.diff(1, 2), other.proposal(1, 2)],
  "a transaction that the leader has received, but not acknowledged": [
    ...committed,
    second.proposal(1, 2),
    ...nextLeader(2),
    other.diff(1, 2),
    other.proposal(1, 2),
  ],
  "a transaction from other files, after an announced loss": [
    ...committed,
    { voter: 2, zxid: uninitialized },
    { voter: 2, zxid: { epoch: 1, counter: 2 } },
    ...nextLeader(2),
    other.diff(1, 2),
    other.proposal(1, 2),
  ],
  "the truncation of a transaction that one follower has logged": [
    ...proposed,
    first.ack(1, 1),
    ...nextLeader(2),
    truncated(other),
    other.newLeader(2),
  ],
  "the loss of a transaction that a quorum had only until its own leader truncated it": [
    ...logged,
    ...returning,
    truncated(first),
    ...joining(3, 1, 2, empty),
  ],
  // Apache ZooKeeper truncates to the last transaction that it has applied.
  "a truncated commit that the leader sends again": [
    ...committed,
    ...returning,
    truncated(first),
    first.proposal(1, 1),
    first.commit(1, 1),
    first.newLeader(1),
  ],
  "a commit that overtakes the synchronization of another learner": [
    ...proposed,
    second.ack(1, 1),
    ...returning,
    second.commit(1, 1),
    truncated(first),
    first.newLeader(1),
  ],
  "a server that returns after the loss of its disk": [...repairing, second.ack(1, 2), first.commit(1, 2), first.ack(1, 2)],
  "a server that loses its logs": [...committed, withoutVote, first.info(1), first.epoch(1), first.promise(-1, { epoch: 1, counter: 0 })],
  "a lost server that votes again, without a quorum of intact ones": [
    ...start,
    withoutVote,
    { voter: 1, zxid: empty },
    ...lostPromises,
    other.diff(0, 0),
  ],
  "a repeated vote of a server that has returned": [...committed, withoutVote, ...successor(1), other.proposal(2, 1), other.ack(2, 1)],
  "a write": committed,
  "a late leader of an earlier epoch, which lacks the commits of a later one": [
    ...start,
    first.info(1),
    first.epoch(2),
    first.promise(1, empty),
    other.info(2),
    other.epoch(3),
    other.promise(1, empty),
    ...joining(2, 1, 3, empty).slice(3),
    other.proposal(3, 1),
    other.ack(3, 1),
    other.commit(3, 1),
    first.diff(0, 0),
    first.newLeader(2),
  ],
  "an observer, which gets a proposal only in its synchronization": [
    ...committed,
    ...observing.slice(0, 4),
    first.proposal(1, 1),
    first.commit(1, 1),
    ...observing.slice(4),
    second.proposal(1, 2),
    second.ack(1, 2),
    first.leads({ _tag: "INFORM", txn: txn(1, 2) }),
  ],
  "the next leader": [...committed, ...successor(1)],
  "a learner that gets a transaction in the tree and as a proposal": [
    ...proposed,
    second.ack(1, 1),
    second.commit(1, 1),
    ...joiningLate(2, 1, 2, { epoch: 1, counter: 1 }),
  ],
  "requests with answers": [
    ...start,
    first.learns({ _tag: "REQUEST", body: sync }),
    first.leads({ _tag: "SYNC", zxid: empty }),
    // A client reconnects twice before the first answer.
    ...[1, 2].map(() => first.learns({ _tag: "REVALIDATE", zxid: empty, body: session })),
    ...[1, 2].map(() => first.leads({ _tag: "REVALIDATE", zxid: empty, body: { sessionId: 5n, valid: true } })),
  ],
  "a learner that returns to its leader": [
    ...committed,
    first.info(1),
    first.epoch(1),
    first.promise(-1, { epoch: 1, counter: 1 }),
    first.diff(1, 1),
  ],
  "a synchronization of Apache ZooKeeper 3.4, with PING and a repeated transaction": [
    ...proposed,
    first.ack(1, 1),
    first.commit(1, 1),
    second.info(1),
    second.epoch(1),
    second.promise(-1, { epoch: 1, counter: 0 }),
    second.diff(1, 1),
    second.leads({ _tag: "PING", zxid: empty }),
    ...[1, 1].flatMap((counter) => [second.proposal(1, counter), second.commit(1, counter)]),
    second.proposal(1, 2),
    second.newLeader(1),
  ],
  // Apache ZooKeeper logs such a proposal only after UPTODATE.
  "a learner that loses a proposal without a COMMIT before UPTODATE": [
    ...committed,
    first.info(1),
    first.epoch(1),
    first.promise(-1, { epoch: 1, counter: 1 }),
    first.diff(1, 1),
    first.proposal(1, 2),
    first.newLeader(1),
    first.ack(1, 0),
    first.info(1),
    first.epoch(1),
    first.promise(-1, { epoch: 1, counter: 1 }),
  ],
  // A learner truncates its log before it writes the epoch of the new leader.
  "a learner that has lost transactions of its last epoch in an unfinished synchronization": [
    ...start,
    second.proposal(1, 1),
    other.info(1),
    other.epoch(2),
    other.promise(1, empty),
    other.diff(1, 1),
    other.proposal(1, 1),
    other.newLeader(2),
    first.info(2),
    second.info(2),
    first.epoch(3),
    first.promise(1, empty),
    second.epoch(3),
    second.promise(2, { epoch: 1, counter: 1 }),
    second.leads({ _tag: "TRUNC", zxid: empty }),
    second.info(3),
    second.epoch(4),
    second.promise(2, empty),
  ],
  "a snapshot that repeats transactions": [
    ...committed,
    first.info(1),
    first.epoch(1),
    first.promise(-1, { epoch: 1, counter: 1 }),
    first.leads({ _tag: "SNAP", zxid: { epoch: 1, counter: 2 } }),
  ],
}

/** Server 2 leads epoch 2, and sends server 1 the transaction that it lacks. */
const synchronizing: readonly Line[] = [
  ...start,
  second.proposal(1, 1),
  second.ack(1, 1),
  second.commit(1, 1),
  other.info(1),
  other.epoch(2),
  other.promise(1, { epoch: 1, counter: 0 }),
  other.diff(1, 1),
  other.proposal(1, 1),
  other.commit(1, 1),
  other.newLeader(2),
]

/** The last packet of each list breaks the rule. */
const wrong: readonly (readonly [rule: keyof typeof wireRules, name: string, lines: readonly (Line | Vote)[]])[] = [
  ["repair-quorum", "an ACK before the commit of a new transaction", [...repairing, first.ack(1, 2)]],
  ["repair-quorum", "a leader under repair", [...repairing, between(1, 2).info(1), between(1, 2).epoch(2)]],
  ["epoch-quorum", "a promise of a server under repair that counts", [...start, withoutVote, ...lostPromises, other.diff(0, 0)]],
  ["epoch-decreases", "a second loss without a vote that announces it", [...repairing, first.info(0)]],
  ["packet-legal", "UPTODATE before the ACK of NEWLEADER", [...joining(3, 1, 1, empty).slice(0, 5), first.uptodate]],
  ["packet-legal", "a request before UPTODATE", [...joining(3, 1, 1, empty).slice(0, 5), first.learns({ _tag: "REQUEST", body: sync })]],
  ["packet-legal", "a proposal of a later epoch", [...committed, first.proposal(2, 1)]],
  [
    "epoch-history",
    "a DIFF that leaves a transaction which the leader lacks",
    [...committed, ...successor(1), ...joining(2, 3, 2, { epoch: 1, counter: 2 }), between(2, 3).proposal(2, 1)],
  ],
  [
    "proposal-gap",
    "a TRUNC beyond the history of the learner",
    [...committed, ...successor(1).slice(0, 3), other.leads({ _tag: "TRUNC", zxid: { epoch: 1, counter: 2 } })],
  ],
  ["packet-legal", "INFORM to a follower", [...start, first.leads({ _tag: "INFORM", txn: txn(1, 1) })]],
  ["packet-legal", "PROPOSAL to an observer", [...start, ...observing, first.proposal(1, 1)]],
  ["epoch-decreases", "a leader that has promised its epoch to another one", [...start, other.info(1), other.epoch(1)]],
  ["epoch-decreases", "an accepted epoch below the last one", [...committed, first.info(0)]],
  [
    "epoch-decreases",
    "a current epoch below the last one",
    [...committed, first.info(1), first.epoch(2), first.promise(0, { epoch: 1, counter: 1 })],
  ],
  ["epoch-accepted", "a second promise for the same epoch", [first.info(4), first.epoch(4), first.promise(3, empty)]],
  [
    "epoch-accepted",
    "a promise for an earlier epoch",
    [second.info(2), first.info(4), second.epoch(3), first.epoch(3), first.promise(3, empty)],
  ],
  [
    "epoch-history",
    "a learner that has written the epoch before the history",
    [...synchronizing, first.info(2), first.epoch(3), first.promise(2, { epoch: 1, counter: 0 })],
  ],
  ["epoch-quorum", "an epoch that no other voter can accept", [first.info(4), first.epoch(3)]],
  [
    "epoch-quorum",
    "a synchronization without promises",
    [first.info(0), second.info(0), first.epoch(1), first.promise(-1, empty), first.diff(0, 0)],
  ],
  [
    "one-leader",
    "a second leader of an epoch",
    [...joining(3, 1, 1, empty), other.info(1), other.epoch(1), other.promise(-1, empty), other.diff(0, 0), other.newLeader(1)],
  ],
  ["committed-kept", "a leader without the last transaction", [...committed, ...joining(2, 3, 2, empty).slice(0, 5)]],
  ["committed-kept", "a TRUNC of the leader's own commit", [...committed, ...returning, truncated(first), first.newLeader(1)]],
  ["committed-kept", "a TRUNC of what a quorum has logged", [...logged, ...nextLeader(2), truncated(other), other.newLeader(2)]],
  ["proposal-known", "a DIFF with an invented transaction", [...committed, ...nextLeader(2), other.diff(1, 2), other.proposal(1, 2)]],
  [
    "proposal-known",
    "a SNAP with an invented transaction",
    [...committed, ...nextLeader(2), other.leads({ _tag: "SNAP", zxid: { epoch: 1, counter: 2 } })],
  ],
  ["logged-kept", "a learner without its last transaction", [...committed, ...successor(0).slice(0, 3)]],
  ["proposal-gap", "a missing transaction", [...start, first.proposal(1, 2)]],
  ["proposal-gap", "a repeated transaction", [...committed, first.proposal(1, 1)]],
  ["content-equal", "two contents of a transaction", [...start, first.proposal(1, 1, "a"), second.proposal(1, 1, "b")]],
  ["commit-order", "a COMMIT before an earlier one", [...proposed, first.proposal(1, 2), first.ack(1, 2), first.commit(1, 2)]],
  ["commit-quorum", "a COMMIT without an ACK", [...proposed, first.commit(1, 1)]],
  [
    "ack-early",
    "an ACK of a transaction before that of NEWLEADER",
    [...joining(3, 1, 1, empty).slice(0, 5), first.proposal(1, 1), first.ack(1, 1)],
  ],
  ["ack-known", "an ACK without a proposal", [...start, first.ack(1, 1)]],
  ["answer-requested", "an answer without a request", [...start, first.leads({ _tag: "SYNC", zxid: empty })]],
]

describe("the checks of packets between servers", () => {
  it.each(Object.entries(correct))("accept %s", (_name, lines) => {
    expect(violationsIn(lines)).toEqual([])
  })

  it.each(wrong)("find a violation of %s: %s", (rule, _name, lines) => {
    expect(violationsIn(lines.slice(0, -1))).toEqual([])
    expect(violationsIn(lines).map((violation) => violation.rule)).toEqual([rule])
  })

  it("let a filler count only if the intact servers meet every quorum, and only after them", () => {
    const rulesIn = (lines: readonly (Line | Vote)[], voters: number[]) => violationsIn(lines, undefined, voters).map(({ rule }) => rule)
    const answer = [first.leads({ _tag: "LEADERINFO", epoch: 1, protocolVersion: fillerVersion }), first.promise(-1, empty)]
    const promised = [withoutVote, first.info(0), second.info(0), ...answer, second.epoch(1), second.promise(0, empty)]
    const synchronized = (one: typeof first) => [one.diff(0, 0), one.newLeader(1), one.ack(1, 0)]
    const filled = [...synchronized(second), ...synchronized(first), first.uptodate, first.proposal(1, 1), first.ack(1, 1)]
    expect(rulesIn([...promised, ...filled], [1, 2, 3, 4])).toEqual([])
    expect(rulesIn([...promised, first.diff(0, 0)], [1, 2, 3, 4])).toEqual(["epoch-quorum"])
    expect(rulesIn([...promised, second.diff(0, 0)], [1, 2, 3, 4, 5])).toEqual(["epoch-quorum"])
  })

  it("continue after a violation of an accepted rule, without others that follow from it", () => {
    const promised = [first.info(4), first.epoch(4), first.promise(3, { epoch: 1, counter: 1 })]
    const lines = [...promised, first.diff(1, 1), first.proposal(1, 2), first.proposal(1, 4)]
    expect(violationsIn(lines).map(({ rule }) => rule)).toEqual(["epoch-accepted"])
    expect(violationsIn(lines, new Set(["epoch-accepted"])).map(({ rule }) => rule)).toEqual(["proposal-gap"])
  })

  it.each(["quorum", "election"] as const)("accept unreadable bytes on %s ports if this is wanted", (port) => {
    const rulesWith = (accepts: ReadonlySet<WireRule>): readonly string[] => {
      const rules: string[] = []
      const onViolation = ({ rule }: WireViolation): void => void rules.push(rule)
      const checker = wireChecker({ ensemble: majority([1, 2]), isObserved: () => true, accepts, onViolation })
      checker[port](1).read(true, new Uint8Array(100).fill(0x7f), 0)
      return rules
    }
    expect(rulesWith(new Set())).toEqual(["packet-readable"])
    expect(rulesWith(new Set(["packet-readable"]))).toEqual([])
  })

  it("do not expect an ACK of a server that bypasses the audit since its restart", () => {
    const violationsWith = (bypasses: boolean): readonly string[] => {
      const rules: string[] = []
      const observed = new Set([1, 2, 3])
      const checker = wireChecker({
        ensemble: majority([1, 2, 3]),
        isObserved: (server) => observed.has(server),
        onViolation: ({ rule }) => void rules.push(rule),
      })
      const connections = new Map([1, 2].map((learner) => [learner, checker.quorum(3)]))
      const pass = (lines: readonly Line[]): void => {
        for (const { learner, isFromLearner, packet } of lines) connections.get(learner)?.read(isFromLearner, encodePacket(packet), 0)
      }
      pass(start)
      if (bypasses && observed.delete(2)) checker.forget(2)
      pass([first.proposal(1, 1), first.commit(1, 1)])
      return rules
    }
    expect([violationsWith(false), violationsWith(true)]).toEqual([["commit-quorum"], []])
  })

  it("do not expect the history of a server that has bypassed the audit", () => {
    const violationsWith = (bypasses: boolean): readonly string[] => {
      const rules: string[] = []
      const onViolation = ({ rule }: WireViolation): void => void rules.push(rule)
      const checker = wireChecker({ ensemble: majority([1, 2, 3]), isObserved: () => true, onViolation })
      const pass = (lines: readonly Line[]): void => {
        const connections = new Map([1, 2].map((learner) => [learner, checker.quorum(3)]))
        for (const { learner, isFromLearner, packet } of lines) connections.get(learner)?.read(isFromLearner, encodePacket(packet), 0)
      }
      pass([...start, second.proposal(1, 1), second.ack(1, 1)])
      if (bypasses) checker.forget(2)
      pass([first.info(1), second.info(1), second.epoch(2), second.promise(1, empty)])
      return rules
    }
    expect([violationsWith(false), violationsWith(true)]).toEqual([["logged-kept"], []])
  })

  it.each(["nothing", "a bypass", "lost packets", "an unknown connection"])("know what a leader has received, after %s", (gap) => {
    const rules: string[] = []
    const onViolation = ({ rule }: WireViolation): void => void rules.push(rule)
    const checker = wireChecker({ ensemble: majority([1, 2, 3]), isObserved: () => true, onViolation })
    const connections = new Map([1, 2].map((learner) => [learner, checker.quorum(3)]))
    for (const { learner, isFromLearner, packet } of committed) connections.get(learner)?.read(isFromLearner, encodePacket(packet), 0)
    if (gap === "a bypass") checker.forget(2)
    if (gap === "lost packets") connections.get(2)?.lost()
    if (gap === "an unknown connection") checker.quorum(3).lost()
    const next = checker.quorum(2)
    for (const { isFromLearner, packet } of [...nextLeader(2), other.diff(1, 2), other.proposal(1, 2)])
      next.read(isFromLearner, encodePacket(packet), 0)
    expect(rules).toEqual(gap === "nothing" ? ["proposal-known"] : [])
  })

  it("find a DIFF that skips the committed end of an epoch", () => {
    const next = [first.info(1), first.epoch(2), first.promise(1, { epoch: 1, counter: 1 }), first.diff(1, 1), first.newLeader(2)]
    const led = [...proposed, first.ack(1, 1), first.commit(1, 1), ...next, first.ack(2, 0), first.uptodate, first.ack(2, 0)]
    const late = [first.proposal(2, 1), second.info(1), second.epoch(2), second.promise(1, empty), second.diff(2, 1)]
    expect(violationsIn([...led, ...late, second.proposal(1, 1), second.commit(1, 1), second.proposal(2, 1)])).toEqual([])
    expect(violationsIn([...led, ...late, second.proposal(2, 1)])).toMatchObject([{ rule: "proposal-gap" }])
  })

  it("do not expect the old quorum after a change of the members", () => {
    const change = first.leads({ _tag: "COMMITANDACTIVATE", zxid: { epoch: 1, counter: 1 }, designatedLeader: 3 })
    expect(violationsIn([...proposed, first.ack(1, 1), change, first.proposal(1, 2), first.commit(1, 2)])).toEqual([])
  })

  it("keep the content of a transaction, but not the piece that contained it", () => {
    const { check } = transactionsSeen()
    const piece = new Uint8Array([1, 2, 3])
    check(1, piece.subarray(1))
    piece.fill(0)
    expect(check(1, new Uint8Array([2, 3]))).toBeUndefined()
  })

  it("compare the newest transactions, and forget the oldest", () => {
    const contentOf = (zxid: number, change = 0): Uint8Array => new Uint8Array(1000).fill((zxid % 200) + change)
    const { check } = transactionsSeen(100_000)
    const zxids = Array.from({ length: 1000 }, (_, index) => 2 ** 32 + 1 + index)
    for (const zxid of zxids) expect(check(zxid, contentOf(zxid))).toBeUndefined()
    const newest = zxids.slice(-80)
    expect(newest.filter((zxid) => check(zxid, contentOf(zxid)) !== undefined)).toEqual([])
    expect(newest.filter((zxid) => check(zxid, contentOf(zxid, 1)) === undefined)).toEqual([])
    expect(check(zxids[0]!, contentOf(0, 9))).toBeUndefined()
  })

  it("accept a failed multi whose valid parts have become errors, as Apache's servers send it after an election", () => {
    const multi = (type: number, path: string): Uint8Array => {
      const part = Buffer.from(`0000000a00000002${Buffer.from(path).toString("hex")}00000003`, "hex")
      const header = Buffer.from(`${"00".repeat(28)}0000000e00000002`, "hex")
      const typed = Buffer.alloc(4)
      typed.writeInt32BE(type)
      return Buffer.concat([header, typed, part, Buffer.from("ffffffff00000004ffffff9b", "hex")])
    }
    const check13 = 13
    const { check } = transactionsSeen()
    check(1, multi(check13, "/a"))
    expect(check(1, multi(-1, "/a"))).toBeUndefined()
    expect(check(1, multi(-1, "/b"))).toMatchObject({ rule: "content-equal" })
    check(2, multi(-1, "/a"))
    expect(check(2, multi(check13, "/a"))).toBeUndefined()
  })

  it("have an example for every rule", () => {
    const shown = new Set(wrong.map(([rule]) => rule))
    // An unreadable packet has an example above.
    expect(Object.keys(wireRules).filter((rule) => !shown.has(rule as never))).toEqual(["packet-readable"])
  })

  it("name the packet, its servers, the phase and the packets before it", () => {
    expect(violationsIn([...proposed, first.commit(1, 1)])).toMatchObject([
      {
        packet: "COMMIT 0x100000001",
        from: "server 3",
        to: "server 1",
        phase: "broadcast",
        what: "servers 1 and 2 did not acknowledge 0x100000001",
        before: expect.arrayContaining(["server 1 to server 3: ACK 0x100000000", "server 3 to server 1: PROPOSAL 0x100000001"]) as unknown,
      },
    ])
  })
})
