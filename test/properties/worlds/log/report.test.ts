// The report of a replicated log shows the cause, and the library's log lines change nothing else.
import { describe, expect, it } from "vitest"
import { drawn } from "../../../../packages/viewer/diagram.ts"
import { logWalk } from "../../../../properties/campaigns/log/walk.ts"
import { checkedPart, type RawPart } from "../../../../properties/engine/subject/checked-part.ts"
import { keptStates } from "../../../../properties/engine/subject/kept-states.ts"
import { walkStory } from "../../../../properties/engine/walk/story.ts"
import { stepsFrom } from "../../../../properties/engine/walk/walk.ts"
import { firstWorld } from "../../../../properties/worlds/log/step.ts"
import type { Event, World } from "../../../../properties/worlds/log/world.ts"
import { focused } from "../../../../src/cli/report/story.ts"
import type { FullLogOutput, LogLineOutput } from "../../../../src/protocol/log-part.ts"
import { after, append, constants, type Input, onPropose, type Output, propose, reboot, slowly, worldOf } from "./scripted.ts"

const times = (count: number, ...events: readonly Event[]): readonly Event[] => Array.from({ length: count }, () => events).flat()
const timeout = (server: number): Event => ({ _tag: "Timeout", server })
const receive = (server: number, from: number, text: string): Event => ({ _tag: "Receive", server, from, text, newer: 0 })
const send = (to: number, text: string): FullLogOutput => ({ _tag: "Send", to, message: text })
const log = (text: string): LogLineOutput => ({ _tag: "Log", text })
const tick: FullLogOutput = { _tag: "SetTimer", timer: "tick", afterMs: 100 }

const diagramOf = (first: World, shrunk: readonly Event[], faultFree: readonly Event[] = []): string => {
  const all = stepsFrom(logWalk.step, first, [...shrunk, ...faultFree])
  expect(all).toHaveLength(shrunk.length + faultFree.length)
  const story = walkStory(logWalk, first, { steps: all.slice(0, shrunk.length), faultFree: all.slice(shrunk.length), correct: undefined })
  return drawn(focused(story, []), 200, 36).lines.join("\n")
}

/** Each tick sends a heartbeat, which is never delivered. */
const beating = (step: (input: Input, earlier: readonly Input[]) => readonly Output[]): World =>
  worldOf(
    (input, earlier) => (input._tag === "TimerEnded" ? [tick, send(1, "Beat")] : step(input, earlier)),
    () => [tick],
  )

describe("log lines", () => {
  it("stand beside their step, without control characters, even behind a slow sync", () => {
    const first = worldOf(onPropose(append("log", "1"), { _tag: "Sync" }, log("\u001B[31mstored\u001B[0m\nvalue")), () => [log("started")])
    expect(diagramOf(first, [slowly(propose(1)), reboot()])).toMatch(/ 1 +Propose .*«stored value»\n +2 +Reboot .*«started»/)
  })

  it("do not end a timeout", () => {
    const worldsWith = (...lines: readonly LogLineOutput[]): unknown => {
      const step = (_: Input, earlier: readonly Input[]) => [...lines, tick, ...(earlier.length === 2 ? [send(2, "Vote")] : [])]
      const first = worldOf(step, () => [...lines, tick])
      return { ...after(first, timeout(1)), part: undefined, logged: [] }
    }
    expect(JSON.stringify(worldsWith(log("tick")))).toBe(JSON.stringify(worldsWith()))
  })

  it("may differ when a call is repeated, unlike other outputs", () => {
    const runWith = (output: (text: string) => Output): World => {
      let calls = 0
      const answer = () => ({ outputs: [output(`call ${++calls}`)] })
      const raw: RawPart = keptStates({ start: answer, step: answer }, () => 1)
      const { declared } = worldOf(() => []).part
      return after(firstWorld("subject", checkedPart("subject", "log", raw, declared), constants), propose(1))
    }
    expect(runWith(log).logged).toHaveLength(1)
    expect(() => runWith((text) => send(2, text))).toThrow("answers differently")
  })
})

describe("a long run", () => {
  const beats = times(40, timeout(3))

  it("shows each command, and the messages that lead to both disputed values", () => {
    const first = beating((input): readonly FullLogOutput[] => {
      if (input._tag === "Propose") return [send(2, `Copy ${input.value}`)]
      if (input._tag !== "Received") return []
      const [kind, value] = input.message.split(" ")
      return [kind === "Copy" ? send(input.from, `Ack ${value}`) : { _tag: "Deliver", value: Number(value) }]
    })
    const write = (server: number) => [propose(server), ...beats, receive(2, server, "Copy"), ...beats, receive(server, 2, "Ack")]
    const diagram = diagramOf(first, [...write(1), ...beats, { _tag: "Compact", server: 2 }, ...beats, ...write(3)])
    expect(diagram).toMatch(/value 1[^]*gets Copy 1[^]*DELIVERS 1[^]*\d +Compact[^]*value 2[^]*gets Copy 2[^]*DELIVERS 2/)
    expect(diagram).not.toMatch(/Beat/)
  })

  it("shows a refusal that repeats ever more rarely, and is not at rest while timers run", () => {
    const first = beating((input) => (input._tag === "Propose" ? [send(2, "Copy")] : [send(1, "Refused")]))
    const retries = [1, 10, 100, 300].flatMap((wait) => [propose(1), receive(2, 1, "Copy"), ...times(wait, timeout(3))])
    const diagram = diagramOf(first, [], [...times(300, timeout(3)), ...retries])
    expect(diagram).toMatch(/\(4 times in all\) gets Copy; sends Refused to 1/)
    expect(diagram).not.toMatch(/no further step/)
  })

  it("shows where a backward search starts again", () => {
    const first = beating((input, earlier) => (input._tag === "Propose" ? [send(2, `Refused ${9 - (earlier.length % 7)}`)] : []))
    expect(diagramOf(first, [], times(60, propose(1), receive(2, 1, "Refused")))).toMatch(
      /gets Refused 9\n.*rises again; step 112 had Refused 3/,
    )
  })
})
