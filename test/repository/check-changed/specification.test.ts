/** The edits of proofs and of the manifest about which a passing check says nothing. */
import { readFileSync } from "node:fs"
import { expect, it } from "vitest"
import { commandOf } from "../../../tools/check-changed/checks.ts"
import { editOf } from "../../../tools/check-changed/edits.ts"
import { changedStatements, weakenedProof } from "../../../tools/check-changed/proofs.ts"
import { concernedByManifest } from "../../../tools/check-changed/specification.ts"

const edited = (file: string, from: string | RegExp, to: string) => {
  const before = readFileSync(file, "utf8")
  return editOf(file, before, before.replace(from, to))
}

it.each([
  ["\\* THEOREM Inv => Safety", ["no longer proves THEOREM Inv => Safety"]],
  ["THEOREM Inv => TRUE", ["no longer proves THEOREM Inv => Safety"]],
  ["ASSUME Server = {1}\nTHEOREM Inv => Safety", ["now assumes ASSUME Server = {1}"]],
  ["THEOREM Inv => Safety\n  AXIOM FALSE", ["now assumes AXIOM FALSE"]],
  ["THEOREM Inv => Safety ASSUME FALSE", ["now assumes ASSUME FALSE"]],
  ["  THEOREM Inv => Safety", []],
  ["THEOREM Inv =>\n  Safety\nTHEOREM Inv => TRUE", []],
])("a proof with %j has the gaps %j", async (to, gaps) => {
  const file = "spec/proofs/ZabCoreProof.tla"
  const { before, after } = edited(file, "THEOREM Inv => Safety", to)
  expect(await weakenedProof(file, [before], [after])).toEqual(gaps.map((gap) => `${file}: ${gap}`))
})

it.each([
  ["x < Limit", "TRUE", ["Safety"]],
  ["Limit == 3", "Limit == 4", ["Limit"]],
  ["Next == Add \\/ Lose", "Next == Add", ["Next"]],
  ["Small == x < 2", "Small == x <= 1", []],
  ["Inv == Small", "Inv == Small /\\ x >= 0", []],
])("an edit of %s to %s changes %j in the statement of a proof", async (from, to, names) => {
  const lines = ["Limit == 3", "Next == Add \\/ Lose", "Spec == [][Next]_x", "Small == x < 2", "Inv == Small", "Safety == x < Limit"]
  const proof = ["---- MODULE P ----", ...lines, "THEOREM Spec => []Inv", "THEOREM Inv => Safety", "===="].join("\n")
  const gaps = await changedStatements(editOf("spec/P.tla", proof, proof.replace(from, to)), [proof])
  expect(gaps.map((gap) => gap.split(" ")[1])).toEqual(names)
})

it("an edit of the manifest checks its changed entries, and names the removed ones", () => {
  const concerned = (from: RegExp, to: string) => {
    const { checks, gaps } = concernedByManifest(edited("spec/manifest.json", from, to))
    return [...checks.map(commandOf), ...gaps]
  }
  expect(concerned(/("model":"sync","spec":")/, "$1other/")).toEqual(["npm run check:model -- --model sync --engine embedded"])
  expect(concerned(/"seconds":/, '"seconds":1')).toEqual([])
  expect(concerned(/.*"model":"sync",.*\n/, "")).toEqual(['spec/manifest.json: no longer expects "holds" of the model sync'])
  expect(concerned(/"models"/, '"model"')).toEqual([expect.stringContaining("models")])
})
