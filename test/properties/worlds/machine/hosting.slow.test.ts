// The state machine of src/protocol/server runs as a subject in the simulated ensemble.
import { describe, expect, it } from "vitest"
import { openSubject } from "../../../../properties/engine/subject/subject.ts"
import { settingOf } from "../../../../properties/worlds/machine/bounds.ts"
import { codeOf } from "../../../../properties/worlds/machine/events.ts"
import { beginningIn } from "../../../../properties/worlds/machine/exploration.ts"
import { after, possible } from "../../../../properties/worlds/machine/running.ts"
import { first, protocol, stageOf } from "../../../../properties/worlds/machine/world.ts"
import { moduleWith } from "../modules.ts"
import { serverRun } from "./runs.ts"

const seeds = Array.from({ length: 40 }, (_, at) => at + 1)

describe("a correct server state machine", () => {
  it("that shows its state has the same possible events as the server of src, in every state of its runs", async () => {
    const { file } = await openSubject(moduleWith("server", "serverPart()"))
    for (const seed of seeds) {
      const { constants, events, violated } = await serverRun(seed, { subject: file })
      expect([seed, violated]).toEqual([seed, undefined])
      let [own, hosted] = [first(stageOf(settingOf(constants, true), protocol)), beginningIn(constants, undefined, file)]
      for (const event of events) {
        ;[own, hosted] = [after(own, event).world, after(hosted, event).world]
        expect(possible(hosted).map(codeOf).join(), `seed ${seed}`).toBe(possible(own).map(codeOf).join())
      }
    }
  })

  it("that hides its state violates no property", async () => {
    const { file } = await openSubject(moduleWith("server", "serverPart(undefined, true)"))
    for (const seed of seeds) expect([seed, (await serverRun(seed, { subject: file })).violated]).toEqual([seed, undefined])
  })
})
