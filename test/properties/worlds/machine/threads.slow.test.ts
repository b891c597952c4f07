/**
 * A thread explores received states as if it had found them itself, although its caches only know the states of other levels. The levels
 * are divided between two threads in a fixed way here, so that a difference appears in every run.
 */
import { describe, expect, it } from "vitest"
import type { Breach } from "../../../../properties/engine/explorer/expansion.ts"
import { visitedMemory } from "../../../../properties/engine/explorer/visited.ts"
import { threadOf } from "../../../../properties/engine/explorer/worker.ts"
import { serverMutantNamed } from "../../../../properties/worlds/machine/mutants/server.ts"
import { prepare, type Task } from "../../../../properties/worlds/machine/exploration.ts"

type Result = { readonly distinct: number; readonly violated: Breach["properties"] }

/** Explores a bound. The second thread expands the levels from `from` to `until`, and the first thread all others. */
const divided = async (task: Task, from: number, until: number): Promise<Result> => {
  const threads = [threadOf(await prepare(task), 0), threadOf(await prepare(task), 1)] as const
  const visited = visitedMemory(2 ** 16, true)
  const ownerOf = (level: number): 0 | 1 => (level >= from && level < until ? 1 : 0)
  await threads[0].begin(visited)
  let distinct = 1
  for (let level = 0, size = 1; size > 0; level++) {
    const [owner, next] = [ownerOf(level), ownerOf(level + 1)]
    while ((await threads[owner].expand({ visited, quota: Number.POSITIVE_INFINITY })).left > 0);
    const { found, breach } = await threads[owner].turn()
    distinct += found
    if (breach !== undefined) return { distinct, violated: breach.properties }
    if (owner !== next) await threads[next].receive(await threads[owner].give({ count: found, to: next }))
    size = found
  }
  return { distinct, violated: [] }
}

describe("a thread that receives states", () => {
  it("finds the same states as the thread that has given them", async () => {
    // The first thread knows no state with a waiting notification when it receives states in which a connection can come back.
    const task = { bound: "write-cut", mutant: undefined, properties: undefined } as const
    expect(await divided(task, 1, 9)).toEqual({ distinct: 1749, violated: [] })
  })

  it("finds the same violation, after the same number of states", async () => {
    const { bound, breaks } = serverMutantNamed("TruncationUnnoticed")
    const task = { bound, mutant: "TruncationUnnoticed", properties: [breaks] } as const
    const alone = await divided(task, 0, 0)
    expect(alone.violated).toEqual([breaks])
    expect(await divided(task, 1, 9)).toEqual(alone)
  })
})
