/** Packets between a leader and its learners, and the violations that the audit finds in them. */
import { majority } from "../../../src/base/ensemble.ts"
import type { Zxid } from "../../../src/base/zxid.ts"
import { wireChecker } from "../../../src/audit/wire/checker.ts"
import type { WireRule, WireViolation } from "../../../src/audit/wire/violation.ts"
import { notificationOf } from "../../../src/protocol/zookeeper/election/vote.ts"
import { encodeHandshake } from "../../../src/wire/handshake.ts"
import { encodeNotification, frame } from "../../../src/wire/notification.ts"
import { encodePacket, type WirePacket } from "../../../src/wire/quorum-packet-contents.ts"

/** A packet on the connection between a leader and a learner. */
export type Line = { readonly leader: number; readonly learner: number; readonly isFromLearner: boolean; readonly packet: WirePacket }

/** A server looks for a leader, and votes for itself with this zxid. */
export type Vote = { readonly voter: number; readonly zxid: Zxid }

/** A transaction without content: only the fields of its header that the wire format requires. */
export const txn = (epoch: number, counter: number, content = ""): { readonly zxid: Zxid; readonly payload: Uint8Array } => {
  const payload = new Uint8Array(32 + content.length)
  const view = new DataView(payload.buffer)
  view.setInt32(12, epoch)
  view.setInt32(16, counter)
  payload.set(Buffer.from(content), 32)
  return { zxid: { epoch, counter }, payload }
}

/** Packets between these two servers. */
export const between = (leader: number, learner: number) => {
  const learns = (packet: WirePacket): Line => ({ leader, learner, isFromLearner: true, packet })
  const leads = (packet: WirePacket): Line => ({ leader, learner, isFromLearner: false, packet })
  return {
    learns,
    leads,
    info: (acceptedEpoch: number): Line =>
      learns({
        _tag: "FOLLOWERINFO",
        acceptedEpoch,
        serverId: learner,
        protocolVersion: 0x1_0000,
        configVersion: { epoch: 0, counter: 0 },
      }),
    epoch: (epoch: number): Line => leads({ _tag: "LEADERINFO", epoch, protocolVersion: 0x1_0000 }),
    promise: (epoch: number, last: Zxid): Line => learns({ _tag: "ACKEPOCH", epoch, lastZxid: last }),
    diff: (epoch: number, counter: number): Line => leads({ _tag: "DIFF", zxid: { epoch, counter } }),
    newLeader: (epoch: number): Line => leads({ _tag: "NEWLEADER", epoch, config: "" }),
    uptodate: leads({ _tag: "UPTODATE" }),
    proposal: (epoch: number, counter: number, content?: string): Line => leads({ _tag: "PROPOSAL", txn: txn(epoch, counter, content) }),
    commit: (epoch: number, counter: number): Line => leads({ _tag: "COMMIT", zxid: { epoch, counter } }),
    ack: (epoch: number, counter: number): Line => learns({ _tag: "ACK", zxid: { epoch, counter } }),
  }
}

/** The packets with which a learner joins a leader that has the same history. */
export const joining = (leader: number, learner: number, epoch: number, last: Zxid): readonly Line[] => {
  const { info, epoch: proposes, promise, diff, newLeader, ack, uptodate } = between(leader, learner)
  const discovery = [info(epoch - 1), proposes(epoch), promise(epoch - 1, last)]
  return [...discovery, diff(last.epoch, last.counter), newLeader(epoch), ack(epoch, 0), uptodate, ack(epoch, 0)]
}

/**
 * The same for a learner that lacks the last transaction and applies a DIFF late: it gets the leader's tree, and the transaction for its log.
 */
export const joiningLate = (leader: number, learner: number, epoch: number, { epoch: before, counter }: Zxid): readonly Line[] => {
  const { info, epoch: proposes, promise, leads, proposal, newLeader, ack, uptodate, commit } = between(leader, learner)
  const discovery = [info(epoch - 1), proposes(epoch), promise(epoch - 1, { epoch: before, counter: counter - 1 })]
  const tree = [leads({ _tag: "SNAP", zxid: { epoch: before, counter } }), proposal(before, counter), newLeader(epoch)]
  return [...discovery, ...tree, ack(epoch, 0), uptodate, commit(before, counter), ack(epoch, 0), ack(before, counter)]
}

/** A snapshot on the wire: no sessions, no ACLs, the path "/" after the last node, and the signature. */
const emptyTree = new Uint8Array([...new Uint8Array(8), 0, 0, 0, 1, ...Buffer.from("/"), 0, 0, 0, 10, ...Buffer.from("BenWasHere")])

const voteBytes = ({ voter, zxid }: Vote): Uint8Array =>
  Buffer.concat([
    encodeHandshake({ layout: "id", sid: voter, addresses: [] }),
    frame(encodeNotification(notificationOf("LOOKING", { leader: voter, zxid, peerEpoch: 0 }, 1, ""))),
  ])

/** Lets the audit read these packets of an ensemble of these voters. Each pair of servers has one connection. */
export const violationsIn = (
  lines: readonly (Line | Vote)[],
  accepts?: ReadonlySet<WireRule>,
  voters = [1, 2, 3],
): readonly WireViolation[] => {
  const violations: WireViolation[] = []
  const checker = wireChecker({
    ensemble: majority(voters),
    isObserved: () => true,
    accepts,
    onViolation: (violation) => void violations.push(violation),
  })
  const connections = new Map<string, ReturnType<typeof checker.quorum>>()
  for (const line of lines) {
    if ("voter" in line) {
      checker.election(3).read(true, voteBytes(line), 0)
      continue
    }
    const { leader, learner, isFromLearner, packet } = line
    const key = `${leader} ${learner}`
    const isNew = packet._tag === "FOLLOWERINFO" || packet._tag === "OBSERVERINFO" || !connections.has(key)
    const connection = isNew ? checker.quorum(leader) : connections.get(key)
    if (connection !== undefined) connections.set(key, connection)
    connection?.read(isFromLearner, encodePacket(packet), 0)
    if (packet._tag === "SNAP") connection?.read(isFromLearner, emptyTree, 0)
  }
  return violations
}
