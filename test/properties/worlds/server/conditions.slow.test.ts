/** The table of conditions, and the sentences that the checks of the log need. */
import { readdirSync, readFileSync } from "node:fs"
import { expect, it } from "vitest"
import {
  allConditions,
  areMixed,
  type Condition,
  conditionNamed,
  drawConditions,
  conditionsOf,
  excludeEachOther,
  inEffect,
} from "../../../../properties/worlds/server/campaigns.ts"
import { sentences } from "../../../../properties/worlds/server/checks/log.ts"
import { drawRun } from "../../../../properties/worlds/server/drawing.ts"
import { scenarioOf } from "../../../../properties/campaigns/server/scenarios.ts"

it("each file of a condition has its line, and names only conditions that exist", () => {
  const files = readdirSync("properties/worlds/server/conditions").filter((file) => file !== "all.ts" && file !== "sizes.ts")
  const named = allConditions
    .map(conditionNamed)
    .flatMap(({ replaces = [], tolerates = [], avoids = [] }) => [...(replaces === "all" ? [] : replaces), ...tolerates, ...avoids])
  expect(allConditions).toEqual(expect.arrayContaining([...files.map((file) => file.replace(".ts", "")), ...named]))
})

it.each(["server", "service", "soak", "members"] as const)("the campaign %s draws all pairs that can exist", (campaign) => {
  const pairsOf = (some: readonly Condition[]) => some.flatMap((one) => some.map((other) => [one, other] as const))
  const drawn = new Set(Array.from({ length: 20_000 }, (_, seed) => pairsOf(drawConditions(campaign, seed)).map(String)).flat())
  const possible = pairsOf(conditionsOf(campaign).filter((one) => conditionNamed(one).share > 0))
  expect(drawn).toEqual(new Set(possible.filter((pair) => !excludeEachOther(...pair)).map(String)))
})

it("a failover keeps its time limits beside losses, but not beside hangs", () => {
  expect(areMixed(["failover", "losses", "shortages", "scrubbing", "five"])).toBe(false)
  expect(areMixed(["failover", "hangs"])).toBe(true)
})

it("overload, TLS, lost disks and changes of members meet in one run", () => {
  const conditions = ["overload", "reconfig", "losses", "tls"] as const
  expect(inEffect(conditions)).toEqual(conditions)
  expect(drawRun(scenarioOf({ seed: 1, seconds: 0, conditions })).shape).toMatchObject({
    reconfigures: true,
    tls: "always",
    comparesSteps: true,
  })
})

it.each(Object.values(sentences))("the log still has the words %j", (words, file) => {
  const code = readFileSync(`src/${file}`, "utf8").replaceAll(/^\s*(?:\/\/|\/?\*).*$/gm, "")
  expect(code).toContain(words)
})
