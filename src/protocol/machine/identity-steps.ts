/**
 * The steps with which a server gets the id of its ensemble, and refuses other servers. identity.ts
 * has the decisions.
 */
import type { ServerId } from "../../base/ensemble.ts"
import { type Heartbeat, noId } from "../zookeeper/election/notification.ts"
import type { Packet } from "../zookeeper/zab/packet.ts"
import { isFollowing } from "../zookeeper/zab/learner.ts"
import { isEstablished } from "../zookeeper/zab/state.ts"
import { type Draft, greet, isRemembered, remember, submit, taskFinished, update } from "./draft.ts"
import { extendedPing } from "./extensions.ts"
import { connectionEnded } from "./heartbeat-steps.ts"
import * as Identity from "./identity.ts"
import { awaitsDisk, leads } from "./roles.ts"
import { type Input, sendPacket } from "./state.ts"
import { beginRepair, leaveWhenDiskIsIdle } from "./steps.ts"

const change = (step: Draft, changed: Partial<Identity.Identity>): void => {
  const { identity } = step.state
  if (identity !== undefined) update(step, { identity: { ...identity, ...changed } })
}

/** Writes the facts that differ from those on the disk. */
const store = (step: Draft, changed: Partial<Identity.StoredIdentity>): void => {
  const { identity } = step.state
  if (identity === undefined) return
  const { id = identity.id, voters = identity.voters } = changed
  if (id === identity.id && voters.join() === identity.voters.join()) return
  change(step, { id, voters, isUnrecorded: false, isStored: identity.isStored && id === identity.id })
  // All voters have their records by now, whatever their last notifications said.
  if (id !== identity.id) change(step, { origins: Identity.asRecorded(identity.origins) })
  submit(step, { _tag: "StoreIdentity", id, voters })
}

/**
 * Treats a server as absent. Its earlier messages may have come from the real member, which is
 * gone, so they are forgotten.
 */
const refuse = (step: Draft, from: ServerId, refusal: Identity.Refusal): void => {
  const { identity } = step.state
  if (identity === undefined || !isRemembered(step.state, from)) return
  change(step, { refused: { ...identity.refused, [from]: refusal } })
  remember(step, from, { last: undefined, history: undefined, isWaiting: false })
  connectionEnded(step, from)
}

/** Returns true if a notification counts. (Spec: Accepts in module Identity.) */
export const acceptsNotification = (step: Draft, input: Extract<Input, { _tag: "Notified" }>): boolean => {
  const { identity } = step.state
  if (identity === undefined) return true
  if (identity.startsAnew) return false
  const { origin, isEmpty = false } = input
  const { from, notification } = input.notification
  const known = isRemembered(step.state, from) && {
    origins: { ...identity.origins, [from]: origin },
    configurations: { ...identity.configurations, [from]: notification.configuration },
    refused: { ...identity.refused, [from]: undefined },
  }
  change(step, { isEmpty, ...known })
  if (origin !== undefined && Identity.isCopy(step.state.zab.settings.self, Identity.filesOf(step.state), origin)) {
    // A copy is a backup with epoch files, so it is repaired like a restored one.
    change(step, { isUnrecorded: false, mayBeRestored: true })
    beginRepair(step)
  }
  const refusal = Identity.refusalOf(step.state, notification, origin)
  if (refusal !== undefined) refuse(step, from, refusal)
  const other = Identity.voterToYieldTo(step.state, from, notification)
  if (other !== undefined) {
    change(step, { startsAnew: true })
    step.outputs.push({
      _tag: "StartAnew",
      why: `server ${other} has other data, and the tree of this server has always been empty`,
    })
  }
  const isIgnored = refusal !== undefined || Identity.isOutsider(step.state, from)
  // The known history is that of the sender's former files, and a leader would resign for it.
  if (isIgnored) remember(step, from, { history: undefined })
  // The answer tells the sender why it is ignored. Only a server with a role answers, so two
  // servers never answer each other endlessly.
  if (isIgnored && notification.state === "LOOKING" && step.state.election.state !== "LOOKING") greet(step, from)
  return !isIgnored && !Identity.isOutsider(step.state, notification.leader)
}

/**
 * Returns true if a heartbeat counts. Its sender may have got an id after its last notification, so
 * the id is checked again.
 */
export const acceptsHeartbeat = (step: Draft, from: ServerId, { ensembleId = noId }: Heartbeat): boolean => {
  if (Identity.isForeign(step.state, ensembleId)) refuse(step, from, { _tag: "OtherEnsemble", id: ensembleId })
  return step.state.identity?.refused[from] === undefined
}

/**
 * Takes the id and the voters from a packet of the quorum port. Returns true if Zab must get the
 * packet.
 */
export const acceptsPacket = (step: Draft, from: ServerId, packet: Packet): boolean => {
  const { identity, zab, reader } = step.state
  if (identity === undefined) return true
  if (identity.startsAnew) return false
  if ("acceptedEpoch" in packet && zab.role === "LEADING") {
    const { ensembleId = noId } = packet
    if (Identity.isForeign(step.state, ensembleId)) {
      const violation = `the learner has the data of ensemble ${Identity.idText(ensembleId)}, and this is ensemble ${Identity.idText(identity.id)}`
      step.outputs.push({ _tag: "Zab", output: { _tag: "Violation", from, violation } })
      return false
    }
    change(step, { learners: { ...identity.learners, [from]: packet.ensembleId } })
  } else if (packet._tag === "NEWLEADER" && isFollowing(zab, from))
    store(step, { voters: Identity.votersOf((reader?.inText(packet.config) ?? zab.settings).ensemble) })
  return true
}

/**
 * Stores the id that a leader has sent. The learner has the data of this leader, so an earlier id
 * does not describe its files any more. (Spec: Learn.)
 */
export const idReceived = (step: Draft, id: number): void => {
  if (step.state.zab.role === "FOLLOWING" && isEstablished(step.state.zab)) store(step, { id })
}

/**
 * Lets an established leader store its voters and an id, and send the stored id to the learners
 * that lack it. (Spec: Tell.)
 */
export const spreadId = (step: Draft): void => {
  const { identity: before, zab } = step.state
  if (before === undefined || !leads(step.state)) return
  const id = before.id === noId ? Identity.idToTake(step.state, before) : before.id
  store(step, { id, voters: Identity.votersOf(zab.settings.ensemble) })
  if (id === noId || step.state.identity?.isStored !== true) return
  for (const [to, known] of Identity.learnersWithIds(step.state)) {
    if (known === id) continue
    change(step, { learners: { ...step.state.identity.learners, [to]: id } })
    step.outputs.push(sendPacket(to, extendedPing("EnsembleId", id)))
  }
}

/** Handles the end of the task `StoreIdentity`. (Spec: Store.) */
export const identityStored = (step: Draft, id: number): void => {
  if (step.state.identity?.id === id) change(step, { isStored: true })
  taskFinished(step)
  spreadId(step)
  if (awaitsDisk(step.state)) leaveWhenDiskIsIdle(step)
}
