/** Collects the facts about the files of one server: logs, snapshots, epochs, the recovered tree, and the predicted next start. */
import * as Zxid from "../base/zxid.ts"
import type { Membership } from "../runtime/config/membership.ts"
import { membershipOfTree } from "../runtime/server/members.ts"
import {
  fileInput,
  type FileNames,
  type FileReading,
  isTemporary,
  logsIn,
  refusalText,
  snapshotsIn,
  unfinishedReplacements,
  Unreadable,
} from "../storage/directory.ts"
import { inData } from "../storage/file-step.ts"
import { noMark } from "../storage/log-entry.ts"
import { type NumberRead, numberBytesMax, readEpoch } from "../storage/number-file.ts"
import { recovery } from "../storage/recovery.ts"
import { recoveryRules } from "../storage/recovery-rules.ts"
import { type ReplayedTree, type Replica, treeReplica } from "../storage/replica.ts"
import { nodeCount } from "../tree/content.ts"
import { fingerprintOf } from "../tree/difference.ts"
import { ephemeralPathsOf } from "../tree/reading.ts"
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
  readonly sessions: number
  readonly orphans: readonly Orphans[]
  /** The members in the node `/zookeeper/config`; undefined if it is empty, as on a server that runs alone. */
  readonly membership: Pick<Membership, "ensemble" | "version"> | undefined
}

/** The implementations and releases whose start is predicted. */
export const releases = ["zoocheck", ...apacheReleases] as const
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
  /** The implementation that wrote the newest log. */
  readonly writtenBy: "zoocheck" | "Apache"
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
  sessions: tree.sessions.size,
  membership: membershipOfTree(tree),
  orphans: [...tree.ephemerals.keys()]
    .filter((session) => !tree.sessions.has(session))
    .map((session) => ({
      session: `0x${BigInt.asUintN(64, session).toString(16)}`,
      paths: ephemeralPathsOf(tree, session).slice(0, pathsMax),
    })),
})

/** Predicts the start of zoocheck: runs its recovery without writing to the files. */
function* zoocheckStart(
  names: FileNames,
  isMember: boolean,
): FileReading<{ readonly start: Start; readonly state: StateFacts | undefined; readonly digests: readonly DigestFacts[] }> {
  let state: StateFacts | undefined
  const replica = reporting(treeReplica(), (found) => {
    state = stateOf(found, { epoch: found.tree.zxidHigh, counter: found.tree.zxidLow >>> 0 })
  })
  const found = yield* recovery(names, replica, { window: 0, alone: !isMember, rules: recoveryRules })
  if (found._tag === "Refused") return { start: { _tag: "Refuses", file: found.file.name, what: refusalText(found) }, state, digests: [] }
  const { last, epochs, notes } = found
  const { count, first } = found.state.differing
  return {
    start: { _tag: "Starts", last, epochs, missing: notes.find(({ isAssumption, file }) => isAssumption && file !== "the epochs")?.what },
    state: state === undefined ? undefined : { ...state, last },
    digests: first === undefined ? [] : [{ first, count }],
  }
}

/**
 * Reads all files of a server. `isMember` is true for a member of an ensemble. By default, a server with epoch files counts as a member.
 */
export function* readServer(names: FileNames, isMember?: boolean): FileReading<ServerFacts> {
  const isInEnsemble = isMember ?? ["acceptedEpoch", "currentEpoch"].some((name) => names.data.names.includes(name))
  const logNames = logsIn(names.log.names)
  const logs = yield* readLogs(logNames)
  const { snapshots, digests } = yield* readSnapshots(snapshotsIn(names.data.names), logNames, treeReplica())
  const zoocheck = yield* zoocheckStart(names, isInEnsemble)
  const hidden = yield* findHidden(names, snapshots)
  // A running server writes acceptedEpoch, then currentEpoch, and then transactions of this epoch. The audit reads in the opposite order,
  // so it never reads an epoch that is older than what it has already read.
  const currentTemporary = yield* readNumber(names, "currentEpoch.tmp")
  const current = yield* readNumber(names, "currentEpoch")
  const epochs: EpochFacts = { accepted: yield* readNumber(names, "acceptedEpoch"), current, currentTemporary }
  const facts = { names, logs, hidden, snapshots, epochs, isMember: isInEnsemble }
  const apache = apacheReleases.map((release) => [release, apacheStart(facts, release)] as const)
  const { mark } = logs.logs.findLast(({ end }) => end.records > 0)?.end ?? { mark: noMark }
  return {
    ...facts,
    digests: [...digests, ...zoocheck.digests],
    state: zoocheck.state,
    starts: { zoocheck: zoocheck.start, ...(Object.fromEntries(apache) as Record<ApacheRelease, Start>) },
    writtenBy: mark.isOwn ? "zoocheck" : "Apache",
    leftOver: names.data.names.filter((name) => isTemporary(name) || unfinishedReplacements([name]).length > 0),
  }
}
