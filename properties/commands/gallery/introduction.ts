/** A run without mistakes that explains the protocol: an election, a write, a failover, and the return of the old leader. */
import type { Run } from "../../../packages/viewer/run.ts"
import { bounds, settingOf } from "../../worlds/machine/bounds.ts"
import { first, protocol, stageOf } from "../../worlds/machine/world.ts"
import { Story } from "./story.ts"

/** The run for the first page of the gallery. */
export const introduction = (): Run => {
  const setting = settingOf({ ...bounds.start, maxRound: 3, budget: { ...bounds.start.budget, crash: 1, txns: 2 } })
  const story = new Story(first(stageOf(setting, protocol)))
  story.begin("Election")
  story.rest()
  story.begin("Write")
  story.take({ _tag: "Propose", server: story.leader(), other: 0 })
  story.rest()
  story.begin("Failover")
  const old = story.leader()
  story.take({ _tag: "Crash", server: old, other: 0 })
  story.rest(({ _tag }) => _tag !== "Start")
  story.begin("Write in the new epoch")
  story.take({ _tag: "Propose", server: story.leader(), other: 0 })
  story.rest(({ _tag }) => _tag !== "Start")
  story.begin("Return of the old leader")
  story.rest()
  return {
    title: "ZooKeeper's protocol in one run",
    summary: [
      "Three servers elect a leader, and agree on a write. Then the leader fails, another server takes its place, and the old leader returns. Step through the run with the arrow keys.",
      "Each server has three lanes: its memory, the queue of tasks for its disk, and its disk. A transaction counts only when a quorum has it on disk.",
    ],
    violations: [],
    ...story.picture(),
  }
}
