/** Responses to writes, from the transaction that was just applied. (Apache: FinalRequestProcessor.) */
import { errorCode } from "../request/error-code.ts"
import { opCode, writePartHeader, writePartsEnd } from "../request/request.ts"
import { findPath, writeDataAt, writeStatAt } from "../tree/reading.ts"
import * as Row from "../tree/row.ts"
import type { Tree } from "../tree/tree.ts"
import { type Body, emptyBody, type Layout, locateSub } from "../tree/txn-layout.ts"
import { txnType } from "../tree/txn.ts"
import * as Jute from "../wire/jute.ts"
import { clear, type Writer, writeBytes, writeInt, writerOf } from "../wire/jute-writer.ts"
import type { Connection, Pending } from "./connection.ts"
import { beginReply, type ServiceContext, send } from "./service-context.ts"

const statBytes = 68

/**
 * Stats of the nodes that a multi has created, or whose data it has set. Each stat is saved when that part of the multi is applied, because
 * a later part can change the node again. `read` is the offset of the next stat to send.
 */
export type PartStats = { readonly writer: Writer; read: number }

/** Creates an empty buffer for stats. */
export const noPartStats = (): PartStats => ({ writer: writerOf(1024), read: 0 })

/** Saves the stat of a node that was just created, or whose data was just set. Does nothing if the transaction is not a multi. */
export const keepPartStat = ({ writer }: PartStats, tree: Tree, row: number): void => {
  if (tree.layout.body.type === txnType.multi) writeStatAt(writer, tree, row)
}

/** Clears the stats of the last transaction. */
export const forgetPartStats = (stats: PartStats): void => {
  if (stats.writer.at === 0) return
  clear(stats.writer)
  stats.read = 0
}

const writePath = (writer: Writer, bytes: Uint8Array, { pathFrom, pathTo }: Body): void => {
  writeInt(writer, pathTo - pathFrom)
  writeBytes(writer, bytes, pathFrom, pathTo)
}

const part = emptyBody()

/**
 * Marks a part of a failed multi as not executed. In transactions of Apache's leaders, the parts before the failed one still look like
 * executed parts.
 */
const markUnexecuted = (err: number): void => {
  if (part.type === txnType.error) return
  part.type = txnType.error
  part.err = err
}

const writeResults = (
  writer: Writer,
  bytes: Uint8Array,
  { body, failed }: Layout,
  stats: PartStats,
  create2Parts: readonly number[],
): void => {
  const { listFrom, listCount } = body
  /** The number of create2 operations up to the current part. */
  let create2Count = 0
  const reader = Jute.readerOf(bytes, listFrom)
  const writeKept = (): void => {
    writeBytes(writer, stats.writer.bytes, stats.read, stats.read + statBytes)
    stats.read += statBytes
  }
  for (let index = 0; index < listCount; index += 1) {
    locateSub(reader, part)
    if (failed) markUnexecuted(errorCode.ok)
    const isCreate2 = create2Parts[create2Count] === index
    if (isCreate2) create2Count += 1
    switch (part.type) {
      case txnType.error:
        writePartHeader(writer, opCode.error, part.err)
        writeInt(writer, part.err)
        break
      case txnType.create:
        writePartHeader(writer, isCreate2 ? opCode.create2 : opCode.create, errorCode.ok)
        writePath(writer, bytes, part)
        if (isCreate2) writeKept()
        else stats.read += statBytes
        break
      case txnType.create2:
      case txnType.createContainer:
      case txnType.createTTL:
        writePartHeader(writer, opCode.create2, errorCode.ok)
        writePath(writer, bytes, part)
        writeKept()
        break
      case txnType.setData:
        writePartHeader(writer, opCode.setData, errorCode.ok)
        writeKept()
        break
      default:
        writePartHeader(writer, part.type, errorCode.ok)
    }
  }
  writePartsEnd(writer)
}

const writeStatOf = (writer: Writer, tree: Tree, bytes: Uint8Array, { pathFrom, pathTo }: Body): void => {
  const row = findPath(tree, bytes, pathFrom, pathTo)
  if (row !== Row.none) writeStatAt(writer, tree, row)
}

/** Answers a request with the result of its transaction; `bytes` is the serialized transaction. */
export const answerCommit = (
  context: ServiceContext,
  connection: Connection,
  tree: Tree,
  { xid, create2Parts }: Pending,
  bytes: Uint8Array,
  stats: PartStats,
): void => {
  const { body } = tree.layout
  const writer = beginReply(tree, xid, body.type === txnType.error ? body.err : errorCode.ok)
  switch (body.type) {
    case txnType.create:
      writePath(writer, bytes, body)
      break
    case txnType.create2:
    case txnType.createContainer:
    case txnType.createTTL:
      writePath(writer, bytes, body)
      writeStatOf(writer, tree, bytes, body)
      break
    case txnType.setData:
    case txnType.setACL:
      writeStatOf(writer, tree, bytes, body)
      break
    case txnType.reconfig: {
      const row = findPath(tree, bytes, body.pathFrom, body.pathTo)
      writeDataAt(writer, tree, row)
      writeStatAt(writer, tree, row)
      break
    }
    case txnType.multi:
      writeResults(writer, bytes, tree.layout, stats, create2Parts)
      break
  }
  send(context, connection)
}
