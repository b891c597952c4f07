/** Generates random requests with valid and invalid values. They use few nodes, so that requests of different sessions conflict. */
import * as fc from "fast-check"
import { asItIs, ofQuota, sessionCount, type Step } from "../../../src/audit/answers/cases.ts"
import { zero } from "../../../src/base/zxid.ts"
import type { Operation, ReadOperation, Request } from "../../../src/request/request.ts"
import { type Acl, openAcl } from "../../../src/tree/acl.ts"

const usualPaths = ["", "/a", "/a", "/a/b", "/a/b", "/a/b/c", "/e", "/e/x", "/s-", "/s-0000000000", "/s-0000000001", "/a/s-"]
const strangePaths = ["/a/", "//a", "/a/./b", "/a/../b", "/a\u0000", "/\ud7ff\u0001", "!", "!a", "!/", "!/zookeeper", "!/zookeeper/quota"]
const path = fc.oneof({ weight: 24, arbitrary: fc.constantFrom(...usualPaths) }, fc.constantFrom(...strangePaths))

const data = fc.constantFrom(null, "", "text", "x".repeat(300)).map((text) => (text === null ? null : new TextEncoder().encode(text)))

const oneAcl = (perms: number, scheme: string, id: string): readonly Acl[] => [{ perms, scheme, id }]
const acl = fc.oneof(
  { weight: 8, arbitrary: fc.constant(openAcl) },
  fc.constantFrom<readonly Acl[] | null>(
    null,
    [],
    oneAcl(1, "world", "anyone"),
    oneAcl(30, "world", "anyone"),
    oneAcl(31, "world", "bob"),
    oneAcl(31, "auth", ""),
    [...oneAcl(31, "auth", "ignored"), ...oneAcl(1, "world", "anyone")],
    oneAcl(31, "digest", "bob:ikIaKsbtGweaHnb/jKn7OHqbunM="),
    oneAcl(31, "digest", "bob"),
    oneAcl(31, "ip", "127.0.0.1"),
    oneAcl(31, "ip", "127.0.0.0/8"),
    oneAcl(31, "ip", "10.0.0.1"),
    oneAcl(31, "ip", "nowhere"),
    oneAcl(31, "ip", "::1"),
    oneAcl(31, "ip", "2001:db8::/32"),
    oneAcl(31, "ip", "1::2::3"),
    oneAcl(31, "unknown", "x"),
    [...openAcl, ...openAcl],
  ),
)

const version = fc.constantFrom(-1, -1, -1, 0, 0, 1, 2, 7, -2)
const watch = fc.boolean()
const tag = <A extends string>(...tags: readonly A[]): fc.Arbitrary<A> => fc.constantFrom(...tags)
const none = fc.constant(-1n)

/** Without other flags, because a createTTL with them can stop servers of Apache ZooKeeper 3.8.0 (docs/apache.md). */
const withTtl = fc.record({
  _tag: tag("createTTL"),
  path,
  data,
  acl,
  flags: fc.constantFrom(5, 6),
  ttl: fc.constantFrom(1_000_000n, 2_000_000n, 0n, -1n, 2n ** 40n),
})

const inMulti: fc.Arbitrary<Exclude<Operation, { readonly _tag: "check" }>> = fc.oneof(
  { weight: 6, arbitrary: fc.record({ _tag: tag("create"), path, data, acl, flags: fc.constantFrom(0, 0, 0, 1, 1, 2, 3), ttl: none }) },
  fc.record({ _tag: tag("create2"), path, data, acl, flags: fc.constantFrom(0, 1, 2, 3), ttl: none }),
  fc.record({ _tag: tag("createContainer"), path, data, acl, flags: fc.constant(4), ttl: none }),
  withTtl,
  { weight: 3, arbitrary: fc.record({ _tag: tag("delete"), path, version }) },
  { weight: 3, arbitrary: fc.record({ _tag: tag("setData"), path, data, version }) },
)
const operation: fc.Arbitrary<Operation> = fc.oneof({ weight: 6, arbitrary: inMulti }, fc.record({ _tag: tag("check"), path, version }))
const readOperation: fc.Arbitrary<ReadOperation> = fc.record({ _tag: tag("getData", "getChildren"), path, watch })

const paths = fc.array(path, { maxLength: 2 })

const usualRequest: fc.Arbitrary<Request> = fc.oneof(
  { weight: 12, arbitrary: inMulti },
  // The flag 4 for containers is excluded. For a create2 with this flag, Apache ZooKeeper computes the digest with a different owner than
  // the node has.
  { weight: 3, arbitrary: fc.record({ _tag: tag("create2"), path, data, acl, flags: fc.constantFrom(0, 1, 2, 3, 7, -1), ttl: none }) },
  { weight: 5, arbitrary: fc.record({ _tag: tag("multi"), operations: fc.array(operation, { maxLength: 4 }) }) },
  { weight: 8, arbitrary: fc.record({ _tag: tag("getData", "exists", "getChildren", "getChildren2"), path, watch }) },
  { weight: 3, arbitrary: fc.record({ _tag: tag("getACL", "getEphemerals", "sync"), path }) },
  // The statistics of a quota are only read, because clients that change them can stop Apache ZooKeeper.
  { weight: 2, arbitrary: fc.record({ _tag: tag("getData", "exists"), path: fc.constant(`${ofQuota}/zookeeper_stats`), watch }) },
  // The path `!` is excluded. It becomes an empty path, for which Apache ZooKeeper also counts the root.
  fc.record({ _tag: tag("getAllChildrenNumber"), path: path.filter((text) => text !== asItIs) }),
  fc.record({ _tag: tag("multiRead"), operations: fc.array(readOperation, { maxLength: 4 }) }),
  fc.record({ _tag: tag("checkWatches", "removeWatches"), path, type: fc.constantFrom(1, 2, 3, 4, 5, 6) }),
  { weight: 2, arbitrary: fc.record({ _tag: tag("addWatch"), path, mode: fc.constantFrom(0, 1, 1) }) },
  fc.record({
    _tag: tag("setWatches"),
    relativeZxid: fc.constant(zero),
    data: paths,
    exist: paths,
    child: paths,
    persistent: paths,
    persistentRecursive: paths,
  }),
  fc.record({ _tag: tag("whoAmI") }),
)

/** An addauth request. It is sent alone, because it is not processed in order with other requests. */
const identity: fc.Arbitrary<Request> = fc
  .constantFrom("bob:pw", "eve:pw")
  .map((auth) => ({ _tag: "auth", scheme: "digest", auth: new TextEncoder().encode(auth) }))

/**
 * The last request of a step. closeSession and setACL are only sent last, because the replies to requests directly after them can vary.
 * After closeSession there may be no reply. After setACL, Apache ZooKeeper uses the former ACL until the change is applied.
 */
const last: fc.Arbitrary<Request> = fc.oneof(
  { weight: 12, arbitrary: usualRequest },
  fc.record({ _tag: tag("setACL"), path, acl, version }),
  fc.constant<Request>({ _tag: "closeSession" }),
)

/** Requests that set a quota for the root node, as Apache's shell sends them. */
const quota = fc
  .constantFrom("count=3,bytes=-1", "count=-1,bytes=200", "count=1,bytes=1=;byteHardLimit=300;countHardLimit=9")
  .map((limits) =>
    Object.entries({ "": "", "/zookeeper_limits": limits, "/zookeeper_stats": "count=0,bytes=0" }).map(([name, text]): Request => ({
      _tag: "create",
      path: ofQuota + name,
      data: new TextEncoder().encode(text),
      acl: openAcl,
      flags: 0,
      ttl: -1n,
    })),
  )

const requests: fc.Arbitrary<readonly Request[]> = fc.oneof(
  { weight: 30, arbitrary: fc.tuple(fc.array(usualRequest, { maxLength: 3 }), last).map(([first, end]) => [...first, end]) },
  fc.tuple(identity),
  quota,
)

export const arbitrarySteps: fc.Arbitrary<readonly Step[]> = fc.array(fc.record({ session: fc.nat(sessionCount - 1), requests }), {
  minLength: 1,
  maxLength: 40,
  size: "max",
})

/** The watch modes: one-time, persistent, and persistent recursive. */
const modes = ["once", "persistent", "recursive"] as const

const typeAny = 3

const inMode = (request: Request, mode: (typeof modes)[number]): Request => {
  const isOnce = mode === "once"
  if (request._tag === "addWatch") return isOnce ? { _tag: "whoAmI" } : { ...request, mode: modes.indexOf(mode) - 1 }
  if (request._tag === "setWatches")
    return {
      ...request,
      ...(isOnce ? {} : { data: [], exist: [], child: [] }),
      ...(mode === "persistent" ? {} : { persistent: [] }),
      ...(mode === "recursive" ? {} : { persistentRecursive: [] }),
    }
  if (request._tag === "checkWatches" || request._tag === "removeWatches") return isOnce ? request : { ...request, type: typeAny }
  return "watch" in request && !isOnce ? { ...request, watch: false } : request
}

const isIpv6 = ({ scheme, id }: Acl): boolean => scheme === "ip" && id.includes(":")

/** Replaces values that only ZooKeeper 3.9 supports: access control lists with IPv6 addresses, create2 in a multi, and new watch types. */
const asBefore39 = (request: Request): Request => {
  if (request._tag === "multi") {
    const older = (part: Operation): Operation => {
      const { _tag, ...rest } = asBefore39(part as Request) as Operation
      return { ...rest, _tag: _tag === "create2" ? "create" : _tag } as Operation
    }
    return { ...request, operations: request.operations.map(older) }
  }
  if (request._tag === "checkWatches" || request._tag === "removeWatches") return { ...request, type: Math.min(request.type, typeAny) }
  return "acl" in request && request.acl?.some(isIpv6) === true ? { ...request, acl: openAcl } : request
}

/**
 * Limits a run to requests that releases of Apache ZooKeeper before 3.9 support, and to one watch mode. These releases store only one watch
 * mode for each session and path, and a new mode replaces the former one. The number of steps selects the mode of the run, so that a repeated
 * run has the same mode.
 */
export const before39 = (steps: readonly Step[]): readonly Step[] => {
  const mode = modes[steps.length % modes.length] ?? "once"
  return steps.map((step) => ({ ...step, requests: step.requests.map((request) => inMode(asBefore39(request), mode)) }))
}

/** Replaces null access control lists in a `multi`. The leaders of some releases of Apache ZooKeeper do not answer them. */
export const withoutNullAcls = (steps: readonly Step[]): readonly Step[] => {
  const present = (request: Request): Request =>
    request._tag === "multi"
      ? { ...request, operations: request.operations.map((part) => ("acl" in part && part.acl === null ? { ...part, acl: [] } : part)) }
      : request
  return steps.map((step) => ({ ...step, requests: step.requests.map(present) }))
}
