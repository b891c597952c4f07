/** The diagram of any walk keeps what shrinking could not remove, and one round of a stall. */
import { expect, it } from "vitest"
import { drawn } from "../../packages/viewer/diagram.ts"
import { walkStory } from "../../properties/engine/walk/story.ts"
import { focused } from "../../src/cli/report/story.ts"

const times = (count: number, ...actions: readonly string[]): readonly string[] => Array.from({ length: count }, () => actions).flat()

/** The diagram of a run whose events are the names of its actions. Server 1 takes the rare ones. */
const diagramOf = (shrunk: readonly string[], faultFree: readonly string[], next: string | undefined): string => {
  const stepsOf = (events: readonly string[]) => events.map((event) => ({ before: 0, event, action: event, after: 0 }))
  const rows = [...shrunk, ...faultFree].map((action, at) => ({
    label: String(at + 1),
    action,
    lanes: [action === "Beat" ? 1 : 0],
    isFault: action === "Reboot",
    text: "",
  }))
  const report = { isCommand: (event: string) => event === "Compact", story: () => ({ lanes: ["1", "2"], unit: "step", start: [], rows }) }
  const walk = { take: () => 0, faultFree: () => () => next, report } as unknown as Parameters<typeof walkStory<number, string>>[0]
  const story = walkStory(walk, 0, { steps: stepsOf(shrunk), faultFree: stepsOf(faultFree), correct: undefined })
  return drawn(focused(story, []), 130, 20).lines.join("\n")
}

it("shows a command and a fault of a server that the last steps do not concern", () => {
  expect(diagramOf([...times(9, "Beat"), "Compact", ...times(9, "Beat"), "Reboot", ...times(300, "Beat")], [], "Beat")).toMatch(
    / 10 +Compact[^]* 20 +Reboot/,
  )
})

it("shows all steps of a short run, and one round of the stall that follows", () => {
  const round = ["Ask", ...times(20, "Beat"), "Refuse", "Reboot"]
  const diagram = diagramOf(["Elect", "Transfer", "Beat"], times(50, ...round), "Beat")
  expect(diagram).toMatch(/ 2 +Transfer[^]*Ask .*\(13×\)[^]*Refuse .*\(13×\)/)
  expect(diagram.match(/\d +Reboot/g)).toHaveLength(1)
  expect(diagram).not.toMatch(/no further step/)
})

it("says that a stalled run is at rest", () => {
  expect(diagramOf(["Elect"], ["Beat"], undefined)).toMatch(/! no further step is possible/)
})
