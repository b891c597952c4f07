/** The stored results of the election's mutants agree with the present code. */
import { describe, expect, it } from "vitest"
import { election } from "../../../../../properties/commands/mutants/election.ts"
import { mutantNames } from "../../../../../properties/worlds/elections/mutants/election.ts"
import { stored } from "../../../../../properties/commands/mutants/mutated-protocol.ts"
import { silence } from "../../../engine/explorer/quietly.ts"

const { exploration } = stored(election)

const withoutTime = (result: object): unknown =>
  JSON.parse(JSON.stringify(result, (key, value: unknown) => (key === "seconds" ? undefined : value)))

describe("the mutants of the election", () => {
  it.each(mutantNames)("%s has the stored result", async (name) => {
    expect(withoutTime(await election.resultOf(name, silence))).toEqual(withoutTime(exploration[name] ?? {}))
  })
})
