/** Each condition in the guards of data has a check that fails without it, or a reason why none does. */
import { expect, it } from "vitest"
import { readResults } from "../../../properties/engine/mutants/results.ts"
import { weakenings } from "./conditions.ts"

it("properties/corpus/mutants/guards.json has an entry for each condition of repair, identity and bootstrap", () => {
  expect(Object.keys(readResults("guards.json"))).toEqual(weakenings().map(({ name }) => name))
})

it("each entry names a check, or says why the condition guards no data", () => {
  const kinds = ["explore", "campaign", "test", "same", "progress"]
  const entries = Object.entries(readResults<object>("guards.json"))
  expect(entries.filter(([, entry = {}]) => !kinds.some((kind) => kind in entry))).toEqual([])
})
