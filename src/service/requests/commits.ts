/** Responses to writes, from their applied transactions. (Apache: FinalRequestProcessor.) */
import { errorCode } from "../../request/error-code.ts"
import { opCode, writePartHeader, writePartsEnd } from "../../request/request.ts"
import type { Applied } from "../../store/tree/apply.ts"
import { writeDataAt, writeStatAt } from "../../store/tree/reading.ts"
import * as Row from "../../store/tree/row.ts"
import type { Tree } from "../../store/tree/tree.ts"
import { txnType } from "../../store/tree/txn.ts"
import { type Body, emptyBody, locateSub } from "../../store/tree/txn-layout.ts"
import * as Jute from "../../wire/jute.ts"
import { writeBytes, writeInt, type Writer } from "../../wire/jute-writer.ts"
import type { Connection, Pending } from "../connection.ts"
import { beginReply, type Output, send } from "../output.ts"

const statBytes = 68

const writePath = (writer: Writer, bytes: Uint8Array, { pathFrom, pathTo }: Body): void => {
  writeInt(writer, pathTo - pathFrom)
  writeBytes(writer, bytes, pathFrom, pathTo)
}

const part = emptyBody()

/**
 * Marks a part of a failed multi as not executed. In transactions of Apache's leaders, the parts
 * before the failed one still look like executed parts.
 */
const markUnexecuted = (err: number): void => {
  if (part.type === txnType.error) return
  part.type = txnType.error
  part.err = err
}

const writeResults = (
  writer: Writer,
  { bytes, txn: { body, failed }, partStats }: Applied,
  create2Parts: readonly number[],
): void => {
  const { listFrom, listCount } = body
  /** The number of create2 operations up to the current part. */
  let create2Count = 0
  const reader = Jute.readerOf(bytes, listFrom)
  /** The offset of the next stat in `partStats`. */
  let statAt = 0
  const writeKept = (): void => {
    writeBytes(writer, partStats.bytes, statAt, statAt + statBytes)
    statAt += statBytes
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
        else statAt += statBytes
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

/**
 * Answers a request with the result of its transaction, which is the last one that was applied to
 * the tree.
 */
export const answerCommit = (
  output: Output,
  connection: Connection,
  tree: Tree,
  { xid, create2Parts }: Pending,
  applied: Applied,
): void => {
  const { bytes, row } = applied
  const { body } = applied.txn
  const writer = beginReply(output, tree, xid, body.type === txnType.error ? body.err : errorCode.ok)
  switch (body.type) {
    case txnType.create:
      writePath(writer, bytes, body)
      break
    case txnType.create2:
    case txnType.createContainer:
    case txnType.createTTL:
      writePath(writer, bytes, body)
      if (row !== Row.none) writeStatAt(writer, tree, row)
      break
    case txnType.setData:
    case txnType.setACL:
      if (row !== Row.none) writeStatAt(writer, tree, row)
      break
    case txnType.reconfig:
      writeDataAt(writer, tree, row)
      writeStatAt(writer, tree, row)
      break
    case txnType.multi:
      writeResults(writer, applied, create2Parts)
      break
  }
  send(output, connection)
}
