/** The disk steps that add a snapshot: a periodic one of the server's own tree, or one from the leader. */
import { assert } from "../../base/assert.ts"
import { type Sizes, usualSizes } from "../../base/sizes.ts"
import * as Zxid from "../../base/zxid.ts"
import { type FileNames, replacementMarkerName, snapshotName, temporaryName } from "./directory.ts"
import { create, datasync, type FileName, type FileStep, inData, rename, syncDirectory, unlink, writeAt, writePart } from "./file-step.ts"
import type { LogWriter } from "./log-writer.ts"
import { removeReplaced } from "./recovery-steps.ts"
import { type SnapshotDigest, snapshotHeader, snapshotParts, type SnapshotSum, snapshotTrailer, summed } from "./snapshot-frame.ts"

type SnapshotWriter = { readonly label: Zxid.Zxid; readonly written: SnapshotSum }

/** The next state of the snapshot writer, valid once all steps are done. */
type SnapshotPlan = { readonly writer: SnapshotWriter; readonly steps: readonly FileStep[] }

const temporaryOf = (label: Zxid.Zxid): ReturnType<typeof inData> => inData(temporaryName(snapshotName(label)))

/**
 * Begins a snapshot that is written while transactions are being applied. (Apache: FileTxnSnapLog.save, FileSnap.serialize.) Its label,
 * which is the zxid in its name, is the last transaction that was applied when the snapshot began. Its nodes can be newer. The file gets
 * its final name only when it is complete and durable.
 */
export const beginSnapshot = (label: Zxid.Zxid): SnapshotPlan => {
  const header = snapshotHeader()
  const file = temporaryOf(label)
  return { writer: { label, written: summed(undefined, header) }, steps: [create(file), writeAt(file, 0, header)] }
}

/** Writes the next part of the body, which consists of sessions, ACLs and nodes. */
export const continueSnapshot = ({ label, written }: SnapshotWriter, part: Uint8Array, sizes = usualSizes.storage): SnapshotPlan => ({
  writer: { label, written: summed(written, part) },
  steps: writePart(temporaryOf(label), written.length, part, sizes),
})

/** True if every transaction up to `through` is flushed. A zxid with counter 0 stands for all transactions of earlier epochs. */
const isFlushed = ({ flushed, waiting }: LogWriter, through: Zxid.Zxid): boolean =>
  Zxid.compare(through, flushed) <= 0 || (Zxid.isMarker(through) && waiting.length === 0)

/**
 * Completes a snapshot whose nodes contain no changes of transactions after `through`.
 * (Spec: NameSnapshot and SyncSnapshotName in module Recovery.)
 *
 * @throws InvariantViolation if the log is not flushed up to `through`: after a power loss the snapshot would contain parts of
 * transactions that the log has lost
 */
export const endSnapshot = (
  { label, written }: SnapshotWriter,
  through: Zxid.Zxid,
  digest: SnapshotDigest | undefined,
  log: LogWriter,
): readonly FileStep[] => {
  assert(isFlushed(log, through), `the log is flushed up to ${Zxid.format(through)} before a snapshot is completed`)
  const file = temporaryOf(label)
  return [
    writeAt(file, written.length, snapshotTrailer(written, digest)),
    datasync(file),
    rename(file, snapshotName(label)),
    syncDirectory("data"),
  ]
}

/** The steps that write a complete snapshot file durably. Reads the body part by part, so that only one part is in memory. */
function* writeWhole(
  file: FileName,
  body: Iterable<Uint8Array>,
  digest: SnapshotDigest | undefined,
  sizes: Sizes["storage"],
): Generator<FileStep, void, undefined> {
  yield create(file)
  let offset = 0
  for (const part of snapshotParts(body, digest)) {
    yield* writePart(file, offset, part, sizes)
    offset += part.length
  }
  yield datasync(file)
}

/** The steps that save a snapshot in dataDir under a name that recovery ignores. */
export function* saveAs(
  name: string,
  body: Iterable<Uint8Array>,
  digest: SnapshotDigest,
  sizes = usualSizes.storage,
): Generator<FileStep, void, undefined> {
  const temporary = inData(temporaryName(name))
  yield* writeWhole(temporary, body, digest, sizes)
  yield* [rename(temporary, name), syncDirectory("data")]
}

/**
 * The steps that install the leader's snapshot with the zxid `label` in place of all other data of a server (SNAP). (Spec: Snap in module
 * Recovery. Apache: Learner.syncWithLeader, which leaves the log as it is, ZOOKEEPER-2832.)
 *
 * After a crash the server has either its old data or the snapshot, never the snapshot with transactions of another history. The decisive
 * step is the rename of the snapshot's temporary file. Before it, the old data is valid. After it, a marker file shows that all other
 * snapshots and logs are invalid. The marker file is created before the rename. Recovery ignores the marker file while the temporary file
 * exists, because the rename is not done yet. A file with the final name would not prove that the rename is done, because an older snapshot
 * can have the same name.
 *
 * `body` is the tree in parts, or a durable file in dataDir with the whole snapshot.
 */
export function* install(
  directories: FileNames,
  label: Zxid.Zxid,
  body: Iterable<Uint8Array> | FileName,
  sizes = usualSizes.storage,
): Generator<FileStep, void, undefined> {
  const name = snapshotName(label)
  const [temporary, marker] = [inData(temporaryName(name)), inData(replacementMarkerName(label))]
  yield* "folder" in body ? [rename(body, temporary.name)] : writeWhole(temporary, body, undefined, sizes)
  yield* [
    syncDirectory("data"),
    create(marker),
    syncDirectory("data"),
    rename(temporary, name),
    syncDirectory("data"),
    ...removeReplaced(directories, name),
    unlink(marker),
    syncDirectory("data"),
  ]
}
