/**
 * Checks without zxids that the requests for each node have an order that explains their results. This also finds errors of servers whose
 * zxids are wrong in the same way for all clients.
 */
import { errorCode } from "../../../store/request/error-code.ts"
import type { Answered, Asked, Change, Entry, History, Node } from "../clients/history.ts"
import { type Known, withoutNumber } from "./evidence.ts"
import { defaultSteps, findOrder, type Model, type Operation, shrink } from "./linearizability.ts"
import { type Judgement, type Place, type Violation, violation } from "./violation.ts"

/** A sequential node, and the times of the request and the reply. */
type Numbered = { readonly number: number; readonly from: number; readonly to: number; readonly place: Place }

const isSequential = (change: Change): boolean => change._tag === "create" && change.isSequential

/** Finds numbers that are not higher than one that a client had received before the request. */
const numberProblems = (histories: readonly History[]): readonly Violation[] => {
  const byPrefix = new Map<string, Numbered[]>()
  for (const { client, entries } of histories)
    for (const [index, entry] of entries.entries()) {
      if (entry._tag !== "answered" || entry.asked._tag !== "change" || entry.err !== 0 || !entry.asked.changes.some(isSequential)) continue
      const prefixes = new Set(entry.asked.changes.filter(isSequential).map(({ path }) => path))
      for (const { path } of entry.sights) {
        const prefix = withoutNumber(path)
        if (prefix === path || !prefixes.has(prefix)) continue
        const some = byPrefix.get(prefix) ?? []
        byPrefix.set(prefix, some)
        some.push({ number: Number(path.slice(prefix.length)), from: entry.sentMs, to: entry.receivedMs, place: { client, index } })
      }
    }
  return Array.from(byPrefix, ([prefix, some]) => {
    /** The first reply among those with higher numbers. */
    let first: Numbered | undefined
    return some
      .toSorted((one, other) => other.number - one.number)
      .flatMap((one) => {
        const higher = first
        if (first === undefined || one.to < first.to) first = one
        if (higher === undefined || higher.to >= one.from) return []
        const what = `${one.place.client}: ${prefix}… got number ${one.number}, although ${higher.place.client} had received number ${higher.number} before the request`
        return [violation("SequenceNumbersUnique", what, higher.place, one.place)]
      })
  }).flat()
}

type OrderOptions = {
  /** Paths that need no search, because other checks have found contradictions. */
  readonly doubtful: ReadonlySet<string>
  /** The limit of all searches together: the number of operations that they may apply to a state. */
  readonly steps: number
}

/** Returns the errors, and the paths for which the search has reached its limit. */
export const checkOrder = (histories: readonly History[], known: Known, { doubtful, steps }: OrderOptions): Judgement => {
  const violations: Violation[] = [...numberProblems(histories)]
  const undecided: string[] = []
  let left = steps
  for (const [path, operations] of operationsByNode(histories, known)) {
    if (operations.length < 2 || doubtful.has(path)) continue
    const found = findOrder(nodeModel, operations, Math.min(left, defaultSteps))
    left -= found.steps
    if (found._tag === "undecided")
      undecided.push(`the search for an order of the ${operations.length} requests for ${path} was ended after ${found.steps} steps`)
    if (found._tag !== "contradictory") continue
    const places = shrink(nodeModel, operations, found.until).flatMap((index) => operations[index]?.place ?? [])
    const clients = [...new Set(places.map(({ client }) => client))].join(", ")
    const what = `${path}: no order of ${places.length} requests of ${clients} explains their results`
    violations.push(violation("LinearizableWrites", what, ...places))
  }
  return { violations, undecided }
}

// A node of ZooKeeper: its existence, data, version and owner.

/** The known parts of a node. */
export type NodeState = {
  /** Undefined if no client has read it. */
  readonly data: string | undefined
  readonly version: number
  /** The session that owns an ephemeral node, or an empty string. */
  readonly owner: string
}

/** A request for a node, with its result. */
export type NodeAction =
  | { readonly _tag: "create"; readonly data: string; readonly owner: string }
  /** `expected` is the version in the request. `node` is the result; undefined without a reply. */
  | { readonly _tag: "set"; readonly data: string; readonly expected: number | undefined; readonly node: NodeState | undefined }
  | { readonly _tag: "delete"; readonly expected: number | undefined; readonly isAnswered: boolean }
  | { readonly _tag: "read"; readonly node: NodeState | null }
  /** A refusal because the node exists, does not exist, or has another version than `expected`. */
  | { readonly _tag: "refused"; readonly because: "exists" | "missing" | "version"; readonly expected: number | undefined }
  /** The end of a session, which deletes its ephemeral nodes. */
  | { readonly _tag: "end"; readonly session: string }

/** The state of a path: a node, null if there is none, or undefined if it is unknown. */
type Path = { readonly node: NodeState | null | undefined }

const absent: Path = { node: null }

const agrees = (state: NodeState, seen: NodeState): boolean =>
  state.version === seen.version &&
  state.owner === seen.owner &&
  (state.data === undefined || seen.data === undefined || state.data === seen.data)

const read = (state: Path, seen: NodeState | null): Path | undefined => {
  const { node } = state
  if (node === undefined) return { node: seen }
  if (node === null || seen === null) return node === seen ? state : undefined
  if (!agrees(node, seen)) return undefined
  return node.data === undefined && seen.data !== undefined ? { node: seen } : state
}

const set = (state: Path, { data, expected, node: result }: Extract<NodeAction, { readonly _tag: "set" }>): Path | undefined => {
  const { node } = state
  if (result === undefined) {
    const isPossible = node && (expected === undefined || expected === node.version)
    return isPossible ? { node: { ...node, data, version: node.version + 1 } } : state
  }
  const before = result.version - 1
  if (node === null || (expected !== undefined && expected !== before)) return undefined
  return node === undefined || (node.version === before && node.owner === result.owner) ? { node: { ...result, data } } : undefined
}

const remove = (state: Path, { expected, isAnswered }: Extract<NodeAction, { readonly _tag: "delete" }>): Path | undefined => {
  const { node } = state
  const isPossible = node === undefined || (node !== null && (expected === undefined || expected === node.version))
  if (isPossible) return absent
  return isAnswered ? undefined : state
}

const refuse = (state: Path, { because, expected }: Extract<NodeAction, { readonly _tag: "refused" }>): Path | undefined => {
  const { node } = state
  if (because === "missing") return node === undefined ? absent : node === null ? state : undefined
  if (node === undefined) return state
  return node === null || (because === "version" && node.version === expected) ? undefined : state
}

/** A path that may have a node at the beginning. */
export const nodeModel: Model<Path, NodeAction> = {
  initial: { node: undefined },
  apply: (state, action) => {
    switch (action._tag) {
      case "create":
        return state.node ? undefined : { node: { data: action.data, version: 0, owner: action.owner } }
      case "set":
        return set(state, action)
      case "delete":
        return remove(state, action)
      case "read":
        return read(state, action.node)
      case "refused":
        return refuse(state, action)
      case "end":
        return state.node?.owner === action.session ? absent : state
    }
  },
  isRead: ({ _tag }) => _tag === "read" || _tag === "refused",
  keyOf: ({ node }) => (node ? `${node.version} ${node.owner} ${node.data ?? "?"}` : node === null ? "-" : ""),
  effectOf: (action) => JSON.stringify(action),
}

// Divides the histories of clients into the operations on each node, for the search for an order.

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
const operationsByNode = (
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
