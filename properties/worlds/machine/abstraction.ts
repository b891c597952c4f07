/**
 * The abstraction function of server state machines: maps a state to a state of module CompositionRounds or Peer, as plain data. The ids of the
 * servers must be 1, 2, …
 */
import type { PlainData } from "../../../packages/tla/src/index.ts"
import type { Peer } from "../../../src/protocol/extensions/peers.ts"
import type { Notification, Vote } from "../../../src/protocol/zookeeper/election/notification.ts"
import { noVote } from "../../../src/protocol/zookeeper/election/vote.ts"
import { hasEnded } from "../../../src/protocol/zookeeper/peer/roles.ts"
import { counterLimit, unheard, voteFields, zxidNumbers } from "../elections/abstraction/state.ts"
import { abstraction as zabAbstraction } from "../zab/world/abstraction.ts"
import { partOf, type Position, type Server, type Stage, type World } from "./world.ts"
import { asZabWorld } from "./zab-state.ts"

type Local = Readonly<Record<string, (server: Server) => PlainData>>

/** The variables that these modules add to those of Zab. `limit` is the constant CounterLimit. */
export const addedVariables = ({ layout, count }: Stage, limit: number) => {
  const positions = Array.from({ length: count }, (_, at): Position => at)
  const plainVote = (vote: Vote) => voteFields(vote, zxidNumbers(limit))
  const plainNote = (note: Notification | undefined): PlainData =>
    note === undefined ? unheard : { state: note.state, ...plainVote(note), round: note.electionEpoch }
  // A server lists the others by their positions among its present members.
  const table =
    (name: "received" | "outside") =>
    ({ peer }: Server): PlainData =>
      positions.map((at) => plainNote(peer?.election[name][peer.election.settings.ensemble.positions.get(at + 1) ?? -1]))
  const peers = (value: (other: Peer | undefined, server: Server) => PlainData) => (server: Server) =>
    positions.map((at) => value(server.peer?.peers[at + 1], server))
  const ofPeer: Local = {
    state: ({ peer }) => peer?.election.state ?? "DOWN",
    clock: ({ peer }) => peer?.election.clock ?? 0,
    vote: ({ peer }) => plainVote(peer?.election.vote ?? noVote),
    received: table("received"),
    outside: table("outside"),
    waiting: ({ peer }) => peer?.election.waiting ?? false,
    leaving: ({ peer }) => peer !== undefined && hasEnded(peer),
    serving: ({ serving }) => (serving === undefined ? "nobody" : serving === "read-only" ? "readers" : "all"),
  }
  const ofExtensions: Local = {
    last: peers((other) => plainNote(other?.last)),
    held: peers((other) => other?.isWaiting === true),
    gone: peers((other) => other?.connection === "gone"),
    joined: peers((other, { peer }) => other?.isLearner === true && peer?.zab.phase === "DISCOVERY"),
  }
  const wire = (world: World): PlainData =>
    positions.map((from) => positions.map((to) => plainNote(from === to ? undefined : partOf(world, layout.wire(from, to)))))
  return { ofPeer, ofExtensions, wire }
}

export const serversOf = (world: World): readonly Server[] =>
  world.stage.settings.map((_, at) => partOf(world, world.stage.layout.server(at)))

/** The state of the specification that corresponds to a state of the servers. */
export const abstraction = (world: World): Readonly<Record<string, PlainData>> => {
  const { ofPeer, ofExtensions, wire } = addedVariables(world.stage, counterLimit)
  const local = Object.entries({ ...ofPeer, ...(!world.stage.isPlain && ofExtensions) })
  return {
    ...zabAbstraction(asZabWorld(world)),
    ...Object.fromEntries(local.map(([name, read]) => [name, serversOf(world).map(read)])),
    wire: wire(world),
  }
}
