// The reports of random walks name the first effect of a mutant, and show the end of the run.
import { expect, it } from "vitest"
import { findingsOf } from "../../../properties/engine/walk/finding.ts"
import { electionWalk } from "../../../properties/campaigns/elections/walk.ts"
import { machineWalk } from "../../../properties/campaigns/machine/walk.ts"
import { zabWalk } from "../../../properties/campaigns/zab/walk.ts"

const [elections, zab, machine] = [findingsOf(electionWalk), findingsOf(zabWalk), findingsOf(machineWalk)]

const storedRun = <Finding extends { readonly mutant: string | undefined }>(
  { readCorpus }: { readonly readCorpus: () => readonly { readonly finding: Finding }[] },
  name: string,
): Finding => readCorpus().find(({ finding }) => finding.mutant === name)!.finding

it("names the first step that a mutant changes, in each stored run", () => {
  const explained = [
    ...elections.readCorpus().map(({ file, finding }) => ({ file, lines: elections.explain(finding) })),
    ...zab.readCorpus().map(({ file, finding }) => ({ file, lines: zab.explain(finding) })),
    ...machine.readCorpus().map(({ file, finding }) => ({ file, lines: machine.explain(finding) })),
  ]
  expect(explained.length).toBeGreaterThan(50)
  const wrong = explained.filter(
    ({ file, lines }) => file.startsWith("protocol-") === lines[0]?.includes("from the run without the mutant"),
  )
  expect(wrong.map(({ file }) => file)).toEqual([])
})

it("names the field that differs", () => {
  expect(zab.explain(storedRun(zab, "EpochBeforeHistory")).join("\n")).toMatch(
    /^after step \d+ \(HearNewLeader\), the run first differs .*\n(?: {2}.*\n)* {2}server \d, todo.*WriteCurrentEpoch.* instead of /,
  )
})

it("shows the phase without faults and the last state of each server if the servers do not converge", () => {
  const finding = { ...storedRun(zab, "StrictEpochCheck"), property: "Converges" }
  const text = zab.explain(finding).join("\n")
  expect(text).toMatch(/\n\d+ steps without faults follow, which end with \w+.*\nat the end of the run:\n {2}server 1: /)
  const steps = Array.from(text.matchAll(/last changed by step (\d+)/g), ([, step]) => Number(step))
  expect(Math.max(...steps)).toBeGreaterThan(finding.events.length)
})
