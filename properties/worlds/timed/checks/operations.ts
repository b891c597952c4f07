/** The properties of lost and foreign files, and of changes of the members. */
import { type Ensemble, ensembleOf, quorumsMeet } from "../../../../src/base/ensemble.ts"
import { refusalTexts } from "../../../../src/protocol/extensions/identity/texts.ts"
import { noId } from "../../../../src/protocol/extensions/messages.ts"
import { shortageText } from "../../../../src/protocol/extensions/repair/texts.ts"
import { viewOf } from "../../../../src/protocol/server/facts.ts"
import type { Output } from "../../../../src/protocol/server/state.ts"
import type { DiskTask } from "../../../../src/protocol/zookeeper/zab/disk-task.ts"
import type { Txn } from "../../../../src/protocol/zookeeper/zab/packet.ts"
import { upTo } from "../../../../src/protocol/zookeeper/zab/state.ts"
import { isExempt } from "../../../engine/exemptions.ts"
import { foreignPayload, historyOf, sameTxn } from "../../zab/world/world.ts"
import { changesMembers } from "../../machine/configurations.ts"
import { keyOf } from "../../machine/configurations.ts"
import * as Is from "../predicates.ts"
import { backup, standalone } from "../../machine/replacements.ts"
import { participantsMin } from "../turn.ts"
import { ghostsOf, has, isApache, type Position, positionsOf, serverAt, type Stage, surroundingsOf, type World } from "../world.ts"
import type { Properties, Property } from "./property.ts"

// Lost and foreign files

/** The time in which servers meet one that has started, or that they reach again. */
export const meetingMs = 3000

const warnsOnlyOfLoss: Property = {
  ofOutput: {
    Repair: ({ output: { task }, at }, { after }, { hasContinued, contract }) => {
      const { disk, tree } = serverAt(after, at)
      // After a further loss, the files of a server can again be older than the epochs that the operator has skipped.
      const seemsLeftOut = hasContinued && contract.seemsSkipped(disk.current, disk.accepted)
      return task._tag !== "SaveTree" || Is.isGivenUp(after) || seemsLeftOut || tree[0]?.payload === foreignPayload
    },
    AwaitIntact: ({ at, step: { state } }, { after }, { calmSinceMs }) => {
      const text = shortageText(viewOf(state)) ?? ""
      if (!/: servers? \d.* under repair.*; start .*continue` on servers? \d/.test(text)) return false
      if (surroundingsOf(after).nowMs - calmSinceMs <= meetingMs || Is.hasFaults(after)) return true
      if (!Is.membersOf(after).positions.has(at + 1)) return true
      return !Is.needsNoOperator(after) && !/(?:is|are) missing/.test(text)
    },
    StartAnew: ({ at }, { after }) => serverAt(after, at).tree.length === 0 && serverAt(after, at).loss?.verdict !== "certain",
  },
}

/** True if a task removes a transaction from a disk that the ensemble had committed before an operator continued without it. */
const discardsCommit = (world: World, at: Position, task: DiskTask): boolean => {
  if (task._tag !== "Truncate" && task._tag !== "InstallSnapshot") return false
  const history = historyOf(serverAt(world, at).disk)
  const kept = task._tag === "Truncate" ? upTo(history, task.zxid) : [...(task.content as readonly Txn[]), ...(task.later ?? [])]
  return history.some((txn, place) => sameTxn(txn, ghostsOf(world).committed[place]) && !kept.some((one) => sameTxn(txn, one)))
}

const discardedIsSaved: Property = {
  ofStep: ({ state, outputs }, { before }, { hasContinued, savers, contract }) => {
    const at = state.zab.settings.self - 1
    if (state.zab.role === "LOOKING") savers.delete(at)
    if (outputs.some((output) => output._tag === "Repair" && output.task._tag === "SaveTree")) savers.add(at)
    const discards = (output: Output): boolean =>
      output._tag === "Zab" && output.output._tag === "Do" && discardsCommit(before, at, output.output.task)
    return !hasContinued || savers.has(at) || !outputs.some(discards) || !contract.seemsSkipped(state.zab.currentEpoch, state.zab.epoch)
  },
}

const membersShareId: Property = {
  whenQuiet: ({ world }, course) => {
    if (!course.rests) return true
    const members = Is.membersOf(world)
    const stored = members.members.flatMap(({ id }) => (isApache(world.stage, id - 1) ? [] : [serverAt(world, id - 1)]))
    const ids = new Set(stored.map(({ identity }) => identity?.id ?? noId))
    if (members.members.length > stored.length && isExempt("NoIdBesideApache")) return [...ids].filter((id) => id !== noId).length <= 1
    const voters = members.members.flatMap(({ id, weight }) => (weight > 0 ? [id] : [])).join()
    const [id = noId] = ids
    const isSame = id === (course.ensembleId ??= id)
    return (
      ids.size === 1 &&
      id !== noId &&
      isSame &&
      stored.every(({ identity, loss }) => loss !== undefined || identity?.voters.join() === voters)
    )
  },
}

const refusalsAreLogged: Property = {
  whenQuiet: ({ world, calmMs }, { replacement }) => {
    const running = positionsOf(world.stage).filter((at) => serverAt(world, at).peer !== undefined)
    const refusing = running.filter((at) => refusalTexts(serverAt(world, at).peer!).length > 0)
    // A new server takes the first, uncommitted writes of an ensemble for a backup, until its leader has a node.
    const isRight = (at: Position): boolean =>
      world.stage.constants.isNew === true &&
      !Is.isIntact(world, at) &&
      serverAt(world, at).tree.length > 0 &&
      isExempt("FirstWritesSeemBackup")
    if (replacement === undefined) return refusing.every(isRight) || Is.isGivenUp(world)
    return calmMs <= meetingMs || !running.some((at) => Is.isForeign(world, at)) || refusing.length === running.length
  },
}

const noForeignNodes: Property = {
  whenQuiet: ({ world }, { replacement }) =>
    replacement === undefined ||
    replacement === backup ||
    replacement === standalone ||
    positionsOf(world.stage).every(
      (at) =>
        !Is.servesClients(world, at) ||
        Is.isForeign(world, at) ||
        serverAt(world, at).tree.every(({ payload }) => payload !== foreignPayload),
    ),
}

// Members

/** True if no quorum of one ensemble is disjoint from a quorum of the other. Tries all sets of servers. */
const haveCommonQuorums = (stage: Stage, one: Ensemble, other: Ensemble): boolean =>
  Array.from({ length: 2 ** stage.count }, (_, bits) => bits).every((bits) => {
    const [inside, outside] = [bits, ~bits].map((some) => positionsOf(stage).filter((at) => has(some, at)))
    return !Is.isQuorumIn(one, inside!) || !Is.isQuorumIn(other, outside!)
  })

const changesAreSafe: Property = {
  ofOutput: {
    Zab: ({ output: { output }, at, step: { before } }, { after }) => {
      if (output._tag !== "Proposed" || !changesMembers(output.txn)) return true
      const { stage } = after
      const { ensemble } = stage.configurations.inTxn(output.txn)!
      const former = stage.configurations.membersAfter(serverAt(after, at).tree)
      const { pending, learners, settings } = before!.zab
      const acknowledging = settings.ensemble.members.flatMap(({ id, role }, position) =>
        id === settings.self || (role === "participant" && learners[position]?.progress === "SERVING") ? [id - 1] : [],
      )
      return (
        ![...pending].some(changesMembers) &&
        ensemble.voters.length >= participantsMin &&
        Is.isQuorumIn(ensemble, acknowledging) &&
        haveCommonQuorums(stage, former, ensemble)
      )
    },
  },
}

const changesComplete: Property = {
  whenQuiet: ({ world, calmMs }, { change }) => {
    if (change === undefined || calmMs === 0) return true
    const { event, before, leader } = change
    const voters = event.members.filter(({ role }) => role === "participant")
    const following = [leader, ...Is.learnersOf(before, leader).filter((at) => serverAt(before, at).serving === "follower")]
    // With groups, a chain can need more than a quorum of the last members.
    const hasGroups = [...voters, ...Is.membersOf(before).members].some(({ group }) => group !== 0)
    const suffice = hasGroups ? voters.every(({ id }) => following.includes(id - 1)) : Is.isQuorumIn(ensembleOf(event.members), following)
    if (voters.length < participantsMin || !suffice) return true
    // A step of a chain can depend on a follower whose failure the leader has not noticed yet.
    const { learners, settings } = serverAt(before, leader).peer!.zab
    const countsOnFailed = settings.ensemble.members.some(
      ({ id, role }, position) => role === "participant" && learners[position]?.progress === "SERVING" && !following.includes(id - 1),
    )
    if (countsOnFailed && !quorumsMeet(Is.membersOf(before), ensembleOf(event.members)) && isExempt("ChangeNeedsFailed")) return true
    return keyOf(Is.membersOf(world).members) === keyOf(event.members)
  },
}

export const ofOperations: Properties = {
  WarnsOnlyOfLoss: warnsOnlyOfLoss,
  DiscardedIsSaved: discardedIsSaved,
  MembersShareId: membersShareId,
  RefusalsAreLogged: refusalsAreLogged,
  NoForeignNodes: noForeignNodes,
  ChangesAreSafe: changesAreSafe,
  ChangesComplete: changesComplete,
}
