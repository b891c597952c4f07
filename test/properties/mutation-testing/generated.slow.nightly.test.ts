/** Generated mutants are planted where Stryker puts them, and the properties tell a harmful one from the unchanged code. */
import { readFileSync } from "node:fs"
import { expect, it } from "vitest"
import { countByKind } from "../../../properties/commands/mutants/check-kinds.ts"
import { mutantsOf, tryMutant } from "../../../properties/commands/mutants/generated.ts"
import { isNightly } from "../../deep.ts"

const file = "src/protocol/zookeeper/peer/rules.ts"

it.runIf(isNightly)("a server that leaves its role only while its disk is busy is found", async () => {
  const source = readFileSync(file, "utf8")
  const mutants = (await mutantsOf([file])).filter(({ start, end }) => source.slice(start, end) === "unfinishedTasks === 0")
  expect(mutants.map(({ replacement }) => replacement).toSorted()).toEqual(["(false)", "(true)", "(unfinishedTasks !== 0)"])
  const mutant = mutants.find(({ replacement }) => replacement.includes("!=="))
  expect((await tryMutant(mutant, 1, 200)).found).toMatch(/^[A-Z]\w+$/)
})

it("the unchanged code survives", async () => {
  expect((await tryMutant(undefined, 1, 3)).found).toBeUndefined()
})

it.each([
  ["specification", ["Next", "StatusIsTrue", "PrefixAgreement"]],
  ["outcome", ["Progress", "ServesAtRest", "FallsSilent"]],
  ["reaction", ["IgnoresStaleInputs"]],
  ["exception", ["AssertionsHold", "TypeError: no function", "a run does not end"]],
] as const)("the kind %s has %j", (kind, findings) => {
  expect(countByKind(findings)[kind]).toBe(findings.length)
})
