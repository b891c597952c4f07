/** Lies about the results of reads, about the order of zxids, and about the final tree. */
import { compare, type Zxid } from "../../../../src/base/zxid.ts"
import { errorCode } from "../../../../src/request/error-code.ts"
import type { ClientStat, Reply } from "../../../../src/request/reply.ts"
import { type Answer, type Asked, changeAnswer, type Connection, type Lie, violating } from "./lie.ts"
import type { Memory } from "./memory.ts"

type DataReply = Extract<Reply, { readonly _tag: "getData" }>

const encoder = new TextEncoder()

/** Changes the reply to getData. */
const changeData = (change: (reply: DataReply, path: string, answer: Answer, memory: Memory) => DataReply | undefined): Lie =>
  changeAnswer((answer, { request }, memory) => {
    if (request._tag !== "getData" || answer.reply?._tag !== "getData") return undefined
    const reply = change(answer.reply, request.path, answer, memory)
    return reply && { ...answer, reply }
  })

const changeStat = (change: (stat: ClientStat) => Partial<ClientStat> | undefined): Lie =>
  changeData((reply) => {
    const changed = change(reply.stat)
    return changed && { ...reply, stat: { ...reply.stat, ...changed } }
  })

/** Changes a list of children. The number of children in the stat fits the new list. */
const changeList = (
  change: (children: readonly string[], path: string, answer: Answer, memory: Memory) => readonly string[] | undefined,
): Lie =>
  changeAnswer((answer, { request }, memory) => {
    if (request._tag !== "getChildren2" || answer.reply?._tag !== "getChildren2") return undefined
    const children = change(answer.reply.children, request.path, answer, memory)
    if (children === undefined) return undefined
    return { ...answer, reply: { ...answer.reply, children, stat: { ...answer.reply.stat, numChildren: children.length } } }
  })

/** An earlier reply to the same request, after which a client has heard of a later write. */
const replayData = changeData((_, path, { zxid }, memory) => {
  const newest = memory.seen(path).findLast(({ at }) => compare(at, zxid) <= 0)?.stat
  const [old] = memory.exchanges.flatMap(({ request, answer: { reply } }) =>
    request._tag === "getData" && request.path === path && reply?._tag === "getData" ? [reply] : [],
  )
  return old && newest && compare(old.stat.mzxid, newest.mzxid) < 0 ? old : undefined
})

const denyNode = changeAnswer((answer, { request }) =>
  request._tag === "getData" && answer.err === 0 ? { ...answer, err: errorCode.noNode, reply: undefined } : undefined,
)

/** Says that a deleted node exists. */
const replayExists = changeAnswer((answer, { request }, memory) => {
  if (request._tag !== "exists" || answer.err !== errorCode.noNode) return undefined
  const seen = memory.seen(request.path)
  const stat = seen.findLast((one) => one.stat !== null)?.stat
  const isDeleted = seen.some((one) => one.isChange && one.stat === null && stat && compare(one.at, stat.czxid) > 0)
  return stat && isDeleted ? { ...answer, err: 0, reply: { _tag: "exists", stat } } : undefined
})

const omitChild = changeList((children, path, { zxid }, memory) => {
  const known = children.find((name) => memory.seen(`${path}/${name}`).some(({ at, stat }) => stat !== null && compare(at, zxid) <= 0))
  return known === undefined ? undefined : children.filter((name) => name !== known)
})

const listDeleted = changeList((children, path, { zxid }, memory) => {
  const deleted = memory.states
    .filter(({ stat, at, isChange }) => isChange && stat === null && compare(at, zxid) <= 0)
    .map((one) => one.path)
    .find((one) => one.slice(0, one.lastIndexOf("/")) === path && !children.includes(one.slice(path.length + 1)))
  return deleted === undefined ? undefined : [...children, deleted.slice(path.length + 1)]
})

const listUnknown = changeList((children) => [...children, "unknown"])

/** Returns the data of a write that was refused. */
const readRefused = changeData((reply, path, _, memory) => {
  const refused = memory.exchanges.findLast(
    ({ request, answer }) => request._tag === "setData" && request.path === path && answer.err === errorCode.badVersion,
  )?.request
  return refused?._tag === "setData" ? { ...reply, data: refused.data } : undefined
})

const inventData = changeData((reply) => ({ ...reply, data: encoder.encode("unknown") }))

/** Returns the reply to a read of another node. */
const readOther = changeData((_, path, __, memory) => {
  const other = memory.exchanges.findLast(({ request, answer }) => request._tag === "getData" && request.path !== path && answer.err === 0)
  return other?.answer.reply?._tag === "getData" ? other.answer.reply : undefined
})

/** Gives an answer the zxid that the client has received last, although the answer contains a later write. */
const hideZxid = changeAnswer((answer, _, memory, connection) => {
  const zxid = memory.newest(connection.session())
  return answer.reply?._tag === "getData" && compare(answer.reply.stat.mzxid, zxid) > 0 ? { ...answer, zxid } : undefined
})

const decreaseZxid = changeAnswer((answer, { request }, memory, connection) => {
  const { epoch, counter } = memory.newest(connection.session())
  return request._tag === "ping" && counter > 1 ? { ...answer, zxid: { epoch, counter: counter - 1 } } : undefined
})

/** Repeats an old answer after the client has moved to another server. */
const moveBack = changeAnswer((answer, { request }, memory, connection) => {
  const session = connection.session()
  if (!("watch" in request) || !memory.exchanges.some((one) => one.connection !== connection && one.connection.session() === session))
    return undefined
  const old = memory.exchanges.find(
    (one) =>
      one.request._tag === request._tag &&
      "path" in one.request &&
      one.request.path === request.path &&
      one.answer.err === 0 &&
      compare(one.answer.zxid, memory.newest(session)) < 0,
  )
  return old && { ...old.answer, xid: answer.xid }
})

/** Other clients may not have received this many of the newest transactions yet when a client sends a request. */
const onTheWayMax = 10

/** True if a zxid is much older than those that other clients had received before the request. */
const isBehind = ({ epoch, counter }: Zxid, { newest }: Asked): boolean => newest.epoch === epoch && newest.counter > counter + onTheWayMax

/** Answers sync with the last zxid of this client, although other clients have already received much later ones. */
const skipSync = changeAnswer((answer, asked, memory, connection) => {
  const zxid = memory.newest(connection.session())
  return asked.request._tag === "sync" && isBehind(zxid, asked) ? { ...answer, zxid } : undefined
})

/** Answers each sync at once, without waiting for the leader. This is only wrong at a server that is behind. */
const skipDelayedSync: Lie = (_, lied) => ({
  asked: (asked, connection) => {
    const { xid, request } = asked
    if (request._tag !== "sync") return false
    connection.ask({ _tag: "exists", path: "/", watch: false }, ({ zxid }) => {
      connection.say({ xid, zxid, err: 0, reply: { _tag: "sync", path: request.path } })
      if (isBehind(zxid, asked)) lied()
    })
    return true
  },
})

const wrongVersion = changeStat(({ version }) => ({ version: version + 1 }))

const wrongCreation = changeStat(({ mzxid, czxid, version }) => (version > 0 ? { czxid: mzxid, mzxid: czxid } : undefined))

/** True for a stat of a node that never had children. */
const isLeaf = ({ cversion }: ClientStat): boolean => cversion === 0

/** One server has other data than the others. */
const differ: Lie = (_, lied) => {
  let different: Connection | undefined
  return {
    // The audit reads different trees several times before it reports them.
    continues: true,
    answered: (answer, { request }, connection) => {
      different ??= connection
      if (connection !== different || request._tag !== "getData" || answer.reply?._tag !== "getData") return undefined
      if (!request.path.includes("/registers/")) return undefined
      return lied({ ...answer, reply: { ...answer.reply, data: encoder.encode("unknown") } })
    },
  }
}

export const liesAboutReads = {
  ...violating("StatsAreExact", {
    wrongLength: changeStat(({ dataLength }) => ({ dataLength: dataLength + 1 })),
    wrongTime: changeStat(({ mtime, version }) => (version === 0 ? { mtime: mtime + 1n } : undefined)),
    wrongChildCount: changeStat((stat) => (isLeaf(stat) ? { numChildren: 1 } : undefined)),
    wrongChildVersion: changeStat((stat) => (isLeaf(stat) ? { cversion: 1 } : undefined)),
    wrongChildZxid: changeStat((stat) => (isLeaf(stat) && stat.version > 0 ? { pzxid: stat.mzxid } : undefined)),
  }),
  ...violating("ReadsInOrder", { replayData, denyNode, replayExists, omitChild, listDeleted }),
  ...violating("ReadsReturnWrites", { listUnknown, inventData, readOther }),
  ...violating("WrittenOnce", { readRefused }),
  ...violating("VersionsCount", { wrongVersion }),
  ...violating("ValidReplies", { wrongCreation, hideZxid }),
  ...violating("ZxidsNeverDecrease", { decreaseZxid, moveBack }),
  ...violating("ReadsAfterSync", { skipSync }),
  skipDelayedSync: { lie: skipDelayedSync, violates: "ReadsAfterSync", isFollowerDelayed: true },
  differ: { lie: differ, violates: "SameTree", isForReaders: true },
} as const
