/** Checks a history against the committed transactions, if they are known. */
import { isDeepStrictEqual } from "node:util"
import { format } from "../../../base/zxid.ts"
import { errorCode, errorName } from "../../../request/error-code.ts"
import type { OperationResult, Reply } from "../../../request/reply.ts"
import type { Operation, Request } from "../../../request/request.ts"
import type { SubTxn, Txn, TxnRecord } from "../../../store/tree/txn.ts"
import { type Answered, type History, isBarePing, numberOf, type Sent, zxidText } from "../clients/history.ts"
import { sessionText } from "../clients/recorder.ts"
import type { LastTree } from "./evidence.ts"
import { aclText, type Identities } from "./model-acl.ts"
import { effectText, outcomeText, requestText, stateText, txnText, wrongReplyText } from "./model-text.ts"
import { type Draft, mustGo, removalProblem, remove, treeOf } from "./model-tree.ts"
import { hasFailed, isWithoutTransaction, type Outcome, type Plain, read, refusedWithoutQuorum, textOf, write, writes } from "./model.ts"
import { type Guarantee, type Place, type Violation, violation } from "./violation.ts"
import type { TreeChange } from "./watch-events.ts"

/** A request. `err` is the error code of its reply, or 0. */
type Asked = { readonly sent: Sent; readonly identities: Identities; readonly err: number; readonly place: Place }

/**
 * Finds the requests of transactions. Some clients use their xids again after a reconnection. So a request without a reply is only found if the
 * session has no other one with the same xid. A reply that needs no transaction has the zxid of the server's last one, which can belong to an
 * earlier request with the same xid.
 */
const requestsOf = (histories: readonly History[]) => {
  const asked = new Map<string, readonly Asked[]>()
  const clients = new Set<bigint>()
  const keyOf = (session: bigint, xid: number, zxid?: number): string => `${session} ${xid} ${zxid}`
  for (const { client, entries, identities = [] } of histories)
    for (const [index, entry] of entries.entries())
      for (const sent of "sent" in entry ? [entry.sent ?? []].flat() : []) {
        if (!writes.has(sent.request._tag)) continue
        clients.add(sent.session)
        const { zxid, err } = entry._tag === "answered" ? entry : { zxid: undefined, err: errorCode.ok }
        const key = keyOf(sent.session, sent.xid, zxid)
        asked.set(key, [...(asked.get(key) ?? []), { sent, identities, err, place: { client, index } }])
      }
  return {
    isClient: (session: bigint): boolean => clients.has(session),
    find: ({ clientId, cxid, zxid }: TxnRecord["header"], isLocal: boolean): Asked | undefined => {
      const answers = asked.get(keyOf(clientId, cxid, numberOf(zxid))) ?? []
      const answered = answers.find(({ sent, err }) => !isLocal || !isWithoutTransaction(sent.request, err))
      const lost = asked.get(keyOf(clientId, cxid)) ?? []
      return answered ?? (lost.length === 1 ? lost[0] : undefined)
    },
  }
}

/** True for the transaction of a refused request, which has no effect. */
const isRefusal = (txn: Txn): boolean => txn._tag === "error" || (txn._tag === "multi" && txn.txns.some(({ _tag }) => _tag === "error"))

/** The error code if the leader refused a request because of its session. */
const refusalIn = (txn: Txn): Outcome | undefined =>
  txn._tag === "error" && (txn.err === errorCode.sessionExpired || txn.err === errorCode.sessionMoved)
    ? { err: txn.err, answer: undefined }
    : undefined

/** A request that has the effect of the transaction. */
const requestFor = (txn: Txn | SubTxn): Request | Operation => {
  if (txn._tag === "multi") return { ...txn, operations: txn.txns.map((part) => requestFor(part) as Operation) }
  if ("parentCVersion" in txn) return { ...txn, flags: "ephemeral" in txn && txn.ephemeral ? 1 : 0, ttl: "ttl" in txn ? txn.ttl : -1n }
  return { ...txn, version: -1 } as Operation
}

/**
 * Compares the transactions with the requests of the clients and with the model, and returns the tree with all its versions. The
 * transactions determine the order of the requests, the times, and the beginning and the end of sessions. The model computes everything
 * else.
 */
export const committedTree = (histories: readonly History[], records: readonly TxnRecord[]) => {
  const tree = treeOf()
  const requests = requestsOf(histories)
  const wrong: Violation[] = []
  const changes: TreeChange[] = []
  /** The number of each transaction, by its zxid. */
  const indices = new Map<number, number>([[0, 0]])
  /** The expected replies to writes, by the id of the request. */
  const outcomes = new Map<number, Outcome>()
  const sessions = { began: new Set<bigint>(), ended: new Set<bigint>() }
  /** The zxids of successful writes, by the id of the request. */
  const zxids = new Map<number, number>()

  /** Makes the changes of a transaction. */
  const apply = (draft: Draft, txn: Txn): string | undefined => {
    const { session, view, time } = draft
    if (txn._tag === "createSession") sessions.began.add(session)
    else if (txn._tag === "closeSession") {
      sessions.ended.add(session)
      for (const path of [...(txn.paths ?? []), ...tree.paths()]) if (view(path)?.owner === session) remove(draft, path)
    } else if (txn._tag === "deleteContainer") {
      const problem = removalProblem(view(txn.path), time)
      if (view(txn.path) !== undefined) remove(draft, txn.path)
      return problem && `removes a node that ${problem}`
    } else if (requests.isClient(session)) {
      const outcome = write(draft, requestFor(txn) as Request, ["super"])
      if (hasFailed(outcome)) return `must have failed with ${outcomeText(outcome)}`
    }
    return undefined
  }

  for (const { header, txn } of records) {
    const { clientId: session, zxid, time } = header
    const asked = requests.find(header, !sessions.began.has(session))
    const id = asked?.sent.id
    const report = (guarantee: Guarantee, what: string, errors?: readonly string[]): void => {
      const origin = asked
        ? `the request "${requestText(asked.sent.request)}" of ${asked.place.client}`
        : `session ${sessionText(session) || "0x0"}`
      const state = errors && stateText(tree.draft(about).view, asked?.sent.request ?? txn, [txnText(txn), ...errors])
      const text = `transaction ${format(zxid)} (${txnText(txn)}), for ${origin}, ${what}${state ? `; before it, ${state}` : ""}`
      wrong.push(violation(guarantee, text, asked?.place))
    }
    const about = { zxid, time, session }
    const isRefused = isRefusal(txn)
    const expected = tree.draft(about)
    const outcome = asked && (refusalIn(txn) ?? write(expected, asked.sent.request, asked.identities))
    if (asked !== undefined && outcome !== undefined) outcomes.set(asked.sent.id, outcome)

    const draft = tree.draft(about)
    const problem = isRefused ? undefined : apply(draft, txn)
    const isSame = txn._tag === "closeSession" || isRefused || isDeepStrictEqual(expected.nodes, draft.nodes)
    if (problem !== undefined) report("ConditionsHold", problem, [])
    else if (outcome !== undefined && isRefused !== hasFailed(outcome)) {
      const wanted = outcomeText(outcome)
      report("ConditionsHold", isRefused ? "must have succeeded" : `must have failed with ${wanted}`, [wanted])
    } else if (outcome !== undefined && !isSame) report("ConditionsHold", `has the wrong effect: ${effectText(draft, expected)}`, [])
    tree.commit(draft)
    changes.push(...draft.changes)
    indices.set(numberOf(zxid), indices.size)
    if (isRefused) continue

    if (sessions.ended.has(session) && txn._tag !== "closeSession")
      report("EphemeralsEndWithSession", `follows the end of session ${sessionText(session)}`)
    if (id === undefined) continue
    if (zxids.has(id)) report("WrittenOnce", `repeats transaction ${zxidText(zxids.get(id) ?? 0)}`)
    zxids.set(id, numberOf(zxid))
  }
  return { tree, changes, indices, outcomes, zxids, sessions, wrong }
}

type CommittedTree = ReturnType<typeof committedTree>

/** Converts a reply to a comparable value. */
const plain = (reply: Reply | OperationResult): Plain & { readonly err?: number } => ({
  ...("path" in reply ? { path: reply.path } : {}),
  ...("stat" in reply ? { stat: reply.stat } : {}),
  ...("data" in reply ? { data: textOf(reply.data) } : {}),
  ...("acl" in reply ? { acl: aclText(reply.acl) } : {}),
  ...("children" in reply ? { names: reply.children.toSorted() } : {}),
  ...("ephemerals" in reply ? { names: reply.ephemerals.toSorted() } : {}),
  ...("results" in reply ? { results: reply.results.map(plain) } : {}),
  ...("err" in reply ? { err: reply.err } : {}),
})

/** Checks that servers without a quorum only answer reads, and only to clients that accept such servers. */
export const readOnlyProblems = ({ client, entries }: History): readonly Violation[] =>
  entries.flatMap((entry, index) => {
    const report = (what: string): readonly Violation[] => [violation("ValidReplies", `${client} ${what}`, { client, index })]
    if (entry._tag === "opened" && entry.readOnly === "refused")
      return report("has a session on a read-only server, which it does not accept")
    if (entry._tag !== "answered" || entry.sent === undefined) return []
    const { sent, err, isReadOnly = false } = entry
    if ((err === errorCode.notReadOnly) === (isReadOnly && refusedWithoutQuorum.has(sent.request._tag))) return []
    return report(
      `got ${errorName(err)} for "${requestText(sent.request)}" from ${isReadOnly ? "a read-only server" : "a server with a leader"}`,
    )
  })

/** Compares the replies to a client with the state of the tree at their zxids. */
export const replyProblems = (
  { client, entries, identities = [] }: History,
  { tree, indices, outcomes, sessions }: CommittedTree,
): readonly Violation[] => {
  const problem = ({ zxid, err: errIn, isReadOnly, sent, reply }: Answered): string | undefined => {
    // The check of read-only servers handles refused writes.
    if (sent === undefined || errIn === errorCode.notReadOnly) return undefined
    const { session, id, request } = sent
    const index = indices.get(zxid)
    const asked = `for "${requestText(request)}" at zxid ${zxidText(zxid)}`
    // A read-only server can have transactions that the ensemble does not commit.
    if (index === undefined) return isReadOnly === true ? undefined : `a reply ${asked}, which was never committed`
    const view = tree.at(index)
    const owned = (): readonly string[] => [...tree.paths()].filter((path) => view(path)?.owner === session).toSorted()
    const expected = read(view, owned, request, identities) ?? outcomes.get(id)
    if (expected === undefined) {
      const isLocal = !sessions.began.has(session)
      return isLocal && isWithoutTransaction(request, errIn) ? undefined : `a reply ${asked}, which is not the transaction of this request`
    }
    // The entry of a failed multi has the error code of one of its parts.
    const outcome: Outcome = reply === undefined ? { err: errIn, answer: undefined } : { err: errorCode.ok, answer: plain(reply) }
    const wrong = wrongReplyText(outcome, expected)
    if (wrong === undefined) return undefined
    const isWrite = writes.has(request._tag)
    const state = stateText(isWrite ? tree.at(index - 1) : view, request, [wrong])
    return `${wrong}, ${asked}${state === "" ? "" : `; ${isWrite ? "before it" : "then"}, ${state}`}`
  }
  return entries.flatMap((entry, index) => {
    const what = entry._tag === "answered" && !isBarePing(entry) ? problem(entry) : undefined
    return what === undefined ? [] : [violation("ReadsInOrder", `${client} got ${what}`, { client, index })]
  })
}

/** The first difference between the final tree of the servers and the committed transactions. `time` is that of the last transaction. */
export const lastTreeProblem = (
  { tree, indices, sessions }: CommittedTree,
  { nodes, ...last }: LastTree,
  time: bigint,
): string | undefined => {
  const view = tree.at(indices.size)
  const paths = [...tree.paths()].filter((path) => path !== "/" && view(path) !== undefined)
  for (const path of new Set([...paths, ...nodes.keys()])) {
    const [node, found] = [view(path), nodes.get(path)]
    if (node !== undefined && mustGo(node, time)) return `${path} is an unused container or TTL node, which the servers must have removed`
    if (node === undefined || found === undefined) return `${path} ${node === undefined ? "must not exist" : "is missing"}`
    const { version, czxid, mzxid } = node.stat
    if (found.data !== node.data || found.version !== version || found.mzxid !== numberOf(mzxid) || found.czxid !== numberOf(czxid))
      return `${path} has version ${found.version} of ${zxidText(found.mzxid)}; expected version ${version} of ${zxidText(numberOf(mzxid))}`
    if (found.owner !== sessionText(node.owner)) return `${path} belongs to the wrong session, ${found.owner || "0x0"}`
  }
  const open = new Set([...sessions.began].flatMap((session) => (sessions.ended.has(session) ? [] : [sessionText(session)])))
  const differing = [...open, ...last.sessions].find((session) => open.has(session) !== last.sessions.has(session))
  return differing && `session ${differing} ${open.has(differing) ? "is missing" : "must not exist"}`
}
