/**
 * Remembers the nodes that a client has seen with a restricted list. The parent's list decides who may delete an empty node, so without this
 * record a stranger could make a recipe create its node again, with the list of an open parent.
 */
import type { Acl } from "../store/tree/acl.ts"

/** `acl` is the list that the node's children inherit; undefined if the client cannot copy it. */
export type ClosedNode = { readonly czxid: bigint; readonly worldPerms: number; readonly acl: readonly Acl[] | undefined }

/** All paths include the chroot. */
export type ClosedNodes = {
  /** The record of a node, if it gives everybody less than these permissions. */
  readonly stricterThan: (path: string, worldPerms: number) => ClosedNode | undefined
  readonly remember: (path: string, node: ClosedNode) => void
  /** Forgets a node that was opened or deleted on purpose, and the nodes below it. */
  readonly forget: (path: string) => void
}

/** Above this number, the node that was not seen for the longest time is forgotten. */
const nodesMax = 10_000

export const closedNodesOf = (): ClosedNodes => {
  const nodes = new Map<string, ClosedNode>()
  return {
    stricterThan: (path, worldPerms) => {
      const node = nodes.get(path)
      return node !== undefined && (worldPerms & ~node.worldPerms) !== 0 ? node : undefined
    },
    remember: (path, node) => {
      nodes.delete(path)
      const [oldest = ""] = nodes.set(path, node).keys()
      if (nodes.size > nodesMax) nodes.delete(oldest)
    },
    forget: (path) => {
      if (!nodes.delete(path)) return
      const prefix = path === "/" ? path : `${path}/`
      for (const other of nodes.keys()) if (other.startsWith(prefix)) nodes.delete(other)
    },
  }
}
