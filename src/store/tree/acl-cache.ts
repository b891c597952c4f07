/**
 * Stores each distinct access control list once. Nodes refer to a list by its index in the cache, snapshots by its id. (Apache:
 * ReferenceCountedACLCache.)
 *
 * A list that no node uses is removed. Its id is not used again in this cache.
 */
import { usualSizes } from "../../base/sizes.ts"
import * as Jute from "../../wire/jute.ts"
import { type Acl, openAcl, readAcl } from "./acl.ts"
import { type Address, allocate, type ByteHeap, chunkAt, emptyHeap, fill, none, offsetOf, release } from "./byte-heap.ts"
import { crcBegin, crcOfBytes } from "./crc32.ts"

/** A parsed access control list, for access checks. */
export type ParsedAcl = {
  /** Null if the list contains text that is not UTF-8, or if a snapshot uses the list without defining it (`useId`). */
  readonly list: readonly Acl[] | null
  /** The permission bits that the list gives to every client. */
  readonly worldPerms: number
}

type Entry = {
  /** The id of the list in snapshots. */
  readonly id: number
  /**
   * The address of the list in Jute encoding. `none` for the open list (`openIndex`), and for an id that a snapshot uses but does not
   * define.
   */
  readonly block: Address
  readonly length: number
  readonly hash: number
  /** The index of another list with the same hash, or `none`. */
  next: number
  /** The number of nodes that use the list. Always 0 for the open list, which is never removed. */
  users: number
  /** The parsed list, if it was needed recently. */
  parsed: ParsedAcl | undefined
}

/** The access control lists of a tree, by index, id and hash. */
export type AclCache = {
  readonly entries: (Entry | undefined)[]
  readonly free: number[]
  readonly heap: ByteHeap
  /** The total length of all lists in Jute encoding, in bytes. */
  bytes: number
  readonly byHash: Map<number, number>
  /** The index of each list by its id. Used only while a snapshot is read. */
  readonly byId: Map<number, number>
  /** The highest id that was assigned. */
  lastId: number
  /** The index of the last used list. Most transactions use the same list as the transaction before. */
  recent: number
  /** The entries with parsed lists, and an estimate of their memory in bytes. */
  parsed: Entry[]
  parsedBytes: number
}

/** The open list gives all permissions to every client. Nodes that were created without a list have it. */
export const openIndex = 0
const openId = -1

/** Prepares a list for access checks. An empty list gives all permissions to every client. (Apache: ZooKeeperServer.checkACL.) */
export const parsedAcl = (list: readonly Acl[]): ParsedAcl => {
  if (list.length === 0) return { list, worldPerms: -1 }
  const open = list.filter(({ scheme, id }) => scheme === "world" && id === "anyone")
  return { list, worldPerms: open.reduce((perms, entry) => perms | entry.perms, 0) }
}

const unknown: ParsedAcl = { list: null, worldPerms: 0 }

const entryWithoutBytes = (id: number, parsed: ParsedAcl): Entry => ({
  id,
  block: none,
  length: 0,
  hash: 0,
  next: none,
  users: 0,
  parsed,
})

/** A cache that contains only the open list. */
export const emptyAclCache = (sizes = usualSizes.tree): AclCache => ({
  entries: [entryWithoutBytes(openId, { list: openAcl, worldPerms: -1 })],
  free: [],
  // The blocks of this heap cannot be moved, because `compactChunks` moves only the blocks of nodes.
  heap: emptyHeap(sizes),
  bytes: 0,
  byHash: new Map(),
  byId: new Map([[openId, openIndex]]),
  lastId: 0,
  recent: openIndex,
  parsed: [],
  parsedBytes: 0,
})

const isSame = ({ heap }: AclCache, { block, length }: Entry, bytes: Uint8Array, from: number, to: number): boolean => {
  if (block === none || length !== to - from) return false
  const chunk = chunkAt(heap, block)
  const offset = offsetOf(block)
  for (let at = 0; at < length; at += 1) if (chunk[offset + at] !== bytes[from + at]) return false
  return true
}

const add = (cache: AclCache, entry: Entry): number => {
  const index = cache.free.pop() ?? cache.entries.length
  cache.entries[index] = entry
  if (entry.block !== none) cache.byHash.set(entry.hash, index)
  if (entry.id > cache.lastId) cache.lastId = entry.id
  return index
}

const addList = (cache: AclCache, id: number, hash: number, bytes: Uint8Array, from: number, to: number): number => {
  const block = allocate(cache.heap, to - from)
  fill(cache.heap, block, 0, bytes, from, to)
  cache.bytes += to - from
  return add(cache, { id, block, length: to - from, hash, next: cache.byHash.get(hash) ?? none, users: 0, parsed: undefined })
}

const isNull = (bytes: Uint8Array, from: number, to: number): boolean => to - from === 4 && (bytes[from] as number) >= 0x80

/** Returns the index of the list with these bytes, or `none` for a new list. */
const indexWith = (cache: AclCache, hash: number, bytes: Uint8Array, from: number, to: number): number => {
  let index = cache.byHash.get(hash) ?? none
  while (index !== none && !isSame(cache, cache.entries[index] as Entry, bytes, from, to)) index = (cache.entries[index] as Entry).next
  return index
}

/** Returns the index of the list with these bytes, or `none` if no node has it. */
export const indexOf = (cache: AclCache, bytes: Uint8Array, from: number, to: number): number =>
  indexWith(cache, crcOfBytes(crcBegin, bytes, from, to), bytes, from, to)

/** The number of nodes that have the list at an index; 0 for `none`. */
export const usersAt = ({ entries }: AclCache, index: number): number => entries[index]?.users ?? 0

/** Returns the index of the list with these bytes, and adds one to the number of its users. (Apache: convertAcls.) */
export const use = (cache: AclCache, bytes: Uint8Array, from: number, to: number): number => {
  const recent = cache.entries[cache.recent]
  if (recent !== undefined && isSame(cache, recent, bytes, from, to)) {
    recent.users += 1
    return cache.recent
  }
  if (isNull(bytes, from, to)) return openIndex
  const hash = crcOfBytes(crcBegin, bytes, from, to)
  const known = indexWith(cache, hash, bytes, from, to)
  const index = known === none ? addList(cache, cache.lastId + 1, hash, bytes, from, to) : known
  ;(cache.entries[index] as Entry).users += 1
  cache.recent = index
  return index
}

/** Removes a list from the chain of lists with the same hash. */
const unlink = ({ entries, byHash }: AclCache, index: number, { hash, next }: Entry): void => {
  const first = byHash.get(hash)
  if (first === index) {
    if (next === none) byHash.delete(hash)
    else byHash.set(hash, next)
    return
  }
  let before = entries[first as number] as Entry
  while (before.next !== index) before = entries[before.next] as Entry
  before.next = next
}

const discard = (cache: AclCache, index: number, entry: Entry): void => {
  cache.entries[index] = undefined
  cache.free.push(index)
  cache.byId.delete(entry.id)
  if (entry.block === none) return
  unlink(cache, index, entry)
  release(cache.heap, entry.block)
  cache.bytes -= entry.length
}

/** Subtracts one from the number of a list's users. Removes the list if no node uses it any more. (Apache: removeUsage.) */
export const drop = (cache: AclCache, index: number): void => {
  if (index === openIndex) return
  const entry = cache.entries[index] as Entry
  entry.users -= 1
  if (entry.users > 0) return
  discard(cache, index, entry)
}

/** Adds a list with its id from a snapshot. Returns false if another list has that id. */
export const restore = (cache: AclCache, id: number, bytes: Uint8Array): boolean => {
  if (cache.byId.has(id)) return false
  cache.byId.set(id, addList(cache, id, crcOfBytes(crcBegin, bytes, 0, bytes.length), bytes, 0, bytes.length))
  return true
}

/**
 * Returns the index of the list with an id from a snapshot, and adds one to the number of its users. A snapshot that was written
 * while transactions were applied can use an id that it does not define. Then the log contains the transaction that set the list
 * (ZOOKEEPER-4846).
 */
export const useId = (cache: AclCache, id: number): number => {
  let index = cache.byId.get(id)
  if (index === undefined) {
    index = add(cache, entryWithoutBytes(id, unknown))
    cache.byId.set(id, index)
  }
  if (index !== openIndex) (cache.entries[index] as Entry).users += 1
  return index
}

/** Removes the lists that no node uses. Called after a snapshot was read. (Apache: purgeUnused.) */
export const purge = (cache: AclCache): void => {
  for (const [index, entry] of cache.entries.entries()) {
    if (index !== openIndex && entry?.users === 0) discard(cache, index, entry)
  }
  cache.byId.clear()
}

/** The indexes of all lists with a definition, in the order of their ids. */
export const indexesOf = ({ entries }: AclCache): readonly number[] => {
  const indexes: number[] = []
  for (const [index, entry] of entries.entries()) if (entry !== undefined && entry.block !== none) indexes.push(index)
  return indexes.sort((one, other) => (entries[one] as Entry).id - (entries[other] as Entry).id)
}

/** The indexes of the lists that nodes use, except the open list. */
export function* usedIndexes({ entries }: AclCache): Generator<number, void, undefined> {
  for (const [index, entry] of entries.entries()) if (entry !== undefined && entry.users > 0) yield index
}

/** The id of the list at an index. */
export const idAt = (cache: AclCache, index: number): number => (cache.entries[index] as Entry).id

/** The Jute encoding of the list at an index, as a view that is valid until the cache changes. */
export const bytesAt = ({ entries, heap }: AclCache, index: number): Uint8Array => {
  const { block, length } = entries[index] as Entry
  return chunkAt(heap, block).subarray(offsetOf(block), offsetOf(block) + length)
}

/** Estimates the memory of a parsed list, in bytes. */
const parsedBytesOf = ({ length }: Entry): number => 300 + 10 * length

const parse = (bytes: Uint8Array): ParsedAcl => {
  const reader = Jute.readerOf(bytes)
  const list = readAcl(reader)
  return reader.failure === null && list !== null ? parsedAcl(list) : unknown
}

const parseAt = (cache: AclCache, index: number, entry: Entry): ParsedAcl => {
  if (cache.parsedBytes > cache.heap.sizes.parsedAclBytesMax) {
    for (const old of cache.parsed) old.parsed = undefined
    cache.parsed = []
    cache.parsedBytes = 0
  }
  entry.parsed = parse(bytesAt(cache, index))
  cache.parsed.push(entry)
  cache.parsedBytes += parsedBytesOf(entry)
  return entry.parsed
}

/** The parsed list at an index. The value stays valid after the list is removed from the cache. */
export const parsedAt = (cache: AclCache, index: number): ParsedAcl => {
  const entry = cache.entries[index] as Entry
  return entry.parsed ?? parseAt(cache, index, entry)
}
