// Compares docs/protocol.md and docs/implementations.md with the code: the output of the program, and the limits and rules for other implementations.
import { spawnSync } from "node:child_process"
import { readFileSync } from "node:fs"
import { fileURLToPath } from "node:url"
import { expect, it } from "vitest"
import { zabMutantNamed } from "../../properties/worlds/zab/mutants/zab.ts"
import { counterLimit } from "../../properties/traces/counters.ts"

const library = readFileSync(new URL("../../docs/protocol.md", import.meta.url), "utf8")
const page = readFileSync(new URL("../../docs/implementations.md", import.meta.url), "utf8")

it("the program in docs/protocol.md replicates a write, and survives the crash of its leader", () => {
  const [, program = "", output] = /```js\n([^`]*(?:`[^`]+`[^`]*)*)```\n\n```text\n([^`]*)```/.exec(library) ?? []
  const source = program.replace(
    '"zoocheck/protocol"',
    JSON.stringify(fileURLToPath(new URL("../../src/protocol/index.ts", import.meta.url))),
  )
  expect(source).not.toBe(program)
  const { stdout, stderr } = spawnSync(process.execPath, ["--input-type=module", "-e", source], { encoding: "utf8" })
  expect([stdout, stderr]).toEqual([output, ""])
})

it("names the highest simulated counter, and the bound that finds a follower that writes its epoch before its history", () => {
  expect(page).toContain(`Simulated zxids have counters up to ${counterLimit - 1},`)
  expect(page).toContain(`writes its epoch before its history needs \`${zabMutantNamed("EpochBeforeHistory").bound}\``)
})

it.each([
  ["observers", "An observer first votes for nobody, adopts better votes"],
  ["weights", "more than half of the weight in more than half of the groups"],
  ["the first Append after NEWLEADER", "| `PROPOSAL` after `NEWLEADER` | requests an `Append` at once."],
])("has the rule for %s", (_, rule) => expect(page).toContain(rule))
