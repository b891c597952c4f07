import { it } from "vitest"
import { setOf } from "../../../properties/worlds/elections/checks/specification.ts"
import { zero } from "../../../src/base/zxid.ts"
import { missingFounders } from "../../../src/protocol/extensions/bootstrap/bootstrap.ts"
import { type Peers, withNotification } from "../../../src/protocol/extensions/peers.ts"
import { viewOf } from "../../../src/protocol/server/facts.ts"
import { at } from "../../protocol/server/leading.ts"
import { says, voteFor } from "../../protocol/zookeeper/election/conversation.ts"
import { combinations, expectEqual, started } from "./comparison.ts"

const founding = { module: "Founding", unused: ["MaxFaults", "MaxWrites", "files", "heard", "faults", "hasDropped"] }

it("a server founds an ensemble by MayFound", () =>
  expectEqual(
    founding,
    "MayFound(own, leader)",
    combinations({
      loss: [undefined, "possible"],
      isInitialized: [false, true],
      heard: [[], [2], [3], [2, 3]],
      peerEpoch: [0, 1],
      zxid: [zero, at(0, 4), at(1, 4)],
    }).map(({ loss, isInitialized, heard, peerEpoch, zxid }) => {
      const peers = [...heard].reduce<Peers>((all, id) => withNotification(all, id, says("LOOKING", voteFor(id), 1)), {})
      const state = { ...started([1, 2, 3], { loss, isInitialized }, true), peers }
      return {
        Voter: setOf([1, 2, 3]),
        own: { mayBeNew: loss !== undefined, hasConsent: isInitialized, heard: setOf([1, ...heard]) },
        leader: { hasEpoch: peerEpoch > 0, wasStandalone: zxid.epoch === 0 && zxid.counter > 0 },
        answer: missingFounders(viewOf(state), { peerEpoch, zxid }).length === 0,
      }
    }),
  ))
