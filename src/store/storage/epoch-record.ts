/**
 * The record of the epochs: an empty file in dataDir whose name repeats acceptedEpoch and currentEpoch. The epoch files have no checksum.
 * With a lower digit in one of them, a member would break a promise, or lose an election to a server that lacks acknowledged transactions.
 *
 * The record is written after the epoch files, and needs no sync: epochs only grow, so an outdated record proves less, but nothing wrong.
 * For the same reason, it stays valid if Apache ZooKeeper uses the folder.
 */
import { type FileStep, renewRecord } from "./file-step.ts"
import type { Epochs } from "./recovery-rules.ts"

const pattern = /^epochs-(\d{1,10})-(\d{1,10})$/

/** The records of epochs among the file names of dataDir. */
export const epochRecordsIn = (names: readonly string[]): readonly string[] => names.filter((name) => pattern.test(name))

/** The steps that record epochs, which must be durable in the epoch files. */
export const recordEpochs = (names: readonly string[], { accepted, current }: Epochs): readonly FileStep[] =>
  renewRecord(epochRecordsIn(names), `epochs-${accepted}-${current}`)

/** The defect, as a clause, if an epoch is lower than a recorded one. */
export const loweredEpoch = (names: readonly string[], { accepted, current }: Epochs): string | undefined => {
  const higher = epochRecordsIn(names).find((name) => {
    const [, recordedAccepted, recordedCurrent] = pattern.exec(name) ?? []
    return Number(recordedAccepted) > accepted || Number(recordedCurrent) > current
  })
  return higher && `acceptedEpoch is ${accepted} and currentEpoch is ${current}, but the file ${higher} shows that a higher one was written`
}
