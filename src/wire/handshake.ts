/**
 * The first bytes on a connection to an election port: the id of the calling server and its addresses. The called server sends no reply.
 * (Apache: QuorumCnxManager.InitialMessage.)
 */
import { assert } from "../base/assert.ts"
import type { ServerId } from "../base/ensemble.ts"
import { type Address, formatAddress, parseAddress } from "./address.ts"
import {
  incomplete,
  isLong,
  isTlsHandshake,
  longText,
  readLong,
  type Refused,
  refused,
  type StreamDecoding,
  taken,
  tlsRefusal,
  viewOf,
  writeLong,
} from "./decoding.ts"
import { decodeUtf8, encodeUtf8 } from "./utf8.ts"

/** The identity of the calling server. */
export type Handshake = {
  /**
   * The version of the format. V1 contains one address, V2 several (`multiAddress.enabled`). `id` contains only the server id, as
   * before ZooKeeper 3.5.
   */
  readonly layout: "V1" | "V2" | "id"
  /** The id of the calling server. Long.MAX_VALUE stands for an observer without an id (QuorumPeer.OBSERVER_ID). */
  readonly sid: ServerId | "anonymous"
  /** The configured election addresses of the calling server; empty in the format `id`. */
  readonly addresses: readonly Address[]
}

const versions = { V1: -65_536, V2: -65_535 } as const

/** The longest list of addresses, in bytes (QuorumCnxManager.maxBuffer). */
const addressBytesMax = 2048

const idBytes = 8
const headerBytes = 20

/** The longest handshake, in bytes. */
export const handshakeBytesMax = headerBytes + addressBytesMax

/** True for Long.MAX_VALUE, 2^63 - 1. Compares both halves, because a double cannot represent this number. */
const isAnonymous = (view: DataView, offset: number): boolean =>
  view.getUint32(offset) === 0x7fff_ffff && view.getUint32(offset + 4) === 0xffff_ffff

const readSid = (view: DataView, offset: number): ServerId | "anonymous" | undefined =>
  isAnonymous(view, offset) ? "anonymous" : readLong(view, offset)

const writeSid = (view: DataView, offset: number, sid: ServerId | "anonymous"): void => {
  if (sid === "anonymous") {
    view.setUint32(offset, 0x7fff_ffff)
    view.setUint32(offset + 4, 0xffff_ffff)
  } else writeLong(view, offset, sid)
}

/** Encodes a handshake. `parseAddress` must accept its addresses, and they must fit into `addressBytesMax`. */
export const encodeHandshake = ({ layout, sid, addresses }: Handshake): Uint8Array => {
  assert(sid === "anonymous" || isLong(sid), "a server id is a safe integer")
  if (layout === "id") {
    assert(sid === "anonymous" || sid >= 0, "a handshake without addresses has no negative server id")
    const bytes = new Uint8Array(idBytes)
    writeSid(viewOf(bytes), 0, sid)
    return bytes
  }
  const text = encodeUtf8(addresses.map(formatAddress).join("|"))
  assert(text.length > 0 && text.length <= addressBytesMax, `the addresses of a handshake take 1 to ${addressBytesMax} bytes`)
  const bytes = new Uint8Array(headerBytes + text.length)
  const view = viewOf(bytes)
  writeLong(view, 0, versions[layout])
  writeSid(view, idBytes, sid)
  view.setInt32(2 * idBytes, text.length)
  bytes.set(text, headerBytes)
  return bytes
}

const addressesOf = (bytes: Uint8Array): readonly Address[] | Refused => {
  const text = decodeUtf8(bytes)
  if (typeof text !== "string") return refused("address-text", `the addresses are not valid UTF-8 at byte ${text.invalidAt}`)
  const addresses: Address[] = []
  for (const part of text.split("|")) {
    const address = parseAddress(part)
    if (address === undefined) return refused("address-form", `${JSON.stringify(part)} is not host:port`)
    addresses.push(address)
  }
  return addresses
}

/** Reads the handshake at the beginning of a stream. Accepts V1 with several addresses, as Apache does. */
export const takeHandshake = (bytes: Uint8Array): StreamDecoding<Handshake> => {
  if (bytes.length < idBytes) return incomplete(idBytes)
  const view = viewOf(bytes)
  if (view.getInt32(0) >= 0) {
    const sid = readSid(view, 0)
    if (sid === undefined && isTlsHandshake(view.getInt32(0))) return refused("server-id", tlsRefusal)
    if (sid === undefined) return refused("server-id", `the server id ${longText(view, 0)} is not a safe integer`)
    return taken({ layout: "id", sid, addresses: [] }, idBytes)
  }
  const version = readLong(view, 0)
  if (version !== versions.V1 && version !== versions.V2) {
    return refused("protocol-version", `the protocol version is ${longText(view, 0)}; it must be ${versions.V1} or ${versions.V2}`)
  }
  if (bytes.length < headerBytes) return incomplete(headerBytes)
  const sid = readSid(view, idBytes)
  if (sid === undefined) return refused("server-id", `the server id ${longText(view, idBytes)} is not a safe integer`)
  const length = view.getInt32(2 * idBytes)
  if (length <= 0 || length > addressBytesMax) {
    return refused("address-length", `the length of the addresses is ${length}; it must be between 1 and ${addressBytesMax}`)
  }
  const end = headerBytes + length
  if (bytes.length < end) return incomplete(end)
  const addresses = addressesOf(bytes.subarray(headerBytes, end))
  if ("_tag" in addresses) return addresses
  return taken({ layout: version === versions.V1 ? "V1" : "V2", sid, addresses }, end)
}
