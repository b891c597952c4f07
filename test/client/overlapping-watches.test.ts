/** Watches at one node begin and end while earlier requests have no reply yet. None misses a change, and no persistent registration remains. */
import * as fc from "fast-check"
import { expect, it } from "vitest"
import { runs } from "../deep.ts"
import { connected, worldOf } from "./world.ts"

const path = "/a"

type Step = "data" | "children" | "persistent" | "recursive" | "pause" | { readonly end: number }

const steps = fc.array(
  fc.oneof(
    { weight: 3, arbitrary: fc.constantFrom<Step>("data", "children", "persistent", "recursive", "pause") },
    { weight: 2, arbitrary: fc.record({ end: fc.nat(3) }) },
  ),
  { maxLength: 6, size: "max" },
)

/** `before` is complete when `meanwhile` begins. The change is sent between `meanwhile` and `after`, so no later one can hide its loss. */
const play = async (seed: number, before: readonly Step[], meanwhile: readonly Step[], after: readonly Step[]): Promise<void> => {
  const world = worldOf(seed)
  const client = await connected(world)
  await world.until(client.create(path))
  const watches: { readonly kind: string; readonly isDue: boolean; isTold: boolean; end?: () => unknown }[] = []
  const take = async (all: readonly Step[], isDue: boolean): Promise<void> => {
    for (const step of all) {
      if (step === "pause") await world.until(world.pause(15))
      else if (typeof step === "object") {
        const watch = watches.filter(({ end }) => end !== undefined).at(-1 - step.end)
        if (watch !== undefined) watches.splice(watches.indexOf(watch), 1)[0]?.end?.()
      } else {
        const watch: (typeof watches)[number] = { kind: step, isDue, isTold: false }
        const tell = (): void => void (watch.isTold = true)
        watches.push(watch)
        if (step === "data" || step === "children")
          void client[step === "data" ? "getData" : "getChildren"](path, { watch: true }).then(({ changed, unwatch }) => {
            changed.then(tell, () => undefined)
            watch.end = unwatch
          })
        else void client.watch(path, tell, { recursive: step === "recursive" }).then(({ stop }) => (watch.end = stop))
      }
    }
  }
  const change = (): Promise<unknown> =>
    client.multi([
      { _tag: "setData", path, data: "x" },
      { _tag: "create", path: `${path}/child` },
      { _tag: "delete", path: `${path}/child` },
    ])
  const rest = (): Promise<void> => world.until(world.pause(500))
  await take(before, true)
  await rest()
  await take(meanwhile, true)
  void change()
  await take(after, false)
  await rest()
  expect(watches.filter(({ isDue, isTold }) => isDue && !isTold)).toEqual([])
  for (const { end } of watches) end?.()
  await rest()
  // The event of a missed change also ends the watches of later reads, whose registrations then remain until the next change.
  await world.until(change())
  await expect(world.until(client.ask({ _tag: "checkWatches", path, type: 3 }))).rejects.toMatchObject({ name: "NoWatcher" })
}

it("a read reports a change between the end of a persistent watch and the next one", () =>
  play(1, ["persistent", "data"], [{ end: 1 }], ["persistent"]))

it("a read reports a change between the end of another read's watch and a persistent one", () =>
  play(1, ["data"], ["data", { end: 0 }], ["recursive"]))

it("overlapping watches miss no change", async () => {
  await fc.assert(fc.asyncProperty(fc.nat(), steps, steps, steps, play), { numRuns: runs(1000) })
})
