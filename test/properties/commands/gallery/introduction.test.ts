import { describe, expect, it } from "vitest"
import { explanationsOf, violationsOf } from "../../../../src/page/manual.ts"
import { introduction } from "../../../../properties/commands/gallery/introduction.ts"

describe("the introduction of the gallery", () => {
  const { steps, chapters = [], lanes } = introduction()

  it("has an election, a write, a failover and the return of the old leader", () => {
    expect(chapters.map(({ title }) => title)).toEqual([
      "Election",
      "Write",
      "Failover",
      "Write in the new epoch",
      "Return of the old leader",
    ])
    const actionsIn = (chapter: number): ReadonlySet<string> =>
      new Set(steps.slice(chapters[chapter]?.step, chapters[chapter + 1]?.step).map(({ action }) => action))
    expect(actionsIn(0)).toContain("HearNewLeaderAck")
    expect(actionsIn(1)).toContain("HearCommit")
    expect(actionsIn(2)).toContain("Crash")
    expect(actionsIn(4)).toContain("HearDiff")
  })

  it("ends with the same log on all disks", () => {
    const logs = new Map(
      steps.flatMap(({ changes }) => changes.flatMap(([lane, name, value]) => (name === "log" ? [[lane, value] as const] : []))),
    )
    expect([...logs.keys()].map((lane) => lanes[lane]?.name)).toEqual(["disk", "disk", "disk"])
    expect(new Set(logs.values())).toEqual(new Set(["1.1, 2.1, 3.1"]))
  })

  it("explains each of its actions", () => {
    const actions = new Set(steps.map(({ action }) => action))
    expect([...actions].filter((action) => explanationsOf(steps)[action] === undefined)).toEqual([])
  })

  it("describes properties in the words of the manual", () => {
    expect(violationsOf(["OneLeaderPerEpoch", "Unknown"])).toEqual([
      { property: "OneLeaderPerEpoch", guarantee: "Two leaders never establish the same epoch" },
      { property: "Unknown" },
    ])
    expect(violationsOf(["AdvertisedIsDurable"], "Synchronization")).toEqual([
      { property: "AdvertisedIsDurable", guarantee: "The history that a server claims is exactly what it has, even after a power loss" },
    ])
  })
})
