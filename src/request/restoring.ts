/**
 * The requests with which a learner lets its leader restore a backup. They are those of clients, followed by the versions that only a server can
 * determine.
 */
import * as Jute from "../wire/jute.ts"
import * as Write from "../wire/jute-writer.ts"
import { opCode, type Operation, type WriteRequest } from "./request.ts"
import { readRequest } from "./reading.ts"
import { opOf, writeRequest } from "./writing.ts"

/** A request that restores a part of a backup. */
export type RestoringRequest = Extract<WriteRequest, Operation | { readonly _tag: "multi" | "setACL" }>

const { create, create2, createContainer, createTTL, delete: remove, setData, setACL, multi } = opCode
const types: ReadonlySet<number> = new Set([create, create2, createContainer, createTTL, remove, setData, setACL, multi])

/** The version that an operation determines; -1 for operations without one. */
const versionOf = (operation: Operation | RestoringRequest): number => {
  if ("newVersion" in operation) return operation.newVersion ?? -1
  return "parentCVersionMin" in operation ? (operation.parentCVersionMin ?? -1) : -1
}

const withVersion = <A extends Operation | RestoringRequest>(operation: A, version: number): A => {
  if (operation._tag === "setData") return { ...operation, newVersion: version }
  return "flags" in operation ? { ...operation, parentCVersionMin: version } : operation
}

/** Writes a request with its type, because its operation number is always `restoreOp`. */
export const writeRestoring = (request: RestoringRequest): Uint8Array => {
  const writer = Write.writerOf()
  Write.writeInt(writer, opOf(request))
  writeRequest(writer, request)
  for (const operation of request._tag === "multi" ? request.operations : [request]) Write.writeInt(writer, versionOf(operation))
  return Write.written(writer)
}

/** Reads a request that `writeRestoring` has written. Returns undefined for any other type. */
export const readRestoring = (reader: Jute.Reader): RestoringRequest | Jute.Malformed | undefined => {
  const type = Jute.readInt(reader, "type")
  const request = types.has(type) ? (readRequest(reader, type) as RestoringRequest | Jute.Malformed) : undefined
  if (request === undefined || Jute.isMalformed(request)) return request
  const version = (): number => Jute.readInt(reader, "version")
  const complete =
    request._tag === "multi"
      ? { ...request, operations: request.operations.map((operation) => withVersion(operation, version())) }
      : withVersion(request, version())
  return reader.failure ?? complete
}
