/**
 * Compares the nodes that a client reads from one server with the tree that the leader has sent. Each reply contains the last transaction
 * that the server had applied, and is compared with the leader's tree after exactly this transaction. So writes cause no false differences.
 */
import * as Zxid from "../../base/zxid.ts"
import type { Client } from "../../client/client.ts"
import { NoAuth, NoNode } from "../../client/error.ts"
import { fifoOf } from "../../client/protocol/fifo.ts"
import type { ClientStat, ReplyTo } from "../../request/reply.ts"
import type { Request } from "../../request/request.ts"
import { childrenOf, clientStat, nodeCount, type Znode } from "../../store/tree/content.ts"
import type { NodeDifference, NodeField } from "../../store/tree/difference.ts"
import { decodeTxn } from "../../store/tree/txn-codec.ts"
import type { Txn } from "../../protocol/zookeeper/zab/packet.ts"
import { type Versions, versionsOf } from "../../store/tree/versions.ts"
import type { Cause } from "../causes.ts"
import { isOwnerOf, isSameToClients } from "../diff.ts"
import { isMasked } from "../live-tree.ts"
import { NotAudited } from "../not-audited.ts"
import { transactionOf } from "../transactions.ts"
import type { Following } from "./following.ts"

/** A node that differs, and the newest zxid in its stats. */
type LiveDifference = NodeDifference & { readonly newest: Zxid.Zxid }

/** The differences between the leader's tree and that of another server. */
type ServerComparison = {
  /** The last transaction of the server during the comparison. */
  readonly at: Zxid.Zxid
  readonly nodes: number
  /** `removed`: only the leader has the node; `added`: only the server has it. */
  readonly differences: readonly LiveDifference[]
  /** Paths that the client has no permission to read. */
  readonly hidden: readonly string[]
}

/** The maximum number of nodes that are read at the same time. */
const nodesMax = 200

/** The fields of a node's stat that clients see. */
const statFields = ["czxid", "mzxid", "pzxid", "ctime", "mtime", "version", "cversion", "aversion", "ephemeralOwner"] as const

/** True for the nodes that every server writes for itself, without transactions: the configuration, and the usage of quotas. */
const isOwn = (path: string): boolean =>
  path === "/zookeeper/config" || (path.startsWith("/zookeeper/") && path.endsWith("/zookeeper_stats"))

const latestOf = (zxids: readonly Zxid.Zxid[]): Zxid.Zxid => zxids.toSorted(Zxid.compare).at(-1) ?? Zxid.zero

const childOf = (path: string, name: string): string => (path === "/" ? `/${name}` : `${path}/${name}`)

const isEqual = (one: Uint8Array | null, other: Uint8Array | null): boolean =>
  Buffer.compare(one ?? new Uint8Array(0), other ?? new Uint8Array(0)) === 0

/** A reply, or undefined if the node does not exist, and the last transaction that the server had applied. */
type Sight<A extends Request> = { readonly reply: ReplyTo<A> | undefined; readonly zxid: Zxid.Zxid }

const fieldsOf = (
  expected: Znode,
  { data, stat }: { readonly data: Uint8Array | null; readonly stat: ClientStat },
): readonly NodeField[] => {
  const own = clientStat(expected)
  const fields = statFields.filter((field) => {
    if (field === "ephemeralOwner") return !isOwnerOf(expected, stat.ephemeralOwner)
    const [one, other] = [own[field], stat[field]]
    return typeof one === "object" && typeof other === "object" ? !Zxid.equal(one, other) : one !== other
  })
  return isEqual(expected.data, data) && own.dataLength === stat.dataLength ? fields : [...fields, "data"]
}

/** Compares all nodes. @throws NotAudited if the leader does not send transactions that the server already has */
export const compareServer = async (client: Client, following: Following, signal?: AbortSignal): Promise<ServerComparison> => {
  const hidden = new Set<string>()

  const look = async <A extends Request>(request: A): Promise<Sight<A>> => {
    let zxid = Zxid.zero
    const reply = await client.ask(request, { onOutcome: () => (zxid = client.session.lastZxid) }).catch((error: unknown) => {
      if (error instanceof NoNode) return undefined
      throw error
    })
    if (await following.until(zxid)) return { reply, zxid }
    throw new NotAudited(
      following.ending() === undefined
        ? `has transaction ${Zxid.format(zxid)}, which the leader has not sent to its observer`
        : "the leader has changed during the comparison",
    )
  }

  /** Compares one node, and returns the difference and the names of the children on both sides. */
  const compareNode = async (versions: Versions, path: string) => {
    const data = await look({ _tag: "getData", path, watch: false })
    const expected = versions.nodeAfter(data.zxid, path)
    const difference = (kind: NodeDifference["kind"], newest: Zxid.Zxid, fields: readonly NodeField[] = []): LiveDifference => ({
      path,
      kind,
      fields,
      newest,
    })
    const known = childrenOf(following.tree, path) ?? []
    if (data.reply === undefined) return { difference: expected && difference("removed", expected.stat.czxid), names: known }
    const children = await look({ _tag: "getChildren", path, watch: false })
    const names = [...new Set([...(children.reply?.children ?? []), ...known])]
    const { stat } = data.reply
    if (expected === undefined) return { difference: difference("added", stat.czxid), names }
    const list = await look({ _tag: "getACL", path })
    const expectedList = versions.nodeAfter(list.zxid, path)?.acl
    if (list.reply !== undefined && (expectedList === null || isMasked(list.reply.acl))) hidden.add(path)
    const hasSameList =
      list.reply === undefined || expectedList === undefined
        ? list.reply === expectedList
        : expectedList === null || isSameToClients(expectedList, list.reply.acl)
    const listed = new Set(children.reply?.children)
    const exists = (name: string): boolean => versions.nodeAfter(children.zxid, childOf(path, name)) !== undefined
    const hasSameChildren =
      stat.numChildren === expected.numChildren &&
      listed.size === (children.reply?.children.length ?? 0) &&
      names.every((name) => listed.has(name) === exists(name))
    const fields = [
      ...fieldsOf(expected, data.reply),
      ...(hasSameList ? [] : ["acl" as const]),
      ...(hasSameChildren ? [] : ["children" as const]),
    ]
    const newest = latestOf([stat.czxid, stat.mzxid, stat.pzxid, expected.stat.czxid, expected.stat.mzxid, expected.stat.pzxid])
    return { difference: fields.length === 0 || isOwn(path) ? undefined : difference("changed", newest, fields), names }
  }

  const compareAll = async (versions: Versions, paths: readonly string[], isDeep: boolean): Promise<readonly LiveDifference[]> => {
    const differences: LiveDifference[] = []
    const waiting = fifoOf<string>()
    for (const path of paths) waiting.push(path)
    while (waiting.length() > 0) {
      signal?.throwIfAborted()
      const batch = Array.from({ length: Math.min(nodesMax, waiting.length()) }, () => waiting.shift() ?? "/")
      const found = await Promise.all(
        batch.map((path) =>
          compareNode(versions, path).catch((error: unknown) => {
            if (!(error instanceof NoAuth)) throw error
            hidden.add(path)
            // Clients may be permitted to read nodes below this one.
            return { difference: undefined, names: childrenOf(following.tree, path) ?? [] }
          }),
        ),
      )
      if (isDeep)
        for (const [index, { names }] of found.entries()) for (const name of names) waiting.push(childOf(batch[index] ?? "/", name))
      differences.push(...found.flatMap(({ difference }) => difference ?? []))
    }
    return differences
  }

  const versions = versionsOf(following.tree)
  try {
    // Afterwards, the server has all transactions that the leader had committed before. The versions begin earlier, so none is missing.
    await client.ask({ _tag: "sync", path: "/" })
    const seen = await compareAll(versions, ["/"], true)
    // A difference counts only if it lasts, so that the result does not depend on the moment at which a server sets the zxid of a reply.
    const lasting = await compareAll(
      versions,
      seen.map(({ path }) => path),
      false,
    )
    return { at: client.session.lastZxid, nodes: nodeCount(following.tree), differences: lasting, hidden: [...hidden] }
  } finally {
    versions.end()
  }
}

/**
 * The last transaction that changed each node. If the observer has not received it, because it was committed earlier, the cause contains only
 * the newest zxid in the stats of the node. That is not the cause if the node was deleted later.
 */
export const liveCauses = (differences: readonly LiveDifference[], recent: readonly Txn[]): ReadonlyMap<string, Cause> => {
  const causes = new Map(
    differences.map(({ path, newest }): [string, Cause] => [path, { zxid: Zxid.format(newest), session: null, timeMs: null, type: null }]),
  )
  if (differences.length === 0) return causes
  for (const { payload } of recent) {
    const record = decodeTxn(payload as Uint8Array)
    if ("_tag" in record) continue
    const { zxid, session, timeMs, type, changes, hasFailed } = transactionOf(record, [], "", 0)
    for (const { path } of hasFailed ? [] : changes)
      if (path !== null && causes.has(path)) causes.set(path, { zxid, session, timeMs, type })
  }
  return causes
}
