/** Generates conversations with fast-check. They use few nodes, so that the requests of different clients conflict. */
import * as fc from "fast-check"
import type { Operation, Request } from "../../request/request.ts"
import { type Acl, openAcl } from "../../store/tree/acl.ts"
import { digestLogin } from "./connection.ts"
import { type Action, asItIs, clientCount, type Conversation, ofQuota, type Step, users } from "./conversation.ts"
import { bytesOf, close, create, entry, everyAddress, get, longTtl, mode, noAddress, ofUser, setWatches } from "./requests.ts"

/** The subjects of conversations. Each conversation has only some of them, so that their requests meet more often. */
const themes = [
  "kinds",
  "versions",
  "invalid",
  "lists",
  "multi",
  "watches",
  "persistent",
  "sessions",
  "pipelines",
  "rare",
  "quota",
] as const
type Theme = (typeof themes)[number]

const among = <const A>(...values: readonly A[]): fc.Arbitrary<A> => fc.constantFrom(...values)

/** Selects one of the alternatives by their weights. */
const weighted = <A>(...choices: readonly (readonly [weight: number, arbitrary: fc.Arbitrary<A>])[]): fc.Arbitrary<A> =>
  fc.oneof(...choices.flatMap(([weight, arbitrary]) => (weight === 0 ? [] : [{ weight, arbitrary }])))

/** Each list gives the permission ADMIN to a client that the suite can be, so that it can remove the nodes. */
const validLists: readonly (readonly Acl[])[] = [
  [entry("ra")],
  [entry("wcda")],
  [entry("rcda")],
  [entry("rwda")],
  [entry("rwca")],
  [ofUser("bob")],
  [entry("r"), ofUser("bob")],
  [ofUser("eve", "rw"), ofUser("bob", "cda")],
  [entry("rw"), entry("cda")],
  [entry("rwcda", "auth", "")],
  [entry("rwcda", "auth", "ignored"), entry("r")],
  [everyAddress],
  [noAddress, entry("a")],
  [entry("rwcda", "ip", "2001:db8::/32"), entry("a")],
  [...openAcl, ...openAcl],
]

const invalidLists: readonly (readonly Acl[] | null)[] = [
  null,
  [],
  [entry("rwcda", "world", "bob")],
  [entry("rwcda", "digest", "bob")],
  [entry("rwcda", "ip", "nowhere")],
  [entry("rwcda", "ip", "1::2::3")],
  [...openAcl, entry("rwcda", "unknown", "x")],
]

const invalidPaths = ["/a/", "//a", "/a/./b", "/a/../b", "/a\u0000", "/a\u0001", `${asItIs}a`]

const stepsWith = (chosen: readonly Theme[]): fc.Arbitrary<Conversation> => {
  const on = (theme: Theme, weight: number): number => (chosen.includes(theme) ? weight : 0)
  const node = weighted(
    [12, among("/a", "/a", "/a", "/a/b", "/a/b", "/a/b/c", "/ab")],
    [on("kinds", 2), among("/a/", "/a/0000000000", "/a/c")],
  )
  const path = weighted([16, node.filter((one) => one !== "/a/")], [on("invalid", 2), among(...invalidPaths)])
  const pathOrRoot = weighted([5, path], [1, among("")])
  const data = among("1", "22", "", null, "\u0000\u00ff", "x".repeat(300)).map(bytesOf)
  const acl = weighted<readonly Acl[] | null>(
    [8, among(openAcl)],
    [on("lists", 10), among(...validLists)],
    [on("invalid", 2), among(...invalidLists)],
  )
  const version = weighted([4, among(-1)], [on("versions", 6), among(0, 0, 1, 1, 2, -2)])
  const watch = weighted([1, among(false)], [on("watches", 4), among(true)])
  const flags = weighted([4, among(0)], [on("kinds", 4), among(1, 2, 3)], [on("sessions", 3), among(1)])
  const ttl = among(-1n)

  const change = weighted<Exclude<Operation, { readonly _tag: "check" }>>(
    [8, fc.record({ _tag: among("create", "create", "create", "create2"), path, data, acl, flags, ttl })],
    [on("kinds", 1), fc.record({ _tag: among("create"), path: node, data, acl, flags: among(2, 3), ttl })],
    // These containers never have a child, because a server may delete them at any time after their last one.
    [on("kinds", 1), fc.record({ _tag: among("createContainer"), path: among("/a/c"), data, acl, flags: among(mode.container), ttl })],
    // With other flags, this request can stop Apache ZooKeeper 3.8.0.
    [
      on("kinds", 1),
      fc.record({ _tag: among("createTTL"), path, data, acl, flags: among(5, 6), ttl: among(longTtl, longTtl, 0n, 2n ** 40n) }),
    ],
    [4, fc.record({ _tag: among("delete"), path, version })],
    [5, fc.record({ _tag: among("setData"), path: pathOrRoot, data, version })],
  )
  const part = weighted<Operation>([5, change], [1, fc.record({ _tag: among("check"), path: pathOrRoot, version })])
  const partOfRead = fc.record({ _tag: among("getData", "getChildren"), path: pathOrRoot, watch: among(false) })
  const watched = (theme: Theme) => fc.subarray(["", "/a", "/a/b", "/ab"], { maxLength: on(theme, 2) })
  const restore = fc
    .record({
      data: watched("watches"),
      exist: watched("watches"),
      child: watched("watches"),
      persistent: watched("persistent"),
      persistentRecursive: watched("persistent"),
    })
    .map(setWatches)
  const removal = on("watches", 1) + on("persistent", 1)

  const request = weighted<Request>(
    [16, change],
    [10, fc.record({ _tag: among("getData", "exists", "getChildren", "getChildren2"), path: pathOrRoot, watch })],
    [on("invalid", 1), fc.record({ _tag: among("create2"), path, data, acl, flags: among(7, -1), ttl })],
    [on("multi", 10), fc.record({ _tag: among("multi"), operations: fc.array(part, { maxLength: 3 }) })],
    [on("multi", 2), fc.record({ _tag: among("multiRead"), operations: fc.array(partOfRead, { maxLength: 3 }) })],
    [on("lists", 3), fc.record({ _tag: among("setACL"), path, acl, version })],
    [on("lists", 3), fc.record({ _tag: among("getACL"), path })],
    [on("lists", 3), among(users.bob.auth, users.eve.auth, users.impostor.auth).map(digestLogin)],
    [on("persistent", 4), fc.record({ _tag: among("addWatch"), path: pathOrRoot, mode: among(0, 1) })],
    [removal, fc.record({ _tag: among("checkWatches", "removeWatches"), path: pathOrRoot, type: among(1, 2, 3, 3, 4, 5) })],
    [on("rare", 5), fc.record({ _tag: among("getEphemerals", "getAllChildrenNumber", "sync"), path: pathOrRoot })],
    [on("rare", 1), among({ _tag: "whoAmI" }, { _tag: "ping" })],
    [on("sessions", 2), among(close)],
    // The usage of a quota is only read, because a client that changes it can stop Apache ZooKeeper.
    [on("quota", 2), among(get(`${ofQuota}/zookeeper_stats`))],
  )
  const client = fc.nat(clientCount - 1)
  const single = fc.record({ client, request })
  const action = (...names: readonly Action[]) => fc.record({ client, action: among(...names) }).map((step) => [step])
  const pipeline = fc
    .tuple(client, fc.array(request, { minLength: 2, maxLength: 4 }))
    .map(([sender, all]) => all.map((one, index): Step => ({ client: sender, request: one, isPipelined: index > 0 })))
  const absence = fc
    .tuple(client, fc.array(change, { maxLength: 2 }), restore)
    .map(([absent, missed, watches]): Conversation => [
      { client: absent, action: "disconnect" },
      ...missed.map((one) => ({ client: (absent + 1) % clientCount, request: one })),
      { client: absent, request: watches },
    ])
  const passage = weighted<Conversation>(
    [20, single.map((step) => [step])],
    [on("pipelines", 8), pipeline],
    [on("sessions", 3), action("disconnect", "resume", "resume", "move", "wrong-password")],
    [removal, absence],
    [on("quota", 1), action("quota")],
  )
  const first = fc.subarray([create("/a"), create("/a/b")]).map((all) => all.map((one): Step => ({ client: 0, request: one })))
  return fc.tuple(first, fc.array(passage, { minLength: 8, maxLength: 30, size: "max" })).map(([start, rest]) => [...start, ...rest.flat()])
}

const anyConversation = fc.subarray([...themes], { minLength: 2, maxLength: 6 }).chain(stepsWith)

/** Conversations in which the session of one client expires. */
const withExpiry = fc
  .tuple(stepsWith(["kinds", "watches", "persistent"]), fc.nat(clientCount - 1), stepsWith(["sessions"]))
  .map(([before, client, after]): Conversation => [...before, { client, action: "expire" }, ...after.slice(0, 8)])

/** The conversation with this index in the series of a seed. */
export const generated = (seed: number, index: number, hasExpiry: boolean): Conversation =>
  fc.sample(hasExpiry ? withExpiry : anyConversation, { seed: (Math.imul(seed, 1_000_003) + index) | 0, numRuns: 1, unbiased: true })[0] ??
  []
