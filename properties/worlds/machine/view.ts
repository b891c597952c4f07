/** The parts of a state that reports compare. */
import type { View } from "../../engine/report/state-deviation.ts"
import { serverText } from "./words.ts"
import { partOf, type Server, timerBits, type World } from "./world.ts"

export const timersOf = ({ timers }: Server): readonly string[] =>
  Object.entries(timerBits).flatMap(([name, bit]) => ((timers & bit) === 0 ? [] : name))

export const view = (world: World): View => {
  const { ensemble, layout } = world.stage
  return {
    ids: ensemble.members.map(({ id }) => id),
    server: (at) => {
      const server = partOf(world, layout.server(at))
      return { ...server, timers: timersOf(server) }
    },
    messages: (from, to) => ({ packets: partOf(world, layout.channel(from, to)), notification: partOf(world, layout.wire(from, to)) }),
    text: (at) => serverText(partOf(world, layout.server(at))),
  }
}
