// The state machine of src/server runs as a subject in the simulated ensemble.
import { describe, expect, it } from "vitest"
import { openSubject } from "../../../properties/host/subject.ts"
import { moduleWith } from "../modules.ts"
import { serverRun } from "./runs.ts"

const seeds = Array.from({ length: 40 }, (_, at) => at + 1)

describe("a correct complete server", () => {
  it("that shows its state causes the same runs as the server of src", async () => {
    const { file } = await openSubject(moduleWith("server", "serverPart()"))
    for (const seed of seeds) {
      const [own, hosted] = await Promise.all([undefined, file].map((subject) => serverRun(seed, { subject })))
      expect([seed, hosted?.violated]).toEqual([seed, undefined])
      // Subjects meet no leaders of Apache's.
      if (own?.constants.apacheLeaders !== true) expect(hosted?.events).toEqual(own?.events)
    }
  })

  it("that hides its state violates no property", async () => {
    const { file } = await openSubject(moduleWith("server", "serverPart(undefined, true)"))
    for (const seed of seeds) expect([seed, (await serverRun(seed, { subject: file })).violated]).toEqual([seed, undefined])
  })
})
