/** Encodes states of complete servers as rows of numbers. */
import { type Place, Store } from "../../explorer/cached.ts"
import { contentOf, Parts } from "../../explorer/parts.ts"
import { partsOfElection } from "../election/explorer/packing.ts"
import { partsOfZab } from "../zab/explorer/packing.ts"
import type { Server, Stage, World } from "./world.ts"

/** A server as text, without the values on which no step of an exploration depends: the interval of votes, a value for the shutdown, and the timers of a role that ends. */
const textOf = (server: Server): string => {
  const { peer } = server
  return contentOf({
    ...server,
    timers: peer?.leaving === true ? 0 : server.timers,
    peer: peer && { ...peer, synchronizedLast: [], election: { ...peer.election, notificationIntervalMs: 0 } },
  })
}

/** Encodes the states of one exploration. */
export class Packing {
  readonly stage: Stage
  readonly store: Store
  readonly servers = new Parts<Server>(textOf)
  /** The parts that the simulation of Zab also has, such as channels, faults, and values that only properties need. */
  readonly zab = partsOfZab()

  constructor(stage: Stage) {
    this.stage = stage
    const { layout, count } = stage
    const { channels, rests, ghosts } = this.zab
    const { notes } = partsOfElection()
    const parts: Parts<unknown>[] = []
    const put = <P>(place: Place<P>, all: Parts<P>): void => void (parts[place] = all as unknown as Parts<unknown>)
    for (let from = 0; from < count; from++) {
      put(layout.server(from), this.servers)
      for (let to = 0; to < count; to++) {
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
