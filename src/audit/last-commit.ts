/**
 * Reads the file `last-commit` (src/server/extensions/repair/commit-record.ts), and compares it with the logs. A server can apply a commit before
 * its own log has it, so one log that ends earlier shows no loss. But a quorum has logged every commit.
 */
import { majority, meetsEveryQuorum } from "../base/ensemble.ts"
import * as Zxid from "../base/zxid.ts"
import { fileInput, type FileNames, type FileReading, Unreadable } from "../store/storage/directory.ts"
import { inData } from "../store/storage/file-step.ts"
import { identityIn } from "../store/storage/identity-record.ts"
import { crcBegin, crcEnd, crcOfBytes } from "../store/tree/crc32.ts"
import type { Facts } from "./facts.ts"
import { areIdsKnown } from "./members.ts"

export const commitRecordName = "last-commit"

const recordBytes = 64

/** Reads the recorded transaction. A record is written without a sync, so an invalid one is normal, and counts as none. */
export function* readLastCommit({ data }: FileNames): FileReading<Zxid.Zxid | undefined> {
  if (!data.names.includes(commitRecordName)) return undefined
  const input = fileInput(inData(commitRecordName))
  try {
    yield* input.load(0, recordBytes)
  } catch (error) {
    if (error instanceof Unreadable) return undefined
    throw error
  }
  const text = String.fromCodePoint(...input.bytes.subarray(0, recordBytes))
  const [, fields = "", digits = "", checksum] = /^((\S+) .*) (\d+) *\n$/.exec(text) ?? []
  const zxid = Number(checksum) === crcEnd(crcOfBytes(crcBegin, input.bytes, 0, fields.length)) ? Zxid.parse(digits) : undefined
  return zxid === undefined || Zxid.isMarker(zxid) ? undefined : zxid
}

/**
 * Finds a commit that too many servers lack. Only servers that have recorded it themselves count, because the files of the others may have
 * been read or copied before it. Other rules report the servers that notice their loss.
 */
export const lostCommit = (facts: Facts): { readonly zxid: Zxid.Zxid; readonly ids: readonly number[] } | undefined => {
  const records = facts.servers.flatMap(({ facts: { lastCommit, state, loss, names } }, position) =>
    lastCommit === undefined || state === undefined || loss !== undefined
      ? []
      : [{ id: facts.ids[position] ?? -1, lastCommit, last: state.last, identity: identityIn(names.data.names) }],
  )
  for (const { lastCommit: zxid, identity } of records) {
    // The audit may get only some members. Without myid, they count as the voters only if their number fits.
    const voters = areIdsKnown(facts) ? identity.voters : identity.voters.length === facts.ids.length ? facts.ids : []
    if (voters.length === 0 || identity.weights !== undefined) continue
    const ids = records.flatMap(({ id, lastCommit, last }) =>
      Zxid.compare(last, zxid) < 0 && Zxid.compare(zxid, lastCommit) <= 0 ? id : [],
    )
    if (meetsEveryQuorum(majority(voters), (id) => ids.includes(id))) return { zxid, ids }
  }
  return undefined
}
