import { expect, it } from "vitest"
import { noId } from "../../../src/protocol/extensions/messages.ts"
import type { Input } from "../../../src/protocol/server/state.ts"
import { uninitialized } from "../../../src/base/zxid.ts"
import { at, heartbeat, joins, received, run, vote } from "../../protocol/server/leading.ts"
import { says } from "../../protocol/zookeeper/election/conversation.ts"
import { after, combinations, expectEqual, started } from "./comparison.ts"

const admission = { module: "Admission", unused: "Voter Leader files skipped beats vote status role epoch admitted".split(" ") }

const identity = { id: noId, voters: [], newId: 9, mayBeRestored: false }
const first = started([1, 2, 3], { currentEpoch: 1, acceptedEpoch: 2, lastZxid: at(1, 7), identity })

/** Server 1 leads, and has chosen its epoch if server 2 has joined. Server 3 connects. */
const situations = combinations({
  beats: [false, true],
  isAppointed: [false, true],
  hasChosen: [false, true],
  fills: [false, true],
  zxid: [undefined, uninitialized, at(0, 0)],
  files: [undefined, "intact", "lost"],
  availability: [undefined, "intact", "repairing", "filling"],
})

it("a leader refuses a follower under repair by Refuses", () =>
  expectEqual(
    admission,
    "Refuses(view, follower)",
    situations.map(({ beats, isAppointed, hasChosen, fills, zxid, files, availability }) => {
      const origin = files && { id: noId, voters: [], files, isEmpty: true, restored: undefined }
      const votes = (zxid === undefined ? [] : [says("LOOKING", { leader: 3, peerEpoch: 0, zxid }, 1)]).map((notification): Input => ({
        _tag: "Notified",
        notification: { _tag: "Received", from: 3, notification },
        origin,
      }))
      const leading = after(first, [
        ...(beats ? [{ _tag: "Beat", busyMs: 0 } as const] : []),
        { _tag: "PeerConnected", peer: 3 },
        ...(isAppointed ? [{ _tag: "Appointed", leader: 1 } as const] : [vote(2, 1), vote(3, 1)]),
        ...(hasChosen ? joins(2).slice(0, 2) : []),
        ...votes,
        ...(beats && availability ? [heartbeat(3, { state: "LOOKING", isIntact: availability === "intact", availability })] : []),
        { _tag: "LearnerConnected", learner: 3 },
      ])
      expect([leading.zab.role, leading.isAppointed, leading.zab.epoch > 0]).toEqual(["LEADING", isAppointed, hasChosen])
      const info = { acceptedEpoch: 0, serverId: 3, protocolVersion: 0x1_0000, configVersion: at(0, 0), ...(fills && { fills }) }
      const { outputs } = run(leading, received(3, { _tag: "FOLLOWERINFO", ...info }))
      return {
        view: { epoch: leading.zab.epoch, beats, isAppointed },
        follower: { fills, isEmpty: zxid === uninitialized, isLost: files === "lost", isRepairing: availability === "repairing" },
        answer: outputs.some((one) => one._tag === "Zab" && one.output._tag === "Close"),
      }
    }),
  ))
