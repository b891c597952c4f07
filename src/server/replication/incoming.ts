/**
 * Turns the packets of the quorum port into inputs of the state machine. Checks the bytes that the state machine does not read, so that a
 * faulty peer cannot damage the log or the tree, and asks the disk about DIFF and TRUNC. Parses or stores a snapshot while it arrives, so
 * that its bytes do not pile up in memory. (Apache: Learner.syncWithLeader, Follower.processPacket, ZKDatabase.deserializeSnapshot.)
 */
import type { Sizes } from "../../base/sizes.ts"
import { format, type Zxid } from "../../base/zxid.ts"
import type { Input, State } from "../../protocol/server/state.ts"
import type { Fingerprint } from "../../store/storage/fingerprint.ts"
import { completed, type ReplayedTree, treeReplica } from "../../store/storage/replica.ts"
import { inputFrom } from "../../wire/input.ts"
import type { DiskTask } from "../../protocol/zookeeper/zab/disk-task.ts"
import { snapshotError } from "../../protocol/zookeeper/zab/arrival.ts"
import { awaitsSynchronization } from "../../protocol/zookeeper/zab/learner.ts"
import { isEstablished } from "../../protocol/zookeeper/zab/state.ts"
import { emptyLayout, locate } from "../../store/tree/txn-layout.ts"
import * as Jute from "../../wire/jute.ts"
import type { TxnBytes } from "../../wire/quorum-packet-data.ts"
import type { WirePacket } from "../../wire/quorum-packet-contents.ts"
import type { Packet } from "../../protocol/zookeeper/zab/packet.ts"
import type { Database } from "../disk/database.ts"
import { type Reception, StoredSnapshot } from "../disk/received.ts"
import { fingerprintIn } from "../extensions/identity/fingerprints.ts"
import type { Connection } from "../quorum-port/connection.ts"

/** The bytes that a leader sends after a snapshot to mark its end. (Apache: LearnerHandler, "BenWasHere".) */
export const signature = Uint8Array.from([0, 0, 0, 10, ...Array.from("BenWasHere", (one) => one.charCodeAt(0))])

type ArrivingSnapshot = {
  /** Parses the next bytes. The caller must not change them afterwards. */
  readonly take: (piece: Uint8Array) => undefined
  /** Returns the complete tree, or the reason why the snapshot is invalid. `length` is the number of received bytes, with the signature. */
  readonly end: (length: number) => ReplayedTree | { readonly wrong: string }
}

/** Creates the parser of one snapshot. `label` is the zxid in the SNAP packet. */
export const arrivingSnapshot = (label: Zxid, sizes: Sizes): ArrivingSnapshot => {
  const input = inputFrom(() => undefined)
  const reading = treeReplica({ sizes }).load(input, 0, label)
  let step = reading.next()
  return {
    take: (piece) => {
      if (step.done !== true) step = reading.next(piece)
    },
    end: (length) => {
      while (step.done !== true) step = reading.next(new Uint8Array(0))
      const { value } = step
      if (value._tag === "Defect") return { wrong: `at byte ${value.offset}, ${value.what}` }
      const [end, expected] = [input.offset + value.end, length - signature.length]
      return end === expected ? value.state : { wrong: `the tree ends at byte ${end}, but the snapshot has ${expected} bytes` }
    },
  }
}

/** The task for a disk: applies the transactions that have arrived after a fuzzy snapshot to its tree, if that is in memory. */
export const withCompleteSnapshot = (task: DiskTask): DiskTask => {
  if (task._tag !== "InstallSnapshot" || task.later === undefined || task.content instanceof StoredSnapshot) return task
  return { _tag: "InstallSnapshot", zxid: task.zxid, content: completed(task.content as ReplayedTree, task.later) }
}

export type IncomingOptions = {
  readonly database: Pick<Database, "truncationProblem"> & Partial<Pick<Database, "receive">>
  /** Compares the own history with the leader's fingerprint; see fingerprints.ts. */
  readonly historyProblem?: (zxid: Zxid, leaders: Fingerprint) => Promise<string | undefined> | undefined
  /** The reason why only a snapshot will do, even with the same history; undefined if there is none. */
  readonly needsTree?: () => string | undefined
  /** The reason why a packet with a configuration must not be acknowledged. */
  readonly unreadableIn?: ((packet: WirePacket) => string | undefined) | undefined
  readonly state: () => Pick<State, "zab" | "held">
  readonly feed: (input: Input) => void
  /** Closes the connection. `why` is a clause for the log. */
  readonly refuse: (connection: Connection, why: string) => void
  /** Called before a snapshot if an earlier one of this size was parsed, whose tree may be garbage. */
  readonly parsedBefore?: (bytes: number) => void
  /** Limit for the transactions that a learner has received, but not applied, in bytes. It applies after the synchronization. */
  readonly heldBytesMax?: number
  readonly sizes: Sizes
}

export type Incoming = {
  readonly packet: (connection: Connection, packet: WirePacket) => void
  /** Handles the next bytes of a snapshot. */
  readonly piece: (bytes: Uint8Array) => void
  /** Handles the end of a snapshot. `length` is its size in bytes, including the signature that marks its end. */
  readonly snapshotEnd: (connection: Connection, length: number) => void
  /** Must be called for each applied transaction, which then no longer counts towards `heldBytesMax`. */
  readonly applied: (bytes: number) => void
  /** Forgets everything about the leader, also a received snapshot. Must be called when this server stops following the leader. */
  readonly forget: () => void
}

/** 1,000 requests of 1 MiB. By default, a leader does not have more outstanding transactions (`globalOutstandingLimit`). */
const heldBytesMaxDefault = 1000 * 1024 * 1024

/** The offsets of the fields in the last transaction that was checked. The object is reused. */
const layout = emptyLayout()

/** The first error in the bytes of a transaction; undefined if they are valid. */
const formatError = ({ payload }: TxnBytes): string | undefined => {
  const reader = Jute.readerOf(payload)
  if (locate(reader, layout) || reader.failure === null) return undefined
  return `the field ${reader.failure.field} cannot be read: ${reader.failure.what}`
}

/** Creates the packet checks of one server. */
export const incomingOf = ({
  database,
  historyProblem,
  needsTree,
  unreadableIn,
  state,
  feed,
  refuse,
  parsedBefore,
  heldBytesMax = heldBytesMaxDefault,
  sizes,
}: IncomingOptions): Incoming => {
  /** The snapshot that is being received. */
  let snapshot: { readonly from: Connection; readonly zxid: Zxid; readonly arriving: ArrivingSnapshot | Reception } | undefined
  /** The size of the last snapshot that went into memory. */
  let parsedBytes = 0
  /** The last snapshot of this role, if it goes to a file. */
  let reception: Reception | undefined
  /** Bytes of transactions that were received from the leader, but not applied. */
  let held = 0
  /** The connection whose DIFF or TRUNC waits for the disk. */
  let checking: Connection | undefined
  /** The leader's fingerprint. Apache's servers and earlier versions send none. */
  let fingerprint: Fingerprint | undefined

  const txnProblem = (txn: TxnBytes): string | undefined => {
    const wrong = formatError(txn)
    if (wrong !== undefined) return `transaction ${format(txn.zxid)}: ${wrong}`
    // There is no limit during the synchronization: a learner applies nothing before UPTODATE, and the leader sends UPTODATE only after all
    // transactions that were written in the meantime.
    if (!isEstablished(state().zab)) return undefined
    if (held + txn.payload.length > heldBytesMax) return `more than ${heldBytesMax} bytes of transactions wait to be committed`
    held += txn.payload.length
    return undefined
  }

  /** Checks that this server can continue its history as the leader asks. No further packets are read while the disk is asked. */
  const checkContinuation = (connection: Connection, packet: Extract<Packet, { readonly _tag: "DIFF" | "TRUNC" }>): void => {
    const from = connection.peer
    const zxid = packet._tag === "TRUNC" ? packet.zxid : state().zab.processed
    const lack = needsTree?.()
    if (lack !== undefined) return feed({ _tag: "TruncationImpossible", from, zxid, why: lack })
    const doubt = fingerprint && historyProblem?.(zxid, fingerprint)
    if (packet._tag === "DIFF" && doubt === undefined) return feed({ _tag: "Received", from, packet })
    const problem = async (): Promise<string | undefined> =>
      (await Promise.all([packet._tag === "TRUNC" ? database.truncationProblem(zxid) : undefined, doubt])).find((why) => why !== undefined)
    checking = connection
    connection.pause()
    void problem().then((why) => {
      if (checking === connection)
        feed(why === undefined ? { _tag: "Received", from, packet } : { _tag: "TruncationImpossible", from, zxid, why })
      connection.resume()
    })
  }

  const beginSnapshot = (from: Connection, zxid: Zxid): void => {
    // A transfer that has failed can have left most of a tree in memory.
    if (parsedBytes > 0) parsedBefore?.(parsedBytes)
    parsedBytes = 0
    reception = database.receive?.(zxid, signature.length)
    snapshot = { from, zxid, arriving: reception ?? arrivingSnapshot(zxid, sizes) }
  }

  return {
    packet: (connection, packet) => {
      const { zab, held: fuzzy } = state()
      const wrong = packet._tag === "SNAP" ? snapshotError(zab, fuzzy, packet.zxid) : "txn" in packet ? txnProblem(packet.txn) : undefined
      const why = wrong ?? unreadableIn?.(packet)
      const isBeforeHistory = fuzzy === undefined && awaitsSynchronization(zab)
      const part = isBeforeHistory ? fingerprintIn(packet) : undefined
      if (why !== undefined) refuse(connection, why)
      else if (packet._tag === "SNAP") beginSnapshot(connection, packet.zxid)
      else if (part !== undefined) fingerprint = { ...fingerprint, ...part }
      else if (isBeforeHistory && (packet._tag === "DIFF" || packet._tag === "TRUNC")) checkContinuation(connection, packet)
      else feed({ _tag: "Received", from: connection.peer, packet })
    },
    piece: (bytes) => {
      if (reception === undefined) parsedBytes += bytes.length
      const written = snapshot?.arriving.take(bytes)
      if (snapshot === undefined || written === undefined) return
      snapshot.from.pause()
      void written.then(snapshot.from.resume)
    },
    snapshotEnd: (connection, length) => {
      if (snapshot?.from !== connection) return
      const { zxid, arriving } = snapshot
      snapshot = undefined
      const content = arriving.end(length)
      if ("wrong" in content) refuse(connection, `the snapshot: ${content.wrong}`)
      // The packet does not show if the leader is one of Apache's.
      else feed({ _tag: "Received", from: connection.peer, packet: { _tag: "SNAP", zxid, content, isFuzzy: true } })
    },
    applied: (bytes) => {
      held = Math.max(0, held - bytes)
    },
    forget: () => {
      reception?.discard()
      reception = undefined
      snapshot = undefined
      checking = undefined
      fingerprint = undefined
      held = 0
    },
  }
}
