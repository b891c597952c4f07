import { expect, it } from "vitest"
import { combinedVerdict, verdictOf, verdictOfExitCode } from "../../src/base/verdict.ts"

it.each([
  [0, [], "holds"],
  [0, ["an action"], "undecided"],
  [1, [], "violated"],
  [1, ["an action"], "violated"],
])("calls %i violations with the gaps %j %s", (violations, gaps, verdict) => expect(verdictOf({ violations, gaps })).toBe(verdict))

it.each([
  [[], "undecided"],
  [["holds", "holds"], "holds"],
  [["holds", "undecided"], "undecided"],
  [["undecided", "violated", "holds"], "violated"],
] as const)("combines %j to %s", (verdicts, verdict) => expect(combinedVerdict(verdicts)).toBe(verdict))

it("takes only the exit codes 0 and 1 for a decision", () =>
  expect([0, 1, 2, 130, null].map(verdictOfExitCode)).toEqual(["holds", "violated", "undecided", "undecided", "undecided"]))
