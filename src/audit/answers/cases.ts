/** The requests that the compared servers receive. */
import { zero } from "../../base/zxid.ts"
import type { Operation, Request } from "../../request/request.ts"
import { type Acl, openAcl } from "../../tree/acl.ts"

// Requests with relative paths, which different servers receive below different root nodes.

/** Requests that a session sends together, before it reads any reply. */
export type Step = { readonly session: number; readonly requests: readonly Request[] }

export const sessionCount = 3

/** The prefix of absolute paths. Paths without a prefix are relative to the root node of the run. */
export const asItIs = "!"
/** The prefix of paths below the quota node of the run's root node, for example `/zookeeper/quota/r1`. */
export const ofQuota = "%"

/** Converts the paths of a request to absolute ones. */
export const below = (root: string, request: Request): Request => {
  const moved = (text: string): string => {
    if (text.startsWith(asItIs)) return text.slice(asItIs.length)
    return text.startsWith(ofQuota) ? `/zookeeper/quota${root}${text.slice(ofQuota.length)}` : root + text
  }
  if (request._tag === "multi" || request._tag === "multiRead")
    return { ...request, operations: request.operations.map((part) => ({ ...part, path: moved(part.path) })) } as Request
  if (request._tag === "setWatches") {
    const { data: ofData, exist, child, persistent, persistentRecursive } = request
    return {
      ...request,
      data: ofData.map(moved),
      exist: exist.map(moved),
      child: child.map(moved),
      persistent: persistent.map(moved),
      persistentRecursive: persistentRecursive.map(moved),
    }
  }
  return "path" in request ? { ...request, path: moved(request.path) } : request
}

// Short series of requests that show one property of the protocol each. Simple ones come first, so the first difference is usually the cause of
// others.

/** A row of the table. */
export type Case = { readonly area: string; readonly name: string; readonly steps: readonly Step[] }

const encoder = new TextEncoder()
const encoded = (data: string | null): Uint8Array | null => (data === null ? null : encoder.encode(data))

type CreateOp = "create" | "create2" | "createContainer" | "createTTL"
type Creation = Extract<Operation, { readonly flags: number }>
const creation = (_tag: CreateOp, path: string, flags = 0, acl: readonly Acl[] | null = openAcl, data: string | null = "1"): Creation => ({
  _tag,
  path,
  data: encoded(data),
  acl,
  flags,
  ttl: _tag === "createTTL" ? 1_000_000n : -1n,
})
const create = (path: string, flags = 0, acl: readonly Acl[] | null = openAcl): Creation => creation("create", path, flags, acl)
const set = (path: string, data: string | null = "2", version = -1): Operation => ({ _tag: "setData", path, data: encoded(data), version })
const remove = (path: string, version = -1): Operation => ({ _tag: "delete", path, version })
const check = (path: string, version = -1): Operation => ({ _tag: "check", path, version })
const read = (_tag: "getData" | "exists" | "getChildren" | "getChildren2", path: string, watch = false): Request => ({ _tag, path, watch })
const about = (_tag: "getACL" | "getAllChildrenNumber" | "getEphemerals" | "sync", path: string): Request => ({ _tag, path })
const setAcl = (path: string, acl: readonly Acl[] | null, version = -1): Request => ({ _tag: "setACL", path, acl, version })
const login = (auth: string): Request => ({ _tag: "auth", scheme: "digest", auth: encoder.encode(auth) })
const close: Request = { _tag: "closeSession" }
const acl = (perms: number, scheme: string, id: string): readonly Acl[] => [{ perms, scheme, id }]
const multi = (...operations: readonly Operation[]): Request => ({ _tag: "multi", operations })
const setWatches = (watches: Partial<Extract<Request, { readonly _tag: "setWatches" }>>): Request => ({
  _tag: "setWatches",
  relativeZxid: zero,
  data: [],
  exist: [],
  child: [],
  persistent: [],
  persistentRecursive: [],
  ...watches,
})

/** The steps of the first session. Each request is sent after the reply to the one before. */
const one = (...requests: readonly (Request | Operation)[]): readonly Step[] =>
  requests.map((request) => ({ session: 0, requests: [request as Request] }))
const other = (request: Request | Operation): Step => ({ session: 1, requests: [request as Request] })

const quota = (limits: string): readonly Step[] =>
  one(
    creation("create", ofQuota, 0, openAcl, ""),
    creation("create", `${ofQuota}/zookeeper_limits`, 0, openAcl, limits),
    creation("create", `${ofQuota}/zookeeper_stats`, 0, openAcl, "count=0,bytes=0"),
  )

/**
 * The name of the only case that compares the replies to pings. All cases send pings, so otherwise an unusual zxid in these replies would hide
 * every other difference.
 */
export const pingName = "ping"

/** Rights: read 1, write 2, create 4, delete 8, admin 16. */
const hidden = acl(30, "world", "anyone")
const readOnly = acl(1, "world", "anyone")
const ofBob = acl(31, "digest", "bob:ikIaKsbtGweaHnb/jKn7OHqbunM=")

const areas: Readonly<Record<string, Readonly<Record<string, readonly Step[]>>>> = {
  operations: {
    [pingName]: one(create("/a")),
    create: one(create("/a"), read("getData", "/a")),
    getData: one(read("getData", "")),
    exists: one(read("exists", "")),
    getChildren: one(create("/a"), read("getChildren", "")),
    getChildren2: one(create("/a"), read("getChildren2", "")),
    setData: one(create("/a"), set("/a"), read("getData", "/a")),
    delete: one(create("/a"), remove("/a"), read("getChildren", "")),
    sync: one(about("sync", "")),
    getACL: one(about("getACL", "")),
    setACL: one(create("/a"), setAcl("/a", readOnly), about("getACL", "/a")),
    multi: one(multi(create("/a"), set("/a"), check("/a", 1), remove("/a"))),
    create2: one(creation("create2", "/a")),
    getAllChildrenNumber: one(create("/a"), create("/a/b"), about("getAllChildrenNumber", "")),
    getEphemerals: one(create("/e", 1), about("getEphemerals", "")),
    multiRead: one({
      _tag: "multiRead",
      operations: [
        { _tag: "getData", path: "", watch: false },
        { _tag: "getChildren", path: "", watch: false },
      ],
    }),
    whoAmI: one({ _tag: "whoAmI" }),
    "several requests at once": [
      { session: 0, requests: [create("/a"), read("getData", "/a"), set("/a") as Request, read("exists", "/a")] },
    ],
  },
  "kinds of nodes": {
    sequential: one(create("/s-", 2), create("/s-", 2), read("getChildren", "")),
    ephemeral: [...one(create("/e", 1), read("exists", "/e")), { session: 0, requests: [close] }, other(read("exists", "/e"))],
    "ephemeral sequential": one(create("/s-", 3), read("getChildren", "")),
    container: one(creation("createContainer", "/c", 4), read("exists", "/c")),
    "with a TTL": one(creation("createTTL", "/t", 5), read("exists", "/t")),
    "without data": one(creation("create", "/a", 0, openAcl, null), read("getData", "/a")),
  },
  errors: {
    "a missing node": one(read("getData", "/a"), read("exists", "/a"), read("getChildren", "/a"), set("/a"), remove("/a")),
    "an existing node": one(create("/a"), create("/a")),
    "a missing parent": one(create("/a/b")),
    "a parent with children": one(create("/a"), create("/a/b"), remove("/a")),
    "a child of an ephemeral node": one(create("/e", 1), create("/e/x")),
    "a wrong version": one(create("/a"), set("/a", "2", 7), remove("/a", 7), setAcl("/a", openAcl, 7)),
    "an invalid path": one(create("/a/"), create("//a"), create("/a/../b")),
    "an unknown flag": one(creation("create2", "/a", 7)),
    "a failing multi": one(multi(create("/a"), check("/none"), create("/b")), read("getChildren", "")),
  },
  stats: {
    "versions of data, children and ACL": one(
      create("/a"),
      set("/a"),
      create("/a/b"),
      remove("/a/b"),
      setAcl("/a", openAcl),
      read("exists", "/a"),
    ),
    "the length of data": one(create("/a"), set("/a", "x".repeat(300)), read("exists", "/a")),
  },
  "permissions (ACLs)": {
    "without read": one(create("/a", 0, hidden), read("getData", "/a"), read("getChildren", "/a"), set("/a")),
    "without write and create": one(create("/a", 0, readOnly), set("/a"), create("/a/b"), setAcl("/a", openAcl)),
    "the scheme digest": [
      ...one(login("bob:pw"), create("/a", 0, ofBob), read("getData", "/a")),
      other(read("getData", "/a")),
      other(login("bob:pw")),
      other(read("getData", "/a")),
    ],
    "the scheme auth": one(login("bob:pw"), create("/a", 0, acl(31, "auth", "")), about("getACL", "/a")),
    "the scheme ip": one(
      create("/a", 0, acl(31, "ip", "127.0.0.0/8")),
      read("getData", "/a"),
      create("/b", 0, acl(31, "ip", "10.0.0.1")),
      read("getData", "/b"),
    ),
    "invalid ACLs": one(create("/a", 0, []), create("/a", 0, acl(31, "unknown", "x")), create("/a", 0, acl(31, "auth", ""))),
  },
  watches: {
    "of data": [...one(create("/a"), read("getData", "/a", true)), other(set("/a")), other(set("/a"))],
    "of a missing node": [...one(read("exists", "/a", true)), other(create("/a")), other(remove("/a"))],
    "of children": [...one(read("getChildren", "", true)), other(create("/a")), other(create("/b"))],
    "of a deleted node": [...one(create("/a"), read("getData", "/a", true), read("getChildren", "/a", true)), other(remove("/a"))],
    "set again after a reconnection": one(create("/a"), setWatches({ data: ["/a"] }), set("/a")),
    persistent: [
      ...one(create("/a"), { _tag: "addWatch", path: "/a", mode: 0 }),
      other(set("/a")),
      other(create("/a/b")),
      other(set("/a")),
    ],
    recursive: [
      ...one(create("/a"), { _tag: "addWatch", path: "/a", mode: 1 }),
      other(create("/a/b")),
      other(set("/a/b")),
      other(remove("/a/b")),
    ],
    removed: [...one(create("/a"), read("getData", "/a", true), { _tag: "removeWatches", path: "/a", type: 2 }), other(set("/a"))],
  },
  quotas: {
    "counts and bytes": [
      ...quota("count=5,bytes=-1"),
      ...one(create("/a"), set("/a", "22"), remove("/a"), read("getData", `${ofQuota}/zookeeper_stats`)),
    ],
    "a soft limit": [...quota("count=1,bytes=-1"), ...one(create("/a"), create("/b"))],
  },
}

export const cases: readonly Case[] = Object.entries(areas).flatMap(([area, some]) =>
  Object.entries(some).map(([name, steps]) => ({ area, name, steps })),
)
