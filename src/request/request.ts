/** Client requests: the numbers of their operations, their content as values, and the headers of the parts of a multi. */
import type { Zxid } from "../base/zxid.ts"
import type { Acl } from "../store/tree/acl.ts"
import * as Jute from "../wire/jute.ts"
import * as Write from "../wire/jute-writer.ts"

/** The operation numbers of the client protocol. (Apache: ZooDefs.OpCode.) */
export const opCode = {
  create: 1,
  delete: 2,
  exists: 3,
  getData: 4,
  setData: 5,
  getACL: 6,
  setACL: 7,
  getChildren: 8,
  sync: 9,
  ping: 11,
  getChildren2: 12,
  check: 13,
  multi: 14,
  create2: 15,
  reconfig: 16,
  checkWatches: 17,
  removeWatches: 18,
  createContainer: 19,
  deleteContainer: 20,
  createTTL: 21,
  multiRead: 22,
  auth: 100,
  setWatches: 101,
  sasl: 102,
  getEphemerals: 103,
  getAllChildrenNumber: 104,
  setWatches2: 105,
  addWatch: 106,
  whoAmI: 107,
  createSession: -10,
  closeSession: -11,
  error: -1,
} as const

/** The operation number of a request with which a learner restores a backup. Only leaders of zoocheck know it. */
export const restoreOp = 1000

/** The operations that create a node. The operation, not its flags, determines the type of the transaction. */
export type CreateOp = "create" | "create2" | "createContainer" | "createTTL"

/** An operation that is allowed in a multi. */
export type Operation =
  | {
      readonly _tag: CreateOp
      readonly path: string
      readonly data: Uint8Array | null
      readonly acl: readonly Acl[] | null
      /**
       * CreateMode: 0 persistent, 1 ephemeral, 2 persistent sequential, 3 ephemeral sequential, 4 container, 5 TTL, 6 sequential
       * with TTL.
       */
      readonly flags: number
      /** The time to live in milliseconds; -1 for all operations except createTTL. */
      readonly ttl: bigint
      /** The lowest cversion of the parent after this operation. Only the leader sets it, to restore a backup. */
      readonly parentCVersionMin?: number
    }
  | { readonly _tag: "delete"; readonly path: string; readonly version: number }
  | {
      readonly _tag: "setData"
      readonly path: string
      readonly data: Uint8Array | null
      readonly version: number
      /** The version after this operation. Only the leader sets it, to restore a backup. */
      readonly newVersion?: number
    }
  | { readonly _tag: "check"; readonly path: string; readonly version: number }

/** A request that becomes a transaction. */
export type WriteRequest =
  | Exclude<Operation, { readonly _tag: "check" }>
  | { readonly _tag: "setACL"; readonly path: string; readonly acl: readonly Acl[] | null; readonly version: number }
  | { readonly _tag: "multi"; readonly operations: readonly Operation[] }
  | {
      readonly _tag: "reconfig"
      readonly joiningServers: string | null
      readonly leavingServers: string | null
      readonly newMembers: string | null
      readonly curConfigId: bigint
    }
  /** Created only by the leader, for a container or TTL node without children. `mzxid` is the version that it has seen. */
  | { readonly _tag: "deleteContainer"; readonly path: string; readonly mzxid: Zxid }
  /** Created by servers to start a global session. */
  | { readonly _tag: "createSession"; readonly timeOut: number }
  | { readonly _tag: "closeSession" }

/** An operation that is allowed in a multiRead. */
export type ReadOperation = { readonly _tag: "getData" | "getChildren"; readonly path: string; readonly watch: boolean }

/** A request that each server answers from its own tree. */
export type ReadRequest =
  | ReadOperation
  | { readonly _tag: "exists" | "getChildren2"; readonly path: string; readonly watch: boolean }
  | { readonly _tag: "getACL" | "getAllChildrenNumber" | "getEphemerals"; readonly path: string }
  | { readonly _tag: "multiRead"; readonly operations: readonly ReadOperation[] }
  | { readonly _tag: "checkWatches" | "removeWatches"; readonly path: string; readonly type: number }
  | { readonly _tag: "addWatch"; readonly path: string; readonly mode: number }
  /**
   * Registers the client's watches again after a reconnection. `relativeZxid` is the last zxid that the client has seen. The
   * operation is setWatches2 if one of the last two lists is not empty.
   */
  | {
      readonly _tag: "setWatches"
      readonly relativeZxid: Zxid
      readonly data: readonly string[]
      readonly exist: readonly string[]
      readonly child: readonly string[]
      readonly persistent: readonly string[]
      readonly persistentRecursive: readonly string[]
    }
  | { readonly _tag: "whoAmI" }

/** A request that neither reads nor changes nodes. */
type ConnectionRequest =
  | { readonly _tag: "ping" }
  | { readonly _tag: "sync"; readonly path: string }
  | { readonly _tag: "auth"; readonly scheme: string; readonly auth: Uint8Array }
  | { readonly _tag: "sasl"; readonly token: Uint8Array }

/**
 * All requests of clients, and createSession, which learners send to the leader. (zookeeper.jute: the records named …Request. Apache:
 * ZooDefs.OpCode.)
 */
export type Request = Exclude<WriteRequest, { readonly _tag: "deleteContainer" }> | ReadRequest | ConnectionRequest

/**
 * Reads the parts of a multi or multiRead, in a request or a reply, up to the final header. Each part is a header and a record. `read`
 * receives the type of each part, and returns undefined for an invalid type. (Apache: MultiHeader.)
 */
export const readParts = <A>(reader: Jute.Reader, read: (reader: Jute.Reader, type: number) => A | undefined): readonly A[] => {
  const parts: A[] = []
  while (reader.failure === null) {
    const { at } = reader
    const type = Jute.readInt(reader, "type")
    const done = Jute.readBoolean(reader, "done")
    Jute.readInt(reader, "err")
    if (done) return parts
    const part = read(reader, type)
    if (part === undefined) Jute.fail(reader, at, "type", `a part cannot have the type ${type}`)
    else parts.push(part)
  }
  return parts
}

/** Writes the header of a part. In requests, `err` is -1. */
export const writePartHeader = (writer: Write.Writer, type: number, err: number): void => {
  Write.writeInt(writer, type)
  Write.writeBoolean(writer, false)
  Write.writeInt(writer, err)
}

/** Writes the final header. */
export const writePartsEnd = (writer: Write.Writer): void => {
  Write.writeInt(writer, -1)
  Write.writeBoolean(writer, true)
  Write.writeInt(writer, -1)
}
