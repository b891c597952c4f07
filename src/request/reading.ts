/** Reads the body of requests, which follows their header. (zookeeper.jute: the records named …Request, AuthPacket, SetWatches.) */
import type { Acl } from "../store/tree/acl.ts"
import * as Jute from "../wire/jute.ts"
import { type CreateOp, opCode, type Operation, type ReadOperation, readParts, type Request } from "./request.ts"

/** Reads a string for which null means the same as an empty string. Returns an empty string for null. */
const text = (reader: Jute.Reader, field: string): string => Jute.readText(reader, field) ?? ""

const path = (reader: Jute.Reader): string => text(reader, "path")

const version = (reader: Jute.Reader): number => Jute.readInt(reader, "version")

const paths = (reader: Jute.Reader, field: string): readonly string[] =>
  Jute.readVector(reader, field, 4, (element) => text(element, field)) ?? []

const buffer = (reader: Jute.Reader, field: string): Uint8Array => Jute.readBuffer(reader, field) ?? new Uint8Array(0)

/** The minimum size of an entry of an access control list, in bytes: a number and the lengths of two texts. */
const aclBytesMin = 12

const acl = (reader: Jute.Reader): readonly Acl[] | null =>
  Jute.readVector(reader, "acl", aclBytesMin, (entry) => ({
    perms: Jute.readInt(entry, "perms"),
    scheme: text(entry, "scheme"),
    id: text(entry, "id"),
  }))

const created = (reader: Jute.Reader, _tag: CreateOp): Extract<Operation, { readonly _tag: CreateOp }> => ({
  _tag,
  path: path(reader),
  data: Jute.readView(reader, "data"),
  acl: acl(reader),
  flags: Jute.readInt(reader, "flags"),
  ttl: _tag === "createTTL" ? Jute.readLong(reader, "ttl") : -1n,
})

/** Reads an operation that can be a request by itself or a part of a multi. */
const operation = (reader: Jute.Reader, type: number): Exclude<Operation, { readonly _tag: "check" }> | undefined => {
  switch (type) {
    case opCode.create:
      return created(reader, "create")
    case opCode.create2:
      return created(reader, "create2")
    case opCode.createContainer:
      return created(reader, "createContainer")
    case opCode.createTTL:
      return created(reader, "createTTL")
    case opCode.delete:
      return { _tag: "delete", path: path(reader), version: version(reader) }
    case opCode.setData:
      return { _tag: "setData", path: path(reader), data: Jute.readView(reader, "data"), version: version(reader) }
    default:
      return undefined
  }
}

const partOfMulti = (reader: Jute.Reader, type: number): Operation | undefined =>
  type === opCode.check ? { _tag: "check", path: path(reader), version: version(reader) } : operation(reader, type)

const watching = <A extends string>(
  reader: Jute.Reader,
  _tag: A,
): { readonly _tag: A; readonly path: string; readonly watch: boolean } => ({
  _tag,
  path: path(reader),
  watch: Jute.readBoolean(reader, "watch"),
})

const partOfMultiRead = (reader: Jute.Reader, type: number): ReadOperation | undefined => {
  if (type === opCode.getData) return watching(reader, "getData")
  return type === opCode.getChildren ? watching(reader, "getChildren") : undefined
}

const setWatches = (reader: Jute.Reader, withPersistent: boolean): Extract<Request, { readonly _tag: "setWatches" }> => ({
  _tag: "setWatches",
  relativeZxid: Jute.readZxid(reader, "relativeZxid"),
  data: paths(reader, "dataWatches"),
  exist: paths(reader, "existWatches"),
  child: paths(reader, "childWatches"),
  persistent: withPersistent ? paths(reader, "persistentWatches") : [],
  persistentRecursive: withPersistent ? paths(reader, "persistentRecursiveWatches") : [],
})

const auth = (reader: Jute.Reader): Request => {
  // The type of an AuthPacket is always 0, and is ignored.
  Jute.readInt(reader, "type")
  return { _tag: "auth", scheme: text(reader, "scheme"), auth: buffer(reader, "auth") }
}

const body = (reader: Jute.Reader, type: number): Request | undefined => {
  switch (type) {
    case opCode.getData:
      return watching(reader, "getData")
    case opCode.exists:
      return watching(reader, "exists")
    case opCode.getChildren:
      return watching(reader, "getChildren")
    case opCode.getChildren2:
      return watching(reader, "getChildren2")
    case opCode.getACL:
      return { _tag: "getACL", path: path(reader) }
    case opCode.getAllChildrenNumber:
      return { _tag: "getAllChildrenNumber", path: path(reader) }
    case opCode.getEphemerals:
      return { _tag: "getEphemerals", path: text(reader, "prefixPath") }
    case opCode.sync:
      return { _tag: "sync", path: path(reader) }
    case opCode.setACL:
      return { _tag: "setACL", path: path(reader), acl: acl(reader), version: version(reader) }
    case opCode.multi:
      return { _tag: "multi", operations: readParts(reader, partOfMulti) }
    case opCode.multiRead:
      return { _tag: "multiRead", operations: readParts(reader, partOfMultiRead) }
    case opCode.reconfig:
      return {
        _tag: "reconfig",
        joiningServers: Jute.readText(reader, "joiningServers"),
        leavingServers: Jute.readText(reader, "leavingServers"),
        newMembers: Jute.readText(reader, "newMembers"),
        curConfigId: Jute.readLong(reader, "curConfigId"),
      }
    case opCode.checkWatches:
      return { _tag: "checkWatches", path: path(reader), type: Jute.readInt(reader, "type") }
    case opCode.removeWatches:
      return { _tag: "removeWatches", path: path(reader), type: Jute.readInt(reader, "type") }
    case opCode.addWatch:
      return { _tag: "addWatch", path: path(reader), mode: Jute.readInt(reader, "mode") }
    case opCode.setWatches:
      return setWatches(reader, false)
    case opCode.setWatches2:
      return setWatches(reader, true)
    case opCode.auth:
      return auth(reader)
    case opCode.sasl:
      return { _tag: "sasl", token: buffer(reader, "token") }
    case opCode.createSession:
      return { _tag: "createSession", timeOut: Jute.readInt(reader, "timeOut") }
    case opCode.whoAmI:
      return { _tag: "whoAmI" }
    case opCode.ping:
      return { _tag: "ping" }
    case opCode.closeSession:
      return { _tag: "closeSession" }
    default:
      return operation(reader, type)
  }
}

/**
 * Reads the body of a request of this type. If the body is invalid, returns the reason; the client then receives MARSHALLINGERROR.
 * Returns undefined for an unknown operation, and also for check and deleteContainer. Since ZooKeeper 3.8.5, check is only valid in a
 * multi. Only the leader uses deleteContainer. Like Apache, ignores bytes after the last field. The data of nodes is a view of
 * the reader's bytes, so these must not change while the request is used.
 */
export const readRequest = (reader: Jute.Reader, type: number): Request | Jute.Malformed | undefined => {
  const request = body(reader, type)
  return request === undefined ? undefined : (reader.failure ?? request)
}

/** For a request without create2 operations. */
export const noParts: readonly number[] = []

const skipAcl = (reader: Jute.Reader): void => {
  for (let left = Jute.readInt(reader, "acl"); left > 0 && reader.failure === null; left -= 1) {
    Jute.readInt(reader, "perms")
    Jute.skipBuffer(reader, "scheme")
    Jute.skipBuffer(reader, "id")
  }
}

/** Skips the body of a part. Returns false for an unknown type. */
const skipPart = (reader: Jute.Reader, type: number): boolean => {
  Jute.skipBuffer(reader, "path")
  switch (type) {
    case opCode.create:
    case opCode.create2:
    case opCode.createContainer:
    case opCode.createTTL:
      Jute.skipBuffer(reader, "data")
      skipAcl(reader)
      Jute.readInt(reader, "flags")
      if (type === opCode.createTTL) Jute.readHalves(reader, "ttl")
      return true
    case opCode.setData:
      Jute.skipBuffer(reader, "data")
      Jute.readInt(reader, "version")
      return true
    case opCode.delete:
    case opCode.check:
      Jute.readInt(reader, "version")
      return true
    default:
      return false
  }
}

/**
 * The indexes of the create2 operations in the body of a multi. Their transactions have the type create, so the server of the client remembers
 * them for the reply. Creates no objects for the operations, because followers only forward a multi and never parse it. The reader does not move.
 */
export const create2Parts = ({ bytes, at, end, lengthMax }: Jute.Reader): readonly number[] => {
  const reader = Jute.readerOf(bytes, at, end, lengthMax)
  const found: number[] = []
  for (let index = 0; reader.failure === null; index += 1) {
    const type = Jute.readInt(reader, "type")
    const isDone = Jute.readBoolean(reader, "done")
    Jute.readInt(reader, "err")
    if (isDone || !skipPart(reader, type)) break
    if (type === opCode.create2) found.push(index)
  }
  return found.length === 0 ? noParts : found
}
