/** The start of a thread does not count towards the duration of a search, so a short campaign on a busy machine still has a run. */
import { expect, it } from "vitest"
import { search } from "../../../properties/engine/search.ts"

it("plays a run although its thread starts after the time", async () => {
  const thread = `
    import { serveSearch } from "${new URL("../../../properties/engine/search.ts", import.meta.url).href}"
    await new Promise((resolve) => setTimeout(resolve, 3000))
    serveSearch({ empty: () => ({ cpuMs: 0 }) }, async ({ numbers }) => numbers.next().value)`
  const { findings } = await search({
    about: "",
    program: new URL(`data:text/javascript,${encodeURIComponent(thread)}`),
    options: { seed: 1, seconds: 1, threads: 1, json: true },
    counters: { empty: () => ({ cpuMs: 0 }), add: () => undefined },
    progressLine: () => "",
    isDecided: () => false,
  })
  expect(findings).toEqual([0])
})
