// The state machine of src/protocol/zookeeper/zab runs as a subject in the simulated ensemble, which sees only its packets, disk tasks and tree.
import { describe, expect, it } from "vitest"
import { openSubject } from "../../../../properties/engine/subject/subject.ts"
import { stepsOf } from "../../../../properties/worlds/zab/report/lines.ts"
import { validateTrace } from "../../../../properties/traces/embedded.ts"
import { openRun } from "../../../../properties/worlds/zab/checks/recording.ts"
import { moduleWith } from "../modules.ts"
import { firstSeed, zabRun } from "./runs.ts"

const follower = await openSubject(moduleWith("follower", "followerPart()"))
const zab = await openSubject(moduleWith("zab", "zabPart()"))
const later = await openSubject(moduleWith("zab", "zabPart(undefined, true)"))

const seeds = Array.from({ length: 40 }, (_, at) => at + 1)

describe("a correct subject", () => {
  it("that is a follower causes the same runs as the server of src", async () => {
    for (const seed of seeds) {
      const runs = await Promise.all([follower.file, undefined].map((subject) => zabRun(seed, { subject })))
      const [hosted, own] = runs.map(({ first, events, violated }) => {
        const servers = stepsOf(first, events).at(-1)?.after.servers
        return { events, violated, disks: servers?.map(({ disk, tree }) => ({ disk, tree })) }
      })
      expect(hosted?.violated).toBeUndefined()
      expect(hosted).toEqual(own)
    }
  })

  it("gets no packet after it has refused a TRUNC, because the connection ends", async () => {
    const { file } = await openSubject(moduleWith("follower", "strictFollowerPart()"))
    const refusing = await firstSeed(async (seed) => {
      let isRefused = false
      const { violated } = await zabRun(seed, { subject: file }, ({ action }) => void (isRefused ||= action === "RefuseTrunc"))
      expect([seed, violated]).toEqual([seed, undefined])
      return isRefused
    })
    expect(refusing).toBeDefined()
  })

  it.each([
    ["applies transactions at once", zab, false],
    ["applies transactions later", later, true],
  ] as const)("that is a Zab and %s violates no property", async (_, subject, appliesLater) => {
    for (const seed of seeds) {
      const run = await zabRun(seed, { subject: subject.file })
      expect([seed, run.violated, run.constants.commitThread]).toEqual([seed, undefined, appliesLater])
    }
  })

  it.each([follower, zab, later])("takes only steps that the specification allows: $file", async (subject) => {
    for (const seed of [1, 2]) {
      const { first, events } = await zabRun(seed, { subject: subject.file })
      expect(await validateTrace(openRun(first.stage, events))).toEqual({ steps: events.length, rejected: undefined })
    }
  })
})
