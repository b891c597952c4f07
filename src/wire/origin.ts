/**
 * The encoding of the origin of a notification. It follows the configuration, where Apache's servers and earlier versions ignore it. The next line
 * shows each field after its offset in bytes. Later versions can add flags, and fields at the end.
 *
 *     0 id | 4 files | 5 flags | 6 number of voters | 8 peerEpoch of the restored history | 12 its zxid, or 0 | 20 voters
 *
 * The flags are 1 for `isEmpty`, 2 for `hasSecretPasswords`, and 4 for `keepsMembers`.
 * The number of former voters follows in two bytes, and then their ids. It is omitted if it is 0, and no field follows.
 */
import * as Zxid from "../base/zxid.ts"
import { heartbeatVersion, type Origin, originVersion } from "../protocol/extensions/messages.ts"
import { readLong, readZxid, viewOf, writeLong, writeZxid } from "./decoding.ts"
import { headerBytes, messageBytesMax } from "./notification.ts"

const states: readonly Origin["files"][] = ["intact", "unrecorded", "unproven", "lost"]

const fixedBytes = 20
const countBytes = 2
const voterBytes = 8

const writeVoters = (view: DataView, offset: number, voters: Origin["voters"]): void => {
  for (const [at, voter] of voters.entries()) writeLong(view, offset + at * voterBytes, voter)
}

const readVoters = (view: DataView, offset: number, count: number): Origin["voters"] =>
  Array.from({ length: count }, (_, at) => readLong(view, offset + at * voterBytes) ?? []).flat()

/** Appends an origin to an encoded notification, unless the result would not fit into a frame. */
export const withOrigin = (notification: Uint8Array, origin: Origin): Uint8Array => {
  const { id, files, isEmpty, restored, voters, former, hasSecretPasswords = false, keepsMembers = false } = origin
  const votersEnd = fixedBytes + voters.length * voterBytes
  const length = notification.length + votersEnd + (former === undefined ? 0 : countBytes + former.length * voterBytes)
  if (length > messageBytesMax) return notification
  const bytes = new Uint8Array(length)
  bytes.set(notification)
  const view = viewOf(bytes.subarray(notification.length))
  view.setUint32(0, id)
  view.setUint8(4, states.indexOf(files))
  view.setUint8(5, Number(isEmpty) + 2 * Number(hasSecretPasswords) + 4 * Number(keepsMembers))
  view.setUint16(6, voters.length)
  view.setInt32(8, restored?.peerEpoch ?? 0)
  writeZxid(view, 12, restored?.zxid ?? Zxid.zero)
  writeVoters(view, fixedBytes, voters)
  if (former === undefined) return bytes
  view.setUint16(votersEnd, former.length)
  writeVoters(view, votersEnd + countBytes, former)
  return bytes
}

/** The origin in a valid notification of this version; undefined if there is none, or if it is incomplete. */
export const originIn = (notification: Uint8Array, version: number): Origin | undefined => {
  if (version !== heartbeatVersion && version !== originVersion) return undefined
  const bytes = notification.subarray(headerBytes + viewOf(notification).getInt32(headerBytes - 4))
  if (bytes.length < fixedBytes) return undefined
  const view = viewOf(bytes)
  const [files, count, zxid] = [states[view.getUint8(4)], view.getUint16(6), readZxid(view, 12)]
  const votersEnd = fixedBytes + count * voterBytes
  if (files === undefined || bytes.length < votersEnd) return undefined
  const formerCount = bytes.length < votersEnd + countBytes ? 0 : view.getUint16(votersEnd)
  const hasFormer = formerCount > 0 && bytes.length >= votersEnd + countBytes + formerCount * voterBytes
  return {
    id: view.getUint32(0),
    files,
    isEmpty: (view.getUint8(5) & 1) === 1,
    restored: Zxid.equal(zxid, Zxid.zero) ? undefined : { peerEpoch: view.getInt32(8), zxid },
    voters: readVoters(view, fixedBytes, count),
    ...((view.getUint8(5) & 2) === 2 && { hasSecretPasswords: true }),
    ...((view.getUint8(5) & 4) === 4 && { keepsMembers: true }),
    ...(hasFormer && { former: readVoters(view, votersEnd + countBytes, formerCount) }),
  }
}
