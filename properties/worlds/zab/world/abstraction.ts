/**
 * Maps a simulated ensemble to a state of module Synchronization, as plain data. Omits constants, and fields that follow from others: `adopting`, `heard` and
 * `lastLogged` follow from the disk and its tasks, and `base` is the zxid of the snapshot.
 */
import * as Zxid from "../../../../src/base/zxid.ts"
import type { Packet, Txn } from "../../../../src/protocol/zookeeper/zab/packet.ts"
import type { LearnerState } from "../../../../src/protocol/zookeeper/zab/state.ts"
import type { PlainData } from "../../../../packages/tla/src/index.ts"
import { counterLimit, zxidNumbers } from "../../elections/abstraction/state.ts"
import { cutPairs, ofEachServer, once, overPairs, overServers } from "../../../engine/plain.ts"
import type { Task } from "./machine.ts"
import type { Server, Stage, World } from "./world.ts"
import { arrayOf } from "../../../../src/protocol/zookeeper/zab/txn-list.ts"

/** `limit` is the constant CounterLimit. `fieldsOf` returns the fields of a transaction beside its zxid. */
export const abstractionWith = (limit: number, fieldsOf = ({ payload }: Txn): object => ({ by: payload })) => {
  const zxidNumber = zxidNumbers(limit)

  const plainTxn = once((txn: Txn): PlainData => ({ zxid: zxidNumber(txn.zxid), ...fieldsOf(txn) }))

  const plainHistory = once((history: readonly Txn[]) => history.map(plainTxn))

  const recordOf = (packet: Packet): PlainData => {
    const type = packet._tag
    switch (packet._tag) {
      case "FOLLOWERINFO":
      case "OBSERVERINFO":
        return { type: "FOLLOWERINFO", epoch: packet.acceptedEpoch }
      case "LEADERINFO":
        return { type, epoch: packet.epoch }
      case "ACKEPOCH":
        return {
          type,
          epoch: Math.max(packet.epoch, 0),
          rejoins: packet.epoch === -1,
          zxid: zxidNumber(packet.lastZxid),
        }
      case "SNAP":
        return { type, zxid: zxidNumber(packet.zxid), history: plainHistory(packet.content as readonly Txn[]) }
      case "PROPOSAL":
      case "INFORM":
        return { type, txn: plainTxn(packet.txn) }
      case "NEWLEADER":
        return { type, zxid: zxidNumber({ epoch: packet.epoch, counter: 0 }) }
      case "UPTODATE":
        return { type }
      case "DIFF":
      case "TRUNC":
      case "COMMIT":
      case "ACK":
        return { type, zxid: zxidNumber(packet.zxid) }
      default:
        throw new RangeError(`the specification has no packet ${type}`)
    }
  }

  const plainPacket = once(recordOf)

  const plainTask = (task: Task): PlainData => {
    switch (task._tag) {
      case "WriteAcceptedEpoch":
        return { task: "accept", epoch: task.epoch }
      case "WriteCurrentEpoch":
        return { task: "current", epoch: task.epoch }
      case "Flush":
        return { task: "flush" }
      case "Append":
        return { task: "append", txn: plainTxn(task.txn) }
      case "Truncate":
        return { task: "truncate", zxid: zxidNumber(task.zxid) }
      case "InstallSnapshot":
        return { task: "install", zxid: zxidNumber(task.zxid), history: plainHistory(task.content as readonly Txn[]) }
    }
  }

  const toldBy = (learner: LearnerState | undefined): number => {
    if (learner === undefined) return 0
    return learner.progress === "INFO" ? learner.told.epoch : zxidNumber(learner.told)
  }

  type Learner = LearnerState | undefined

  const ofLearners = (stage: Stage, learners: readonly Learner[] = [], value: (learner: Learner) => PlainData): PlainData =>
    overServers(
      stage,
      stage.settings.map((_, position) => value(learners[position])),
    )

  /** The values of one server, for the variables that have one value for each server. */
  const ofServer: Readonly<Record<string, (server: Server, stage: Stage) => PlainData>> = {
    accepted: ({ disk }) => disk.accepted,
    current: ({ disk }) => disk.current,
    snap: ({ disk }) => plainHistory(disk.snap),
    log: ({ disk }) => plainHistory(disk.log),
    flushed: ({ disk }) => disk.flushed,
    role: ({ peer }) => peer?.role ?? "REFUSED",
    phase: ({ peer }) => peer?.phase ?? "NONE",
    leader: ({ peer }) => peer?.leader ?? 0,
    epoch: ({ peer }) => peer?.epoch ?? 0,
    mode: ({ peer }) => peer?.mode ?? "NONE",
    barred: ({ peer }) => peer?.barred ?? 0,
    processed: ({ peer }) => zxidNumber(peer?.processed ?? Zxid.zero),
    tree: ({ tree }) => plainHistory(tree),
    window: ({ peer }) => arrayOf(peer?.window ?? []).map(plainTxn),
    pending: ({ peer }) => arrayOf(peer?.pending ?? []).map(plainTxn),
    commitQueue: ({ peer }) => arrayOf(peer?.commitQueue ?? []).map(plainTxn),
    todo: ({ todo }) => todo.map(plainTask),
    at: ({ peer }, stage) => ofLearners(stage, peer?.learners, (learner) => learner?.progress ?? "NONE"),
    told: ({ peer }, stage) => ofLearners(stage, peer?.learners, toldBy),
  }

  const variables: Readonly<Record<string, (world: World) => PlainData>> = {
    ...ofEachServer(ofServer),
    channel: ({ stage, channels }) => overPairs(stage, (pair) => (channels[pair] ?? []).map(plainPacket)),
    cut: cutPairs,
    faults: ({ faults }) => ({ ...faults }),
    initial: ({ initial }) => initial.map(({ epoch, leader, history }) => ({ epoch, leader, history: plainHistory(history) })),
    committed: ({ committed }) => plainHistory(committed),
  }

  const abstraction = (world: World): Readonly<Record<string, PlainData>> =>
    Object.fromEntries(Object.entries(variables).map(([name, read]) => [name, read(world)]))

  return { plainPacket, ofServer, variables, abstraction }
}

export const { plainPacket, ofServer, variables, abstraction } = abstractionWith(counterLimit)
