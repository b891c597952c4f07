/** The single steps with which a server keeps its records: the end of a repair, the id of its ensemble, and its members. */
import { isVoter } from "../../../../src/base/ensemble.ts"
import * as Zxid from "../../../../src/base/zxid.ts"
import { noId } from "../../../../src/protocol/election/notification.ts"
import { extensionOf } from "../../../../src/protocol/machine/extensions.ts"
import { originOf } from "../../../../src/protocol/machine/identity.ts"
import { isInitial } from "../../../../src/protocol/machine/membership.ts"
import { isUnderRepair, shortageOf } from "../../../../src/protocol/machine/repair.ts"
import { hasEnded } from "../../../../src/protocol/machine/roles.ts"
import { attemptMs, settledPolls } from "../../../../src/protocol/machine/times.ts"
import { historyOf } from "../../zab/world/world.ts"
import { alarms, isApache, positionsOf, processAt, serverAt } from "../world.ts"
import { heardBy } from "./heartbeats.ts"
import { allHold, learnerOf, outputsOf, packetsOf, type Properties, type Property } from "./property.ts"

const repairGoesOn: Property = {
  ofStep: (step, _, course) => {
    const { before, state, input } = step
    const [was, { repair, zab }] = [before?.repair, state]
    if (!isUnderRepair(was)) return true
    const clears = outputsOf(step, "Repair").some(({ task }) => task._tag === "ClearLoss")
    const acknowledged = packetsOf(step).flatMap(({ packet }) => (packet._tag === "ACK" ? packet.zxid : []))
    if (!isUnderRepair(repair))
      return allHold(course, {
        "the withheld acknowledgements follow the return": was.withheld.every((zxid) => acknowledged.includes(zxid)),
      })
    const packet = input?._tag === "Received" && !hasEnded(state) ? input.packet : undefined
    const isOccasion = packet?._tag === "UPTODATE" || (packet?._tag === "PING" && packet.zxid.epoch >= 0)
    const isIdle = repair.clearing === undefined && zab.phase === "BROADCAST" && Zxid.equal(zab.heard, repair.freshAfter ?? zab.heard)
    const isPoll = input?._tag === "TimePassed" && input.timer === "repair" && before!.zab.role === "LOOKING" && was.clearing === undefined
    const fillers = isPoll ? shortageOf(before!)?.fillers : undefined
    const [isShort, isFiller] = [fillers?.length === 0, fillers?.includes(zab.settings.self) === true]
    return allHold(course, {
      "files without an id are replaced, and not continued":
        (step.action !== "HearDiff" && step.action !== "HearTrunc") ||
        before!.identity?.id !== noId ||
        Zxid.equal(before!.zab.processed, Zxid.zero) ||
        zab.barred === zab.epoch,
      "a loss is cleared once": clears === (was.clearing === undefined && repair.clearing !== undefined),
      "no proposal is acknowledged under repair": acknowledged.every(Zxid.isMarker),
      "a participant asks an idle leader for a transaction, and repeats that":
        hasEnded(state) ||
        outputsOf(step, "RequestTransaction").length > 0 === (isOccasion && isIdle && isVoter(zab.settings.ensemble, zab.settings.self)),
      "a server fills a quorum only if it is needed": !isPoll || repair.fills !== true || isFiller || before!.election.waiting,
      "a needed filler votes, unless a candidate is ready without it":
        !isFiller || repair.fills === true || heardBy(before!).some((one) => one.hasPreVoteQuorum && one.isElectable),
      "a poll keeps the round of a filler that stays":
        !isPoll ||
        was.fills !== true ||
        repair.fills !== true ||
        before!.election.waiting ||
        state.election.clock === before!.election.clock,
      "each poll has a next one": !isPoll || outputsOf(step, "SetTimer").some(({ timer }) => timer === "repair"),
      "the polls count a shortage without a break": !isPoll || repair.shortPolls === (isShort ? was.shortPolls + 1 : 0),
      "the operator hears of a shortage that lasts":
        state.members !== undefined || outputsOf(step, "AwaitIntact").length > 0 === (isShort && was.shortPolls >= settledPolls),
    })
  },
}

/** (Spec: module Identity.) */
const idIsRecorded: Property = {
  ofStep: (step, { before: world, after }, course) => {
    const { before, state, action } = step
    const { identity, zab } = state
    if (identity === undefined || (before?.identity === identity && action !== "HearNewLeaderAck") || step.input?._tag === "Notified")
      return true
    const { ensemble, self } = zab.settings
    if (before === undefined) {
      const { loss, identity: stored, disk } = serverAt(world, self - 1)
      const { files, restored } = originOf(state, false)
      return allHold(course, {
        "exactly complete files without records are reported as such":
          (files === "unrecorded") === (loss === undefined && stored === undefined),
        "exactly data without its epochs is reported as a backup":
          (restored !== undefined) === (loss?.verdict === "possible" && historyOf(disk).length > 0),
      })
    }
    const onDisk = serverAt(after, self - 1).identity?.id
    const sent = packetsOf(step).filter(({ packet }) => packet._tag === "PING" && extensionOf(packet.zxid)?._tag === "EnsembleId")
    const isChanged = identity.id !== before.identity!.id || identity.voters.join() !== before.identity!.voters.join()
    const spreads = action === "HearNewLeaderAck" && zab.phase === "BROADCAST" && identity.id !== noId && identity.id === onDisk
    const serving = ensemble.members.filter(({ id }) => learnerOf(state, id)?.progress === "SERVING" && !isApache(after.stage, id - 1))
    const known = serving.map(({ id }) => before.identity!.learners[id] ?? noId)
    const takesId = zab.role === "LEADING" && identity.id !== before.identity!.id
    const mayKnow = ensemble.members.filter(({ id, weight }) => id !== self && weight > 0)
    const listed = state.members === undefined ? [] : (state.next ?? state.election.settings).ensemble.members
    return allHold(course, {
      "a leader draws an id only if no other member can have one":
        !takesId ||
        known.includes(identity.id) ||
        (known.every((id) => id === noId) &&
          mayKnow.every((member) => serving.includes(member)) &&
          listed.every(({ id }) => id === self || learnerOf(state, id)?.progress === "SERVING")),
      "exactly a changed record is written": outputsOf(step, "Repair").some(({ task }) => task._tag === "StoreIdentity") === isChanged,
      "files with a record are reported as such": !isChanged || !identity.isUnrecorded,
      "only a stored id is sent, to those that lack it and read it": sent.every(
        ({ to }) => identity.id === onDisk && before.identity!.learners[to] !== onDisk && serving.some(({ id }) => id === to),
      ),
      "a learner gets the id with its synchronization": !spreads || serving.every(({ id }) => identity.learners[id] === onDisk),
    })
  },
}

/** (Spec: module Reconfiguration.) */
const knowsItsMembers: Property = {
  whenQuiet: ({ world }, course) =>
    world.stage.constants.spares === undefined ||
    positionsOf(world.stage).every((at) => {
      const { peer, disk, todo } = serverAt(world, at)
      if (peer?.members === undefined || todo.length > 0) return true
      const { last, inFiles } = peer.members
      const inLog = world.stage.configurations.lastIn(historyOf(disk))
      return allHold(course, {
        "a server's last members are in its log, or in its files": [inLog?.version, inFiles.version].includes(last.version),
      })
    }),
  ofStep: (step, { after }, course) => {
    const { before, state, input } = step
    const [was, { members, zab }] = [before?.members, state]
    if (members !== undefined && step.action === "HearNewLeader" && input?._tag === "Received" && input.packet._tag === "NEWLEADER") {
      const leaders = state.reader!.inText(input.packet.config)!
      const isOmitted = isInitial(leaders) && !isVoter(leaders.ensemble, zab.settings.self)
      if (!allHold(course, { "a learner knows if its leader's first members omit it": members.isUnlisted === isOmitted })) return false
    }
    const isEstablished = members !== undefined && outputsOf(step, "Established").length > 0 && zab.phase === "BROADCAST"
    if (was === undefined || members === undefined || (was === members && !isEstablished)) return true
    const { borrowed, postponed, isPausing, failedAttempts, last, inFiles } = members
    const [timer] = outputsOf(step, "SetTimer")
      .filter((one) => one.timer === "members")
      .slice(-1)
    const isTimed = Number.isFinite(processAt(after, zab.settings.self - 1).deadlines[alarms.indexOf("members")])
    const isNew = borrowed !== undefined && borrowed !== was.borrowed
    const inTree = after.stage.configurations.lastIn(serverAt(after, zab.settings.self - 1).tree)
    return allHold(course, {
      "a server borrows members only without a leader, and not in a pause":
        borrowed === undefined || (zab.role === "LOOKING" && !isPausing),
      "a server borrows only other members": !isNew || input?._tag !== "Notified" || borrowed.ensemble !== last.ensemble,
      "a server postpones other members only in a pause": postponed === undefined || isPausing,
      "each attempt and each pause ends": (borrowed === undefined && !isPausing) || isTimed,
      "each attempt gets its time, and a longer pause follows":
        (!isNew || timer?.afterMs === attemptMs) &&
        (!isPausing || was.isPausing || (timer?.afterMs ?? 0) > attemptMs * Math.max(1, was.failedAttempts)),
      "an established epoch ends the attempts": !isEstablished || (failedAttempts === 0 && !isPausing && members.foundWith === undefined),
      "a server knows the members in its tree": !isEstablished || members.inTree?.version === inTree?.version,
      "the members of a leader have a version": !isEstablished || zab.role !== "LEADING" || last.version > 0n,
      "the members in the files get only a later version":
        inFiles === was.inFiles || (inFiles.version > was.inFiles.version && inFiles.ensemble === was.inFiles.ensemble),
    })
  },
}

export const ofRecords: Properties = { RepairGoesOn: repairGoesOn, IdIsRecorded: idIsRecorded, KnowsItsMembers: knowsItsMembers }
