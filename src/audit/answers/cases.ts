/** The named cases: short conversations that show one statement about the protocol each. Simple ones come first. */
import type { Operation, Request } from "../../request/request.ts"
import { type Acl, openAcl } from "../../store/tree/acl.ts"
import type { Guarantee } from "../live/judging/violation.ts"
import { digestLogin } from "./connection.ts"
import { type Action, asItIs, type Conversation, ofQuota, type Step, users } from "./conversation.ts"
import {
  check,
  close,
  create,
  entry,
  everyAddress,
  exists,
  get,
  getAcl,
  list,
  longTtl,
  mode,
  multi,
  multiRead,
  noAddress,
  ofUser,
  remove,
  set,
  setAcl,
  setWatches,
} from "./requests.ts"

/** The areas by their ids, with their names in the table. */
export const areas = {
  stats: "stats",
  operations: "operations",
  nodes: "kinds of nodes",
  errors: "errors",
  multi: "multi",
  permissions: "permissions (ACLs)",
  watches: "watches",
  sessions: "sessions",
  expiry: "expiry",
  quotas: "quotas",
} as const

export type Area = keyof typeof areas

export const allAreas = Object.keys(areas) as readonly Area[]

type Details = {
  /** The only field that the case compares, besides the results. If it differs, no other conversation compares it. */
  readonly field?: string
  /** The feature that the case introduces. If a server refuses it, it is missing, and no other conversation uses it. */
  readonly introduces?: string
  /** The guarantees of `audit live` that a server with a difference in this case can violate. */
  readonly guarantees?: readonly Guarantee[]
}

/** A row of the table. Its id never changes, because files of accepted differences contain it. */
export type Case = Details & { readonly id: string; readonly area: Area; readonly name: string; readonly conversation: Conversation }

/** A step of client 0, or given steps. */
type Part = Request | Operation | Action | Conversation

const stepsOf = (client: number, parts: readonly Part[]): Conversation =>
  parts.flatMap((part): Conversation => {
    if (typeof part === "string") return [{ client, action: part }]
    return "_tag" in part ? [{ client, request: part as Request }] : part
  })

/** The steps of client 1. */
const other = (...parts: readonly Part[]): Conversation => stepsOf(1, parts)
const pipeline = (...requests: readonly Request[]): Conversation =>
  requests.map((request, index): Step => ({ client: 0, request, isPipelined: index > 0 }))

type Row = readonly [id: string, name: string, parts: readonly Part[], details?: Details]

const ephemeral = (path: string) => create(path, { flags: mode.ephemeral })
const sequential = (path: string) => create(path, { flags: mode.sequential })
const container = (path: string) => create(path, { _tag: "createContainer", flags: mode.container })
const timed = (path: string, flags: number = mode.ttl, ttl = longTtl) => create(path, { _tag: "createTTL", flags, ttl })
const guarded = (path: string, ...acl: readonly Acl[]) => create(path, { acl })
const about = (_tag: "sync" | "getEphemerals" | "getAllChildrenNumber", path: string): Request => ({ _tag, path })
const persistent = (path: string): Request => ({ _tag: "addWatch", path, mode: 0 })
const recursive = (path: string): Request => ({ _tag: "addWatch", path, mode: 1 })
const watchType = { child: 1, data: 2, any: 3, persistent: 4 } as const
const unwatch = (path: string, type: number): Request => ({ _tag: "removeWatches", path, type })
const [a, b] = [create("/a"), create("/a/b")]
const [bob, eve] = [digestLogin(users.bob.auth), digestLogin(users.eve.auth)]

/** Changes of a node and of its children, with a stat after each kind. */
const life = [a, b, exists("/a"), set("/a/b"), exists("/a"), set("/a", "22"), remove("/a/b"), exists("/a")]
const stat = (name: string, parts: readonly Part[], ...guarantees: readonly Guarantee[]): Row => [
  name,
  name,
  parts,
  { field: `stat.${name}`, guarantees },
]
const operation = (name: string, ...parts: readonly Part[]): Row => [name, name, parts, { introduces: name }]
const lost: Details = { guarantees: ["WatchesNotLost", "WatchBeforeState"] }
const repeated: Details = { guarantees: ["WatchesNotRepeated"] }
const exact: Details = { guarantees: ["StatsAreExact"] }

const rows: Readonly<Record<Area, readonly Row[]>> = {
  stats: [
    ["zxid", "zxids of replies", [a, exists("/a"), other(set("/a")), get("/a"), remove("/a"), list("")], { field: "zxid" }],
    stat("czxid", life),
    stat("mzxid", life),
    stat("pzxid", [...life, create("/c"), exists("/c")], "StatsAreExact"),
    stat("ctime", [a, exists("/a"), "pause", set("/a")], "StatsAreExact"),
    stat("mtime", [a, exists("/a"), "pause", b, exists("/a"), set("/a")], "StatsAreExact"),
    stat("version", [...life, set("/a", "22")], "VersionsCount"),
    stat("cversion", life, "StatsAreExact"),
    stat("aversion", [a, set("/a"), setAcl("/a", openAcl), exists("/a")]),
    stat("ephemeralOwner", [a, exists("/a"), ephemeral("/e"), other(exists("/e"))], "EphemeralsEndWithSession"),
    stat("dataLength", [...life, set("/a", "x".repeat(300)), set("/a", "")], "StatsAreExact"),
    stat("numChildren", life, "StatsAreExact"),
    ["versions", "versions of data, children and ACL", [a, set("/a"), b, remove("/a/b"), setAcl("/a", openAcl), exists("/a")]],
    ["new-node", "a node that is created again", [a, set("/a"), b, remove("/a/b"), remove("/a"), a, exists("/a")], exact],
    ["getChildren2", "in getChildren2", [a, b, set("/a"), { _tag: "getChildren2", path: "/a", watch: false }], exact],
    ["create2", "in create2", [create("/e", { _tag: "create2", flags: mode.ephemeral })]],
    ["getACL", "in getACL", [a, set("/a"), getAcl("/a")]],
    ["multiRead", "in multiRead", [a, set("/a"), multiRead(get("/a"))]],
    ["container", "of a container", [container("/c"), exists("/c")]],
    ["ttl", "of a node with a TTL", [timed("/t"), exists("/t")]],
    ["refused", "after refused writes", [a, b, b, set("/a", "2", 7), remove("/a/c"), exists("/a")], exact],
  ],
  operations: [
    operation("ping", { _tag: "ping" }),
    operation("create", a),
    operation("getData", a, get("/a")),
    operation("exists", exists("")),
    operation("getChildren", list(""), a, b, create("/c"), list("")),
    operation("getChildren2", a, { _tag: "getChildren2", path: "", watch: false }),
    operation("setData", a, set("/a", "long"), set("/a"), get("/a")),
    operation("delete", a, remove("/a"), list("")),
    operation("sync", about("sync", ""), about("sync", "/none")),
    operation("getACL", a, getAcl("/a")),
    operation("setACL", a, setAcl("/a", [entry("r")]), getAcl("/a")),
    operation("multi", multi(a, set("/a"), check("/a", 1), remove("/a"))),
    operation("create2", create("/a", { _tag: "create2" })),
    operation("getAllChildrenNumber", a, b, create("/a/b/c"), about("getAllChildrenNumber", "/a")),
    operation("getEphemerals", a, ephemeral("/a/e"), ephemeral("/e"), other(ephemeral("/a/f")), about("getEphemerals", "/a")),
    operation("multiRead", a, multiRead(get("/a"), list(""))),
    operation("auth", bob),
    operation("whoAmI", { _tag: "whoAmI" }, bob, { _tag: "whoAmI" }),
    ["conditions", "writes with a version", [a, set("/a", "2", 0), set("/a", "3", 1), setAcl("/a", openAcl, 0), remove("/a", 2)]],
    ["pipeline", "several requests at once", [pipeline(a, get("/a"), set("/a"), exists("/a"), remove("/a"), exists("/a"))]],
    ["pipeline-of-writes", "writes that depend on each other", [pipeline(a, b, set("/a/b", "2", 0), remove("/a/b", 1), remove("/a"), a)]],
  ],
  nodes: [
    ["sequential", "sequential", [sequential("/s-"), sequential("/t-"), list("")], { introduces: "sequential" }],
    ["counter", "the counter of a parent", [a, sequential("/a/"), b, set("/a/b"), remove("/a/b"), sequential("/a/s-"), sequential("/s-")]],
    ["ephemeral", "ephemeral", [ephemeral("/e"), other(set("/e")), close, other(exists("/e"))], { introduces: "ephemeral" }],
    [
      "ephemeral-sequential",
      "ephemeral sequential",
      [create("/s-", { flags: mode.ephemeralSequential }), list(""), close, other(list(""))],
    ],
    ["container", "container", [container("/c"), create("/c/a"), exists("/c")], { introduces: "createContainer" }],
    ["ttl", "with a TTL", [timed("/t"), create("/t/a"), exists("/t"), timed("/s-", mode.ttlSequential)], { introduces: "createTTL" }],
    ["null-data", "without data", [create("/a", { data: null }), get("/a"), set("/a", ""), get("/a"), set("/a", null), get("/a")]],
    ["binary-data", "binary data", [create("/a", { data: "\u0000\u00ff\u0080\n" }), get("/a")]],
    ["large-data", "a million bytes", [create("/a", { data: "0123456789".repeat(100_000) }), get("/a")]],
    ["names", "unusual names", [create("/.a"), create("/..."), create("/a b"), create("/\u00e4\u4e2d"), create("/zookeeper"), list("")]],
    ["reserved", "/zookeeper", [exists(`${asItIs}/zookeeper`)], { field: "result" }],
  ],
  errors: [
    ["no-node", "a missing node", [get("/a"), exists("/a"), list("/a"), set("/a"), remove("/a"), getAcl("/a"), setAcl("/a", openAcl)]],
    ["node-exists", "an existing node", [a, create("/a", { data: "2" }), get("/a")]],
    ["no-parent", "a missing parent", [b]],
    ["not-empty", "a parent with children", [a, b, remove("/a")]],
    ["ephemeral-parent", "a child of an ephemeral node", [ephemeral("/e"), create("/e/x")]],
    ["bad-version", "a wrong version", [a, set("/a", "2", 7), set("/a"), remove("/a", 0), get("/a")], { guarantees: ["ConditionsHold"] }],
    ["bad-acl-version", "a wrong version of the ACL", [a, set("/a"), setAcl("/a", openAcl, 1), setAcl("/a", openAcl, 0)]],
    [
      "invalid-path",
      "an invalid path",
      [a, create("/a/"), create("/a/."), create("/a/.."), create(`${asItIs}a`), create("//a"), create("/a/../b")],
    ],
    ["invalid-character", "an invalid character", ["\u0000", "\u0001", "\u0080", "\uf000", "\ufff5"].map((one) => create(`/a${one}`))],
    [
      "invalid-range",
      "the limits of invalid characters",
      ["\u001f", "\u007f", "\u009f", "\uf8ff", "\ufff0"].map((one) => create(`/a${one}`)),
    ],
    ["unknown-flag", "an unknown flag", [create("/a", { flags: 7 })]],
    ["invalid-ttl", "an invalid TTL", [timed("/t", mode.ttl, 0n), timed("/t", mode.ttl, 2n ** 40n)]],
    ["failed-multi", "a failing multi", [multi(a, check("/none"), create("/b")), list("")], { guarantees: ["MultiIsAtomic"] }],
  ],
  multi: [
    ["one-zxid", "one zxid", [multi(a, b, set("/a")), exists("/a"), exists("/a/b")], { guarantees: ["MultiIsAtomic"] }],
    ["stats", "the stat of each part", [a, multi(set("/a"), b, set("/a", "333"), remove("/a/b")), exists("/a")], exact],
    ["check", "check", [a, multi(check("/a", 0), set("/a")), multi(check("/a", 0), set("/a")), multi(check("/a")), get("/a")]],
    ["rollback", "no trace of a failure", [a, multi(set("/a"), sequential("/a/s-"), a), exists("/a"), sequential("/a/s-")]],
    ["sequential", "sequential nodes", [multi(sequential("/s-"), sequential("/s-"))]],
    ["ephemeral", "ephemeral nodes", [multi(ephemeral("/e"), ephemeral("/f"), remove("/f")), other(create("/f")), close, other(list(""))]],
    ["replace", "a node that is replaced", [a, set("/a"), multi(remove("/a"), a), get("/a")]],
    ["empty", "no operations", [multi()]],
    ["create2", "create2", [multi(create("/a", { _tag: "create2" }))]],
    ["read-errors", "errors in multiRead", [a, multiRead(get("/none"), get("/a"), list("/none"), list(""))]],
    ["read-permissions", "permissions in multiRead", [guarded("/a", entry("wcda")), multiRead(get("/a"), list("/a"), list(""))]],
  ],
  permissions: [
    ["read", "without read", [guarded("/a", entry("wcda")), get("/a"), list("/a"), set("/a"), b]],
    ["write", "without write", [guarded("/a", entry("rcda")), set("/a"), get("/a"), b]],
    ["create", "without create", [guarded("/a", entry("rwda")), b, set("/a")]],
    ["delete", "without delete", [guarded("/a", entry("rwca")), b, remove("/a/b"), guarded("/c", entry("r")), remove("/c")]],
    ["admin", "without admin", [guarded("/a", entry("rw")), setAcl("/a", openAcl), getAcl("/a")]],
    ["exists", "exists without read", [guarded("/a", entry("wcda")), exists("/a")]],
    ["get-acl", "getACL without read and admin", [guarded("/a", entry("w")), getAcl("/a"), guarded("/b", entry("a")), getAcl("/b")]],
    ["not-inherited", "no inheritance", [guarded("/a", entry("ca")), b, get("/a/b"), getAcl("/a/b")]],
    ["replaced", "a new list", [a, setAcl("/a", [entry("ra")]), set("/a"), setAcl("/a", openAcl), set("/a")]],
    ["digest", "the scheme digest", [bob, guarded("/a", ofUser("bob")), get("/a"), other(get("/a"), bob, get("/a"))]],
    ["wrong-password", "a wrong password", [guarded("/a", ofUser("bob")), digestLogin(users.impostor.auth), get("/a")]],
    ["auth", "the scheme auth", [bob, guarded("/a", entry("rwa", "auth", "")), getAcl("/a"), other(get("/a"))]],
    ["ip", "the scheme ip", [guarded("/a", noAddress), get("/a")]],
    [
      "ip-range",
      "ranges of addresses",
      [guarded("/a", everyAddress), get("/a"), guarded("/b", entry("r", "ip", "255.255.0.0/16")), get("/b")],
    ],
    [
      "entries",
      "several entries",
      [guarded("/a", entry("r"), ofUser("eve", "a"), ofUser("bob", "w")), get("/a"), set("/a"), bob, set("/a"), b],
    ],
    ["all-entries", "all entries are kept", [bob, guarded("/a", ofUser("bob"), ofUser("eve", "r"), entry("r")), getAcl("/a")]],
    ["duplicates", "equal entries", [guarded("/a", entry("ra"), entry("ra")), getAcl("/a")]],
    ["logins", "several logins", [bob, eve, guarded("/a", ofUser("bob")), get("/a"), guarded("/b", entry("ra", "auth", "")), getAcl("/b")]],
    [
      "login-in-pipeline",
      "a login counts for the requests that directly follow it",
      [guarded("/a", ofUser("bob")), guarded("/b", ofUser("eve")), pipeline(bob, get("/a")), pipeline(eve, set("/b"))],
    ],
    ["login-ends", "a login ends with its connection", [bob, guarded("/a", ofUser("bob")), "resume", get("/a"), bob, get("/a")]],
    ["hidden-hash", "hashes need admin", [guarded("/a", entry("r"), ofUser("bob")), getAcl("/a")]],
    ["in-multi", "in a multi", [guarded("/a", entry("ra")), multi(set("/a")), multi(b), multi(guarded("/c", entry("ra")), set("/c"))]],
    ["invalid", "invalid ACLs", [guarded("/a"), guarded("/a", entry("r", "unknown", "x")), guarded("/a", entry("r", "digest", "bob"))]],
    ["auth-without-login", "the scheme auth without a login", [guarded("/a", entry("rwcda", "auth", ""))]],
    ["unknown-scheme", "a login with an unknown scheme", [{ _tag: "auth", scheme: "unknown", auth: new Uint8Array(1) }]],
  ],
  watches: [
    ["data", "of data", [a, get("/a", true), other(set("/a"))], lost],
    ["event-zxid", "the zxid of an event", [a, get("/a", true), other(set("/a"))], { field: "event.zxid" }],
    ["once", "only once", [a, get("/a", true), exists("/a", true), other(set("/a"), set("/a"))], repeated],
    ["exists", "of a missing node", [exists("/a", true), other(a), exists("/a", true), other(remove("/a"))], lost],
    ["children", "of children", [list("", true), other(a, create("/c")), list("", true), other(remove("/a"))], lost],
    ["deleted", "of a deleted node", [a, get("/a", true), list("/a", true), other(list("/a", true)), remove("/a")], lost],
    [
      "kinds",
      "only of their kind",
      [a, get("/a", true), other(list("/a", true)), b, other(list("/a", true)), set("/a/b"), set("/a")],
      repeated,
    ],
    ["failed-read", "not by a failed read", [get("/a", true), list("/a", true), other(a, b)], repeated],
    [
      "failed-write",
      "not for a failed write",
      [a, get("/a", true), list("", true), other(set("/a", "2", 7), a, setAcl("/a", openAcl))],
      repeated,
    ],
    ["same-data", "for equal data", [a, get("/a", true), other(set("/a", "1"))], lost],
    ["clients", "of several clients", [a, get("/a", true), other(get("/a", true)), set("/a")], lost],
    ["before-read", "before the new data", [a, pipeline(get("/a", true), set("/a"), get("/a"))], lost],
    [
      "order",
      "in the order of the changes",
      [a, b, other(get("/a", true), get("/a/b", true)), pipeline(set("/a/b"), set("/a"))],
      { guarantees: ["WatchesInOrder"] },
    ],
    ["multi", "for a multi", [a, get("/a", true), list("/a", true), exists("/a/b", true), other(multi(set("/a"), b))], lost],
    ["failed-multi", "not for a failed multi", [a, get("/a", true), other(multi(set("/a"), check("/none")), set("/a"))], repeated],
    ["session-end", "for the end of a session", [other(ephemeral("/e")), exists("/e", true), list("", true), other(close)], lost],
    [
      "restored",
      "set again after a reconnection",
      [a, "disconnect", setWatches({ data: ["/a"] }), other(set("/a"))],
      { ...lost, introduces: "setWatches" },
    ],
    [
      "restored-children",
      "of children after a reconnection",
      [a, "disconnect", setWatches({ child: ["/a"], exist: ["/c"] }), other(b, create("/c"))],
      lost,
    ],
    [
      "missed-data",
      "for a missed change",
      [a, "disconnect", other(set("/a")), setWatches({ data: ["/a"], child: ["/a"] }), other(set("/a"))],
      lost,
    ],
    [
      "missed-child",
      "for a missed creation",
      [a, "disconnect", other(b), setWatches({ data: ["/a"], child: ["/a"], exist: ["/a/b"] })],
      lost,
    ],
    [
      "missed-deletion",
      "for a missed deletion",
      [a, b, "disconnect", other(remove("/a/b")), setWatches({ data: ["/a/b"], child: ["/a"] })],
      lost,
    ],
    ["connection", "end with their connection", [a, get("/a", true), "resume", other(set("/a"))], repeated],
    [
      "persistent",
      "persistent",
      [persistent("/a"), other(a, set("/a"), b, set("/a/b"), remove("/a/b"), remove("/a"), a)],
      { ...lost, introduces: "addWatch" },
    ],
    [
      "recursive",
      "recursive",
      [a, recursive("/a"), other(b, create("/a/b/c"), set("/a/b/c"), remove("/a/b/c"), create("/ab"), set("/a"))],
      lost,
    ],
    [
      "restored-persistent",
      "persistent after a reconnection",
      [a, "disconnect", setWatches({ persistent: ["/a"] }), other(set("/a"), b)],
      { ...lost, introduces: "setWatches2" },
    ],
    [
      "restored-recursive",
      "recursive after a reconnection",
      [a, "disconnect", setWatches({ persistentRecursive: ["/a"] }), other(b, set("/a/b"))],
      lost,
    ],
    ["modes", "of several modes at one node", [a, recursive("/a"), list("/a", true), get("/a", true), other(set("/a"), b, set("/a"))]],
    [
      "removed",
      "removed",
      [a, get("/a", true), unwatch("/a", watchType.data), other(set("/a")), unwatch("/a", watchType.data)],
      { introduces: "removeWatches" },
    ],
    ["removed-kind", "removed by kind", [a, get("/a", true), list("/a", true), unwatch("/a", watchType.child), other(b, set("/a"))]],
    ["removed-persistent", "persistent and removed", [a, persistent("/a"), unwatch("/a", watchType.any), other(set("/a"), b)]],
    ["removed-mode", "removed by mode", [a, get("/a", true), persistent("/a"), unwatch("/a", watchType.persistent), other(b, set("/a"))]],
    [
      "checked",
      "checked",
      [a, get("/a", true), { _tag: "checkWatches", path: "/a", type: watchType.data }, other(set("/a"))],
      { introduces: "checkWatches" },
    ],
    ["permission", "not without read", [guarded("/a", ofUser("bob")), persistent("/a"), other(bob, set("/a"))]],
  ],
  sessions: [
    [
      "resume",
      "continue after a reconnection",
      [ephemeral("/e"), "disconnect", other(exists("/e")), "resume", exists("/e")],
      { guarantees: ["SessionContinues"] },
    ],
    ["move", "move", [ephemeral("/e"), "move", set("/e"), close, other(exists("/e"))], { guarantees: ["SessionContinues"] }],
    ["closed", "stay closed", [close, "resume"], { guarantees: ["SessionContinues"] }],
    ["password", "need their password", [ephemeral("/e"), "wrong-password", other(exists("/e"))]],
    ["ahead", "not with a newer zxid", ["ahead"], { guarantees: ["ZxidsNeverDecrease"] }],
    ["timeout", "limits of the timeout", ["short-timeout", "long-timeout"]],
    ["old-client", "of old clients", ["old-handshake"]],
    [
      "own-nodes",
      "end only their own nodes",
      [ephemeral("/e"), other(remove("/e"), ephemeral("/e"), ephemeral("/f")), a, close, other(list(""))],
      { guarantees: ["EphemeralsEndWithSession"] },
    ],
    ["parent-stat", "change the parent at their end", [a, ephemeral("/a/e"), ephemeral("/a/f"), close, other(exists("/a"))], exact],
    ["pipeline", "end after their requests", [pipeline(a, ephemeral("/e"), close), other(list(""))]],
  ],
  expiry: [
    [
      "silent",
      "of a silent client",
      [ephemeral("/e"), other(exists("/e", true)), "expire", other(exists("")), "resume"],
      { guarantees: ["SessionsEndInTime", "EphemeralsEndWithSession"] },
    ],
    ["pings", "not with pings", [ephemeral("/e"), "only-pings", exists("/e")], { guarantees: ["SessionsEndInTime"] }],
    ["reads", "not with reads", [other(ephemeral("/e"), "only-reads", exists("/e"))], { guarantees: ["SessionsEndInTime"] }],
  ],
  quotas: [
    [
      "usage",
      "counts and bytes",
      ["quota", a, set("/a", "22"), get(`${ofQuota}/zookeeper_stats`), remove("/a"), get(`${ofQuota}/zookeeper_stats`)],
    ],
    ["soft-limit", "a soft limit", ["quota", a, create("/b"), create("/c")]],
  ],
}

export const cases: readonly Case[] = allAreas.flatMap((area) =>
  rows[area].map(([id, name, parts, details]) => ({ id: `${area}/${id}`, area, name, conversation: stepsOf(0, parts), ...details })),
)
