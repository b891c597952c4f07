import { it } from "vitest"
import { discarding } from "../../../properties/worlds/timed/contract.ts"
import type { Zxid } from "../../../src/base/zxid.ts"
import type { Packet } from "../../../src/protocol/zookeeper/zab/packet.ts"
import { at, received, run, vote } from "../../protocol/server/leading.ts"
import { after, combinations, expectEqual, started } from "./comparison.ts"

const numberOf = ({ epoch, counter }: Zxid): number => 10 * epoch + counter

const situations = combinations({
  current: [0, 2],
  last: [at(0, 0), at(2, 5)],
  epoch: [2, 3, 501, 502, 1002],
  knownCommit: [undefined, ...combinations({ zxid: [at(2, 4), at(3, 0)], epoch: [2, 3], leader: [2, 3] })],
  kept: [at(2, 3), at(2, 4), at(2, 6)],
  _tag: ["TRUNC", "SNAP"],
})

it("a learner of server 2 saves its tree by MustSave", () =>
  expectEqual(
    discarding,
    "MustSave(view, zxid)",
    situations.map(({ current, last, epoch, knownCommit, kept, _tag }) => {
      const first = started([1, 2, 3], { currentEpoch: current, acceptedEpoch: current, lastZxid: last })
      const promised = after({ ...first, knownCommit }, [
        vote(2, 2),
        vote(3, 2),
        received(2, { _tag: "LEADERINFO", epoch, protocolVersion: 0x1_0000 }),
        ...(epoch > current ? [{ _tag: "AcceptedEpochWritten", epoch } as const] : []),
      ])
      const packet: Packet = _tag === "SNAP" ? { _tag, zxid: kept, content: [] } : { _tag, zxid: kept }
      const known = knownCommit === undefined ? { zxid: 0, epoch: 0, leader: 0 } : { ...knownCommit, zxid: numberOf(knownCommit.zxid) }
      return {
        view: { current, known, last: numberOf(last), epoch, leader: 2 },
        zxid: numberOf(kept),
        answer: run(promised, received(2, packet)).outputs.some((one) => one._tag === "Repair" && one.task._tag === "SaveTree"),
      }
    }),
  ))
