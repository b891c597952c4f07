/** The traces of servers that commit early, from random runs. */
import * as fc from "fast-check"
import { describe, expect, it } from "vitest"
import { machineWalk, untimedScenarios } from "../../properties/campaigns/machine/walk.ts"
import { runScenario } from "../../properties/engine/walk/walk.ts"
import { checkEmbedded } from "../../properties/traces/embedded.ts"
import { wrongStepIn } from "../../properties/worlds/zab/checks/recorded-core.ts"
import { openServerTrace } from "../../properties/traces/zab/server-trace.ts"
import { recordedIn } from "../properties/worlds/machine/recorded.ts"
import { type Loose, textOf } from "./traces.ts"

const runs = await Promise.all(
  fc
    .sample(untimedScenarios.early, { seed: 1, numRuns: 30 })
    .map((scenario) => runScenario(machineWalk, { only: undefined, mutant: undefined, validate: 0 }, scenario)),
)
const traces = runs.flatMap((run) => [...recordedIn(run).values()].map(({ zab }) => zab))
const open = (lines: readonly Loose[]) => openServerTrace("zab.ndjson", new TextEncoder().encode(textOf(lines)))
const firstWith = (action: string) => traces.find((lines) => lines.some((line) => line["action"] === action))!

it("take only proved steps", () => {
  expect(traces.flatMap((lines) => wrongStepIn(open(lines).events()) ?? [])).toEqual([])
})

it.each(["Announce", "CommitEarly"])("can have %s only for a logged transaction", async (action) => {
  const lines = firstWith(action)
  expect(await checkEmbedded(open(lines))).toMatchObject({ _tag: "Allowed" })
  const wrong = open(
    lines.map((line) => (line["action"] === action ? { ...line, zxid: `0x${(BigInt(line["zxid"] as string) + 99n).toString(16)}` } : line)),
  )
  expect(await checkEmbedded(wrong)).toMatchObject({ event: { record: { action } } })
  expect(wrongStepIn(wrong.events())?.rule).toBe("CommitsWithQuorum")
})

it("need a notice before an early commit", () => {
  const lines = firstWith("CommitEarly").filter((line) => line["action"] !== "HearNotice")
  expect(wrongStepIn(open(lines).events())?.rule).toBe("CommitsWithQuorum")
})

describe("a leader's commit for a returning follower", () => {
  const lines = firstWith("CommitNoticed")
  const changed = (action: string, fields: Loose) =>
    open(lines.map((line) => (line["action"] === action ? { ...line, packet: { ...(line["packet"] as Loose), ...fields } } : line)))

  it("is allowed", async () => {
    expect(await checkEmbedded(open(lines))).toMatchObject({ _tag: "Allowed" })
  })

  it("needs the follower's report", async () => {
    const wrong = changed("CommitNoticed", { zxid: "0x0" })
    expect(await checkEmbedded(wrong)).toMatchObject({ event: { record: { action: "CommitNoticed" } } })
    expect(wrongStepIn(wrong.events())?.rule).toBe("CommitsWithQuorum")
  })

  it("needs a notice", () => {
    expect(wrongStepIn(open(lines.filter((line) => line["action"] !== "Announce")).events())?.rule).toBe("CommitsWithQuorum")
  })

  it("needs intact files", () => {
    expect(wrongStepIn(changed("HearFollowerInfo", { intact: undefined }).events())?.rule).toBe("LostCountsForNothing")
  })
})
