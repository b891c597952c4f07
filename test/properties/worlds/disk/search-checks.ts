/** Searches the bounds of `explore disk` with a bug in the storage code. */
import type { Mutation } from "../../../../properties/engine/mutants/loader.ts"
import { quickBounds } from "../../../../properties/worlds/disk/bounds.ts"
import type { Tests } from "../../../../properties/worlds/disk/damage.ts"
import { searchBound } from "../../../../properties/worlds/disk/search.ts"
import { simulationThreads } from "../../../../properties/worlds/server/loading/threads.ts"

const program = new URL("../../../../properties/worlds/disk/damage.ts", import.meta.url)

/** The first property that a bug violates in these quick bounds. */
export const violatedBy = async (bug: string | Mutation, names = Object.keys(quickBounds)): Promise<string | undefined> => {
  const thread = simulationThreads<Tests>(program, 1, bug)
  try {
    for (const name of names) {
      const { finding } = await searchBound(thread, quickBounds[name]!)
      if (finding !== undefined) return finding.property
    }
    return undefined
  } finally {
    await thread.close()
  }
}
