/** The run that docs/tour.md follows. Its servers are the state machines of real processes. */
import { Story } from "../gallery/story.ts"
import { bounds, settingOf } from "../../worlds/machine/bounds.ts"
import type { Event } from "../../worlds/machine/events.ts"
import { first, protocol, stageOf } from "../../worlds/machine/world.ts"

/** The positions of the servers 1, 2 and 3. */
const [lagging, successor, oldLeader] = [0, 1, 2] as const

const isNoStart = ({ _tag }: Event): boolean => _tag !== "Start"

/** A leader commits one write without server 1, logs another one alone, and crashes. The others continue without it. */
const failOver = () => {
  const usual = bounds["crash-delays"]
  const bound = { ...usual, maxRound: 3, budget: { ...usual.budget, txns: 3 } }
  const story = new Story(first(stageOf(settingOf(bound), protocol)))
  story.rest()
  story.take({ _tag: "Propose", server: oldLeader, other: 0 })
  story.rest(({ server }) => server !== lagging)
  story.take({ _tag: "Propose", server: oldLeader, other: 0 })
  story.rest(({ server }) => server === oldLeader)
  story.begin("election")
  story.take({ _tag: "Crash", server: oldLeader, other: 0 })
  story.rest((event) => isNoStart(event) && event._tag !== "Connect" && event._tag !== "Deliver")
  story.begin("synchronization")
  story.rest(isNoStart)
  return story
}

/** The run with this chapter. In `truncation`, the old leader returns before the next write, and in `recovery` after it. */
export const tourRun = (chapter: string) => {
  const story = failOver()
  if (chapter === "truncation") {
    story.rest(({ _tag }) => _tag !== "Connect" && _tag !== "Deliver")
    story.begin(chapter)
    story.rest()
  }
  story.begin("broadcast")
  story.take({ _tag: "Propose", server: successor, other: 0 })
  story.rest(isNoStart)
  story.begin("recovery")
  story.rest()
  return story.picture()
}
