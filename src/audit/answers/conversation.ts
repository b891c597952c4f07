/** Conversations: the steps of several clients. */
import type { Request } from "../../request/request.ts"

/** The steps that are no single request, with their descriptions. */
export const actions = {
  disconnect: "closes its connection, but not its session",
  resume: "connects again with the id and the password of its session",
  move: "connects to the next server with its session, and then writes on its former connection",
  "wrong-password": "connects again with the id of its session and another password",
  ahead: "asks for a session with a zxid that the server does not have yet",
  "short-timeout": "asks for a session with a timeout of 1 ms",
  "long-timeout": "asks for a session with a timeout of 24 days",
  "old-handshake": "asks for a session without the field readOnly",
  pause: "waits 20 ms",
  expire: "sends nothing for longer than its session timeout",
  "only-pings": "sends only pings for twice its session timeout",
  "only-reads": "sends only reads for twice its session timeout",
  quota: "sets a quota of 2 nodes for /",
} as const

export type Action = keyof typeof actions

/**
 * A step of a client. The client gets a session at its first step, and again after its session has ended. A pipelined request is sent together
 * with the preceding request of the same client. Paths are relative to a new node, the root of the conversation.
 */
export type Step =
  | { readonly client: number; readonly request: Request; readonly isPipelined?: boolean }
  | { readonly client: number; readonly action: Action }

export type Conversation = readonly Step[]

export const clientCount = 3

/** The prefix of paths that are sent without the root. */
export const asItIs = "!"
/** The prefix of paths below the quota node of the root, for example `/zookeeper/quota/r1`. */
export const ofQuota = "%"

/** The credentials for the scheme `digest` that conversations use, and their ids in access control lists. */
export const users = {
  bob: { auth: "bob:pw", id: "bob:ikIaKsbtGweaHnb/jKn7OHqbunM=" },
  eve: { auth: "eve:pw", id: "eve:tPVS62yQF/M0lNvU6mzotOuRJxo=" },
  impostor: { auth: "bob:wrong", id: "bob:7e5oQdf4IqOAJ9OLk9OTl5I4cwM=" },
} as const

/** True if the step lasts as long as a session timeout, or longer. */
export const isSlow = (step: Step): boolean =>
  "action" in step && (step.action === "expire" || step.action === "only-pings" || step.action === "only-reads")

/**
 * True if a step is sent before the reply to the preceding one. Servers need not answer after `closeSession`, and Apache ZooKeeper uses the
 * former list until a `setACL` is applied, so these requests end a pipeline. `auth` can only begin one: it may overtake earlier requests,
 * but later ones must have its identity.
 */
export const isInPipeline = (step: Step | undefined, before: Step | undefined): boolean =>
  step !== undefined &&
  before !== undefined &&
  "request" in step &&
  "request" in before &&
  step.isPipelined === true &&
  step.client === before.client &&
  !["auth", "ping"].includes(step.request._tag) &&
  !["ping", "closeSession", "setACL"].includes(before.request._tag)

/** Converts a path of a conversation to that on a server. */
export const pathBelow = (root: string, path: string): string => {
  if (path.startsWith(asItIs)) return path.slice(asItIs.length)
  return path.startsWith(ofQuota) ? `/zookeeper/quota${root}${path.slice(ofQuota.length)}` : root + path
}

/** Converts all paths of a request. */
export const withPaths = (request: Request, convert: (path: string) => string): Request => {
  if (request._tag === "multi" || request._tag === "multiRead")
    return { ...request, operations: request.operations.map((part) => ({ ...part, path: convert(part.path) })) } as Request
  if (request._tag !== "setWatches") return "path" in request ? { ...request, path: convert(request.path) } : request
  const lists = ["data", "exist", "child", "persistent", "persistentRecursive"] as const
  return { ...request, ...Object.fromEntries(lists.map((list) => [list, request[list].map(convert)])) }
}
