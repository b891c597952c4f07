/** Divides the histories of clients into the operations on each node, for the search for an order. */
import { errorCode } from "../../../request/error-code.ts"
import type { Answered, Asked, Change, Entry, History, Node } from "../clients/history.ts"
import { type Known, withoutNumber } from "./evidence.ts"
import { type Operation } from "./linearizability.ts"
import type { NodeAction, NodeState } from "./node-model.ts"
import { type Place } from "./violation.ts"

/** An operation on a node, and its entry in the history. */
type NodeOperation = Operation<NodeAction> & { readonly place: Place }

/**
 * A read is only included if it is at most this many entries after a sync or a change of the same client. It then takes effect after this request
 * was sent. Without the limit, the search would have to consider many old reads at the same time.
 */
const entriesMax = 10

const never = Number.POSITIVE_INFINITY

/** The time of the first reply with each data. */
const firstSeen = (histories: readonly History[]): ReadonlyMap<string, number> => {
  const seen = new Map<string, number>()
  for (const { entries } of histories)
    for (const entry of entries)
      if (entry._tag === "answered")
        for (const { node } of entry.sights)
          if (node?.data !== undefined) seen.set(node.data, Math.min(entry.receivedMs, seen.get(node.data) ?? never))
  return seen
}

const stateOf = ({ data, version, owner }: Node): NodeState => ({ data, version, owner })

const refusalOf = (change: Change, err: number): NodeAction | undefined => {
  if (change._tag === "create")
    return err === errorCode.nodeExists && !change.isSequential ? { _tag: "refused", because: "exists", expected: undefined } : undefined
  if (err === errorCode.noNode) return { _tag: "refused", because: "missing", expected: undefined }
  return err === errorCode.badVersion && change.version !== undefined
    ? { _tag: "refused", because: "version", expected: change.version }
    : undefined
}

/** The effect of a change with a reply, and its path. Undefined if the reply does not tell enough. */
const doneAction = (change: Change, { sights }: Answered): readonly [path: string, NodeAction] | undefined => {
  if (change._tag === "delete") return [change.path, { _tag: "delete", expected: change.version, isAnswered: true }]
  if (change._tag === "check") return undefined
  const sight = sights.find(({ node }) => node?.data === change.data)
  if (!sight?.node) return undefined
  const node = stateOf(sight.node)
  if (change._tag === "create") return [sight.path, { _tag: "create", data: change.data, owner: node.owner }]
  return [sight.path, { _tag: "set", data: change.data, expected: change.version, node }]
}

/** The possible effect of a change without a reply. `data` is empty if no client has read the data. */
const possibleAction = (change: Change, data: string, session: string): NodeAction | undefined => {
  if (change._tag === "delete") return { _tag: "delete", expected: change.version, isAnswered: false }
  if (change._tag === "set") return { _tag: "set", data, expected: change.version, node: undefined }
  return change._tag === "create" && !change.isSequential ? { _tag: "create", data, owner: change.isEphemeral ? session : "" } : undefined
}

/** The times between which a session has ended. */
type Ending = { from: number; to: number; place: Place; readonly paths: Set<string> }

/** Returns the operations by path. Leaves out nodes that servers may delete on their own, and sequential nodes whose creation is unknown. */
export const operationsByNode = (
  histories: readonly History[],
  { last, unsureCreations }: Known,
): ReadonlyMap<string, readonly NodeOperation[]> => {
  const seen = firstSeen(histories)
  const operations = new Map<string, NodeOperation[]>()
  const skipped = new Set<string>()
  const endings = new Map<string, Ending>()
  const add = (path: string, operation: NodeOperation): void => {
    const some = operations.get(path)
    if (some === undefined) operations.set(path, [operation])
    else some.push(operation)
    if (operation.action._tag === "create" && operation.action.owner !== "") endings.get(operation.action.owner)?.paths.add(path)
  }
  const addUnanswered = (asked: Asked, from: number, place: Place, session: string): void => {
    if (asked._tag !== "change") return
    for (const change of asked.changes) {
      const to = "data" in change ? seen.get(change.data) : undefined
      const action = possibleAction(change, to === undefined || !("data" in change) ? "" : change.data, session)
      if (action !== undefined) add(change.path, { action, from, to: to ?? never, place })
      if ("mayVanish" in change) skipped.add(change.path)
    }
  }
  const addAnswered = (entry: Answered, place: Place): void => {
    const { asked, err, sentMs: from, receivedMs: to } = entry
    if (asked._tag !== "change") return
    const [first] = asked.changes
    const refusal = first && asked.changes.length === 1 && err !== 0 ? refusalOf(first, err) : undefined
    if (first !== undefined && refusal !== undefined) add(first.path, { action: refusal, from, to, place })
    if (err !== 0) return
    for (const change of asked.changes) {
      const [path, action] = doneAction(change, entry) ?? [change.path]
      if (action !== undefined) add(path, { action, from, to, place })
      if ("mayVanish" in change || (action === undefined && change._tag !== "check")) skipped.add(path)
    }
  }
  for (const { client, entries } of histories) {
    let session = ""
    /** The last sync or change. Later reads show at least its state. */
    let newest: { readonly index: number; readonly sentMs: number } | undefined
    const note = (entry: Entry, place: Place): void => {
      const { index } = place
      if (entry._tag === "opened") {
        session = entry.session
        if (!endings.has(session)) endings.set(session, { from: 0, to: never, place, paths: new Set() })
      } else if (entry._tag === "lost")
        for (const [at, asked] of entry.unanswered.entries()) addUnanswered(asked, entry.sentMs[at] ?? 0, place, session)
      else if (entry._tag === "unclear") addUnanswered(entry.asked, entry.sentMs, place, session)
      if (entry._tag !== "answered") return
      addAnswered(entry, place)
      const { asked, err, zxid, floor, sentMs, receivedMs, sights } = entry
      const ending = endings.get(session)
      if (asked._tag === "close" && ending !== undefined) Object.assign(ending, { to: receivedMs, place })
      if (asked._tag === "change" && err === 0 && ending !== undefined) ending.from = sentMs
      // Another check reports a sync that misses acknowledged changes, unless it is a known exception. Later reads need not have them.
      if (err === 0 && (asked._tag === "change" || (asked._tag === "sync" && zxid >= floor))) newest = { index, sentMs }
      if ((asked._tag !== "data" && asked._tag !== "exists") || newest === undefined || index - newest.index > entriesMax) return
      for (const { path, node } of sights)
        add(path, { action: { _tag: "read", node: node && stateOf(node) }, from: newest.sentMs, to: receivedMs, place })
    }
    for (const [index, entry] of entries.entries()) note(entry, { client, index })
  }
  for (const [session, { from, to, place, paths }] of endings)
    if (last?.sessions.has(session) !== true) for (const path of paths) add(path, { action: { _tag: "end", session }, from, to, place })
  for (const path of operations.keys()) {
    const prefix = withoutNumber(path)
    if (skipped.has(path) || (prefix !== path && unsureCreations.has(prefix))) operations.delete(path)
  }
  return operations
}
