/** Random requests and replies of every kind. Their values may be ones that clients and servers do not send. */
import fc from "fast-check"
import type { Acl } from "../../src/store/tree/acl.ts"
import type { ClientStat, OperationResult, Reply } from "../../src/request/reply.ts"
import type { Operation, Request } from "../../src/request/request.ts"

const int = fc.integer({ min: -(2 ** 31), max: 2 ** 31 - 1 })
const long = fc.bigInt({ min: -(2n ** 63n), max: 2n ** 63n - 1n })
const zxid = fc.record({ epoch: int, counter: fc.nat(2 ** 32 - 1) })
const text = fc.string({ unit: "binary", maxLength: 12 })
const path = text
const texts = fc.array(text, { maxLength: 3 })
const bytes = fc.uint8Array({ maxLength: 60 })
const data = fc.option(bytes)
const watch = fc.boolean()
const entries: fc.Arbitrary<readonly Acl[]> = fc.array(fc.record({ perms: int, scheme: text, id: text }), { maxLength: 3 })
const acl = fc.option(entries)
const tag = <A extends string>(...tags: readonly A[]): fc.Arbitrary<A> => fc.constantFrom(...tags)

export const arbitraryOperation: fc.Arbitrary<Exclude<Operation, { readonly _tag: "check" }>> = fc.oneof(
  fc.record({ _tag: tag("create", "create2", "createContainer"), path, data, acl, flags: int, ttl: fc.constant(-1n) }),
  fc.record({ _tag: tag("createTTL"), path, data, acl, flags: int, ttl: long }),
  fc.record({ _tag: tag("delete"), path, version: int }),
  fc.record({ _tag: tag("setData"), path, data, version: int }),
)

const check = fc.record({ _tag: tag("check"), path, version: int })

/** A random request. */
export const arbitraryRequest: fc.Arbitrary<Request> = fc.oneof(
  { weight: 4, arbitrary: arbitraryOperation },
  fc.record({ _tag: tag("setACL"), path, acl, version: int }),
  fc.record({ _tag: tag("multi"), operations: fc.array(fc.oneof(arbitraryOperation, check), { maxLength: 4 }) }),
  fc.record({
    _tag: tag("reconfig"),
    joiningServers: fc.option(text),
    leavingServers: fc.option(text),
    newMembers: fc.option(text),
    curConfigId: long,
  }),
  fc.record({ _tag: tag("createSession"), timeOut: int }),
  fc.record({ _tag: tag("getData", "exists", "getChildren", "getChildren2"), path, watch }),
  fc.record({ _tag: tag("getACL", "getAllChildrenNumber", "getEphemerals", "sync"), path }),
  fc.record({
    _tag: tag("multiRead"),
    operations: fc.array(fc.record({ _tag: tag("getData", "getChildren"), path, watch }), { maxLength: 4 }),
  }),
  fc.record({ _tag: tag("checkWatches", "removeWatches"), path, type: int }),
  fc.record({ _tag: tag("addWatch"), path, mode: int }),
  fc.record({
    _tag: tag("setWatches"),
    relativeZxid: zxid,
    data: texts,
    exist: texts,
    child: texts,
    persistent: texts,
    persistentRecursive: texts,
  }),
  fc.record({ _tag: tag("auth"), scheme: text, auth: bytes }),
  fc.record({ _tag: tag("sasl"), token: bytes }),
  fc.record({ _tag: tag("whoAmI", "ping", "closeSession") }),
)

const stat: fc.Arbitrary<ClientStat> = fc.record({
  czxid: zxid,
  mzxid: zxid,
  ctime: long,
  mtime: long,
  version: int,
  cversion: int,
  aversion: int,
  ephemeralOwner: long,
  dataLength: int,
  numChildren: int,
  pzxid: zxid,
})

const result: fc.Arbitrary<OperationResult> = fc.oneof(
  fc.record({ _tag: tag("create"), path }),
  fc.record({ _tag: tag("create2"), path, stat }),
  fc.record({ _tag: tag("setData"), stat }),
  fc.record({ _tag: tag("getData"), data, stat }),
  fc.record({ _tag: tag("getChildren"), children: texts }),
  fc.record({ _tag: tag("delete", "check") }),
  fc.record({ _tag: tag("error"), err: int }),
)

/** A random reply. */
export const arbitraryReply: fc.Arbitrary<Reply> = fc.oneof(
  fc.record({ _tag: tag("create", "sync"), path }),
  fc.record({ _tag: tag("create2", "createContainer", "createTTL"), path, stat }),
  fc.record({ _tag: tag("exists", "setData", "setACL"), stat }),
  fc.record({ _tag: tag("getData", "reconfig"), data, stat }),
  fc.record({ _tag: tag("getACL"), acl: entries, stat }),
  fc.record({ _tag: tag("getChildren"), children: texts }),
  fc.record({ _tag: tag("getChildren2"), children: texts, stat }),
  fc.record({ _tag: tag("getAllChildrenNumber"), totalNumber: int }),
  fc.record({ _tag: tag("getEphemerals"), ephemerals: texts }),
  fc.record({ _tag: tag("multi", "multiRead"), results: fc.array(result, { maxLength: 4 }) }),
  fc.record({ _tag: tag("whoAmI"), clientInfo: fc.array(fc.record({ authScheme: text, user: text }), { maxLength: 3 }) }),
  fc.record({ _tag: tag("sasl"), token: data }),
  fc.record({
    _tag: tag("delete", "checkWatches", "removeWatches", "addWatch", "setWatches", "ping", "auth", "createSession", "closeSession"),
  }),
)
