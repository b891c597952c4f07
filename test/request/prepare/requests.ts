/** Random requests of several sessions on few paths, so that they conflict, and the settings of the leader. */
import fc from "fast-check"
import type { Identity } from "../../../src/request/prepare/access.ts"
import type { PrepareSettings } from "../../../src/request/prepare/draft.ts"
import type { SubmittedRequest } from "../../../src/request/prepare/prepare.ts"
import type { Operation, WriteRequest } from "../../../src/request/request.ts"
import { type Acl, openAcl, readOnlyAcl } from "../../../src/store/tree/acl.ts"
import { largestTree } from "../../../src/store/tree/limits.ts"
import { poolWith } from "../../store/pools.ts"

/** ZooKeeper's defaults, with extendedTypesEnabled. */
export const settings: PrepareSettings = {
  skipAcl: false,
  schemes: ["ip", "digest"],
  anySaslUser: undefined,
  x509SuperUser: undefined,
  extendedTypesEnabled: true,
  enforceQuota: false,
  reconfigure: undefined,
  closeSessionTxnEnabled: true,
  digestEnabled: true,
  txnBytesMax: 2 * 0xf_ffff,
  limits: largestTree,
  pool: poolWith(),
  refused: () => undefined,
}

export const bob: Identity = { scheme: "digest", id: "bob:hash=" }
const address: Identity = { scheme: "ip", id: "127.0.0.1" }

export const sessionIds = [0x0100_0016_a671_70000n, 0x0200_0016_a671_70001n, -0x0700_0000_0000_0000n] as const

const lists: readonly (readonly Acl[] | null)[] = [
  readOnlyAcl,
  [{ perms: 31, scheme: "auth", id: "" }],
  [{ perms: 5, scheme: "digest", id: "bob:hash=" }, ...readOnlyAcl],
  null,
]

const path = fc.constantFrom("/a", "/a", "/b", "/é", "/a/a", "/a/b", "/a/a/a")
const oddPath = fc.constantFrom("/", "/zookeeper", "/zookeeper/config", "/a/", "//a", "a", "/a/../b", "/b/b/b")
const anyPath = fc.oneof({ weight: 20, arbitrary: path }, oddPath)
const version = fc.oneof({ weight: 6, arbitrary: fc.constant(-1) }, fc.nat(2))
const data = fc.option(fc.uint8Array({ maxLength: 20 }), { nil: null })
const acl = fc.oneof({ weight: 4, arbitrary: fc.constant(openAcl) }, fc.constantFrom(...lists))
const flags = fc.oneof({ weight: 6, arbitrary: fc.constantFrom(0, 1, 2, 3) }, fc.integer({ min: -1, max: 7 }))

const created: fc.Arbitrary<Operation> = fc.oneof(
  {
    weight: 6,
    arbitrary: fc.record({ _tag: fc.constantFrom("create", "create2"), path: anyPath, data, acl, flags, ttl: fc.constant(-1n) }),
  },
  fc.record({ _tag: fc.constant("createContainer"), path: anyPath, data, acl, flags: fc.constantFrom(4, 4, 0, 2), ttl: fc.constant(-1n) }),
  fc.record({
    _tag: fc.constant("createTTL"),
    path: anyPath,
    data,
    acl,
    flags: fc.constantFrom(5, 6, 0),
    ttl: fc.constantFrom(1n, 2n ** 40n - 1n, 0n, 2n ** 33n),
  }),
)

const single: fc.Arbitrary<Exclude<Operation, { readonly _tag: "check" }>> = fc.oneof(
  { weight: 6, arbitrary: created as fc.Arbitrary<Exclude<Operation, { readonly _tag: "check" }>> },
  { weight: 2, arbitrary: fc.record({ _tag: fc.constant("delete"), path: anyPath, version }) },
  { weight: 2, arbitrary: fc.record({ _tag: fc.constant("setData"), path: anyPath, data, version }) },
)

const part: fc.Arbitrary<Operation> = fc.oneof(
  { weight: 6, arbitrary: single },
  fc.record({ _tag: fc.constant("check"), path: anyPath, version }),
)

const request: fc.Arbitrary<WriteRequest> = fc.oneof(
  { weight: 14, arbitrary: single },
  { weight: 4, arbitrary: fc.record({ _tag: fc.constant("multi"), operations: fc.array(part, { maxLength: 4, size: "max" }) }) },
  fc.record({ _tag: fc.constant("setACL"), path: anyPath, acl, version }),
  fc.record({
    _tag: fc.constant("deleteContainer"),
    path: anyPath,
    mzxid: fc.nat(8).map((at) => ({ epoch: 1, counter: 0x7fff_fff0 + at })),
  }),
  fc.record({ _tag: fc.constant("closeSession") }),
)

/** A request, and the limit of outstanding transactions before it. */
export type Step = { readonly asked: SubmittedRequest; readonly lag: number }

/** A list of requests. A closed session is created again by its next request. */
export const steps: fc.Arbitrary<readonly Step[]> = fc.array(
  fc.record({
    asked: fc.record({
      session: fc.constantFrom(...sessionIds),
      cxid: fc.nat(),
      request,
      identities: fc.constantFrom<readonly Identity[]>([address], [address, bob], [{ scheme: "super", id: "" }]),
    }),
    lag: fc.nat(12),
  }),
  { maxLength: 60, size: "max" },
)
