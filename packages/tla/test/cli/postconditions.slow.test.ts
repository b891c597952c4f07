/** `-postCondition Module!Name` evaluates a definition of another module at the end of a search. */
import { mkdtempSync, rmSync, writeFileSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { afterAll, expect, it } from "vitest"
import { zoocheckTla } from "./running.ts"

const folder = mkdtempSync(join(tmpdir(), "zoocheck-tla-"))
afterAll(() => rmSync(folder, { recursive: true, force: true }))

it.each([
  ["Holds", 0],
  ["Fails", 10],
])("-postCondition After!%s ends with %i", async (name, expected) => {
  writeFileSync(join(folder, "Still.tla"), "---- MODULE Still ----\nVARIABLE x\nInit == x = 0\nNext == x' = x\n====\n")
  writeFileSync(join(folder, "Still.cfg"), "INIT Init NEXT Next")
  writeFileSync(join(folder, "After.tla"), "---- MODULE After ----\nHolds == TRUE\nFails == FALSE\n====\n")
  expect((await zoocheckTla(["Still", "-postCondition", `After!${name}`], folder)).code).toBe(expected)
})
