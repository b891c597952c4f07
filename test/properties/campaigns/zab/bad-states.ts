/** Correct states with one wrong change. They test the invariants that no mutant violates first. */
import * as Zxid from "../../../../src/base/zxid.ts"
import type { Packet, Txn } from "../../../../src/protocol/zookeeper/zab/packet.ts"
import type { State } from "../../../../src/protocol/zookeeper/zab/state.ts"
import type { Server, World } from "../../../../properties/worlds/zab/world/world.ts"

/** Replaces one server of a world. */
export const withServer = (world: World, position: number, change: (server: Server) => Server): World => ({
  ...world,
  servers: world.servers.map((server, at) => (at === position ? change(server) : server)),
})

const withPeer = (server: Server, change: Partial<State>): Server =>
  server.peer === undefined ? server : { ...server, peer: { ...server.peer, ...change } }

/** The positions of a leader and a follower that are both in the broadcast phase and have applied transactions. */
export const placesIn = ({ servers }: World): { readonly leader: number; readonly learner: number } | undefined => {
  const leader = servers.findIndex(({ peer, tree }) => peer?.role === "LEADING" && peer.phase === "BROADCAST" && tree.length > 2)
  const learner = servers.findIndex(
    ({ peer, tree, disk }) => peer?.role === "FOLLOWING" && peer.phase === "BROADCAST" && tree.length > 2 && disk.log.length > 2,
  )
  return leader < 0 || learner < 0 ? undefined : { leader, learner }
}

const foreign: Txn = { zxid: { epoch: 9, counter: 1 }, payload: 1 }

const withoutMiddle = (txns: readonly Txn[]): readonly Txn[] => txns.toSpliced(1, 1)

const withPacket = (world: World, from: number, to: number, packet: Packet): World => ({
  ...world,
  channels: world.channels.with(from * world.stage.count + to, [packet]),
})

/** An ACK that arrives while the leader has this record of the learner. */
const withAck = (
  world: World,
  leader: number,
  learner: number,
  progress: "SYNCING" | "SERVING",
  zxid: (epoch: number) => Zxid.Zxid,
): World => {
  const { epoch, learners } = world.servers[leader]!.peer!
  const recorded = withServer(world, leader, (server) =>
    withPeer(server, { learners: learners.with(learner, { progress, told: Zxid.zero }) }),
  )
  return withPacket(recorded, learner, leader, { _tag: "ACK", zxid: zxid(epoch) })
}

type Damage = readonly [violated: string, damage: (world: World, leader: number, learner: number) => World]

const fromLeaders: readonly Packet[] = [
  { _tag: "COMMIT", zxid: foreign.zxid },
  { _tag: "TRUNC", zxid: foreign.zxid },
  { _tag: "PROPOSAL", txn: { ...foreign, zxid: { epoch: 9, counter: 15 } } },
  { _tag: "INFORM", txn: { ...foreign, zxid: { epoch: 9, counter: 15 } } },
]

/** Damaged states, each with an invariant that it must violate. */
export const damages: readonly Damage[] = [
  ...fromLeaders.map((packet): Damage => ["PacketsAreLegal", (world, leader, learner) => withPacket(world, leader, learner, packet)]),
  ["PacketsAreLegal", (...places) => withAck(...places, "SYNCING", (epoch) => ({ epoch, counter: 1 }))],
  ["PacketsAreLegal", (...places) => withAck(...places, "SERVING", (epoch) => ({ epoch, counter: 15 }))],
  ["PacketsAreLegal", (...places) => withAck(...places, "SERVING", (epoch) => ({ epoch: epoch + 1, counter: 0 }))],
  ["PrefixAgreement", (world, _, learner) => withServer(world, learner, (server) => ({ ...server, tree: [...server.tree, foreign] }))],
  ["Integrity", (world, _, learner) => withServer(world, learner, (server) => ({ ...server, tree: [...server.tree, foreign] }))],
  ["LocalPrimaryOrder", (world, _, learner) => withServer(world, learner, (server) => ({ ...server, tree: server.tree.toReversed() }))],
  ["GlobalPrimaryOrder", (world, leader) => withServer(world, leader, (server) => ({ ...server, tree: server.tree.toReversed() }))],
  ["LeaderIsComplete", (world, leader) => withServer(world, leader, (server) => ({ ...server, tree: [] }))],
  [
    "CommittedIsDurable",
    (world) => ({
      ...world,
      servers: world.servers.map((server) => ({ ...server, disk: { ...server.disk, snap: [], log: [], flushed: 0 } })),
    }),
  ],
  [
    "PrimaryIntegrity",
    (world) => ({
      ...world,
      initial: [...world.initial, { epoch: 1e6, leader: 1, history: withoutMiddle(world.committed) }],
    }),
  ],
  [
    "InitialHistoriesAgree",
    (world) => ({
      ...world,
      initial: [...world.initial, { epoch: 1e6, leader: 1, history: [foreign] }],
    }),
  ],
  ["EstablishedIsAdopted", (world) => ({ ...world, initial: [...world.initial, { epoch: 1e6, leader: 1, history: world.committed }] })],
  [
    "OneLeaderPerEpoch",
    (world) => {
      const last = world.initial.at(-1)
      return last === undefined ? world : { ...world, initial: [...world.initial, { ...last, leader: last.leader + 1 }] }
    },
  ],
  ["NoGaps", (world, _, learner) => withServer(world, learner, (server) => ({ ...server, tree: withoutMiddle(server.tree) }))],
  [
    "HistoriesAgree",
    (world, _, learner) =>
      withServer(world, learner, (server) => ({ ...server, disk: { ...server.disk, snap: [], log: [foreign], flushed: 1 } })),
  ],
  [
    "RecoveryIsPrefixInMemory",
    (world, _, learner) => withServer(world, learner, (server) => ({ ...withPeer(server, { role: "LOOKING" }), tree: [] })),
  ],
  [
    "AdvertisedIsDurable",
    (world, _, learner) =>
      withServer(world, learner, (server) => withPeer(server, { role: "LOOKING", processed: { epoch: 8, counter: 1 } })),
  ],
  [
    "EqualZxidEqualTree",
    (world, leader, learner) =>
      withServer(world, learner, (server) => ({
        ...withPeer(server, { processed: world.servers[leader]?.peer?.processed ?? Zxid.zero }),
        tree: [foreign],
      })),
  ],
  ["EpochFilesSane", (world, _, learner) => withServer(world, learner, (server) => ({ ...server, disk: { ...server.disk, accepted: 0 } }))],
  ["AckIsSound", (world, _, learner) => withServer(world, learner, (server) => ({ ...server, disk: { ...server.disk, current: 0 } }))],
  [
    "SynchronizedHoldsInitial",
    (world, _, learner) => withServer(world, learner, (server) => ({ ...server, disk: { ...server.disk, snap: [], log: [], flushed: 0 } })),
  ],
  [
    "TruncationIsPossible",
    (world, _, learner) =>
      withServer(world, learner, (server) => ({
        ...server,
        disk: { ...server.disk, snap: server.tree, log: [], flushed: 0 },
        todo: [{ _tag: "Truncate", zxid: Zxid.zero }],
      })),
  ],
  [
    "TypeOK",
    (world, _, learner) =>
      withServer(world, learner, (server) =>
        withPeer(server, { window: Array.from({ length: world.stage.windowSize + 1 }, () => foreign) }),
      ),
  ],
  [
    "AcksAreSent",
    (world, leader, learner) =>
      withServer(
        withAck(world, leader, learner, "SERVING", (epoch) => ({ epoch, counter: 0 })),
        leader,
        (server) => withPeer(server, { pending: world.servers[learner]!.disk.log.slice(0, 1) }),
      ),
  ],
  ["LearnersAreSynchronized", (world, leader) => withServer(world, leader, (server) => withPeer(server, { pending: [foreign] }))],
  ["Restartable", (world, _, learner) => withServer(world, learner, (server) => ({ ...server, peer: undefined }))],
]
