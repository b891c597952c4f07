// Failures and violations of followers: the error of a subject names the call, the steps before it and the run, and a violation is stored.
import { writeFileSync } from "node:fs"
import { dirname, join } from "node:path"
import { describe, expect, it } from "vitest"
import { openSubject } from "../../../../properties/engine/subject/subject.ts"
import { moduleWith } from "../modules.ts"
import { findings, playZab } from "./runs.ts"

/** Writes a module with the correct follower and a changed function `step`, and runs it until a property is violated. */
const findingWith = async (step: string, only?: string, seeds = 3, validate = 1): ReturnType<typeof playZab> => {
  const correct = moduleWith("follower", "followerPart()")
  const file = join(dirname(correct), "changed.mjs")
  writeFileSync(
    file,
    `import { follower as correct } from ${JSON.stringify(correct)}\nexport const follower = { ...correct, step: (state, input) => { ${step} } }\n`,
  )
  await openSubject(file)
  for (let seed = 1; seed <= seeds; seed += 1) {
    const finding = await playZab(seed, { subject: file, only, validate })
    if (finding !== undefined) return finding
  }
  return undefined
}

const isNewLeader = `input._tag === "Received" && input.packet._tag === "NEWLEADER"`

it("a follower beside a whole Zab is refused, because it would never run", async () => {
  const modules = [moduleWith("follower", "followerPart()"), moduleWith("zab", "zabPart()")]
  const file = join(dirname(modules[0]!), "both.mjs")
  writeFileSync(file, modules.map((module) => `export * from ${JSON.stringify(module)}\n`).join(""))
  await openSubject(file)
  await expect(playZab(1, { subject: file })).rejects.toThrow("provides both zab and follower")
})

describe("a follower that fails", () => {
  it("is reported with the call, the steps before it, and the command that repeats the run", async () => {
    const failing = findingWith(`if (${isNewLeader}) throw new RangeError("no such epoch"); return correct.step(state, input)`)
    await expect(failing).rejects.toThrow(
      /changed\.mjs: threw an error: RangeError: no such epoch[^]*part follower, server \d, input \{"_tag":"Received"[^]*"NEWLEADER"[^]*steps before this call:[^]*HearLeaderInfo[^]*repeat with: npm run campaign -- zab --replay 1 --path 0 --subject/,
    )
  })

  it("is reported with the part of its answer that is wrong", async () => {
    const failing = findingWith(
      `return { state, outputs: [{ _tag: "Send", to: 9, packet: { _tag: "ACK", zxid: { epoch: 1, counter: 0 } } }] }`,
    )
    await expect(failing).rejects.toThrow("outputs[0] names server 9, which is not a member of the ensemble")
  })
})

describe("a follower that takes a step of its own", () => {
  it("differs from the specification: the report has the state before the step and the allowed steps", async () => {
    const flushes = `if (input._tag === "Flushed") return { state, outputs: [] }
      const { state: next, outputs } = correct.step(state, input)
      return { state: next, outputs: ${isNewLeader} ? [...outputs, { _tag: "Do", task: { _tag: "Flush" } }] : outputs }`
    const finding = await findingWith(flushes, "Next")
    expect(finding?.property).toBe("Next")
    expect(finding?.events.length).toBeLessThan(30)
    const difference = finding?.difference?.join("\n") ?? ""
    expect(difference).toMatch(/does not allow the last step:\n {2}\{"n":\d+,"action":"HearNewLeader"/)
    expect(difference).toMatch(/the specification allows these steps:\n {4}HearNewLeader\n {6}after\.tasks: specified 1, recorded 2/)
    if (finding === undefined) throw new Error("nothing was found")
    expect(await findings.repeated(finding)).toEqual(finding)
  })

  it("violates no property if it logs like Apache's learner", async () => {
    const logsLate = `const { held, ...own } = state
      const packet = input.packet?._tag
      if (held !== undefined && ["PROPOSAL", "COMMIT", "INFORM"].includes(packet)) return { state: { ...own, held: [...held, input] }, outputs: [] }
      let [next, outputs] = [own, []]
      for (const one of packet === "UPTODATE" ? [...held, input] : [input]) {
        const result = correct.step(next, one)
        next = result.state
        outputs = [...outputs, ...result.outputs]
      }
      return { state: packet === "UPTODATE" ? next : { ...next, held: packet === "NEWLEADER" ? [] : held }, outputs }`
    expect(await findingWith(logsLate, undefined, 40, 10)).toBeUndefined()
    const finding = await findingWith(logsLate, "Next", 20)
    expect(finding).toMatchObject({ property: "Next", action: expect.stringMatching(/^Hear/) })
  })
})
