/**
 * Renumbers the counters of zxids. The specification encodes a zxid as one number, with a counter below 16, and only compares counters. So
 * the counters that occur in an epoch become 1, 2, 3 and so on, in ascending order. Counter 0 stands for the beginning of an epoch, and
 * stays 0.
 */
import * as Zxid from "../../src/base/zxid.ts"
import { FieldError } from "./fields.ts"
import { type Line, TraceError } from "./lines.ts"

/** Counters in the specification are below this limit. */
export const counterLimit = 16

/** Converts zxids to numbers of the specification, and back. */
export type Renaming = { readonly number: (zxid: Zxid.Zxid) => number; readonly zxid: (number: number) => Zxid.Zxid }

const written = /"(0x[0-9a-fA-F]{1,16})"/g

/** Creates the conversion for the zxids in these lines. @throws TraceError if an epoch has too many different counters */
export const renamingOf = (file: string, lines: Iterable<Line>): Renaming => {
  const texts = new Set<string>()
  /** The counters of each epoch in ascending order, beginning with 0. */
  const counters = new Map<number, readonly number[]>()
  for (const { number, text } of lines)
    for (const [, digits = ""] of text.matchAll(written)) {
      if (texts.has(digits)) continue
      texts.add(digits)
      const zxid = Zxid.parse(digits)
      const known = counters.get(zxid?.epoch ?? 0) ?? [0]
      if (zxid === undefined || zxid.epoch < 0 || known.includes(zxid.counter)) continue
      if (known.length === counterLimit)
        throw new TraceError(
          file,
          number,
          `${Zxid.format(zxid)} is the ${known.length}th different zxid of epoch ${zxid.epoch}; the specification supports ${counterLimit - 1}, so check a shorter trace`,
        )
      const all = [...known, zxid.counter].toSorted((a, b) => a - b)
      counters.set(zxid.epoch, all)
    }
  return {
    number: ({ epoch, counter }) => {
      const rank = counter === 0 ? 0 : (counters.get(epoch)?.indexOf(counter) ?? -1)
      // The zxids were collected from the text of the lines, where a zxid with an escape sequence is not recognised.
      if (rank < 0) throw new FieldError(`${Zxid.format({ epoch, counter })} contains an escape sequence; write zxids without \\u`)
      return counterLimit * epoch + rank
    },
    zxid: (number) => {
      if (number < 0) return Zxid.uninitialized
      const epoch = Math.floor(number / counterLimit)
      return { epoch, counter: counters.get(epoch)?.[number % counterLimit] ?? 0 }
    },
  }
}
