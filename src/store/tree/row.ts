/**
 * The layout of a znode: a row of 32 numbers of 32 bits in one large array. Transactions read and write at most two cache lines
 * of a node. A row is identified by the index of its first number. 64-bit numbers are stored as two halves, the high one first.
 */

/** The size of a row, in numbers. */
export const width = 32

/** The index if there is no row. */
export const none = -1

// The stat, in the order in which the digest includes it (DigestCalculator).
export const czxid = 0
export const mzxid = 2
/** The zxid of the last creation or deletion of a child; the czxid if there was none. */
export const pzxid = 4
export const ctime = 6
export const mtime = 8
export const version = 10
/** The number of children that were ever created. Clients see another number (`writeStatAt`). */
export const cversion = 11
export const aversion = 12
/**
 * The ephemeralOwner: the session of an ephemeral node. For containers and TTL nodes, it encodes the kind and the time to live
 * (`owner.ts`).
 */
export const owner = 13
export const statEnd = 15

/** The node's part of the tree's digest: an unsigned number, stored as a signed one. */
export const digest = 15
/** 1 for a node below /zookeeper. The digest excludes these nodes, but not /zookeeper itself. */
export const isOutsideDigest = 16
/** The CRC state after the path. It is also the hash of the path. */
export const pathCrc = 17
/** The CRC state after path and data. */
export const dataCrc = 18
/** The block that contains the path, followed by the data (`byte-heap.ts`). */
export const block = 19
export const pathLength = 20
/** -1 if the data is null. */
export const dataLength = 21
/** The index of the node in the array for its kind (`OwnedRows`). */
export const ownedIndex = 22
/** The index of the access control list in the cache (`acl-cache.ts`). */
export const acl = 24
export const parent = 25
export const firstChild = 26
export const nextSibling = 27
export const previousSibling = 28
export const childCount = 29
/** Incremented when the row is freed, so that a stored row index can be recognised as outdated. */
export const generation = 30
/** The kind of the node (`owner.ts`). */
export const kind = 31
