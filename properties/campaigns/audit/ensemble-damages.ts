/** Damage that the audit can only find by comparing the servers of an ensemble. */
import { headerBytes, zxidOf } from "../../../src/store/storage/log-entry.ts"
import { numberBytes } from "../../../src/store/storage/number-file.ts"
import { changedTxn, damagesOf, type Files, flipped, logs, logWith, withFiles } from "../../worlds/disk/files.ts"

/** The files of the servers, with their ids. */
type Members = readonly { readonly id: number; readonly files: Files }[]

/** Damages the files of three servers with equal histories of at least two epochs. `other` is the directory of a standalone server. */
type Damaging = (members: Members, other: Files) => Members

const reported = damagesOf<Damaging>

const inFirst =
  (change: (files: Files) => Files): Damaging =>
  ([first, ...others]) =>
    first === undefined ? others : [{ ...first, files: change(first.files) }, ...others]

/** Replaces the transactions of a log of the first server; `index` -1 is the last log. */
const inLog = (index: number, change: (txns: readonly Uint8Array[]) => readonly Uint8Array[]): Damaging =>
  inFirst((files) => {
    const log = logs(files).at(index)
    return log === undefined ? files : withFiles(files, { [log.name]: logWith(log.bytes, change(log.entries.map(({ txn }) => txn))) })
  })

/** The epoch files of a server that has followed a later leader. */
const laterEpochs = { acceptedEpoch: numberBytes(99), currentEpoch: numberBytes(99) }

/** Offsets in a transaction: of the low half of its time, and of the counter in its zxid. */
const timeAt = 24
const counterAt = 16

export const ensembleDamages = [
  ...reported(["id-duplicate"], {
    "two servers have the same id": ([first, second, ...others]) =>
      first === undefined || second === undefined ? [] : [first, { ...second, id: first.id }, ...others],
  }),
  ...reported(["histories-diverge"], {
    "a server has a different transaction for a zxid than the other servers": inLog(-1, (txns) =>
      txns.map((txn, index) => (index === 1 ? changedTxn(txn, (view) => view.setUint32(timeAt, view.getUint32(timeAt) + 1)) : txn)),
    ),
    "a server has kept a transaction that was never committed": inLog(0, (txns) => {
      const last = txns.at(-1)
      return last === undefined ? txns : [...txns, changedTxn(last, (view) => view.setUint32(counterAt, zxidOf(last).counter + 1))]
    }),
  }),
  ...reported(["acknowledged-lost"], {
    "a server has the epoch files of another one, and an old history": inFirst((files) => {
      const last = logs(files).at(-1)
      return last === undefined ? files : withFiles(files, { ...laterEpochs, [last.name]: last.bytes.slice(0, headerBytes) })
    }),
  }),
  ...reported(["acknowledged-endangered"], {
    "a server has recorded the epoch of the leader, and not its transactions": (members) =>
      members.map((member, index) => {
        const last = logs(member.files).at(-1)
        if (index === 1 || last === undefined) return member
        const log = index === 0 ? last.bytes.slice(0, headerBytes) : last.bytes
        return { ...member, files: withFiles(member.files, { ...laterEpochs, [last.name]: log }) }
      }),
  }),
  ...reported(["histories-unrelated", "histories-diverge"], {
    "a server has the directory of a standalone server": ([first, ...others], other) =>
      first === undefined ? others : [{ ...first, files: other }, ...others],
  }),
  ...reported(["quorum-missing"], {
    "two of three servers cannot start": (members) =>
      members.map((member, index) => {
        const log = logs(member.files)[0]
        return index === 2 || log === undefined
          ? member
          : { ...member, files: withFiles(member.files, { [log.name]: flipped(log.bytes, headerBytes + 20) }) }
      }),
  }),
]
