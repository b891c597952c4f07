/** Encodes states of server state machines as rows of numbers. */
import type { Link } from "../../../src/protocol/extensions/heartbeats/state.ts"
import type { Heartbeat } from "../../../src/protocol/extensions/messages.ts"
import type { Peer } from "../../../src/protocol/extensions/peers.ts"
import { isUnderRepair } from "../../../src/protocol/extensions/repair/state.ts"
import type { State } from "../../../src/protocol/server/state.ts"
import { awaitsDisk } from "../../../src/protocol/zookeeper/peer/roles.ts"
import { type Place, Store } from "../../engine/explorer/cached.ts"
import { contentOf, Parts } from "../../engine/explorer/parts.ts"
import { partsOfElection } from "../elections/explorer/packing.ts"
import { partsOfZab } from "../zab/explorer/packing.ts"
import { keyOf } from "./configurations.ts"
import { heartbeatPlace } from "./default/port.ts"
import { hasHeartbeats, isDefault } from "./default/world.ts"
import { type Server, type Stage, timerBits, type World } from "./world.ts"

/** The values of another server on which steps depend. The others only change the length of a timer, or cause attempts to connect. */
const knownOf = ({ last, isWaiting, isLearner, history, connection }: Peer, { zab }: State): readonly unknown[] => [
  last,
  isWaiting,
  isLearner && zab.phase === "DISCOVERY",
  history,
  connection,
]

/** A configuration's text has the number of its members, and its version. */
const configurationsIn = (members: object | undefined): unknown =>
  Object.values(members ?? {}).map((value: { text?: string } | undefined) => value?.text ?? value)

/** A heartbeat gets its answer at once, so its question no longer counts. */
const linkOf = ({ last, reportedBeats, silentLeaders = 0, ...link }: Link): readonly unknown[] => [
  link,
  last === undefined ? reportedBeats : { ...last, asks: 0 },
  silentLeaders,
]

/** The values on which steps of the default server depend, too. The polls for the log do not count, nor do unset fields. */
const ofDefault = ({ election, zab, repair, knownCommit, hasServed, founding, members, next, heartbeats }: State) => ({
  heartbeats: heartbeats && { ...heartbeats, links: Object.entries(heartbeats.links).map(([id, link]) => [id, linkOf(link)]) },
  repair: isUnderRepair(repair) ? { repeated: undefined, fills: false, ...repair, shortPolls: 0 } : repair,
  knownCommit,
  hasServed,
  founding,
  members: [configurationsIn(members), election.settings.configuration, zab.settings.configuration, keyOf(zab.settings.ensemble.members)],
  next: next?.text,
})

/**
 * A server as text, without the values on which no step of an exploration depends: the lengths of timers, the timers of a role that has ended
 * or of pauses that take no time, and the values for a shutdown, for stalls, for saving a tree, for standalone members and for other members.
 */
const textOf = (server: Server, stage: Stage): string => {
  const { pauses } = stage
  const { peer } = server
  const inFiles = server.inFiles?.text
  if (peer === undefined) return contentOf({ ...server, inFiles })
  const hasRoleTimer = !awaitsDisk(peer) && (pauses || peer.zab.role !== "FOLLOWING")
  return contentOf({
    ...server,
    inFiles,
    timers: hasRoleTimer ? server.timers : server.timers & ~timerBits.role,
    peer: {
      ...peer,
      election: { ...peer.election, notificationIntervalMs: 0 },
      end: { ...peer.end, settings: 0, pauseMs: pauses && peer.end.pauseMs > 0 },
      peers: Object.entries(peer.peers).map(([id, other]) => [id, knownOf(other, peer)]),
      synchronizedLast: 0,
      unasked: 0,
      stalls: 0,
      knownCommit: 0,
      hasServed: 0,
      founding: 0,
      copyAgreesWith: 0,
      members: 0,
      reader: 0,
      next: 0,
      ...(isDefault(stage) && ofDefault(peer)),
    },
  })
}

/** Encodes the states of one exploration. */
export class Packing {
  readonly stage: Stage
  readonly store: Store
  readonly servers = new Parts<Server>((server) => textOf(server, this.stage))
  /** The parts that the simulation of Zab also has, such as channels, faults, and values that only properties need. */
  readonly zab = partsOfZab()

  constructor(stage: Stage) {
    this.stage = stage
    const { layout, count } = stage
    const { channels, rests, ghosts } = this.zab
    const { notes } = partsOfElection()
    const heartbeats = new Parts<Heartbeat | undefined>(contentOf, undefined)
    const parts: Parts<unknown>[] = []
    const put = <P>(place: Place<P>, all: Parts<P>): void => void (parts[place] = all as unknown as Parts<unknown>)
    for (let from = 0; from < count; from++) {
      put(layout.server(from), this.servers)
      for (let to = 0; to < count; to++) {
        if (hasHeartbeats(stage)) put(heartbeatPlace(stage, from, to), heartbeats)
        if (from === to) continue
        put(layout.channel(from, to), channels)
        put(layout.wire(from, to), notes)
      }
    }
    put(layout.rest, rests)
    put(layout.ghosts, ghosts)
    this.store = new Store(parts)
  }

  pack({ parts }: World): Int32Array {
    return this.store.pack(parts)
  }
}
