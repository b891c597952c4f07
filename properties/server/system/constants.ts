/**
 * Lets runs change constants of the code. The amounts of a run are far too small to fill a buffer of 16 KiB, or to use up the transaction counter.
 * With low constants, they reach the code behind these limits. This module turns the constants into variables when Node.js loads their files.
 */
import { getDefaultHighWaterMark, setDefaultHighWaterMark } from "node:stream"
import type { Random } from "../../../src/base/random.ts"
import { pick } from "../../campaign/ensembles.ts"

/** The key of Node's limit for the unsent bytes of a socket, above which a writer should wait. */
const socketKey = "node/highWaterMark"

/**
 * The values of the condition `amounts`, by the folder of `src` and the name of the constant. All constants of a folder with this name get
 * the same value. If the code needs one constant to be below another, so are all of their values.
 */
export const lowValues: Readonly<Record<string, readonly number[]>> = {
  "client/batchBytesMax": [16, 100],
  "client/batchMax": [1, 3],
  "client/emptyMin": [1, 3],
  "client/pathBytesMax": [1, 30, 80],
  "client/queuedMax": [2, 10],
  "client/readsMax": [1, 3],
  "prepare/appliedMax": [1, 4],
  "prepare/sharedBytes": [100, 300, 1000],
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
  "machine/unloggedBytesMax": [0, 500],
  "server/waitingMax": [100, 2000],
  "server/waitingBytesMax": [30, 200, 1000],
  "service/answeredMin": [1, 3],
  "service/blockBytes": [32, 64, 200],
  "service/childrenMax": [1, 3],
  "service/frameBytes": [8, 32],
  "service/frameBytesKept": [32, 128],
  "service/recentMax": [2, 8],
  "service/rowsMax": [8, 16],
  "service/sharedMax": [10, 32],
  "storage/defaultWindow": [1, 5, 30],
  "storage/filledRangeBytes": [256, 1024],
  "storage/fillingFlushBytes": [150, 1000],
  "storage/initialCapacity": [1, 4],
  "storage/partMax": [4, 8],
  "storage/snapshotPartBytes": [100, 500, 2000],
  "storage/stepBytes": [16, 64],
  "storage/syncedPartBytes": [512, 2048],
  "tree/bytesMax": [16, 200],
  "tree/chunkBytesDefault": [100, 500],
  "tree/keptBytes": [0, 64],
  "tree/loopBytesMax": [2, 8],
  "tree/nativeFrom": [4, 16],
  "tree/parsedBytesMax": [200, 2000],
  "tree/rowsMax": [1, 4],
  "tree/slotsMax": [16, 32],
  "tree/sparseBytesMin": [16, 64],
  "wire/keptBufferBytes": [16, 200],
  "zab/copiedMax": [1, 4],
  [socketKey]: [16, 100, 1000],
  // New constants come last, so that the seeds of stored runs still give the others the same values.
  "client/freeMax": [0, 2],
  "client/watchersMax": [1, 2],
  "prepare/batchBytesMax": [400, 2000],
  "prepare/batchOperationsMax": [3, 20],
  "server/blockLength": [50, 500],
  "tree/chunkBytes": [128, 256],
  "tree/copiedMax": [256, 2048],
  "tree/reusedChangesMax": [1, 2],
  "tree/sharedBytesMax": [64, 128],
  "tree/smallBlocksInitial": [1],
  "tree/sparsePercentMin": [1, 10],
  "service/withheldBytesPaused": [1, 200],
}

/** The large amounts of the server and the client that runs do not lower, by the reason. */
export const notLowered: Readonly<Record<string, RegExp>> = {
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

/** The counter of the first transaction in each epoch. */
const firstCounterKey = "base/firstCounter"

/** The values of a run that differ from those in the code, by key. */
export type Constants = Readonly<Record<string, number>>

/** Draws a low value for each constant. */
export const lowConstantsIn = (random: Random): Constants =>
  Object.fromEntries(Object.entries(lowValues).map(([key, values]) => [key, pick(random, values)]))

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
    if (key !== firstCounterKey && lowValues[key] === undefined) return line
    const variable = `["${key}", ${name}, (value) => { ${name} = value }]`
    return `${exported ?? ""}let ${name} = ${value}; (globalThis[Symbol.for("${variablesName}")] ??= []).push(${variable});`
  })

const usualSocketBytes = getDefaultHighWaterMark(false)

/** Sets the constants for the next run. All others get the values in the code again. */
export const setConstants = (low: Constants = {}, firstCounter = 1): void => {
  const values: Constants = { ...low, [firstCounterKey]: firstCounter }
  const variables = Reflect.get(globalThis, Symbol.for(variablesName)) as readonly Variable[]
  for (const [key, usual, set] of variables) set(values[key] ?? usual)
  setDefaultHighWaterMark(false, values[socketKey] ?? usualSocketBytes)
}
