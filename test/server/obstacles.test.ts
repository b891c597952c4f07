/** The report of a server that stays outside its ensemble. */
import { expect, it } from "vitest"
import { nodeClock } from "../../src/platform/clock.ts"
import type { State } from "../../src/protocol/server/state.ts"
import { obstaclesOf } from "../../src/server/members/obstacles.ts"
import { standIn } from "./administration/stand-in.ts"

const stateIn = (mode: "follower" | undefined): State => standIn({ id: 1, mode }).ensemble?.state() as State

it("names an unreachable voter only after five seconds without a role, and logs it once a minute", () => {
  const why = "zk2:3888 at 10.0.0.2: ECONNREFUSED"
  const lines: string[] = []
  let [state, nowMs] = [stateIn(undefined), 0]
  const clock = { ...nodeClock, now: () => nowMs }
  const obstacles = obstaclesOf(
    (id) => (id === 2 ? why : undefined),
    () => state,
    clock,
    (_, text) => void lines.push(text),
  )
  const after = (ms: number): readonly number[] => {
    nowMs += ms
    obstacles.step({ input: { _tag: "HalfTick" }, before: state, state, outputs: [], action: "Ignore" })
    return [obstacles.texts().length, lines.length]
  }
  expect([0, 4000, 1000, 1000, 60_000].map(after).join(" ")).toBe("0,0 0,0 1,1 1,1 1,2")
  expect(lines[0]).toBe(`has no leader, and cannot reach server 2: ${why}`)
  state = stateIn("follower")
  expect(after(1000)).toEqual([0, 2])
  state = stateIn(undefined)
  expect([1000, 1000].map(after).join(" ")).toBe("0,2 0,2")
})

/** The report of a server that has been outside for a minute. */
const outside = (state: State) => {
  let nowMs = 0
  const obstacles = obstaclesOf(
    () => undefined,
    () => state,
    { ...nodeClock, now: () => nowMs },
    () => undefined,
  )
  obstacles.step({ input: { _tag: "HalfTick" }, before: state, state, outputs: [], action: "Ignore" })
  nowMs = 60_000
  return obstacles
}

it("names a leader that its lines lack", () => {
  const textsWith = (leader: number) =>
    outside({ ...stateIn(undefined), peers: { 2: { connection: "open", last: { state: "FOLLOWING", leader } } } } as never).texts()
  expect([textsWith(9), textsWith(2)]).toEqual([[expect.stringMatching(/^server 9: it leads, but the server.N lines/)], []])
})

it("names a leader whose packet it has refused, also during the next attempt", () => {
  const obstacles = outside(stateIn(undefined))
  const connection = { peer: 2 }
  obstacles.quorumPort({ _tag: "Disconnected", connection, ending: { reason: "protocol", detail: "unknown type" } } as never)
  obstacles.quorumPort({ _tag: "Connected", connection } as never)
  expect(obstacles.texts()).toEqual(["server 2: unknown type"])
})
