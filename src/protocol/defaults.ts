/** Settings and a disk for a first program with `zoocheck/protocol`. */
import type { Ensemble, ServerId } from "../base/ensemble.ts"
import { usualSizes } from "../base/sizes.ts"
import { epochMax, zero } from "../base/zxid.ts"
import { times } from "./zookeeper/election/election.ts"
import { pauses } from "./zookeeper/peer/roles.ts"
import type { Settings } from "./zookeeper/peer/state.ts"
import type { Recovered } from "./zookeeper/zab/state.ts"

/** The usual settings of a peer, with an `initLimit` of 20 s, and without the read-only mode. */
export const peerSettings = (ensemble: Ensemble, self: ServerId): Settings => {
  const member = { ensemble, self, configuration: "" }
  return {
    election: { ...member, ...times },
    zab: { ...member, windowSize: usualSizes.protocol.windowSize, lastCounter: 2 ** 32 - 1, lastEpoch: epochMax },
    role: { ...pauses, initLimitMs: 20_000, observerDelayMs: 0, readOnlyAfterMs: null },
  }
}

/** The disk of a server that has never run. */
export const emptyDisk: Recovered = { acceptedEpoch: 0, currentEpoch: 0, lastZxid: zero, base: zero, window: [] }
