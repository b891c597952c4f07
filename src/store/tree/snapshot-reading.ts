/** Reads a tree from a snapshot. (Apache: SerializeUtils.deserializeSnapshot, DataTree.deserialize.) */
import { type Sizes, usualSizes } from "../../base/sizes.ts"
import type { Zxid } from "../../base/zxid.ts"
import type { Input, Reading } from "../../wire/input.ts"
import * as Jute from "../../wire/jute.ts"
import { skipAcl } from "./acl.ts"
import { purge, restore, useId } from "./acl-cache.ts"
import { noteSession } from "./apply.ts"
import { crcBegin, crcOfBytes } from "./crc32.ts"
import { find } from "./node-table.ts"
import { kind, kindOf, sessionAt, setKind } from "./owner.ts"
import { countQuotas } from "./quota.ts"
import * as Row from "./row.ts"
import { keyListId, readKeyList } from "./session-key.ts"
import { addNode, bareTree, parentEnd, putData, type Tree, updateDigest } from "./tree.ts"

/** Reads the sessions, 12 bytes each. If some of these bytes are not loaded yet, reading the count fails, so the tree does not change. */
const readSessions = (reader: Jute.Reader, tree: Tree): void => {
  const count = Jute.readCount(reader, "count", 12)
  for (let index = 0; index < count && reader.failure === null; index += 1) {
    const { at } = reader
    const id = Jute.readLong(reader, "id")
    const timeout = Jute.readInt(reader, "timeout")
    if (tree.sessions.has(id)) Jute.fail(reader, at, "id", `duplicate session 0x${BigInt.asUintN(64, id).toString(16)}`)
    noteSession(tree, id)
    tree.sessions.set(id, timeout)
  }
}

/** Reads the id of an access control list. Ids are counted from 1, so they are small enough for a JavaScript number. */
const readAclId = (reader: Jute.Reader): number => {
  const { at } = reader
  const high = Jute.readHalves(reader, "acl")
  const id = high * 2 ** 32 + (reader.low >>> 0)
  if (!Number.isSafeInteger(id) || id < -1) Jute.fail(reader, at, "acl", "the id of an access control list must be between -1 and 2^53-1")
  return id
}

/** Reads an access control list with its id. */
const readList = (reader: Jute.Reader, tree: Tree): void => {
  const begin = reader.at
  const id = readAclId(reader)
  const from = reader.at
  skipAcl(reader)
  if (reader.failure !== null) return
  if (id === keyListId) tree.sessionKey = readKeyList(Jute.readerOf(reader.bytes, from, reader.at), tree)
  if (!restore(tree.acls, id, reader.bytes.slice(from, reader.at))) Jute.fail(reader, begin, "acl", `duplicate access control list ${id}`)
}

/** The minimum size of a node without its path, in bytes: the length field of its data, the id of its access control list, and its stat. */
const nodeBytesMin = 4 + 8 + 60

/**
 * Reads the rest of a node whose path is already read, and adds the node to the tree. Its parent must precede it in the snapshot. An
 * invalid node does not change the tree.
 */
const readNode = (reader: Jute.Reader, tree: Tree, pathFrom: number, pathTo: number): void => {
  const { bytes } = reader
  const view = Jute.viewOf(reader)
  const begin = pathFrom - 4
  const dataLength = Jute.skipBuffer(reader, "data")
  const dataTo = reader.at
  const aclId = readAclId(reader)
  const { at } = reader
  if (reader.failure === null && Jute.left(reader) < 60) Jute.short(reader, "statpersisted", 60)
  if (reader.failure !== null) return

  const isRoot = pathTo === pathFrom
  const nameFrom = isRoot ? pathFrom : parentEnd(bytes, pathFrom, pathTo)
  const parentCrc = crcOfBytes(crcBegin, bytes, pathFrom, nameFrom)
  const pathCrc = crcOfBytes(parentCrc, bytes, nameFrom, pathTo)
  const parent = isRoot ? Row.none : nameFrom === pathFrom ? tree.root : find(tree.table, tree.heap, parentCrc, bytes, pathFrom, nameFrom)
  if (isRoot !== (tree.root === Row.none) || (!isRoot && (parent === Row.none || bytes[nameFrom] !== 0x2f))) {
    Jute.fail(reader, begin, "path", isRoot ? "duplicate root" : "the snapshot has no parent before this node")
    return
  }
  if (find(tree.table, tree.heap, pathCrc, bytes, pathFrom, pathTo) !== Row.none) {
    Jute.fail(reader, begin, "path", "duplicate node")
    return
  }

  const row = addNode(tree, parent, bytes, pathFrom, pathTo, pathCrc, useId(tree.acls, aclId), Math.max(dataLength, 0))
  if (isRoot) tree.root = row
  const { rows } = tree.table
  for (let index = 0; index < 4; index += 1) rows[row + Row.czxid + index] = view.getInt32(at + 4 * index)
  for (let index = 0; index < 9; index += 1) rows[row + Row.ctime + index] = view.getInt32(at + 16 + 4 * index)
  for (let index = 0; index < 2; index += 1) rows[row + Row.pzxid + index] = view.getInt32(at + 52 + 4 * index)
  reader.at = at + 60
  const owner = kindOf(rows[row + Row.owner] as number, rows[row + Row.owner + 1] as number)
  setKind(tree, row, owner === kind.timed && tree.sessions.has(sessionAt(tree.table, row)) ? kind.ephemeral : owner)
  putData(tree, row, bytes, dataLength === -1 ? -1 : dataTo - dataLength, dataTo)
  updateDigest(tree, row)
}

const slash = 0x2f

/**
 * Reads nodes until the path "/", which marks the end of the nodes, or until a node cannot be read. Returns the position of this path or of
 * the unreadable node.
 */
const readNodes = (reader: Jute.Reader, tree: Tree): number => {
  while (true) {
    const begin = reader.at
    const length = Jute.skipBuffer(reader, "path")
    if (length === -1) {
      Jute.fail(reader, begin, "path", "the path is null")
      return begin
    }
    const from = reader.at - length
    if (length === 1 && reader.bytes[from] === slash) {
      if (tree.root === Row.none) Jute.fail(reader, begin, "path", "the snapshot has no root")
      return begin
    }
    if (Jute.left(reader) < nodeBytesMin) Jute.short(reader, "node", nodeBytesMin)
    else readNode(reader, tree, from, from + length)
    if (reader.failure !== null) return begin
  }
}

/** The maximum size of a record, in bytes, so that a wrong length cannot exhaust the memory. */
const recordBytesMax = 1024 * 1024 * 1024

/** An input whose loaded part is read as Jute records. */
type Records<R> = { readonly input: Input<R>; readonly lengthMax: number; reader: Jute.Reader }

/**
 * Calls `read`, which returns the position of the last record that it tried to read. If that record is incomplete, loads more
 * bytes and calls `read` again from that position.
 */
function* readWhole<R>(records: Records<R>, read: (reader: Jute.Reader) => number): Reading<void, R> {
  const { input, lengthMax } = records
  while (records.reader.failure === null) {
    const { reader } = records
    const from = read(reader)
    const needed = input.bytes.length - from + reader.missing
    if (reader.failure === null || reader.missing === 0) return
    if (needed > recordBytesMax) {
      // Replaces the message, because its number of remaining bytes refers only to the loaded part of the input.
      reader.failure = { ...reader.failure, what: `the record has ${needed} bytes, but the maximum is ${recordBytesMax}` }
      return
    }
    if (input.isLast) return
    yield* input.load(from, needed)
    records.reader = Jute.readerOf(input.bytes, 0, input.bytes.length, lengthMax)
  }
}

/** Converts a function that reads one record to the form that `readWhole` needs. */
const recordReader =
  (read: (reader: Jute.Reader) => void) =>
  (reader: Jute.Reader): number => {
    const { at } = reader
    read(reader)
    return at
  }

export type TreeOptions = {
  /** The limit of strings and buffers, in bytes. */
  readonly lengthMax?: number
  /** Gets the tree of a snapshot before quotas are counted, because counting overwrites the usage that the snapshot contains. */
  readonly inspect?: ((tree: Tree) => void) | undefined
  readonly sizes?: Sizes
}

/**
 * Reads the tree of a snapshot. `at` is the position of the tree in `input.bytes`, and `zxid` is the zxid in the snapshot's name.
 * The result `end` is the position after the final "/", in the bytes that are loaded when the function returns. Nodes can be
 * newer than `zxid`. A replay of the later transactions makes the tree consistent.
 */
export function* readTree<R>(
  input: Input<R>,
  at: number,
  zxid: Zxid,
  { lengthMax = Jute.lengthMaxDefault, inspect, sizes = usualSizes }: TreeOptions = {},
): Reading<{ readonly _tag: "Tree"; readonly tree: Tree; readonly end: number } | Jute.Malformed, R> {
  const tree = bareTree(sizes.tree)
  tree.zxidHigh = zxid.epoch
  tree.zxidLow = zxid.counter | 0
  const records: Records<R> = { input, lengthMax, reader: Jute.readerOf(input.bytes, at, input.bytes.length, lengthMax) }
  const readOne = (read: (reader: Jute.Reader) => void): Reading<void, R> => readWhole(records, recordReader(read))
  yield* readOne((reader) => readSessions(reader, tree))
  let lists = 0
  yield* readOne((reader) => {
    lists = Jute.readCount(reader, "map", 12)
  })
  for (let index = 0; index < lists && records.reader.failure === null; index += 1) yield* readOne((reader) => readList(reader, tree))
  yield* readWhole(records, (reader) => readNodes(reader, tree))
  const { failure, at: end } = records.reader
  if (failure !== null) return { ...failure, offset: input.offset + failure.offset }
  purge(tree.acls)
  inspect?.(tree)
  countQuotas(tree)
  return { _tag: "Tree", tree, end }
}
