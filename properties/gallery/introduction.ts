/** A run without mistakes that explains the protocol: an election, a write, a fail-over, and the return of the old leader. */
import type { Run } from "../../packages/viewer/run.ts"
import { bounds, settingOf } from "../protocol/machine/bounds.ts"
import { eventText } from "../protocol/machine/command.ts"
import { type Event, isFault } from "../protocol/machine/events.ts"
import { serverRun } from "../protocol/machine/picture.ts"
import { after, possible, type Step } from "../protocol/machine/running.ts"
import { first, partOf, protocol, stageOf, type World } from "../protocol/machine/world.ts"

/** More steps than any of the chapters has. */
const stepsMax = 500

class Story {
  readonly steps: Step[] = []
  readonly chapters: { readonly title: string; readonly step: number }[] = []
  world: World

  constructor(world: World) {
    this.world = world
  }

  begin(title: string): void {
    this.chapters.push({ title, step: this.steps.length })
  }

  take(event: Event): void {
    const { world, action } = after(this.world, event)
    if (world !== this.world) this.steps.push({ before: this.world, event, action, world })
    this.world = world
  }

  /** Takes steps until the ensemble is at rest. `mayHappen` excludes events. */
  rest(mayHappen: (event: Event) => boolean = () => true): void {
    for (let count = 0; count < stepsMax; count++) {
      const events = possible(this.world).filter((one) => !isFault(one) && mayHappen(one))
      // Timers are slow. If one ended before the other servers have started, its server would repeat its proposal without end.
      const event = events.find(({ _tag }) => _tag === "Start") ?? events.find(({ _tag }) => _tag !== "TimerEnds") ?? events[0]
      if (event === undefined) return
      this.take(event)
    }
    throw new Error("the ensemble does not come to rest")
  }

  leader(): number {
    const { ensemble, layout } = this.world.stage
    return ensemble.members.findIndex(
      (_, at) =>
        partOf(this.world, layout.server(at)).peer?.zab.phase === "BROADCAST" &&
        partOf(this.world, layout.server(at)).peer?.zab.role === "LEADING",
    )
  }
}

/** The run for the first page of the gallery. */
export const introduction = (): Run => {
  const setting = settingOf({ ...bounds.start, maxRound: 3, budget: { ...bounds.start.budget, crash: 1, txns: 2 } })
  const story = new Story(first(stageOf(setting, protocol)))
  const start = story.world
  story.begin("Election")
  story.rest()
  story.begin("Write")
  story.take({ _tag: "Propose", server: story.leader(), other: 0 })
  story.rest()
  story.begin("Fail-over")
  const old = story.leader()
  story.take({ _tag: "Crash", server: old, other: 0 })
  story.rest(({ _tag }) => _tag !== "Start")
  story.begin("Write in the new epoch")
  story.take({ _tag: "Propose", server: story.leader(), other: 0 })
  story.rest(({ _tag }) => _tag !== "Start")
  story.begin("Return of the old leader")
  story.rest()
  const steps = story.steps.map(({ world, ...step }) => ({ ...step, after: world }))
  return {
    title: "ZooKeeper's protocol in one run",
    summary: [
      "Three servers elect a leader, and agree on a write. Then the leader fails, another server takes its place, and the old leader returns. Step through the run with the arrow keys.",
      "Each server has three lanes: its memory, the queue of tasks for its disk, and its disk. A transaction counts only when a quorum has it on disk.",
    ],
    violations: [],
    chapters: story.chapters,
    ...serverRun(eventText)(start, steps, false),
  }
}
