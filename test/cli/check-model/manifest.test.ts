import * as Result from "effect/Result"
import { describe, expect, it } from "vitest"
import { manifestText, parseManifest } from "../../../src/cli/check-model/manifest.ts"
import { model } from "../outcomes.ts"

const errorOf = (text: string): string => {
  const result = parseManifest("spec/manifest.json", text)
  return Result.isFailure(result) ? result.failure.message : "accepted"
}
const withModel = (changes: object): string => errorOf(JSON.stringify({ models: [{ ...model(), ...changes }] }))

describe("parseManifest", () => {
  it("returns the models of a valid manifest", () => {
    const result = parseManifest("m", JSON.stringify({ models: [model(), model({ model: "other" })] }))
    expect(Result.isSuccess(result) && result.success.models).toEqual([model(), model({ model: "other" })])
  })

  it("reports the position of a syntax error", () => {
    expect(errorOf('{\n "models": [],\n}')).toMatch(/^spec\/manifest\.json: not JSON: .*line 3 column 1/)
    expect(errorOf('{\n "models": [')).toMatch(/^spec\/manifest\.json: not JSON: .*end of JSON input \(line 2\)$/)
  })

  it.each([
    ["a missing key", { bounds: undefined }, /models\[0\]\.bounds: this key is missing \(three-servers\)$/],
    ["an unknown key", { mutants: null }, /models\[0\]\.mutants: unknown key \(three-servers\)$/],
    [
      "a wrong verdict",
      { expected: { ...model().expected, verdict: "passes" } },
      /models\[0\]\.expected\.verdict: expected "holds" \| "violated"/,
    ],
    ["a negative count", { expected: { ...model().expected, distinct: -1 } }, /models\[0\]\.expected\.distinct: expected a value/],
    ["an unknown engine", { engines: ["alloy"] }, /"embedded" \| "tlc"/],
    ["no engine", { engines: [] }, /models\[0\]\.engines: name at least one/],
    ["a missing count", { expected: { ...model().expected, distinct: null } }, /expected\.distinct: must be a number/],
    [
      "a violation without a property",
      { expected: { verdict: "violated", property: null, distinct: null, diameter: 3 } },
      /expected\.property: must name the violated property/,
    ],
    ["a violated property of a model that holds", { expected: { ...model().expected, property: "P" } }, /expected\.property: must be null/],
  ])("rejects %s and names its path", (_, changes, message) => {
    const error = withModel(changes)
    expect(error).toMatch(/^spec\/manifest\.json: /)
    expect(error).toMatch(message)
  })

  it("rejects JSON that is not an object", () => {
    expect(errorOf("[]")).toBe("spec/manifest.json: expected object")
  })

  it("rejects two models with the same name", () => {
    expect(errorOf(JSON.stringify({ models: [model(), model()] }))).toContain(
      'models[1].model: "Election three-servers" is already the name of models[0]',
    )
  })
})

describe("manifestText", () => {
  const models = [model(), model({ model: "other" })]

  it.each([{ models }, { library: ["zab", "zab/models"], models }, { models: [] }])("keeps the content", (manifest) => {
    expect(JSON.parse(manifestText(manifest))).toEqual(manifest)
  })

  it("writes one line for each model", () => {
    const lines = manifestText({ models }).split("\n").slice(2, -3)
    expect(lines.map((line): unknown => JSON.parse(line.replace(/,$/, "")))).toEqual(models)
  })
})
