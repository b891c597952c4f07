/** The error code of each invalid request. If a request has several errors, the first check of Apache's PrepRequestProcessor decides. */
import { describe, expect, it } from "vitest"
import { type SubmittedRequest, preparationOf } from "../../../src/request/prepare/prepare.ts"
import { errorCode, type ErrorName } from "../../../src/request/error-code.ts"
import { openAcl } from "../../../src/store/tree/acl.ts"
import { applyBytes } from "../../../src/store/tree/apply.ts"
import { childrenOf } from "../../../src/store/tree/content.ts"
import { encodeTxn } from "../../../src/store/tree/txn-codec.ts"
import { creating, entry, leaderWith, session } from "./leader.ts"
import { bob, settings } from "./requests.ts"

/** All permissions for bob, and read permission for everybody. */
const guarded = [entry(31, "digest", bob.id), entry(1, "world", "anyone")]

const nodes = [
  creating("/open"),
  creating("/open/child"),
  creating("/guarded", { acl: guarded }),
  creating("/mine", { flags: 1 }),
  creating("/container", { _tag: "createContainer", flags: 4 }),
  creating("/full", { _tag: "createContainer", flags: 4 }),
  creating("/full/child"),
]

/** The error code of a request. The existing nodes are applied or still outstanding. */
const outcomeOf = (request: SubmittedRequest["request"], isApplied: boolean, extendedTypesEnabled = true): string => {
  const leader = leaderWith({ extendedTypesEnabled })
  for (const node of nodes) expect(leader.ask(node)._tag).toBe(node._tag)
  if (isApplied) leader.apply()
  const txn = leader.ask(request)
  if (txn._tag !== "error") return txn._tag
  return Object.entries(errorCode).find(([, code]) => code === txn.err)?.[0] ?? String(txn.err)
}

const remove = (path: string, version = -1): SubmittedRequest["request"] => ({ _tag: "delete", path, version })
const removal = (path: string, counter: number): SubmittedRequest["request"] => ({
  _tag: "deleteContainer",
  path,
  mzxid: { epoch: 1, counter },
})
const setData = (path: string, version = -1): SubmittedRequest["request"] => ({ _tag: "setData", path, data: null, version })
const setAcl = (path: string, acl = openAcl, version = -1): SubmittedRequest["request"] => ({ _tag: "setACL", path, acl, version })
const timed = (path: string, flags: number, ttl: bigint): SubmittedRequest["request"] => creating(path, { _tag: "createTTL", flags, ttl })

const refusals: readonly (readonly [string, SubmittedRequest["request"], ErrorName])[] = [
  ["unknown flags of create", creating("/nope/x", { flags: 7 }), "badArguments"],
  ["negative flags of create", creating("/x", { flags: -1 }), "badArguments"],
  ["create with the flags of a TTL node", creating("/x", { flags: 5 }), "badArguments"],
  ["createTTL with the flags of a persistent node, which crashes Apache 3.8.0", timed("/x", 0, -1n), "badArguments"],
  ["a time to live of 0", timed("/x", 5, 0n), "badArguments"],
  ["a time to live of 2^40 ms", timed("/x", 5, 2n ** 40n), "badArguments"],
  ["a path without a slash", creating("x", { acl: null }), "badArguments"],
  ["a path with NUL", creating("/\0", { acl: null }), "badArguments"],
  ["a missing access control list, checked before the parent", creating("/nope/x", { acl: null }), "invalidACL"],
  ["an empty access control list", creating("/x", { acl: [] }), "invalidACL"],
  ["a missing parent", creating("/nope/x"), "noNode"],
  ["a missing parent because of two slashes", creating("/open//x"), "noNode"],
  ["create without CREATE permission, checked before the node", creating("/guarded/."), "noAuth"],
  ["a path with the name .", creating("/open/."), "badArguments"],
  ["a path with a control character", creating("/open/\u0085"), "badArguments"],
  ["an existing node", creating("/open/child"), "nodeExists"],
  ["a creation of the root", creating("/"), "nodeExists"],
  ["quota limits without a path, which crash Apache's servers", creating("/zookeeper/quota/zookeeper_limits"), "badArguments"],
  ["a deletion of quota limits without a path", remove("/zookeeper/zookeeper_limits"), "badArguments"],
  ["a child of an ephemeral node", creating("/mine/x"), "noChildrenForEphemerals"],
  ["the deletion of the root", remove("/"), "badArguments"],
  ["the deletion of the configuration", remove("/zookeeper/config"), "badArguments"],
  ["a deletion below a missing parent", remove("/nope/x"), "noNode"],
  ["a deletion without DELETE permission at the parent, checked before the node", remove("/guarded/x"), "noAuth"],
  ["a deletion of a missing node", remove("/nope"), "noNode"],
  ["a deletion with another version, checked before the children", remove("/open", 3), "badVersion"],
  ["a deletion of a node with children", remove("/open", 0), "notEmpty"],
  ["setData with an invalid path", setData("/open/"), "badArguments"],
  ["setData of a missing node", setData("/nope"), "noNode"],
  ["setData without WRITE permission, checked before the version", setData("/guarded", 3), "noAuth"],
  ["setData with another version", setData("/open", 1), "badVersion"],
  ["setACL with an invalid list, checked before the node", setAcl("/nope", []), "invalidACL"],
  ["setACL of a missing node", setAcl("/nope"), "noNode"],
  ["setACL without ADMIN permission", setAcl("/guarded", openAcl, 3), "noAuth"],
  ["setACL with another version", setAcl("/open", openAcl, 1), "badVersion"],
  ["deleteContainer of a node with children", removal("/full", 6), "notEmpty"],
  ["deleteContainer of a node that has replaced the one of the search", removal("/container", 4), "badVersion"],
  ["deleteContainer of a missing node", removal("/gone", 1), "noNode"],
  [
    "a reconfiguration",
    { _tag: "reconfig", joiningServers: null, leavingServers: "3", newMembers: null, curConfigId: -1n },
    "reconfigDisabled",
  ],
  ["a request that was refused before", { _tag: "refused", err: errorCode.sessionExpired }, "sessionExpired"],
]

describe("a request is refused:", () => {
  it.each(refusals)("%s", (_name, request, error) => {
    expect(outcomeOf(request, true)).toBe(error)
    expect(outcomeOf(request, false)).toBe(error)
  })

  it("a time to live without extendedTypesEnabled", () => {
    expect(outcomeOf(timed("/x", 5, 0n), true, false)).toBe("unimplemented")
    expect(outcomeOf(creating("/x", { flags: 6 }), true, false)).toBe("unimplemented")
  })
})

it("a node zookeeper_limits outside of /zookeeper can be created and deleted", () => {
  for (const path of ["/zookeeper_limits", "/open/zookeeper_limits"]) {
    expect(outcomeOf(creating(path), true)).toBe("create")
    const leader = leaderWith()
    for (const request of [creating("/open"), creating(path)]) leader.ask(request)
    expect(leader.ask(remove(path))._tag).toBe("delete")
  }
})

describe("a transaction that is too long for other servers", () => {
  const tooLong = { _tag: "error", err: errorCode.marshallingError }

  it("is refused, for any long field", () => {
    const leader = leaderWith({ txnBytesMax: 200 })
    const data = new Uint8Array(120)
    expect(leader.ask(creating("/a", { data }))).toEqual(tooLong)
    expect(leader.ask(creating("/a", { data: data.subarray(60) }))._tag).toBe("create")
    expect(leader.ask({ _tag: "setData", path: "/a", data: new Uint8Array(150), version: -1 })).toEqual(tooLong)
    const identities = Array.from({ length: 5 }, (_, index) => ({ scheme: "digest", id: `user-${index}:hash` }))
    const acl = [entry(31, "auth", "")]
    expect(leader.ask({ _tag: "setACL", path: "/a", acl, version: -1 }, { identities })).toEqual(tooLong)
    const operations = ["/b", "/c", "/d", "/e"].map((path) => creating(path))
    expect(leader.ask({ _tag: "multi", operations })).toMatchObject({
      txns: [{ err: 0 }, { err: 0 }, { err: 0 }, { err: errorCode.marshallingError }],
    })
    expect(leader.ask(creating("/b"))._tag).toBe("create")
  })

  const identities = Array.from({ length: 20 }, (_, index) => ({ scheme: "digest", id: `user-${index}:hash` }))
  it.each([
    ["its transaction", "send less", creating("/a", { data: new Uint8Array(200) })],
    ["its transaction", "send less", { _tag: "multi", operations: ["/b", "/c", "/d", "/e"].map((path) => creating(path)) }],
    ["its ACL", "use fewer entries and identities", creating("/a", { acl: [entry(31, "auth", "")] })],
    [
      "the paths of the session's ephemeral nodes",
      "use more sessions, set closeSessionTxn.enabled=false",
      creating("/".padEnd(50, "c"), { flags: 1 }),
    ],
  ] as const)("is logged once with the key and a remedy: %s", (what, remedy, request) => {
    const reasons: string[] = []
    const leader = leaderWith({ txnBytesMax: 200, refused: (why) => void reasons.push(why) })
    for (const name of ["a", "b"]) leader.ask(creating("/".padEnd(50, name), { flags: 1 }))
    leader.ask(request, { identities })
    expect(reasons).toEqual([
      `${what} would exceed 200 bytes, twice jute.maxbuffer of this server; ${remedy}, or raise jute.maxbuffer on all servers`,
    ])
  })

  it("cannot result from closing a session, because the number of ephemeral nodes is limited", () => {
    const leader = leaderWith({ txnBytesMax: 200 })
    const paths = ["a", "b", "c"].map((name) => `/${name.repeat(49)}`)
    const made = paths.map((path) => leader.ask(creating(path, { flags: 1 })))
    expect(made.map(({ _tag }) => _tag)).toEqual(["create", "create", "error"])
    expect(made[2]).toEqual(tooLong)
    expect(leader.ask({ _tag: "delete", path: paths[0] ?? "", version: -1 })._tag).toBe("delete")
    expect(leader.ask(creating(paths[2] ?? "", { flags: 1 }))._tag).toBe("create")
    expect(leader.ask({ _tag: "closeSession" })).toEqual({ _tag: "closeSession", paths: paths.slice(1) })
  })
})

describe("a multi", () => {
  it("that fails reports the result of each part, and changes nothing", () => {
    const leader = leaderWith()
    const operations = [creating("/a"), creating("/a/b"), { _tag: "delete", path: "/nope", version: -1 }, creating("/c")] as const
    expect(leader.ask({ _tag: "multi", operations })).toEqual({
      _tag: "multi",
      txns: [0, 0, errorCode.noNode, errorCode.runtimeInconsistency].map((err) => ({ _tag: "error", err })),
    })
    expect(leader.ask(creating("/a/b"))).toEqual({ _tag: "error", err: errorCode.noNode })
    expect(leader.ask(creating("/a-", { flags: 2 }))).toMatchObject({ path: "/a-0000000000" })
  })

  it("considers its earlier parts, and contains create instead of create2, which older servers do not support there", () => {
    const operations = [
      creating("/a", { _tag: "create2" }),
      { _tag: "check", path: "/a", version: 0 },
      { _tag: "setData", path: "/a", data: Uint8Array.of(1), version: 0 },
      { _tag: "delete", path: "/a", version: 1 },
    ] as const
    const txn = leaderWith().ask({ _tag: "multi", operations })
    expect(txn._tag === "multi" && txn.txns.map(({ _tag }) => _tag)).toEqual(["create", "check", "setData", "delete"])
  })
})

describe("the end of a session", () => {
  it("deletes all ephemeral nodes of the session, including outstanding ones", () => {
    const leader = leaderWith()
    leader.ask(creating("/old", { flags: 1 }))
    leader.ask(creating("/gone", { flags: 1 }))
    leader.ask(creating("/other", { flags: 1 }), { session: 7n })
    leader.apply()
    leader.ask(creating("/new", { flags: 1 }))
    leader.ask({ _tag: "delete", path: "/gone", version: -1 })
    leader.ask(creating("/gone"))
    expect(leader.ask({ _tag: "closeSession" })).toEqual({ _tag: "closeSession", paths: ["/new", "/old"] })
    expect(leader.ask({ _tag: "closeSession" })).toEqual({ _tag: "closeSession", paths: [] })
    expect(leader.apply().every(({ error }) => error === 0)).toBe(true)
    expect([...leader.tree.ephemerals.keys()]).toEqual([7n])
  })

  it("also deletes the ephemeral nodes if the transaction does not list them (closeSessionTxn.enabled=false)", () => {
    const leader = leaderWith({ closeSessionTxnEnabled: false })
    leader.ask(creating("/mine", { flags: 1 }))
    expect(leader.ask({ _tag: "closeSession" })).toEqual({ _tag: "closeSession", paths: null })
    expect(leader.apply().map(({ digest }) => digest)).toEqual(["matches", "matches"])
    expect(leader.tree.ephemerals.has(session)).toBe(false)
  })

  it("does not limit the ephemeral nodes of a session if it does not list them", () => {
    const { ask } = leaderWith({ closeSessionTxnEnabled: false, txnBytesMax: 200 })
    for (let made = 0; made < 20; made += 1) expect(ask(creating(`/mine-${made}`, { flags: 1 }))).toMatchObject({ ephemeral: true })
  })

  it("fits into a transaction, also if an earlier, higher limit allowed more ephemeral nodes", () => {
    const { ask, apply, tree } = leaderWith()
    for (let made = 0; made < 20; made += 1) ask(creating(`/mine-${made}`, { flags: 1 }))
    apply()
    const txnBytesMax = 200
    const { prepare } = preparationOf(() => tree, { ...settings, txnBytesMax })
    const bytes = prepare({ session, cxid: 0, request: { _tag: "closeSession" }, identities: [] }, { epoch: 1, counter: 21 }, 2000)
    expect(bytes.length).toBeGreaterThan(txnBytesMax - 15)
    expect(bytes.length).toBeLessThanOrEqual(txnBytesMax)
    expect(applyBytes(tree, bytes)).toMatchObject({ _tag: "Applied", error: 0, digest: "matches" })
    expect(childrenOf(tree, "/")).toEqual(["zookeeper"])
  })
})

describe("the version of a node", () => {
  it("is never -1, which matches any version", () => {
    const leader = leaderWith()
    leader.ask(creating("/a"))
    leader.apply()
    const header = { clientId: 1n, cxid: 1, zxid: { epoch: 1, counter: 1000 }, time: 1n }
    const txn = { _tag: "setData", path: "/a", data: null, version: -3 } as const
    applyBytes(leader.tree, encodeTxn({ header, txn, digest: null, rest: new Uint8Array(0) }))
    const versions = Array.from({ length: 3 }, () => leader.ask({ _tag: "setData", path: "/a", data: null, version: -1 }))
    expect(versions).toMatchObject([{ version: -2 }, { version: 0 }, { version: 1 }])
  })
})
