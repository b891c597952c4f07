/** Packets that Apache's leader may send between SNAP and NEWLEADER are converted for Zab. */
import { describe, expect, it } from "vitest"
import { majority } from "../../../../src/base/ensemble.ts"
import { format, zero, type Zxid } from "../../../../src/base/zxid.ts"
import { withCompleteSnapshot } from "../../../../src/server/replication/incoming.ts"
import { type ReplayedTree, treeReplica } from "../../../../src/store/storage/replica.ts"
import { openAcl } from "../../../../src/store/tree/acl.ts"
import { contentOf, znodeAt } from "../../../../src/store/tree/content.ts"
import { encodeTxn } from "../../../../src/store/tree/txn-codec.ts"
import { arrival, type HeldSnapshot } from "../../../../src/protocol/zookeeper/zab/arrival.ts"
import { initial, type State } from "../../../../src/protocol/zookeeper/zab/state.ts"
import type { LeaderPacket, Packet, Txn } from "../../../../src/protocol/zookeeper/zab/packet.ts"
import { readBytes } from "../../../../src/wire/input.ts"

const at = (counter: number): Zxid => ({ epoch: 2, counter })

/** The transaction that creates the node with this number. */
const txn = (counter: number): Txn => {
  const acl = openAcl
  const created = {
    _tag: "create",
    path: `/n${counter}`,
    data: Uint8Array.of(counter),
    acl,
    ephemeral: false,
    parentCVersion: counter,
  } as const
  const header = { clientId: 0n, cxid: 0, zxid: at(counter), time: 5n }
  return { zxid: at(counter), payload: encodeTxn({ header, txn: created, digest: null, rest: new Uint8Array() }) }
}

const replica = treeReplica()

/** Writes a tree as a snapshot, and reads it again. */
const reread = (state: ReplayedTree, label: number): ReplayedTree => {
  const bytes = new Uint8Array(Buffer.concat([...replica.save(state).body]))
  const loaded = readBytes(bytes, (input) => replica.load(input, 0, at(label)))
  return loaded._tag === "Defect" ? expect.fail(loaded.what) : loaded.state
}

/** A snapshot with these nodes. It may contain nodes after its zxid, because the tree changes while it is sent. */
const snapshot = (label: number, nodes: readonly number[]): LeaderPacket => {
  const made = replica.empty()
  for (const node of nodes) {
    const bytes = txn(node).payload as Uint8Array
    expect(replica.apply(made, bytes, 0, bytes.length)).toBeUndefined()
  }
  return { _tag: "SNAP", zxid: at(label), content: reread(made, label), isFuzzy: true }
}

const proposal = (counter: number): LeaderPacket => ({ _tag: "PROPOSAL", txn: txn(counter) })
const commit = (counter: number): LeaderPacket => ({ _tag: "COMMIT", zxid: at(counter) })
const inform = (counter: number): LeaderPacket => ({ _tag: "INFORM", txn: txn(counter) })
const newLeader: LeaderPacket = { _tag: "NEWLEADER", epoch: 2, config: "" }

/** An observer that has promised epoch 2, because it can get all kinds of packets. */
const leaderSync = () => {
  const settings = { ensemble: majority([1], [2]), self: 2, configuration: "", windowSize: 5, lastCounter: 9, lastEpoch: 9 }
  const recovered = { acceptedEpoch: 2, currentEpoch: 1, lastZxid: zero, base: zero, window: [] }
  let state: State = { ...initial(settings, recovered), role: "FOLLOWING", phase: "DISCOVERY", leader: 1, epoch: 2 }
  let held: HeldSnapshot | undefined
  const take = (packet: Packet): readonly Packet[] | { readonly wrong: string } => {
    const arrived = arrival(state, held, packet)
    if ("wrong" in arrived) return arrived
    ;({ held } = arrived)
    if (packet._tag === "NEWLEADER") state = { ...state, phase: "SYNCHRONIZATION", mode: "LOG" }
    return arrived.packets
  }
  return { take }
}

const takeAll = (from: ReturnType<typeof leaderSync>, packets: readonly Packet[]): readonly Packet[] =>
  packets.flatMap((packet) => {
    const arrived = from.take(packet)
    return "wrong" in arrived ? expect.fail(arrived.wrong) : arrived
  })

/** The kind and the zxid of each packet. */
const textOf = (packets: readonly Packet[]): readonly string[] =>
  packets.map((packet) => {
    if ("txn" in packet) return `${packet._tag} ${format(packet.txn.zxid)}`
    return "zxid" in packet ? `${packet._tag} ${format(packet.zxid)}` : packet._tag
  })

/** The tree that the disk gets for this packet. */
const contentOfSnapshot = (packet: Packet | undefined): ReplayedTree => {
  if (packet?._tag !== "SNAP") return expect.fail("no SNAP")
  const { zxid, content, later = [] } = packet
  const task = withCompleteSnapshot({ _tag: "InstallSnapshot", zxid, content, ...(later.length === 0 ? {} : { later }) })
  return task._tag === "InstallSnapshot" ? (task.content as ReplayedTree) : expect.fail("another task")
}

/** Checks that a tree is equal to that of these transactions, also after it is written and read. */
const expectExact = (received: ReplayedTree, counters: readonly number[]): void => {
  const exact = replica.empty()
  for (const counter of counters) {
    const bytes = txn(counter).payload as Uint8Array
    replica.apply(exact, bytes, 0, bytes.length)
  }
  expect(contentOf(received.tree)).toEqual(contentOf(exact.tree))
  expect(contentOf(reread(received, counters.at(-1) ?? 0).tree)).toEqual(contentOf(exact.tree))
}

describe("a snapshot that a leader sends during writes", () => {
  it("is installed in the state after the last COMMIT before NEWLEADER", () => {
    const from = leaderSync()
    // The snapshot already contains node 4, but not nodes 3 and 5. Nodes 1 and 2 are proposed again.
    const held = [snapshot(2, [1, 2, 4]), proposal(1), commit(1), proposal(2), proposal(3), commit(2), commit(3), proposal(4), proposal(5)]
    expect(takeAll(from, [...held, commit(4), commit(5), proposal(6)])).toEqual([])
    const received = takeAll(from, [newLeader, commit(6), inform(7)])
    expect(textOf(received)).toEqual(["SNAP 0x200000005", "PROPOSAL 0x200000006", "NEWLEADER", "COMMIT 0x200000006", "INFORM 0x200000007"])
    expectExact(contentOfSnapshot(received[0]), [1, 2, 3, 4, 5])
  })

  it("is installed unchanged if nothing was committed meanwhile", () => {
    const sent = snapshot(2, [1, 2])
    const received = takeAll(leaderSync(), [sent, proposal(3), { _tag: "PING", zxid: at(2) }, newLeader])
    expect(textOf(received)).toEqual(["SNAP 0x200000002", "PROPOSAL 0x200000003", "NEWLEADER"])
    expect(contentOfSnapshot(received[0])).toBe(contentOfSnapshot(sent))
  })

  it("includes the transactions of INFORM, which observers get", () => {
    const received = takeAll(leaderSync(), [snapshot(2, [1, 2, 3]), inform(2), inform(3), inform(4), newLeader])
    expect(textOf(received)).toEqual(["SNAP 0x200000004", "NEWLEADER"])
    expectExact(contentOfSnapshot(received[0]), [1, 2, 3, 4])
  })

  it("does not include transactions that were only proposed", () => {
    const received = takeAll(leaderSync(), [snapshot(1, [1]), proposal(2), proposal(3), commit(2), newLeader])
    expect(znodeAt(contentOfSnapshot(received[0]).tree, "/n3")).toBeUndefined()
    expect(textOf(received)).toEqual(["SNAP 0x200000002", "PROPOSAL 0x200000003", "NEWLEADER"])
  })

  it.each([
    ["a gap", [proposal(4)], "0x200000004 does not follow 0x200000002"],
    ["a gap after a proposal", [proposal(3), proposal(5)], "0x200000005 does not follow 0x200000003"],
    ["a gap before an INFORM", [inform(4)], "0x200000004 does not follow 0x200000002"],
    ["an INFORM after a proposal", [proposal(3), inform(4)], "INFORM 0x200000004 while an earlier proposal is pending"],
    ["a COMMIT without a proposal", [commit(3)], "COMMIT 0x200000003 while nothing is pending"],
    ["a COMMIT in the wrong order", [proposal(3), proposal(4), commit(4)], "COMMIT 0x200000004 while 0x200000003 is pending"],
    ["a second snapshot", [snapshot(2, [])], "unexpected SNAP: this learner does not wait for a synchronization"],
    ["a DIFF", [{ _tag: "DIFF", zxid: at(2) }], "DIFF between SNAP and NEWLEADER"],
    ["UPTODATE", [{ _tag: "UPTODATE" }], "UPTODATE between SNAP and NEWLEADER"],
  ] satisfies readonly [string, readonly LeaderPacket[], string][])("must not be followed by %s", (_, packets, wrong) => {
    const from = leaderSync()
    takeAll(from, [snapshot(2, [1, 2]), ...packets.slice(0, -1)])
    expect(from.take(packets.at(-1) ?? expect.fail("no packet"))).toEqual({ wrong })
  })
})

describe("packets without a snapshot", () => {
  it("are not changed, except INFORM before NEWLEADER, which becomes PROPOSAL and COMMIT", () => {
    const diff: LeaderPacket = { _tag: "DIFF", zxid: at(2) }
    const received = takeAll(leaderSync(), [diff, proposal(2), commit(2), inform(3), newLeader, inform(4), proposal(5)])
    expect(textOf(received)).toEqual([
      "DIFF 0x200000002",
      "PROPOSAL 0x200000002",
      "COMMIT 0x200000002",
      "PROPOSAL 0x200000003",
      "COMMIT 0x200000003",
      "NEWLEADER",
      "INFORM 0x200000004",
      "PROPOSAL 0x200000005",
    ])
  })
})
