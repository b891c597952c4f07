// The steps of Zab on server state machines are compared with the specification, also if the servers are another implementation that hides its state.
import { writeFileSync } from "node:fs"
import { dirname, join } from "node:path"
import { describe, expect, it } from "vitest"
import { scenarioOf } from "../../../../properties/engine/walk/walk.ts"
import { openSubject } from "../../../../properties/engine/subject/subject.ts"
import { machineWalk } from "../../../../properties/campaigns/machine/walk.ts"
import { moduleWith } from "../modules.ts"
import { emptyTally, findings, playServers, rareSteps, seedWith } from "./runs.ts"

/** True for a run with followers and a long schedule, whose steps can be compared. */
const isComparable = (seed: number): boolean => {
  const { constants, phases } = scenarioOf(machineWalk, { mutant: undefined, only: undefined, validate: 0 }, seed)
  const isLong = phases.flat().some((part) => "choices" in part && part.choices.length > 300)
  return constants.voters === 3 && constants.apacheLeaders !== true && isLong
}

const seeds = Array.from({ length: 200 }, (_, at) => at + 1)
  .filter(isComparable)
  .slice(0, 5)

/** Plays runs, and returns the first violation and the counts. */
const played = async (subject: string | undefined, validate: number) => {
  const tally = emptyTally()
  if (subject !== undefined) await openSubject(subject)
  for (const seed of seeds) {
    const finding = await playServers(seed, tally, { subject, validate, equalSteps: true })
    if (finding !== undefined) return [finding, tally] as const
  }
  return [undefined, tally] as const
}

/** Writes a module with the correct server, and a function that changes the outputs of each step. */
const changed = (outputs: string): string => {
  const correct = moduleWith("server", "serverPart(undefined, true)")
  const file = join(dirname(correct), "changed.mjs")
  writeFileSync(
    file,
    `import { server as correct } from ${JSON.stringify(correct)}
const isAck = ({ _tag, output }) => _tag === "Zab" && output._tag === "Send" && output.packet._tag === "ACK"
const isReceived = (input, type) => input._tag === "Received" && input.packet._tag === type
const isServing = ({ complete: { zab } }) => zab.role === "FOLLOWING" && zab.phase === "BROADCAST"
const ackOf = ({ complete: { zab } }) =>
  ({ _tag: "Zab", output: { _tag: "Send", to: zab.leader, packet: { _tag: "ACK", zxid: { epoch: zab.epoch, counter: 0 } } } })
export const server = { ...correct, step: (before, input) => {
  const { state, outputs } = correct.step(before, input)
  return { state, outputs: ${outputs} }
} }
`,
  )
  return file
}

describe("a correct server", () => {
  it.each(Object.entries(rareSteps))("takes only steps of the specification if %s", async (_, rare) => {
    const tally = emptyTally()
    expect(await playServers(await seedWith(rare), tally, { validate: 1 })).toBeUndefined()
    expect(tally.validatedSteps).toBeGreaterThan(0)
  })

  it.each([
    ["of src", () => undefined],
    ["that shows its state", () => moduleWith("server", "serverPart()")],
    ["that hides its state", () => moduleWith("server", "serverPart(undefined, true)")],
  ])("%s takes only steps of the specification", async (_, file) => {
    const [finding, { validatedRuns, validatedSteps }] = await played(file(), 1)
    expect(finding).toBeUndefined()
    expect(validatedRuns).toBe(seeds.length)
    expect(validatedSteps).toBeGreaterThan(300)
  })
})

describe("a follower that violates no property", () => {
  it.each<readonly [string, string, string]>([
    ["omits the ACK of UPTODATE", `isReceived(input, "UPTODATE") ? outputs.filter((one) => !isAck(one)) : outputs`, "HearUptodate"],
    [
      "repeats this ACK in a step of the election",
      `input._tag === "Notified" && isServing(state) ? [...outputs, ackOf(state)] : outputs`,
      // The ACK counts for the next step of Zab, which depends on the run.
      String.raw`\w+`,
    ],
  ])("and %s differs from the specification", async (_, outputs, action) => {
    const file = changed(outputs)
    expect((await played(file, 0))[0]).toBeUndefined()
    const [finding] = await played(file, 1)
    if (finding === undefined) throw new Error("nothing was found")
    expect(finding).toMatchObject({ property: "Next", subject: file })
    expect(finding.events.length).toBeLessThan(finding.found)
    const difference = finding.difference?.join("\n") ?? ""
    const [, rejected] = new RegExp(`"action":"(${action})"`).exec(difference) ?? []
    expect(rejected).toBeDefined()
    expect(difference).toMatch(/state of server \d before the event/)
    expect(difference).toContain(`the specification allows these steps:\n    ${rejected}`)
    expect(difference).toMatch(/\n {6}sent\.\d: /)
    expect(await findings.repeated(finding)).toEqual(finding)
  })
})
