/**
 * The file `last-commit`. After a restart, nothing else tells committed transactions from an uncommitted tail, or a log that has lost its end
 * from that of a server which has stopped earlier. It needs no sync: an outdated record proves less, or after a truncation shows a loss
 * that has happened. (Spec: Record in module Discarding.)
 */
import * as Zxid from "../../base/zxid.ts"
import { crcBegin, crcEnd, crcOfBytes } from "../tree/crc32.ts"
import { fileInput, type FileNames, type FileReading, type Refusal, Unreadable } from "./directory.ts"
import { inData } from "./file-step.ts"
import { refused } from "./recovery-base.ts"
import type { Recovered } from "./recovery.ts"

export const commitRecordName = "last-commit"

export type CommitRecord = {
  /** The last commit, with the epoch and the leader under which it was applied. */
  readonly commit: { readonly zxid: Zxid.Zxid; readonly epoch: number; readonly leader: number }
  /** The last commit that was durable in this server's files. A server can apply a commit before its own log has it. */
  readonly logged: Zxid.Zxid
  /** True if the tree is an unconfirmed copy, which must not become a witness by a restart; see src/protocol/extensions/digests. */
  readonly isCopy: boolean
}

const recordBytes = 96

/** All texts have the same length, so that each one covers the former one. */
export const commitRecordText = (record: CommitRecord | undefined): string => {
  const { commit, logged, isCopy } = record ?? {}
  const fields =
    commit && logged
      ? `${Zxid.format(commit.zxid)} ${commit.epoch} ${commit.leader} ${Zxid.format(logged)}${isCopy === true ? " copy" : ""}`
      : ""
  const bytes = Uint8Array.from(fields, (letter) => letter.codePointAt(0) ?? 0)
  return `${`${fields} ${crcEnd(crcOfBytes(crcBegin, bytes, 0, bytes.length))}`.padEnd(recordBytes - 1)}\n`
}

/** The record at the beginning of a text; undefined if it is invalid, as after a power loss. */
export const commitRecordIn = (text: string): CommitRecord | undefined => {
  const [digits = "", epoch, leader, loggedDigits = "", mark] = text.split(" ")
  const [zxid, logged] = [Zxid.parse(digits), Zxid.parse(loggedDigits)]
  const record = zxid && logged && { commit: { zxid, epoch: Number(epoch), leader: Number(leader) }, logged, isCopy: mark === "copy" }
  return text.startsWith(commitRecordText(record)) ? record : undefined
}

export function* readCommitRecord({ data }: FileNames): FileReading<CommitRecord | undefined> {
  if (!data.names.includes(commitRecordName)) return undefined
  const input = fileInput(inData(commitRecordName))
  try {
    yield* input.load(0, recordBytes)
  } catch (error) {
    if (error instanceof Unreadable) return undefined
    throw error
  }
  return commitRecordIn(String.fromCodePoint(...input.bytes.subarray(0, recordBytes)))
}

/** True if data that ends with `last` lacks a commit that it has had. The marker of an epoch is in no log. */
export const lacksLogged = (record: CommitRecord | undefined, last: Zxid.Zxid): record is CommitRecord =>
  record !== undefined && !Zxid.isMarker(record.logged) && Zxid.compare(last, record.logged) < 0

/** The refusal of a member that no other one can repair. */
export const lostEndRefusal = (what: string): Refusal =>
  refused(
    inData(commitRecordName),
    what,
    `bring the logs back, and check dataLogDir and its volume; to accept the loss, delete ${commitRecordName} in version-2 of dataDir`,
  )

/** Reports the loss of a member whose files look complete, but end too early. It may lack the history of its currentEpoch, too. */
export const withLostEnd = <S>(found: Recovered<S> | Refusal, record: CommitRecord | undefined): Recovered<S> | Refusal => {
  if (found._tag === "Refused" || found.loss !== undefined || !lacksLogged(record, found.last)) return found
  const { last, epochs, notes } = found
  const what = `the data ends with ${Zxid.format(last)}, although it has had the commit ${Zxid.format(record.logged)}`
  return {
    ...found,
    epochs: { ...epochs, current: Math.min(epochs.current, Math.max(0, last.epoch)) },
    loss: { missing: undefined, epochDefect: undefined, hasEpochFiles: true, lostEnd: what },
    notes: [...notes, { file: commitRecordName, offset: undefined, what: `${what}; check the disk, and dataLogDir`, isAssumption: true }],
  }
}
