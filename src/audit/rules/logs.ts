/** Rules for transaction logs. */
import { counted } from "../../base/plural.ts"
import * as Zxid from "../../base/zxid.ts"
import { commitRecordName } from "../../store/storage/commit-record.ts"
import { logName } from "../../store/storage/directory.ts"
import { adjacent, isNextInEpoch } from "../../store/storage/log-entry.ts"
import { capitalized, newData, repairOr } from "../advice.ts"
import { lacksLogFolder, mayHaveLogFolder, mayServerLackLogs, nameLogFolder } from "../data-folders.ts"
import type { Jump } from "../history-hashes.ts"
import { apacheRecordBytesMax, type LogFacts, type LogsFacts } from "../log-facts.ts"
import { forEachServer, readWithPermission, replaceData, type Rule } from "../rule.ts"
import type { ServerFacts } from "../server-facts.ts"
import { isLoss } from "../start.ts"

/** True if another log has all transactions of this one. */
const isContained = (log: LogFacts, other: LogFacts): boolean => {
  if (log.unreadable !== undefined || log.end.why._tag === "Damaged") return false
  const { records } = log.end
  if (log.lowest === undefined || log.last === undefined || other.lowest === undefined || other.last === undefined) return records === 0
  const isWithin = Zxid.compare(other.lowest, log.lowest) <= 0 && Zxid.compare(log.last.zxid, other.last.zxid) <= 0
  // The transactions count as repeated in the log that was read later.
  return isWithin && (log.repeated === records || other.repeated >= records)
}

/** The action for a log with a wrong name. */
const renaming = (log: LogFacts, logs: readonly LogFacts[]): string => {
  const rightName = logName(log.first?.zxid ?? log.label)
  const other = logs.find(({ name }) => name === rightName)
  if (other === undefined) return `Find out where the file comes from. If somebody has renamed it, rename it to ${rightName}.`
  if (isContained(log, other)) return `Find out where the file comes from, and move it away: all its transactions are also in ${rightName}.`
  if (isContained(other, log))
    return `Move ${rightName} away, because this file has all its transactions. Then rename this file to ${rightName}.`
  if (other.first !== undefined && logName(other.first.zxid) === rightName)
    return `Keep both files: ${rightName} begins with the same transaction, but the files differ. Save the transactions of both with \`zoocheck audit rescue\`.`
  const otherName = other.first === undefined ? "the zxid of its first transaction" : logName(other.first.zxid)
  return `Keep both files: ${rightName} exists as well, and has other transactions. Move ${rightName} to another folder, and rename this file to ${rightName}. Then rename the other file to ${otherName}, and move it back if no file has this name. Run the audit again before you rename more files.`
}

/** The zxid of the newest usable snapshot, from which a server starts. */
const baseOf = ({ snapshots }: ServerFacts): Zxid.Zxid => snapshots.find(({ state }) => state === "usable")?.label ?? Zxid.zero

const afterDamageText = ({ afterDamage }: LogFacts): string => {
  const records = afterDamage.reduce((sum, run) => sum + run.records, 0)
  return records === 0 ? "" : `; ${counted(records, "valid transaction")} follow${records === 1 ? "s" : ""}`
}

/**
 * True if the file ends in the middle of an entry, and later transactions may be missing. After a crash, the file usually does not end
 * there, because preallocated zeros follow the incomplete entry. Nothing is missing if the next log continues with the next counter, or if
 * its header names the last transaction of this log. If the header names another transaction, the rules for gaps check this case.
 */
export const isCut = (log: LogFacts, { logs }: LogsFacts): boolean => {
  const { why } = log.end
  if (why._tag !== "Torn" || why.part !== "rest" || why.length === 0) return false
  const next = logs.slice(logs.indexOf(log) + 1).find(({ first }) => first !== undefined)
  if (next?.first === undefined || log.last === undefined) return true
  return next.end.mark.link === 0 && !isNextInEpoch(log.last.zxid, next.first.zxid)
}

const placeOf = ({ file, offset, zxid }: Jump): { readonly file: string; readonly offset: number; readonly zxid: string } => ({
  file,
  offset,
  zxid: Zxid.format(zxid),
})

const jumpText = ({ kind, before, zxid }: Jump, label: Zxid.Zxid | undefined): string => {
  const text = Zxid.format(zxid)
  if (kind === "link") return `a log between ${Zxid.format(before)} and ${text} is missing`
  if (!Zxid.equal(before, Zxid.zero)) return `after ${Zxid.format(before)} comes ${text}: the transactions between them are missing`
  const isFromFirst = label === undefined || Zxid.equal(label, Zxid.zero)
  return `the logs begin with ${text}: the transactions ${isFromFirst ? "before it" : `after ${Zxid.format(label)}`} are missing`
}

/**
 * Finds missing transactions: with `isNeeded`, those that the next start needs; without it, those that are needed only to start from an
 * older snapshot.
 */
const gaps = (facts: ServerFacts, isNeeded: boolean): readonly Jump[] =>
  facts.logs.jumps.filter((jump) => {
    if (jump.kind === "different") return false
    if (isLoss(jump, baseOf(facts))) return isNeeded
    // A snapshot that ends directly before this transaction contains the missing ones. Nothing before the oldest snapshot is needed.
    const isInSnapshot = facts.snapshots.some(({ label, reach }) => adjacent(label, jump.zxid) || adjacent(reach, jump.zxid))
    const oldest = facts.snapshots.findLast(({ state }) => state === "usable")?.label ?? Zxid.zero
    return !isNeeded && !isInSnapshot && Zxid.compare(oldest, jump.zxid) < 0
  })

/**
 * True if a server has several snapshots, but no logs. Then its logs must be missing, because only transactions lead from one snapshot to
 * the next. A new member of an ensemble is different: it has a snapshot with the zxid 0, and gets a later one from the leader.
 */
const lacksLogs = ({ logs: { logs }, snapshots, isMember }: ServerFacts): boolean => {
  const labels = snapshots.flatMap(({ state, label }) => (state === "usable" && !(isMember && Zxid.equal(label, Zxid.zero)) ? [label] : []))
  return logs.length === 0 && new Set(labels.map(Zxid.format)).size > 1
}

const checkDisk = (server: ServerFacts): string => `Check the disk. ${newData(server)}`

export const logRules: readonly Rule[] = [
  {
    id: "log-unreadable",
    severity: "undecided",
    property: "AckedIsDurable",
    check: forEachServer(({ logs }) =>
      logs.logs.flatMap(({ name, unreadable }) =>
        unreadable === undefined
          ? []
          : [
              {
                file: name,
                what: unreadable,
                consequence: "The transactions in this file are unknown.",
                action: readWithPermission,
              },
            ],
      ),
    ),
  },
  {
    id: "log-cut",
    severity: "undecided",
    property: "AckedIsDurable",
    check: forEachServer(({ logs }) =>
      logs.logs
        .filter((log) => isCut(log, logs))
        .map(({ name, end }) => ({
          file: name,
          offset: end.offset,
          what: "the file ends in the middle of a transaction",
          consequence:
            "The file is an incomplete copy, or the server was killed while it wrote the file. Later transactions may be missing.",
          action:
            "If the file is a copy, copy it again, and compare its size with the original. If it is the original, the server ignores the incomplete transaction. In an ensemble, start this server after the others have a leader.",
        })),
    ),
  },
  {
    id: "log-missing",
    severity: "undecided",
    property: "NoGaps",
    check: forEachServer((server, source, all) => {
      if (lacksLogFolder(server, source))
        return [
          {
            what: "the server has written logs, but this folder has none",
            consequence: "The logs are in another folder, or they are lost.",
            action: `${nameLogFolder} Otherwise name the zoo.cfg instead of the directory.`,
          },
        ]
      if (server.missingLog !== undefined || !(lacksLogs(server) || mayServerLackLogs({ facts: server, source }, all))) return []
      return [
        {
          what: "there are snapshots, but no logs",
          consequence: "The transactions that only logs contain are unknown.",
          action: `${nameLogFolder} Otherwise ${lacksLogs(server) ? "copy the missing logs into the folder" : "name the zoo.cfg, or repeat the data directory after --log"}.`,
        },
      ]
    }),
  },
  {
    id: "record-unknown",
    severity: "undecided",
    property: "RecoveryIsPrefix",
    check: forEachServer(({ logs }) =>
      logs.unreadable
        .filter(({ isUnknownType }) => isUnknownType)
        .map(({ file, offset, zxid, what }) => ({
          file,
          offset,
          zxid: Zxid.format(zxid),
          what,
          consequence: "Another release has written this transaction. Its effect on the tree is unknown.",
          action:
            "Run the audit with a newer version of zoocheck. Do not start a server with these files if its release is older than the release that wrote them.",
        })),
    ),
  },
  {
    id: "log-foreign",
    severity: "error",
    property: "Restartable",
    remedy: "replace",
    check: forEachServer((server) =>
      server.logs.logs.flatMap(({ name, end: { why } }) =>
        why._tag === "Damaged" && why.part === "magic"
          ? [
              {
                file: name,
                offset: 0,
                what: `this is not a transaction log: ${why.what}`,
                consequence: "Servers refuse these files.",
                action: checkDisk(server),
              },
            ]
          : [],
      ),
    ),
  },
  {
    id: "log-damaged",
    severity: "error",
    property: "AckedIsDurable",
    remedy: "replace",
    check: forEachServer((server) =>
      server.logs.logs.flatMap((log) => {
        const { name, end } = log
        if (end.why._tag !== "Damaged" || end.why.part === "magic") return []
        return [
          {
            file: name,
            offset: end.offset,
            what: `${end.why.what}${afterDamageText(log)}`,
            consequence: "A crash cannot cause this. The server refuses these files, or starts without the transactions from here on.",
            action: end.why.part === "rest" ? `If the file is a copy, copy it again. ${checkDisk(server)}` : checkDisk(server),
          },
        ]
      }),
    ),
  },
  {
    id: "record-invalid",
    severity: "error",
    property: "RecoveryIsPrefix",
    remedy: "replace",
    check: forEachServer((server) =>
      server.logs.unreadable
        .filter(({ isUnknownType }) => !isUnknownType)
        .map(({ file, offset, zxid, what }) => ({
          file,
          offset,
          zxid: Zxid.format(zxid),
          what: `the checksum of a transaction is valid, but ${what}`,
          consequence:
            "A program has written wrong data; the disk cannot cause this. zoocheck refuses these files. Apache ZooKeeper may start without the transaction.",
          action: newData(server),
        })),
    ),
  },
  {
    id: "log-name",
    severity: "error",
    property: "NoGaps",
    remedy: "correct",
    check: forEachServer(({ logs }) =>
      logs.logs.flatMap((log) => {
        const { name, label, first } = log
        if (first === undefined || Zxid.equal(first.zxid, label)) return []
        return [
          {
            file: name,
            offset: first.offset,
            zxid: Zxid.format(first.zxid),
            what: `the log begins with ${Zxid.format(first.zxid)}, which does not match its name`,
            consequence: "Servers choose logs by their names, so they can skip or repeat transactions.",
            action: renaming(log, logs.logs),
          },
        ]
      }),
    ),
  },
  {
    id: "log-gap",
    severity: "error",
    property: "NoGaps",
    remedy: "replace",
    check: forEachServer((facts) =>
      gaps(facts, true).map((jump) => ({
        ...placeOf(jump),
        what: jumpText(jump, baseOf(facts)),
        consequence:
          "zoocheck refuses these files. Most versions of Apache ZooKeeper start without these transactions, and their trees differ from those of the other servers.",
        action: `Copy the missing log into the folder if it still exists. ${newData(facts)}`,
      })),
    ),
  },
  {
    id: "log-lost",
    severity: "error",
    property: "AckedIsDurable",
    remedy: "replace",
    check: forEachServer((server, source) => {
      if (server.missingLog === undefined || lacksLogFolder(server, source)) return []
      const { refusal, first } = server.missingLog
      const use = server.loss === undefined ? "refuses to start" : "does not let the server vote"
      const otherwise = server.isMember ? replaceData : "Without the logs, restore a backup, or save the rest with `zoocheck audit rescue`."
      return [
        {
          file: refusal.file.name,
          zxid: Zxid.format(first),
          what: refusal.what,
          consequence: `zoocheck ${use}. Apache ZooKeeper and earlier versions of zoocheck start without these transactions.`,
          action:
            server.loss === undefined
              ? `${capitalized(refusal.remedy)}. ${otherwise}`
              : `Check dataLogDir and its volume, and bring the logs back if you can. ${repairOr(server, otherwise)}`,
        },
      ]
    }),
  },
  {
    id: "commit-lost",
    severity: "error",
    property: "AckedIsDurable",
    remedy: "replace",
    check: forEachServer((server) =>
      server.lostEnd === undefined
        ? []
        : [
            {
              file: commitRecordName,
              what: server.lostEnd,
              consequence: "zoocheck does not let the server vote. Apache ZooKeeper and zoocheck 0.5.0 start without these transactions.",
              action: `Check dataLogDir and its volume, and bring the logs back if you can. ${repairOr(server, replaceData)}`,
            },
          ],
    ),
  },
  {
    id: "log-order",
    severity: "error",
    property: "NoGaps",
    remedy: "replace",
    check: forEachServer((server) =>
      server.logs.jumps
        .filter(({ kind }) => kind === "different")
        .map((jump) => ({
          ...placeOf(jump),
          what: `two different transactions have the zxid ${Zxid.format(jump.zxid)}`,
          consequence: "One of them comes from another server. A server that applies it has a wrong tree.",
          action: `Remove the logs of other servers from the folder. ${newData(server)}`,
        })),
    ),
  },
  {
    id: "log-unordered",
    severity: "warning",
    property: "RecoveryIsPrefix",
    check: forEachServer((facts) => {
      const { hidden, logs } = facts
      const found = hidden ?? logs.late.find(({ zxid }) => Zxid.compare(zxid, baseOf(facts)) > 0)
      if (found === undefined) return []
      const zxid = Zxid.format(found.zxid)
      return [
        {
          file: found.file,
          zxid,
          what: `${zxid} is ${hidden === undefined ? "after newer transactions" : "in this log, although the names of the logs place it in another log"}`,
          consequence:
            "zoocheck starts with all transactions. Apache ZooKeeper can start without some of them, or apply them in the wrong order.",
          action:
            "Before the next start with Apache ZooKeeper, run the server with zoocheck until it has written a snapshot. Or replace its data when the other servers have a leader.",
        },
      ]
    }),
  },
  {
    id: "log-gap-before-snapshot",
    severity: "warning",
    property: "NoGaps",
    check: forEachServer((facts) =>
      gaps(facts, false).map((jump) => ({
        ...placeOf(jump),
        what: jumpText(jump, undefined),
        consequence:
          "The next start does not need these transactions. But if the newest snapshot gets damaged, the older ones cannot replace it.",
        action: "Nothing: new snapshots make the old files unnecessary.",
      })),
    ),
  },
  {
    id: "record-too-long",
    severity: "warning",
    property: "Restartable",
    check: forEachServer(({ logs: { longest }, snapshots }) => {
      const texts = {
        consequence: "With the default of jute.maxbuffer, Apache ZooKeeper refuses to start.",
        action: "On every server that uses these files, set jute.maxbuffer to the value with which the transaction was written.",
      }
      if (longest !== undefined && longest.bytes > apacheRecordBytesMax) {
        const { file, offset, zxid, bytes } = longest
        return [{ file, offset, zxid: Zxid.format(zxid), what: `the transaction has ${counted(bytes, "byte")}`, ...texts }]
      }
      const { name, largest } = snapshots.find(({ state }) => state === "usable") ?? {}
      if (name === undefined || largest === undefined || largest.bytes <= apacheRecordBytesMax) return []
      return [{ file: name, what: `the data of ${largest.path} has ${counted(largest.bytes, "byte")}`, ...texts }]
    }),
  },
  {
    id: "log-none",
    severity: "note",
    property: "NoGaps",
    check: forEachServer((server, source, all) =>
      !mayHaveLogFolder(server, source) ||
      server.snapshots.length === 0 ||
      lacksLogs(server) ||
      server.isRecorded ||
      mayServerLackLogs({ facts: server, source }, all)
        ? []
        : [
            {
              what: "there are no logs",
              consequence: "The server has no transactions after its snapshot, or its logs are in another folder.",
              action: nameLogFolder,
            },
          ],
    ),
  },
  {
    id: "log-torn",
    severity: "note",
    property: "Restartable",
    check: forEachServer(({ logs }) =>
      logs.logs
        .filter((log) => log.end.why._tag === "Torn" && !isCut(log, logs))
        .map(({ name, end }) => ({
          file: name,
          offset: end.offset,
          what: "what" in end.why ? end.why.what : "",
          consequence: "A crash interrupted the last write. Its transactions were never acknowledged.",
          action: "Nothing.",
        })),
    ),
  },
  {
    id: "log-repeated",
    severity: "note",
    property: "NoGaps",
    check: forEachServer(({ logs }) => {
      const repeating = logs.logs.filter(({ repeated }) => repeated > 0)
      const [first, ...others] = repeating
      if (first === undefined) return []
      const count = repeating.reduce((sum, { repeated }) => sum + repeated, 0)
      return [
        {
          file: first.name,
          what: `the log${others.length === 0 ? " repeats" : ` and ${counted(others.length, "later log")} repeat`} ${counted(count, "transaction")}`,
          consequence:
            "A follower of Apache ZooKeeper logs some transactions a second time when it rejoins its leader. Servers apply each transaction only once.",
          action: "Nothing.",
        },
      ]
    }),
  },
]
