/**
 * Lets leaders hand over to a successor. One transaction of each epoch is a reconfiguration that gives its leader other addresses. The members
 * stay the same, so all properties of a fixed ensemble apply.
 */
import type { Ensemble, ServerId } from "../../../src/base/ensemble.ts"
import { membersAtStart } from "../../../src/protocol/zookeeper/reconfiguration/membership.ts"
import type { Settings } from "../../../src/protocol/server/state.ts"
import type { Packet } from "../../../src/protocol/zookeeper/zab/packet.ts"

const versionOf = (epoch: number, counter: number): bigint => (BigInt(epoch) << 32n) + BigInt(counter)

/** The settings of a server with `reconfigEnabled`. The transactions of epoch 1 exist at the start, and change nothing. */
export const handOverSettings = (ensemble: Ensemble, self: ServerId, counter: number): Pick<Settings, "members" | "reader"> => {
  // A leader attaches the configuration to its transaction. Checks compare transactions as JSON, which must not contain it.
  const first = { ensemble, text: "", version: versionOf(1, 0), toJSON: () => undefined }
  const role = ensemble.members.find(({ id }) => id === self)?.role ?? "participant"
  return {
    members: membersAtStart({ id: self, role }, first, undefined),
    reader: {
      inTxn: ({ zxid, payload: proposer }) =>
        zxid.epoch > 1 && zxid.counter === counter
          ? { ...first, version: versionOf(zxid.epoch, counter), needsRestart: proposer === self }
          : undefined,
      inText: () => undefined,
      withVersion: (configuration, version) => ({ ...configuration, version }),
      isForAll: () => true,
    },
  }
}

/** A packet on its way: the specification has only COMMIT and INFORM, and ignores the successor in them. */
export const asSpecified = (packet: Packet): Packet => {
  if (packet._tag === "COMMITANDACTIVATE") return { ...packet, _tag: "COMMIT" }
  return packet._tag === "INFORMANDACTIVATE" ? { ...packet, _tag: "INFORM" } : packet
}

/** The packet that was sent. */
export const asReceived = (packet: Packet): Packet =>
  "designatedLeader" in packet ? ({ ...packet, _tag: "txn" in packet ? "INFORMANDACTIVATE" : "COMMITANDACTIVATE" } as Packet) : packet
