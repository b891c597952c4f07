/** Draws the shape of a run: that of its campaign, with the changes of each condition. */
import { Random } from "../../../src/base/random.ts"
import { pick } from "../../engine/ensembles.ts"
import { areMixed, conditionNamed, inEffect } from "./campaigns.ts"
import type { Drawing } from "./condition.ts"
import { defaultTickMs, scriptPauseMs, type Shape, shapes } from "./shape.ts"
import { conditionsIn, type Setup } from "./scenario.ts"

/** The time in which the longest session expires, in ticks. A disturbed script cannot close its sessions. */
const expiryTicks = 22

const mixed = (shape: Shape): Shape => ({
  ...shape,
  isLong: true,
  comparesSteps: true,
  pauseMs: Math.max(shape.pauseMs, 2 * scriptPauseMs),
  removalMs: Math.max(shape.removalMs ?? 0, expiryTicks * shape.tickTimeMs),
  // The clients of scripts create ephemeral nodes.
  ...(shape.serviceClients?.hasLocalSessions === true && { settings: [...shape.settings, "localSessionsUpgradingEnabled=true"] }),
})

export type DrawnRun = ReturnType<typeof drawRun>

export const drawRun = (setup: Setup) => {
  const { campaign, shapeSeed, tickTimeMs } = setup
  const names = inEffect(conditionsIn(setup))
  const definitions = names.map(conditionNamed)
  const isMixed = areMixed(names) || definitions.some(({ mixedIn = [] }) => mixedIn.includes(campaign))
  const drawingOf = (seed: number): Drawing => ({
    seed,
    isMixed,
    has: (name) => names.some((one) => one === name),
    randomOf: (series, skipped = 0) => {
      const random = new Random(seed * 10_000 + series)
      for (let left = skipped; left > 0; left -= 1) random.bits()
      return random
    },
    sizeIn: (random) => {
      const wanted = definitions.flatMap(({ voters }) => voters ?? [])
      if (wanted.length === 0) return {}
      const selected = wanted.filter((voters) => voters !== "any")
      return { participants: pick(random, selected.length === 0 ? [3, 4, 5] : selected), observers: random.chance(0.25) ? 1 : 0 }
    },
  })
  const conditions = names.map((name) => ({ definition: conditionNamed(name), drawing: drawingOf(setup.conditions[name]!) }))
  const tickMs = tickTimeMs ?? (isMixed ? defaultTickMs : definitions.find((one) => one.tickTimeMs !== undefined)?.tickTimeMs)
  const { sizeIn, randomOf } = drawingOf(shapeSeed)
  let shape = { ...shapes[campaign](new Random(shapeSeed), tickMs), ...sizeIn(randomOf(9400)) }
  for (const { definition, drawing } of conditions) shape = { ...shape, ...definition.shape?.(shape, drawing) }
  return { conditions, isMixed, shape: isMixed ? mixed(shape) : shape }
}
