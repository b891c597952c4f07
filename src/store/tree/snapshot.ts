/**
 * Writes a tree as a snapshot: sessions, access control lists, nodes, and the path "/" at the end. Snapshot files and the SNAP stream to a
 * learner both use this format. (Apache: SerializeUtils.serializeSnapshot, DataTree.serialize.)
 */
import { advance } from "../../base/progress.ts"
import type { Zxid } from "../../base/zxid.ts"
import * as Write from "../../wire/jute-writer.ts"
import { bytesAt, idAt, indexesOf } from "./acl-cache.ts"
import { lastZxid } from "./apply.ts"
import { type Numbering, presentRow } from "./node-table.ts"
import * as Row from "./row.ts"
import { keyForBackup, keyListId, type SessionKey, writeKeyList } from "./session-key.ts"
import { dataView, pathView, type Tree } from "./tree.ts"

/** A snapshot that is being written. */
export type Snapshot = {
  /** The last zxid of the tree when the snapshot began. The snapshot contains all transactions up to this zxid. */
  readonly zxid: Zxid
  /**
   * The snapshot in parts. The tree can change between two parts, so nodes are from different moments. A replay of the transactions
   * after `zxid` makes them consistent. Each node follows its parent. The caller appends the tree's digest and last zxid.
   */
  readonly chunks: Generator<Uint8Array, void, undefined>
}

/** The approximate size of a part, in bytes. */
const chunkBytesDefault = 65_536

/** Writes sessions, their key, and access control lists. (Spec: CopySessions in module Recovery.) */
const writeHead = (writer: Write.Writer, tree: Tree, key: SessionKey | undefined): void => {
  Write.writeInt(writer, tree.sessions.size)
  for (const [id, timeout] of tree.sessions) {
    Write.writeLong(writer, id)
    Write.writeInt(writer, timeout)
    advance(tree.progress)
  }
  const lists = indexesOf(tree.acls)
  Write.writeInt(writer, lists.length + Number(key !== undefined))
  if (key !== undefined) {
    Write.writeLong(writer, BigInt(keyListId))
    writeKeyList(writer, key)
  }
  for (const index of lists) {
    Write.writeLong(writer, BigInt(idAt(tree.acls, index)))
    Write.writeBytes(writer, bytesAt(tree.acls, index))
    advance(tree.progress)
  }
}

/**
 * The fields of a stat in the order of StatPersisted. Each entry contains the offset of its first field in a node's row, and a count of
 * 32-bit numbers.
 */
const statParts = [
  [Row.czxid, 4],
  [Row.ctime, 9],
  [Row.pzxid, 2],
] as const

/** Writes a node: path, data, id of the access control list, and stat. (Spec: CopyNode in module Recovery.) */
const writeNode = (writer: Write.Writer, tree: Tree, row: number): void => {
  const { rows } = tree.table
  Write.writeBuffer(writer, pathView(tree, row))
  Write.writeBuffer(writer, dataView(tree, row))
  Write.writeLong(writer, BigInt(idAt(tree.acls, rows[row + Row.acl] as number)))
  for (const [from, count] of statParts) {
    for (let index = from; index < from + count; index += 1) Write.writeInt(writer, rows[row + index] as number)
  }
}

/** The nodes that a walk through a changing tree has yet to visit. A node can have millions of children, so they take only 8 bytes each. */
export class Unvisited {
  readonly #tree: Tree
  /** Rows, each followed by its generation. */
  #stack: Int32Array
  #numbering: Numbering
  length = 2

  constructor(tree: Tree) {
    const { table, root } = tree
    this.#tree = tree
    this.#numbering = table.numbering
    this.#stack = Int32Array.of(root, table.rows[root + Row.generation] as number)
  }

  /** Replaces the last node by its children. Returns its row, or `none` if the node was deleted since it was added. */
  next(): number {
    const { rows, numbering } = this.#tree.table
    if (numbering !== this.#numbering) {
      for (let at = 0; at < this.length; at += 2) this.#stack[at] = presentRow(this.#numbering, this.#stack[at] as number)
      this.#numbering = numbering
    }
    this.length -= 2
    const row = this.#stack[this.length] as number
    if (row === Row.none || rows[row + Row.generation] !== this.#stack[this.length + 1]) return Row.none
    const needed = this.length + 2 * (rows[row + Row.childCount] as number)
    if (needed > this.#stack.length) {
      const larger = new Int32Array(needed + (needed >>> 2))
      larger.set(this.#stack.subarray(0, this.length))
      this.#stack = larger
    }
    for (let child = rows[row + Row.firstChild] as number; child !== Row.none; child = rows[child + Row.nextSibling] as number) {
      this.#stack[this.length++] = child
      this.#stack[this.length++] = rows[child + Row.generation] as number
      advance(this.#tree.progress)
    }
    return row
  }
}

function* chunksOf(tree: Tree, writer: Write.Writer, chunkBytes: number): Generator<Uint8Array, void, undefined> {
  const stack = new Unvisited(tree)
  while (stack.length > 0) {
    const row = stack.next()
    // If the row of a deleted node contains a new one, a later transaction in the log creates it.
    if (row !== Row.none) writeNode(writer, tree, row)
    if (writer.at >= chunkBytes) {
      yield Write.written(writer)
      Write.clear(writer)
    }
  }
  Write.writeText(writer, "/")
  yield Write.written(writer)
}

/**
 * Begins a snapshot. Sessions and access control lists are copied immediately. Nodes are copied when the caller reads the parts. Each part
 * except the last contains at least one node.
 */
export const beginSnapshot = (tree: Tree, chunkBytes = chunkBytesDefault): Snapshot => {
  const writer = Write.writerOf()
  writeHead(writer, tree, tree.sessionKey)
  return { zxid: lastZxid(tree), chunks: chunksOf(tree, writer, chunkBytes) }
}

/**
 * A snapshot of the tree after the transaction `zxid`. It must be read to its end, or ended with `return`. Until then, it stores the old
 * state of every node that changes.
 */
export type FrozenSnapshot = IterableIterator<Uint8Array, undefined, undefined> & {
  readonly zxid: Zxid
  readonly return: () => IteratorResult<Uint8Array, undefined>
}

/**
 * A set of rows, with one bit for each row that the tree had when the snapshot began. Rows that are added to the tree later always
 * belong to the set.
 */
class RowSet {
  readonly #bits: Uint32Array
  readonly #rows: number

  constructor(rows: number) {
    this.#rows = rows
    this.#bits = new Uint32Array(Math.ceil(rows / 32))
  }

  has(row: number): boolean {
    const index = row / Row.width
    return index >= this.#rows || ((this.#bits[index >>> 5] as number) & (1 << (index & 31))) !== 0
  }

  add(row: number): void {
    const index = row / Row.width
    if (index < this.#rows) this.#bits[index >>> 5] = (this.#bits[index >>> 5] as number) | (1 << (index & 31))
  }
}

/** The failure of a consistent snapshot whose reader is too slow for the changes of the tree. */
export class CopiesOverflow extends Error {}

/**
 * Begins a consistent snapshot, which is written in parts of about `partBytes` bytes while transactions are applied. `ending` follows the
 * tree in the last part. Without `hasKey`, it withholds the key of the session passwords.
 *
 * Before a transaction changes or deletes a node, the node's old state is written into the snapshot. So additional memory is needed only
 * for these nodes, not for a copy of the whole tree.
 */
export const freeze = (tree: Tree, partBytes: number, ending: Uint8Array = new Uint8Array(0), hasKey = true): FrozenSnapshot => {
  const writer = Write.writerOf(partBytes + 1024)
  /** The nodes that are already written, and those that were created after the snapshot began. */
  const done = new RowSet(tree.table.used / Row.width)
  const stack = new Unvisited(tree)
  /** The parts that changes have filled. One growing buffer would need three times their size. */
  const filled: Uint8Array[] = []
  let filledBytes = 0
  let isOver = false
  let failure: Error | undefined

  const takePart = (): Uint8Array => {
    const part = Write.written(writer)
    Write.clear(writer)
    return part
  }

  /** Writes a node, after its ancestors. */
  const write = (row: number): void => {
    const above: number[] = []
    for (let at = row; at !== Row.none && !done.has(at); at = tree.table.rows[at + Row.parent] as number) above.push(at)
    for (const at of above.toReversed()) {
      done.add(at)
      writeNode(writer, tree, at)
    }
  }
  const hook = {
    changes: (row: number) => {
      write(row)
      if (writer.at < partBytes) return
      filledBytes += writer.at
      filled.push(takePart())
    },
    created: (row: number) => done.add(row),
    cleared: () => fail(new Error("the leader's data has replaced the tree")),
    overflowed: () => fail(new CopiesOverflow("the nodes that clients have changed meanwhile do not fit into the free memory")),
    bytes: () => filledBytes,
  }

  const end = (): IteratorResult<Uint8Array, undefined> => {
    isOver = true
    filled.length = 0
    tree.frozen.delete(hook)
    return { done: true, value: undefined }
  }

  const fail = (error: Error): void => {
    failure = error
    end()
  }

  const next = (): IteratorResult<Uint8Array, undefined> => {
    if (failure !== undefined) throw failure
    if (isOver) return end()
    const part = filled.shift()
    if (part !== undefined) {
      filledBytes -= part.length
      return { done: false, value: part }
    }
    while (writer.at < partBytes && stack.length > 0) {
      const row = stack.next()
      // A deleted node was written before its deletion.
      if (row !== Row.none) write(row)
    }
    if (stack.length === 0) {
      Write.writeText(writer, "/")
      Write.writeBytes(writer, ending)
      end()
    }
    return { done: false, value: takePart() }
  }

  writeHead(writer, tree, hasKey ? tree.sessionKey : keyForBackup(tree))
  tree.frozen.add(hook)
  const snapshot: FrozenSnapshot = { zxid: lastZxid(tree), next, return: end, [Symbol.iterator]: () => snapshot }
  return snapshot
}

/** The size of the old states that wait in the consistent snapshots of a tree, in bytes. */
export const frozenBytesOf = ({ frozen }: Tree): number =>
  frozen.size === 0 ? 0 : [...frozen].reduce((sum, { bytes }) => sum + (bytes?.() ?? 0), 0)

/** Ends the consistent snapshot with the most old states, if all together have more than `bytesMax`. */
export const limitCopies = (tree: Tree, bytesMax: number): void => {
  if (frozenBytesOf(tree) <= bytesMax) return
  const [largest] = [...tree.frozen].toSorted((one, other) => (other.bytes?.() ?? 0) - (one.bytes?.() ?? 0))
  largest?.overflowed?.()
}
