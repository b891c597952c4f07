/** The records on a server's disk agree with its conduct: the mark of a loss, the id of its ensemble, and its members. */
import * as Zxid from "../../../../src/base/zxid.ts"
import { extensionOf } from "../../../../src/protocol/extensions/messages.ts"
import { addressBook } from "../../../../src/protocol/zookeeper/reconfiguration/membership.ts"
import { historyOf } from "../../zab/world/world.ts"
import { isGivenUp } from "../predicates.ts"
import { positionsOf, serverAt } from "../world.ts"
import { allHold, type Properties, type Property } from "./property.ts"

const repairGoesOn: Property = {
  ofOutput: {
    Zab: ({ output: { output }, at }, { after }, course) => {
      const { loss, isLost } = serverAt(after, at)
      if (output._tag !== "Send" || (loss === undefined && isLost !== true)) return true
      const { packet } = output
      return allHold(course, {
        "a server acknowledges no proposal while its disk has the mark of a loss": packet._tag !== "ACK" || Zxid.isMarker(packet.zxid),
        "a server that has lost files confirms no leader":
          packet._tag !== "PING" || extensionOf(packet.zxid)?._tag !== "Confirmation" || isLost !== true || isGivenUp(after),
      })
    },
    Repair: ({ output: { task }, at }, { after }, course) =>
      task._tag !== "ClearLoss" ||
      allHold(course, { "a loss is cleared once": serverAt(after, at).todo.filter(({ _tag }) => _tag === "ClearLoss").length === 1 }),
  },
}

const idIsRecorded: Property = {
  ofOutput: {
    Zab: ({ output: { output }, at, step: { state } }, { after }, course) => {
      if (output._tag !== "Send" || output.packet._tag !== "PING" || state.zab.role !== "LEADING") return true
      const sent = extensionOf(output.packet.zxid)
      return (
        sent?._tag !== "EnsembleId" ||
        allHold(course, { "a leader sends only the id on its disk": sent.value === serverAt(after, at).identity?.id })
      )
    },
  },
}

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
  ofOutput: {
    // The role can end in the same step, so only the output names the leader.
    Connect: ({ output, step: { state } }, _, course) =>
      state.members === undefined ||
      allHold(course, {
        "a server has the address of its leader": addressBook(state.members).some(({ ensemble }) => ensemble.positions.has(output.leader)),
      }),
    Established: (
      {
        at,
        step: {
          state: { members, zab },
        },
      },
      { after },
      course,
    ) =>
      members === undefined ||
      zab.phase !== "BROADCAST" ||
      allHold(course, {
        "a server knows the members in its tree":
          members.inTree?.version === after.stage.configurations.lastIn(serverAt(after, at).tree)?.version,
        "the members of a leader have a version": zab.role !== "LEADING" || members.last.version > 0n,
      }),
  },
}

export const ofRecords: Properties = { RepairGoesOn: repairGoesOn, IdIsRecorded: idIsRecorded, KnowsItsMembers: knowsItsMembers }
