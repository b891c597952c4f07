/** Each implementation truncates a log that the other has written. */
import { describe, expect, it } from "vitest"
import { recovered } from "./data-directory.ts"
import { type Kind, ledByLast } from "./ensemble.ts"
import { makeTail, tail } from "./histories.ts"
import { endAll } from "./remains.ts"
import { writeHistoryOf } from "./writes.ts"

describe("a log with an uncommitted transaction", () => {
  for (const [writer, cutter] of [
    ["zoocheck", "Apache"],
    ["Apache", "zoocheck"],
  ] as const satisfies readonly (readonly [Kind, Kind])[])
    it(`of ${writer} is truncated by ${cutter}, and can then be used by ${writer} again`, { timeout: 900_000 }, async (context) => {
      const away = 3
      const ensemble = await ledByLast(context, { 1: cutter, 2: cutter, [away]: writer })
      const history = writeHistoryOf(ensemble)
      await history.write(away, 10)
      await makeTail(ensemble, history, away)
      const { dataDir } = ensemble.place(away)
      const { last } = recovered(dataDir)
      expect(recovered(dataDir).nodes.some(({ path }) => path === tail)).toBe(true)
      ensemble.convert(away, cutter)
      ensemble.start(away)
      await ensemble.untilServing("it is back")
      expect(ensemble.process(away).output()).toMatch(/TRUNC|Truncating log/)
      await ensemble.kill(away)
      expect(recovered(dataDir).last < last).toBe(true)
      ensemble.convert(away, writer)
      ensemble.start(away)
      await history.write(await ensemble.untilServing("it is back as what it was"), 5)
      await history.check("in the end")
      await endAll(ensemble)
    })
})
