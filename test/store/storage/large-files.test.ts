/** Positions in logs of more than 4 GiB are exact. The tests begin to read at such a position, so that no large file is necessary. */
import { expect, it } from "vitest"
import { entriesAfter } from "../../../src/store/storage/after-damage.ts"
import { durableMark, durableMarkAt, entryFrameBytes, headerBytes } from "../../../src/store/storage/log-entry.ts"
import { type LogEnd, scanEntries } from "../../../src/store/storage/log-scan.ts"
import { type Input, inputFrom, type Reading, readWith } from "../../../src/wire/input.ts"
import { contentOf, logs, logWith } from "../../../properties/worlds/disk/files.ts"
import { filesIn } from "./recorded-directories.ts"

/** The offset at which the file seems to begin. */
const begin = 5 * 2 ** 30

const read = <A>(bytes: Uint8Array, reading: (input: Input<number>) => Reading<A, number>): A => {
  const input = inputFrom((offset) => offset)
  input.offset = begin
  return readWith(reading(input), (offset) => bytes.subarray(offset - begin))
}

const files = filesIn("standalone-data")
const [log] = logs(files)
const txns = (log?.entries ?? []).map(({ txn }) => txn).slice(0, 3)
const bytes = logWith(contentOf(files, log?.name ?? ""), txns)
const offsets = txns.map((_, index) =>
  txns.slice(0, index).reduce((sum, { length }) => sum + length + entryFrameBytes, begin + headerBytes),
)
const end = (offsets.at(-1) ?? 0) + (txns.at(-1)?.length ?? 0) + entryFrameBytes

/** Scans a log that was flushed up to an offset. */
const scan = (content: Uint8Array, durable: number): LogEnd => {
  const marked = content.slice()
  marked.set(durableMark(durable), durableMarkAt)
  return read(marked, (input) => scanEntries(input, () => true))
}

it("finds the end of a log, and damage before the offset up to which it was flushed", () => {
  expect(scan(bytes, end)).toMatchObject({ offset: end, records: 3, mark: { durable: end } })
  const zeros = bytes.slice()
  zeros.fill(0, (offsets[2] ?? 0) - begin)
  expect(scan(zeros, end)).toMatchObject({ offset: offsets[2], records: 2, why: { _tag: "Damaged" } })
  expect(scan(zeros, offsets[2] ?? 0)).toMatchObject({ offset: offsets[2], records: 2, why: { _tag: "Padding" } })
})

it("finds the transactions after damage", () => {
  const runs = read(bytes, (input) => entriesAfter(input, (offsets[1] ?? 0) + 1, () => true))
  expect(runs).toMatchObject([{ begin: offsets[2], end, records: 1 }])
})
