/** Harms the files of a stopped server, and finds the files that the server must keep afterwards. */
import { isTemporary, logsIn, snapshotsIn } from "../../../src/store/storage/directory.ts"
import { datasync, type FileStep, inData, inLog, syncDirectory, unlink, writeAt } from "../../../src/store/storage/file-step.ts"
import { entryHeadBytes, headerBytes } from "../../../src/store/storage/log-entry.ts"
import { digestOfBytes, directoriesOf, filesIn, type Image } from "./images.ts"
import type { Harm } from "./script.ts"

/** The steps that cause a harm. There are none if the file does not exist. */
export const harmSteps = (image: Image, harm: Harm): readonly FileStep[] => {
  const { data, log } = directoriesOf(image)
  if (harm === "epoch file") return data.names.includes("acceptedEpoch") ? [unlink(inData("acceptedEpoch"))] : []
  const newest = logsIn(log.names).at(-1)
  if (newest === undefined) return []
  if (harm === "newest log") return [unlink(inLog(newest.name))]
  return [writeAt(inLog(newest.name), headerBytes + entryHeadBytes, Uint8Array.of(0x55))]
}

/** The steps that make a harm durable, so that no power loss undoes it. */
export const lastingSteps = (image: Image): readonly FileStep[] => [
  ...logsIn(directoriesOf(image).log.names).map(({ name }) => datasync(inLog(name))),
  syncDirectory("data"),
  syncDirectory("log"),
]

/** True for a file that a server has moved aside or saved. */
export const isKept = (name: string): boolean => /^(?:damaged|discarded|replaced)-/.test(name) && !isTemporary(name)

/** True for a kept file that gets its name only when it is complete. */
const isComplete = (name: string): boolean => isKept(name) && /^(?:damaged-|discarded-snapshot)/.test(name)

/** The digests of the files that must remain. If the files are damaged, these include all snapshots and logs. */
export const keptIn = (image: Image, isDamaged: boolean): readonly string[] =>
  filesIn(image)
    .filter(({ name }) => isComplete(name) || (isDamaged && logsIn([name]).length + snapshotsIn([name]).length > 0))
    .map(({ bytes }) => digestOfBytes(bytes))

/** The digests of logs that were set aside as links, and that a crash has left in use. The next start continues such a log, under both names. */
export const stillInUse = (image: Image): readonly string[] => {
  const digestsOf = (has: (name: string) => boolean): readonly string[] =>
    filesIn(image).flatMap(({ name, bytes }) => (has(name) ? digestOfBytes(bytes) : []))
  const linked = digestsOf((name) => isKept(name) && !isComplete(name))
  return linked.length === 0 ? [] : digestsOf((name) => logsIn([name]).length > 0).filter((digest) => linked.includes(digest))
}
