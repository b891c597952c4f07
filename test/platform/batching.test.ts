/** Batches that skip the wait for the end of a turn still merge the items of a burst. */
import fc from "fast-check"
import { expect, it } from "vitest"
import { batchEnds } from "../../src/platform/batching.ts"

/** Plays turns with these numbers of callbacks, each of which adds an item. Returns the batches of each turn, and the number of waits. */
const play = async (turns: readonly number[]) => {
  const immediates: (() => void)[] = []
  let [items, waits] = [0, 0]
  const atEnd = batchEnds({ setImmediate: (run) => immediates.push(run) as never }, 4, () => items)
  const written: number[][] = []
  const write = (): void => {
    written.at(-1)?.push(items)
    items = 0
  }
  for (const callbacks of turns) {
    written.push([])
    for (let index = 0; index < callbacks; index += 1) {
      items += 1
      if (items === 1) atEnd(write)
      await Promise.resolve()
    }
    waits += immediates.length
    for (const run of immediates.splice(0)) run()
  }
  return { written, waits }
}

it("writes each item in its own turn, in at most 16 batches", async () => {
  const callbacks = fc.oneof({ arbitrary: fc.constant(1), weight: 10 }, fc.integer({ min: 2, max: 60 }))
  await fc.assert(
    fc.asyncProperty(fc.array(callbacks, { size: "medium" }), async (turns) => {
      const { written } = await play(turns)
      expect(written.map((batches) => batches.reduce((sum, items) => sum + items, 0))).toEqual(turns)
      expect(written.filter((batches) => batches.length > 16)).toEqual([])
    }),
  )
})

it("seldom waits for single items, and merges again after the first burst", async () => {
  const singles = Array.from({ length: 100 }, () => 1)
  expect((await play(singles)).waits).toBe(10)
  expect((await play([...singles, 50, 50, 1, 2])).written.slice(-3)).toEqual([[50], [1], [2]])
})
