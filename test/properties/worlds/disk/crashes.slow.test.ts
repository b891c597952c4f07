import { afterAll, describe, expect, it } from "vitest"
import { recoveries } from "../../../../properties/worlds/disk/crashes.ts"
import { judge, nothing } from "../../../../properties/worlds/disk/judging.ts"
import { type Machine, Stuck } from "../../../../properties/worlds/disk/machine.ts"
import { operationText, randomScript } from "../../../../properties/worlds/disk/script.ts"
import { fileTree } from "../../../../properties/worlds/server/system/file-tree.ts"
import { crashed, expectRecoversTwice, threads } from "./crash-checks.ts"

afterAll(threads.close)

it.each([new Stuck("the server waits"), new TypeError("the server has a defect")])(
  "a start that ends with %s is a violation",
  async (error) => {
    const tree = fileTree()
    for (const folder of ["/disk", "/disk/data", "/disk/log"]) tree.makeFolder(folder)
    const machine = { disk: {}, run: () => Promise.reject(error) } as unknown as Machine
    const recovery = await recoveries(machine)(tree.folderAt("/disk", "open"))
    expect(judge(recovery, nothing)).toMatchObject({
      _tag: "Violated",
      violation: { property: "Restartable", what: expect.stringContaining(error.message) as string },
    })
  },
)

describe("a server recovers from a crash at every point", () => {
  it.each(["epochs"] as const)("of the sequence %s, and from a second crash during the next start", expectRecoversTwice)

  it("if a received snapshot goes to a file first", async () => {
    const [stored, parsed] = await Promise.all([crashed("installation", "one crash", 3), crashed("installation", "one crash", 1)])
    expect(stored.failure).toBeUndefined()
    expect(stored.points).toBeGreaterThan(parsed.points)
  })

  it("if the system has written only a part of an entry at first", async () => {
    // With this seed, a system call ends within a sector. The power loss then keeps a later sector, and the first part of this one.
    const { failure, images } = await crashed("relabelled", "one crash", 635_375_300)
    expect(failure).toBeUndefined()
    expect(images).toBeGreaterThan(701)
  })

  /**
   * 467: a received snapshot has the label of one that is there. 19: a truncation drops a held tail, so no recovery flushes the cut log.
   * 34: such a tail has the only persistent nodes, and must be set aside.
   */
  const kept = [467, 19, 34]

  it("of random sequences", async () => {
    const seeds = [...Array.from({ length: 8 }, (_, index) => index + 1), ...kept]
    const results = seeds.map(async (seed) => ({ seed, ...(await crashed("random", "one crash", seed)) }))
    for (const { seed, failure } of await Promise.all(results))
      expect({ seed, script: failure === undefined ? [] : randomScript(seed).map(operationText), failure }).toEqual({ seed, script: [] })
  })

  it("with the same result for the same seed", async () => {
    expect(await crashed("random", "one crash", 7)).toEqual(await crashed("random", "one crash", 7))
  })
})
