/** Random transactions of every type. Their values may be ones that no leader sends. */
import fc from "fast-check"
import type { Acl } from "../../../src/store/tree/acl.ts"
import type { SubTxn, Txn, TxnRecord } from "../../../src/store/tree/txn.ts"

const int = fc.integer({ min: -(2 ** 31), max: 2 ** 31 - 1 })
const long = fc.bigInt({ min: -(2n ** 63n), max: 2n ** 63n - 1n })
const path = fc.string({ unit: "binary", maxLength: 20 }).map((text) => `/${text}`)
const deletable = path.filter((text) => text !== "/")
const data = fc.option(fc.uint8Array({ maxLength: 80 }))
const text = fc.string({ unit: "binary", maxLength: 12 })
const acl: fc.Arbitrary<readonly Acl[] | null> = fc.option(fc.array(fc.record({ perms: int, scheme: text, id: text }), { maxLength: 3 }))
const ttl = fc.bigInt({ min: 1n, max: 2n ** 40n - 1n })
const ephemeral = fc.boolean()
const tag = <A extends string>(...tags: readonly A[]): fc.Arbitrary<A> => fc.constantFrom(...tags)

const inBoth: fc.Arbitrary<Exclude<SubTxn, { readonly _tag: "check" } | { readonly was: Uint8Array }>> = fc.oneof(
  fc.record({ _tag: tag("create", "create2"), path, data, acl, ephemeral, parentCVersion: int }),
  fc.record({ _tag: tag("createContainer"), path, data, acl, parentCVersion: int }),
  fc.record({ _tag: tag("createTTL"), path, data, acl, parentCVersion: int, ttl }),
  fc.record({ _tag: tag("delete", "deleteContainer"), path: deletable }),
  fc.record({ _tag: tag("setData"), path, data, version: int }),
  fc.record({ _tag: tag("error"), err: int }),
)

const subTxn: fc.Arbitrary<SubTxn> = fc.oneof(
  { weight: 6, arbitrary: inBoth },
  fc.record({ _tag: tag("check"), path, version: int }),
  fc.record({ _tag: tag("error"), err: int, was: fc.uint8Array({ minLength: 1, maxLength: 40 }) }),
)

const txn: fc.Arbitrary<Txn> = fc.oneof(
  { weight: 4, arbitrary: inBoth },
  fc.record({ _tag: tag("createV0"), path, data, acl, ephemeral }),
  fc.record({ _tag: tag("reconfig"), path, data, version: int }),
  fc.record({ _tag: tag("setACL"), path, acl, version: int }),
  fc.record({ _tag: tag("createSession"), timeOut: int }),
  fc.record({ _tag: tag("closeSession"), paths: fc.option(fc.array(deletable, { maxLength: 4 })) }),
  fc.record({ _tag: tag("multi"), txns: fc.array(subTxn, { maxLength: 4 }) }),
)

const header = fc.record({ clientId: long, cxid: int, zxid: fc.record({ epoch: int, counter: fc.nat(2 ** 32 - 1) }), time: long })

/** Bytes after a transaction that cannot be taken for a part of it. */
const trailer = (of: Txn): fc.Arbitrary<Pick<TxnRecord, "digest" | "rest">> => {
  const none = fc.constant({ digest: null, rest: new Uint8Array(0) })
  if (of._tag === "createV0") return fc.record({ digest: fc.constant(null), rest: fc.uint8Array({ maxLength: 3 }) })
  const digest = fc.record({ version: int, treeDigest: long })
  if (of._tag === "closeSession" && of.paths === null) {
    // Version 0, which no server uses, would be read as an empty list of paths.
    const known = digest.filter(({ version }) => version !== 0)
    return fc.oneof(none, fc.record({ digest: known, rest: fc.constant(new Uint8Array(0)) }))
  }
  return fc.oneof(
    fc.record({ digest, rest: fc.uint8Array({ maxLength: 20 }) }),
    fc.record({ digest: fc.constant(null), rest: fc.uint8Array({ maxLength: 11 }) }),
  )
}

/** A random transaction. */
export const arbitraryRecord: fc.Arbitrary<TxnRecord> = fc
  .tuple(header, txn)
  .chain(([head, body]) => trailer(body).map((rest) => ({ header: head, txn: body, ...rest })))
