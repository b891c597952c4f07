/** The differences between two consecutive states of a run. States are never changed in place, so the same object has the same value. */
import type { Position, World } from "../world/world.ts"

export type Change = {
  readonly before: World | undefined
  readonly world: World
  readonly servers: number
  readonly cut: boolean
  readonly initial: boolean
  readonly committed: boolean
}

/** Compares a state with the one before. If `before` is undefined, everything counts as changed. */
export const changeOf = (before: World | undefined, world: World): Change => {
  let servers = 0
  for (let at = 0; at < world.servers.length; at++) if (before === undefined || before.servers[at] !== world.servers[at]) servers |= 1 << at
  return {
    before,
    world,
    servers,
    cut: before === undefined || before.cut !== world.cut,
    initial: before === undefined || before.initial !== world.initial,
    committed: before === undefined || before.committed !== world.committed,
  }
}

export const changed = ({ servers }: Change, at: Position): boolean => (servers & (1 << at)) !== 0

export const channelChanged = ({ before, world }: Change, from: Position, to: Position): boolean => {
  const place = from * world.stage.count + to
  return before === undefined || before.channels[place] !== world.channels[place]
}

export const pairChanged = (change: Change, one: Position, other: Position): boolean =>
  change.cut || changed(change, one) || changed(change, other) || channelChanged(change, one, other) || channelChanged(change, other, one)
