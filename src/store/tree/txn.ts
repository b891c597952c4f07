/**
 * Transactions. The leader creates them from requests, and every server applies them. They contain results, such as the new version
 * of a node, so that applying them needs no decisions. (zookeeper.jute: TxnHeader and the records named …Txn.)
 */
import type { Zxid } from "../../base/zxid.ts"
import type { Acl } from "./acl.ts"

/** The type numbers of transactions (ZooDefs.OpCode). */
export const txnType = {
  create: 1,
  delete: 2,
  setData: 5,
  setACL: 7,
  check: 13,
  multi: 14,
  create2: 15,
  reconfig: 16,
  createContainer: 19,
  deleteContainer: 20,
  createTTL: 21,
  createSession: -10,
  closeSession: -11,
  error: -1,
} as const

/** The common fields of all transactions. */
export type TxnHeader = {
  /** The requesting session, which is also the owner of an ephemeral node. */
  readonly clientId: bigint
  /** The xid of the client's request. */
  readonly cxid: number
  readonly zxid: Zxid
  /** The leader's wall clock, in ms. */
  readonly time: bigint
}

type Created = { readonly path: string; readonly data: Uint8Array | null; readonly acl: readonly Acl[] | null }

/** A part of a multi. */
export type SubTxn =
  | (Created & {
      readonly _tag: "create" | "create2"
      readonly ephemeral: boolean
      /** The stored cversion of the parent after the create. */
      readonly parentCVersion: number
    })
  | (Created & { readonly _tag: "createContainer"; readonly parentCVersion: number })
  | (Created & { readonly _tag: "createTTL"; readonly parentCVersion: number; readonly ttl: bigint })
  | { readonly _tag: "delete" | "deleteContainer"; readonly path: string }
  /** `version` is the node's new version. */
  | { readonly _tag: "setData"; readonly path: string; readonly data: Uint8Array | null; readonly version: number }
  | { readonly _tag: "check"; readonly path: string; readonly version: number }
  | { readonly _tag: "error"; readonly err: number }
  /**
   * An error that was a valid part of a failed multi. Apache's servers have changed only its type, so `err` contains the first 4 bytes of
   * the original body, and `was` contains the others.
   */
  | { readonly _tag: "error"; readonly err: number; readonly was: Uint8Array }

/** A transaction. */
export type Txn =
  | Exclude<SubTxn, { readonly _tag: "check" } | { readonly was: Uint8Array }>
  /** A create from a log of ZooKeeper before 3.4. It increments the parent's cversion. */
  | (Created & { readonly _tag: "createV0"; readonly ephemeral: boolean })
  | { readonly _tag: "reconfig"; readonly path: string; readonly data: Uint8Array | null; readonly version: number }
  /** `version` is the node's new aversion. */
  | { readonly _tag: "setACL"; readonly path: string; readonly acl: readonly Acl[] | null; readonly version: number }
  /** `timeOut` is the negotiated timeout in ms. */
  | { readonly _tag: "createSession"; readonly timeOut: number }
  /**
   * `paths` are the session's ephemeral nodes, or null if the leader did not list them (closeSessionTxn.enabled=false, or before
   * 3.6).
   */
  | { readonly _tag: "closeSession"; readonly paths: readonly string[] | null }
  /** If one of the parts is an error, the whole multi changes nothing. */
  | { readonly _tag: "multi"; readonly txns: readonly SubTxn[] }

/** The digest of the whole tree after the transaction, as the leader computed it. */
export type TxnDigest = { readonly version: number; readonly treeDigest: bigint }

/** A decoded log entry, PROPOSAL or INFORM. */
export type TxnRecord = {
  readonly header: TxnHeader
  readonly txn: Txn
  /** Null for errors, and where digests are disabled. */
  readonly digest: TxnDigest | null
  /** Trailing bytes, which ZooKeeper ignores. They can contain the session key, so they must not be printed. */
  readonly rest: Uint8Array
}

/** The version of the digest algorithm (DigestCalculator.DIGEST_VERSION). */
export const digestVersion = 2
