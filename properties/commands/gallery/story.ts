/** A scripted run of server state machines, in chapters. The script names the writes and faults, and the servers do the rest. */
import type { Run } from "../../../packages/viewer/run.ts"
import { eventText } from "../../worlds/machine/words.ts"
import { type Event, isFault } from "../../worlds/machine/events.ts"
import { serverRun } from "../../worlds/machine/picture.ts"
import { after, possible, type Step } from "../../worlds/machine/running.ts"
import { partOf, type World } from "../../worlds/machine/world.ts"

/** More steps than any of the chapters has. */
const stepsMax = 500

export class Story {
  readonly steps: Step[] = []
  readonly chapters: { readonly title: string; readonly step: number }[] = []
  readonly start: World
  world: World

  constructor(world: World) {
    this.start = world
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

  /** The steps so far, as a page shows them. */
  picture(): Pick<Run, "lanes" | "initial" | "steps" | "messages" | "signs" | "chapters"> {
    const steps = this.steps.map(({ world, ...step }) => ({ ...step, after: world }))
    return { chapters: this.chapters, ...serverRun(eventText)(this.start, steps, false) }
  }
}
