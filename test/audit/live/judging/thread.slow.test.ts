// Long histories are checked in a thread, which leaves the process free for its sessions and for Ctrl-C.
import { describe, expect, it } from "vitest"
import type { Recorded } from "../../../../src/audit/live/judging/evidence.ts"
import { judgeAside } from "../../../../src/audit/live/judging/thread.ts"
import { judge } from "../../../../src/audit/live/judging/verdict.ts"
import { generateHistory } from "../generated-history.ts"

const { histories, last, living } = generateHistory({ clients: 8, operations: 12_000, seed: 1 })

describe("a long history", () => {
  it("has the same result in a thread, while timers of the process run", async () => {
    const nodes = new Map([...(last?.nodes ?? [])].slice(1))
    const lacking = last && { ...last, nodes }
    let ticks = 0
    const timer = setInterval(() => (ticks += 1), 1)
    const judgement = await judgeAside({ histories, last: lacking, living })
    clearInterval(timer)
    expect(judgement).toEqual(judge(histories, lacking, { living }))
    expect(judgement.violations).not.toEqual([])
    expect(ticks).toBeGreaterThan(1)
  })

  it("is abandoned after an interruption", async () => {
    const stopping = new AbortController()
    const judging = judgeAside({ histories, last, living }, { signal: stopping.signal })
    stopping.abort(new Error("interrupted"))
    await expect(judging).rejects.toThrow("interrupted")
    await expect(judgeAside({ histories, last, living }, { signal: stopping.signal })).rejects.toThrow("interrupted")
  })
})

it("reports a check that fails, so that the caller can save the history", async () => {
  const invalid = [{ client: "a", entries: [{ _tag: "answered" }] }] as unknown as Recorded["histories"]
  await expect(judgeAside({ histories: invalid, last: undefined, living: undefined })).rejects.toThrow(
    /^the history could not be checked: /,
  )
})
