/** One implementation replaces the other, server by server, with the existing files, while the ensemble runs. */
import { describe, expect, it } from "vitest"
import { isDeep } from "../deep.ts"
import { recovered } from "./data-directory.ts"
import { ensembleOf, type Kind, ledByLast } from "./ensemble.ts"
import { makeTail, tail } from "./histories.ts"
import { endAll } from "./remains.ts"
import { replaceAll } from "./replacing.ts"
import { apacheFor } from "./servers.ts"
import { workload } from "./workload.ts"
import { writeHistoryOf, clientOf } from "./writes.ts"

describe("an ensemble of Apache's servers", () => {
  it("can be replaced by zoocheck and back without losing a write", { timeout: 1_200_000 }, async (context) => {
    const apache = apacheFor(context)
    // The data includes sessions with ephemeral nodes.
    const properties = ["zookeeper.snapCount=40"]
    const ensemble = await ensembleOf(context, { 1: "Apache", 2: "Apache", 3: "Apache" }, { properties })
    const leader = await ensemble.untilServing("all serve")
    const history = writeHistoryOf(ensemble)
    const [client, passing] = [ensemble.client(), ensemble.client()]
    await workload(apache, ensemble.place(leader).clientPort, client, passing)
    const seen = (await client.dump()).filter(({ path }) => path.startsWith("/open") || path.startsWith("/private"))
    expect(seen.length).toBe(5)
    client.kill()
    await replaceAll(ensemble, history, "zoocheck")
    await replaceAll(ensemble, history, "Apache")
    const reader = await clientOf(ensemble, await ensemble.untilServing("all serve"))
    const now = (await reader.dump()).filter(({ path }) => path.startsWith("/open") || path.startsWith("/private"))
    reader.kill()
    expect(now).toEqual(seen)
    await endAll(ensemble)
  })
})

// In the normal run, catch-up.slow.test.ts truncates a log with a leader of the other implementation.
describe.runIf(isDeep)("a log with an uncommitted transaction", () => {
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
