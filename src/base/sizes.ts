/**
 * The amounts and times at which the code changes its behaviour: sizes of buffers and blocks, limits of caches, lengths of steps. Each part gets
 * its table when it is created, and uses the usual one by default. Simulated runs give it low values, because their data is far too small to reach
 * the code behind the usual ones (properties/worlds/server/system/constants.ts).
 */
import { firstCounter } from "./zxid.ts"

const kibibyte = 1024
const mebibyte = 1024 * kibibyte

type Table<Usual> = { readonly [name in keyof Usual]: number }

const protocol = {
  /** The counter of the first transaction in each epoch. Simulated runs raise it, to reach the end of the counter. */
  firstCounter,
  /** The number of recent transactions that stay in memory for learners (ZooKeeper's default of zookeeper.commitLogCount). */
  windowSize: 500,
  /** The limit for the size of these transactions. A server takes it from its memory budget. */
  windowBytesMax: Number.POSITIVE_INFINITY,
  /** A leader encodes a longer DIFF only while it sends it. */
  longHistoryBytes: 64 * kibibyte,
  /** A leader continues without its own disk while its followers are a quorum. It keeps at most this many unlogged bytes in memory meanwhile. */
  unloggedBytesMax: 256 * mebibyte,
}

const wire = {
  /** Buffers up to this size are kept for the next incomplete packet. */
  keptBufferBytes: 512 * kibibyte,
}

const tree = {
  /** The size of a full chunk, in which blocks of equal size contain paths and data. Addresses cannot describe larger chunks than the usual ones. */
  chunkBytes: 4 * mebibyte,
  /** The maximum size of a block in a shared chunk. Longer blocks have their own arrays. */
  sharedBlockBytesMax: 64 * kibibyte,
  /** Empty chunks up to this size are kept, because small trees soon need them again. */
  keptChunkBytes: 64 * kibibyte,
  /** The number of blocks in a new chunk for small blocks. */
  smallBlocksInitial: 8,
  /** Up to this length, a loop copies bytes faster than `set` with a subarray. */
  loopBytesMax: 48,
  /** The minimum of free memory for a compaction of the chunks, in bytes and as a share. The bytes also hold for packing the rows. */
  sparseBytesMin: 16 * mebibyte,
  sparsePercentMin: 12,
  /** The limits of a compaction for each small transaction: the number of rows to check, and of bytes to move. */
  compactedRowsMax: 64,
  compactedBytesMax: 64 * kibibyte,
  /**
   * The rows of a small tree are in an ordinary array of at most this many 32-bit numbers. It is copied when the rows need more memory. This takes
   * less than a millisecond.
   */
  copiedNumbersMax: 2 ** 20,
  /** The maximum number of slots in a part of the hash table, a power of two. A full part of this size is split instead of enlarged. */
  slotsMax: 2 ** 16,
  /** The memory limit for parsed access control lists. Above it, all parsed lists are discarded, and parsed again on demand. */
  parsedAclBytesMax: 64 * mebibyte,
  /** The number of a transaction's changes that are kept for reuse. Each one keeps the bytes of an old transaction in memory. */
  reusedChangesMax: 16,
}

const storage = {
  /**
   * Preallocation only sets the size of a log. The file system allocates a block when it is first written, which slows down that sync. So a small
   * flush that reaches the next range of this many bytes fills the rest of it with zeros, and later flushes only overwrite.
   */
  filledRangeBytes: 64 * kibibyte,
  /** The largest flush that fills its range. Larger ones need new blocks all the time, and the zeros would only double their bytes. */
  fillingFlushBytes: 2 * kibibyte,
  /** The size of the parts in which a snapshot is written. Large parts make it worthwhile to write them on another thread. */
  snapshotPartBytes: 512 * kibibyte,
  /** A large file is synced each time that it has grown by this number of bytes. */
  syncedPartBytes: 4 * mebibyte,
  /** The number of nodes that the comparison with a leader's history checks in one turn of the event loop. */
  comparedRowsMax: 20_000,
}

const prepare = {
  /** The list of outstanding changes is compacted when it contains this number of applied changes. */
  appliedMax: 1024,
  /** The size of an array that contains several transactions. Creating an array for each transaction would cost more than writing the transaction. */
  sharedArrayBytes: 32 * kibibyte,
  /**
   * The estimated size of a transaction without the node's data. If the current array has less free space than this estimate plus the data, a new
   * array is created.
   */
  transactionBytesMin: 2 * kibibyte,
  /** The limits of a transaction that restores several nodes of a backup, so that it does not delay others. */
  restoredBytesMax: 256 * kibibyte,
  restoredOperationsMax: 1000,
  /** An ephemeral node or a container whose path and data have at most this size may use the reserve of the pool. */
  lockBytesMax: 2 * kibibyte,
}

const service = {
  /** The least number of a connection's answered requests for which the others are copied to a new array. */
  answeredMin: 1024,
  /** The size of a block with copies of waiting requests. */
  copyBlockBytes: 16 * kibibyte,
  /** A larger request is copied to an array of its own, so that a block has many requests. */
  sharedCopyBytesMax: kibibyte,
  /** The first size of the buffer for frames to clients. */
  firstFrameBytes: 4 * kibibyte,
  /** The maximum size of the buffer that is kept for the next frame. A larger buffer is replaced. */
  keptFrameBytes: 2 * mebibyte,
  /** The server stops reading a connection while this many bytes of its output are withheld. */
  withheldBytesPaused: 64 * kibibyte,
  /** The same for all connections together. */
  allWithheldBytesPaused: 32 * mebibyte,
  /**
   * While the unanswered requests of a server exceed the first size, each connection may only have the second one, and one more request.
   * A new write waits for all bytes before it, and more of them would not raise the throughput.
   */
  busyOutstandingBytes: 2 * mebibyte,
  outstandingShareBytes: 64 * kibibyte,
  /** A request or answer up to this size waits for no memory and no window, and a single such write needs no time slice. */
  smallWriteBytes: 4 * kibibyte,
  /** The most memory that requests keep free for answers, answers for requests, and slow uploads for quick ones. */
  spareBytesMax: 12 * mebibyte,
  /** A client whose watches take at most this memory may use the reserve of the pool for more. */
  fewWatchesBytes: 8 * kibibyte,
  /** The number of watch events after which a transaction continues in the next turn of the event loop (service/backlog.ts). */
  turnEventsMax: 5000,
  /** The limit for the events and answers that wait behind such a transaction. Above it, the server catches up at once. */
  backlogBytesMax: 64 * mebibyte,
  /** A leader sends notices only if they save a write this time, in ms. Below it, the extra packets cost as much as they save. */
  noticeSavingMsMin: 0.5,
  /** They must also save this share of the time for which they let a read wait. */
  noticeSavingShareMin: 0.5,
  /** The number of paths in the index of noticed changes (service/extensions/early-commit). With more, all reads wait for them. */
  noticedChangesMax: 16_384,
  /** The size of the answers after which the reads that have waited for such a change continue in the next turn of the event loop. */
  turnAnswerBytesMax: 2 * mebibyte,
  /** The number of sessions and their ephemeral nodes that expire together. Other writes get their turn between these portions. */
  expiringNodesMax: 5000,
  /** The maximum number of nodes that one tick checks for unused containers and expired TTL nodes, because a tree can have millions. */
  searchedRowsMax: 50_000,
  /** The number of response times that are kept for percentiles. */
  latenciesMax: 1024,
  /** Statistics count the traffic of this many children of the root, because an application can create any number of them. */
  countedChildrenMax: 1000,
  /** The number of paths, and of sessions, at which a measurement of the load merges the least busy ones. */
  loadLinesMax: 10_000,
  /** A measurement records this many small requests, and then a sample of them. It records all requests and answers of `loadLargeBytesMin`. */
  loadExactMax: 256,
  loadLargeBytesMin: 4 * kibibyte,
  /** The least time for which ended sessions are remembered. A learner that hangs for longer has lost its leader, with all its requests. */
  endedSessionsMsMin: 60_000,
}

const groups = { protocol, wire, tree, storage, prepare, service }

/** The sizes of a server's protocol and store, by part. */
export type Sizes = { readonly [part in keyof typeof groups]: Table<(typeof groups)[part]> }

export const usualSizes: Sizes = groups

const client = {
  /** The largest first size of the buffer for a batch of sent frames. It grows if the frames need more. */
  batchBytesMax: 16 * kibibyte,
  /** The size of the paths in a request that sets watches, from which further paths go into another request. Servers allow much longer requests. */
  watchedPathBytesMax: 128 * kibibyte,
  /** Limit of the events that wait for an iterator. When it is exceeded, a single event replaces them all. */
  queuedEventsMax: 10_000,
  /** Limit of children that are deleted in parallel. */
  parallelDeletionsMax: 1000,
  /** Limit of nodes that a cache reads in parallel. */
  parallelReadsMax: 256,
  /** The number of waiting clients that watch a queue. */
  queueWatchersMax: 10,
  /** Limit of unused receipts that a client keeps for later transactions of counters and queues. */
  freeReceiptsMax: 8,
}

/** The sizes of a client and its recipes. */
export type ClientSizes = Table<typeof client>

export const usualClientSizes: ClientSizes = client
