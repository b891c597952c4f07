/** Writes requests in the format that `readRequest` reads. */
import { writeAcl } from "../store/tree/acl.ts"
import * as Write from "../wire/jute-writer.ts"
import { opCode, type Operation, type ReadOperation, type Request, writePartHeader, writePartsEnd } from "./request.ts"

/** The operation number for the request header. */
export const opOf = (request: Request): number => {
  if (request._tag !== "setWatches") return opCode[request._tag]
  // Servers before 3.6 know only setWatches, so it is used wherever it is sufficient.
  const { persistent, persistentRecursive } = request
  return persistent.length + persistentRecursive.length === 0 ? opCode.setWatches : opCode.setWatches2
}

const writeOperation = (writer: Write.Writer, operation: Operation): void => {
  Write.writeText(writer, operation.path)
  switch (operation._tag) {
    case "delete":
    case "check":
      return Write.writeInt(writer, operation.version)
    case "setData":
      Write.writeBuffer(writer, operation.data)
      return Write.writeInt(writer, operation.version)
    default:
      Write.writeBuffer(writer, operation.data)
      writeAcl(writer, operation.acl)
      Write.writeInt(writer, operation.flags)
      if (operation._tag === "createTTL") Write.writeLong(writer, operation.ttl)
  }
}

const writeWatching = (writer: Write.Writer, { path, watch }: Pick<ReadOperation, "path" | "watch">): void => {
  Write.writeText(writer, path)
  Write.writeBoolean(writer, watch)
}

const writeSetWatches = (writer: Write.Writer, request: Extract<Request, { readonly _tag: "setWatches" }>): void => {
  const { relativeZxid, data, exist, child, persistent, persistentRecursive } = request
  Write.writeZxid(writer, relativeZxid)
  const isSetWatches2 = opOf(request) === opCode.setWatches2
  for (const paths of isSetWatches2 ? [data, exist, child, persistent, persistentRecursive] : [data, exist, child])
    Write.writeVector(writer, paths, Write.writeText)
}

/** Writes the body of a request, without its header. */
export const writeRequest = (writer: Write.Writer, request: Request): void => {
  switch (request._tag) {
    case "getData":
    case "exists":
    case "getChildren":
    case "getChildren2":
      return writeWatching(writer, request)
    case "getACL":
    case "getAllChildrenNumber":
    case "getEphemerals":
    case "sync":
      return Write.writeText(writer, request.path)
    case "setACL":
      Write.writeText(writer, request.path)
      writeAcl(writer, request.acl)
      return Write.writeInt(writer, request.version)
    case "multi":
      for (const operation of request.operations) {
        writePartHeader(writer, opCode[operation._tag], -1)
        writeOperation(writer, operation)
      }
      return writePartsEnd(writer)
    case "multiRead":
      for (const operation of request.operations) {
        writePartHeader(writer, opCode[operation._tag], -1)
        writeWatching(writer, operation)
      }
      return writePartsEnd(writer)
    case "reconfig":
      Write.writeText(writer, request.joiningServers)
      Write.writeText(writer, request.leavingServers)
      Write.writeText(writer, request.newMembers)
      return Write.writeLong(writer, request.curConfigId)
    case "checkWatches":
    case "removeWatches":
      Write.writeText(writer, request.path)
      return Write.writeInt(writer, request.type)
    case "addWatch":
      Write.writeText(writer, request.path)
      return Write.writeInt(writer, request.mode)
    case "setWatches":
      return writeSetWatches(writer, request)
    case "auth":
      Write.writeInt(writer, 0)
      Write.writeText(writer, request.scheme)
      return Write.writeBuffer(writer, request.auth)
    case "sasl":
      return Write.writeBuffer(writer, request.token)
    case "createSession":
      return Write.writeInt(writer, request.timeOut)
    case "whoAmI":
    case "ping":
    case "closeSession":
      return undefined
    default:
      return writeOperation(writer, request)
  }
}
