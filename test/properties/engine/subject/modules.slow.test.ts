// JavaScript modules as subjects: their failures end the campaign or the exploration with one message.
import { mkdtempSync, writeFileSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { fileURLToPath } from "node:url"
import { describe, expect, it } from "vitest"
import { zoocheck } from "./programs.ts"

const library = fileURLToPath(new URL("../../../../src/protocol/index.ts", import.meta.url))

/** Writes a module with the election of zoocheck, which runs `fault` before each step under this condition: by default, in a later round. */
const moduleWith = (fault: string, condition = "state.clock > 1"): string => {
  const file = join(mkdtempSync(join(tmpdir(), "zoocheck-module-")), "election.mjs")
  writeFileSync(
    file,
    `import { createElection, initialElection, rules } from ${JSON.stringify(library)}
const elect = createElection(rules.election)
export const election = {
  start: (settings) => ({ state: initialElection(settings), outputs: [] }),
  step: (state, input) => {
    if (${condition}) ${fault}
    return elect(state, input)
  },
}
`,
  )
  return file
}

const options = ["--seed", "3", "--no-keep", "--threads", "1"]

describe("a module as a subject", () => {
  it.each([
    ["throws", 'throw new Error("out of ideas")', "threw an error: Error: out of ideas"],
    ["changes its arguments", "state.vote = { ...state.vote, leader: 1 + (state.vote.leader % 2) }", "has changed its arguments"],
    [
      "answers by chance",
      "return { ...elect(state, input), outputs: [{ _tag: 'SetTimer', afterMs: Math.ceil(Math.random() * 1e9) }] }",
      "answers differently",
    ],
  ])("that %s ends a campaign", async (_, fault, message) => {
    const file = moduleWith(fault)
    const { code, err } = await zoocheck("campaign", "--subject", file, ...options, "--validate", "0")
    expect([code, err]).toEqual([2, expect.stringContaining(message)])
    expect(err).toMatch(/part election, server \d, input .*[^]*before this call:[^]*repeat with: .*--replay \d+/)
  })

  it.each([
    ["server", "const { start, step } = protocol.createServer(protocol.rules)", []],
    [
      "zab",
      "const [start, step] = [(...given) => ({ state: protocol.initialZab(...given), outputs: [] }), protocol.createZab(protocol.rules.zab)]",
      ["--bound", "writes"],
    ],
  ])("whose part %s drops every write does not pass", async (part, functions, bound) => {
    const file = join(mkdtempSync(join(tmpdir(), "zoocheck-module-")), "dropping.mjs")
    const dropping = '(state, input) => (input._tag === "Propose" ? { state, outputs: [] } : step(state, input))'
    writeFileSync(
      file,
      `import * as protocol from ${JSON.stringify(library)}\n${functions}\nexport const ${part} = { start, step: ${dropping} }`,
    )
    const explored = await zoocheck("explore", "--subject", file, "--threads", "1", ...bound)
    expect(explored).toMatchObject({ code: 2, out: expect.stringContaining("no step takes the action Propose") })
    const { out } = await zoocheck("campaign", "--subject", file, ...options, "--validate", "0", "--seconds", "1", "--json")
    expect(JSON.parse(out)).toMatchObject({ missing: expect.arrayContaining(["Propose"]) })
  })

  it("that throws an error ends an exploration", async () => {
    const { code, err } = await zoocheck("explore", "--subject", moduleWith('throw new Error("out of ideas")'))
    expect([code, err]).toEqual([2, expect.stringContaining("threw an error: Error: out of ideas")])
    expect(err).toMatch(/the shortest run before this call:[^]*repeat with: /)
  })

  it.each([["explore"], ["campaign", ...options]])(
    "that violates TypeOK gets a report with the field and the server: %s",
    async (...command) => {
      const file = moduleWith(
        `{
      const { state: next, outputs } = elect(state, input)
      return { state: { ...next, waiting: next.waiting || next.state === "FOLLOWING" }, outputs }
    }`,
        "true",
      )
      const { code, out } = await zoocheck(...command, "--subject", file)
      expect([code, out]).toEqual([1, expect.stringContaining("TypeOK")])
      expect(out).toMatch(
        /CanonicalOK .*waiting\[s\] implies [^]*`state\[s\] = "LOOKING"` is false for:\n +s = \d[^]*state\[s\] = FOLLOWING/,
      )
    },
  )

  it.each([
    ["election", "initialElection(settings)", "no server has completed an election"],
    ["follower", "{}", "no server has completed its synchronization"],
  ])("that does nothing does not pass an exploration: %s", async (part, state, message) => {
    const file = join(mkdtempSync(join(tmpdir(), "zoocheck-idle-")), "idle.mjs")
    writeFileSync(
      file,
      `import { initialElection } from ${JSON.stringify(library)}
export const ${part} = { start: (settings) => ({ state: ${state}, outputs: [] }), step: (state) => ({ state, outputs: [] }) }
`,
    )
    const { code, out } = await zoocheck("explore", "--subject", file)
    expect([code, out]).toEqual([2, expect.stringContaining(`Undecided: ${message}`)])
  })

  it.each(["send-queues", "crash"])("whose servers follow but never lead does not pass the bound %s", async (bound) => {
    const file = moduleWith("return { state, outputs: [] }", 'elect(state, input).state.state === "LEADING"')
    const { code, out } = await zoocheck("explore", "--subject", file, "--bound", bound)
    expect([code, out]).toEqual([2, expect.stringContaining("Undecided: no leader has got a quorum of followers")])
  })

  it.each([["explore"], ["campaign", ...options]])("that ends the process leaves %s undecided", async (command, ...rest) => {
    const { code, err } = await zoocheck(command, "--subject", moduleWith("process.exit(0)", "true"), ...rest)
    expect([code, err]).toEqual([2, expect.stringContaining("without a result")])
  })

  it("that does not return ends a campaign", async () => {
    const { code, err } = await zoocheck("campaign", "--subject", moduleWith("for (;;);"), ...options)
    expect([code, err]).toEqual([2, expect.stringContaining("has not returned within 10 s")])
    expect(err).toMatch(/server \d, input [A-Z][^]*repeat with: .*--replay \d+/)
  })
})
