/**
 * The low sizes of runs. The amounts of a run are far too small to fill a buffer of 16 KiB, or to use up the transaction counter. With low sizes,
 * they reach the code behind these limits.
 */
import { getDefaultHighWaterMark, setDefaultHighWaterMark } from "node:stream"
import type { Random } from "../../../../src/base/random.ts"
import { type ClientSizes, type Sizes, usualClientSizes, usualSizes } from "../../../../src/base/sizes.ts"
import { type ServerSizes, usualServerSizes } from "../../../../src/server/system/sizes.ts"
import { pick } from "../../../engine/ensembles.ts"

/** The key of Node's limit for the unsent bytes of a socket, above which a writer should wait. */
const socketKey = "node/highWaterMark"

/**
 * The values of the condition `amounts`, by part and name in the tables of sizes. If the code needs one size to be below another, so are all of
 * their values. The order decides which values a seed draws, so `unused` keeps the places of sizes that runs no longer lower.
 */
export const lowValues: Readonly<Record<string, readonly number[]>> = {
  "client/batchBytesMax": [16, 100],
  "client/parallelDeletionsMax": [1, 3],
  "service/turnAnswerBytesMax": [0],
  "client/watchedPathBytesMax": [1, 30, 80],
  "client/queuedEventsMax": [2, 10],
  "client/parallelReadsMax": [1, 3],
  "prepare/appliedMax": [1, 4],
  "prepare/sharedArrayBytes": [100, 300, 1000],
  "prepare/transactionBytesMin": [8, 100],
  "server/packetBlockBytes": [64, 150, 600],
  "server/caughtUpBytes": [20, 500],
  "server/digestsMax": [2],
  "server/firstPacketBlockBytes": [20, 64],
  "server/logBatchLengthMax": [50, 500],
  "server/firstReadPartBytes": [7, 100, 500],
  "server/largeAnswerBytes": [64, 150, 600],
  "server/lastReadPartBytes": [1, 64],
  "server/missingBytesMax": [300, 5000],
  "server/outstandingBytesMax": [40, 200, 2000],
  "server/readPartBytes": [500, 4096],
  "server/answerPieceBytes": [16, 100, 600],
  "server/measurementsMax": [2, 8],
  "server/rewrittenBytes": [512, 1024],
  "server/smallAnswerBytes": [20, 48],
  "protocol/unloggedBytesMax": [0, 500],
  "server/waitingLogLengthMax": [100, 2000],
  "server/waitingRequestBytesMax": [30, 200, 1000],
  "service/answeredMin": [1, 3],
  "service/copyBlockBytes": [32, 64, 200],
  "service/countedChildrenMax": [1, 3],
  "service/firstFrameBytes": [8, 32],
  "service/keptFrameBytes": [32, 128],
  "service/latenciesMax": [2, 8],
  "service/searchedRowsMax": [8, 16],
  "service/sharedCopyBytesMax": [10, 32],
  "protocol/windowSize": [1, 5, 30],
  "storage/filledRangeBytes": [256, 1024],
  "storage/fillingFlushBytes": [150, 1000],
  "unused/2": [0],
  "unused/3": [0],
  "storage/snapshotPartBytes": [100, 500, 2000],
  "unused/4": [0],
  "storage/syncedPartBytes": [512, 2048],
  "tree/compactedBytesMax": [16, 200],
  "unused/5": [0],
  "tree/keptChunkBytes": [0, 64],
  "tree/loopBytesMax": [2, 8],
  "unused/6": [0],
  "tree/parsedAclBytesMax": [200, 2000],
  "tree/compactedRowsMax": [1, 4],
  "tree/slotsMax": [16, 32],
  "tree/sparseBytesMin": [16, 64],
  "wire/keptBufferBytes": [16, 200],
  "unused/7": [0],
  [socketKey]: [16, 100, 1000],
  // New constants come last, so that the seeds of stored runs still give the others the same values.
  "client/freeReceiptsMax": [0, 2],
  "client/queueWatchersMax": [1, 2],
  "prepare/restoredBytesMax": [400, 2000],
  "prepare/restoredOperationsMax": [3, 20],
  "server/httpBlockLength": [50, 500],
  "tree/chunkBytes": [128, 256],
  "tree/copiedNumbersMax": [256, 2048],
  "tree/reusedChangesMax": [1, 2],
  "tree/sharedBlockBytesMax": [64, 128],
  "tree/smallBlocksInitial": [1],
  "tree/sparsePercentMin": [1, 10],
  "service/withheldBytesPaused": [1, 200],
  "service/busyOutstandingBytes": [100, 1000],
  "service/outstandingShareBytes": [1, 100],
  "service/expiringNodesMax": [1, 3],
  "service/allWithheldBytesPaused": [2000, 20_000],
  // Servers remember ended sessions for at least the longest session timeout, which has more ticks than `syncLimit` in all runs.
  "service/endedSessionsMsMin": [0, 5000],
  "service/loadLinesMax": [2, 8],
  "service/loadExactMax": [1, 4],
  "service/loadLargeBytesMin": [60, 200],
  "protocol/windowBytesMax": [1000, 100_000],
  "server/roomBytesMax": [300_000],
  "service/spareBytesMax": [20_000],
  "service/fewWatchesBytes": [500],
  "prepare/lockBytesMax": [100],
  "server/singleBatchesMin": [1, 4],
  // Each reading of the clock changes a run, so only the conditions `crowds` and `overload` have values that a few requests reach.
  "server/progressItems": [2048],
  // A path without watches counts as a sixteenth of an event.
  "service/turnEventsMax": [1 / 16, 1],
  "service/backlogBytesMax": [1000, 100_000],
  "service/noticedChangesMax": [2, 8],
  "service/noticeSavingMsMin": [0],
  "service/noticeSavingShareMin": [0],
}

/** Sizes that get the value of another one, as they do in the stored runs. */
export const sharedValues: Readonly<Record<string, string>> = {
  "service/smallWriteBytes": "server/waitingRequestBytesMax",
  "server/filePieceBytes": "server/answerPieceBytes",
  "server/smallTreeBytesMax": "tree/sparseBytesMin",
  "server/traceBlockBytes": "server/packetBlockBytes",
  "server/waitingHttpBytesMax": "server/waitingRequestBytesMax",
  "server/waitingTxnBytesMax": "server/waitingRequestBytesMax",
  "server/wordBlockLength": "server/httpBlockLength",
  "storage/comparedRowsMax": "service/searchedRowsMax",
}

/** The large amounts of the server and the client that runs do not lower, by the reason. */
export const notLowered: Readonly<Record<string, RegExp>> = {
  "a client that forgets these only reads them again": /^client\/privaciesMax$/,
  "a helper of many parts has it, and a test of this helper reaches the real value":
    /^(?:client\/emptyMin|storage\/(?:initialCapacity|partMax|stepBytes)|tree\/nativeFrom|zab\/(?:copied|filtered)Max)$/,
  "it belongs to the flush thread of Node.js, whose test has flushes of both sizes": /^server\/(?:thread|polled)BytesMax$/,
  "it follows from the buffers of Node's TLS, and tests with real sockets reach it": /^server\/(?:slice|readAhead)Bytes$/,
  "it only weighs large data for restoredTurnNodes, which runs lower; a test of the restore reaches it": /^prepare\/stepBytes$/,
  "it is a default for tools, which servers do not use": /^tree\/chunkBytesDefault$/,
  "a format or the system defines it":
    /\/(?:counterMax|idMax|numberMax|successorMax|usedEpochMax|xidMax|timerMax|backlogMax|sectorBytes|preAllocSizeMax|largeMax|pagesMax)$/,
  "larger input is refused, which tests of the limit check":
    /^server\/(?:answer|backup|header|held|response|store|text|token)BytesMax|^client\/frameBytesMax$|\/(?:entries|tries|limitsBytes)Max$/,
  "only damaged files reach it, which the campaign `disk` checks":
    /^storage\/(?:(?:block|found|txn)BytesMax|runsMax)$|^tree\/recordBytesMax$/,
  "it is an estimate for the limits of memory":
    /^server\/(?:connection|connectionHeap|missingTxn|tls|unchecked)Bytes$|^tree\/(?:nodesInPlaceMax|packedNodesMax|sessionBytes|quotaBytes)$|^service\/taskBytes$/,
  "only logs of Apache ZooKeeper reach it": /^storage\/separateBytesMax$/,
  "runs reach it with the setting preAllocSize": /^storage\/(?:defaultPreallocBytes|unusedBytesMin)$/,
  "runs with the condition `overload` reach it": /^server\/timedBytesMin$/,
  "above it, a login only fails, as simulated ones do": /^server\/waitingCallsMax$/,
  "the requests for revocations are not simulated": /^server\/keptMax$/,
  "above it, the server only closes a connection, as faults do at any time": /^server\/queueBytesMax$/,
}

/** The values of a run that differ from those in the code, by key. */
export type Constants = Readonly<Record<string, number>>

/** The size of a large value with the condition `neighbours`. */
export const largeValueBytes = 300

/** With these sizes, such a value is large, and five sessions with a node each are many. */
export const neighbourConstants = {
  "service/busyOutstandingBytes": 4 * largeValueBytes,
  "service/outstandingShareBytes": largeValueBytes / 2,
  "service/expiringNodesMax": 10,
  "server/smallAnswerBytes": largeValueBytes / 3,
  "server/largeAnswerBytes": largeValueBytes,
}

/** With the condition `overload`, this size stands for a megabyte. */
export const overloadValueBytes = 30_000

/** The sizes of the admission at that scale. */
export const overloadConstants = {
  // An item takes a hundred times as long as in a real process.
  "server/progressItems": 32,
  "server/roomBytesMax": 16 * overloadValueBytes,
  "server/outstandingBytesMax": 16 * overloadValueBytes,
  "server/waitingRequestBytesMax": overloadValueBytes / 15,
  "service/busyOutstandingBytes": 2 * overloadValueBytes,
  "service/outstandingShareBytes": overloadValueBytes / 15,
}

/** With the condition `bulk`, a few transactions fill a turn of the event loop. */
export const turnConstants = {
  "protocol/longHistoryBytes": 300,
  "server/sentTurnBytes": 1000,
  "server/appliedTurnBytes": 200,
  "server/restoredTurnNodes": 3,
  "server/flushBytesMax": 2000,
  "server/missingTxnsMax": 1000,
}

/** The other parts of long work at the scale of `bulkSpeed`. */
export const bulkConstants = {
  ...turnConstants,
  "protocol/windowSize": 30,
  "server/packetBlockBytes": 600,
  "server/firstReadPartBytes": 500,
  "server/readPartBytes": 2000,
  "server/lastReadPartBytes": 64,
  "server/rewrittenBytes": 1024,
  "storage/snapshotPartBytes": 1000,
  "storage/filledRangeBytes": 1024,
}

/** Draws a low value for each constant. */
export const lowConstantsIn = (random: Random): Constants =>
  Object.fromEntries(Object.entries(lowValues).map(([key, values]) => [key, pick(random, values)]))

/** The table of one part, with the values of a run. */
const lowered = <Table extends object>(part: string, usual: Table, low: Constants): Table =>
  Object.fromEntries(
    Object.entries(usual).map(([name, value]) => {
      const key = `${part}/${name}`
      return [name, low[key] ?? low[sharedValues[key] ?? key] ?? value]
    }),
  ) as Table

/** The sizes of the servers of a run. `firstCounter` is the counter of the first transaction in each epoch. */
export const serverSizesOf = (low: Constants = {}, firstCounter = usualSizes.protocol.firstCounter): ServerSizes => {
  const values = { ...low, "protocol/firstCounter": firstCounter }
  const store = Object.fromEntries(Object.entries(usualSizes).map(([part, usual]) => [part, lowered(part, usual, values)])) as Sizes
  return { ...lowered("server", usualServerSizes, low), store }
}

/** The sizes of the clients of a run. */
export const clientSizesOf = (low: Constants = {}): ClientSizes => lowered("client", usualClientSizes, low)

const usualSocketBytes = getDefaultHighWaterMark(false)

/** Sets the limit of Node's streams for the next run. Node.js keeps it for the whole thread. */
export const setSocketBytes = (low: Constants = {}): void => setDefaultHighWaterMark(false, low[socketKey] ?? usualSocketBytes)
