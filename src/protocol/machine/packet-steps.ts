/** The steps of the quorum port: proposals, the connections of learners, and packets. */
import type { Member, ServerId } from "../../base/ensemble.ts"
import { arrival } from "../zookeeper/zab/arrival.ts"
import { nextZxid } from "../zookeeper/zab/leader.ts"
import { awaitsSynchronization, isFollowing } from "../zookeeper/zab/learner.ts"
import { fillerVersion, type Packet } from "../zookeeper/zab/packet.ts"
import type { Action as ZabAction } from "../zookeeper/zab/state.ts"
import { isBeforeWindow } from "../zookeeper/zab/sync-decision.ts"
import * as Confirmation from "./confirmation.ts"
import { add, type Draft, remember, update } from "./draft.ts"
import { type Extension, extensionOf } from "./extensions.ts"
import { followSuccessor, trialReceived } from "./hand-over.ts"
import * as Ids from "./identity-steps.ts"
import { needsSnapshot, originOfPeer } from "./identity.ts"
import * as Membership from "./membership.ts"
import { continueRepair } from "./repair-steps.ts"
import * as Repair from "./repair.ts"
import * as Roles from "./roles.ts"
import * as Stalls from "./stalls.ts"
import { addZabOutputs, checkQuorum, leaveLeader, nameSuccessor, resign, runZab } from "./steps.ts"
import * as Voting from "./voting.ts"

/**
 * Proposes a transaction. If the leader's epoch has no zxid left, the leader resigns instead,
 * because only a new epoch provides more zxids. (Apache: Leader.propose, XidRolloverException,
 * ZOOKEEPER-1277.)
 */
export const propose = (step: Draft, payload: unknown): void => {
  const { rules } = step.parts
  const { zab, members, reader } = step.state
  if (!Roles.acceptsWrites(step.state)) return
  const zxid = nextZxid(rules.zab, zab)
  if (zxid !== undefined)
    return void runZab(step, { _tag: "Propose", payload, members: members && reader?.inTxn({ zxid, payload }) })
  resign(step, `epoch ${zab.epoch} has no zxid left`)
}

/**
 * Accepts a learner in the role in which it connects. The learner may not know yet that a
 * reconfiguration has changed its role.
 */
export const learnerConnected = (step: Draft, learner: ServerId, role: Member["role"] | undefined): void => {
  remember(step, learner, { isLearner: true })
  update(step, { stalls: Stalls.withoutFollower(step.state.stalls, learner) })
  const { state } = step
  if (role !== undefined && state.zab.role === "LEADING") {
    const next = state.next ?? Membership.configurationOf(state)
    const adapted = Membership.leaderWithConfiguration(state, next, { id: learner, role })
    if (adapted.zab.settings.ensemble !== state.zab.settings.ensemble) step.state = { ...adapted, next }
  }
  runZab(step, { _tag: "LearnerConnected", learner })
}

/** Handles the end of a learner's connection. */
export const learnerLost = (step: Draft, learner: ServerId): void => {
  remember(step, learner, { isLearner: false })
  runZab(step, { _tag: "LearnerLost", learner })
  checkQuorum(step, { _tag: "LearnerLost" })
}

/** True if the leader resigns, because a learner has promised a later epoch. */
const resignsFor = (step: Draft, learner: ServerId, acceptedEpoch: number): boolean => {
  const { zab, peers, next, members } = step.state
  // The vote of a restored server hides that its history is ahead, and so belongs to another
  // ensemble. Such a server must not cause an election.
  if (acceptedEpoch <= zab.epoch || (originOfPeer(step.state, learner)?.restored?.peerEpoch ?? 0) > zab.epoch)
    return false
  const { ensemble } = next ?? zab.settings
  const isNeeded = Voting.needsElection(
    peers,
    zab,
    { configured: ensemble, former: members?.inFiles.ensemble ?? ensemble },
    learner,
    acceptedEpoch,
  )
  // Each report of a history counts only once, because the files of the server can be replaced
  // afterwards.
  if (Voting.peerOf(peers, learner).history !== undefined)
    update(step, { peers: Voting.withPeer(peers, learner, { history: undefined }) })
  if (isNeeded)
    resign(step, `resigned: server ${learner} has promised epoch ${acceptedEpoch}, and can only follow a later leader`)
  return isNeeded
}

/** Handles a packet in the form of the specification, and returns the action of Zab. */
const hear = (step: Draft, from: ServerId, packet: Packet): ZabAction => {
  const { zab, repair } = step.state
  if ("acceptedEpoch" in packet && resignsFor(step, from, packet.acceptedEpoch)) return "Ignore"
  if (
    packet._tag === "LEADERINFO" &&
    Repair.isUnderRepair(repair) &&
    !(repair.fills === true && packet.protocolVersion === fillerVersion)
  ) {
    if (repair.fills === true) update(step, { repair: { ...repair, fills: false } })
    if (!Repair.isKnownAsEstablished(step.state, from, packet.epoch)) {
      leaveLeader(step, `waits until the others have established epoch ${packet.epoch}`)
      return "Ignore"
    }
  }
  if ((packet._tag === "DIFF" || packet._tag === "TRUNC") && awaitsSynchronization(zab) && needsSnapshot(step.state)) {
    runZab(step, {
      _tag: "TruncationImpossible",
      from,
      zxid: zab.processed,
      why: "the files may belong to another ensemble",
    })
    return "Ignore"
  }
  // For a learner that has asked for a snapshot, a DIFF stands for an empty one.
  const discards =
    packet._tag === "TRUNC" || packet._tag === "SNAP" || (packet._tag === "DIFF" && zab.barred === zab.epoch)
  if (discards && awaitsSynchronization(zab)) {
    const why = Repair.reasonToSave(step.state, packet.zxid)
    if (why !== undefined) step.outputs.push({ _tag: "Repair", task: { _tag: "SaveTree", why } })
  }
  if (packet._tag === "ACKEPOCH" && zab.role === "LEADING" && isBeforeWindow(zab, packet.lastZxid)) {
    step.outputs.push({ _tag: "ReadLog", learner: from, packet })
    return "Ignore"
  }
  if (!("designatedLeader" in packet) || packet.designatedLeader === from || zab.role !== "FOLLOWING")
    return runZab(step, { _tag: "Received", from, packet })
  // The learner does not wait until the leader resigns: an Apache leader commits nothing until its
  // learners leave.
  nameSuccessor(step, packet.designatedLeader)
  const action = runZab(step, { _tag: "Received", from, packet })
  if (isFollowing(step.state.zab, from))
    leaveLeader(step, `lost its leader: the leader hands over to server ${packet.designatedLeader}`)
  return action
}

/** Handles one of zoocheck's own messages. Returns true if Zab must echo it like any PING. */
const hearExtension = (step: Draft, from: ServerId, { _tag, value }: Extension): boolean => {
  const { state } = step
  switch (_tag) {
    case "Confirmation":
      if (Roles.leads(state)) add(step, Confirmation.echoed(state, from, value))
      // A server under repair may have helped to establish a later epoch before it lost its files,
      // so it must not confirm this leader.
      return state.zab.role === "FOLLOWING" && !Repair.isUnderRepair(state.repair)
    case "Poll":
      return true
    case "HandOver":
      followSuccessor(step, value)
      return false
    case "Trial":
    case "TrialFailed":
      trialReceived(step, from, value, _tag === "Trial")
      return false
    case "EnsembleId":
      Ids.idReceived(step, value)
      return false
    case "HistoryHeader":
    case "HistoryDigest":
      return false
  }
}

/** Handles a packet of the quorum port. */
export const received = (step: Draft, from: ServerId, packet: Packet): void => {
  const { zab, held } = step.state
  if ((zab.role !== "LEADING" && !isFollowing(zab, from)) || !Ids.acceptsPacket(step, from, packet)) return
  const extension = packet._tag === "PING" ? extensionOf(packet.zxid) : undefined
  if (extension !== undefined && !hearExtension(step, from, extension)) return
  const arrived = arrival(zab, held, packet)
  if ("wrong" in arrived) return addZabOutputs(step, [{ _tag: "Violation", from, violation: arrived.wrong }], false)
  if (arrived.held !== held) update(step, { held: arrived.held })
  // After a refused packet, the connection ends, so the later packets are dropped.
  for (const one of arrived.packets) if (hear(step, from, one) === "Ignore") break
  // The repair would take the zxid of an extension for the leader's last proposal.
  if (step.state.repair !== undefined && extension === undefined) continueRepair(step, packet)
}
