import { expect, it } from "vitest"
import { withPeer } from "../../../src/protocol/extensions/peers.ts"
import { needsElection } from "../../../src/protocol/extensions/quick-election/later-epoch.ts"
import { three } from "../zookeeper/election/conversation.ts"
import { at, leading } from "./leading.ts"

it("the leader of epoch 3 resigns for a promise after failed terms or after `continue`, and for no other one", () => {
  const peers = withPeer({}, 3, { history: { peerEpoch: 0, zxid: at(0, 0) } })
  const resignsFor = (epoch: number): boolean => needsElection(peers, leading.zab, { configured: three, former: three }, 3, epoch)
  expect([3, 4, 6, 8, 500, 1000, 1006, 2000].filter(resignsFor)).toEqual([4, 6, 1000, 1006])
})
