/** Access to the files of a server, which may be running. Never writes to these files. */
import { type Ensemble } from "../base/ensemble.ts"
import * as Zxid from "../base/zxid.ts"
import { type FileNames, type FileReading, logsIn, snapshotsIn } from "../store/storage/directory.ts"
import { epochRecordsIn } from "../store/storage/epoch-record.ts"
import { recordsIn } from "../store/storage/log-record.ts"
import type { ServerFacts } from "./server-facts.ts"

/** The members in the configuration of a server. */
export type ConfigurationFacts = {
  /** The file with the `server.N` lines: zoo.cfg, or the file that its key dynamicConfigFile names. */
  readonly path: string
  /** The zxid of the transaction that made this configuration; 0 if there was none. */
  readonly version: bigint
  /** Undefined if the file is invalid. */
  readonly ensemble: Ensemble | undefined
  /** The first problem in the file. */
  readonly problem: string | undefined
  /** The reason why a member refuses its `myid` with this file, and the remedy. */
  readonly idProblem?: { readonly wrong: string; readonly right: string } | undefined
}

/** The files of a server, on a disk or in memory. */
export type Source = {
  /** The name in messages: the path of the data directory. */
  readonly name: string
  /** The content of `myid`; undefined if there is none. */
  readonly id: number | undefined
  /** True for a member of an ensemble, false for a standalone server; undefined if the configuration is unknown. */
  readonly isMember: boolean | undefined
  /** False if the configuration lets zoocheck refuse damaged files, instead of waiting for a repair. */
  readonly repairs?: boolean
  /** Undefined if only the data directory is known. */
  readonly configuration?: ConfigurationFacts | undefined
  /** True if neither a zoo.cfg nor the user has named dataLogDir, so that the audit looks for logs in dataDir. */
  readonly isLogFolderAssumed?: boolean
  /** Lists the files in version-2 of dataDir and of dataLogDir. */
  readonly list: () => FileNames
  /** Returns a text that changes whenever the server writes, creates or removes a file. */
  readonly fileVersions: () => string
  /** Returns the path of `myid`, or of a file in version-2. By default, logs are in dataLogDir, and all other files in dataDir. */
  readonly pathOf: (name: string, folder?: keyof FileNames) => string
  /**
   * Runs a generator that reads files in parts. Awaits `pause` before each part, so that the caller can first output the results of the
   * previous part.
   */
  readonly read: <A>(reading: FileReading<A>, pause?: () => Promise<void>) => Promise<A>
  /** Reads all files in a thread of its own. Undefined if that is not worthwhile. */
  readonly readInThread?: ((isMember: boolean | undefined) => Promise<ServerFacts>) | undefined
}

/** The files of a server, and the facts that the audit has collected about them. */
export type Server = { readonly source: Source; readonly facts: ServerFacts }

/** True if the logs of a server can be in a dataLogDir that the audit does not know. */
export const mayHaveLogFolder = ({ logs: { logs }, names }: ServerFacts, { configuration }: Source): boolean =>
  logs.length === 0 && configuration === undefined && names.data === names.log

/** True if a recorded log is missing, but probably only because nobody has named its folder. */
export const lacksLogFolder = (server: ServerFacts, source: Source): boolean => server.isRecorded && mayHaveLogFolder(server, source)

export const nameLogFolder = "If zoo.cfg sets dataLogDir, name this folder with --log."

/** The number of zxids after 0 that have a snapshot among these files. */
export const laterSnapshotCount = (names: readonly string[]): number =>
  new Set(snapshotsIn(names).flatMap(({ zxid }) => (Zxid.equal(zxid, Zxid.zero) ? [] : [Zxid.format(zxid)]))).size

/**
 * True if a directory has snapshots but no logs, and nothing shows that its server has no separate dataLogDir with logs. `all` are the servers
 * that are audited together. `isNew` is true for a member that has never had a leader.
 */
export const mayLackLogs = (source: Source, all: readonly Source[], isNew = false): boolean => {
  if (source.isLogFolderAssumed !== true) return false
  const { names } = source.list().data
  const [snapshots, later] = [snapshotsIn(names).length, laterSnapshotCount(names)]
  if (snapshots === 0 || logsIn(names).length > 0) return false
  if (recordsIn(names).length > 0) return true
  // zoocheck records its newest log beside its epochs.
  if (epochRecordsIn(names).length > 0) return false
  const isBackup = snapshots === 1 && later === 1 && !names.includes("currentEpoch")
  // A member has no logs directly after it has received a snapshot. The others then show where the ensemble keeps its logs.
  return !isBackup && !((later === 1 || isNew) && all.some((other) => logsIn(other.list().data.names).length > 0))
}

/** Applies `mayLackLogs` to servers whose files have been read. */
export const mayServerLackLogs = ({ source, facts: { epochs } }: Server, all: readonly Server[]): boolean =>
  mayLackLogs(
    source,
    all.map((one) => one.source),
    epochs.current?._tag === "Number" && epochs.current.value === 0,
  )
