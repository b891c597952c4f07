/**
 * The first message in each direction of a client connection. (zookeeper.jute: ConnectRequest, ConnectResponse. Apache:
 * ConnectRecord.)
 */
import type { Zxid } from "../base/zxid.ts"
import * as Jute from "../wire/jute.ts"
import * as Write from "../wire/jute-writer.ts"

/** Requests a new session if `sessionId` is 0, and the client's existing session otherwise. */
export type ConnectRequest = {
  readonly protocolVersion: number
  /** The last transaction that the client has seen. A server that has not applied it yet refuses the client. */
  readonly lastZxidSeen: Zxid
  /** The requested timeout in ms. */
  readonly timeOut: number
  readonly sessionId: bigint
  readonly passwd: Uint8Array
  /**
   * True if the client accepts a read-only server. Undefined if an old client did not send this field. The response must then omit it as
   * well.
   */
  readonly readOnly: boolean | undefined
}

/** The session of the client. A timeout of 0 means that the requested session has ended. */
export type ConnectResponse = {
  readonly protocolVersion: number
  /** The negotiated timeout in ms. */
  readonly timeOut: number
  readonly sessionId: bigint
  readonly passwd: Uint8Array
  /** True if the server is read-only. */
  readonly readOnly: boolean | undefined
}

const readPassword = (reader: Jute.Reader): Uint8Array => Jute.readBuffer(reader, "passwd") ?? new Uint8Array(0)

/** Reads a field that old clients and servers do not send. */
const readReadOnly = (reader: Jute.Reader): boolean | undefined =>
  Jute.left(reader) === 0 ? undefined : Jute.readBoolean(reader, "readOnly")

const writeReadOnly = (writer: Write.Writer, readOnly: boolean | undefined): void => {
  if (readOnly !== undefined) Write.writeBoolean(writer, readOnly)
}

/** Reads a connect request, or returns the reason why it is invalid. */
export const readConnectRequest = (reader: Jute.Reader): ConnectRequest | Jute.Malformed => {
  const request = {
    protocolVersion: Jute.readInt(reader, "protocolVersion"),
    lastZxidSeen: Jute.readZxid(reader, "lastZxidSeen"),
    timeOut: Jute.readInt(reader, "timeOut"),
    sessionId: Jute.readLong(reader, "sessionId"),
    passwd: readPassword(reader),
    readOnly: readReadOnly(reader),
  }
  return reader.failure ?? request
}

/** Writes a connect request. */
export const writeConnectRequest = (writer: Write.Writer, request: ConnectRequest): void => {
  Write.writeInt(writer, request.protocolVersion)
  Write.writeZxid(writer, request.lastZxidSeen)
  Write.writeInt(writer, request.timeOut)
  Write.writeLong(writer, request.sessionId)
  Write.writeBuffer(writer, request.passwd)
  writeReadOnly(writer, request.readOnly)
}

/** Reads a connect response, or returns the reason why it is invalid. */
export const readConnectResponse = (reader: Jute.Reader): ConnectResponse | Jute.Malformed => {
  const response = {
    protocolVersion: Jute.readInt(reader, "protocolVersion"),
    timeOut: Jute.readInt(reader, "timeOut"),
    sessionId: Jute.readLong(reader, "sessionId"),
    passwd: readPassword(reader),
    readOnly: readReadOnly(reader),
  }
  return reader.failure ?? response
}

/** Writes a connect response. */
export const writeConnectResponse = (writer: Write.Writer, response: ConnectResponse): void => {
  Write.writeInt(writer, response.protocolVersion)
  Write.writeInt(writer, response.timeOut)
  Write.writeLong(writer, response.sessionId)
  Write.writeBuffer(writer, response.passwd)
  writeReadOnly(writer, response.readOnly)
}
