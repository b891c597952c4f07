/** The parts of a state that reports compare. */
import type { View } from "../../../engine/report/state-deviation.ts"
import type { World } from "../world/world.ts"
import { standingText } from "./words.ts"

export const view = (world: World): View => ({
  ids: world.stage.ensemble.members.map(({ id }) => id),
  server: (at) => world.servers[at],
  messages: (from, to) => world.wires[from * world.stage.count + to],
  text: (at) => standingText(world, at),
})
