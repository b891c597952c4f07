// The suite finds a deviation that is injected into a server process, and names it. The nightly tier tries the other deviations.
import { readFileSync } from "node:fs"
import { expect, it } from "vitest"
import { deviations } from "../../../properties/worlds/server/mutants/answers.ts"
import { edited } from "../../../properties/engine/mutants/loader.ts"
import { cases } from "../../../src/audit/answers/cases.ts"
import { expectFound } from "./deviation-check.ts"

it("has at least 30 deviations, whose passages the sources contain", () => {
  expect(Object.keys(deviations).length).toBeGreaterThanOrEqual(30)
  for (const { id, edits } of Object.values(deviations)) {
    expect([...cases.map((one) => one.id), "generated/"]).toContain(id)
    for (const edit of edits) expect(edited(edit, readFileSync(new URL(`../../../src/${edit.file}`, import.meta.url), "utf8"))).not.toBe("")
  }
})

it.each(["NoSessionResumed"])("finds and names %s", expectFound)
