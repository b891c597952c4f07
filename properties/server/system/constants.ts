/**
 * Lets runs change constants of the code. The amounts of a run are far too small to fill a buffer of 16 KiB, or to use up the transaction counter.
 * With low constants, they reach the code behind these limits. This module turns the constants into variables when Node.js loads their files.
 */
import { getDefaultHighWaterMark, setDefaultHighWaterMark } from "node:stream"
import type { Random } from "../../../src/base/random.ts"
import { type ClientSizes, type Sizes, usualClientSizes, usualSizes } from "../../../src/base/sizes.ts"
import { pick } from "../../campaign/ensembles.ts"

/** The key of Node's limit for the unsent bytes of a socket, above which a writer should wait. */
const socketKey = "node/highWaterMark"

/**
 * The values of the condition `amounts`, by part and name in the tables of sizes. If the code needs one size to be below another, so are all of
 * their values. The order decides which values a seed draws, so `unused` keeps the places of sizes that runs no longer lower.
 */
export const lowValues: Readonly<Record<string, readonly number[]>> = {
  "client/batchBytesMax": [16, 100],
  "client/parallelDeletionsMax": [1, 3],
  "unused/1": [0],
  "client/watchedPathBytesMax": [1, 30, 80],
  "client/queuedEventsMax": [2, 10],
  "client/parallelReadsMax": [1, 3],
  "prepare/appliedMax": [1, 4],
  "prepare/sharedArrayBytes": [100, 300, 1000],
  "prepare/transactionBytesMin": [8, 100],
  "server/blockBytes": [64, 150, 600],
  "server/caughtUpBytes": [20, 500],
  "server/digestsMax": [2],
  "server/firstBlockBytes": [20, 64],
  "server/batchMax": [50, 500],
  "server/firstPartBytes": [7, 100, 500],
  "server/largeBytes": [64, 150, 600],
  "server/lastPartBytes": [1, 64],
  "server/missingBytesMax": [300, 5000],
  "server/outstandingBytesMax": [40, 200, 2000],
  "server/partBytes": [500, 4096],
  "server/pieceBytes": [16, 100, 600],
  "server/recentMax": [2, 8],
  "server/rewrittenBytes": [512, 1024],
  "server/smallBytes": [20, 48],
  "protocol/unloggedBytesMax": [0, 500],
  "server/waitingMax": [100, 2000],
  "server/waitingBytesMax": [30, 200, 1000],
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
  "server/blockLength": [50, 500],
  "tree/chunkBytes": [128, 256],
  "tree/copiedNumbersMax": [256, 2048],
  "tree/reusedChangesMax": [1, 2],
  "tree/sharedBlockBytesMax": [64, 128],
  "tree/smallBlocksInitial": [1],
  "tree/sparsePercentMin": [1, 10],
  "service/withheldBytesPaused": [1, 200],
  // Servers remember ended sessions for at least the longest session timeout, which has more ticks than `syncLimit` in all runs.
  "service/endedSessionsMsMin": [0, 5000],
}

/** The large amounts of the server and the client that runs do not lower, by the reason. */
export const notLowered: Readonly<Record<string, RegExp>> = {
  "a helper of many parts has it, and a test of this helper reaches the real value":
    /^(?:client\/emptyMin|storage\/(?:initialCapacity|partMax|stepBytes)|tree\/nativeFrom|zab\/copiedMax)$/,
  "it is a default for tools, which servers do not use": /^tree\/chunkBytesDefault$/,
  "a format or the system defines it":
    /\/(?:counterMax|numberMax|successorMax|xidMax|timerMax|backlogMax|sectorBytes|preAllocSizeMax|largeMax|pagesMax)$/,
  "larger input is refused, which tests of the limit check":
    /^server\/(?:answer|backup|header|held|response|store|text|token)BytesMax|^service\/multiReadBytesMax$|^client\/frameBytesMax$|\/(?:entries|tries|limitsBytes)Max$/,
  "only damaged files reach it, which the campaign `disk` checks":
    /^storage\/(?:(?:block|found|txn)BytesMax|runsMax)$|^tree\/recordBytesMax$/,
  "it is an estimate for the limits of a tree's memory": /^tree\/(?:nodesInPlaceMax|sessionBytes|quotaBytes)$/,
  "only logs of Apache ZooKeeper reach it": /^storage\/separateBytesMax$/,
  "runs reach it with the setting preAllocSize": /^storage\/(?:defaultPreallocBytes|unusedBytesMin)$/,
  "above it, a login only fails, as simulated ones do": /^server\/waitingCallsMax$/,
  "the requests for revocations are not simulated": /^server\/keptMax$/,
  "above it, the server only closes a connection, as faults do at any time":
    /^server\/(?:behind|queue|watch)BytesMax$|^service\/withheldBytesMax$/,
}

/** The values of a run that differ from those in the code, by key. */
export type Constants = Readonly<Record<string, number>>

/** Draws a low value for each constant. */
export const lowConstantsIn = (random: Random): Constants =>
  Object.fromEntries(Object.entries(lowValues).map(([key, values]) => [key, pick(random, values)]))

/** The table of one part, with the values of a run. */
const lowered = <Table extends object>(part: string, usual: Table, low: Constants): Table =>
  Object.fromEntries(Object.entries(usual).map(([name, value]) => [name, low[`${part}/${name}`] ?? value])) as Table

/** The sizes of the servers of a run. `firstCounter` is the counter of the first transaction in each epoch. */
export const sizesOf = (low: Constants = {}, firstCounter = usualSizes.protocol.firstCounter): Sizes => {
  const values = { ...low, "protocol/firstCounter": firstCounter }
  return Object.fromEntries(Object.entries(usualSizes).map(([part, usual]) => [part, lowered(part, usual, values)])) as Sizes
}

/** The sizes of the clients of a run. */
export const clientSizesOf = (low: Constants = {}): ClientSizes => lowered("client", usualClientSizes, low)

const definition = /^(export )?const (\w+) = (\d[\d_a-fx *<+]*)$/gm

const keyOf = (file: string, name: string): string =>
  `${
    file
      .replace(/^(?:protocol|store)\//, "")
      .replace(/^platform\//, "server/")
      .split("/", 1)[0]
  }/${name}`

/** The constants of a source file that consist of numbers. `file` is relative to `src`. */
export const constantsIn = (file: string, source: string): readonly { readonly key: string; readonly value: string }[] =>
  Array.from(source.matchAll(definition), ([, , name = "", value = ""]) => ({ key: keyOf(file, name), value }))

type Variable = readonly [key: string, usual: number, set: (value: number) => void]

const variablesName = "zoocheck/simulation/variables"

/** The source of a file in which the constants that runs can change are variables. `file` is relative to `src`. */
export const withVariables = (file: string, source: string): string =>
  source.replaceAll(definition, (line, exported: string | undefined, name: string, value: string) => {
    const key = keyOf(file, name)
    if (!key.startsWith("server/") || lowValues[key] === undefined) return line
    const variable = `["${key}", ${name}, (value) => { ${name} = value }]`
    return `${exported ?? ""}let ${name} = ${value}; (globalThis[Symbol.for("${variablesName}")] ??= []).push(${variable});`
  })

const usualSocketBytes = getDefaultHighWaterMark(false)

/** Sets the constants for the next run. All others get the values in the code again. */
export const setConstants = (values: Constants = {}): void => {
  const variables = Reflect.get(globalThis, Symbol.for(variablesName)) as readonly Variable[]
  for (const [key, usual, set] of variables) set(values[key] ?? usual)
  setDefaultHighWaterMark(false, values[socketKey] ?? usualSocketBytes)
}
