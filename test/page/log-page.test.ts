import { expect, it, onTestFinished, vi } from "vitest"
import { asData, eventLine, findingLine, type LogLine, readLogLine } from "../../properties/engine/report/log-line.ts"
import { logPage } from "../../properties/engine/report/log-page.ts"

/** The lines of a campaign, as the page gets them. */
const logOf = (print: () => readonly string[]): readonly LogLine[] => {
  vi.stubEnv(asData, "yes")
  onTestFinished(() => void vi.unstubAllEnvs())
  return print().map(readLogLine)
}

const failing = (): readonly string[] => [
  eventLine(13_200, "3 servers: 4,023 answers"),
  findingLine("VIOLATED: Restartable in epochs, one crash, seed 1", "Restartable"),
  "  crash 1 in recovery",
]

it("a terminal gets the same lines with and without a page", () => {
  const plain = failing()
  expect(plain.slice(0, 2)).toEqual(["   13 s  3 servers: 4,023 answers", "VIOLATED: Restartable in epochs, one crash, seed 1"])
  expect(logOf(failing).map(({ line }) => line)).toEqual(plain)
})

it("shows the log of a campaign, and the guarantee that is broken", () => {
  const { violations, summary, tables } = logPage("disk", logOf(failing), 1)
  expect(violations).toEqual([{ property: "Restartable", guarantee: "A server starts after every crash" }])
  expect(summary).toEqual(["VIOLATED: Restartable in epochs, one crash, seed 1"])
  expect(tables?.[0]?.rows).toEqual([
    ["time", "event"],
    ["13 s", "3 servers: 4,023 answers"],
    ["", "VIOLATED: Restartable in epochs, one crash, seed 1"],
    ["", "crash 1 in recovery"],
  ])
})

it("takes no word of a finding for a property", () => {
  const lines = logOf(() => [findingLine("DIFFERENCE between ZooKeeper and zoocheck")])
  expect(logPage("answers", lines, 1).violations).toEqual([{ property: "A requirement" }])
})

it("shows the last line of a campaign without a violation", () => {
  const lines = logOf(() => [eventLine(13_000, "3 servers"), "all writes are correct"])
  const { violations, summary, isUndecided } = logPage("real", lines, 0)
  expect([violations, summary, isUndecided]).toEqual([[], ["all writes are correct"], false])
})
