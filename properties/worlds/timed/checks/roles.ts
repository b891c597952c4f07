/** The costly events within a role: a handover, the loss of a follower, and a snapshot. The disks and the faults of the run must justify them. */
import { weightOf } from "../../../../src/base/ensemble.ts"
import * as Zxid from "../../../../src/base/zxid.ts"
import { extensionOf } from "../../../../src/protocol/extensions/messages.ts"
import { historyOf, isPrefix } from "../../zab/world/world.ts"
import { isConnected } from "../due.ts"
import { isHealthy, isIntact } from "../predicates.ts"
import { isApache, isLinked, serverAt, surroundingsOf } from "../world.ts"
import { allHold, type Properties, type Property } from "./property.ts"

const stallsAreReal: Property = {
  ofOutput: {
    DropFollower: ({ output: { follower }, at, step: { input } }, { before }, course) => {
      const surroundings = surroundingsOf(before)
      // A server that has lost files must acknowledge no proposal.
      const works = isHealthy(before, follower - 1) && isIntact(before, follower - 1) && isLinked(surroundings, at, follower - 1)
      return allHold(course, {
        "a leader drops no follower whose disk and link work":
          input?._tag !== "HalfTick" || !works || surroundings.nowMs - course.calmSinceMs <= before.stage.role.tickMs,
      })
    },
  },
}

const successorCanLead: Property = {
  ofOutput: {
    Zab: ({ output: { output }, at, step: { before } }, { after }, course) => {
      if (output._tag === "Deliver" && output.successor !== undefined && before?.zab.role === "LEADING")
        return allHold(course, {
          "the successor has a weight among the new members":
            weightOf(after.stage.configurations.inTxn(output.txn)!.ensemble, output.successor) > 0,
        })
      if (output._tag !== "Send" || output.packet._tag !== "PING" || before?.zab.role !== "LEADING") return true
      const named = extensionOf(output.packet.zxid)
      if (named?._tag !== "HandOver") return true
      const successor = named.value - 1
      return allHold(course, {
        "Apache's servers take no part in a handover": !isApache(after.stage, successor) && !isApache(after.stage, output.to - 1),
        "the successor has the leader's history on its disk":
          !isConnected(after, at, successor) || isPrefix(serverAt(after, at).tree, historyOf(serverAt(after, successor).disk)),
      })
    },
  },
}

const syncIsCheap: Property = {
  ofOutput: {
    Zab: ({ output: { output }, at, step: { input } }, { before }, course) => {
      if (output._tag !== "SendSnapshot" || (input?._tag !== "Received" && input?._tag !== "LogRead")) return true
      const { packet } = input
      const { disk, tree, serving } = serverAt(before, at)
      if (packet._tag !== "ACKEPOCH" || serving !== "leader") return true
      const recent = tree.slice(Math.max(disk.snap.length, tree.length - before.stage.zab.windowSize))
      return allHold(course, {
        "a learner that lacks only recent transactions gets no snapshot": !recent.some(({ zxid }) => Zxid.equal(zxid, packet.lastZxid)),
      })
    },
  },
}

export const ofRoles: Properties = { StallsAreReal: stallsAreReal, SuccessorCanLead: successorCanLead, SyncIsCheap: syncIsCheap }
