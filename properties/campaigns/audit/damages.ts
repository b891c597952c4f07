/** All kinds of damage to the transaction logs, snapshots and epoch files of one server. */
import { compare } from "../../../src/base/zxid.ts"
import { adler32 } from "../../../src/store/storage/adler32.ts"
import { logName, snapshotName, snapshotsIn } from "../../../src/store/storage/directory.ts"
import { adjacent, endMark, entryHeadBytes, headerBytes, zxidOf } from "../../../src/store/storage/log-entry.ts"
import { recordsIn } from "../../../src/store/storage/log-record.ts"
import { numberBytes } from "../../../src/store/storage/number-file.ts"
import { txnType } from "../../../src/store/tree/txn.ts"
import {
  changedTxn,
  damagesOf,
  type Damaging,
  type Files,
  flipped,
  type Log,
  logs,
  logWith,
  type Pick,
  snapshots,
  withFiles,
} from "../../worlds/disk/files.ts"

const reported = damagesOf<Damaging>

/** Changes files because of one log that has at least `least` transactions. */
const ofLog =
  (least: number, change: (log: Log, pick: Pick, files: Files) => Parameters<typeof withFiles>[1] | undefined): Damaging =>
  (files, pick) => {
    const all = logs(files).filter(({ entries }) => entries.length >= least)
    const log = all[pick(all.length)]
    const changes = log && change(log, pick, files)
    return changes && withFiles(files, changes)
  }

/** Changes the content of one log that has at least `least` transactions. */
const inLog = (least: number, change: (log: Log, pick: Pick) => Uint8Array): Damaging =>
  ofLog(least, (log, pick) => ({ [log.name]: change(log, pick) }))

/** Changes the transactions of the newest log after the newest snapshot. `change` returns undefined if it cannot damage them. */
const inNewestLog =
  (least: number, change: (txns: readonly Uint8Array[], pick: Pick) => readonly Uint8Array[] | undefined): Damaging =>
  (files, pick) => {
    const log = logs(files).at(-1)
    const label = snapshots(files)[0]?.zxid
    if (log === undefined || label === undefined) return undefined
    const before = log.entries.filter(({ txn }) => compare(zxidOf(txn), label) <= 0)
    const after = log.entries.slice(before.length)
    if (after.length < least) return undefined
    const changed = change(
      after.map(({ txn }) => txn),
      pick,
    )
    return changed && withFiles(files, { [log.name]: logWith(log.bytes, [...before.map(({ txn }) => txn), ...changed]) })
  }

/** An entry that is followed by others, so that the audit cannot take its damage for an interrupted write. */
const middle = ({ entries }: Log, pick: Pick): { readonly at: number; readonly txn: Uint8Array } =>
  entries[pick(entries.length - 1)] ?? { at: headerBytes, txn: new Uint8Array() }

/**
 * Finds a log that the next start needs: the first log that begins after the newest snapshot and is followed by a log of the same epoch.
 * This is never the newest log, whose loss only its record shows.
 */
const neededLog = (files: Files): Log | undefined => {
  const label = snapshots(files)[0]?.zxid
  const all = logs(files)
  return all.find(({ entries }, index) => {
    const [first, last, next] = [entries[0], entries.at(-1), all[index + 1]?.entries[0]].map((entry) => entry && zxidOf(entry.txn))
    if (label === undefined || first === undefined || last === undefined || next === undefined) return false
    return compare(first, label) > 0 && adjacent(last, next) && next.counter !== 1
  })
}

/**
 * Changes a log that the next start needs. `end` is the offset of its last transaction. If the log contains that transaction twice, as logs
 * of Apache's servers can, `end` is the offset of the first copy.
 */
const inNeededLog =
  (change: (log: Log, end: number) => Uint8Array): Damaging =>
  (files) => {
    const log = neededLog(files)
    const last = log?.entries.at(-1)
    const end = last && log?.entries.find(({ txn }) => compare(zxidOf(txn), zxidOf(last.txn)) === 0)?.at
    return log === undefined || end === undefined ? undefined : withFiles(files, { [log.name]: change(log, end) })
  }

/** Changes the newest log, if zoocheck has recorded it. Undefined content removes the log. */
const inRecordedLog =
  (change: (log: Log) => Uint8Array | undefined): Damaging =>
  (files) => {
    const [log, [recorded]] = [logs(files).at(-1), recordsIn([...files.keys()])]
    return recorded === undefined || log?.name !== logName(recorded) ? undefined : withFiles(files, { [log.name]: change(log) })
  }

/** Offsets in a transaction: of the low half of its time, of its type, and of the path of a create. */
const timeAt = 24
const typeAt = 28
const pathAt = 32

/** Replaces the first create after the newest snapshot. */
const inCreate = (change: (txn: Uint8Array) => readonly Uint8Array[]): Damaging =>
  inNewestLog(1, (txns) => {
    const at = txns.findIndex((txn) => new DataView(txn.buffer, txn.byteOffset).getInt32(typeAt) === txnType.create)
    const txn = txns[at]
    return txn && txns.toSpliced(at, 1, ...change(txn))
  })

/** A create with so much data that Apache's servers cannot read it with the default of jute.maxbuffer. */
const withLongData = (create: Uint8Array): Uint8Array => {
  const view = new DataView(create.buffer, create.byteOffset)
  const dataAt = pathAt + 4 + view.getInt32(pathAt)
  const rest = create.subarray(dataAt + 4 + Math.max(0, view.getInt32(dataAt)))
  const length = 3 * 1024 * 1024
  const bytes = new Uint8Array(dataAt + 4 + length + rest.length)
  bytes.set(create.subarray(0, dataAt))
  new DataView(bytes.buffer).setInt32(dataAt, length)
  bytes.set(rest, dataAt + 4 + length)
  return bytes
}

const logDamages = [
  ...reported(["log-damaged"], {
    "a bit of a transaction flips": inLog(2, (log, pick) => {
      const { at, txn } = middle(log, pick)
      return flipped(log.bytes, at + entryHeadBytes + pick(txn.length), pick(8))
    }),
    "a bit of a checksum flips": inLog(2, (log, pick) => flipped(log.bytes, middle(log, pick).at + 4 + pick(4), pick(8))),
    "an end mark changes": inLog(2, (log, pick) => {
      const { at, txn } = middle(log, pick)
      const changed = log.bytes.slice()
      changed[at + entryHeadBytes + txn.length] = endMark + 1
      return changed
    }),
  }),
  ...reported(["log-damaged", "log-cut"], {
    "a bit of a length flips": inLog(2, (log, pick) => flipped(log.bytes, middle(log, pick).at + 11, pick(8))),
  }),
  ...reported(["log-foreign"], {
    "the magic number of a log changes": inLog(1, ({ bytes }, pick) => flipped(bytes, pick(4), pick(8))),
    "a log has the content of a snapshot": ofLog(1, ({ name }, _, files) => {
      const [snapshot] = snapshots(files)
      return snapshot && { [name]: snapshot.bytes }
    }),
  }),
  ...reported(["log-cut", "log-damaged", "log-gap"], {
    "a log ends in the middle of a transaction": inLog(1, (log, pick) => {
      const { at, txn } = log.entries[pick(log.entries.length)] ?? middle(log, pick)
      return log.bytes.slice(0, at + entryHeadBytes + pick(txn.length))
    }),
  }),
  ...reported(["log-gap", "digest-differs", "start-refused"], {
    "a log that is needed is missing": (files) => {
      const log = neededLog(files)
      return log === undefined ? undefined : withFiles(files, { [log.name]: undefined })
    },
    "a log that is needed has lost its end": inNeededLog(({ bytes }, end) => bytes.slice(0, end)),
  }),
  ...reported(["log-gap", "log-damaged", "digest-differs", "start-refused"], {
    "the end of a log that is needed is full of zeros": inNeededLog(({ bytes }, end) => bytes.slice().fill(0, end)),
  }),
  // Recovery can notice the loss before it looks at the record: a snapshot may need the log. Without any log, the folder may be the wrong one.
  ...reported(["log-lost", "log-missing", "start-refused"], {
    "the recorded newest log is missing": inRecordedLog(() => undefined),
    "the recorded newest log is empty": inRecordedLog(() => new Uint8Array()),
  }),
  ...reported(["log-name"], {
    "a log is renamed": ofLog(1, ({ name, bytes }) => ({ [name]: undefined, [`${name}f`]: bytes })),
    "two logs are exchanged": (files, pick) => {
      const all = logs(files)
      const index = pick(all.length - 1)
      const [one, other] = [all[index], all[index + 1]]
      return one === undefined || other === undefined ? undefined : withFiles(files, { [one.name]: other.bytes, [other.name]: one.bytes })
    },
    "a log exists twice, the second time under a later name": ofLog(1, ({ name, bytes }) => ({ [`${name}0`]: bytes })),
  }),
  ...reported(["log-gap"], {
    "a transaction is removed": inNewestLog(3, (txns, pick) => txns.toSpliced(1 + pick(txns.length - 2), 1)),
  }),
  ...reported(["log-unordered"], {
    "two transactions are exchanged": inNewestLog(3, (txns, pick) => {
      const at = 1 + pick(txns.length - 2)
      return [...txns.slice(0, at), ...txns.slice(at, at + 2).toReversed(), ...txns.slice(at + 2)]
    }),
  }),
  ...reported(["record-unknown"], {
    "a transaction is of an unknown type": inNewestLog(2, (txns, pick) => {
      const at = pick(txns.length)
      return txns.map((txn, index) => (index === at ? changedTxn(txn, (view) => view.setInt32(typeAt, 99)) : txn))
    }),
  }),
  ...reported(["record-invalid"], {
    "a path of a transaction is invalid, with a valid checksum": inCreate((txn) => [
      changedTxn(txn, (_, bytes) => (bytes[pathAt + 4] = 0x2e)),
    ]),
    "the length of a path is wrong, with a valid checksum": inCreate((txn) => [
      changedTxn(txn, (view) => view.setInt32(pathAt, 0x7fff_0000)),
    ]),
  }),
  ...reported(["log-order"], {
    "a transaction follows another one with the same zxid": inCreate((txn) => [
      txn,
      changedTxn(txn, (view) => view.setUint32(timeAt, view.getUint32(timeAt) + 1)),
    ]),
  }),
  ...reported(["record-too-long"], {
    "a transaction is very long": inCreate((txn) => [withLongData(txn)]),
  }),
]

/** Changes one of the complete snapshots, which `pick` chooses. */
const inSnapshot =
  (change: (bytes: Uint8Array, pick: Pick) => Uint8Array): Damaging =>
  (files, pick) => {
    const all = snapshots(files)
    const one = all[pick(all.length)]
    return one === undefined ? undefined : withFiles(files, { [one.name]: change(one.bytes, pick) })
  }

/** The positions of the two checksums in a snapshot of ZooKeeper 3.6 to 3.8. */
const sealsOf = ({ length }: Uint8Array): readonly [first: number, second: number] => [length - 13 - 20 - 13, length - 13]

/** True if a snapshot has the checksums of ZooKeeper 3.6 to 3.8. */
const isSealed = (bytes: Uint8Array): boolean => {
  const [first] = sealsOf(bytes)
  return first > 0 && new DataView(bytes.buffer, bytes.byteOffset).getUint32(first + 4) === adler32(bytes, 0, first)
}

/** Corrects the checksums of a snapshot after a change of its body. */
const sealed = (bytes: Uint8Array): Uint8Array => {
  const view = new DataView(bytes.buffer)
  const [first, second] = sealsOf(bytes)
  view.setUint32(first + 4, adler32(bytes, 0, first))
  view.setUint32(second + 4, adler32(bytes, 0, second))
  return bytes
}

const snapshotDamages = [
  ...reported(["snapshot-damaged", "snapshot-incomplete"], {
    "a bit of a snapshot flips": inSnapshot((bytes, pick) => flipped(bytes, pick(bytes.length - 46), pick(8))),
  }),
  ...reported(["snapshot-incomplete", "snapshot-missing"], {
    "a snapshot is cut": inSnapshot((bytes, pick) => bytes.slice(0, 1 + pick(bytes.length - 60))),
    "a snapshot is empty": inSnapshot(() => new Uint8Array()),
  }),
  ...reported(["snapshot-incomplete", "snapshot-damaged", "snapshot-missing"], {
    "a snapshot has the content of a log": (files) => {
      const [[snapshot], [log]] = [snapshots(files), logs(files)]
      return snapshot === undefined || log === undefined ? undefined : withFiles(files, { [snapshot.name]: log.bytes })
    },
  }),
  ...reported(["snapshot-differs", "digest-differs", "start-refused", "log-gap"], {
    "two snapshots are exchanged": (files) => {
      const [newest, , older] = snapshots(files)
      if (newest === undefined || older === undefined || older.zxid.counter === 0 || newest.zxid.counter === 0) return undefined
      return withFiles(files, { [newest.name]: older.bytes, [older.name]: newest.bytes })
    },
  }),
  ...reported(["snapshot-differs", "digest-differs"], {
    "an old snapshot exists a second time under a later name": (files) => {
      const [oldest, last] = [snapshots(files).at(-1), logs(files).at(-1)?.entries.at(-1)]
      if (oldest === undefined || last === undefined) return undefined
      const { epoch, counter } = zxidOf(last.txn)
      if (epoch !== 0 && oldest.zxid.epoch === epoch && counter - oldest.zxid.counter < 2) return undefined
      const name = snapshotName({ epoch, counter })
      return files.has(name) ? undefined : withFiles(files, { [name]: oldest.bytes })
    },
    "a node of the newest snapshot is changed, with valid checksums": (files) => {
      const [newest, older] = snapshots(files)
      if (newest === undefined || older === undefined || newest.zxid.counter === 0 || !isSealed(newest.bytes)) return undefined
      // The last node ends with its pzxid.
      const at = newest.bytes.length - 13 - 20 - 13 - 5 - 1
      return withFiles(files, { [newest.name]: sealed(flipped(newest.bytes, at, 0)) })
    },
  }),
  ...reported(["snapshot-missing", "snapshot-none"], {
    "all snapshots are missing": (files) => {
      const all = snapshotsIn([...files.keys()])
      const isNeeded = logs(files).length > 0
      return isNeeded && all.length > 0 ? withFiles(files, Object.fromEntries(all.map(({ name }) => [name, undefined]))) : undefined
    },
  }),
]

/** Replaces the epoch files of a member that has transactions. */
const withEpochs =
  (change: (epoch: number) => Readonly<Record<string, Uint8Array | undefined>>): Damaging =>
  (files) => {
    const last = logs(files).at(-1)?.entries.at(-1)
    const epoch = last === undefined ? 0 : zxidOf(last.txn).epoch
    return epoch === 0 || !files.has("currentEpoch") || !files.has("acceptedEpoch") ? undefined : withFiles(files, change(epoch))
  }

const epochDamages = [
  ...reported(["epoch-behind-log"], {
    "currentEpoch is old": (files, pick) => {
      // A crash of zoocheck can leave an old currentEpoch, which is no damage, so directories with logs of zoocheck are skipped. The
      // headers of these logs have marks where ZooKeeper writes zeros.
      const isOwn = logs(files).some(({ bytes }) => bytes.subarray(8, headerBytes).some((byte) => byte !== 0))
      return isOwn ? undefined : withEpochs((epoch) => ({ currentEpoch: numberBytes(epoch - 1) }))(files, pick)
    },
    "both epoch files are old": withEpochs((epoch) => ({ currentEpoch: numberBytes(epoch - 1), acceptedEpoch: numberBytes(epoch - 1) })),
  }),
  ...reported(["epoch-order"], {
    "acceptedEpoch is old": withEpochs((epoch) => ({ currentEpoch: numberBytes(epoch), acceptedEpoch: numberBytes(epoch - 1) })),
  }),
  ...reported(["epoch-invalid"], {
    "an epoch file has other text": withEpochs(() => ({ currentEpoch: Buffer.from("two") })),
    "an epoch file is empty": withEpochs(() => ({ acceptedEpoch: new Uint8Array() })),
  }),
  ...reported(["epoch-missing"], {
    "one epoch file is missing": withEpochs(() => ({ currentEpoch: undefined })),
  }),
]

export const damages = [...logDamages, ...snapshotDamages, ...epochDamages]
