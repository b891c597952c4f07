/** Collects the facts about the files of one server: logs, snapshots, epochs, the recovered tree, and the predicted next start. */
import { usualSizes } from "../base/sizes.ts"
import * as Zxid from "../base/zxid.ts"
import type { Loss } from "../protocol/extensions/repair/state.ts"
import type { Membership } from "../server/config/membership.ts"
import { certainDefect, lossOf, mayBeRestored, usableData } from "../server/disk/repair.ts"
import { membershipOfTree } from "../server/members/members.ts"
import {
  fileInput,
  type FileNames,
  type FileReading,
  isTemporary,
  logsIn,
  type Refusal,
  refusalText,
  snapshotsIn,
  unfinishedReplacements,
  Unreadable,
} from "../store/storage/directory.ts"
import { inData } from "../store/storage/file-step.ts"
import { recordsIn } from "../store/storage/log-record.ts"
import { numberBytesMax, type NumberRead, readEpoch } from "../store/storage/number-file.ts"
import { type Epochs, recoveryRules } from "../store/storage/recovery-rules.ts"
import { coveredGap, recordNamesIn, type Recovered, recovery } from "../store/storage/recovery.ts"
import { type ReplayedTree, type Replica, treeReplica } from "../store/storage/replica.ts"
import { type CommitRecord, readCommitRecord, withLostEnd } from "../store/storage/commit-record.ts"
import { nodeCount } from "../store/tree/content.ts"
import { ephemeralPathsOf, hasAlwaysBeenEmpty } from "../store/tree/reading.ts"
import { fingerprintOf } from "./tree-fingerprint.ts"
import { type LogsFacts, readLogs } from "./log-facts.ts"
import { type DigestFacts, readSnapshots, type SnapshotFacts } from "./snapshot-facts.ts"
import { type ApacheRelease, apacheReleases, apacheStart, type EpochFacts, findHidden, type Hidden, type Start } from "./start.ts"

/** Ephemeral nodes whose session is not in the session table. */
export type Orphans = { readonly session: string; readonly paths: readonly string[] }

/** The recovered tree, as it was after the last transaction. */
export type StateFacts = {
  readonly last: Zxid.Zxid
  /** A text that is equal for equal trees and sessions. */
  readonly fingerprint: string
  readonly nodes: number
  /** True if the tree has never had a node of a client. */
  readonly isEmpty: boolean
  readonly sessions: number
  readonly orphans: readonly Orphans[]
  /** The members in the node `/zookeeper/config`; undefined if it is empty, as on a server that runs alone. */
  readonly membership: Pick<Membership, "ensemble" | "version"> | undefined
}

/** The implementations and releases whose start is predicted. `earlier zoocheck` is 0.1.0 before commit b20e6d9a, which has no repair. */
export const releases = ["zoocheck", "earlier zoocheck", ...apacheReleases] as const
export type Release = (typeof releases)[number]

/** The facts about one server. */
export type ServerFacts = {
  /** The names of the files at the beginning of the audit. A running server can have added or removed files since. */
  readonly names: FileNames
  readonly logs: LogsFacts
  readonly hidden: Hidden | undefined
  /** The newest first. */
  readonly snapshots: readonly SnapshotFacts[]
  readonly digests: readonly DigestFacts[]
  readonly epochs: EpochFacts
  /** Undefined if no tree can be recovered from the files. */
  readonly state: StateFacts | undefined
  /** The predicted next start with each release. */
  readonly starts: Readonly<Record<Release, Start>>
  /** The verdict of zoocheck on a member that may have lost files, and the data that it then uses; undefined for all other servers. */
  readonly loss:
    | {
        readonly kind: Loss
        readonly last: Zxid.Zxid
        readonly epochs: Epochs
        readonly mayBeRestored: boolean
        readonly epochDefect: string | undefined
      }
    | undefined
  /** The refusal for the newest log, with its first transaction, if this log is missing and the other files are usable. */
  readonly missingLog: { readonly refusal: Refusal; readonly first: Zxid.Zxid } | undefined
  /** The implementation that wrote the newest log. */
  readonly writtenBy: "zoocheck" | "Apache"
  /** True if dataDir has a record of the newest log. So a version of zoocheck that repairs servers has used the files last. */
  readonly isRecorded: boolean
  /** A clause if the file `last-commit` shows that the log has lost its end. */
  readonly lostEnd: string | undefined
  /** Files left over from interrupted writes. */
  readonly leftOver: readonly string[]
  readonly isMember: boolean
}

function* readNumber({ data }: FileNames, name: string): FileReading<NumberRead | undefined> {
  if (!data.names.includes(name)) return undefined
  const input = fileInput(inData(name))
  try {
    yield* input.load(0, numberBytesMax + 1)
  } catch (error) {
    if (error instanceof Unreadable) return { _tag: "Wrong", what: error.message }
    throw error
  }
  return readEpoch(input.bytes)
}

/** The maximum number of paths that are listed for each missing session. */
const pathsMax = 5

/** A replica that also reports the recovered state, before `finish` deletes the nodes of missing sessions. */
const reporting = (replica: Replica<ReplayedTree>, report: (state: ReplayedTree) => void): Replica<ReplayedTree> => ({
  ...replica,
  finish: (state) => {
    report(state)
    return replica.finish(state)
  },
})

const stateOf = ({ tree }: ReplayedTree, last: Zxid.Zxid): StateFacts => ({
  last,
  fingerprint: fingerprintOf(tree),
  nodes: nodeCount(tree),
  isEmpty: hasAlwaysBeenEmpty(tree),
  sessions: tree.sessions.size,
  membership: membershipOfTree(tree),
  orphans: [...tree.ephemerals.keys()]
    .filter((session) => !tree.sessions.has(session))
    .map((session) => ({
      session: `0x${BigInt.asUintN(64, session).toString(16)}`,
      paths: ephemeralPathsOf(tree, session).slice(0, pathsMax),
    })),
})

type Found = Recovered<ReplayedTree> | Refusal

const refusedStart = (refusal: Refusal): Start => ({ _tag: "Refuses", file: refusal.file.name, what: refusalText(refusal) })

const startAfter = (found: Found): Start => {
  if (found._tag === "Refused") return refusedStart(found)
  const { last, epochs, notes } = found
  return { _tag: "Starts", last, epochs, missing: notes.find(({ isAssumption, file }) => isAssumption && file !== "the epochs")?.what }
}

const withoutRecords = ({ data, log }: FileNames): FileNames => {
  const records = recordNamesIn(data.names)
  const others = { names: data.names.filter((name) => !records.includes(name)) }
  return { data: others, log: log === data ? others : log }
}

/** Predicts the start of zoocheck: runs its recovery without writing to the files. */
function* zoocheckStart(names: FileNames, isMember: boolean, record: CommitRecord | undefined) {
  let state: StateFacts | undefined
  const replica = reporting(treeReplica(), (found) => {
    state = stateOf(found, { epoch: found.tree.zxidHigh, counter: found.tree.zxidLow >>> 0 })
  })
  const settings = { window: 0, alone: !isMember, rules: recoveryRules }
  const inFiles = yield* recovery(names, replica, settings)
  const whole = inFiles._tag === "Recovered" ? (inFiles.torn ?? inFiles) : inFiles
  const found = isMember ? withLostEnd(whole, record) : whole
  const [first] = recordsIn(names.data.names)
  // Earlier versions do not notice a missing newest log. For a standalone server, it looks like any other refusal.
  const mayLackLog = first !== undefined && (found._tag === "Refused" ? !isMember : found.loss?.missing !== undefined)
  const hasGap = found._tag === "Refused" && found.what === coveredGap
  const earlier = mayLackLog || hasGap ? yield* recovery(withoutRecords(names), replica, settings) : inFiles
  const defect = certainDefect(found)
  const kind = isMember && defect?.isMistake !== true ? lossOf(found) : undefined
  const { last, epochs, loss } = usableData(found, usualSizes)
  const { count, first: differing } = usableData(earlier, usualSizes).state.differing
  return {
    starts: { zoocheck: defect === undefined ? startAfter(found) : refusedStart(defect), "earlier zoocheck": startAfter(earlier) },
    loss: kind && { kind, last, epochs, mayBeRestored: mayBeRestored(found), epochDefect: loss?.epochDefect },
    lostEnd: loss?.lostEnd,
    missingLog:
      defect !== undefined && !hasGap && first !== undefined && earlier._tag === "Recovered" ? { refusal: defect, first } : undefined,
    state: state === undefined || earlier._tag === "Refused" ? state : { ...state, last: earlier.last },
    digests: differing === undefined ? [] : [{ first: differing, count }],
  }
}

/**
 * Reads all files of a server. `isMember` is true for a member of an ensemble. By default, a server with epoch files counts as a member.
 */
export function* readServer(names: FileNames, isMember?: boolean): FileReading<ServerFacts> {
  const isInEnsemble = isMember ?? ["acceptedEpoch", "currentEpoch"].some((name) => names.data.names.includes(name))
  // A running server goes on committing, so the record must be read before the logs.
  const record = yield* readCommitRecord(names)
  const logNames = logsIn(names.log.names)
  const logs = yield* readLogs(logNames)
  const { snapshots, digests } = yield* readSnapshots(snapshotsIn(names.data.names), logNames, treeReplica())
  const { starts, digests: differing, ...verdict } = yield* zoocheckStart(names, isInEnsemble, record)
  const hidden = yield* findHidden(names, snapshots)
  // A running server writes acceptedEpoch, then currentEpoch, and then transactions of this epoch. The audit reads in the opposite order,
  // so it never reads an epoch that is older than what it has already read.
  const currentTemporary = yield* readNumber(names, "currentEpoch.tmp")
  const current = yield* readNumber(names, "currentEpoch")
  const epochs: EpochFacts = { accepted: yield* readNumber(names, "acceptedEpoch"), current, currentTemporary }
  const facts = { names, logs, hidden, snapshots, epochs, isMember: isInEnsemble }
  const apache = apacheReleases.map((release) => [release, apacheStart(facts, release)] as const)
  const newest = logs.logs.findLast(({ end }) => end.records > 0)
  const [recorded] = recordsIn(names.data.names)
  // Other programs leave the record as it is when they begin a new log.
  const isRecorded = recorded !== undefined && Zxid.compare(recorded, newest?.first?.zxid ?? Zxid.zero) >= 0
  return {
    ...facts,
    digests: [...digests, ...differing],
    ...verdict,
    starts: { ...starts, ...(Object.fromEntries(apache) as Record<ApacheRelease, Start>) },
    writtenBy: (newest?.end.mark.isOwn ?? isRecorded) ? "zoocheck" : "Apache",
    isRecorded,
    leftOver: names.data.names.filter((name) => isTemporary(name) || unfinishedReplacements([name]).length > 0),
  }
}
