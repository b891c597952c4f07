/** Compares the trees in the files of servers. (I15 in spec/properties.md.) */
import { readdirSync, readFileSync } from "node:fs"
import { join } from "node:path"
import { gunzipSync } from "node:zlib"
import { type Directory, refusalText } from "../../src/store/storage/directory.ts"
import { recoveryRulesOf } from "../../src/store/storage/recovery-rules.ts"
import { defaultRecovery, recover } from "../../src/store/storage/recovery.ts"
import { treeReplica } from "../../src/store/storage/replica.ts"
import { lastZxid } from "../../src/store/tree/apply.ts"
import { contentOf } from "../../src/store/tree/content.ts"
import { differencesOf, sessionDifferences } from "../../src/store/tree/difference.ts"
import type { Tree } from "../../src/store/tree/tree.ts"
import { type Node, numberOf, zxidText } from "../../src/audit/live/clients/history.ts"
import { sessionText } from "../../src/audit/live/clients/recorder.ts"
import type { LastTree } from "../../src/audit/live/judging/evidence.ts"
import type { Member } from "./ensemble.ts"
import { type Violation, violation } from "../engine/violation.ts"
import { concernsDigests } from "../engine/recovery-notes.ts"

type Folders = Pick<Member, "folder" | "logFolder">

const directoryAt = (folder: string): Directory => ({
  names: readdirSync(folder),
  read: (name) => new Uint8Array(readFileSync(join(folder, name))),
})

/** Returns the tree that a server recovers from its folders version-2, or the reason why it refuses to start or warns. */
export const treeOf = (folder: string, logFolder = folder, firstCounter = 1): Tree | { readonly refused: string } => {
  const data = directoryAt(folder)
  const found = recover({ data, log: logFolder === folder ? data : directoryAt(logFolder) }, treeReplica(), {
    ...defaultRecovery,
    rules: recoveryRulesOf({ firstCounter }),
    gunzip: (bytes: Uint8Array) => new Uint8Array(gunzipSync(bytes)),
  })
  if (found._tag === "Refused") return { refused: refusalText(found) }
  const differing = found.notes.find(({ what }) => concernsDigests(what))
  return differing === undefined ? found.state.tree : { refused: differing.what }
}

/** True if the files of running servers end with the same transaction. False if a server deletes a file while it is read. */
export const haveLoggedTheSame = (members: readonly Folders[], firstCounter?: number): boolean => {
  try {
    const zxids = members
      .map(({ folder, logFolder }) => treeOf(folder, logFolder, firstCounter))
      .map((tree) => ("refused" in tree ? undefined : numberOf(lastZxid(tree))))
    return zxids.every((zxid) => zxid !== undefined && zxid === zxids[0])
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== "ENOENT") throw error
    return false
  }
}

const decoder = new TextDecoder()

/** The zxid, digest and sessions of a tree, and its nodes without the root and /zookeeper. The digest does not include the access control lists. */
const lastTreeOf = (tree: Tree): LastTree & { readonly digest: bigint } => {
  const { zxid, digest, nodes, sessions } = contentOf(tree)
  const own = nodes.filter(({ path }) => path !== "/" && path !== "/zookeeper" && !path.startsWith("/zookeeper/"))
  const nodeOf = ({ data, stat }: (typeof nodes)[number]): Node => ({
    data: decoder.decode(data ?? new Uint8Array()),
    czxid: numberOf(stat.czxid),
    mzxid: numberOf(stat.mzxid),
    version: stat.version,
    owner: sessionText(stat.ephemeralOwner),
  })
  return {
    zxid: numberOf(zxid),
    digest,
    nodes: new Map(own.map((znode) => [znode.path, nodeOf(znode)])),
    sessions: new Set(sessions.map(([session]) => sessionText(session))),
  }
}

/** The maximum number of nodes, and also of sessions, in a message about different trees. */
const differencesMax = 5

/** The first differing nodes and sessions of two trees. */
const differences = (one: Tree, other: Tree) => ({
  paths: [...differencesOf(one, other)].flatMap(({ path }) => (path === "/" ? [] : path)).slice(0, differencesMax),
  sessions: sessionDifferences(one, other).map(sessionText).slice(0, differencesMax),
})

/** The tree of the first server that starts, and an error for each server that does not start or has a different tree. */
export const lastTree = (
  members: readonly (Folders & { readonly id: number })[],
  firstCounter?: number,
): { readonly last: LastTree | undefined; readonly wrong: readonly Violation[] } => {
  const wrong: Violation[] = []
  let first: (ReturnType<typeof lastTreeOf> & { readonly id: number; readonly tree: Tree }) | undefined
  for (const { id, folder, logFolder } of members) {
    const tree = treeOf(folder, logFolder, firstCounter)
    if ("refused" in tree) {
      wrong.push(violation("Restartable", `server ${id} does not start with its files: ${tree.refused}`, { servers: [id] }))
      continue
    }
    const found = lastTreeOf(tree)
    first ??= { ...found, id, tree }
    const { paths, sessions } = differences(first.tree, tree)
    const differing = [...paths, ...sessions.map((session) => `session ${session}`)].join(", ")
    if (found.digest === first.digest && found.zxid === first.zxid && differing === "") continue
    wrong.push(
      violation(
        "EqualZxidEqualTree",
        `the trees of servers ${first.id} and ${id} differ: zxid ${zxidText(first.zxid)} with digest ${first.digest}, zxid ${zxidText(found.zxid)} with digest ${found.digest}: ${differing}`,
        { servers: [first.id, id], zxids: [first.zxid, found.zxid], paths, sessions },
      ),
    )
  }
  return { last: first, wrong }
}
