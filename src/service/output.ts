/** Writes frames, and sends them to clients through the guard. */
import { advance, itemsFor, type Progress } from "../base/progress.ts"
import type { Sizes } from "../base/sizes.ts"
import { writeReplyHeader } from "../request/reply.ts"
import type { Tree } from "../store/tree/tree.ts"
import { clear, writeInt, type Writer, writerOf, writtenView } from "../wire/jute-writer.ts"
import { type Backlog, mustWait, postponeFor } from "./backlog.ts"
import type { Connection } from "./connection.ts"
import type { Guard } from "./guard.ts"
import { type Counters, countResponse } from "./statistics/counters.ts"

export type Output = {
  /** The buffer for all frames to clients, which are written one after the other. */
  frame: Writer

  readonly sizes: Sizes["service"]
  readonly progress: Progress
  readonly backlog: Backlog
  readonly guard: Guard
  readonly counters: Counters
}

/** The zxid of the last transaction in a tree. */
export type LastZxid = Pick<Tree, "zxidHigh" | "zxidLow">

/** Gives up a large buffer. A transport may have kept it. */
const dropLargeFrame = (output: Output): void => {
  if (output.frame.bytes.length > output.sizes.keptFrameBytes) output.frame = writerOf(output.sizes.firstFrameBytes)
}

/** Starts a frame. Write its fields into the returned writer. */
export const beginFrame = (output: Output): Writer => {
  dropLargeFrame(output)
  const { frame } = output
  clear(frame)
  writeInt(frame, 0)
  return frame
}

/**
 * Starts a response with the tree's last zxid in its header. Write the body into the returned
 * writer.
 */
export const beginReply = (output: Output, tree: LastZxid, xid: number, err = 0): Writer => {
  const writer = beginFrame(output)
  writeReplyHeader(writer, xid, tree.zxidHigh, tree.zxidLow, err)
  return writer
}

/** Starts a response to auth or sasl, which has zxid 0. */
export const beginBareReply = (output: Output, xid: number, err: number): Writer => {
  const writer = beginFrame(output)
  writeReplyHeader(writer, xid, 0, 0, err)
  return writer
}

/** The length prefix of a frame. */
const lengthBytes = 4

const sendLater = ({ backlog, guard }: Output, connection: Connection, copy: Uint8Array, isAnswer: boolean): void =>
  postponeFor(backlog, connection, copy.length, () => guard.send(connection, copy, isAnswer))

/** Sends the frame that was started last. `isAnswer` is false for a watch event. `waits` is true if it goes through the backlog. */
export const send = (
  output: Output,
  connection: Connection,
  isAnswer = true,
  waits = mustWait(output.backlog, connection),
): void => {
  const frame = writtenView(output.frame)
  const bytes = frame.length
  output.frame.view.setInt32(0, bytes - lengthBytes)
  advance(output.progress, itemsFor(bytes))
  connection.stats.sent += 1
  if (waits) sendLater(output, connection, frame.slice(), isAnswer)
  else output.guard.send(connection, frame, isAnswer)
  dropLargeFrame(output)
  output.counters.sent += 1
  output.counters.bytesSent += bytes
  countResponse(output.counters, bytes - lengthBytes)
}
