/** Reads a backup from a running server, and restores it with transactions. (Apache: ZooKeeperServer.takeSnapshot, restoreFromSnapshot.) */
import { Readable } from "node:stream"
import { createGunzip } from "node:zlib"
import * as Zxid from "../../base/zxid.ts"
import { nextTurn } from "../../platform/batching.ts"
import { restoringSteps } from "../../request/prepare/restoring.ts"
import { type RestoringRequest, writeRestoring } from "../../request/restoring.ts"
import type { OrderOutcome } from "../../service/requests/state.ts"
import type { Service } from "../../service/service.ts"
import { treeReplica } from "../../store/storage/replica.ts"
import { backupParts, readSnapshotFrom, SummedInput } from "../../store/storage/snapshot-frame.ts"
import { digestOf, lastZxid } from "../../store/tree/apply.ts"
import { findText, nextBelow } from "../../store/tree/reading.ts"
import * as Row from "../../store/tree/row.ts"
import type { Tree } from "../../store/tree/tree.ts"
import { digestVersion } from "../../store/tree/txn.ts"
import { plain } from "../../wire/quorum-packet-reading.ts"
import type { Database } from "../disk/database.ts"
import type { System } from "../system/system.ts"

type BackupSystem = Pick<System, "clock" | "sizes">

/** The parts of a file. The file must be read to the end, or ended with `return`. */
type BackupFile = IterableIterator<Uint8Array, void, undefined> & { readonly return: () => IteratorResult<Uint8Array, void> }

export type Backups = {
  /** Begins a consistent snapshot. */
  readonly read: () => { readonly zxid: Zxid.Zxid; readonly file: BackupFile }
  /** Begins a snapshot in the server's own folder. Returns the zxid of the tree. */
  readonly write: () => Zxid.Zxid
  /** Gives the tree the nodes of the snapshot with these parts. Returns the last zxid. @throws BackupRefused */
  readonly restore: (file: readonly Uint8Array[], isOperator?: boolean) => Promise<Zxid.Zxid>
}

/** A snapshot cannot be restored. The message is one line. */
export class BackupRefused extends Error {}

const gzipMagic = [0x1f, 0x8b]

async function* unzipped(file: readonly Uint8Array[]): AsyncGenerator<Uint8Array, void, undefined> {
  try {
    yield* Readable.from(file).pipe(createGunzip()) as AsyncIterable<Uint8Array>
  } catch (error) {
    throw new BackupRefused(`the data is not a complete gzip file: ${error instanceof Error ? error.message : String(error)}`)
  }
}

/** Reads the tree in the parts of a snapshot file, over several turns of the event loop. @throws BackupRefused */
export const treeIn = async (file: readonly Uint8Array[], { clock, sizes }: BackupSystem): Promise<Tree> => {
  const head = file.slice(0, gzipMagic.length).flatMap((part) => [...part.subarray(0, gzipMagic.length)])
  const input = new SummedInput<number>(function* (offset) {
    return yield offset
  })
  const reading = readSnapshotFrom(input, Zxid.zero, treeReplica({ sizes: sizes.store }).load)
  let step = reading.next()
  let turnBytes = 0
  for await (const part of gzipMagic.every((byte, at) => head[at] === byte) ? unzipped(file) : file) {
    if (step.done !== true) step = reading.next(plain(part))
    turnBytes += part.length
    if (turnBytes < sizes.appliedTurnBytes) continue
    turnBytes = 0
    await nextTurn(clock)
  }
  while (step.done !== true) step = reading.next(new Uint8Array(0))
  const found = step.value
  if (found._tag === "Snapshot") return found.state.tree
  throw new BackupRefused(`the data is not a complete snapshot: at byte ${found.offset}, ${found.what}`)
}

/** The attempts to restore a backup while clients change nodes. */
const roundsMax = 5

/** A transaction is longer than its request by this number of bytes, because of its header and its digest. */
const txnOverheadBytes = 36

/** The node of a request, shortened for a message. */
const nodeOf = (request: RestoringRequest): string => {
  const path = (request._tag === "multi" ? request.operations[0] : request)?.path ?? "/"
  return path.length > 200 ? `${path.slice(0, 200)}…` : path
}

const refusals = {
  different:
    "still differs from the backup. Either clients change it, or the servers refuse it because of their memory, its time to live " +
    "(extendedTypesEnabled), a scheme in its access control list, or malformed quota data; correct that, and repeat the command",
  ended: "this server has lost its leader, or no longer leads, and has restored only a part; repeat the command",
  unsupported:
    "the leader cannot restore backups for this server; if it runs zoocheck, send the backup to it, and otherwise stop it until a " +
    "zoocheck server leads, because Apache ZooKeeper would restore only its own tree",
} as const

/** Only the superuser can create these nodes as a client. */
const hasNodesBelowMembers = (tree: Tree): boolean => {
  const members = findText(tree, "/zookeeper/config")
  return members !== Row.none && nextBelow(tree.table.rows, members, members) !== Row.none
}

/** Creates the functions for backups of a server. */
export const backupsOf = (
  database: Pick<Database, "state" | "snapshot" | "takeSnapshot">,
  service: Pick<Service, "order" | "sync">,
  txnBytesMax: number,
  system: BackupSystem,
  warn?: (text: string) => void,
): Backups => {
  const tree = (): Tree => database.state().tree
  const { clock, sizes } = system
  let isRestoring = false

  const ordered = async (request: RestoringRequest): Promise<void> => {
    // A leader would disconnect a learner that sends such a request.
    if (writeRestoring(request).length + txnOverheadBytes > txnBytesMax)
      throw new BackupRefused(
        `only a part is restored, because the node ${nodeOf(request)} is too large; raise jute.maxbuffer on all servers, and repeat the command`,
      )
    const outcome = await new Promise<OrderOutcome>((resolve) => service.order(request, resolve))
    if (outcome !== "decided") throw new BackupRefused(refusals[outcome])
  }

  /** Sends the requests that are still necessary. Returns the first one. */
  const restoreRound = async (backup: Tree, restored: Set<string>, round: number): Promise<RestoringRequest | undefined> => {
    if (!(await new Promise<boolean>((resolve) => service.sync(resolve)))) throw new BackupRefused(refusals.ended)
    // A refused node makes its whole transaction fail. After a round of single operations, only such nodes are left.
    const limits = { txnBytesMax, sizes: sizes.store.prepare, ...(round >= roundsMax - 1 && { operationsMax: 1 }) }
    let first: RestoringRequest | undefined
    const current = tree()
    let visited = 0
    for (const request of restoringSteps(current, backup, restored, limits)) {
      if (request !== undefined) await ordered(request)
      else if (++visited % sizes.restoredTurnNodes === 0) await nextTurn(clock)
      if (tree() !== current) throw new BackupRefused(refusals.ended)
      first ??= request
    }
    return first
  }

  return {
    read: () => {
      const source = tree()
      const zxid = lastZxid(source)
      const digest = { zxid, version: digestVersion, value: digestOf(source) }
      // The key would let the receiver take over all sessions.
      const snapshot = database.snapshot(undefined, false)
      const parts = backupParts(snapshot, digest)
      const file: BackupFile = {
        next: () => {
          try {
            return parts.next()
          } catch (error) {
            // The response has begun, so the client sees only its end.
            warn?.(`a backup was aborted: ${(error as Error).message}; repeat it`)
            throw error
          }
        },
        // A generator that has not reached the snapshot yet does not end it.
        return: () => {
          snapshot.return()
          return parts.return()
        },
        [Symbol.iterator]: () => file,
      }
      return { zxid, file }
    },
    write: () => {
      database.takeSnapshot()
      return lastZxid(tree())
    },
    restore: async (file, isOperator = false) => {
      if (isRestoring) throw new BackupRefused("another backup is being restored")
      isRestoring = true
      try {
        const [backup, restored] = [await treeIn(file, system), new Set<string>()]
        if (!isOperator && [backup, tree()].some(hasNodesBelowMembers))
          throw new BackupRefused("only an operator may change the nodes below /zookeeper/config")
        for (let round = 1; ; round += 1) {
          const first = await restoreRound(backup, restored, round)
          if (first === undefined) return lastZxid(tree())
          if (round === roundsMax) throw new BackupRefused(`the node ${nodeOf(first)} ${refusals.different}`)
        }
      } finally {
        isRestoring = false
      }
    },
  }
}
