/** Rules for snapshots, and for the trees that are recovered from snapshots and logs. */
import { counted } from "../../base/plural.ts"
import * as Zxid from "../../base/zxid.ts"
import { newData, repairOr } from "../advice.ts"
import { forEachServer, readWithPermission, replaceData, type Rule } from "../rule.ts"
import type { Difference, SnapshotFacts } from "../snapshot-facts.ts"

const shownMax = 3

/**
 * Names some of the differences, such as `/a (different data, mzxid), /b (only on server 1)`. `only` contains the texts for nodes that
 * exist only in the first or only in the second tree.
 */
export const differenceText = (
  { nodes, nodeCount, sessions, sessionCount }: Difference,
  only: { readonly first: string; readonly second: string },
): string => {
  const shown = nodes
    .slice(0, shownMax)
    .map(
      ({ path, kind, fields }) =>
        `${path} (${{ changed: `different ${fields.join(", ")}`, removed: only.first, added: only.second }[kind]})`,
    )
  const more = nodeCount > shown.length ? [counted(nodeCount - shown.length, "more node")] : []
  const sessionsText = sessionCount === 0 ? [] : [`${counted(sessionCount, "session")}: ${sessions.slice(0, shownMax).join(", ")}`]
  return [...shown, ...more, ...sessionsText].join(", ")
}

const inLogsOrSnapshot = { first: "only in the logs", second: "only in the snapshot" } as const

const inState = (state: SnapshotFacts["state"]) => (snapshots: readonly SnapshotFacts[]) => snapshots.filter((one) => one.state === state)

export const snapshotRules: readonly Rule[] = [
  {
    id: "snapshot-unreadable",
    severity: "undecided",
    property: "RecoveryIsPrefix",
    check: forEachServer(({ snapshots }) =>
      inState("unreadable")(snapshots).map(({ name, what = "" }) => ({
        file: name,
        what,
        consequence: "The content of this snapshot is unknown.",
        action: readWithPermission,
      })),
    ),
  },
  {
    id: "snapshot-missing",
    severity: "undecided",
    property: "RecoveryIsPrefix",
    check: forEachServer((server) => {
      const { snapshots, state } = server
      if (state !== undefined || snapshots.some((one) => one.state === "usable")) return []
      const [first] = server.logs.logs
      return [
        {
          ...(first === undefined ? {} : { file: first.name }),
          what:
            first === undefined
              ? "there is no usable snapshot and no log"
              : `there is no usable snapshot, and the logs begin with ${Zxid.format(first.label)}`,
          consequence:
            first === undefined
              ? "The tree cannot be recovered from these files. zoocheck refuses them. Apache ZooKeeper can start with an empty tree."
              : "The tree cannot be recovered from these files, so servers refuse them, and the audit cannot check the tree.",
          action: `If the files are a copy, also copy the snapshots. ${newData(server)}`,
        },
      ]
    }),
  },
  {
    id: "snapshot-none",
    severity: "warning",
    property: "Restartable",
    check: forEachServer((server) =>
      server.state === undefined || server.logs.logs.length === 0 || server.snapshots.some((one) => one.state === "usable")
        ? []
        : [
            {
              what: "there is no usable snapshot, but the logs are complete from the first transaction on",
              consequence: "zoocheck starts with the logs alone. Apache ZooKeeper refuses to start.",
              action: repairOr(
                server,
                "Copy the newest snapshot into the folder. If there never was a snapshot, set snapshot.trust.empty=true for one start.",
              ),
            },
          ],
    ),
  },
  {
    id: "snapshot-damaged",
    severity: "warning",
    property: "RecoveryIsPrefix",
    check: forEachServer(({ snapshots }) =>
      inState("damaged")(snapshots).map(({ name, what = "", offset }) => ({
        file: name,
        offset,
        what: `the snapshot is damaged: ${what}`,
        consequence: "A crash cannot cause this. Servers use an older snapshot, if the logs have all transactions since then.",
        action: "Check the disk. The next snapshot replaces this one.",
      })),
    ),
  },
  {
    id: "snapshot-differs",
    severity: "error",
    property: "RecoveryIsPrefix",
    remedy: "replace",
    check: forEachServer(({ snapshots }) =>
      snapshots.flatMap(({ name, reach, difference }) =>
        difference === undefined
          ? []
          : [
              {
                file: name,
                zxid: Zxid.format(reach),
                what: `the snapshot and the logs lead to different trees after ${Zxid.format(reach)}: ${differenceText(difference, inLogsOrSnapshot)}`,
                consequence:
                  "At least one of the two trees is wrong. The server has one or the other, depending on the snapshot that it starts from.",
                action: `Compare with the other servers. ${replaceData}`,
              },
            ],
      ),
    ),
  },
  {
    id: "digest-differs",
    severity: "error",
    property: "EqualZxidEqualTree",
    remedy: "replace",
    check: forEachServer(({ digests }) => {
      const first = digests.map((one) => one.first).sort(Zxid.compare)[0]
      if (first === undefined) return []
      const count = digests.reduce((sum, one) => sum + one.count, 0)
      return [
        {
          zxid: Zxid.format(first),
          what: `the digest of the tree differs from the leader's digest for ${counted(count, "transaction")}; the first is ${Zxid.format(first)}`,
          consequence: "The server has missed transactions, or has transactions that were never committed. Its clients read wrong data.",
          action: `The leader's tree can be the wrong one instead, so compare both with \`zoocheck audit diff\` first. ${replaceData}`,
        },
      ]
    }),
  },
  {
    id: "quota-miscounted",
    severity: "note",
    property: "RecoveryIsPrefix",
    check: forEachServer(({ snapshots }) =>
      snapshots.flatMap(({ name, wrongUsages }) =>
        wrongUsages.map(({ path, stored, counted: real }) => ({
          file: name,
          what: `the stored usage of the quota for ${path} is ${stored}, but the nodes use ${real}`,
          consequence: "Until the next start, the server allows clients to store too much or too little below this path.",
          action: "Nothing: the next start corrects the usage.",
        })),
      ),
    ),
  },
  {
    id: "snapshot-incomplete",
    severity: "note",
    property: "Restartable",
    check: forEachServer(({ snapshots }) =>
      inState("incomplete")(snapshots).map(({ name, offset }) => ({
        file: name,
        offset,
        what: "the snapshot is incomplete",
        consequence: "The server was killed while it wrote the snapshot, or is writing it now. Servers ignore the file.",
        action: "Nothing.",
      })),
    ),
  },
]
