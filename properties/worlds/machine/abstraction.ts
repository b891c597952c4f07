/**
 * The abstraction function of server state machines: maps a state to a state of module CompositionRounds or Peer, as plain data. The ids of the
 * servers must be 1, 2, …
 */
import type { PlainData } from "../../../packages/tla/src/index.ts"
import type { Peer } from "../../../src/protocol/extensions/peers.ts"
import { noVote } from "../../../src/protocol/zookeeper/election/vote.ts"
import { plainNotification, plainVote, unheard } from "../elections/abstraction/state.ts"
import { abstraction as zabAbstraction } from "../zab/world/abstraction.ts"
import { partOf, type Position, type Server, type World } from "./world.ts"
import { asZabWorld } from "./zab-checks.ts"

/** The state of the specification that corresponds to a state of the servers. */
export const abstraction = (world: World): Readonly<Record<string, PlainData>> => {
  const { layout, count, isPlain } = world.stage
  const positions = Array.from({ length: count }, (_, at): Position => at)
  const local = (value: (server: Server) => PlainData): PlainData => positions.map((at) => value(partOf(world, layout.server(at))))
  const table = (name: "received" | "outside"): PlainData =>
    local(({ peer }) =>
      positions.map((at) => {
        const note = peer?.election[name][at]
        return note === undefined ? unheard : plainNotification(note)
      }),
    )
  const peers = (value: (other: Peer | undefined, server: Server) => PlainData): PlainData =>
    local((server) => positions.map((at) => value(server.peer?.peers[at + 1], server)))
  return {
    ...zabAbstraction(asZabWorld(world)),
    state: local(({ peer }) => peer?.election.state ?? "DOWN"),
    clock: local(({ peer }) => peer?.election.clock ?? 0),
    vote: local(({ peer }) => plainVote(peer?.election.vote ?? noVote)),
    received: table("received"),
    outside: table("outside"),
    waiting: local(({ peer }) => peer?.election.waiting ?? false),
    wire: positions.map((from) =>
      positions.map((to) => {
        const note = from === to ? undefined : partOf(world, layout.wire(from, to))
        return note === undefined ? unheard : plainNotification(note)
      }),
    ),
    ...(!isPlain && {
      last: peers((other) => (other?.last === undefined ? unheard : plainNotification(other.last))),
      held: peers((other) => other?.isWaiting === true),
      gone: peers((other) => other?.connection === "gone"),
      joined: peers((other, { peer }) => other?.isLearner === true && peer?.zab.phase === "DISCOVERY"),
    }),
    leaving: local(({ peer }) => peer?.rolePhase._tag === "AwaitingDisk"),
    serving: local(({ serving }) => (serving === undefined ? "nobody" : serving === "read-only" ? "readers" : "all")),
  }
}
