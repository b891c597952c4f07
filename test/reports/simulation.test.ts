/** The report of a full-server simulation has the violation, its faults and its causes, however much happens around them. */
import { expect, it } from "vitest"
import { drawn } from "../../packages/viewer/diagram.ts"
import type { RecordedRun } from "../../properties/campaigns/server/moments.ts"
import { storyOf, withMoments } from "../../properties/campaigns/server/story.ts"
import { effectTexts, firstEffectOf } from "../../properties/engine/report/first-effect.ts"
import { timeViolations, violation } from "../../properties/engine/violation.ts"
import { recordOf } from "../../properties/worlds/server/checks/log.ts"

const line = (atMs: number, server: number, level: string, text: string) =>
  recordOf({ atMs, server, text: `2027-01-01 00:00:00,000 [myid:${server}] - ${level}  [main] - ${text}` })

const noise = Array.from({ length: 2000 }, (_, at) => line(100 * at, 3, "WARN", `is busy with ${"x".repeat(at % 50)}`))
const faults = Array.from({ length: 9 }, (_, at) => ({
  atMs: 5000 * at,
  server: undefined,
  text: `fault ${at + 1}`,
  fault: "begins" as const,
}))

const run: RecordedRun = {
  wrong: [violation("OkToStopIsTrue", "a wrong answer", { servers: [1], atMs: 41_800 })],
  records: [
    ...noise,
    ...faults,
    line(41_000, 1, "WARN", "/10.0.0.1/zoo.cfg:4: admin.enableServer: is set again"),
    line(41_500, 1, "INFO", "loses server 2"),
  ],
  details: [{ atMs: 41_799, server: 1, kind: "client", text: 'answers "yes"' }],
  troubles: [{ servers: [2], fromMs: 40_000, untilMs: 50_000, cause: "down" }],
}

const reportOf = (own: RecordedRun, correct?: RecordedRun): string => {
  const { lines, diagram } = storyOf(withMoments(own), correct && withMoments(correct))
  return [...lines, ...drawn(diagram, 130, 20).lines].join("\n")
}

it("shows each fault before the violation, their victims, and the last events of the violating server", () => {
  const report = reportOf(run)
  expect(report.match(/✗ fault \d/g)).toHaveLength(9)
  expect(report).toMatch(/^The violation is at 41\.800 s, with server 2: down\./)
  expect(report).toMatch(/effect: server 2: down\n.*loses server 2\n.*answers "yes"\n.*! OkToStopIsTrue is violated here$/)
})

it("shows no unrelated warning", () => {
  expect(reportOf(run)).not.toMatch(/WARN/)
})

it("shows what the code without the mutant does instead", () => {
  const correct: RecordedRun = { ...run, details: [{ atMs: 41_799, server: 1, kind: "client", text: 'answers "no"' }] }
  expect(reportOf(run, correct)).toMatch(/answers "yes"\n.*! correct would be: answers "no"\n/)
})

it("shows the replies that contradict each other, long before the end of the run", () => {
  const entries = Array.from({ length: 100 }, (_, at) => ({ _tag: "told", event: "created", path: `/n${at}`, atMs: 100 * at }) as const)
  const evidence = [3, 60].map((index) => ({ client: "c1", index }))
  const wrong = [violation("WatchesInOrder", "two events", { evidence })]
  expect(reportOf({ ...run, wrong, histories: [{ client: "c1", entries }] })).toMatch(/created \/n3\n[^]*created \/n60\n.*! WatchesInOrder/)
})

it("shows a lost connection of the violating client, long before the violation", () => {
  const told = Array.from({ length: 100 }, (_, at) => ({ _tag: "told", event: "created", path: `/n${at}`, atMs: 200 + at }) as const)
  const entries = [{ _tag: "lost", atMs: 100, unanswered: [], sentMs: [] } as const, ...told]
  const wrong = [violation("CachesCatchUp", "a cache is stale", { clients: ["c1"] })]
  expect(reportOf({ ...run, wrong, histories: [{ client: "c1", entries }] })).toMatch(/c1: the connection is lost/)
})

it("gives a violation the time at which it is found, only while a run is recorded", () => {
  timeViolations(() => 7)
  const times = [violation("A", ""), violation("A", "", { atMs: 3 })].map(({ atMs }) => atMs)
  timeViolations()
  expect([...times, violation("A", "").atMs]).toEqual([7, 3, undefined])
})

const events = (text: string) =>
  text.split(" ").map((word) => ({ place: "1", text: word.split("@")[0]!, atMs: Number(word.split("@")[1]) }))

it.each([
  ["write@1 ack@2 next@9", "write@1 sync@2 ack@5 next@9", "omits an action: correct would be: sync"],
  ["write@1 twice@2 ack@2 next@9", "write@1 ack@2 next@9", "twice: correct would be not to take this step"],
  ["write@1 close@900", "write@1 close@500", "(at 0.900 s) close: correct would be the same at 0.500 s"],
  ["b@2 a@3", "a@2 b@3", "b; then a: correct would be: a; then b (only the order or the time differs, which can be chance)"],
  ["a@1 b@2.1 c@400 d@500", "a@1 b@2 c@400 e@500", undefined],
])("compares %s with %s", (own, correct, expected) => {
  const effect = firstEffectOf(events(own), events(correct))
  expect(effect && Object.values(effectTexts(effect)).join(": ")).toBe(expected)
})

it("reduces each long event to the values that differ", () => {
  const eventsWith = (id: number) =>
    [`stores ${id}`, `beats, ${"equal, ".repeat(12)}id ${id}`].map((text) => ({ place: "1", text, atMs: 1 }))
  expect(effectTexts(firstEffectOf(eventsWith(7), eventsWith(0))!)).toEqual({
    text: "stores 7; then beats … id 7",
    note: "correct would be: stores 0; then beats … id 0",
  })
})
