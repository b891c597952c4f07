/** The model of a node for the search for an order: its existence, data, version and owner. */
import { type Model } from "./linearizability.ts"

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
