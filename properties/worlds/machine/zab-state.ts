/** Converts states of server state machines to states of the simulation of Zab, which the properties of Zab read. */
import { hasEnded } from "../../../src/protocol/zookeeper/peer/roles.ts"
import type { Packet } from "../../../src/protocol/zookeeper/zab/packet.ts"
import { type State, upTo, withoutRole } from "../../../src/protocol/zookeeper/zab/state.ts"
import * as Zab from "../zab/world/world.ts"
import { isAheadOfZab, partOf, type Position, type Server, type Stage, type World } from "./world.ts"

/** The tasks that the simulation of Zab also has. */
export const tasksOfZab = (todo: Server["todo"]): Zab.Server["todo"] =>
  todo.filter((task) => task._tag !== "ClearLoss" && task._tag !== "StoreIdentity")

/** A server lists its learners by their positions among its present members, and the properties by those among all servers. */
const withAllLearners = ({ ensemble }: Zab.Stage, state: State): State => ({
  ...state,
  learners: ensemble.members.map(({ id }) => state.learners[state.settings.ensemble.positions.get(id) ?? -1]),
})

/**
 * Converts a server to a server of the simulation of Zab. A server that is down, or that waits for its connection to a leader, is LOOKING
 * there. A server that is down has only what a power loss leaves. The rest of its log is in `todo`, because the next start flushes it.
 */
export const asZabServer = ({ zab }: Stage, position: Position, server: Server): Zab.Server => {
  const { disk, peer, tree, todo, unsent, isLost, forgotten } = server
  const losses = isLost === undefined && forgotten === undefined ? undefined : { isLost, forgotten }
  if (peer === undefined) {
    const unflushed = disk.log.slice(disk.flushed).map((txn) => ({ _tag: "Append", txn }) as const)
    return { ...Zab.started(zab, position, { ...disk, log: disk.log.slice(0, disk.flushed) }), todo: unflushed, ...losses }
  }
  const inZab = unsent === undefined ? peer.zab : { ...peer.zab, ...withoutRole(peer.zab.settings) }
  const trees = isAheadOfZab(server) ? { tree: upTo(tree, peer.zab.processed), shown: tree } : { tree }
  const notices = peer.earlyCommit && { announced: peer.earlyCommit.announced }
  return {
    disk,
    peer: zab.membersAfter === undefined ? inZab : withAllLearners(zab, inZab),
    ...trees,
    ...notices,
    ...(hasEnded(peer) && { isLeaving: true }),
    ...(peer.repair?._tag === "UnderRepair" && { isUnderRepair: true }),
    todo: tasksOfZab(todo),
    ...losses,
  }
}

/** The packets of a connection that the specification has. */
export const specified = (packets: readonly Packet[]): readonly Packet[] =>
  packets.some(isPing) ? packets.filter((one) => !isPing(one)) : packets

const isPing = ({ _tag }: Packet): boolean => _tag === "PING"

const areSame = (some: readonly Packet[], others: readonly Packet[]): boolean =>
  some.length === others.length && some.every((packet, at) => packet === others[at])

/** Converts a state to the corresponding state of the simulation of Zab. */
export const asZabWorld = (world: World): Zab.World => {
  const { stage } = world
  const { layout, count } = stage
  const positions = Array.from({ length: count }, (_, position) => position)
  return {
    stage: stage.zab,
    servers: positions.map((at) => asZabServer(stage, at, partOf(world, layout.server(at)))),
    channels: positions.flatMap((from) => positions.map((to) => (from === to ? [] : specified(partOf(world, layout.channel(from, to)))))),
    ...partOf(world, layout.rest),
    ...partOf(world, layout.ghosts),
  }
}

/** True if both servers correspond to the same server of the simulation of Zab. Most notifications change only the election. */
const isSameInZab = (was: Server, is: Server): boolean =>
  was.disk === is.disk &&
  was.tree === is.tree &&
  was.isLost === is.isLost &&
  was.todo === is.todo &&
  was.peer?.zab === is.peer?.zab &&
  was.peer?.rolePhase._tag === is.peer?.rolePhase._tag &&
  was.peer?.repair?._tag === is.peer?.repair?._tag &&
  was.peer?.earlyCommit?.announced === is.peer?.earlyCommit?.announced &&
  (was.unsent === undefined) === (is.unsent === undefined)

/**
 * The same as `asZabWorld`, for the state after a step. Unchanged parts are the same objects as in `zab`, the result for the state `before`.
 * Returns `zab` itself if nothing has changed.
 */
export const zabWorldAfter = (before: World, zab: Zab.World, world: World): Zab.World => {
  const { stage, parts } = world
  const { layout, count } = stage
  let { servers, channels } = zab
  for (let at = 0; at < count; at++) {
    const place = layout.server(at)
    const [was, is] = [before.parts[place] as Server, parts[place] as Server]
    if (was !== is && !isSameInZab(was, is)) servers = servers.with(at, asZabServer(stage, at, is))
    for (let to = 0; to < count; to++) {
      if (to === at) continue
      const channel = layout.channel(at, to)
      if (parts[channel] === before.parts[channel]) continue
      const packets = specified(partOf(world, channel))
      if (!areSame(packets, channels[at * count + to] ?? [])) channels = channels.with(at * count + to, packets)
    }
  }
  const { cut, faults } = partOf(world, layout.rest)
  const { initial, committed } = partOf(world, layout.ghosts)
  const isSame =
    servers === zab.servers &&
    channels === zab.channels &&
    cut === zab.cut &&
    faults === zab.faults &&
    initial === zab.initial &&
    committed === zab.committed
  return isSame ? zab : { stage: zab.stage, servers, channels, cut, faults, initial, committed }
}
