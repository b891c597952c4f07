/** Recovers a data directory with zoocheck, in a form that can be compared with the answers to a client of Apache's server. */
import { readdirSync, readFileSync } from "node:fs"
import { join } from "node:path"
import { gunzipSync } from "node:zlib"
import { expect } from "vitest"
import { format, type Zxid } from "../../src/base/zxid.ts"
import { type Directories, oneDirectory, refusalText } from "../../src/store/storage/directory.ts"
import { defaultRecovery, recover } from "../../src/store/storage/recovery.ts"
import { treeReplica } from "../../src/store/storage/replica.ts"
import { clientStat, contentOf, type Znode } from "../../src/store/tree/content.ts"
import type { ClientNode } from "./client.ts"

/** The recovered content of a data directory. */
export type Found = {
  readonly last: string
  readonly digest: bigint
  /** The number of transactions whose digest does not match the tree. */
  readonly differing: number
  readonly epochs: { readonly accepted: number; readonly current: number }
  readonly sessions: readonly string[]
  readonly notes: readonly string[]
  readonly nodes: readonly ClientNode[]
  /** The zxid of the snapshot from which the recovery started. */
  readonly snapshot: string | undefined
}

/** Servers write this node without a transaction, so it may differ. */
const configurationPath = "/zookeeper/config"

const numberText = ({ epoch, counter }: Zxid): string => `${(BigInt(epoch) << 32n) | BigInt(counter)}`

const asClientSees = (znode: Znode): ClientNode => {
  const stat = clientStat(znode)
  return {
    path: znode.path,
    data: znode.data === null ? null : Buffer.from(znode.data).toString("base64"),
    acl: (znode.acl ?? []).map(({ perms, scheme, id }) => [perms, scheme, id] as const),
    stat: {
      czxid: numberText(stat.czxid),
      mzxid: numberText(stat.mzxid),
      pzxid: numberText(stat.pzxid),
      ctime: `${stat.ctime}`,
      mtime: `${stat.mtime}`,
      version: stat.version,
      cversion: stat.cversion,
      aversion: stat.aversion,
      ephemeralOwner: `${stat.ephemeralOwner}`,
      dataLength: stat.dataLength,
      numChildren: stat.numChildren,
    },
  }
}

/** The nodes that must be equal on all servers, sorted by path. */
export const comparable = (nodes: readonly ClientNode[]): readonly ClientNode[] =>
  nodes.filter(({ path }) => path !== configurationPath).toSorted((a, b) => (a.path < b.path ? -1 : 1))

/** The folder version-2 of a dataDir. Files are read on demand. */
const directoriesOf = (dataDir: string): Directories => {
  const folder = join(dataDir, "version-2")
  return oneDirectory({ names: readdirSync(folder), read: (name) => new Uint8Array(readFileSync(join(folder, name))) })
}

/** Recovers a data directory without changing it. Fails the test if that is not possible. */
export const recovered = (dataDir: string): Found => {
  const found = recover(directoriesOf(dataDir), treeReplica(), {
    ...defaultRecovery,
    gunzip: (bytes) => new Uint8Array(gunzipSync(bytes)),
  })
  if (found._tag === "Refused") return expect.fail(`${join(dataDir, "version-2")}: ${refusalText(found)}`)
  const { tree, differing } = found.state
  const content = contentOf(tree)
  return {
    last: format(found.last),
    digest: content.digest,
    differing: differing.count,
    epochs: found.epochs,
    sessions: content.sessions.map(([id, timeout]) => `0x${BigInt.asUintN(64, id).toString(16)} ${timeout}`),
    notes: found.notes.map(({ file, what }) => `${file}: ${what}`),
    nodes: comparable(content.nodes.map(asClientSees)),
    snapshot: found.snapshot === undefined ? undefined : format(found.snapshot),
  }
}
