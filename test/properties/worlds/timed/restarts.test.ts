/** A membership change by restarts, on four real state machines. */
import { expect, it } from "vitest"
import { anyRound } from "../../../../properties/worlds/machine/events.ts"
import { both } from "../../../../properties/worlds/timed/acts.ts"
import type { Event } from "../../../../properties/worlds/timed/events.ts"
import { after } from "../../../../properties/worlds/timed/step.ts"
import { beginning, processAt, processPlace, serverAt, type World } from "../../../../properties/worlds/timed/world.ts"
import { unbounded } from "../../../../properties/worlds/zab/world/world.ts"
import { ensembleOf } from "../../../../src/base/ensemble.ts"
import { zero } from "../../../../src/base/zxid.ts"

const [former, all] = [
  [2, 3, 4],
  [1, 2, 3, 4],
]

const ensemble = () => {
  const shape = { voters: 4, observers: 0, history: [17], windowSize: 5, maxEpoch: 999, maxRound: anyRound, budget: unbounded }
  const times = { tickMs: 600, busyMs: 0, observerDelayMs: 0, splitFlush: false, begun: false, delays: true, pauses: true }
  let world: World = beginning({ ...shape, ...times, apache: [] }, undefined)
  const play = (event: Event): void => void ({ world } = after(world, event))
  const at = (_tag: "Crash" | "LoseDisk" | "Start" | "Write", id: number): void => play({ _tag, server: id - 1, other: 0 })
  const wait = (ms = 3000): void => play({ _tag: "Run", ms, seed: 1 })
  const restart = (id: number, voters: readonly number[]): void => {
    const { stage, parts } = (at("Crash", id), world)
    const payload = stage.configurations.payloadOf(0, ensembleOf(stage.ensemble.members.filter((one) => voters.includes(one.id))), false)
    const inFiles = stage.configurations.inTxn({ zxid: zero, payload })!
    world = { stage, parts: parts.with(processPlace(stage, id - 1), { ...processAt(world, id - 1), inFiles }) }
    at("Start", id)
  }
  const server = (id: number) => serverAt(world, id - 1)
  const leaders = () => all.filter((id) => server(id).serving === "leader")

  for (const id of former) restart(id, former)
  wait()
  at("LoseDisk", 1)
  at("Crash", 2)
  at("Crash", 3)
  restart(4, all)
  for (const id of [2, 3]) restart(id, former)
  wait()
  restart(1, all)
  wait()
  return { play, at, wait, restart, server, leaders }
}

it("no filler bypasses a write that the former voters commit after the others have recorded the new ones", () => {
  const { play, at, wait, restart, server, leaders } = ensemble()
  expect(leaders()).toEqual([4])
  for (const id of [1, 4]) expect(server(id).identity?.voters).toEqual(all)

  play({ _tag: "Block", links: [0, 3].flatMap((one) => [1, 2].flatMap((other) => both(one, other))) })
  wait(8000)
  at("Write", leaders()[0]!)
  wait(10)
  const written = server(3).tree
  expect(written.length).toBeGreaterThan(server(4).tree.length)

  at("Crash", 3)
  at("LoseDisk", 2)
  restart(2, all)
  play({ _tag: "Heal" })
  wait(8000)
  expect(leaders()).toEqual([])

  restart(3, all)
  wait()
  for (const id of all) expect(server(id).tree.slice(0, written.length)).toEqual(written)
})

it("fillers return when all former voters have restarted with the new list", () => {
  const { at, wait, restart, server, leaders } = ensemble()
  for (const id of all) expect(server(id).identity?.former).toEqual(former)
  for (const id of [2, 3]) {
    restart(id, all)
    wait()
  }
  for (const id of all) expect(server(id).identity).not.toHaveProperty("former")

  at("Crash", 3)
  at("LoseDisk", 2)
  restart(2, all)
  wait()
  expect(leaders()).toHaveLength(1)
})

it("the record also ends if the last former voter is repaired with the new list", () => {
  const { at, wait, restart, server } = ensemble()
  restart(2, all)
  wait()
  at("LoseDisk", 3)
  restart(3, all)
  wait()
  for (const id of all) expect(server(id).identity).toEqual({ id: server(4).identity?.id, voters: all })
})
