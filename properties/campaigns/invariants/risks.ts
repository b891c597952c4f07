/** Counts the events of a run in which a guarantee is at stake. The number of steps says little, because idle heartbeats are steps, too. */
import { partOf, type World } from "../../worlds/machine/world.ts"

export const riskNames = ["elections", "truncations", "repairs"] as const

/** An election counts when its epoch is established, and the others when they are complete. */
export const risksIn = (
  steps: readonly { readonly before: World; readonly after: World }[],
): Record<(typeof riskNames)[number], number> => {
  const counts = { elections: 0, truncations: 0, repairs: 0 }
  for (const { before, after } of steps) {
    const { layout, count } = after.stage
    if (partOf(after, layout.ghosts).initial.length > partOf(before, layout.ghosts).initial.length) counts.elections += 1
    for (let at = 0; at < count; at++) {
      const was = partOf(before, layout.server(at))
      const is = partOf(after, layout.server(at))
      if (was === is || is.peer === undefined) continue
      if (was.todo[0]?._tag === "Truncate" && is.todo[0] !== was.todo[0]) counts.truncations += 1
      if (was.peer?.repair?._tag === "UnderRepair" && is.peer.repair === undefined) counts.repairs += 1
    }
  }
  return counts
}
