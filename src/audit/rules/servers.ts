/** Rules for the epochs, the sessions and the next start of one server. */
import { counted } from "../../base/plural.ts"
import * as Zxid from "../../base/zxid.ts"
import { logsIn, snapshotsIn } from "../../store/storage/directory.ts"
import { loweredEpoch } from "../../store/storage/epoch-record.ts"
import { discardedPrefix, discardedSnapshot, isMovedAside } from "../../store/storage/loss.ts"
import { newData, ownReleases, repairOr } from "../advice.ts"
import { forEachServer, type Rule } from "../rule.ts"
import type { ServerFacts } from "../server-facts.ts"
import { startWithBuffer } from "../start.ts"

const valueIn = (read: ServerFacts["epochs"]["current"]): number | undefined => (read?._tag === "Number" ? read.value : undefined)

/** The first log in dataDir and the first snapshot in dataLogDir, if these are different folders. */
const misplaced = ({ names: { data, log } }: ServerFacts): readonly { readonly name: string; readonly folder: "data" | "log" }[] =>
  data === log
    ? []
    : [
        ...logsIn(data.names)
          .slice(0, 1)
          .map(({ name }) => ({ name, folder: "data" as const })),
        ...snapshotsIn(log.names)
          .slice(0, 1)
          .map(({ name }) => ({ name, folder: "log" as const })),
      ]

/** The files whose defects other rules report. */
const filesOfOtherRules = (facts: ServerFacts): ReadonlySet<string> => {
  const { logs, epochs, missingLog } = facts
  return new Set([
    ...(missingLog === undefined ? [] : [missingLog.refusal.file.name]),
    ...misplaced(facts).map(({ name }) => name),
    ...logs.logs.filter(({ end, unreadable }) => end.why._tag === "Damaged" || unreadable !== undefined).map(({ name }) => name),
    ...logs.unreadable.map(({ file }) => file),
    ...logs.jumps.map(({ file }) => file),
    ...(epochs.current === undefined && epochs.accepted === undefined ? [] : ["currentEpoch", "acceptedEpoch"]),
  ])
}

export const serverRules: readonly Rule[] = [
  {
    id: "files-misplaced",
    severity: "error",
    property: "Restartable",
    remedy: "correct",
    check: forEachServer((facts) =>
      misplaced(facts).map(({ name, folder }) => ({
        file: name,
        folder,
        what:
          folder === "data"
            ? "a log is in dataDir, but dataLogDir is another folder"
            : "a snapshot is in dataLogDir, but dataDir is another folder",
        consequence: "Servers refuse to start.",
        action: "Move logs to version-2 of dataLogDir, and snapshots to version-2 of dataDir.",
      })),
    ),
  },
  {
    id: "epoch-invalid",
    severity: "error",
    property: "EpochsAreSane",
    remedy: "correct",
    check: forEachServer((facts) =>
      (
        [
          ["acceptedEpoch", facts.epochs.accepted],
          ["currentEpoch", facts.epochs.current],
        ] as const
      ).flatMap(([file, read]) =>
        read?._tag === "Wrong"
          ? [
              {
                file,
                what: `${file} is invalid: ${read.what}`,
                consequence: "Apache ZooKeeper refuses to start. zoocheck derives the epoch from its other files.",
                action: repairOr(
                  facts,
                  "Write the epoch of the last transaction into the file, as a decimal number. In the hexadecimal zxid, the epoch is the part before the last eight digits.",
                ),
              },
            ]
          : [],
      ),
    ),
  },
  {
    id: "epoch-behind-log",
    severity: "error",
    property: "Restartable",
    remedy: "correct",
    check: forEachServer((facts) => {
      const { epochs, state, isMember, writtenBy } = facts
      const [accepted, current] = [valueIn(epochs.accepted), valueIn(epochs.current)]
      if (!isMember || state === undefined || current === undefined || state.last.epoch <= current) return []
      // A crash can leave such files, and the next start corrects them. Apache ZooKeeper can correct them only if currentEpoch.tmp exists.
      if ((writtenBy === "zoocheck" && accepted !== undefined && state.last.epoch <= accepted) || epochs.currentTemporary !== undefined)
        return []
      return [
        {
          file: "currentEpoch",
          zxid: Zxid.format(state.last),
          what: `currentEpoch is ${current}, but the last transaction, ${Zxid.format(state.last)}, has the epoch ${state.last.epoch}`,
          consequence: "Apache ZooKeeper refuses to start (ZOOKEEPER-2354). zoocheck derives the epoch from the log.",
          action: repairOr(
            facts,
            `If the files are a copy of a running server, copy them again. If the other servers have a leader, replace the data of this server. Otherwise write ${state.last.epoch} into currentEpoch, and into acceptedEpoch if that is lower.`,
          ),
        },
      ]
    }),
  },
  {
    id: "epoch-order",
    severity: "error",
    property: "EpochsAreSane",
    remedy: "correct",
    check: forEachServer((facts) => {
      const [accepted, current] = [valueIn(facts.epochs.accepted), valueIn(facts.epochs.current)]
      if (accepted === undefined || current === undefined || accepted >= current) return []
      return [
        {
          file: "acceptedEpoch",
          what: `acceptedEpoch ${accepted} is below currentEpoch ${current}`,
          consequence:
            "One of the two files is outdated. Apache ZooKeeper refuses to start. zoocheck uses the highest epoch in its files as acceptedEpoch, and the epoch of the last transaction as currentEpoch.",
          action: repairOr(facts, `Write ${current} into acceptedEpoch.`),
        },
      ]
    }),
  },
  {
    id: "epoch-lowered",
    severity: "error",
    property: "EpochsAreSane",
    remedy: "correct",
    check: forEachServer((facts) => {
      const { epochs, isMember, names } = facts
      const [accepted, current] = [valueIn(epochs.accepted), valueIn(epochs.current)]
      const what =
        isMember && accepted !== undefined && current !== undefined ? loweredEpoch(names.data.names, { accepted, current }) : undefined
      if (what === undefined) return []
      return [
        {
          what,
          consequence:
            "An epoch file is outdated or damaged. zoocheck counts for no quorum until a leader has repaired it. Apache ZooKeeper does not notice it, and may follow an outdated leader.",
          action: repairOr(facts, "Write the two numbers in the name of that file into acceptedEpoch and currentEpoch."),
        },
      ]
    }),
  },
  {
    id: "epoch-missing",
    severity: "warning",
    property: "EpochsAreSane",
    check: forEachServer((facts) => {
      const { epochs, isMember, leftOver } = facts
      const { accepted, current } = epochs
      const file = accepted === undefined ? "acceptedEpoch" : "currentEpoch"
      if (!isMember || (accepted === undefined) === (current === undefined) || leftOver.includes(`${file}.tmp`)) return []
      return [
        {
          file,
          what: `${file} is missing, but the other epoch file exists`,
          consequence:
            "The server derives the missing epoch from its other files. If the result is too low, a server that is not repaired may follow an outdated leader.",
          action: `If the files are a copy, also copy the missing file. ${repairOr(facts, "Replace the data of this server when the others have a leader.")}`,
        },
      ]
    }),
  },
  {
    id: "session-missing",
    severity: "warning",
    property: "EphemeralsHaveOwners",
    check: forEachServer(({ state }) =>
      (state?.orphans ?? []).map(({ session, paths }) => ({
        what: `session ${session} is not in the session table, but owns ${paths.join(", ")}`,
        consequence: "The next start deletes these nodes, on this server only.",
        action:
          "If other servers are running, compare the tree of this server with theirs. Clients that need the nodes must create them again.",
      })),
    ),
  },
  {
    id: "start-refused",
    severity: "error",
    property: "Restartable",
    remedy: "replace",
    check: forEachServer((facts) => {
      const { starts, snapshots } = facts
      const own = ownReleases(facts).map((release) => startWithBuffer(starts[release]))
      // If acknowledged transactions are missing, Apache's servers can start, but zoocheck refuses.
      const refusal = own.every(({ _tag }) => _tag === "Refuses") ? own[0] : starts.zoocheck
      // Another rule reports a server without a usable snapshot.
      if (refusal?._tag !== "Refuses" || snapshots.every(({ state }) => state !== "usable")) return []
      if (refusal.file !== undefined && filesOfOtherRules(facts).has(refusal.file)) return []
      const someReleaseStarts = own.some(({ _tag }) => _tag === "Starts")
      return [
        {
          ...(refusal.file === undefined ? {} : { file: refusal.file }),
          what: refusal.what,
          consequence: someReleaseStarts
            ? "zoocheck refuses these files. Apache ZooKeeper starts without the missing transactions."
            : "The server cannot start with these files.",
          action: newData(facts),
        },
      ]
    }),
  },
  {
    id: "start-depends-on-release",
    severity: "warning",
    property: "Restartable",
    check: forEachServer((facts) => {
      const all = ownReleases(facts)
      const refusing = all.filter((release) => facts.starts[release]._tag === "Refuses")
      const start = refusing[0] === undefined ? undefined : facts.starts[refusing[0]]
      if (start?._tag !== "Refuses" || refusing.length === all.length) return []
      // Other rules report missing transactions. A release that starts without them is no remedy.
      if (all.some((release) => facts.starts[release]._tag === "Starts" && facts.starts[release].missing !== undefined)) return []
      return [
        {
          ...(start.file === undefined ? {} : { file: start.file }),
          what: `${start.what}, so ${refusing.join(" and ")} ${refusing.length === 1 ? "refuses" : "refuse"} to start`,
          consequence: `The server only starts with ${all.filter((release) => !refusing.includes(release)).join(" or ")}.`,
          action: "Use a release that starts. If the newest log is empty, you can also move it away.",
        },
      ]
    }),
  },
  {
    id: "write-unfinished",
    severity: "note",
    property: "Restartable",
    check: forEachServer(({ leftOver }) =>
      leftOver.map((file) => ({
        file,
        what: "the file belongs to an unfinished write",
        consequence: "The server was killed during the write, or is writing now. The next start completes or removes the file.",
        action: "Nothing.",
      })),
    ),
  },
  {
    id: "files-set-aside",
    severity: "note",
    property: "AckedIsDurable",
    check: forEachServer(({ names }) =>
      (names.data === names.log ? (["data"] as const) : (["data", "log"] as const)).flatMap((folder) => {
        const [file, ...others] = names[folder].names.filter(isMovedAside).toSorted()
        if (file === undefined) return []
        return [
          {
            file,
            folder,
            what: `a repair has set ${counted(others.length + 1, "file")} aside as damaged-N-*`,
            consequence: "These are the files that the server had before the repair. No server reads or deletes them.",
            action: "Delete them when you no longer need them.",
          },
        ]
      }),
    ),
  },
  {
    id: "tree-discarded",
    severity: "note",
    property: "CommittedIsDurable",
    check: forEachServer(({ names }, source) =>
      names.data.names.toSorted().flatMap((file) => {
        const zxid = discardedSnapshot(file)?.zxid
        if (zxid === undefined) return []
        return [
          {
            file,
            zxid: Zxid.format(zxid),
            what: `the server has saved its tree after ${Zxid.format(zxid)}, because a leader with another history replaced it`,
            consequence: "The file can contain acknowledged writes that the ensemble has lost. No server reads or deletes it.",
            action: `See the differences with \`zoocheck audit diff ${source.pathOf(file)} ${source.configuration === undefined ? source.name : "zoo.cfg"}\`. Delete it and the files ${discardedPrefix(file)}* when you no longer need them.`,
          },
        ]
      }),
    ),
  },
]
